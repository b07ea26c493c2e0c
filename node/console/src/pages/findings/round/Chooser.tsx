// The open findings and the unread meters of a place, each with a box to tick.
import { current, useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import type { Failure } from "../../../api/failure";
import { asked, changed, go } from "../../../browser/address";
import { kindName } from "../../../codes/findings";
import { missedName } from "../../../codes/missed";
import { Head } from "../../../parts/Head";
import { Within } from "../../../parts/heat/Within";
import { Placed } from "../../../parts/Placed";
import { placesOf, placeText } from "../../../parts/placeNames";
import { CHOSEN_MAX, chosen, type Kind, withChosen } from "./choice";
import { w } from "./words";

interface Offer {
  /** The finding's number, or the meter's name. */
  value: string;
  title: string;
  about: string;
}

interface Offers {
  offers: Offer[];
  total: number;
}

type Options = { signal: AbortSignal };

async function openFindings(selector: string, options: Options): Promise<Offers> {
  const { findings, total } = await api.heat.listFindings({ selector, limit: CHOSEN_MAX }, options);
  return { total, offers: findings.map(({ id, kind, labels, meter }) => ({ value: String(id), title: kindName(kind), about: placeText(labels, 4) || meter })) };
}

async function unreadMeters(selector: string, options: Options): Promise<Offers> {
  const { meters, total } = await api.meters.listSilent({ selector, limit: CHOSEN_MAX, sort: "place" }, options);
  const offers = meters.map(({ meter, labels, reason }) => ({
    value: meter,
    title: meter,
    about: [placeText(labels, 4), missedName(reason)].filter(Boolean).join(" · "),
  }));
  return { total, offers };
}

export function Chooser() {
  const place = asked<string>("place", "");
  const findings = current(useAnswer((options) => openFindings(place, options), [place]));
  const meters = current(useAnswer((options) => unreadMeters(place, options), [place]));
  const count = chosen("finding").length + chosen("meter").length;
  const around = place ? [{ label: "", value: w.whole, selector: "" }, ...placesOf(place)] : [];
  return (
    <>
      <Placed around={around} to={(place) => changed({ place: place || undefined })}>
        <Head title={w.plan} answer={w.planText}>
          <Within key={place} place={place} />
        </Head>
      </Placed>
      <div class="round-choice">
        <Group kind="finding" title={w.findings} none={w.noFindings} found={findings.value} failure={findings.failure} />
        <Group kind="meter" title={w.unread} none={w.noUnread} found={meters.value} failure={meters.failure} />
      </div>
      <div class="row wrap round-next">
        <button type="button" class="btn main" disabled={count === 0 || count > CHOSEN_MAX} onClick={() => go(changed({ show: "list" }))}>
          {w.show}
        </button>
        <span role="status">{count > CHOSEN_MAX ? w.tooMany(count, CHOSEN_MAX) : w.chosen(count)}</span>
        {count > 0 && (
          <a class="link" href={withChosen({ finding: [], meter: [] })}>
            {w.clear}
          </a>
        )}
      </div>
    </>
  );
}

function Group({ kind, title, none, found, failure }: { kind: Kind; title: string; none: string; found?: Offers; failure?: Failure }) {
  const ticked = chosen(kind);
  const offers = found?.offers ?? [];
  const box = (values: readonly string[]) => {
    const isTicked = values.every((value) => ticked.includes(value));
    const next = isTicked ? ticked.filter((value) => !values.includes(value)) : [...ticked, ...values];
    return { checked: isTicked, onChange: () => go(withChosen({ [kind]: next }), true) };
  };
  return (
    <fieldset class={`of-${kind}s`} aria-busy={!found && !failure}>
      <legend class="h2">{title}</legend>
      {offers.length === 0 && <p class="dim">{found ? none : failure?.text}</p>}
      {offers.length > 1 && (
        <label class="all">
          <input type="checkbox" {...box(offers.map(({ value }) => value))} />
          <span class="dim">{w.all(offers.length)}</span>
        </label>
      )}
      {offers.map(({ value, title, about }) => (
        <label key={value}>
          <input type="checkbox" {...box([value])} />
          <span>
            <b class="med">{title}</b> <span class="small dim">{about}</span>
          </span>
        </label>
      ))}
      {found && found.total > offers.length && <p class="small dim ask">{w.cut(offers.length, found.total)}</p>}
    </fieldset>
  );
}
