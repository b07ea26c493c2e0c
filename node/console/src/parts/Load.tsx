import { number } from "../format/number";

/** How much of something is used, in percent. What is above 90 needs a look. */
export function Load({ percent }: { percent: number }) {
  return (
    <span class={`load ${percent > 90 ? "hi" : ""}`}>
      <i style={{ "--v": `${Math.min(100, percent)}%` }} />
      <b>{number(percent)} %</b>
    </span>
  );
}
