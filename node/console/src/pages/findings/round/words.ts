import { counted, number } from "../../../format/number";
import { words } from "../../../language/words";

export const w = words({
  // the choice
  plan: ["Plan a round", "安排巡检", "Rundgang planen"],
  planText: [
    "Choose what to visit. The list is by building, for a phone or for print.",
    "选择需要上门的项目。清单按楼栋排列，可在手机上查看或打印。",
    "Wählen Sie, was besucht werden soll. Die Liste ist nach Gebäuden geordnet, fürs Telefon oder zum Drucken.",
  ],
  whole: ["Whole plant", "整个热网", "Ganze Anlage"],
  findings: ["Open findings", "未关闭的诊断", "Offene Befunde"],
  noFindings: ["No finding is open here.", "此处没有未关闭的诊断。", "Hier ist kein Befund offen."],
  unread: ["Meters that were not read", "缺抄的热表", "Nicht abgelesene Zähler"],
  noUnread: ["No meter is silent here.", "此处没有缺抄的热表。", "Hier ist kein Zähler stumm."],
  all: (n: number) => [`All ${number(n)}`, `全选（${number(n)}）`, `Alle ${number(n)}`],
  cut: (n: number, of: number) => [
    `These are the first ${number(n)} of ${number(of)}. Go to a smaller place for the others.`,
    `仅显示 ${number(of)} 项中的前 ${number(n)} 项，其余请转到更小的位置查看。`,
    `Das sind die ersten ${number(n)} von ${number(of)}. Gehen Sie für die übrigen zu einem kleineren Ort.`,
  ],
  chosen: (n: number) => [`${number(n)} chosen`, `已选 ${number(n)} 项`, `${number(n)} gewählt`],
  tooMany: (n: number, most: number) => [
    `${number(n)} chosen, but a round has at most ${number(most)}`,
    `已选 ${number(n)} 项，一次巡检最多 ${number(most)} 项`,
    `${number(n)} gewählt, ein Rundgang hat aber höchstens ${number(most)}`,
  ],
  clear: ["Clear the choice", "清除选择", "Auswahl leeren"],
  show: ["Show the round", "生成巡检清单", "Rundgang anzeigen"],

  // the list
  title: ["Round", "巡检清单", "Rundgang"],
  size: (meters: number, buildings: number, day: string) => [
    `${counted(meters, "meter")} in ${counted(buildings, "building")}, as of ${day}.`,
    `${number(buildings)} 栋楼，${number(meters)} 块热表，截至 ${day}。`,
    `${number(meters)} Zähler in ${counted(buildings, "Gebäude", "Gebäuden")}, Stand ${day}.`,
  ],
  change: ["Change the choice", "修改选择", "Auswahl ändern"],
  print: ["Print", "打印", "Drucken"],
  unplaced: ["No place yet", "尚未设置位置", "Noch ohne Ort"],
  resident: ["Resident", "住户", "Nutzer"],
  address: ["Postal address", "通讯地址", "Postanschrift"],
  serial: ["Serial number", "表号", "Seriennummer"],
  unknown: ["not known", "未知", "nicht bekannt"],
  meter: ["Meter", "热表", "Zähler"],
  line: ["Line", "线路", "Linie"],
  notRead: ["Not read", "缺抄", "Nicht abgelesen"],
  silent: (why: string, since: string) => [
    [why, since && `since ${since}`].filter(Boolean).join(", "),
    [why, since && `自 ${since} 起`].filter(Boolean).join("，"),
    [why, since && `seit ${since}`].filter(Boolean).join(", "),
  ],
  closed: ["This finding has closed in the meantime.", "该诊断已关闭。", "Dieser Befund ist inzwischen geschlossen."],
  notSilent: ["This meter is no longer silent.", "该热表已不再缺抄。", "Dieser Zähler ist nicht mehr stumm."],
  exchange: ["Exchange the meter…", "换表…", "Zähler tauschen…"],
});
