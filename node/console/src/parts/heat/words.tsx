import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  // figures
  outdoor: ["Outdoor", "室外温度", "Außen"],
  before: (value: string) => [`before ${value}`, `上期 ${value}`, `zuvor ${value}`],
  estimated: (share: string) => [`${share} estimated`, `估算占 ${share}`, `${share} geschätzt`],
  noArea: ["no floor areas", "缺少面积", "keine Wohnflächen"],
  heat: (period: string) => [`Heat, ${period}`, `热量，${period}`, `Wärme, ${period}`],
  more: ["Charts and comparison", "图表与对比", "Diagramme und Vergleich"],

  // rooms
  rooms: ["Room temperature", "室温", "Raumtemperatur"],
  meanAndTarget: (mean: string, target: string) => [`mean ${mean}, target ${target}`, `平均 ${mean}，目标 ${target}`, `Mittel ${mean}, Soll ${target}`],
  homeDays: ["Each day of a home with a room sensor counts once.", "装有室温传感器的住户每天计一次。", "Jeder Tag einer Wohnung mit Raumfühler zählt einmal."],

  // the analysis
  waiting: (steps: number) => [
    `The analysis is catching up: ${counted(steps, "step")} to go. Figures and findings may still change.`,
    `正在分析，还剩 ${number(steps)} 步，数据和诊断结果可能还会变化。`,
    `Die Auswertung holt auf: noch ${counted(steps, "Schritt", "Schritte")}. Werte und Befunde können sich noch ändern.`,
  ],

  // findings
  first: ["What to fix first", "优先处理", "Zuerst zu beheben"],
  all: (n: number) => [`All ${counted(n, "finding")}`, `全部 ${number(n)} 条诊断`, n === 1 ? "Zum Befund" : `Alle ${number(n)} Befunde`],
  ofBuilding: ["Findings of its building", "所在楼栋的诊断", "Befunde des Gebäudes"],
  workList: ["Work list", "工单", "Arbeitsliste"],
  finding: ["Finding", "诊断", "Befund"],
  where: ["Location", "位置", "Ort"],
  since: ["Since", "开始日期", "Seit"],
  cost: ["At stake per day", "每天影响", "Betroffen pro Tag"],
  state: ["State", "状态", "Zustand"],
  fresh: ["new", "待处理", "neu"],
  taken: (user: string) => [`with ${user}`, `${user} 处理中`, `bei ${user}`],
  confirmed: (user: string) => [`confirmed by ${user}`, `${user} 已核实`, `bestätigt von ${user}`],
  dismissed: ["dismissed as false", "误报", "als falsch verworfen"],
  closed: (day: string) => [`closed, last seen ${day}`, `已关闭，持续至 ${day}`, `geschlossen, zuletzt am ${day}`],
});
