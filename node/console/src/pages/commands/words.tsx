import type { ComponentChildren } from "preact";
import { counted, number } from "../../format/number";
import { type Translated, words } from "../../language/words";

const valves = (n: number) => counted(n, "valve");

/** What becomes of a meter that answers. */
const DOES: Readonly<Record<string, Translated<string>>> = {
  "read-now": ["is read", "抄读", "wird abgelesen"],
  "valve-close": ["closes", "关阀", "schließt"],
  "valve-open": ["opens", "开阀", "öffnet"],
  "valve-percent": ["moves", "调节阀门", "wird verstellt"],
  "set-clock": ["clock is set", "校时", "Uhr wird gestellt"],
  "application-reset": ["is reset", "复位", "wird zurückgesetzt"],
};

export const w = words({
  title: ["Commands", "指令", "Befehle"],
  quiet: ["No commands running", "没有正在执行的指令", "Keine laufenden Befehle"],
  busy: (running: number, queued: number) => [
    [running && `${number(running)} running`, queued && `${number(queued)} waiting`].filter(Boolean).join(", "),
    [running && `${number(running)} 条执行中`, queued && `${number(queued)} 条等待`].filter(Boolean).join("，"),
    [running && `${number(running)} in Ausführung`, queued && `${number(queued)} wartend`].filter(Boolean).join(", "),
  ],

  // one of them, or many together
  asked: (at: string, by: string) => [
    by ? `Submitted at ${at} by ${by}` : `Submitted at ${at}`,
    by ? `${by} 于 ${at} 下达` : `${at} 下达`,
    by ? `Erteilt am ${at} von ${by}` : `Erteilt am ${at}`,
  ],
  pace: (perMinute: number) => [
    `at most ${number(perMinute)} per minute`,
    `每分钟最多 ${number(perMinute)} 个`,
    `höchstens ${number(perMinute)} pro Minute`,
  ],
  paused: (since: string) => [`paused since ${since}`, `自 ${since} 起暂停`, `angehalten seit ${since}`],
  replaced: (n: number) => [
    `replaced ${counted(n, "older command")}`,
    `已取代 ${number(n)} 条较早的指令`,
    `hat ${counted(n, "älteren Befehl", "ältere Befehle")} ersetzt`,
  ],
  second: ["awaiting approval by a second person", "等待另一人批准", "wartet auf Freigabe durch eine zweite Person"],
  pause: ["Pause", "暂停", "Anhalten"],
  resume: ["Resume", "继续", "Fortsetzen"],
  cancelWaiting: (n: number) => [
    n === 1 ? "Cancel 1 queued command" : `Cancel ${number(n)} queued commands`,
    `取消等待的 ${number(n)} 条`,
    `${counted(n, "wartenden Befehl", "wartende Befehle")} abbrechen`,
  ],
  cancelTitle: (n: number) => [`Cancel ${counted(n, "command")}?`, `取消 ${number(n)} 条指令？`, `${counted(n, "Befehl", "Befehle")} abbrechen?`],
  cancelText: ["Commands that have started will finish.", "已开始执行的不受影响。", "Begonnene Befehle laufen zu Ende."],
  keep: ["Keep commands", "保持不变", "Befehle behalten"],
  all: ["All commands", "全部指令", "Alle Befehle"],
  progress: ["Progress", "进度", "Fortschritt"],

  // asking many
  comma: [", ", "，", ", "],
  many: ["Batch command", "批量下达指令", "Sammelbefehl"],
  which: ["Meters", "选择热表", "Zähler"],
  fromFile: ["Meters from a file…", "从文件选择热表…", "Zähler aus einer Datei…"],
  fileHas: ["A column named meter or name.", "文件需有“热表”或“名称”列。", "Mit einer Spalte Zähler oder name."],
  listed: (n: number, file: string) => [`${counted(n, "meter")} in ${file}`, `${file} 中的 ${number(n)} 块热表`, `${number(n)} Zähler in ${file}`],
  byPlace: ["Choose a place instead", "改为按位置选择", "Stattdessen einen Ort wählen"],
  inRow: (file: string, row: string, text: string) => [`${file}, row ${row}: ${text}`, `${file} 第 ${row} 行：${text}`, `${file}, Zeile ${row}: ${text}`],
  what: ["Action", "操作", "Aktion"],
  percent: ["Percent", "开度 %", "Prozent"],
  perMinute: ["Max. per minute", "每分钟最多", "Max. pro Minute"],
  asMany: ["no limit", "不限", "unbegrenzt"],
  until: ["Deadline", "最晚开始", "Frist"],
  usual: ["default", "默认", "Standard"],
  hours: (n: number) => [counted(n, "hour"), `${number(n)} 小时`, counted(n, "Stunde", "Stunden")],
  days: (n: number) => [counted(n, "day"), `${number(n)} 天`, counted(n, "Tag", "Tage")],
  plant: ["Select all meters", "选择全部热表", "Alle Zähler wählen"],
  region: ["Region", "区域", "Region"],
  station: ["Station", "换热站", "Station"],
  community: ["Community", "小区", "Liegenschaft"],
  building: ["Building", "楼栋", "Gebäude"],
  unit: ["Entrance", "单元", "Aufgang"],
  household: ["Household", "住户", "Nutzeinheit"],
  meters: ["Meters", "热表", "Zähler"],
  meter: ["Meter", "热表", "Zähler"],
  line: ["Line", "线路", "Linie"],
  becomes: ["Expected result", "将会如何", "Erwartetes Ergebnis"],
  willTry: (until: string) => [
    `silent: retried until ${until}, then expires`,
    `无应答：尝试至 ${until}，之后过期`,
    `stumm: wird bis ${until} versucht und verfällt dann`,
  ],
  does: (action: string) => [DOES[action]?.[0] ?? "", DOES[action]?.[1] ?? "", DOES[action]?.[2] ?? ""],
  firstMeters: (n: number) => [`These are the first ${number(n)}.`, `仅列出前 ${number(n)} 块。`, `Das sind die ersten ${number(n)}.`],

  // what it would do
  effect: ["Preview", "执行预览", "Vorschau"],
  choose: [
    "Choose a location. Nothing is sent until you confirm the preview.",
    "请选择位置。确认预览之前不会发送任何指令。",
    "Wählen Sie einen Ort. Gesendet wird erst, wenn Sie die Vorschau bestätigen.",
  ],
  counting: ["Calculating…", "正在计算…", "Wird berechnet…"],
  selected: ["Selected", "已选", "Ausgewählt"],
  on: (meters: number, lines: number) => [
    `${counted(meters, "meter")} on ${counted(lines, "line")}`,
    `${number(meters)} 块热表，${number(lines)} 条线路`,
    `${counted(meters, "Zähler", "Zähler")} an ${counted(lines, "Linie", "Linien")}`,
  ],
  cannot: ["Skipped", "不参与", "Übersprungen"],
  such: (n: number, why: string, example: string) => [
    `${number(n)}, such as ${example}: ${why}`,
    `${number(n)} 块，例如 ${example}：${why}`,
    `${number(n)}, etwa ${example}: ${why}`,
  ],
  noHeat: ["Left without heat", "将停止供热", "Danach ohne Wärme"],
  lessHeat: ["Left with less heat", "将减少供热", "Danach mit weniger Wärme"],
  homesIn: (homes: number, buildings: number) => [
    counted(homes, "home") + (buildings ? ` in ${counted(buildings, "building")}` : ""),
    `${buildings ? `${number(buildings)} 栋楼的 ` : ""}${number(homes)} 户`,
    counted(homes, "Wohnung", "Wohnungen") + (buildings ? ` in ${counted(buildings, "Gebäude", "Gebäuden")}` : ""),
  ],
  unknownHomes: (n: number) => [
    `an unknown number of homes behind ${valves(n)}`,
    `${number(n)} 个阀门后的住户（户数不明）`,
    `unbekannt viele Wohnungen hinter ${counted(n, "Ventil", "Ventilen")}`,
  ],
  season: ["Today", "今天", "Heute"],
  inSeason: ["in the heating season", "处于供暖季", "in der Heizperiode"],
  offSeason: ["outside the heating season", "不在供暖季", "außerhalb der Heizperiode"],
  replaces: ["Replaces", "将取代", "Ersetzt"],
  waitingCommands: (n: number) => [
    `${counted(n, "older valve command")} not yet started`,
    `${number(n)} 条尚未开始的阀门指令`,
    counted(n, "älteren, noch wartenden Ventilbefehl", "ältere, noch wartende Ventilbefehle"),
  ],
  reasonNeeded: ["Reason (required)", "原因（必填）", "Grund (erforderlich)"],
  silentNow: ["Silent, will be tried", "无应答，仍会尝试", "Stumm, wird versucht"],
  takes: ["Minimum duration", "至少需要", "Mindestdauer"],
  last: ["Deadline", "最晚开始于", "Frist"],
  reason: ["Reason (for the audit log)", "原因（记入审计日志）", "Grund (für das Audit-Log)"],

  "valve-close": (n: number) => [`Close ${valves(n)}`, `关闭 ${number(n)} 个阀门`, `${counted(n, "Ventil", "Ventile")} schließen`],
  "valve-open": (n: number) => [`Open ${valves(n)}`, `打开 ${number(n)} 个阀门`, `${counted(n, "Ventil", "Ventile")} öffnen`],
  "valve-percent": (n: number) => [`Move ${valves(n)}`, `调节 ${number(n)} 个阀门`, `${counted(n, "Ventil", "Ventile")} verstellen`],
  "read-now": (n: number) => [`Read ${counted(n, "meter")} now`, `立即抄读 ${number(n)} 块`, `${counted(n, "Zähler", "Zähler")} jetzt ablesen`],
  "set-clock": (n: number) => [`Set ${counted(n, "clock")}`, `校准 ${number(n)} 个时钟`, `${counted(n, "Uhr", "Uhren")} stellen`],
  "application-reset": (n: number) => [
    `Reset ${counted(n, "meter")}`,
    `复位 ${number(n)} 块热表`,
    `${counted(n, "Zähler", "Zähler")} zurücksetzen`,
  ],

  // earlier ones
  earlier: ["History", "历史指令", "Verlauf"],
  askedAt: ["Submitted", "时间", "Erteilt"],
  action: ["Action", "操作", "Aktion"],
  result: ["Result", "结果", "Ergebnis"],
  by: ["By", "下达人", "Von"],
  ofMany: (n: number, where: string) => [`${number(n)} of ${where}`, `${where} 的 ${number(n)} 块`, `${number(n)} in ${where}`],
  span: ["Period", "时间范围", "Zeitraum"],
  year: ["1 year", "1 年", "1 Jahr"],
  ever: ["All", "全部", "Alle"],
  download: ["Download XLSX", "下载 XLSX", "XLSX herunterladen"],
  none: ["No commands in this period.", "这段时间没有下达过指令。", "Keine Befehle in diesem Zeitraum."],
  anyResult: ["All results", "全部结果", "Alle Ergebnisse"],
  noneWithResult: ["No commands with this result in this period.", "这段时间没有此结果的指令。", "Keine Befehle mit diesem Ergebnis in diesem Zeitraum."],
  noHistory: (error: string) => [
    `Only recent commands are shown: the database is unavailable (${error}).`,
    `仅显示最近结束的指令：数据库没有响应（${error}）。`,
    `Nur die letzten Befehle werden gezeigt: Die Datenbank ist nicht erreichbar (${error}).`,
  ],

  // one
  state: ["State", "状态", "Zustand"],
  ended: ["Ended", "结束", "Beendet"],
  steps: ["History", "执行过程", "Verlauf"],
  byNode: (what: ComponentChildren, node: string) => [
    <>
      {what} by {node}
    </>,
    <>
      {what}（{node}）
    </>,
    <>{what} auf {node}</>,
  ],
  count: (n: number) => [counted(n, "meter"), `${number(n)} 块热表`, counted(n, "Zähler", "Zähler")],
});
