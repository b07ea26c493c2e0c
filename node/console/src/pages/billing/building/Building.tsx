// A building in one table: its flats, who lives there, and their meters. The cluster checks it, and saves all of it or nothing.
import "./building.css";
import { useEffect, useId, useRef, useState } from "preact/hooks";
import { useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import { isOutdated } from "../../../api/failure";
import type { RowError } from "../../../api/generated/admin_pb";
import { Billing, type GetBuildingReply } from "../../../api/generated/billing_pb";
import { ifMatch } from "../../../api/ifMatch";
import { whyNot } from "../../../api/rights";
import { noted } from "../../../api/session";
import { at } from "../../../browser/places";
import { useUnsaved } from "../../../browser/unsaved";
import { capital } from "../../../codes/problems";
import { rowText } from "../../../codes/rows";
import { Blank, Trouble } from "../../../parts/Blank";
import { Input } from "../../../parts/Field";
import { Head } from "../../../parts/Head";
import { trimmed } from "../../../parts/PlacePicker";
import { LEVELS, levelName, placeName, placesAround, placesOf, placeText } from "../../../parts/placeNames";
import { RenamePlace } from "../../../parts/RenamePlace";
import { ValueInput } from "../../../parts/ValueInput";
import { SamePerson } from "../setup/SamePerson";
import { FlatTable } from "./FlatTable";
import { localised, paste } from "./paste";
import { rebased } from "./rebase";
import { COLUMNS, type Column, EMPTY, isSameFlat, padded, type Row, withValues } from "./rows";
import { w } from "./words";

type Labels = Readonly<Record<string, string>>;

const SET = Billing.method.setBuilding;
const BUILDING_LEVELS = LEVELS.slice(0, LEVELS.indexOf("building") + 1);
/** A new building begins with a row for each free meter, within these limits. */
const ROWS_LEAST = 4;
const ROWS_MOST = 24;
const FREE_SHOWN = 24;

async function load(selector: string, line: string, options: { signal: AbortSignal }) {
  const named = Object.fromEntries(placesOf(selector).map(({ label, value }) => [label, value]));
  const labels = selector || !line ? named : ((await api.lines.get({ name: line }, options)).spec?.labels ?? {});
  const place = trimmed(Object.fromEntries(BUILDING_LEVELS.map((level) => [level, labels[level] ?? ""])));
  return { place, stored: await api.billing.getBuilding({ place: place.building ? place : {}, line }, options) };
}

export function Building({ selector, line }: { selector: string; line: string }) {
  const { value, failure, again } = useAnswer((options) => load(selector, line, options), [selector, line]);
  const [saved, setSaved] = useState<Labels>();
  if (saved) return <Saved place={saved} />;
  return (
    <>
      <Head title={value?.place.building ? w.flatsOf(placeText(value.place)) : w.enter} answer={w.about} acts={[SET]} />
      {value ? <BuildingForm key={placeText(value.place)} {...value} onSaved={setSaved} /> : failure && <Trouble failure={failure} again={again} />}
    </>
  );
}

function Saved({ place }: { place: Labels }) {
  useEffect(() => scrollTo(0, 0), []);
  const next = (
    <>
      <a class="btn main" href={at.today()}>
        {w.toToday}
      </a>
      <a class="btn" href={at.plant(placesAround(place).at(-1)?.selector)}>
        {w.toBuilding}
      </a>
    </>
  );
  return (
    <div role="status">
      <Blank title={w.saved(placeText(place))} next={next}>
        {w.savedText}
      </Blank>
    </div>
  );
}

interface Form {
  place: Labels;
  mainMeter: string;
  from: string;
  rows: Row[];
}

/** What was said about the form as it was sent or pasted into. */
interface Said {
  errors?: RowError[];
  warnings?: RowError[];
  failure?: string;
  notes?: string[];
}

const rowsOf = ({ flats }: GetBuildingReply): Row[] => flats.map((flat) => ({ ...withValues(EMPTY, localised(flat)), isStored: true }));

function firstForm(place: Labels, stored: GetBuildingReply): Form {
  const { mainMeter, freeMeters } = stored;
  const rows = rowsOf(stored);
  const least = rows.length > 0 ? 0 : Math.min(Math.max(freeMeters.length, ROWS_LEAST), ROWS_MOST);
  return { place, mainMeter, from: "", rows: padded(rows, least) };
}

function BuildingForm({ place, stored, onSaved }: { place: Labels; stored: GetBuildingReply; onSaved: (place: Labels) => void }) {
  const [form, setForm] = useState(() => firstForm(place, stored));
  // The table that the form's changes are changes of.
  const [seen, setSeen] = useState(stored);
  const [renumbered, renumber] = useState<Row>();
  const [isChanged, setChanged] = useState(false);
  useUnsaved(isChanged);
  const [said, setSaid] = useState<Said>({});
  const [isBusy, setBusy] = useState(false);
  const [wantsUnits, setWantsUnits] = useState(false);
  const [samePersonAccounts, confirm] = useState<string[]>([]);
  // A confirmation holds only for the names that were refused.
  useEffect(() => confirm([]), [form.rows]);
  const element = useRef<HTMLFormElement>(null);
  const meters = useId();
  const { errors = [], warnings = [], notes = [], failure } = said;
  useEffect(() => element.current?.querySelector<HTMLElement>("[aria-invalid=true]")?.focus(), [said]);

  const edit = (next: (form: Form) => Form) => {
    setForm(next);
    setChanged(true);
  };
  const change = (part: Partial<Form>) => edit((form) => ({ ...form, ...part }));
  const changeRow = (index: number, part: Partial<Row>) =>
    edit((form) => ({ ...form, rows: padded(form.rows.map((row, other) => (other === index ? { ...row, ...part } : row))) }));
  /** Loads the building again, and repeats the user's changes in it. `moved` gives each row the number that its flat has now. */
  const catchUp = async (moved: (row: Row) => Row = (row) => row) => {
    const present = await api.billing.getBuilding({ place: trimmed(form.place) });
    const { rows, conflicts } = rebased(rowsOf(seen).map(moved), form.rows.map(moved), rowsOf(present));
    const hasOwnMain = form.mainMeter !== seen.mainMeter;
    setForm({ ...form, rows: padded(rows), mainMeter: hasOwnMain ? form.mainMeter : present.mainMeter });
    setSeen(present);
    const ofMain = hasOwnMain && ![seen.mainMeter, form.mainMeter].includes(present.mainMeter) ? [w.conflict(w.mainMeter, present.mainMeter)] : [];
    return [...ofMain, ...conflicts.map(({ flat, column, theirs }) => w.conflict(`${placeName("household", flat)}, ${w[column]}`, theirs))];
  };
  const refused = async (error: unknown) => {
    const found = noted(error);
    setSaid(isOutdated(found) ? { notes: [w.changedMeanwhile, ...(await catchUp())] } : { failure: found.text });
  };
  const attempt = (work: () => Promise<void>) => {
    if (isBusy) return;
    setBusy(true);
    work()
      .catch(refused)
      .catch((error: unknown) => setSaid({ failure: noted(error).text }))
      .finally(() => setBusy(false));
  };
  const hasUnits = wantsUnits || form.rows.some((row) => row.unit);
  const columns = COLUMNS.filter((column) => hasUnits || column !== "unit");
  const pasteAt = (text: string, index: number, column: Column) =>
    attempt(async () => {
      const { rows, notes } = await paste(text, form.rows, index, columns.slice(columns.indexOf(column)));
      change({ rows: padded(rows) });
      setSaid({ notes });
    });
  const save = async () => {
    const flats = form.rows.map(({ isStored, ...flat }) => flat);
    const request = { place: trimmed(form.place), mainMeter: form.mainMeter, from: form.from, flats, samePersonAccounts };
    const checked = await api.billing.setBuilding({ ...request, dryRun: true }, ifMatch(seen.etag));
    const isUnseen = (warning: RowError) => !warnings.some((seen) => seen.message === warning.message);
    if (checked.errors.length > 0 || checked.warnings.some(isUnseen)) return setSaid(checked);
    const reply = await api.billing.setBuilding(request, ifMatch(seen.etag));
    if (reply.errors.length > 0) return setSaid(reply);
    onSaved(request.place);
  };
  const renamed = (flat: Row, { unit = "", household = "" }: Labels) =>
    attempt(async () => setSaid({ notes: await catchUp((row) => (isSameFlat(row, flat) ? { ...row, unit, household } : row)) }));
  const refusal = whyNot(SET);
  const submit = (event: Event) => {
    event.preventDefault();
    if (!refusal) attempt(save);
  };

  const named = [form.mainMeter, ...form.rows.map((row) => row.meter)].map((text) => text.trim());
  const free = stored.freeMeters.filter((name) => !named.some((text) => name === text || name.endsWith(`-${text.padStart(8, "0")}`)));
  const ofBuilding = [...errors, ...warnings].filter(({ row }) => row === 0).map((fault) => capital(rowText(fault)));
  const verdict = errors.length > 0 ? w.notSaved(errors.length) : warnings.length > 0 ? w.warned : undefined;
  return (
    <>
      <form class="flats-form" ref={element} onSubmit={submit}>
        <div class="flats-fields">
          {!place.building &&
            BUILDING_LEVELS.toReversed().map((level) => (
              <Input
                key={level}
                label={level === "building" ? w.building : w.optional(levelName(level))}
                name={level}
                required={level === "building"}
                value={form.place[level] ?? ""}
                onValue={(text) => change({ place: { ...form.place, [level]: text } })}
              />
            ))}
          <Input label={w.optional(w.mainMeter)} name="mainMeter" suggestions={free} value={form.mainMeter} onValue={(mainMeter) => change({ mainMeter })} />
          <ValueInput label={w.optional(w.from)} kind="day" name="from" value={form.from} onValue={(from) => change({ from })} />
        </div>
        <p class="small dim ask">{w.howTo}</p>
        <FlatTable
          rows={form.rows}
          columns={columns}
          errors={errors}
          warnings={warnings}
          meters={meters}
          onRow={changeRow}
          onRenumber={renumber}
          onPaste={pasteAt}
        />
        <datalist id={meters}>
          {free.map((name) => (
            <option key={name} value={name} />
          ))}
        </datalist>
        {free.length > 0 && (
          <p class="small dim ask flats-free">{w.free(free.length, free.slice(0, FREE_SHOWN).join(", ") + (free.length > FREE_SHOWN ? " …" : ""))}</p>
        )}
        <div class="flats-foot">
          <div role="alert">
            {[failure, verdict, ...ofBuilding, ...notes].filter(Boolean).map((text) => (
              <p key={text} class={`note said ${failure || errors.length > 0 ? "miss" : "late"}`}>
                {text}
              </p>
            ))}
          </div>
          <SamePerson errors={errors} confirmed={samePersonAccounts} onConfirmed={confirm} />
          <div class="row wrap">
            <button type="submit" class="btn main" disabled={isBusy} aria-disabled={refusal ? "true" : undefined} title={refusal}>
              {w.save}
            </button>
            {!hasUnits && (
              <button type="button" class="btn" onClick={() => setWantsUnits(true)}>
                {w.withUnits}
              </button>
            )}
          </div>
        </div>
      </form>
      {renumbered && (
        <RenamePlace
          place={trimmed({ ...form.place, unit: renumbered.unit, household: renumbered.household })}
          onRenamed={(place) => renamed(renumbered, place)}
          onClose={() => renumber(undefined)}
        />
      )}
    </>
  );
}
