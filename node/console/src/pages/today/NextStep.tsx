// What a new plant lacks for its first bill, one step at a time. Once a run can be drafted, the list of needs goes on from there.
import "./nextStep.css";
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { keep, kept } from "../../browser/kept";
import { at } from "../../browser/places";
import { dayText } from "../../format/calendar";
import { now, plantZone } from "../../format/clock";
import { dayAfter, dayOf, monthDays } from "../../format/days";
import { words } from "../../language/words";

const w = words({
  title: ["Next step to the first bill", "首次出账的下一步", "Nächster Schritt zur ersten Abrechnung"],
  zone: [
    "Choose the plant's time zone. Until then its days and months begin at midnight UTC.",
    "请选择时区。在此之前，每天和每月都从 UTC 零点（北京时间 8 点）开始。",
    "Wählen Sie die Zeitzone der Anlage. Bis dahin beginnen ihre Tage und Monate um Mitternacht UTC.",
  ],
  zoneAct: ["Choose the time zone", "选择时区", "Zeitzone wählen"],
  flats: [
    "Say which meter is in which flat, and who lives there.",
    "登记每户的热表和住户。",
    "Geben Sie an, welcher Zähler in welcher Wohnung ist und wer dort wohnt.",
  ],
  flatsAct: ["Enter the flats", "登记住户", "Wohnungen erfassen"],
  tariff: [
    "Add a tariff: what heat costs, and from which day on.",
    "添加价格：热价是多少，从哪天起执行。",
    "Legen Sie einen Tarif an: was Wärme kostet, und ab welchem Tag.",
  ],
  tariffAct: ["Set the prices", "设置价格", "Preise festlegen"],
  readings: (day: string) => [
    `A bill needs readings of a period that is over. This month can be billed from ${day} on. To bill an earlier time, import its readings.`,
    `出账需要已结束期间的读数。本月可从 ${day} 起结算。如需结算更早的时间，请导入当时的读数。`,
    `Eine Abrechnung braucht Ablesungen eines vergangenen Zeitraums. Dieser Monat lässt sich ab ${day} abrechnen. Für eine frühere Zeit importieren Sie deren Ablesungen.`,
  ],
  readingsAct: ["Import earlier readings", "导入历史读数", "Frühere Ablesungen importieren"],
  hide: ["We do not bill", "不需要计费", "Wir rechnen nicht ab"],
});

const EVERY_MS = 60_000;
const HIDDEN = "next-step-hidden";

const STEPS = { zone: `${at.schedules()}?edit=calendar`, flats: at.flats(), tariff: at.billing("tariffs"), readings: at.billing("import") };
const STEPS_BY_CODE: Record<string, keyof typeof STEPS> = {
  "zone-missing": "zone",
  "flats-missing": "flats",
  "tariff-missing": "tariff",
  "readings-missing": "readings",
};

async function nextStep(options: { signal: AbortSignal }): Promise<keyof typeof STEPS | undefined> {
  const { needs } = await api.needs.list({ topic: "first-bill" }, options);
  return STEPS_BY_CODE[needs[0]?.code ?? ""];
}

export interface Step {
  step: keyof typeof STEPS;
  hide: () => void;
}

/** Returns undefined where there is none to show. */
export function useNextStep(): Step | undefined {
  const [isHidden, setHidden] = useState(Boolean(kept(HIDDEN)));
  const step = useAnswer(async (options) => (isHidden ? undefined : nextStep(options)), [isHidden], EVERY_MS).value;
  const hide = () => {
    keep(HIDDEN, "yes");
    setHidden(true);
  };
  return step && !isHidden ? { step, hide } : undefined;
}

export function NextStep({ step, hide }: Step) {
  const nextMonth = dayAfter(monthDays(dayOf(now(), plantZone.value).slice(0, -3)).last);
  return (
    <section class="panel first-bill" aria-label={w.title}>
      <p class="small dim">{w.title}</p>
      <p class="med">{step === "readings" ? w.readings(dayText(nextMonth)) : w[step]}</p>
      <div class="row wrap">
        <a class="btn main" href={STEPS[step]}>
          {w[`${step}Act`]}
        </a>
        <button type="button" class="btn bare" onClick={hide}>
          {w.hide}
        </button>
      </div>
    </section>
  );
}
