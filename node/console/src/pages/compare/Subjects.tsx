// The chosen meters and places, each with its line, and the search that adds one.
import { useRef, useState } from "preact/hooks";
import { current, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { go, query } from "../../browser/address";
import { at, type Subject } from "../../browser/places";
import { Swatch } from "../../parts/lines/LineChart";
import { placeText } from "../../parts/placeNames";
import { useSettled } from "../../parts/useSettled";
import { keyOf, SUBJECTS_MAX, withSubjects } from "./choice";
import { subjectName } from "./texts";
import { w } from "./words";

/** Of places, and of meters. */
const OFFERED = 8;

interface Offer {
  subject: Subject;
  about?: string;
}

const linkTo = (subjects: readonly Subject[]): string => at.compare() + withSubjects(query(), subjects);

export function Subjects({ subjects }: { subjects: readonly Subject[] }) {
  return (
    <div class="compare-subjects">
      {subjects.length > 0 && (
        <ul class="row wrap chips" aria-label={w.chosen}>
          {subjects.map((subject, look) => (
            <li key={keyOf(subject)}>
              <Swatch look={look} />
              <span>{subjectName(subject)}</span>
              <a href={linkTo(subjects.toSpliced(look, 1))} aria-label={w.remove(subjectName(subject))} title={w.remove(subjectName(subject))}>
                ×
              </a>
            </li>
          ))}
        </ul>
      )}
      {subjects.length < SUBJECTS_MAX ? <Search subjects={subjects} /> : <p class="small dim">{w.full(SUBJECTS_MAX)}</p>}
    </div>
  );
}

/** What has these words; without any, the whole plant and its largest places. */
async function offers(search: string, options: { signal: AbortSignal }): Promise<Offer[]> {
  const [{ places }, found] = await Promise.all([
    api.meters.listPlaces({ search }, options),
    search ? api.meters.list({ search, limit: OFFERED + SUBJECTS_MAX }, options) : undefined,
  ]);
  const ofPlaces = places.map(({ selector }) => ({ subject: { place: selector } }));
  const ofMeters = found?.meters.map(({ spec, labels }) => ({ subject: { meter: spec?.name }, about: placeText(labels, 3) })) ?? [];
  return search ? [...ofPlaces, ...ofMeters] : [{ subject: { place: "" } }, ...ofPlaces];
}

function Search({ subjects }: { subjects: readonly Subject[] }) {
  const input = useRef<HTMLInputElement>(null);
  const [text, write] = useState("");
  const search = useSettled(text.trim());
  const found = current(useAnswer(async (options) => ({ search, offers: await offers(search, options) }), [search]));
  const chosen = new Set(subjects.map(keyOf));
  const fresh = found.value?.search === text.trim() ? found.value.offers.filter(({ subject }) => !chosen.has(keyOf(subject))) : undefined;
  const offered = fresh && [false, true].flatMap((isMeter) => fresh.filter(({ subject }) => Boolean(subject.meter) === isMeter).slice(0, OFFERED));
  // The words stay, so that the next meter of the same building is one more click.
  const add = (subject: Subject) => {
    go(linkTo([...subjects, subject]));
    input.current?.focus();
  };
  const press = ({ key }: KeyboardEvent) => key === "Enter" && text.trim() && offered?.[0] && add(offered[0].subject);
  return (
    <>
      <input
        ref={input}
        class="in"
        type="search"
        name="add"
        autocomplete="off"
        aria-label={w.add}
        placeholder={w.add}
        value={text}
        onInput={(event) => write(event.currentTarget.value)}
        onKeyDown={press}
      />
      {(text.trim() || subjects.length === 0) && (
        <ul class="row wrap small offers">
          {offered?.map(({ subject, about }) => (
            <li key={keyOf(subject)}>
              <button type="button" onClick={() => add(subject)}>
                + {subjectName(subject)} {about && <span class="dim">{about}</span>}
              </button>
            </li>
          ))}
          {(found.failure || offered?.length === 0) && <li class="dim">{found.failure?.text ?? w.nothing}</li>}
        </ul>
      )}
    </>
  );
}
