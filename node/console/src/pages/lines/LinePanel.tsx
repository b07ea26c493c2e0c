// One line: where it is, how it is and why, and what can be done about it.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { type Line, Lines } from "../../api/generated/admin_pb";
import { isSource } from "../../api/sources";
import { status } from "../../api/status";
import { go, query } from "../../browser/address";
import { at } from "../../browser/places";
import { ownershipText } from "../../codes/ownership";
import { ago, when } from "../../format/time";
import { Act } from "../../parts/Act";
import { AddMeter } from "../../parts/AddMeter";
import { Ask } from "../../parts/Ask";
import { Facts } from "../../parts/Facts";
import { Messages } from "../../parts/radio/Messages";
import { condition, placeOf } from "./condition";
import { EditLine } from "./EditLine";
import { LineMeters } from "./LineMeters";
import { Trace } from "./Trace";
import { w } from "./words";

export function LinePanel({ line }: { line: Line }) {
  const [open, setOpen] = useState<"edit" | "remove">();
  const close = () => setOpen(undefined);
  const name = line.spec?.name ?? "";
  return (
    <aside>
      <a class="back link small" href={at.lines() + query()}>
        {w.back}
      </a>
      <div class="panel">
        <div class="between">
          <h2 class="h2">{name}</h2>
          <span class="small dim">{placeOf(line)}</span>
        </div>
        <About line={line} />
        <LineMeters line={name} count={line.meters} />
        <div class="row wrap acts">
          {line.listens ? (
            <ToRadio source={line.source} />
          ) : (
            <Act call={Lines.method.scan} onClick={() => go(at.setup(name))}>
              {w.look}
            </Act>
          )}
          {!onlyFeeds(line) && <AddMeter line={name} />}
          <Act call={Lines.method.import} onClick={() => setOpen("edit")}>
            {w.edit}
          </Act>
          <Act call={Lines.method.remove} onClick={() => setOpen("remove")}>
            {w.remove}
          </Act>
        </div>
      </div>
      {line.listens ? <Messages line={name} /> : <Trace name={name} />}
      {open === "edit" && line.spec && <EditLine spec={line.spec} etag={line.etag} onClose={close} />}
      {open === "remove" && (
        <Ask
          title={w.removeTitle(name)}
          sub={line.meters > 0 ? w.removeFirst(line.meters) : w.removeText}
          leave={w.leave}
          act={w.removeAct(name)}
          isRisky
          onAct={(reason) => api.lines.remove({ name }, because(reason)).then(() => go(at.lines() + query()))}
          onClose={close}
        />
      )}
    </aside>
  );
}

const onlyFeeds = (line: Line): boolean => line.listens && !isSource(line);

function ToRadio({ source }: { source: string }) {
  return (
    <>
      <a class="btn" href={at.radio({ source })}>
        {w.heard}
      </a>
      <a class="btn" href={at.radio({ tab: "delivery", source })}>
        {w.delivery}
      </a>
    </>
  );
}

function About({ line }: { line: Line }) {
  const { text, kind } = condition(line);
  const known = line.condition;
  const owner = status.value?.nodes.find((node) => node.id === line.node)?.name;
  return (
    <>
      <Facts
        of={[
          [w.endpoint, <span class="mono">{line.spec?.endpoint}</span>],
          onlyFeeds(line) ? [w.feeds, <a class="link" href={at.line(line.source)}>{line.source}</a>] : undefined,
          [w.condition, known?.since ? w.since(text, when(known.since)) : text],
          known?.answeredAt ? [line.listens ? w.lastMessage : w.lastAnswer, w.answerOf(known.answeredByName, ago(known.answeredAt))] : undefined,
          [w.ownerIs, owner ?? w.none],
          line.why ? [w.why, ownershipText(line)] : undefined,
        ]}
      />
      {line.listens && known?.why && <p class="small next">→ {known.why}</p>}
      {kind === "late" && <p class="small next">→ {w.tooSlowStep}</p>}
    </>
  );
}
