// Places within places, down to buildings. The one that is selected is open, and all around it.
import { useAnswer } from "../../api/answer";
import type { ListPlacesReply, Place } from "../../api/generated/admin_pb";
import { asked, changed } from "../../browser/address";
import { number } from "../../format/number";
import { hasText } from "../../format/spelling";
import { placeName } from "../../parts/placeNames";
import { placesIn } from "./calls";
import { othersAt } from "./others";
import { w } from "./words";

const EVERY_MS = 10_000;
/** These are shown on the page of their building, and not in the tree. */
const INSIDE = ["unit", "household"];

/** The period stays as it is. On a phone, an empty place opens the whole plant, and none the tree. */
const linkTo = (place: string): string => changed({ place, offset: undefined });

export function Tree({ whole, selected }: { whole: ListPlacesReply; selected: string }) {
  return (
    <div class="tree" data-list>
      <Row name={w.whole} href={linkTo("")} meters={whole.meters} silent={whole.silent} depth={0} sign="▾" isSelected={!selected} />
      <Level within="" level={whole} selected={selected} depth={1} />
    </div>
  );
}

/** Whether `selector` names `place`, or something in it. */
function isWithin(selector: string, place: string): boolean {
  const terms = selector.split(",");
  return place.split(",").every((term) => terms.includes(term));
}

function Level({ within, level, selected, depth }: { within: string; level: ListPlacesReply; selected: string; depth: number }) {
  const text = asked("find", "");
  if (within && INSIDE.includes(level.label)) return null;
  const others = othersAt(within, level);
  const isWanted = (place: Place) => hasText(placeName(level.label, place.name), text);
  return (
    <>
      {level.places.map((place) => {
        const isOpen = isWithin(selected, place.selector);
        if (!isOpen && !isWanted(place)) return null;
        const sign = ["building", ...INSIDE].includes(level.label) ? "" : isOpen ? "▾" : "▸";
        return (
          <>
            <Row
              key={place.selector}
              name={placeName(level.label, place.name)}
              href={linkTo(place.selector)}
              meters={place.meters}
              silent={place.silent}
              depth={depth}
              sign={sign}
              isSelected={isOpen && (place.selector === selected || level.label === "building")}
            />
            {isOpen && sign && <Below key={`in ${place.selector}`} within={place.selector} selected={selected} depth={depth + 1} />}
          </>
        );
      })}
      {others && <Row name={others.name} href={others.href} meters={others.counts.meters} silent={others.counts.silent} depth={depth} sign="" isSelected={false} />}
    </>
  );
}

function Below({ within, selected, depth }: { within: string; selected: string; depth: number }) {
  const level = useAnswer((options) => placesIn(within, options), [within], EVERY_MS);
  return level.value ? <Level within={within} level={level.value} selected={selected} depth={depth} /> : null;
}

interface RowProps {
  name: string;
  href: string;
  meters: number;
  silent: number;
  depth: number;
  sign: string;
  isSelected: boolean;
}

function Row({ name, href, meters, silent, depth, sign, isSelected }: RowProps) {
  return (
    <a
      href={href}
      aria-current={isSelected ? "true" : undefined}
      style={{ "--d": depth }}
    >
      <i aria-hidden="true">{sign}</i>
      <span class="t">{name}</span>
      {silent > 0 && <b title={w.notRead}>{number(silent)}</b>}
      <span class="c">{number(meters)}</span>
    </a>
  );
}
