// The tree of places, and one of them.
import "./plant.css";
import { useAnswer } from "../../api/answer";
import { asked, changed, go, query } from "../../browser/address";
import { at } from "../../browser/places";
import { AddMeter } from "../../parts/AddMeter";
import { Answered } from "../../parts/Answered";
import { Blank, Trouble } from "../../parts/Blank";
import { isHeatAsked } from "../../parts/heat/Summaries";
import { PLACES } from "./example";
import { placesIn } from "./calls";
import { Place, PlaceView, answer } from "./Place";
import { Tree } from "./Tree";
import { w } from "./words";

const PLACES_EVERY_MS = 10_000;

export function Plant() {
  const selected = asked("place", "");
  const isPicked = new URLSearchParams(query()).has("place") || isHeatAsked();
  const whole = useAnswer((options) => placesIn("", options), [], PLACES_EVERY_MS);
  if (whole.value?.meters === 0) return <Empty />;
  if (!whole.value && whole.failure) return <Trouble failure={whole.failure} again={whole.again} />;
  return (
    <div class={`pane plant live ${isPicked ? "pick" : ""}`}>
      <nav class="tree-box" aria-label={w.title}>
        {/* On a phone the tree is a page of its own. */}
        <header>
          <h1 class="h1">{w.title}</h1>
          <p class="sub answer">{whole.value && answer(whole.value)}</p>
        </header>
        <input
          class="in"
          type="search"
          placeholder={w.filter}
          aria-label={w.filter}
          value={asked("find", "")}
          onInput={(event) => go(changed({ find: event.currentTarget.value || undefined }), true)}
        />
        <Answered of={whole} example={PLACES}>
          {(whole) => <Tree whole={whole} selected={selected} />}
        </Answered>
      </nav>
      {selected ? <Place key={selected} selector={selected} /> : <PlaceView selector="" places={whole} />}
    </div>
  );
}

function Empty() {
  const next = (
    <>
      <a class="btn main" href={at.setup()}>
        {w.emptyFind}
      </a>
      <a class="btn" href={at.import("meters")}>
        {w.import}
      </a>
      <AddMeter />
    </>
  );
  return (
    <Blank title={w.emptyTitle} next={next}>
      {w.emptyText}
    </Blank>
  );
}
