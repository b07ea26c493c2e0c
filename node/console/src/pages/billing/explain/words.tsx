import { named } from "../../../codes/bills";
import { CHARGE_ITEMS } from "../../../codes/generated/words";
import { counted, number } from "../../../format/number";
import { words } from "../../../language/words";

export const kindName = named({
  used: ["used", "采用", "verwendet"],
  manual: ["entered by hand", "人工录入", "von Hand erfasst"],
  ignored: ["ignored as false", "错误，已忽略", "als falsch ignoriert"],
  voided: ["voided", "已作废", "storniert"],
  replaced: ["replaced", "已被更正", "ersetzt"],
});

export const sourceName = named({
  polled: ["polled", "自动抄读", "abgefragt"],
  imported: ["imported", "导入", "importiert"],
  manual: ["manual", "人工", "manuell"],
  "due-date": ["due date", "结算日", "Stichtag"],
});

export const itemName = named(CHARGE_ITEMS);

export const w = words({
  title: ["Explanation", "计费依据", "Erläuterung"],
  live: (period: string) => [`As it is calculated now, ${period}`, `按当前数据计算，${period}`, `Nach heutiger Berechnung, ${period}`],

  // a statement
  days: (n: number) => [counted(n, "day"), `${number(n)} 天`, counted(n, "Tag", "Tage")],
  periods: (count: string, per: string) => [
    `${count}\u00a0${per}${count === "1" ? "" : "s"}`,
    `${count}\u00a0${{ day: "天", month: "个月", year: "年", term: "个供暖季" }[per] ?? per}`,
    `${count}\u00a0${(count === "1" ? { day: "Tag", month: "Monat", year: "Jahr", term: "Heizperiode" } : { day: "Tage", month: "Monate", year: "Jahre", term: "Heizperioden" })[per] ?? per}`,
  ],
  charge: ["Charge", "费用项目", "Posten"],
  calculation: ["Calculation", "计算方式", "Berechnung"],
  total: ["Total", "合计", "Gesamtbetrag"],
  tax: (percent: string, net: string, isIncluded: boolean) => [
    `${isIncluded ? "Included tax" : "Tax"}, ${percent} % of ${net}`,
    `${isIncluded ? "其中税额" : "税额"}（${net} 的 ${percent} %）`,
    `${isIncluded ? "Enthaltene Umsatzsteuer" : "Umsatzsteuer"}, ${percent} % von ${net}`,
  ],
  advances: ["Paid in advance", "已预缴", "Vorauszahlungen"],
  balance: ["Left to pay", "应缴余额", "Noch zu zahlen"],
  credit: ["Credit", "应退余额", "Guthaben"],
  lateAdvances: ["of that, for days of other runs", "其中属于其他批次的日期", "davon für Tage anderer Läufe"],
  partOfSeason: (part: string) => [
    `${part} is the account's part of the period's heating`,
    `${part} 为该用户在本周期供暖中所占的比例`,
    `${part} ist der Anteil des Nutzers an der Heizzeit des Zeitraums`,
  ],
  partOfDays: (part: string) => [
    `${part} is the account's part of the period's days`,
    `${part} 为该用户在本周期天数中所占的比例`,
    `${part} ist der Anteil des Nutzers an den Tagen des Zeitraums`,
  ],
  againstLastYear: ["Against last year", "与去年相比", "Gegenüber dem Vorjahr"],
  lastYear: ["Total last year", "去年合计", "Gesamtbetrag im Vorjahr"],
  changeOfUse: ["Change of use, at last year's prices", "用量变化（按去年价格）", "Geänderter Verbrauch, zu den Preisen des Vorjahres"],
  changeOfPrices: ["Change of prices", "价格变化", "Geänderte Preise"],
  changeOfRest: ["The rest: tax, days, floor area, other charges", "其他：税额、天数、面积及其他费用", "Übriges: Steuer, Tage, Fläche, weitere Posten"],
  lessBilled: (whole: string, billed: string) => [`${whole} − ${billed} billed before`, `${whole} − 已计费 ${billed}`, `${whole} − ${billed} schon berechnet`],
  plusCredited: (whole: string, credited: string) => [
    `${whole} + ${credited} credited before`,
    `${whole} + 已抵扣 ${credited}`,
    `${whole} + ${credited} schon gutgeschrieben`,
  ],
  askedWhole: [
    "The letter states the whole balance, since no earlier statement has reached the account",
    "此前的账单均未送达该用户，因此信件列出全部余额",
    "Der Brief nennt den ganzen Saldo, da das Konto keine frühere Abrechnung erhalten hat",
  ],
  askedSince: (number: string) => [
    `The letter states the difference to ${number}, the last statement that has reached the account`,
    `信件列出与 ${number}（最后送达该用户的账单）的差额`,
    `Der Brief nennt die Differenz zu ${number}, der letzten Abrechnung, die das Konto erhalten hat`,
  ],
  billedBefore: ["Billed by the corrected run", "原批次已出账", "Im berichtigten Lauf abgerechnet"],
  share: ["Share of the building's meter", "楼栋表分摊", "Anteil am Zähler des Gebäudes"],
  byMeters: ["by meters, kWh", "按户用热表，kWh", "nach Zählern, kWh"],
  byArea: ["by area, m² × days", "按面积，m² × 天", "nach Fläche, m² × Tage"],
  buildingCosts: ["Costs of the building", "楼栋费用", "Kosten des Gebäudes"],
  againstReference: (mean: string, reference: string) => [
    `Mean ${mean}, expected ${reference}`,
    `平均 ${mean}，参考值 ${reference}`,
    `Mittel ${mean}, Sollwert ${reference}`,
  ],
  landlordCo2: ["Landlord's part of the CO2 costs", "出租方承担的 CO2 费用", "Anteil des Vermieters an den CO2-Kosten"],
  group: (kwh: string) => [`Group of homes with ${kwh}`, `用热 ${kwh} 的住户分组`, `Nutzergruppe mit ${kwh}`],
  allHomes: ["All homes", "全楼合计", "Alle Nutzeinheiten"],
  hotWaterHeat: ["Heat of hot water, which has no meter", "热水耗热量（未装热表）", "Wärme für Warmwasser ohne eigenen Wärmezähler"],
  heatCharge: ["the charge for heat", "计量热费", "die Kosten der Wärme"],
  byAreaAlone: (percent: string) => [
    `${percent} % of the area was estimated, so nothing goes by use`,
    `${percent} % 的面积为估算，因此全部按面积分摊`,
    `${percent} % der Fläche sind geschätzt, daher wird nur nach Fläche verteilt`,
  ],
  print: ["As PDF", "下载 PDF", "Als PDF"],

  // a meter
  ends: (begin: string, end: string) => [`From ${begin} to ${end}`, `期初 ${begin}，期末 ${end}`, `Von ${begin} bis ${end}`],
  end: (value: string, time: string) => [time ? `${value} (${time})` : value, time ? `${value}（${time}）` : value, time ? `${value} (${time})` : value],
  rated: (factor: string, units: string) => [
    `Rated with the factor ${factor}: ${units}`,
    `按修正系数 ${factor} 折算：${units}`,
    `Bewertet mit dem Faktor ${factor}: ${units}`,
  ],
  was: (amount: string) => [`Before the correction: ${amount}`, `更正前：${amount}`, `Vor der Berichtigung: ${amount}`],
  curve: (readings: number, unit: string) => [
    `The register in ${unit}: ${counted(readings, "reading")}`,
    `累计值（${unit}）：${number(readings)} 个读数`,
    `Zählerstand in ${unit}: ${counted(readings, "Ablesung", "Ablesungen")}`,
  ],
  standstill: ["no change for days", "连续多日无变化", "tagelang unverändert"],
  broken: ["the scale is broken at dotted lines", "点线处刻度不连续", "die Skala ist an gepunkteten Linien unterbrochen"],
  estimate: ["estimate", "估算", "Schätzung"],
  noReadings: ["There are no readings in or around this period.", "该周期及其前后没有读数。", "In und um diesen Zeitraum gibt es keine Ablesungen."],
  details: ["Readings and edits", "读数和修改记录", "Ablesungen und Änderungen"],
  readings: ["Readings behind the amount", "用量所依据的读数", "Zugrunde liegende Ablesungen"],
  allReadings: ["All readings", "全部读数", "Alle Ablesungen"],
  showAll: (n: number) => [`Show all ${number(n)}`, `显示全部 ${number(n)} 个`, `Alle ${number(n)} zeigen`],
  showFew: ["Show fewer", "收起", "Weniger zeigen"],
  time: ["Time", "时间", "Zeit"],
  value: ["Register", "读数", "Zählerstand"],
  source: ["Source", "来源", "Quelle"],
  verdict: ["Validation", "校验结果", "Prüfung"],
  telegram: ["Telegram", "报文", "Telegramm"],
  telegramOf: (time: string) => [`Telegram of ${time}`, `${time} 的报文`, `Telegramm vom ${time}`],

  // settling a row
  accept: ["Accept…", "接受…", "Übernehmen…"],
  acceptTitle: ["Accept this amount?", "接受该用量？", "Diesen Verbrauch übernehmen?"],
  acceptAct: ["Accept", "接受", "Übernehmen"],
  failed: ["It has failed…", "认定故障…", "Ist ausgefallen…"],
  failedTitle: ["Take the building's mean for this device?", "该设备按全楼平均用量估算？", "Für dieses Gerät den Hausdurchschnitt ansetzen?"],
  failedAct: ["Take the mean", "按平均值估算", "Durchschnitt ansetzen"],
  giveAmount: ["Give an amount…", "核定用量…", "Verbrauch festsetzen…"],
  amountTitle: ["Give the amount to bill", "核定计费用量", "Abzurechnenden Verbrauch festsetzen"],
  amountAct: ["Bill this amount", "按此用量计费", "So abrechnen"],
  meter: ["Meter", "热表", "Zähler"],
  calculated: ["Calculated", "计算用量", "Berechnet"],
  used: ["Amount", "用量", "Verbrauch"],
  unit: ["Unit", "单位", "Einheit"],
  toBill: (amount: string) => [`To be billed: ${amount}`, `将按此计费：${amount}`, `Abgerechnet werden: ${amount}`],
  isRight: (amount: string) => [`I have checked it: ${amount} is right`, `我已核实：${amount} 正确无误`, `Ich habe es geprüft: ${amount} ist richtig`],
  recalculate: ["Recalculate", "重新计算该表", "Neu berechnen"],

  // editing readings
  exchange: ["Record an exchange…", "登记换表…", "Tausch erfassen…"],
  exchangeTitle: ["Record a meter exchange", "登记换表", "Zählertausch erfassen"],
  correction: ["Correct…", "更正…", "Berichtigen…"],
  correctionTitle: ["Correct a reading", "更正读数", "Ablesung berichtigen"],
  void: ["Void…", "作废…", "Stornieren…"],
  voidTitle: ["Void readings", "作废读数", "Ablesungen stornieren"],
  rightValue: ["Right value", "正确读数", "Richtiger Wert"],
  finalValue: ["Final value of the old device", "旧表止码", "Endstand des alten Geräts"],
  firstValue: ["First value of the new device", "新表起码", "Anfangsstand des neuen Geräts"],
  serial: ["New serial number", "新表号", "Neue Seriennummer"],
  until: ["Up to and including", "作废至（含）", "Bis einschließlich"],
  onlyThis: ["only this reading", "仅此读数", "nur diese Ablesung"],
  save: ["Save", "保存", "Speichern"],
  voidAct: ["Void", "作废", "Stornieren"],

  // assigning a meter
  assign: ["Assign a meter…", "指定历史位置…", "Zähler zuordnen…"],
  assignTitle: ["Assign a meter for a past period", "指定热表在过去某段时间的位置", "Zähler rückwirkend zuordnen"],
  assignText: [
    "Its use on these days is billed to this place. Where it is today does not change.",
    "这些日期的用量将计入该位置，热表当前的位置不变。",
    "Sein Verbrauch dieser Tage wird diesem Ort berechnet. Sein heutiger Ort ändert sich nicht.",
  ],
  untilYesterday: ["Empty: yesterday", "留空表示昨日", "Leer: gestern"],
  wasAt: ["Where it was", "当时的位置", "Damaliger Ort"],

  // what came of it
  saved: (what: string) => [`Saved: ${what}`, `已保存：${what}`, `Gespeichert: ${what}`],
  withdrawn: (what: string) => [`Withdrawn: ${what}`, `已撤销：${what}`, `Zurückgenommen: ${what}`],
  settled: (meter: string) => [`The row of meter ${meter} is settled.`, `热表 ${meter} 的这一行已核定。`, `Die Zeile des Zählers ${meter} ist festgesetzt.`],
  recalculated: (meter: string) => [`Meter ${meter} was calculated again.`, `热表 ${meter} 已重新计算。`, `Zähler ${meter} wurde neu berechnet.`],
  notRecalculated: (why: string) => [`The draft was not calculated again: ${why}`, `草稿未能重新计算：${why}`, `Der Entwurf wurde nicht neu berechnet: ${why}`],
  staysIssued: [
    "The issued run stays as it is. Draft a correction to bill the difference.",
    "已出账的批次不会改变。如需结算差额，请生成更正。",
    "Der ausgestellte Lauf bleibt, wie er ist. Entwerfen Sie eine Berichtigung, um die Differenz abzurechnen.",
  ],

  // edits
  editsText: [
    "Every change of billing data, with its author and reason. A withdrawn edit stays in the list.",
    "计费数据的每次修改及其操作人和原因。已撤销的修改仍保留在列表中。",
    "Jede Änderung an Abrechnungsdaten, mit Bearbeiter und Grund. Zurückgenommene Änderungen bleiben in der Liste.",
  ],
  noEdits: ["Nothing was edited.", "没有修改记录。", "Es wurde nichts geändert."],
  edit: ["Edit", "修改", "Änderung"],
  author: ["Author", "操作人", "Bearbeiter"],
  withdraw: ["Withdraw…", "撤销…", "Zurücknehmen…"],
  withdrawTitle: ["Withdraw this edit?", "撤销该修改？", "Diese Änderung zurücknehmen?"],
  withdrawImport: [
    "This takes back the readings of all meters in the file.",
    "这将撤销该文件中所有热表的读数。",
    "Das nimmt die Ablesungen aller Zähler der Datei zurück.",
  ],
  withdrawAct: ["Withdraw", "撤销", "Zurücknehmen"],
  keep: ["Keep it", "保留", "Behalten"],
  withdrawnBy: (user: string, time: string, reason: string) => [
    `Withdrawn by ${user}, ${time}: ${reason}`,
    `${user} 于 ${time} 撤销：${reason}`,
    `Zurückgenommen von ${user}, ${time}: ${reason}`,
  ],
});
