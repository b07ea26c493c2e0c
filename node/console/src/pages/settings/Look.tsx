import { type Theme, paint, theme } from "../../browser/theme";
import { language, LANGUAGES, speak } from "../../language/words";
import { w } from "./words";

export function Look() {
  const themes: readonly (readonly [Theme, string])[] = [
    ["light", w.light],
    ["dark", w.dark],
  ];
  return (
    <div class="panel">
      <h2 class="h2">{w.look}</h2>
      <div class="row wrap">
        <Buttons label={w.language} chosen={language.value} among={LANGUAGES} onChoose={speak} />
        <Buttons label={w.colours} chosen={theme.value} among={themes} onChoose={paint} />
      </div>
    </div>
  );
}

interface Props<T extends string> {
  label: string;
  chosen: T;
  among: readonly (readonly [T, string])[];
  onChoose: (value: T) => void;
}

function Buttons<T extends string>({ label, chosen, among, onChoose }: Props<T>) {
  return (
    <div class="seg" role="group" aria-label={label}>
      {among.map(([value, text]) => (
        <button key={value} type="button" aria-pressed={value === chosen} onClick={() => onChoose(value)}>
          {text}
        </button>
      ))}
    </div>
  );
}
