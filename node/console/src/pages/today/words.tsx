import type { ComponentChildren } from "preact";
import { counted, number } from "../../format/number";
import { words } from "../../language/words";

const lines = (n: number) => [counted(n, "line"), `${number(n)} 条线路`, counted(n, "Linie", "Linien")] as const;

export const w = words({
  // the answer
  unread: (of: number) => [
    `of ${number(of)} meters were not read`,
    `块热表未抄到（共 ${number(of)} 块）`,
    `von ${number(of)} Zählern nicht abgelesen`,
  ],
  read: (n: number) => [
    `${n === 1 ? "The meter was" : `All ${number(n)} meters were`} read when last due`,
    `${number(n)} 块热表最近一次均已抄到`,
    `${n === 1 ? "Der Zähler wurde" : `Alle ${number(n)} Zähler wurden`} zum letzten Termin abgelesen`,
  ],
  someRead: (n: number) => [
    `${counted(n, "meter was", "meters were")} read when last due`,
    `${number(n)} 块热表最近一次已抄到`,
    `${counted(n, "Zähler wurde", "Zähler wurden")} zum letzten Termin abgelesen`,
  ],
  noneSilent: (of: number) => [`No meter of ${number(of)} is silent`, `${number(of)} 块热表均无缺抄`, `Kein Zähler von ${number(of)} ist stumm`],
  noneDue: ["No reading was due yet", "尚未到抄读时间", "Bisher war keine Ablesung fällig"],
  notDue: (n: number) => [
    `${counted(n, "other meter was", "other meters were")} not due`,
    `另有 ${number(n)} 块无需抄读或未到抄读时间`,
    `${counted(n, "weiterer Zähler war", "weitere Zähler waren")} nicht fällig`,
  ],
  more: (n: number) => [
    `about ${number(n)} more than yesterday at this time`,
    `比昨天同一时刻约多 ${number(n)} 块`,
    `etwa ${number(n)} mehr als gestern um diese Zeit`,
  ],
  fewer: (n: number) => [
    `about ${number(n)} fewer than yesterday at this time`,
    `比昨天同一时刻约少 ${number(n)} 块`,
    `etwa ${number(n)} weniger als gestern um diese Zeit`,
  ],
  same: ["as many as yesterday at this time", "与昨天同一时刻持平", "so viele wie gestern um diese Zeit"],
  readings: ["Readings", "抄表次数", "Ablesungen"],
  today: ["Today", "今日", "Heute"],
  yesterday: ["Yesterday, until now", "昨日同期", "Gestern, bis jetzt"],
  inTime: ["On time", "按时", "Pünktlich"],
  late: ["Late", "延迟", "Verspätet"],
  backfilled: ["Backfilled", "补抄", "Nachgeholt"],
  missing: ["Missing", "缺抄", "Fehlend"],
  rate: ["Read rate", "抄见率", "Ablesequote"],

  // the chart
  chart: ["Meters not read, per 15 minutes", "每 15 分钟未抄到的热表数", "Nicht abgelesene Zähler, je 15 Minuten"],
  chartLabel: (now: number, most: number) => [
    `Meters not read in the last 24 hours: ${number(now)} in the last 15 minutes, ${number(most)} at most`,
    `最近 24 小时未抄到的热表：最近 15 分钟 ${number(now)} 块，最多 ${number(most)} 块`,
    `Nicht abgelesene Zähler in den letzten 24 Stunden: ${number(now)} in den letzten 15 Minuten, höchstens ${number(most)}`,
  ],
  noneUnread: ["None in this period", "该时段内没有", "Keine in diesem Zeitraum"],
  dayEarlier: ["a day earlier", "前一天", "am Vortag"],
  noHistory: [
    "History appears once the database responds. The current state does not depend on it.",
    "最近几小时的情况需等数据库响应后才能显示。当前缺抄情况不受影响。",
    "Der Verlauf erscheint, sobald die Datenbank antwortet. Der aktuelle Zustand hängt nicht von ihr ab.",
  ],

  // the causes
  whyMany: ["Main causes", "原因：影响最大的几项", "Hauptursachen"],
  why: (n: number) => [
    n === 1 ? "Cause" : `${n} causes, largest first`,
    n === 1 ? "原因" : `原因：共 ${n} 个，影响大的在前`,
    n === 1 ? "Ursache" : `${n} Ursachen, die größte zuerst`,
  ],
  since: (n: number, at: string) => [`${lines(n)[0]}, since ${at}`, `${lines(n)[1]}，自 ${at} 起`, `${lines(n)[2]}, seit ${at}`],
  on: (n: number) => [lines(n)[0], lines(n)[1], lines(n)[2]],
  such: (where: string, meter: ComponentChildren) => [
    <>
      {where}; such as {meter}
    </>,
    <>
      {where}；例如 {meter}
    </>,
    <>{where}; etwa {meter}</>,
  ],

  // what is wrong with the cluster
  unwell: (n: number) => [`Cluster: ${counted(n, "problem")}`, `集群：${n} 项需要关注`, `Cluster: ${counted(n, "Problem", "Probleme")}`],
  radioUnwell: (n: number) => [`Radio: ${counted(n, "problem")}`, `无线：${n} 项需要关注`, `Funk: ${counted(n, "Problem", "Probleme")}`],
  nodes: (alive: number, all: number, leader: string) => [
    `${alive} of ${all} nodes alive, leader ${leader}`,
    `${alive}/${all} 个节点在线，主节点 ${leader}`,
    `${alive} von ${all} Knoten in Betrieb, Leader ${leader}`,
  ],
  owned: (held: number, all: number) => [
    `${number(held)} of ${number(all)} lines have an owner`,
    `${number(held)}/${number(all)} 条线路有归属节点`,
    `${number(held)} von ${number(all)} Linien haben einen Knoten`,
  ],
  noDatabase: ["Database is not accepting writes", "数据库没有写入", "Datenbank nimmt keine Daten an"],
  spools: (n: number) => [
    `${counted(n, "reading")} waiting for the database`,
    `${number(n)} 条读数等待写入`,
    `${counted(n, "Ablesung wartet", "Ablesungen warten")} auf die Datenbank`,
  ],

  saveKey: ["Save the key…", "保存密钥…", "Schlüssel sichern…"],

  // what the database lacks
  keepLinks: ["Done, keep the links…", "已处理，保留链接…", "Erledigt, Links behalten…"],
  keepLinksTitle: ["Let the older links work again?", "让较早的链接恢复可用？", "Ältere Links wieder gelten lassen?"],
  keepLinksText: [
    "This also clears the restore from the status. First repeat the revocations, move-outs and erasures that it has lost, or those links work again too.",
    "此操作同时从状态中清除该恢复记录。请先重做恢复所丢失的撤销、迁出和清除操作，否则这些链接也会恢复可用。",
    "Das nimmt auch die Wiederherstellung aus dem Status. Wiederholen Sie zuerst die verlorenen Widerrufe, Auszüge und Löschungen, sonst gelten auch diese Links wieder.",
  ],
  keepLinksAct: ["Keep the links", "保留链接", "Links behalten"],
  revokeLinks: ["Done, revoke the links…", "已处理，撤销链接…", "Erledigt, Links widerrufen…"],
  revokeLinksTitle: ["Revoke all older links?", "撤销所有较早的链接？", "Alle älteren Links widerrufen?"],
  revokeLinksText: [
    "This also clears the restore from the status. Residents get a new link with their next message.",
    "此操作同时从状态中清除该恢复记录。住户将随下一封邮件收到新链接。",
    "Das nimmt auch die Wiederherstellung aus dem Status. Bewohner erhalten mit ihrer nächsten Nachricht einen neuen Link.",
  ],
  revokeLinksAct: ["Revoke the links", "撤销链接", "Links widerrufen"],
  linksLeave: ["Cancel", "取消", "Abbrechen"],
  loss: ["Accept the loss…", "确认数据丢失…", "Verlust hinnehmen…"],
  lossTitle: ["Give up what the database lacks?", "放弃数据库缺少的数据？", "Aufgeben, was der Datenbank fehlt?"],
  lossText: [
    "Do this only if no newer dump or archive has it. Billing, reports and exports then go on without the following, and lost changes have to be entered again.",
    "仅在无法从较新的转储或归档中恢复时才这样做。此后计费、报表和导出将在缺少以下数据的情况下继续，丢失的更改须重新录入。",
    "Tun Sie das nur, wenn kein neuerer Dump und kein Archiv es enthält. Abrechnung, Berichte und Exporte laufen dann ohne das Folgende weiter, und verlorene Änderungen müssen neu erfasst werden.",
  ],
  lossLeave: ["Cancel", "暂不放弃", "Abbrechen"],
  lossAct: ["Give it up", "放弃这些数据", "Aufgeben"],
  spool: ["Acknowledge the loss…", "确认此丢失…", "Verlust quittieren…"],
  spoolTitle: ["Acknowledge the lost records?", "确认丢失的记录？", "Die verlorenen Datensätze quittieren?"],
  spoolText: [
    "The records do not come back. This clears the losses of all nodes from the status.",
    "这些记录无法找回。此操作会从状态中清除所有节点的丢失报告。",
    "Die Datensätze kommen nicht zurück. Aus dem Status verschwinden die Verluste aller Knoten.",
  ],
  spoolLeave: ["Cancel", "取消", "Abbrechen"],
  spoolAct: ["Acknowledge", "确认", "Quittieren"],

  // below
  doubts: ["Readings with quality flags today", "今日存疑读数", "Heutige Ablesungen mit Qualitätshinweisen"],
  noDoubts: ["None", "无", "Keine"],
  commands: ["Commands", "指令", "Befehle"],
  noCommands: ["None in the last day", "最近一天没有指令", "Keine in den letzten 24 Stunden"],
  ended: (done: number, all: number) => [
    `${number(done)} of ${number(all)} done`,
    `已完成 ${number(done)}/${number(all)}`,
    `${number(done)} von ${number(all)} erledigt`,
  ],
  happened: ["Recent events", "最近事件", "Letzte Ereignisse"],
  sinceLook: (at: string) => [`Since you last looked, ${at}`, `自上次查看（${at}）`, `Seit Ihrem letzten Besuch, ${at}`],
  nothing: ["Nothing", "无", "Nichts"],

  // no meters yet
  emptyTitle: ["Read your first meter", "抄读第一块热表", "Lesen Sie Ihren ersten Zähler ab"],
  emptyText: [
    "Say where the gateway or serial port is, and hearth finds the meters on it. If you have lists of lines and meters, import them.",
    "告诉 hearth 网关或串口在哪里，它会搜索上面的热表。如果已有线路和热表的清单，也可以直接导入。",
    "Geben Sie an, wo das Gateway oder die serielle Schnittstelle ist, und hearth findet die Zähler daran. Haben Sie Listen von Linien und Zählern, importieren Sie diese.",
  ],
  emptyFind: ["Find meters", "搜索热表", "Zähler suchen"],
  emptyRadio: ["Radio meters", "无线热表", "Funkzähler"],
  emptyImport: ["Import lists", "导入清单", "Listen importieren"],
});
