// A button that opens the browser's calendar. The browser's own field stays unseen: it writes days by the browser's language.
import { useRef } from "preact/hooks";
import { words } from "../language/words";

const w = words({
  open: (label: string) => [`Calendar: ${label}`, `日历：${label}`, `Kalender: ${label}`],
});

interface Props {
  label: string;
  type: "date" | "datetime-local";
  value: string;
  min?: string;
  max?: string;
  onPick: (value: string) => void;
}

export function DayPicker({ label, type, onPick, ...days }: Props) {
  const native = useRef<HTMLInputElement>(null);
  return (
    <>
      <button type="button" class="day-picker" aria-label={w.open(label)} onClick={() => native.current?.showPicker()}>
        <svg viewBox="0 0 16 16" width="16" height="16" fill="none" stroke="currentColor" aria-hidden="true">
          <path d="M2.5 3.5h11v10h-11zM2.5 6.5h11M5.5 2v3M10.5 2v3" />
        </svg>
      </button>
      <input ref={native} type={type as "date"} tabIndex={-1} {...days} onChange={(event) => onPick(event.currentTarget.value)} />
    </>
  );
}
