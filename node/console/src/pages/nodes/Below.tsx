import { DatabaseStatus_State as State, type StatusReply } from "../../api/generated/admin_pb";
import { at } from "../../browser/places";
import { eventText } from "../../codes/events";
import { problemText } from "../../codes/problems";
import { ago, when } from "../../format/time";
import { Facts } from "../../parts/Facts";
import { w } from "./words";

const EVENTS = 6;

export function Below({ status }: { status: StatusReply }) {
  return (
    <div class="three sec live">
      <Units status={status} />
      <Way status={status} />
      <section>
        <h2 class="h2">{w.happened}</h2>
        {status.events.length === 0 && <p class="small dim">{w.nothing}</p>}
        <Facts class="left" of={status.events.slice(0, EVENTS).map((event) => [when(event.at), eventText(event)])} />
      </section>
    </div>
  );
}

function Units({ status }: { status: StatusReply }) {
  const units = status.nodes.flatMap((node) => (node.report?.unknownUnits ?? []).map((unit) => ({ node, unit })));
  return (
    <section>
      <h2 class="h2">{w.units}</h2>
      {units.length === 0 && <p class="small dim">{w.noUnits}</p>}
      <Facts
        class="wide-names"
        of={units.map(({ node, unit }) => [
          <>
            <b>{unit.unit}</b> {w.called(node.name, unit.calls, when(unit.at))}
          </>,
          <a class="link" href={at.import("lines")}>
            {w.makeLine}
          </a>,
        ])}
      />
    </section>
  );
}

function Way({ status: { database, nodes, problems } }: { status: StatusReply }) {
  const backups = problems.find((problem) => problem.code === "backups-on-own-disk");
  const waiting = nodes.reduce((sum, node) => sum + (node.report?.spoolRecords ?? 0), 0);
  const takes = database?.state === State.OK ? w.takes : <b class="bad">{w.takesNot}</b>;
  return (
    <section>
      <h2 class="h2">{w.way}</h2>
      <Facts
        of={[
          [w.database, database?.state === State.NONE ? w.none : <>{database?.endpoint}, {takes}</>],
          database?.error ? ["", <span class="bad">{database.error}</span>] : undefined,
          [w.commit, database?.lastCommitAt ? ago(database.lastCommitAt) : "–"],
          [w.waits, w.readings(waiting)],
          [w.aside, w.rows(database?.rowsRejected ?? 0)],
        ]}
      />
      {backups && problemText(backups).map((text) => <p key={text} class="small dim">{text}</p>)}
    </section>
  );
}
