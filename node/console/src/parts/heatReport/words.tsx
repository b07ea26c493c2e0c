import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Heat", "热量", "Wärme"],
  settings: ["Analysis and unit", "分析与单位", "Auswertung und Einheit"],

  // the answer
  used: (energy: string, period: string) => [`${energy}, ${period}.`, `${period}用热 ${energy}。`, `${energy}, ${period}.`],
  more: (percent: number, period: string) => [
    `Per day that is ${number(percent)} % more than in the period ${period}`,
    `日均比上期（${period}）多 ${number(percent)} %`,
    `Pro Tag sind das ${number(percent)} % mehr als im Zeitraum ${period}`,
  ],
  less: (percent: number, period: string) => [
    `Per day that is ${number(percent)} % less than in the period ${period}`,
    `日均比上期（${period}）少 ${number(percent)} %`,
    `Pro Tag sind das ${number(percent)} % weniger als im Zeitraum ${period}`,
  ],
  same: (period: string) => [
    `Per day that is as much as in the period ${period}`,
    `日均与上期（${period}）持平`,
    `Pro Tag ist das so viel wie im Zeitraum ${period}`,
  ],
  colder: (kelvin: string) => [`, and it was ${kelvin} K colder outside.`, `，室外气温低 ${kelvin} K。`, `, und draußen war es ${kelvin} K kälter.`],
  warmer: (kelvin: string) => [`, and it was ${kelvin} K warmer outside.`, `，室外气温高 ${kelvin} K。`, `, und draußen war es ${kelvin} K wärmer.`],
  stop: [".", "。", "."],
  partly: (days: number, of: number) => [
    `Only ${number(days)} of the ${counted(of, "day")} have a figure.`,
    `${number(of)} 天中只有 ${number(days)} 天有数据。`,
    `Werte gibt es nur für ${number(days)} von ${counted(of, "Tag", "Tagen")}.`,
  ],
  partlyBefore: (days: number, of: number) => [
    `Of the period before, only ${number(days)} of ${counted(of, "day")} have a figure.`,
    `上期 ${number(of)} 天中只有 ${number(days)} 天有数据。`,
    `Im Vorzeitraum gibt es Werte nur für ${number(days)} von ${counted(of, "Tag", "Tagen")}.`,
  ],
  longer: (days: number) => [
    `The period before has ${counted(days, "day")}.`,
    `上期为 ${number(days)} 天。`,
    `Der Vorzeitraum hat ${counted(days, "Tag", "Tage")}.`,
  ],
  balance: (main: string, below: string) => [
    `Main meters count ${main}, and the meters below them ${below}.`,
    `总表计量 ${main}，其下各处合计 ${below}。`,
    `Die Hauptzähler zählen ${main}, die Zähler darunter ${below}.`,
  ],

  // empty
  notYetText: [
    "Heat is worked out for each day once it is over. To see earlier days now, import their readings.",
    "每天结束后才会计算当天的热量。如需查看更早的日期，请导入历史读数。",
    "Die Wärme eines Tages wird berechnet, sobald er vorbei ist. Um frühere Tage schon jetzt zu sehen, importieren Sie deren Ablesungen.",
  ],
  importHistory: ["Import readings", "导入历史读数", "Ablesungen importieren"],
  nothing: ["No heat figures in this period.", "该时段没有热量数据。", "Keine Wärmewerte in diesem Zeitraum."],

  // the period
  first: ["First day", "开始日期", "Erster Tag"],

  // the unit
  unitButton: (unit: string) => [`Unit: ${unit}…`, `单位：${unit}…`, `Einheit: ${unit}…`],
  unitTitle: ["The plant's unit of heat", "热网的热量单位", "Wärmeeinheit der Anlage"],
  unitText: [
    "Everybody sees heat in this unit. Tariffs and bills keep their own.",
    "所有用户都将按此单位查看热量。价格和账单仍使用各自的单位。",
    "Alle sehen Wärme in dieser Einheit. Tarife und Abrechnungen behalten ihre eigene.",
  ],
  unit: ["Unit", "单位", "Einheit"],
  save: ["Save", "保存", "Speichern"],
  cancel: ["Cancel", "取消", "Abbrechen"],

  // the analysis
  analysed: (first: string, last: string) => [`Analysed from ${first} to ${last}.`, `已分析 ${first} 至 ${last}。`, `Ausgewertet von ${first} bis ${last}.`],
  analysing: ["Analyse again…", "重新分析…", "Erneut auswerten…"],
  analyseTitle: ["Analyse days again?", "重新分析？", "Tage erneut auswerten?"],
  analyseText: [
    "For days before the first analysed one, or after labels have changed. Late readings, imports and edits are taken in without it.",
    "用于分析更早的日期，或在修改标签后重新计算。迟到的读数、导入和修改会自动纳入，无需此操作。",
    "Für Tage vor dem ersten ausgewerteten oder nach geänderten Labels. Späte Ablesungen, Importe und Änderungen fließen auch ohne das ein.",
  ],
  analyse: ["Analyse", "开始分析", "Auswerten"],

  // charts
  perDay: ["Energy per day", "每日热量", "Energie pro Tag"],
  perMonth: ["Energy per month", "每月热量", "Energie pro Monat"],
  yearBefore: ["year before", "去年同期", "Vorjahr"],
  partialMonths: (months: string) => [
    `Some days have no figure in: ${months}.`,
    `以下月份只有部分日期有数据：${months}。`,
    `Nicht alle Tage haben Werte in: ${months}.`,
  ],
  energy: ["energy", "热量", "Energie"],
  estimated: ["of it estimated", "其中估算", "davon geschätzt"],
  previous: ["period before", "上期", "Vorzeitraum"],
  present: ["this period", "本期", "dieser Zeitraum"],
  outdoorTitle: ["Outdoor temperature", "室外温度", "Außentemperatur"],
  outdoor: ["outdoor", "室外", "außen"],
  outdoorBefore: ["outdoor before", "上期室外", "außen, Vorzeitraum"],
  water: ["Water", "水温", "Wasser"],
  supply: ["supply", "供水", "Vorlauf"],
  return: ["return", "回水", "Rücklauf"],
  mean: ["mean", "平均", "Mittel"],
  target: ["target", "目标", "Soll"],
  spread: ["Homes by room temperature", "各室温档的户数", "Wohnungen nach Raumtemperatur"],
  signature: ["Energy against the weather", "热量与室外温度的关系", "Energie und Witterung"],
  signatureUnit: (unit: string) => [`${unit} per day`, `${unit}/天`, `${unit} pro Tag`],
  signatureAxis: ["outdoor °C", "室外温度 °C", "außen °C"],
  signatureText: [
    "Each point is a day. Points above the others at the same temperature are heat that the weather does not explain.",
    "每个点代表一天。同一温度下明显偏高的点，说明多用的热量与天气无关。",
    "Jeder Punkt ist ein Tag. Punkte, die bei gleicher Temperatur über den anderen liegen, sind Wärme, die die Witterung nicht erklärt.",
  ],
  noWeather: [
    "To compare heat with the weather, import outdoor temperatures.",
    "导入室外温度后，可将热量与天气对比。",
    "Importieren Sie Außentemperaturen, um die Wärme mit der Witterung zu vergleichen.",
  ],
  importWeather: ["Import a file", "导入文件", "Datei importieren"],

  // homes and places
  homes: ["Homes", "住户", "Wohnungen"],
  colourBy: ["Colour by", "着色依据", "Färben nach"],
  byMostDays: ["A home has the colour of most of its days.", "每户按多数日期所在的档位着色。", "Jede Wohnung hat die Farbe der meisten ihrer Tage."],
  room: ["Room", "室温", "Raum"],
  spreadShort: ["Around the target", "室温分布", "Um das Soll"],
  withFinding: ["has a finding", "有诊断结果", "hat einen Befund"],
  partlyEstimated: ["partly estimated", "含估算", "teils geschätzt"],
  shareOf: (share: string) => [`${share} estimated`, `估算占 ${share}`, `${share} geschätzt`],
  within: ["Comparison", "对比", "Vergleich"],
  place: ["Location", "位置", "Ort"],
  change: ["Change", "环比", "Änderung"],
  ofPower: ["per day", "日均", "pro Tag"],
  share: ["Estimated", "估算占比", "Geschätzt"],
  findings: ["Findings", "诊断", "Befunde"],
  showAll: (n: number) => [`Show all ${number(n)}`, `显示全部 ${number(n)} 项`, `Alle ${number(n)} zeigen`],
  page: (first: number, last: number, of: number) => [
    `${number(first)} to ${number(last)} of ${number(of)}, sorted among themselves`,
    `第 ${number(first)} 至 ${number(last)} 项，共 ${number(of)} 项，仅在本页内排序`,
    `${number(first)} bis ${number(last)} von ${number(of)}, untereinander sortiert`,
  ],
  previousPage: ["Previous", "上一页", "Zurück"],
  nextPage: ["Next", "下一页", "Weiter"],
});
