import { named } from "../../codes/bills";
import { RUN_STATES } from "../../codes/generated/words";
import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const stateName = named(RUN_STATES);

export const w = words({
  title: ["Billing", "计费", "Heizkosten"],
  runs: ["Runs", "结算批次", "Läufe"],
  households: ["Households", "住户", "Nutzeinheiten"],
  residents: ["Residents", "住户管理", "Nutzer"],
  tariffsAndCosts: ["Tariffs and costs", "价格与费用", "Tarife und Kosten"],
  devices: ["Devices", "设备", "Geräte"],
  tariffs: ["Tariffs", "价格", "Tarife"],
  costs: ["Costs", "楼栋费用", "Kosten"],
  mail: ["Mail", "邮件", "Versand"],
  accounts: ["Accounts", "用户", "Konten"],
  advances: ["Advances", "预付款", "Vorauszahlungen"],
  issuers: ["Issuers", "出账单位", "Aussteller"],
  toMail: ["Send or print", "发送或打印", "Senden oder drucken"],
  edits: ["Edits", "修改记录", "Änderungen"],
  import: ["Upload", "上传文件", "Hochladen"],
  cancel: ["Cancel", "取消", "Abbrechen"],
  close: ["Close", "关闭", "Schließen"],
  actions: ["Actions", "操作", "Aktionen"],

  // runs
  runsText: [
    "Draft a run, review its held rows, and issue it. An issued run never changes.",
    "先生成草稿，复核待处理的行，再出账。出账后的批次不可修改。",
    "Lauf entwerfen, zurückgehaltene Zeilen prüfen, ausstellen. Ein ausgestellter Lauf ändert sich nie.",
  ],
  noRuns: ["No billing runs yet", "还没有结算批次", "Noch keine Abrechnungsläufe"],
  noRunsText: [
    "Set a tariff and the accounts of the households, then draft the first run.",
    "请先设置价格和住户的户号，再生成第一个批次。",
    "Legen Sie einen Tarif und die Konten der Nutzeinheiten an, und entwerfen Sie dann den ersten Lauf.",
  ],
  run: ["Run", "批次", "Lauf"],
  runName: (id: number) => [`Run ${id}`, `批次 ${id}`, `Lauf ${id}`],
  period: ["Period", "周期", "Zeitraum"],
  state: ["State", "状态", "Zustand"],
  meters: ["Meters", "范围", "Zähler"],
  allMeters: ["all meters", "全部热表", "alle Zähler"],
  heat: ["Heat", "热量", "Wärme"],
  cooling: ["Cooling", "冷量", "Kälte"],
  amount: ["Amount", "金额", "Betrag"],
  withTax: (total: string) => [`${total} with tax`, `含税 ${total}`, `${total} mit Steuer`],
  toPay: (difference: string) => [`${difference} to pay`, `应缴 ${difference}`, `${difference} zu zahlen`],
  beforeTax: ["before any added tax", "不含另计税额", "ohne aufgeschlagene Steuer"],
  corrects: (id: number) => [`corrects run ${id}`, `更正批次 ${id}`, `berichtigt Lauf ${id}`],
  correctedBy: (id: number) => [`corrected by run ${id}`, `已由批次 ${id} 更正`, `berichtigt durch Lauf ${id}`],

  // drafting
  draftRun: ["Draft a run…", "生成草稿…", "Lauf entwerfen…"],
  draftTitle: ["Draft a billing run", "生成结算草稿", "Abrechnungslauf entwerfen"],
  draft: ["Draft", "生成草稿", "Entwerfen"],
  month: ["Month or year", "月份或年份", "Monat oder Jahr"],
  year: (year: number) => [`The year ${year}`, `${year} 全年`, `Das Jahr ${year}`],
  otherPeriod: ["Another period", "其他周期", "Anderer Zeitraum"],
  first: ["First day", "起始日", "Erster Tag"],
  last: ["Last day", "截止日", "Letzter Tag"],
  progress: ["Progress", "进度", "Fortschritt"],
  doneMeters: (done: number, total: number) => [
    `${number(done)} of ${counted(total, "meter")}`,
    `已完成 ${number(done)} / ${number(total)} 块热表`,
    `${number(done)} von ${counted(total, "Zähler", "Zählern")}`,
  ],
  doneBuildings: (done: number, total: number) => [
    `${number(done)} of ${counted(total, "building")}`,
    `已完成 ${number(done)} / ${number(total)} 栋楼`,
    `${number(done)} von ${counted(total, "Gebäude", "Gebäuden")}`,
  ],
  cut: [
    "The node stopped before the end. Open the run and draft it again.",
    "节点在完成前停止。请打开该批次并重新计算。",
    "Der Knoten hat vorzeitig abgebrochen. Öffnen Sie den Lauf, und berechnen Sie ihn neu.",
  ],
  draftAgain: ["Draft again…", "重新计算…", "Neu berechnen…"],
  againTitle: (id: number) => [`Draft run ${id} again?`, `重新计算批次 ${id}？`, `Lauf ${id} neu berechnen?`],
  againText: [
    "It is calculated with the present readings, households and tariffs. Its settlements stay.",
    "按当前的读数、住户和价格重新计算，已核定的用量保留。",
    "Er wird mit den jetzigen Ablesungen, Nutzeinheiten und Tarifen berechnet. Seine Festsetzungen bleiben.",
  ],
  again: ["Draft again", "重新计算", "Neu berechnen"],
  correct: ["Draft a correction…", "生成更正…", "Berichtigung entwerfen…"],
  correctTitle: (id: number) => [`Draft a correction of run ${id}?`, `为批次 ${id} 生成更正？`, `Berichtigung des Laufs ${id} entwerfen?`],
  correctText: [
    "The period is calculated again with the present readings, households and tariffs. The new draft shows the differences.",
    "按当前的读数、住户和价格重新计算该周期，新草稿会列出差额。",
    "Der Zeitraum wird mit den jetzigen Ablesungen, Nutzeinheiten und Tarifen neu berechnet. Der neue Entwurf zeigt die Differenzen.",
  ],

  // a run
  drafted: (user: string, time: string) => [`Drafted by ${user}, ${time}`, `${user} 于 ${time} 计算`, `Entworfen von ${user}, ${time}`],
  issued: (user: string, time: string) => [`Issued by ${user}, ${time}`, `${user} 于 ${time} 出账`, `Ausgestellt von ${user}, ${time}`],
  unfinished: [
    "This run is being calculated, or that was interrupted. Wait, or draft it again.",
    "该批次正在计算，或计算被中断。请等待或重新计算。",
    "Dieser Lauf wird gerade berechnet oder wurde dabei unterbrochen. Warten Sie, oder berechnen Sie ihn neu.",
  ],
  discarded: [
    "This draft was discarded. Its rows and statements are deleted.",
    "该草稿已作废，其用量明细和账单已删除。",
    "Dieser Entwurf wurde verworfen. Seine Zeilen und Abrechnungen sind gelöscht.",
  ],
  statements: ["Statements", "账单", "Abrechnungen"],
  rows: ["Rows", "用量明细", "Zeilen"],
  problems: ["Problems", "问题", "Probleme"],
  leftToDo: (held: number, problems: number) => [
    `Left to do first. Held rows: ${number(held)}; statements with a problem: ${number(problems)}`,
    `请先处理：待复核 ${number(held)} 行，有问题的账单 ${number(problems)} 份`,
    `Zuerst zu erledigen. Zeilen in Prüfung: ${number(held)}; Abrechnungen mit Problem: ${number(problems)}`,
  ],
  heldRows: ["Held rows", "待复核", "Zeilen in Prüfung"],
  difference: ["Difference", "差额", "Differenz"],
  before: ["Billed before", "原金额", "Bisher abgerechnet"],
  shown: ["View", "显示", "Ansicht"],
  reviewTab: (n: number) => [`Review (${number(n)})`, `待复核 ${number(n)}`, `Prüfung (${number(n)})`],
  problemsTab: (n: number) => [`Problems (${number(n)})`, `问题 ${number(n)}`, `Probleme (${number(n)})`],
  changesTab: (n: number) => [`Differences (${number(n)})`, `差额 ${number(n)}`, `Differenzen (${number(n)})`],
  status: ["Status", "状态", "Status"],
  all: ["all", "全部", "alle"],
  changed: ["changed", "有变化", "geändert"],
  home: ["Household", "住户", "Nutzeinheit"],
  account: ["Account", "户号", "Konto"],
  noAccount: ["no account", "无户号", "kein Konto"],
  findRow: ["Meter, account or place", "热表、户号或位置", "Zähler, Konto oder Ort"],
  findStatement: ["Account, name or place", "户号、姓名或位置", "Konto, Name oder Ort"],
  nothingFound: ["Nothing was found.", "没有找到。", "Nichts gefunden."],
  noProblems: ["No statement has a problem.", "所有账单都没有问题。", "Keine Abrechnung hat ein Problem."],
  noChanges: ["No statement differs from the corrected run.", "与被更正的批次相比，账单没有变化。", "Keine Abrechnung weicht vom berichtigten Lauf ab."],
  mendProblems: [
    "Set what is missing, then draft the run again.",
    "请补全缺少的内容，然后重新计算。",
    "Ergänzen Sie, was fehlt, und berechnen Sie den Lauf neu.",
  ],
  noHeld: ["No row is held for review.", "没有待复核的行。", "Keine Zeile ist in Prüfung."],
  toQueue: ["← Held rows", "← 待复核列表", "← Zeilen in Prüfung"],

  notIssuable: (why: string) => [`This run cannot be issued: ${why}`, `此批次无法出账：${why}`, `Dieser Lauf kann nicht ausgestellt werden: ${why}`],
  holder: ["Name", "姓名", "Name"],
  unit: ["Unit", "单位", "Einheit"],

  // the overview of a run
  overview: ["Overview", "概览", "Übersicht"],
  beforeIssue: ["Before it is issued", "出账之前", "Vor dem Ausstellen"],
  heldLeft: (n: number) => [`${counted(n, "row is", "rows are")} held.`, `${number(n)} 行待复核。`, `${counted(n, "Zeile ist", "Zeilen sind")} in Prüfung.`],
  toReview: ["Start the review", "开始复核", "Jetzt prüfen"],
  problemsLeft: (n: number) => [
    `${counted(n, "statement has", "statements have")} a problem.`,
    `${number(n)} 份账单有问题。`,
    `${counted(n, "Abrechnung hat", "Abrechnungen haben")} ein Problem.`,
  ],
  toProblems: ["See what is missing", "查看缺少的内容", "Ansehen, was fehlt"],
  nothingLeft: [
    "No row is held, and no statement has a problem.",
    "没有待复核的行，账单也没有问题。",
    "Keine Zeile ist in Prüfung, und keine Abrechnung hat ein Problem.",
  ],
  refusedAbove: ["The note above says what stands against it.", "上方的提示说明了无法出账的原因。", "Der Hinweis oben nennt, was dagegen spricht."],
  noMoney: [
    "No tariff applies: the run has consumption but no money.",
    "没有适用的价格：该批次只有用量，没有金额。",
    "Kein Tarif gilt: Der Lauf hat Verbrauch, aber keine Beträge.",
  ],
  noIssuer: [
    "There is no issuer, so its statements would have no sender.",
    "还没有出账单位，账单上将没有落款。",
    "Es gibt keinen Aussteller; die Abrechnungen hätten keinen Absender.",
  ],
  carried: (n: number) => [
    `${counted(n, "statement carries", "statements carry")} a difference or an advance of another run.`,
    `${number(n)} 份账单结转了其他批次的差额或预付款。`,
    `${counted(n, "Abrechnung verrechnet", "Abrechnungen verrechnen")} eine Differenz oder Vorauszahlung eines anderen Laufs.`,
  ],
  firstBills: (n: number) => [
    `${counted(n, "statement bills", "statements bill")} a meter for the first time, so no earlier bill confirms the amount. Check that the unit and the amount are plausible.`,
    `${number(n)} 份账单是热表的首次出账，除其自身读数外没有佐证。请核对单位和用量。`,
    `${counted(n, "Abrechnung ist", "Abrechnungen sind")} die erste eines Zählers, den nur seine eigenen Ablesungen stützen. Prüfen Sie Einheit und Höhe.`,
  ],
  firstBill: (meters: string) => [`first bill of ${meters}`, `${meters} 首次出账`, `erste Abrechnung von ${meters}`],
  tenants: ["Accounts", "用户", "Nutzer"],

  // doubts
  doubts: ["Doubts", "疑点", "Auffälligkeiten"],
  doubtsText: [
    "Mend what is wrong and draft the run again. Confirm what is right.",
    "有误的请修正后重新计算，无误的请确认。",
    "Beheben Sie, was falsch ist, und berechnen Sie den Lauf neu. Bestätigen Sie, was stimmt.",
  ],
  doubtsLeft: (n: number) => [
    `${counted(n, "doubt is", "doubts are")} open.`,
    `${number(n)} 个疑点待处理。`,
    `${counted(n, "Auffälligkeit ist", "Auffälligkeiten sind")} offen.`,
  ],
  inStatements: (n: number) => [counted(n, "statement"), `${number(n)} 份账单`, counted(n, "Abrechnung", "Abrechnungen")],
  confirm: ["Confirm…", "确认…", "Bestätigen…"],
  confirmTitle: ["Is this right as it is?", "确认此项无误？", "Ist das so richtig?"],
  confirmAct: ["Confirm", "确认", "Bestätigen"],
  confirmedBy: (user: string, reason: string) => [`confirmed by ${user}: ${reason}`, `${user} 已确认：${reason}`, `von ${user} bestätigt: ${reason}`],

  // an issued run that would come out otherwise now
  outdated: (stake: string) => [`Out of date: ${stake}`, `已过时：${stake}`, `Nicht mehr aktuell: ${stake}`],
  needsCorrection: ["Only a correction can put that right.", "只能通过更正批次处理。", "Das lässt sich nur mit einer Berichtigung beheben."],
  isCarried: [
    "The next run carries that, if the accounts go on. Otherwise draft a correction.",
    "如果户号继续使用，下一批次会结转；否则请生成更正。",
    "Der nächste Lauf verrechnet das, wenn die Konten fortbestehen. Sonst entwerfen Sie eine Berichtigung.",
  ],

  reconciliation: ["Reconciliation", "热量核对", "Abstimmung"],
  byBuilding: ["By building", "按楼栋查看", "Nach Gebäuden"],
  repeated: (kwh: string) => [
    `${kwh} kWh are on the statement of a main meter, and again on those below it.`,
    `${kwh} kWh 同时计入总表的账单和其下各表的账单。`,
    `${kwh} kWh stehen auf der Abrechnung eines Hauptzählers und nochmals auf denen darunter.`,
  ],

  // the period before
  changedMost: ["Changed most", "变化最大", "Am stärksten verändert"],
  changedMostFirst: ["Sort by what changed most", "按变化最大排序", "Stärkste Änderungen zuerst"],
  allStatements: ["All in this order", "按此顺序查看全部", "Alle in dieser Reihenfolge"],
  byKwhPerM2: ["Statements by kWh/m²", "按 kWh/m² 查看账单", "Abrechnungen nach kWh/m²"],
  earlier: ["Period before", "上期", "Vorperiode"],
  change: ["Change", "变化", "Änderung"],
  comparedWith: (period: string) => [
    `The change is that of the use per day, against ${period}.`,
    `变化指日均用量与 ${period} 相比。`,
    `Die Änderung ist die des Verbrauchs je Tag gegenüber ${period}.`,
  ],
  usualChange: (period: string, change: string) => [
    `Against ${period}, the usual change of the use per day is ${change}. Those furthest from it in kWh come first.`,
    `与 ${period} 相比，日均用量通常变化 ${change}。按 kWh 计偏离最大的排在前面。`,
    `Gegenüber ${period} ändert sich der Verbrauch je Tag üblicherweise um ${change}. Zuerst steht, was in kWh am weitesten davon abweicht.`,
  ],
  noEarlier: [
    "No run was issued for an earlier period, so there is nothing to compare with. The heat per m² shows odd statements, too.",
    "更早的周期没有已出账的批次，无法比较。也可以按每平方米用热量查找异常账单。",
    "Für einen früheren Zeitraum ist kein Lauf ausgestellt, daher fehlt der Vergleich. Auch die Wärme je m² zeigt auffällige Abrechnungen.",
  ],

  // balances
  balance: ["Balance", "热量平衡", "Bilanz"],
  findBuilding: ["Find a building", "查找楼栋", "Gebäude suchen"],
  building: ["Building", "楼栋", "Gebäude"],
  allBuildings: ["Total", "合计", "Summe"],
  noPlace: ["No place", "无位置", "Ohne Ort"],
  meteredKwh: ["Metered", "计量", "Gemessen"],
  billedKwh: ["Billed", "已计费", "Abgerechnet"],
  lossesKwh: ["Losses", "损耗", "Verluste"],
  vacantKwh: ["Vacant", "空置", "Leerstand"],
  notBilledKwh: ["Not billed", "未计费", "Nicht abgerechnet"],
  notBilledMeters: (names: string) => [`not billed: ${names}`, `未计费：${names}`, `nicht abgerechnet: ${names}`],

  // issuing and discarding
  issue: ["Issue…", "出账…", "Ausstellen…"],
  issueTitle: (id: number) => [`Issue run ${id}?`, `批次 ${id} 出账？`, `Lauf ${id} ausstellen?`],
  issueText: [
    "An issued run never changes. Later data gives a correction with the differences.",
    "出账后不可修改。之后的数据变化通过更正批次体现差额。",
    "Ein ausgestellter Lauf ändert sich nie. Spätere Daten ergeben eine Berichtigung mit den Differenzen.",
  ],
  issueAct: ["Issue", "出账", "Ausstellen"],
  billAgain: [
    "I have checked that nobody is billed twice for these days",
    "我已核实这些日期不会重复计费",
    "Ich habe geprüft, dass diese Tage niemandem doppelt berechnet werden",
  ],
  billAgainAct: ["Issue anyway", "仍然出账", "Trotzdem ausstellen"],
  discard: ["Discard…", "作废…", "Verwerfen…"],
  discardTitle: (id: number) => [`Discard run ${id}?`, `作废批次 ${id}？`, `Lauf ${id} verwerfen?`],
  discardText: [
    "Its rows and statements are deleted. Edits of readings and settlements stay.",
    "将删除其用量明细和账单。读数的修改和已核定的用量保留。",
    "Seine Zeilen und Abrechnungen werden gelöscht. Geänderte Ablesungen und Festsetzungen bleiben.",
  ],
  discardAct: ["Discard", "作废", "Verwerfen"],
  keepDraft: ["Keep the draft", "保留草稿", "Entwurf behalten"],

  // downloads
  download: ["Download…", "下载…", "Herunterladen…"],
  downloadTitle: (id: number) => [`Download run ${id}`, `下载批次 ${id}`, `Lauf ${id} herunterladen`],
  workbook: ["Workbook with statements, charges and rows", "工作簿：账单、费用和用量明细", "Arbeitsmappe mit Abrechnungen, Posten und Zeilen"],
  csv: ["CSV for a billing system", "CSV，供收费系统使用", "CSV für ein Abrechnungssystem"],
  charges: ["Charges", "费用", "Posten"],
  starting: ["Starting…", "正在开始…", "Startet…"],
  printable: ["Statements as letters", "账单信件", "Abrechnungen als Briefe"],
  ownLanguage: ["In each account's language", "按各用户的语言", "In der Sprache des Kontos"],
  onePdf: ["One PDF", "单个 PDF", "Ein PDF"],
  eachPdf: ["A PDF for each, as ZIP", "每份一个 PDF（ZIP）", "Je ein PDF, als ZIP"],
});
