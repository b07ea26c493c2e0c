import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  ofNetwork: ["The network now", "热网实时状态", "Das Netz jetzt"],
  ofPlace: ["Now", "实时状态", "Jetzt"],
  asOf: (time: string) => [`as of ${time}`, `截至 ${time}`, `Stand ${time}`],
  fullScreen: ["Full screen", "全屏", "Vollbild"],
  unknown: (why: string) => [`The present values are not known: ${why}`, `无法获取实时数据：${why}`, `Die aktuellen Werte sind nicht bekannt: ${why}`],
  notRenewed: (time: string, why: string) => [`These values are of ${time}: ${why}`, `以下是 ${time} 的数据：${why}`, `Diese Werte sind vom ${time}: ${why}`],
  noAnswer: ["The cluster does not answer", "集群无响应", "Der Cluster antwortet nicht"],

  // values
  power: ["Power", "功率", "Leistung"],
  flow: ["Flow", "流量", "Durchfluss"],
  supply: ["Supply", "供水温度", "Vorlauf"],
  return: ["Return", "回水温度", "Rücklauf"],
  deltaT: ["ΔT", "供回水温差", "Spreizung"],
  meters: (n: number) => [counted(n, "meter"), `${number(n)} 块热表`, `${number(n)} Zähler`],
  someMeters: (n: number, all: number) => [
    `${number(n)} of ${number(all)} meters`,
    `${number(all)} 块热表中的 ${number(n)} 块`,
    `${number(n)} von ${number(all)} Zählern`,
  ],
  age: (age: string) => [`${age} old`, `${age}前`, `${age} alt`],
  oldest: (age: string) => [`up to ${age} old`, `最早 ${age}前`, `bis ${age} alt`],
  noFlow: ["no water flows", "无水流", "kein Durchfluss"],
  notMeasured: ["not measured", "未测量", "nicht gemessen"],
  noReading: ["no recent reading", "无近期读数", "keine aktuelle Ablesung"],

  // states
  critical: ["Critical", "严重", "Kritisch"],
  stale: ["Stale", "数据过期", "Veraltet"],
  warning: ["Warning", "警告", "Warnung"],
  ok: ["OK", "正常", "OK"],
  alarms: (n: number) => [counted(n, "open alarm"), `${number(n)} 条报警`, counted(n, "offener Alarm", "offene Alarme")],
  alarmsWithCritical: (n: number, critical: number) =>
    n === critical
      ? [counted(n, "critical alarm"), `${number(n)} 条严重报警`, counted(n, "kritischer Alarm", "kritische Alarme")]
      : [
          `${number(n)} open alarms, ${number(critical)} critical`,
          `${number(n)} 条报警，${number(critical)} 条严重`,
          `${number(n)} offene Alarme, ${number(critical)} kritisch`,
        ],
  taken: (user: string) => [`with ${user}`, `${user} 处理中`, `bei ${user}`],
  coldHomes: (n: number) => [counted(n, "cold home"), `${number(n)} 户室温偏低`, counted(n, "kalte Wohnung", "kalte Wohnungen")],
  closedValves: (n: number) => [counted(n, "closed valve"), `${number(n)} 个阀门关闭`, counted(n, "Ventil geschlossen", "Ventile geschlossen")],
  staleMeters: (n: number) => [`${counted(n, "meter")} without a value`, `${number(n)} 块热表无实时值`, `${number(n)} Zähler ohne Wert`],
  staleMains: (n: number) => [`${counted(n, "main meter")} without a value`, `${number(n)} 块总表无实时值`, `${number(n)} Hauptzähler ohne Wert`],
  staleMainsExplained: (n: number) => [
    `${counted(n, "main meter")} without a value: the meters below count instead`,
    `${number(n)} 块总表无实时值，改用下级热表之和`,
    `${number(n)} Hauptzähler ohne Wert: Die Zähler darunter zählen stattdessen`,
  ],
  rooms: (mean: string) => [`rooms ${mean}`, `室温 ${mean}`, `Räume ${mean}`],

  // the curve
  water: ["Temperatures", "水温", "Temperaturen"],
  lastDay: ["last 24 hours", "最近 24 小时", "letzte 24 Stunden"],
  previousDay: ["day before", "前一天", "Vortag"],
  dayBefore: (name: string) => [`${name}, day before`, `${name}（前一天）`, `${name}, Vortag`],
  sampled: (n: number, all: number) => [
    `The curves are estimated from ${number(n)} of ${number(all)} meters.`,
    `曲线由 ${number(all)} 块热表中的 ${number(n)} 块抽样估算。`,
    `Die Kurven sind aus ${number(n)} von ${number(all)} Zählern geschätzt.`,
  ],
  filledIn: [
    "Where readings are missing, the power curve is filled in from the other meters.",
    "缺少读数时，功率曲线按其他热表估算补齐。",
    "Wo Ablesungen fehlen, ist die Leistungskurve aus den anderen Zählern ergänzt.",
  ],
  noCurve: (why: string) => [
    `The last 24 hours are not known: ${why}`,
    `无法获取最近 24 小时的数据：${why}`,
    `Die letzten 24 Stunden sind nicht bekannt: ${why}`,
  ],

  // tiles
  unplaced: ["No place yet", "尚未指定位置", "Noch ohne Ort"],
  worstOf: (n: number, all: number) => [
    `The worst ${number(n)} of ${number(all)} places.`,
    `共 ${number(all)} 处，显示最需关注的 ${number(n)} 处。`,
    `Die ${number(n)} auffälligsten von ${number(all)} Orten.`,
  ],
  more: ["Show more", "显示更多", "Mehr zeigen"],
  fewer: ["Show fewer", "收起", "Weniger zeigen"],
});
