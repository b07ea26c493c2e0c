// Who changed what, and who was refused?
import { Audit as Calls } from "../../api/generated/admin_pb";
import { lackedRole } from "../../api/rights";
import { at } from "../../browser/places";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { Head } from "../../parts/Head";
import { askedSort } from "../../parts/SortHeading";
import { ActTable } from "./ActTable";
import { type Acts, type Filter, filter, useActs, useSortedActs } from "./acts";
import "./audit.css";
import { EXAMPLE } from "./example";
import { Filters } from "./Filters";
import { SaveActs } from "./SaveActs";
import { w } from "./words";

export function Audit() {
  if (lackedRole([Calls.method.list])) return <NoRight />;
  const [chosen, sort] = [filter(), askedSort("-at")];
  const key = JSON.stringify([chosen, sort]);
  return (
    <>
      <Head title={w.title} answer={w.answer}>
        <SaveActs filter={chosen} />
      </Head>
      <Filters />
      {sort === "-at" ? <Newest key={key} filter={chosen} /> : <Sorted key={key} filter={chosen} sort={sort} />}
    </>
  );
}

function Newest({ filter }: { filter: Filter }) {
  return <Log acts={useActs(filter)} />;
}

function Sorted({ filter, sort }: { filter: Filter; sort: string }) {
  return <Log acts={useSortedActs(filter, sort)} />;
}

function Log({ acts }: { acts: Acts }) {
  return (
    <Answered of={acts} example={EXAMPLE}>
      {({ acts: rows, historyError }) => (
        <>
          {historyError && <p class="note late">{w.history(historyError)}</p>}
          {rows.length > 0 ? <ActTable acts={rows} /> : <p class="dim">{w.nothing}</p>}
          {acts.older && (
            <button class="btn" onClick={acts.older} disabled={acts.isBusy}>
              {w.older}
            </button>
          )}
          {!acts.older && rows.length > 0 && <p class="small faint">{w.end(rows.length)}</p>}
        </>
      )}
    </Answered>
  );
}

function NoRight() {
  const next = (
    <a class="btn main" href={at.today()}>
      {w.today}
    </a>
  );
  return (
    <Blank title={w.noRight} next={next}>
      {w.noRightText}
    </Blank>
  );
}
