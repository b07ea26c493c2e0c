// What needs a person, for the role of whoever looks.
import "./needs.css";
import { useAnswer } from "../../api/answer";
import { failureTitle } from "../../api/failure";
import type { StatusReply } from "../../api/generated/admin_pb";
import { lackedRole } from "../../api/rights";
import { me } from "../../api/session";
import { longDay } from "../../format/time";
import { Mark } from "../../parts/Mark";
import { ClusterLine, problemsOf } from "./ClusterLine";
import { alarms, approvals, billing, findings, type Need, outdatedRuns, unplaced, unread } from "./needs";
import { w } from "./needWords";

const EVERY_MS = 60_000;
/** The node calculates parts of the issued runs again for it. */
const OUTDATED_EVERY_MS = 900_000;
const ALARMS_EVERY_MS = 10_000;

export function Needs({ status, hasNextStep }: { status: StatusReply; hasNextStep: boolean }) {
  const role = me.value?.role;
  const isClerk = role === "clerk";
  const bills = role !== "operator" && role !== "engineer";
  // Each by itself: alarms are known without the database.
  const answers = [
    useAnswer(async (options) => (isClerk ? [] : alarms(options)), [role], ALARMS_EVERY_MS),
    useAnswer(async (options) => (isClerk ? [] : approvals(options)), [role], ALARMS_EVERY_MS),
    useAnswer(async (options) => (isClerk ? [] : findings(options)), [role], EVERY_MS),
    useAnswer(unplaced, [status.meters], EVERY_MS),
    useAnswer(async (options) => (bills ? billing(isClerk, options) : []), [role], EVERY_MS),
    useAnswer(async (options) => (bills ? outdatedRuns(options) : []), [role], OUTDATED_EVERY_MS),
  ];
  const needs = [...(isClerk ? [] : unread(status)), ...answers.flatMap(({ value }) => value ?? [])];
  const problems = problemsOf(status, isClerk);
  const failure = answers.find((answer) => answer.failure)?.failure;
  const isQuiet = needs.length + problems.length === 0 && !failure && answers.every(({ value }) => value);
  return (
    <section class="needs live" aria-busy={answers.some(({ value, failure }) => !value && !failure)}>
      <p class="sub">{longDay(status.at)}</p>
      <h1 class="h1">{isQuiet ? w[hasNextStep ? "nothingElse" : "nothing"] : w.title}</h1>
      {needs.length > 0 && (
        <ul class="to-do">
          {needs.map((need) => (
            <Row key={need.href} need={need} />
          ))}
        </ul>
      )}
      {failure && <p class="small dim answer">{w.unknown(failureTitle(failure))}</p>}
      <ClusterLine status={status} problems={problems} />
    </section>
  );
}

function Row({ need: { mark, text, href, act, call } }: { need: Need }) {
  return (
    <li>
      <a href={href}>
        <Mark kind={mark} />
        <span class="med">{text()}</span>
        {!lackedRole([call]) && <span class="btn">{act()}</span>}
      </a>
    </li>
  );
}
