// The meters of a line. They are asked for when somebody opens the list.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { at } from "../../browser/places";
import { number } from "../../format/number";
import { w } from "./words";

/** As many as a bus has primary addresses. */
const MOST = 250;

export function LineMeters({ line, count }: { line: string; count: number }) {
  const [isOpen, setOpen] = useState(false);
  if (count === 0) return null;
  return (
    <details class="small line-meters" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        {w.showMeters} ({number(count)})
      </summary>
      {isOpen && <Names line={line} count={count} />}
    </details>
  );
}

function Names({ line, count }: { line: string; count: number }) {
  const { value, failure } = useAnswer((options) => api.meters.list({ line, limit: MOST }, options), [line, count]);
  return (
    <p class="row wrap">
      {failure?.text}
      {value?.meters.map(({ id, spec }) => (
        <a key={id} class="link" href={at.meter(spec?.name ?? "")}>
          {spec?.name}
        </a>
      ))}
      {value?.nextPageToken && "…"}
    </p>
  );
}
