// A schedule in the language of the page. In English it is shown as it is written.
import { language } from "../language/words";

const UNITS: Readonly<Record<string, string>> = { s: "秒", m: "分钟", h: "小时", d: "天" };
const PRIORITIES: Readonly<Record<string, string>> = { high: "高", normal: "普通", low: "低" };

const lasting = (text: string): string => text.replace(/(\d+)([smhd])/g, (_, count: string, unit: string) => ` ${count} ${UNITS[unit]}`);

function chinese(rule: string): string {
  return rule
    .trim()
    .replace(/^every ((?:\d+[smhd])+)\b/, (_, interval: string) => `每${lasting(interval)}`)
    .replace(/^daily/, "每天")
    .replace(/^monthly (\d+)/, "每月 $1 日")
    .replace(" in season", "，供暖季内")
    .replace(" off season", "，供暖季外")
    .replace(/ within ((?:\d+[smhd])+)\b/, (_, window: string) => `，时限${lasting(window)}`)
    .replace(/ priority (high|normal|low)/, (_, priority: string) => `，${PRIORITIES[priority]}优先级`);
}

/** What it does not know stays as it is. */
export const scheduleText = (schedule: string): string => (language.value === "zh" ? schedule.split(";").map(chinese).join("；") : schedule);
