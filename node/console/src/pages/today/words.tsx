import type { ComponentChildren } from "preact";
import { counted, number } from "../../format/number";
import { words } from "../../language/words";

const lines = (n: number) => [counted(n, "line"), `${number(n)} 条线路`] as const;

export const w = words({
  // the answer
  all: ["All", "全部"],
  unread: (of: number) => [`of ${number(of)} meters were not read`, `块热表未抄到（共 ${number(of)} 块）`],
  read: (n: number) => [`${number(n)} meters were read`, `${number(n)} 块热表均已抄到`],
  none: ["None", "暂无"],
  noneDue: (of: number) => [`of ${number(of)} meters was due yet`, `${number(of)} 块热表均未到抄读时间`],
  notDue: (n: number) => [n === 1 ? "1 more was not due yet" : `${number(n)} more were not due yet`, `另有 ${number(n)} 块未到抄读时间`],
  pushing: ["meters send their readings", "块热表主动上报"],
  morePushing: (n: number) => [
    n === 1 ? "1 more sends its readings" : `${number(n)} more send their readings`,
    `另有 ${number(n)} 块主动上报`,
  ],
  more: (n: number) => [`about ${number(n)} more than yesterday at this time`, `比昨天同一时刻约多 ${number(n)} 块`],
  fewer: (n: number) => [`about ${number(n)} fewer than yesterday at this time`, `比昨天同一时刻约少 ${number(n)} 块`],
  same: ["as many as yesterday at this time", "与昨天同一时刻持平"],
  readings: ["Readings", "抄表次数"],
  today: ["Today", "今日"],
  yesterday: ["Yesterday, until now", "昨日同期"],
  inTime: ["On time", "按时"],
  late: ["Late", "延迟"],
  backfilled: ["Backfilled", "补抄"],
  missing: ["Missing", "缺抄"],
  rate: ["Read rate", "抄见率"],

  // the chart
  chart: ["Meters not read, per 15 minutes", "每 15 分钟未抄到的热表数"],
  chartLabel: (now: number, most: number) => [
    `Meters not read in the last 24 hours: ${number(now)} in the last 15 minutes, ${number(most)} at most`,
    `最近 24 小时未抄到的热表：最近 15 分钟 ${number(now)} 块，最多 ${number(most)} 块`,
  ],
  noneUnread: ["None in this period", "该时段内没有"],
  dayEarlier: ["a day earlier", "前一天"],
  noHistory: [
    "History appears once the database responds. The current state does not depend on it.",
    "最近几小时的情况需等数据库响应后才能显示。当前缺抄情况不受影响。",
  ],

  // the causes
  whyMany: ["Main causes", "原因：影响最大的几项"],
  why: (n: number) => [n === 1 ? "Cause" : `${n} causes, largest first`, n === 1 ? "原因" : `原因：共 ${n} 个，影响大的在前`],
  since: (n: number, at: string) => [`${lines(n)[0]}, since ${at}`, `${lines(n)[1]}，自 ${at} 起`],
  on: (n: number) => [lines(n)[0], lines(n)[1]],
  such: (where: string, meter: ComponentChildren) => [
    <>
      {where}; such as {meter}
    </>,
    <>
      {where}；例如 {meter}
    </>,
  ],

  // the cluster in one line
  well: ["Cluster healthy", "集群正常"],
  unwell: (n: number) => [`Cluster: ${counted(n, "problem")}`, `集群：${n} 项需要关注`],
  nodes: (alive: number, all: number, leader: string) => [
    `${alive} of ${all} nodes alive, leader ${leader}`,
    `${alive}/${all} 个节点在线，主节点 ${leader}`,
  ],
  owned: (held: number, all: number) => [
    `${number(held)} of ${number(all)} lines have an owner`,
    `${number(held)}/${number(all)} 条线路有归属节点`,
  ],
  database: (ago: string) => [`Last database write ${ago}`, `数据库最近写入：${ago}`],
  nothingWritten: ["Nothing to write yet", "尚无需要写入的数据"],
  noDatabase: ["Database is not accepting writes", "数据库没有写入"],
  spools: (n: number) => [
    n ? `${counted(n, "reading")} waiting for the database` : "No spool backlog",
    n ? `${number(n)} 条读数等待写入` : "缓存没有积压",
  ],

  // what the database lacks
  loss: ["Accept the loss…", "确认数据丢失…"],
  lossTitle: ["Give up what the database lacks?", "放弃数据库缺少的数据？"],
  lossText: [
    "Do this only if no newer dump or archive has it. Billing, reports and exports then go on without the following, and lost changes have to be entered again.",
    "仅在无法从较新的转储或归档中恢复时才这样做。此后计费、报表和导出将在缺少以下数据的情况下继续，丢失的更改须重新录入。",
  ],
  lossLeave: ["Cancel", "暂不放弃"],
  lossAct: ["Give it up", "放弃这些数据"],

  // below
  doubts: ["Readings with quality flags today", "今日存疑读数"],
  noDoubts: ["None", "无"],
  commands: ["Commands", "指令"],
  noCommands: ["None in the last day", "最近一天没有指令"],
  ended: (done: number, all: number) => [`${number(done)} of ${number(all)} done`, `已完成 ${number(done)}/${number(all)}`],
  happened: ["Recent events", "最近事件"],
  sinceLook: (at: string) => [`Since you last looked, ${at}`, `自上次查看（${at}）`],
  nothing: ["Nothing", "无"],

  // no meters yet
  emptyTitle: ["Read your first meter", "抄读第一块热表"],
  emptyText: [
    "Say where the gateway or serial port is, and hearth finds the meters on it. If you have lists of lines and meters, import them.",
    "告诉 hearth 网关或串口在哪里，它会搜索上面的热表。如果已有线路和热表的清单，也可以直接导入。",
  ],
  emptyFind: ["Find meters", "搜索热表"],
  emptyRadio: ["Radio meters", "无线热表"],
  emptyImport: ["Import lists", "导入清单"],
});
