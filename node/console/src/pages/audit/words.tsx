import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Audit log", "审计日志", "Audit-Log"],
  answer: [
    "Changes and refused requests, with user, source and reason",
    "更改的操作人、来源、原因和结果，包括被拒绝的请求",
    "Änderungen und abgelehnte Anfragen, mit Benutzer, Herkunft und Grund",
  ],
  noRight: ["Only admins can view the audit log", "只有管理员可以查看审计日志", "Nur Administratoren sehen das Audit-Log"],
  noRightText: ["Ask an administrator.", "如需查询，请联系集群管理员。", "Wenden Sie sich an einen Administrator."],
  today: ["Go to Today", "前往今日", "Zur Seite „Heute“"],
  save: ["Save as CSV", "导出 CSV", "Als CSV speichern"],
  saving: (rows: number) => [`${number(rows)} rows so far`, `已读取 ${number(rows)} 行`, `bisher ${number(rows)} Zeilen`],

  // filters
  filters: ["Filters", "筛选", "Filter"],
  user: ["User", "用户", "Benutzer"],
  contains: ["Contains", "内容包含", "Enthält"],
  containsExample: ["meter, line or word", "热表、线路或关键词", "Zähler, Linie oder Wort"],
  from: ["From", "自", "Von"],
  to: ["To", "至", "Bis"],
  which: ["Show", "范围", "Zeigen"],
  all: ["All", "全部", "Alle"],
  refusedOnly: ["Refused", "被拒绝", "Abgelehnt"],
  clear: ["Clear", "清除", "Zurücksetzen"],

  // rows
  time: ["Time", "时间", "Zeit"],
  what: ["Event", "内容", "Ereignis"],
  reason: ["Reason", "原因", "Grund"],
  result: ["Result", "结果", "Ergebnis"],
  done: ["done", "完成", "erledigt"],
  refused: (times: number) => [
    times > 1 ? `refused ${number(times)} times` : "refused",
    times > 1 ? `被拒绝 ${number(times)} 次` : "被拒绝",
    times > 1 ? `${number(times)}-mal abgelehnt` : "abgelehnt",
  ],
  somebody: ["unknown", "未知", "unbekannt"],
  older: ["Show more", "继续显示", "Mehr zeigen"],
  end: (rows: number) => [
    `End of log: ${counted(rows, "row")}.`,
    `已全部显示，共 ${number(rows)} 行。`,
    `Ende des Logs: ${counted(rows, "Zeile", "Zeilen")}.`,
  ],
  history: (error: string) => [`Older rows are missing: ${error}`, `缺少较早的记录：${error}`, `Ältere Zeilen fehlen: ${error}`],
  nothing: ["No entries match these filters.", "没有符合条件的记录。", "Kein Eintrag passt zu diesen Filtern."],
});
