// All meters in one list. The cluster filters and sorts it.
import "./meters.css";
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { type ListMetersReply, ListMetersReplySchema, type Meter, Meters, type SilentMeter } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { isReadByHand } from "../../api/sources";
import { status } from "../../api/status";
import { asked, changed } from "../../browser/address";
import { at } from "../../browser/places";
import { missedName } from "../../codes/missed";
import { Act } from "../../parts/Act";
import { AddMeter } from "../../parts/AddMeter";
import { Answered } from "../../parts/Answered";
import { EditMeter } from "../../parts/EditMeter";
import { Find } from "../../parts/Find";
import { Head } from "../../parts/Head";
import { Crumbs } from "../../parts/heat/Crumbs";
import { Within } from "../../parts/heat/Within";
import { headingOf } from "../../parts/headingOf";
import { Say } from "../../parts/Mark";
import { levelName, placesAround, placesOf, placeText } from "../../parts/placeNames";
import { askedSort } from "../../parts/SortHeading";
import { w } from "./words";

const EVERY_MS = 15_000;
const PAGE = 100;
const EXAMPLE = message(ListMetersReplySchema, { meters: Array.from({ length: 12 }, (_, id) => ({ id, spec: { name: "line-001-m001", line: "line-001" } })) });

/** The filter stands in the address. A search has its own order. */
function askedFilter() {
  const search = asked<string>("q", "").trim();
  return {
    search,
    selector: asked<string>("place", ""),
    without: [asked<string>("without", "")].filter(Boolean),
    onlySilent: asked<string>("only", "") === "silent",
    sort: search ? "" : askedSort("name"),
  };
}

export function AllMeters() {
  const filter = askedFilter();
  const total = status.value?.meters;
  return (
    <>
      <Crumbs around={filter.selector ? placesOf(filter.selector) : undefined}>
        <Head title={w.title} answer={total !== undefined && w.inAll(total)} acts={[Meters.method.import]}>
          <AddMeter />
        </Head>
      </Crumbs>
      <div class="row wrap meter-filters">
        <Find label={w.find} />
        <Within key={filter.selector} place={filter.selector} />
        <Kinds without={filter.without[0]} isOfSilent={filter.onlySilent} />
      </div>
      <List key={JSON.stringify(filter)} filter={filter} />
    </>
  );
}

function Kinds({ without = "", isOfSilent }: { without?: string; isOfSilent: boolean }) {
  const kind = (text: string, isChosen: boolean, words: { only?: string; without?: string }) => (
    <a href={changed({ only: undefined, without: undefined, ...words })} aria-current={isChosen ? "true" : undefined}>
      {text}
    </a>
  );
  return (
    <nav class="seg" aria-label={w.which}>
      {kind(w.all, !without && !isOfSilent, {})}
      {kind(w.notRead, isOfSilent, { only: "silent" })}
      {kind(w.unplaced, without === "place", { without: "place" })}
      {without && without !== "place" && kind(w.without(levelName(without)), true, { without })}
    </nav>
  );
}

function List({ filter }: { filter: ReturnType<typeof askedFilter> }) {
  // Those of the pages before the present one, and its own.
  const [tokens, setTokens] = useState<string[]>([]);
  const pageToken = tokens.at(-1) ?? "";
  const page = useAnswer((options) => api.meters.list({ ...filter, limit: PAGE, pageToken, withSilent: true }, options), [pageToken], EVERY_MS);
  const next = page.value?.nextPageToken;
  return (
    <>
      <Answered of={current(page)} example={EXAMPLE}>
        {(reply) =>
          reply.meters.length > 0 ? (
            <Table reply={reply} isSortable={!filter.search} onChange={page.again} />
          ) : (
            <p class="sec dim">{next ? w.noneSoFar : w.none}</p>
          )
        }
      </Answered>
      <div class="row ask">
        {tokens.length > 0 && (
          <button type="button" class="btn" onClick={() => setTokens(tokens.slice(0, -1))}>
            {w.previous}
          </button>
        )}
        {next && (
          <button type="button" class="btn" disabled={next === pageToken} onClick={() => setTokens([...tokens, next])}>
            {w.next}
          </button>
        )}
      </div>
    </>
  );
}

function Table({ reply, isSortable, onChange }: { reply: ListMetersReply; isSortable: boolean; onChange: () => void }) {
  const [edited, edit] = useState<Meter>();
  const Heading = headingOf(isSortable);
  const silent = new Map(reply.silent.map((meter) => [meter.meter, meter]));
  return (
    <div class="scroll live">
      <table class="tbl stacked all-meters" data-list>
        <thead>
          <tr>
            <Heading by="name" usual="name">
              {w.meter}
            </Heading>
            <Heading by="place">{w.place}</Heading>
            <Heading by="line" class="wide">
              {w.line}
            </Heading>
            <th class="wide">{w.address}</th>
            <th>{w.remark}</th>
          </tr>
        </thead>
        <tbody>
          {reply.meters.map((meter) => (
            <Row key={meter.id} meter={meter} silent={silent.get(meter.spec?.name ?? "")} onPlace={() => edit(meter)} />
          ))}
        </tbody>
      </table>
      {edited?.spec && <EditMeter spec={edited.spec} etag={edited.etag} onSaved={onChange} onClose={() => edit(undefined)} />}
    </div>
  );
}

function Row({ meter: { spec, labels }, silent, onPlace }: { meter: Meter; silent?: SilentMeter; onPlace: () => void }) {
  const href = at.meter(spec?.name ?? "");
  const place = placesAround(labels).at(-1);
  return (
    <tr data-href={href}>
      <td class="own">
        <a class="med" href={href}>
          {spec?.name}
        </a>
      </td>
      <td class="own">
        {place ? (
          <a class="link" href={at.plant(place.selector)}>
            {placeText(labels, 4)}
          </a>
        ) : (
          <Act call={Meters.method.import} look="bare" onClick={onPlace}>
            {w.givePlace}
          </Act>
        )}
      </td>
      <td class="wide">{spec?.line}</td>
      <td class="wide mono">{spec?.address}</td>
      <td class="own">
        {silent ? (
          <Say kind="miss">{w.silent(missedName(silent.reason))}</Say>
        ) : (
          spec?.disabled && <Say kind="open">{isReadByHand(labels) ? w.byHand : w.disabled}</Say>
        )}
      </td>
    </tr>
  );
}
