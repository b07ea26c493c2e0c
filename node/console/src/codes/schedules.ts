// A schedule in the language of the page. In English it is shown as it is written.
import { language, said } from "../language/words";
import { type Glossary, lookUp } from "./terms";

const UNITS: Glossary = { s: ["秒", "s"], m: ["分钟", "min"], h: ["小时", "h"], d: ["天", "d"] };

/** The words of a rule, and what stands in their place. */
const PHRASES: readonly (readonly [written: RegExp, chinese: string, german: string])[] = [
  [/^every(?= \d)/, "每", "alle"],
  [/^daily/, "每天", "täglich"],
  [/^monthly (\d+)/, "每月 $1 日", "monatlich am $1."],
  [/^monthly last/, "每月最后一天", "am Monatsletzten"],
  [/ in season/, "，供暖季内", " in der Heizperiode"],
  [/ off season/, "，供暖季外", " außerhalb der Heizperiode"],
  [/ within(?= \d)/, "，时限", ", Frist"],
  [/ offset(?= \d)/, "，偏移", ", Versatz"],
  [/ priority high/, "，高优先级", ", hohe Priorität"],
  [/ priority normal/, "，普通优先级", ", normale Priorität"],
  [/ priority low/, "，低优先级", ", niedrige Priorität"],
];

const lasting = (text: string): string => text.trim().replace(/(\d+)([smhd])/g, (_, count: string, unit: string) => ` ${count} ${lookUp(UNITS, unit)}`);

function translated(rule: string): string {
  const worded = PHRASES.reduce((text, [written, ...others]) => text.replace(written, said(["$&", ...others])), rule);
  return worded.replace(/ (?:\d+[smhd])+\b/g, lasting);
}

/** What it does not know stays as it is. */
export function scheduleText(schedule: string): string {
  if (language.value === "en") return schedule;
  const rules = schedule.split(";").map((rule) => translated(rule.trim()));
  return rules.join(said(["; ", "；", "; "]));
}
