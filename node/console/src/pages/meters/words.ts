import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["All meters", "全部热表", "Alle Zähler"],
  inAll: (n: number) => [`${counted(n, "meter")} in all.`, `共 ${number(n)} 块热表。`, `Insgesamt ${number(n)} Zähler.`],

  // the filter
  find: ["Name, number or place", "名称、表号或位置", "Name, Nummer oder Ort"],
  which: ["Which meters", "热表范围", "Welche Zähler"],
  all: ["All", "全部", "Alle"],
  notRead: ["Not read", "缺抄", "Nicht abgelesen"],
  unplaced: ["No place yet", "尚未设置位置", "Noch ohne Ort"],
  without: (level: string) => [`No ${level.toLowerCase()}`, `未设置${level}`, `Ohne ${level}`],
  none: ["No meter fits this filter.", "没有符合条件的热表。", "Kein Zähler passt zu diesem Filter."],
  noneSoFar: ["None of the meters searched so far fits.", "已搜索的热表中没有符合条件的。", "Von den bisher durchsuchten Zählern passt keiner."],

  // the table
  meter: ["Meter", "热表", "Zähler"],
  place: ["Location", "位置", "Ort"],
  line: ["Line", "线路", "Linie"],
  address: ["Address", "地址", "Adresse"],
  remark: ["Remark", "备注", "Hinweis"],
  givePlace: ["Give it a place…", "设置位置…", "Ort angeben…"],
  silent: (why: string) => [`Not read${why && `: ${why}`}`, `缺抄${why && `：${why}`}`, `Nicht abgelesen${why && `: ${why}`}`],
  byHand: ["Read by hand", "人工抄表", "Von Hand abgelesen"],
  disabled: ["Disabled", "已停用", "Deaktiviert"],
  previous: ["Previous", "上一页", "Zurück"],
  next: ["Next", "下一页", "Weiter"],
});
