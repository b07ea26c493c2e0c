import { named } from "../../../codes/bills";
import { counted, number } from "../../../format/number";
import { words } from "../../../language/words";

export const STATES = ["unsent", "no-address", "no-figures", "waiting", "sent", "refused", "unknown"];

export const stateName = named({
  unsent: ["not sent", "未发送", "nicht gesendet"],
  "no-address": ["no address", "无邮箱", "ohne Adresse"],
  "no-figures": ["no figures", "无数据", "ohne Werte"],
  waiting: ["waiting", "等待发送", "wartend"],
  sent: ["sent", "已发送", "gesendet"],
  refused: ["refused", "被拒收", "abgewiesen"],
  unknown: ["perhaps sent", "可能已发送", "vielleicht gesendet"],
});

export const w = words({
  // the outbox
  isOff: [
    "Mail is off: messages wait until an administrator turns it on.",
    "邮件已关闭：管理员开启后才会发送。",
    "Der Versand ist aus: Nachrichten warten, bis ein Administrator ihn einschaltet.",
  ],
  isOn: [
    "Mail is on. No monthly information is sent by itself.",
    "邮件已开启。每月用热信息不会自动发送。",
    "Der Versand ist an. Verbrauchsinformationen werden nicht automatisch gesendet.",
  ],
  informs: (month: string) => [
    `Mail is on. Monthly information is sent from ${month} on.`,
    `邮件已开启。自 ${month} 起自动发送每月用热信息。`,
    `Der Versand ist an. Monatliche Verbrauchsinformationen werden ab ${month} gesendet.`,
  ],
  turnOn: ["Turn on…", "开启…", "Einschalten…"],
  turnOff: ["Turn off…", "关闭…", "Ausschalten…"],
  changeMonth: ["Monthly information…", "每月用热信息…", "Verbrauchsinformation…"],
  onTitle: ["Send mail to residents?", "向住户发送邮件？", "E-Mails an Nutzer senden?"],
  onText: ["All that waits is sent at once.", "等待中的邮件将立即发送。", "Alles, was wartet, wird sofort gesendet."],
  offTitle: ["Send no more mail?", "停止发送邮件？", "Keine E-Mails mehr senden?"],
  offText: [
    "Messages wait, and no monthly information is added.",
    "邮件将继续等待，也不再加入每月用热信息。",
    "Nachrichten warten, und es kommen keine Verbrauchsinformationen hinzu.",
  ],
  onAct: ["Turn on", "开启", "Einschalten"],
  offAct: ["Turn off", "关闭", "Ausschalten"],
  server: ["Mail server", "邮件服务器", "Mailserver"],
  firstMonth: ["Send monthly information by itself, from", "自动发送每月用热信息的起始月份", "Verbrauchsinformation automatisch senden ab"],
  firstMonthHint: ["Empty: none is sent", "留空表示不发送", "Leer: Es wird keine gesendet"],
  calculate: ["Calculate a month…", "计算月度信息…", "Monat berechnen…"],
  calculateTitle: ["Calculate the information of a month", "计算某月的用热信息", "Verbrauchsinformation eines Monats berechnen"],
  calculateText: [
    "Nothing is sent. Residents' pages show the new figures.",
    "不会发送邮件。住户页面将显示新的数据。",
    "Es wird nichts gesendet. Die Seiten der Nutzer zeigen die neuen Werte.",
  ],
  calculateAct: ["Calculate", "计算", "Berechnen"],
  calculating: (month: string, done: number, total: number) => [
    `${month}: ${number(done)} of ${counted(total, "meter")}`,
    `${month}：${number(done)} / ${number(total)} 块表`,
    `${month}: ${number(done)} von ${counted(total, "Zähler", "Zählern")}`,
  ],
  month: ["Month", "月份", "Monat"],
  mailing: ["Mailing", "发送批次", "Sendung"],
  inOutbox: ["In the outbox", "发件箱", "Im Postausgang"],
  noMailings: [
    "Nothing can be sent yet. Issue a run, or calculate a month.",
    "还没有可发送的内容。请先出账，或计算月度信息。",
    "Noch gibt es nichts zu senden. Stellen Sie einen Lauf aus, oder berechnen Sie einen Monat.",
  ],
  ofRun: (run: string) => [`Statements of run ${run}`, `结算批次 ${run} 的账单`, `Abrechnungen des Laufs ${run}`],
  ofMonth: (month: string) => [`Information of ${month}`, `${month} 的用热信息`, `Verbrauchsinformation ${month}`],

  // one mailing
  all: ["All", "全部", "Alle"],
  email: ["E-mail address", "电子邮箱", "E-Mail-Adresse"],
  send: ["Send…", "发送…", "Senden…"],
  sendAgain: (state: string) => [`Send again what is ${state}…`, `重新发送“${state}”的邮件…`, `Erneut senden: ${state}…`],
  sendOne: ["Send this one…", "发送此邮件…", "Diese senden…"],
  sendTitle: (n: number) => [`Send ${counted(n, "message")}?`, `发送 ${number(n)} 封邮件？`, `${counted(n, "Nachricht", "Nachrichten")} senden?`],
  sendText: ["A message that was sent cannot be taken back.", "已发送的邮件无法撤回。", "Eine gesendete Nachricht lässt sich nicht zurückholen."],
  sendAct: ["Send", "发送", "Senden"],
  notSentBefore: [
    "I have checked that these messages were not sent before the restore",
    "我已核实这些邮件在恢复之前未曾发送",
    "Ich habe geprüft, dass diese Nachrichten vor der Wiederherstellung nicht gesendet wurden",
  ],
  sendAnyway: ["Send anyway", "仍然发送", "Trotzdem senden"],
  noneQueued: [
    "Nothing was sent: no such message has an address and figures.",
    "未发送任何邮件：没有既有邮箱又有数据的邮件。",
    "Nichts gesendet: Keine dieser Nachrichten hat Adresse und Werte.",
  ],
  printRest: ["Print those not delivered", "打印未送达的信件", "Nicht zugestellte drucken"],
  printThese: (state: string) => [`Print these: ${state}`, `打印“${state}”的信件`, `Drucken: ${state}`],
  since: ["Since", "时间", "Seit"],
  preview: ["Preview…", "预览…", "Vorschau…"],
  to: ["To", "收件人", "An"],
  subject: ["Subject", "主题", "Betreff"],
  attachment: ["Attachment", "附件", "Anhang"],

  // accounts
  accountsText: [
    "Where statements and monthly information go. An account comes from its household.",
    "账单和每月用热信息的寄送地址。户号来自住户信息。",
    "Wohin Abrechnungen und Verbrauchsinformationen gehen. Ein Konto entsteht aus seiner Nutzeinheit.",
  ],
  noAccounts: ["No household has an account yet.", "还没有住户设置户号。", "Noch hat keine Nutzeinheit ein Konto."],
  reached: ["Reached at", "联系方式", "Erreichbar unter"],
  changeContact: ["Addresses…", "联系方式…", "Adressen…"],
  contactTitle: ["Where the account is reached", "用户的联系方式", "Wo das Konto erreichbar ist"],
  hasLeft: ["has left", "已迁出", "ausgezogen"],
  erased: ["erased", "已清除", "gelöscht"],
  address: ["Postal address", "邮寄地址", "Postanschrift"],
  addressColumn: ["Postal address, language", "邮寄地址、语言", "Postanschrift, Sprache"],
  addressHint: ["Without the name. Empty: the place of the home", "不含姓名。留空则使用房屋位置", "Ohne den Namen. Leer: der Ort der Nutzeinheit"],
  emailHint: ["Another address revokes its links", "更换邮箱会撤销已有链接", "Eine andere Adresse widerruft die Links"],
  language: ["Language", "语言", "Sprache"],
  asIssuer: ["that of the issuer", "与出账单位相同", "die des Ausstellers"],
  links: ["Links…", "链接…", "Links…"],
  linksTitle: (account: string) => [`The page of ${account}`, `${account} 的住户页面`, `Die Seite von ${account}`],
  linksText: [
    "Whoever has a link sees this account's use and statements.",
    "持有链接的人可以查看该用户的用热量和账单。",
    "Wer einen Link hat, sieht Verbrauch und Abrechnungen dieses Kontos.",
  ],
  createLink: ["Create a link", "创建链接", "Link erstellen"],
  revoke: ["Revoke all links", "撤销全部链接", "Alle Links widerrufen"],
  revoked: ["Its links are revoked.", "链接已撤销。", "Die Links sind widerrufen."],
  validUntil: (time: string) => [
    `It is valid until ${time}, and is not shown again.`,
    `有效期至 ${time}，不会再次显示。`,
    `Er gilt bis ${time} und wird nicht noch einmal gezeigt.`,
  ],
  erase: ["Erase…", "清除…", "Löschen…"],
  eraseTitle: (account: string) => [
    `Erase the names and addresses of ${account}?`,
    `清除 ${account} 的姓名和地址？`,
    `Namen und Adressen von ${account} löschen?`,
  ],
  eraseText: [
    "They are gone for good, also from issued statements. The amounts stay.",
    "清除后无法恢复，已出账单中的也会清除。金额保留。",
    "Sie sind endgültig weg, auch aus ausgestellten Abrechnungen. Die Beträge bleiben.",
  ],
  eraseAct: ["Erase", "清除", "Löschen"],

  // advances
  advancesText: [
    "What accounts have paid in advance. The run that has the day deducts it.",
    "用户已预缴的金额，由包含该日期的结算批次扣减。",
    "Was Konten vorausgezahlt haben. Der Lauf, in den der Tag fällt, zieht es ab.",
  ],
  noAdvances: [
    "There is no advance yet. Add one, or import a file.",
    "还没有预付款。请逐笔添加，或导入文件。",
    "Noch keine Vorauszahlung. Legen Sie eine an, oder importieren Sie eine Datei.",
  ],
  findAdvance: ["Account or place", "户号或位置", "Konto oder Ort"],
  addAdvance: ["Add an advance…", "添加预付款…", "Neue Vorauszahlung…"],
  months: ["Repeat", "重复", "Wiederholen"],
  monthsText: (n: number) => (n === 1 ? ["once", "仅一次", "einmalig"] : [`for ${n} months`, `连续 ${n} 个月`, `für ${n} Monate`]),
  advanceTitle: ["Set an advance", "设置预付款", "Vorauszahlung erfassen"],
  advanceText: [
    "It replaces one for the same home and day. An amount of 0 removes it.",
    "将替换同一房屋、同一日期的预付款。金额为 0 表示删除。",
    "Sie ersetzt eine für dieselbe Nutzeinheit und denselben Tag. Der Betrag 0 entfernt sie.",
  ],
  dayColumn: ["Day", "日期", "Tag"],
  day: ["The day that it is for", "对应日期", "Tag, für den sie gilt"],

  // issuers
  issuersText: [
    "Who statements are from. An issued run keeps the issuer that it was issued with.",
    "账单的出具单位。已出账的批次沿用出账时的单位。",
    "Von wem die Abrechnungen kommen. Ein ausgestellter Lauf behält seinen Aussteller.",
  ],
  noIssuers: [
    "There is no issuer yet. Statements cannot be sent without one.",
    "还没有出账单位。没有出账单位无法发送账单。",
    "Noch kein Aussteller. Ohne ihn lassen sich keine Abrechnungen senden.",
  ],
  addIssuer: ["Add an issuer…", "添加出账单位…", "Neuer Aussteller…"],
  issuerTitle: ["Add an issuer", "添加出账单位", "Aussteller anlegen"],
  issuer: ["Issuer", "出账单位", "Aussteller"],
  issuerTaken: [
    "An issuer has this name already. Change that one.",
    "已有同名的出账单位，请修改该单位。",
    "Einen Aussteller dieses Namens gibt es schon. Ändern Sie diesen.",
  ],
  removeIssuer: (name: string) => [`Remove the issuer ${name}?`, `删除出账单位 ${name}？`, `Aussteller ${name} entfernen?`],
  contact: ["Telephone, e-mail, tax number", "电话、邮箱、税号", "Telefon, E-Mail, Steuernummer"],
  creditNote: ["In its place, where money is paid back", "退款时改用的说明", "Stattdessen bei einem Guthaben"],
  dueDays: ["Due after so many days", "缴费期限（天）", "Zahlungsziel in Tagen"],
  dueDaysWrong: ["Give the days as a whole number, such as 30.", "请以整数填写天数，例如 30。", "Geben Sie die Tage als ganze Zahl an, etwa 30."],
  logo: ["Logo", "标志", "Logo"],
  logoHint: ["PNG or JPEG, up to 48 KiB", "PNG 或 JPEG，不超过 48 KiB", "PNG oder JPEG, bis 48 KiB"],
  chooseLogo: ["Choose a logo…", "选择标志…", "Logo wählen…"],
  removeLogo: ["Remove the logo", "移除标志", "Logo entfernen"],
  note: ["How and when to pay, and other notes", "缴费方式、期限及其他说明", "Zahlungsweise, Zahlungsziel und weitere Hinweise"],
});
