import { counted, number } from "../../format/number";
import { words } from "../../language/words";

const list = (comma: string, ...parts: (string | 0)[]) => parts.filter(Boolean).join(comma);

export const w = words({
  title: ["What needs attention", "待办事项", "Was zu tun ist"],
  nothingElse: ["Nothing else needs attention", "当前没有其他待办事项", "Sonst ist im Moment nichts zu tun"],
  nothing: ["Nothing needs attention", "当前没有待办事项", "Im Moment ist nichts zu tun"],
  unknown: (why: string) => [`This list may be incomplete: ${why}`, `列表可能不完整：${why}`, `Die Liste ist vielleicht unvollständig: ${why}`],
  atLeast: (text: string) => [`At least ${text}`, `至少 ${text}`, `Mindestens ${text}`],

  // the plant
  unread: (n: number) => [
    `${counted(n, "meter was", "meters were")} not read`,
    `${number(n)} 块热表未抄到`,
    `${counted(n, "Zähler wurde", "Zähler wurden")} nicht abgelesen`,
  ],
  toCauses: ["See why", "查看原因", "Ursachen"],
  unplaced: (n: number) => [
    `${counted(n, "meter has", "meters have")} no place yet`,
    `${number(n)} 块热表尚未设置位置`,
    `${counted(n, "Zähler hat", "Zähler haben")} noch keinen Ort`,
  ],
  toUnplaced: ["See which", "查看热表", "Anzeigen"],
  alarms: (n: number) => [
    `${counted(n, "open alarm")} that nobody has acknowledged`,
    `${number(n)} 个报警无人确认`,
    `${counted(n, "offener Alarm ist", "offene Alarme sind")} nicht quittiert`,
  ],
  approval: (action: string, meters: string, by: string) => [
    `A command of ${by} awaits approval: ${action}, ${meters}`,
    `${by} 下达的指令等待批准：${action}（${meters}）`,
    `Ein Befehl von ${by} wartet auf Freigabe: ${action}, ${meters}`,
  ],
  approvals: (n: number) => [`${number(n)} valve commands await approval`, `${number(n)} 条阀门指令等待批准`, `${number(n)} Ventilbefehle warten auf Freigabe`],
  meters: (n: number) => [counted(n, "meter"), `${number(n)} 块热表`, counted(n, "Zähler", "Zähler")],
  acknowledge: ["Acknowledge", "去确认", "Quittieren"],
  findings: (n: number) => [
    `${counted(n, "finding")} that nobody has taken`,
    `${number(n)} 条诊断无人处理`,
    `${n === 1 ? "Einen Befund" : `${number(n)} Befunde`} hat noch niemand übernommen`,
  ],
  openFindings: (n: number) => [`${counted(n, "open finding")}`, `${number(n)} 条未关闭的诊断`, counted(n, "offener Befund", "offene Befunde")],
  toFindings: ["See findings", "查看诊断", "Zu den Befunden"],

  // billing
  toReview: (run: number, period: string, held: number, problems: number) => [
    `Run ${run}, ${period}, has ${list(" and ", held && counted(held, "held row"), problems && counted(problems, "problem"))}`,
    `批次 ${run}（${period}）有 ${list("、", held && `${number(held)} 行待复核`, problems && `${number(problems)} 个问题`)}`,
    `Lauf ${run}, ${period}, hat ${list(" und ", held && counted(held, "Zeile in Prüfung", "Zeilen in Prüfung"), problems && counted(problems, "Problem", "Probleme"))}`,
  ],
  review: ["Review", "去复核", "Prüfen"],
  ready: (run: number, period: string) => [
    `Run ${run}, ${period}, is ready to be issued`,
    `批次 ${run}（${period}）可以出账`,
    `Lauf ${run}, ${period}, kann ausgestellt werden`,
  ],
  refused: (run: number, period: string) => [
    `Run ${run}, ${period}, cannot be issued as it is`,
    `批次 ${run}（${period}）目前无法出账`,
    `Lauf ${run}, ${period}, kann so nicht ausgestellt werden`,
  ],
  outdated: (run: number, period: string, stake: string) => [
    `Run ${run}, ${period}, is out of date: ${stake}`,
    `批次 ${run}（${period}）已过时：${stake}`,
    `Lauf ${run}, ${period}, ist nicht mehr aktuell: ${stake}`,
  ],
  issue: ["Issue", "去出账", "Ausstellen"],
  undrafted: (month: string) => [`${month} has not been drafted yet`, `${month} 尚未生成结算草稿`, `Für ${month} gibt es noch keinen Entwurf`],
  draft: ["Draft", "去生成", "Entwerfen"],
  mail: (period: string, waiting: number, refused: number) => [
    `Mail for ${period}: ${list(", ", waiting && `${number(waiting)} waiting`, refused && `${number(refused)} refused`)}`,
    `${period} 的邮件：${list("，", waiting && `${number(waiting)} 封等待发送`, refused && `${number(refused)} 封被拒收`)}`,
    `E-Mails für ${period}: ${list(", ", waiting && `${number(waiting)} wartend`, refused && `${number(refused)} abgewiesen`)}`,
  ],
  toMail: ["Send or print", "发送或打印", "Senden oder drucken"],
  notEntered: (n: number) => [
    `${counted(n, "home has", "homes have")} a meter and no entry in Households`,
    `${number(n)} 户装有热表，但尚未登记`,
    `${counted(n, "Nutzeinheit hat", "Nutzeinheiten haben")} einen Zähler, aber keinen Eintrag`,
  ],
  enter: ["Enter", "去登记", "Erfassen"],
});
