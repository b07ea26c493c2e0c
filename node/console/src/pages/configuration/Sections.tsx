// All sections of the settings, with what is set in each.
import { useState } from "preact/hooks";
import { type ListSettingsReply, Settings as Service, type SettingSection } from "../../api/generated/settings_pb";
import { at } from "../../browser/places";
import { Act } from "../../parts/Act";
import { Change, type Preview, preview } from "./Change";
import { grouped, nameOf, titleOf } from "./groups";
import { w } from "./words";

export function Sections({ listed, reload }: { listed: ListSettingsReply; reload: () => void }) {
  const [previewed, setPreviewed] = useState<Preview>();
  const hasConflicts = listed.sections.some(hasConflict);
  return (
    <>
      {hasConflicts && (
        <div class="note miss configuration-conflicts">
          <span>{w.conflicts}</span>
          <Act call={Service.method.change} onClick={() => preview({ endsConflicts: true }, listed.etag, reload).then(setPreviewed)}>
            {w.keepAll}
          </Act>
        </div>
      )}
      {grouped(listed.sections).map(({ title, sections }) => (
        <section class="sec" key={title}>
          <h2 class="h2">{title}</h2>
          <table class="tbl stacked configuration-sections" data-list>
            <tbody>
              {sections.map((section) => (
                <Row key={section.name} section={section} />
              ))}
            </tbody>
          </table>
        </section>
      ))}
      {previewed && <Change preview={previewed} onChanged={reload} onClose={() => setPreviewed(undefined)} />}
    </>
  );
}

const hasConflict = (section: SettingSection): boolean => section.settings.some((setting) => setting.conflict);

function Row({ section }: { section: SettingSection }) {
  const href = at.configuration(section.name);
  const set = section.settings.filter((setting) => setting.value).map((setting) => `${nameOf(setting.key)} = ${setting.value}`);
  return (
    <tr data-href={href}>
      <td>
        <a href={href}>{titleOf(section)}</a> {hasConflict(section) && <span class="small bad">{w.inConflict}</span>}
      </td>
      <td>{set.length > 0 ? <span class="mono small">{set.join(" · ")}</span> : !section.isNew && <span class="faint">{w.notSet}</span>}</td>
    </tr>
  );
}
