// What needs a person, for the role of whoever looks.
import "./needs.css";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { failureTitle } from "../../api/failure";
import type { StatusReply } from "../../api/generated/admin_pb";
import type { Need } from "../../api/generated/needs_pb";
import { lackedRole } from "../../api/rights";
import { me } from "../../api/session";
import { longDay } from "../../format/time";
import { type Kind, Mark } from "../../parts/Mark";
import { ClusterLine, problemsOf } from "./ClusterLine";
import { taskOf } from "./needs";
import { w } from "./needWords";

const EVERY_MS = 60_000;
/** The node calculates parts of the issued runs again for it. */
const OUTDATED_EVERY_MS = 900_000;
const URGENT_EVERY_MS = 10_000;

const MARKS: Record<string, Kind> = { critical: "miss", warning: "late", routine: "fill" };

/** Asks for one topic, and again when `about` changes. */
const useTopic = (topic: string, everyMs: number, about?: unknown) =>
  useAnswer(async (options) => (await api.needs.list({ topic }, options)).needs, [me.value?.role, about], everyMs);

export function Needs({ status, hasNextStep }: { status: StatusReply; hasNextStep: boolean }) {
  // Each by itself: alarms are known without the database.
  const answers = [
    useTopic("unread", URGENT_EVERY_MS, Boolean(status.reading?.allSilent)),
    useTopic("alarms", URGENT_EVERY_MS),
    useTopic("approvals", URGENT_EVERY_MS),
    useTopic("findings", EVERY_MS),
    useTopic("unplaced", EVERY_MS, status.meters),
    useTopic("billing", EVERY_MS),
    useTopic("outdated", OUTDATED_EVERY_MS),
  ];
  const needs = answers.flatMap(({ value }) => value ?? []);
  const problems = problemsOf(status, me.value?.role === "clerk");
  const failure = answers.find((answer) => answer.failure)?.failure;
  const isQuiet = needs.length + problems.length === 0 && !failure && answers.every(({ value }) => value);
  return (
    <section class="needs live" aria-busy={answers.some(({ value, failure }) => !value && !failure)}>
      <p class="sub">{longDay(status.at)}</p>
      <h1 class="h1">{isQuiet ? w[hasNextStep ? "nothingElse" : "nothing"] : w.title}</h1>
      {needs.length > 0 && (
        <ul class="to-do">
          {needs.map((need) => (
            <Row key={`${need.code} ${need.run?.id} ${need.mailing?.mailing}`} need={need} />
          ))}
        </ul>
      )}
      {failure && <p class="small dim answer">{w.unknown(failureTitle(failure))}</p>}
      <ClusterLine status={status} problems={problems} />
    </section>
  );
}

function Row({ need }: { need: Need }) {
  const task = taskOf(need);
  if (!task) return null;
  const { text, href, act, call } = task;
  return (
    <li>
      <a href={href}>
        <Mark kind={MARKS[need.severity] ?? "late"} />
        <span class="med">{text}</span>
        {!lackedRole([call]) && <span class="btn">{act}</span>}
      </a>
    </li>
  );
}
