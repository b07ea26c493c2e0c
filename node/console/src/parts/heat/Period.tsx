// The period stands in the address: ?days=7 up to the last analysed day, or ?from=2026-11-01&to=2026-11-30 with both days.
import "./period.css";
import { asked, changed, go } from "../../browser/address";
import { now, plantZone } from "../../format/clock";
import { dayAfter, dayBefore, lastMonth, twelveMonthsBegin } from "../../format/days";
import { words } from "../../language/words";
import { ValueInput } from "../ValueInput";

const w = words({
  period: ["Period", "时间范围", "Zeitraum"],
  day: ["1 day", "1 天", "1 Tag"],
  week: ["7 days", "7 天", "7 Tage"],
  month: ["30 days", "30 天", "30 Tage"],
  lastMonth: ["Last month", "上月", "Vormonat"],
  year: ["1 year", "1 年", "1 Jahr"],
  first: ["First day", "开始日期", "Erster Tag"],
  last: ["Last day", "结束日期", "Letzter Tag"],
});

type Asked = Partial<Record<"days" | "from" | "to", string>>;

const NAMES = ["days", "from", "to"] as const;

export function askedPeriod(): { days: number; from: string; to: string } {
  const [days = "", from = "", last = ""] = NAMES.map((name) => asked<string>(name, ""));
  return { days: /^\d{1,4}$/.test(days) ? Number(days) : 0, from, to: dayAfter(last) };
}

/** A step that was chosen may not suit another period. */
const linkTo = ({ days, from, to }: Asked): string => changed({ days, from, to, step: undefined });

/** `shown` is the period of the answer. */
export function Period({ shown }: { shown?: { from: string; to: string } }) {
  const month = lastMonth(now(), plantZone.value);
  const presets: [string, Asked][] = [
    [w.day, { days: "1" }],
    [w.week, { days: "7" }],
    [w.month, {}],
    [w.lastMonth, { from: month.first, to: month.last }],
    [w.year, { from: twelveMonthsBegin(now(), plantZone.value) }],
  ];
  const days = { from: asked("from", shown?.from ?? ""), to: asked("to", dayBefore(shown?.to ?? "")) };
  const day = (name: "from" | "to", label: string) => (
    <ValueInput label={label} kind="day" isBare value={days[name]} onValue={(day) => day && go(linkTo({ ...days, [name]: day }), true)} />
  );
  return (
    <div class="row wrap heat-period">
      <nav class="seg" aria-label={w.period}>
        {presets.map(([text, preset]) => (
          <a key={text} href={linkTo(preset)} aria-current={NAMES.every((name) => asked(name, "") === (preset[name] ?? "")) ? "true" : undefined}>
            {text}
          </a>
        ))}
      </nav>
      <div class="row">
        {day("from", w.first)}–{day("to", w.last)}
      </div>
    </div>
  );
}
