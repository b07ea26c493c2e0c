// What should be fixed first? Findings by their rank, or one of them.
import "./findings.css";
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import type { ListFindingsReply } from "../../api/generated/heat_pb";
import { status } from "../../api/status";
import { asked, changed } from "../../browser/address";
import { at } from "../../browser/places";
import { kindName } from "../../codes/findings";
import { dayText } from "../../format/calendar";
import { number } from "../../format/number";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { Choice } from "../../parts/Choice";
import { Head } from "../../parts/Head";
import { Crumbs } from "../../parts/heat/Crumbs";
import { FINDINGS } from "../../parts/heat/example";
import { FindingTable } from "../../parts/heat/FindingTable";
import { CatchingUp, useAnalysed } from "../../parts/heat/useAnalysed";
import { Within } from "../../parts/heat/Within";
import { placeName, placesOf } from "../../parts/placeNames";
import { askedSort } from "../../parts/SortHeading";
import { FindingPage } from "./FindingPage";
import { Round } from "./round/Round";
import { VisitsByKind } from "./Visits";
import { WorkList } from "./WorkList";
import { w } from "./words";

const PAGE = 100;
/** The cluster lists no more at once. */
const MOST = 1_000;

const ROUND = "round";

export const findingsTitle = (name: string): string => (name === ROUND ? w.round : w.numbered(name));

export function Findings({ name }: { name?: string }) {
  if (name === ROUND) return <Round />;
  return name ? <FindingPage key={name} id={/^\d{1,15}$/.test(name) ? Number(name) : 0} /> : <List />;
}

function List() {
  const text = (name: string) => asked<string>(name, "");
  const filter = {
    selector: text("place"),
    meter: text("meter"),
    kind: text("kind"),
    state: text("state") === "closed" ? "closed" : "open",
    sort: askedSort(),
  };
  const [limit, setLimit] = useState(PAGE);
  const found = useAnalysed((options) => api.heat.listFindings({ ...filter, limit }, options), [JSON.stringify(filter), limit]);
  const steps = placesOf(filter.selector);
  const here = steps.at(-1);
  const subject = filter.meter || (here ? placeName(here.label, here.value) : filter.selector);
  const states = [
    ["open", w.openOnes],
    ["closed", w.closedOnes],
  ] as const;
  return (
    <>
      <Crumbs around={subject ? steps.slice(0, -1) : undefined}>
        <Head title={subject ? w.titleAt(subject) : w.title} answer={found.value && answer(found.value, filter.state)}>
          {!filter.meter && <Within key={filter.selector} place={filter.selector} />}
          <Choice name="state" label={w.state} chosen={filter.state} among={states} />
          <WorkList filter={filter} count={found.value?.total ?? 0} />
          <a class="btn main" href={at.round({ place: filter.selector })}>
            {w.planRound}
          </a>
        </Head>
      </Crumbs>
      <CatchingUp analysis={found.value?.analysis} />
      <Answered of={found} example={FINDINGS}>
        {(found) => (
          <>
            <Kinds kinds={found.kinds} chosen={filter.kind} />
            {found.total > 0 ? <Table found={found} onMore={() => setLimit(Math.min(MOST, limit + PAGE))} /> : <None found={found} state={filter.state} />}
            <VisitsByKind visits={found.visits} />
          </>
        )}
      </Answered>
    </>
  );
}

function answer({ total, analysis }: ListFindingsReply, state: string): string {
  if (total === 0) return "";
  return state === "open" ? w.open(total, dayText(analysis?.lastDay ?? "")) : w.closed(total);
}

function Kinds({ kinds, chosen }: { kinds: Readonly<Record<string, number>>; chosen: string }) {
  const counts = Object.entries({ ...(chosen && { [chosen]: 0 }), ...kinds }).sort(([a, more], [b, fewer]) => fewer - more || a.localeCompare(b));
  if (counts.length === 0) return null;
  const all: [string, number] = ["", counts.reduce((sum, [, count]) => sum + count, 0)];
  return (
    <nav class="findings-kinds" aria-label={w.kind}>
      {[all, ...counts].map(([kind, count]) => (
        <a key={kind} href={changed({ kind: kind || undefined })} aria-current={kind === chosen ? "true" : undefined}>
          {kind ? kindName(kind) : w.allKinds} <b class="n">{number(count)}</b>
        </a>
      ))}
    </nav>
  );
}

function Table({ found: { findings, total }, onMore }: { found: ListFindingsReply; onMore: () => void }) {
  const isCut = total > findings.length;
  return (
    <>
      <FindingTable findings={findings} isSortable />
      {isCut && findings.length < MOST && (
        <button type="button" class="btn bare more" onClick={onMore}>
          {w.more}
        </button>
      )}
      <p class="small faint findings-foot">
        {isCut && findings.length >= MOST && w.cut(MOST)} {askedSort() ? <ByRank /> : w.ranking}
      </p>
    </>
  );
}

function ByRank() {
  return (
    <a class="link" href={changed({ sort: undefined })}>
      {w.byRank}
    </a>
  );
}

function None({ found: { analysis }, state }: { found: ListFindingsReply; state: string }) {
  if (status.value?.meters === 0) return <Blank title={w.noMetersTitle}>{w.noMetersText}</Blank>;
  if (!analysis?.lastDay) return <Blank title={w.notYetTitle}>{w.notYetText}</Blank>;
  return state === "open" ? <Blank title={w.noneTitle}>{w.noneText(dayText(analysis.lastDay))}</Blank> : <p class="sec dim">{w.noneClosed}</p>;
}
