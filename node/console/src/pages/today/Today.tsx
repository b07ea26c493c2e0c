// How is the network now, and what needs a person? Then who was not read, and how the plant heats.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import type { StatusReply } from "../../api/generated/admin_pb";
import { me } from "../../api/session";
import { theStatus } from "../../api/status";
import { at } from "../../browser/places";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { HeatSummary, TopFindings } from "../../parts/heat/Summaries";
import { NetworkNow } from "../../parts/now/NetworkNow";
import { Below } from "./Below";
import { Causes } from "./Causes";
import { Chart } from "./Chart";
import { EXAMPLE, EXAMPLE_HISTORY } from "./example";
import { type History, history, unknownHours } from "./history";
import { Needs } from "./Needs";
import { NextStep, useNextStep } from "./NextStep";
import { Numbers } from "./Numbers";
import { w } from "./words";

const HISTORY_EVERY_MS = 60_000;

export function Today() {
  return (
    <Answered of={theStatus()} example={EXAMPLE}>
      {(status) =>
        status === EXAMPLE ? (
          <Day status={status} past={EXAMPLE_HISTORY} />
        ) : status.meters === 0 ? (
          <Empty />
        ) : (
          <Live status={status} />
        )
      }
    </Answered>
  );
}

function Live({ status }: { status: StatusReply }) {
  const past = useAnswer(({ signal }) => history(signal), [], HISTORY_EVERY_MS);
  const isClerk = me.value?.role === "clerk";
  const next = useNextStep();
  return (
    <>
      {next && <NextStep {...next} />}
      {!isClerk && <NetworkNow />}
      <Needs status={status} hasNextStep={Boolean(next)} />
      {isClerk ? <NetworkNow /> : <TopFindings />}
      <Day status={status} past={past.value ?? undefined} isPastKnown={past.value === undefined ? !past.failure : past.value !== null} />
      <HeatSummary />
      {!isClerk && <Below status={status} />}
    </>
  );
}

interface DayProps {
  status: StatusReply;
  /** undefined: still on its way, or not to be had. */
  past?: History;
  isPastKnown?: boolean;
}

function Day({ status, past, isPastKnown = true }: DayProps) {
  const [lit, light] = useState<number>();
  const causes = status.reading?.allCauses ?? [];
  const hasUnread = Boolean(status.reading?.allSilent) || [...(past?.columns ?? []), ...(past?.dayEarlier ?? [])].some(Boolean);
  return (
    <div class="day sec live">
      <Numbers status={status} past={past} isLooking={isPastKnown && !past} />
      {hasUnread && <Chart past={past} causes={causes} lit={lit} isKnown={isPastKnown} />}
      <Causes causes={causes} past={past ?? (isPastKnown ? undefined : unknownHours(status.at))} onLight={light} />
    </div>
  );
}

function Empty() {
  const next = (
    <>
      <a class="btn main" href={at.setup()}>
        {w.emptyFind}
      </a>
      <a class="btn" href={at.import("lines")}>
        {w.emptyImport}
      </a>
      <a class="btn" href={at.radio()}>
        {w.emptyRadio}
      </a>
    </>
  );
  return (
    <Blank title={w.emptyTitle} next={next}>
      {w.emptyText}
    </Blank>
  );
}
