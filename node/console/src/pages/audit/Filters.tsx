// What is filtered stands in the address, so that a link shows the same rows.
import { useEffect, useState } from "preact/hooks";
import { asked, changed, go, query } from "../../browser/address";
import { Choice } from "../../parts/Choice";
import { useSettled } from "../../parts/useSettled";
import { ValueInput } from "../../parts/ValueInput";
import { w } from "./words";

export function Filters() {
  const [turn, setTurn] = useState(0);
  const clear = () => {
    go(location.pathname, true);
    // The fields begin anew with what the address says.
    setTurn(turn + 1);
  };
  return (
    <form class="row wrap audit-filters" aria-label={w.filters} onSubmit={(event) => event.preventDefault()}>
      <Written key={`user ${turn}`} name="user" label={w.user} />
      <Written key={`contains ${turn}`} name="contains" label={w.contains} example={w.containsExample} />
      <Day name="from" label={w.from} />
      <Day name="to" label={w.to} />
      <Choice
        name="which"
        label={w.which}
        chosen={asked<string>("which", "all")}
        among={[
          ["all", w.all],
          ["refused", w.refusedOnly],
        ]}
      />
      {query() && (
        <button type="button" class="btn bare" onClick={clear}>
          {w.clear}
        </button>
      )}
    </form>
  );
}

function Written({ name, label, example }: { name: string; label: string; example?: string }) {
  const [text, write] = useState(asked<string>(name, ""));
  const settled = useSettled(text);
  useEffect(() => go(changed({ [name]: settled || undefined }), true), [settled]);
  return (
    <label class="field">
      <span>{label}</span>
      <input class="in" type="search" value={text} placeholder={example} onInput={(event) => write(event.currentTarget.value)} />
    </label>
  );
}

function Day({ name, label }: { name: string; label: string }) {
  return <ValueInput label={label} kind="day" value={asked<string>(name, "")} onValue={(day) => go(changed({ [name]: day || undefined }), true)} />;
}
