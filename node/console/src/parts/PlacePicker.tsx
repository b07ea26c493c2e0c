// Picks a place: level by level, or by the words of its path.
//     <PlacePicker label="Homes" {...field("selector")} />      gives a selector; empty: everywhere
//     <PathPicker label="Home" value={labels} onValue={..} />   gives the labels of one place
import "./placePicker.css";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { current, useAnswer } from "../api/answer";
import { api } from "../api/client";
import { counted, number } from "../format/number";
import { words } from "../language/words";
import { Input, Select } from "./Field";
import { LEVELS, levelName, placeName, placesAround, placesOf, placeText } from "./placeNames";
import { useSettled } from "./useSettled";

type Labels = Readonly<Record<string, string>>;
type Level = (typeof LEVELS)[number];

const w = words({
  find: ["Search for a place", "搜索位置", "Ort suchen"],
  nothing: ["No place has these words.", "没有匹配的位置。", "Kein Ort passt dazu."],
  all: ["all", "全部", "alle"],
  everywhere: ["Everywhere", "全部位置", "Überall"],
  meters: (n: number) => [counted(n, "meter"), `${number(n)} 块表`, `${number(n)} Zähler`],
  noMeter: ["no meter is there", "此处没有表计", "dort ist kein Zähler"],
  type: ["Type a selector", "输入筛选条件", "Selektor eingeben"],
  selector: ["Selector", "筛选条件", "Selektor"],
  unlisted: ["Name a place that has no meter", "填写没有表计的位置", "Einen Ort ohne Zähler angeben"],
});

const labelsOf = (selector: string): Labels => Object.fromEntries(placesOf(selector).map(({ label, value }) => [label, value]));
const selectorOf = (labels: Labels): string => placesAround(labels).at(-1)?.selector ?? "";

/** "Garden · Building 12". A selector that is more than a place stays as it was typed. */
export function selectorText(selector: string): string {
  const isPlace = !selector.includes("*") && placesOf(selector).length === selector.split(",").length;
  return isPlace ? placeText(labelsOf(selector), 3) : selector;
}

interface Common {
  label: string;
  class?: string;
  /** Smaller places are not offered. */
  deepest?: Level;
}

interface PlaceProps extends Common {
  name?: string;
  value: string;
  onValue: (selector: string, labels: Labels) => void;
}

export function PlacePicker({ name = "selector", value, onValue, ...common }: PlaceProps) {
  return (
    <Picker {...common} selector={value.trim()} labels={labelsOf(value)} none={w.all} onPick={(labels) => onValue(selectorOf(labels), labels)} folded={w.type}>
      <Input
        label={w.selector}
        kind="key"
        placeholder="station=S1,building=12*"
        name={name}
        value={value}
        onValue={(typed) => onValue(typed, labelsOf(typed))}
      />
    </Picker>
  );
}

/** What was typed may have spaces at its ends, or be empty: see `trimmed`. */
export function PathPicker({ value, onValue, ...common }: Common & { value: Labels; onValue: (labels: Labels) => void }) {
  return (
    <Picker {...common} selector={selectorOf(trimmed(value))} labels={value} none="–" isPath onPick={onValue} folded={w.unlisted}>
      <div class="place-levels">
        {levelsTo(common.deepest).map((level) => (
          <Input key={level} label={levelName(level)} name={level} value={value[level] ?? ""} onValue={(text) => onValue({ ...value, [level]: text })} />
        ))}
      </div>
    </Picker>
  );
}

export const trimmed = (labels: Labels): Labels =>
  Object.fromEntries(Object.entries(labels).flatMap(([level, text]) => (text.trim() ? [[level, text.trim()]] : [])));

const levelsTo = (deepest: Level = "household"): readonly string[] => LEVELS.slice(0, LEVELS.indexOf(deepest) + 1);

interface Picking {
  labels: Labels;
  deepest?: Level;
  /** What a level says while nothing is picked in it. */
  none: string;
  onPick: (labels: Labels) => void;
}

interface PickerProps extends Common, Picking {
  selector: string;
  /** Nothing picked is no place, and not all of them. */
  isPath?: boolean;
  folded: string;
  children: ComponentChildren;
}

function Picker({ label, class: more = "", selector, isPath, folded, children, ...picking }: PickerProps) {
  return (
    <fieldset class={`place-picker ${more}`}>
      <legend>{label}</legend>
      <Search {...picking} />
      <div class="place-levels">
        <Levels above={{}} {...picking} />
      </div>
      <p class="small place-picked" role="status">
        {(selector || !isPath) && <Picked selector={selector} />}
      </p>
      <details>
        <summary class="tiny dim">{folded}</summary>
        {children}
      </details>
    </fieldset>
  );
}

function Picked({ selector }: { selector: string }) {
  const within = useSettled(selector);
  const count = useAnswer(async (options) => ({ within, meters: (await api.meters.listPlaces({ within }, options)).meters }), [within]);
  if (count.failure && within === selector) return <span class="bad">{count.failure.text}</span>;
  const meters = count.value?.within === selector ? count.value.meters : undefined;
  return (
    <>
      {selector ? selectorText(selector) : w.everywhere}
      {meters !== undefined && <span class={meters ? "dim" : "warn b"}> · {meters ? w.meters(meters) : w.noMeter}</span>}
    </>
  );
}

/** The places within `above`, and then those within the picked one. */
function Levels({ above, ...picking }: Picking & { above: Labels }) {
  const { labels, deepest, none, onPick } = picking;
  const level = useAnswer((options) => api.meters.listPlaces({ within: selectorOf(above) }, options), []).value;
  if (!level || !levelsTo(deepest).includes(level.label)) return null;
  const { label, places, meters } = level;
  const picked = places.find(({ name }) => name === labels[label]);
  // Nobody has to pick the only region to see its stations.
  const open = picked ?? places.find((place) => place.meters === meters);
  return (
    <>
      <Select
        label={levelName(label)}
        name={`at-${label}`}
        value={picked?.name ?? ""}
        among={[["", none], ...places.map(({ name }) => [name, placeName(label, name)] as const)]}
        onValue={(name) => onPick(name ? { ...above, [label]: name } : Object.fromEntries(Object.entries(above).filter(([outer]) => labels[outer])))}
      />
      {open && label !== (deepest ?? "household") && <Levels key={open.selector} above={{ ...above, [label]: open.name }} {...picking} />}
    </>
  );
}

function Search({ deepest, onPick }: Picking) {
  const [text, write] = useState("");
  const search = useSettled(text.trim());
  const found = current(useAnswer(async (options) => (search ? (await api.meters.listPlaces({ search }, options)).places : undefined), [search]));
  const places = found.value?.filter(({ labels }) => Object.keys(labels).every((label) => levelsTo(deepest).includes(label)));
  const pick = (labels: Labels, box?: Element | null) => {
    onPick(labels);
    write("");
    // The pressed button goes away.
    box?.querySelector("input")?.focus();
  };
  return (
    <div class="place-search">
      <input
        class="in"
        type="search"
        name="at"
        autocomplete="off"
        data-first
        aria-label={w.find}
        placeholder={w.find}
        value={text}
        onInput={(event) => write(event.currentTarget.value)}
        // Enter must not send the form around it with the place of before.
        onKeyDown={(event) => event.key === "Enter" && text && event.preventDefault()}
      />
      {text.trim() && (
        <ul class="small">
          {places?.map(({ selector, labels }) => (
            <li key={selector}>
              <button type="button" onClick={(event) => pick(labels, event.currentTarget.closest(".place-search"))}>
                {placeText(labels)}
              </button>
            </li>
          ))}
          {(found.failure || places?.length === 0) && <li class="dim">{found.failure?.text ?? w.nothing}</li>}
        </ul>
      )}
    </div>
  );
}
