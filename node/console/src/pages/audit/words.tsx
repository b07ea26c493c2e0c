import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Audit log", "审计日志"],
  answer: ["Changes and refused requests, with user, source and reason", "更改的操作人、来源、原因和结果，包括被拒绝的请求"],
  noRight: ["Only admins can view the audit log", "只有管理员可以查看审计日志"],
  noRightText: ["Ask an administrator.", "如需查询，请联系集群管理员。"],
  today: ["Go to Today", "前往今日"],
  save: ["Save as CSV", "导出 CSV"],
  saving: (rows: number) => [`${number(rows)} rows so far`, `已读取 ${number(rows)} 行`],

  // filters
  filters: ["Filters", "筛选"],
  user: ["User", "用户"],
  contains: ["Contains", "内容包含"],
  containsExample: ["meter, line or word", "热表、线路或关键词"],
  from: ["From", "自"],
  to: ["To", "至"],
  which: ["Show", "范围"],
  all: ["All", "全部"],
  refusedOnly: ["Refused", "被拒绝"],
  clear: ["Clear", "清除"],

  // rows
  time: ["Time", "时间"],
  what: ["Event", "内容"],
  reason: ["Reason", "原因"],
  result: ["Result", "结果"],
  done: ["done", "完成"],
  refused: (times: number) => [times > 1 ? `refused ${number(times)} times` : "refused", times > 1 ? `被拒绝 ${number(times)} 次` : "被拒绝"],
  somebody: ["unknown", "未知"],
  older: ["Show older", "显示更早"],
  end: (rows: number) => [`End of log: ${counted(rows, "row")}.`, `已全部显示，共 ${number(rows)} 行。`],
  history: (error: string) => [`Older rows are missing: ${error}`, `缺少较早的记录：${error}`],
  nothing: ["No entries match these filters.", "没有符合条件的记录。"],
});
