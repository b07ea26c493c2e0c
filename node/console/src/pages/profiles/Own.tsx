// The cluster's own profiles, each with its versions.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Meters, type OwnProfile } from "../../api/generated/admin_pb";
import { Profiles, type ProfileVersion } from "../../api/generated/profiles_pb";
import { when } from "../../format/time";
import { Act } from "../../parts/Act";
import { Say } from "../../parts/Mark";
import { type Preview, previewAdd, previewRemoval, Unexamined } from "./Change";
import { startFrom } from "./draft";
import { w } from "./words";

type OnPreview = (preview: Preview) => void;

export function Own({ own, onPreview }: { own: readonly OwnProfile[]; onPreview: OnPreview }) {
  if (own.length === 0) return null;
  return (
    <section class="profiles-own">
      <h2 class="h2">{w.own}</h2>
      {own.map((profile) => (
        <Profile key={profile.name} profile={profile} onPreview={onPreview} />
      ))}
    </section>
  );
}

function Profile({ profile, onPreview }: { profile: OwnProfile; onPreview: OnPreview }) {
  const { name, version, isInConflict } = profile;
  const [isOpen, setOpen] = useState(isInConflict);
  const state = version ? w.version(version) : w.removed;
  return (
    <details open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <span class="med">{name}</span> {isInConflict ? <Say kind="miss">{w.conflict}</Say> : <span class="dim">{state}</span>}
      </summary>
      {isOpen && <Versions profile={profile} onPreview={onPreview} />}
    </details>
  );
}

function Versions({ profile: { name, version, isInConflict }, onPreview }: { profile: OwnProfile; onPreview: OnPreview }) {
  const { value: reply, failure } = useAnswer((options) => api.profiles.listVersions({ profile: name }, options), [name, version, isInConflict]);
  if (!reply) return failure ? <p class="bad">{failure.text}</p> : null;
  const { doubtful, nodesWithout } = reply;
  return (
    <>
      <div class="scroll">
        <table class="tbl">
          <thead>
            <tr>
              <th>{w.versionHeading}</th>
              <th>{w.usedBy}</th>
              <th class="num">
                <span class="unseen">{w.restore}</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {reply.versions.map((one) => (
              <Version key={one.version} name={name} version={one} onPreview={onPreview} />
            ))}
          </tbody>
        </table>
      </div>
      {nodesWithout.length > 0 && <p>{w.nodesWithout(nodesWithout.join(", "))}</p>}
      {doubtful && <p class="bad">{w.doubtful(doubtful.meters, doubtful.meterNames.join(", "))}</p>}
      {doubtful && <Unexamined effect={doubtful} />}
      {(version > 0 || isInConflict) && (
        <div class="row wrap">
          <Act call={Profiles.method.remove} onClick={() => previewRemoval(name).then(onPreview)}>
            {w.toRemove}
          </Act>
        </div>
      )}
    </>
  );
}

function Version({
  name,
  version: { version, addedAt, addedBy, isInForce, nodes },
  onPreview,
}: {
  name: string;
  version: ProfileVersion;
  onPreview: OnPreview;
}) {
  const restore = async () => onPreview(await previewAdd((await api.meters.getProfile({ name, version })).text));
  return (
    <tr>
      <td>
        {w.version(version)}
        <div class="tiny faint">
          {when(addedAt)} · {addedBy}
        </div>
      </td>
      <td>{isInForce ? w.allNodes : nodes.join(", ")}</td>
      <td class="num">
        <Act call={Meters.method.getProfile} look="bare" onClick={() => startFrom(name, version)}>
          {w.edit}
        </Act>
        {!isInForce && (
          <Act call={Profiles.method.add} look="bare" onClick={restore}>
            {w.restore}
          </Act>
        )}
      </td>
    </tr>
  );
}
