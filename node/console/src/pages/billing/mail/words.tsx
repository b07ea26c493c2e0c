import { named } from "../../../codes/bills";
import { counted, number } from "../../../format/number";
import { words } from "../../../language/words";

export const STATES = ["unsent", "no-address", "no-figures", "waiting", "sent", "refused", "unknown"];

export const stateName = named({
  unsent: ["not sent", "未发送"],
  "no-address": ["no address", "无邮箱"],
  "no-figures": ["no figures", "无数据"],
  waiting: ["waiting", "等待发送"],
  sent: ["sent", "已发送"],
  refused: ["refused", "被拒收"],
  unknown: ["perhaps sent", "可能已发送"],
});

export const LANGUAGES = [
  ["en", "English"],
  ["zh", "中文"],
  ["de", "Deutsch"],
] as const;

export const w = words({
  // the outbox
  isOff: ["Mail is off: messages wait until an administrator turns it on.", "邮件已关闭：管理员开启后才会发送。"],
  isOn: ["Mail is on. No monthly information is sent by itself.", "邮件已开启。每月用热信息不会自动发送。"],
  informs: (month: string) => [`Mail is on. Monthly information is sent from ${month} on.`, `邮件已开启。自 ${month} 起自动发送每月用热信息。`],
  turnOn: ["Turn on…", "开启…"],
  turnOff: ["Turn off…", "关闭…"],
  changeMonth: ["Monthly information…", "每月用热信息…"],
  onTitle: ["Send mail to residents?", "向住户发送邮件？"],
  onText: ["All that waits is sent at once.", "等待中的邮件将立即发送。"],
  offTitle: ["Send no more mail?", "停止发送邮件？"],
  offText: ["Messages wait, and no monthly information is added.", "邮件将继续等待，也不再加入每月用热信息。"],
  onAct: ["Turn on", "开启"],
  offAct: ["Turn off", "关闭"],
  server: ["Mail server", "邮件服务器"],
  firstMonth: ["Send monthly information by itself, from", "自动发送每月用热信息的起始月份"],
  firstMonthHint: ["Empty: none is sent", "留空表示不发送"],
  calculate: ["Calculate a month…", "计算月度信息…"],
  calculateTitle: ["Calculate the information of a month", "计算某月的用热信息"],
  calculateText: ["Nothing is sent. Residents' pages show the new figures.", "不会发送邮件。住户页面将显示新的数据。"],
  calculateAct: ["Calculate", "计算"],
  calculating: (month: string, done: number, total: number) => [
    `${month}: ${number(done)} of ${counted(total, "meter")}`,
    `${month}：${number(done)} / ${number(total)} 块表`,
  ],
  month: ["Month", "月份"],
  mailing: ["Mailing", "发送批次"],
  inOutbox: ["In the outbox", "发件箱"],
  noMailings: ["Nothing can be sent yet. Issue a run, or calculate a month.", "还没有可发送的内容。请先出账，或计算月度信息。"],
  ofRun: (run: string) => [`Statements of run ${run}`, `结算批次 ${run} 的账单`],
  ofMonth: (month: string) => [`Information of ${month}`, `${month} 的用热信息`],

  // one mailing
  all: ["All", "全部"],
  findMessage: ["Find an account, a name or a place", "查找户号、姓名或位置"],
  email: ["E-mail address", "电子邮箱"],
  send: ["Send…", "发送…"],
  sendAgain: (state: string) => [`Send again what is ${state}…`, `重新发送“${state}”的邮件…`],
  sendOne: ["Send this one…", "发送此邮件…"],
  sendTitle: (n: number) => [`Send ${counted(n, "message")}?`, `发送 ${number(n)} 封邮件？`],
  sendText: ["A message that was sent cannot be taken back.", "已发送的邮件无法撤回。"],
  sendAct: ["Send", "发送"],
  noneQueued: ["Nothing was sent: no such message has an address and figures.", "未发送任何邮件：没有既有邮箱又有数据的邮件。"],
  printRest: ["Print those not delivered", "打印未送达的信件"],
  preview: ["Preview…", "预览…"],
  to: ["To", "收件人"],
  subject: ["Subject", "主题"],
  attachment: ["Attachment", "附件"],

  // accounts
  accountsText: ["Where statements and monthly information go. An account comes from its household.", "账单和每月用热信息的寄送地址。户号来自住户信息。"],
  noAccounts: ["No household has an account yet.", "还没有住户设置户号。"],
  reached: ["Reached at", "联系方式"],
  hasLeft: ["has left", "已迁出"],
  erased: ["erased", "已清除"],
  address: ["Postal address", "邮寄地址"],
  addressHint: ["Without the name. Empty: the place of the home", "不含姓名。留空则使用房屋位置"],
  emailHint: ["Another address revokes its links", "更换邮箱会撤销已有链接"],
  language: ["Language", "语言"],
  asIssuer: ["that of the issuer", "与出账单位相同"],
  links: ["Links…", "链接…"],
  linksTitle: (account: string) => [`The page of ${account}`, `${account} 的住户页面`],
  linksText: ["Whoever has a link sees this account's use and statements.", "持有链接的人可以查看该用户的用热量和账单。"],
  createLink: ["Create a link", "创建链接"],
  revoke: ["Revoke all links", "撤销全部链接"],
  revoked: ["Its links are revoked.", "链接已撤销。"],
  validUntil: (time: string) => [`It is valid until ${time}, and is not shown again.`, `有效期至 ${time}，不会再次显示。`],
  erase: ["Erase…", "清除…"],
  eraseTitle: (account: string) => [`Erase the names and addresses of ${account}?`, `清除 ${account} 的姓名和地址？`],
  eraseText: ["They are gone for good, also from issued statements. The amounts stay.", "清除后无法恢复，已出账单中的也会清除。金额保留。"],
  eraseAct: ["Erase", "清除"],

  // advances
  advancesText: ["What accounts have paid in advance. The run that has the day deducts it.", "用户已预缴的金额，由包含该日期的结算批次扣减。"],
  noAdvances: ["There is no advance yet. Add one, or import a file.", "还没有预付款。请逐笔添加，或导入文件。"],
  findAdvance: ["Find an account or a place", "查找户号或位置"],
  addAdvance: ["Add an advance…", "添加预付款…"],
  advanceTitle: ["Set an advance", "设置预付款"],
  advanceText: ["It replaces one for the same home and day. An amount of 0 removes it.", "将替换同一房屋、同一日期的预付款。金额为 0 表示删除。"],
  day: ["The day that it is for", "对应日期"],
  severalHomes: ["Only if the account has several homes", "仅当该用户有多处房屋时填写"],

  // issuers
  issuersText: ["Who statements are from. An issued run keeps the issuer that it was issued with.", "账单的出具单位。已出账的批次沿用出账时的单位。"],
  noIssuers: ["There is no issuer yet. Statements cannot be sent without one.", "还没有出账单位。没有出账单位无法发送账单。"],
  addIssuer: ["Add an issuer…", "添加出账单位…"],
  issuerTitle: ["Add an issuer", "添加出账单位"],
  issuer: ["Issuer", "出账单位"],
  issuerTaken: ["An issuer has this name already. Change that one.", "已有同名的出账单位，请修改该单位。"],
  removeIssuer: (name: string) => [`Remove the issuer ${name}?`, `删除出账单位 ${name}？`],
  contact: ["Telephone, e-mail, tax number", "电话、邮箱、税号"],
  note: ["How and when to pay, and other notes", "缴费方式、期限及其他说明"],
});
