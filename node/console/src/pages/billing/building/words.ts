import { counted, number } from "../../../format/number";
import { words } from "../../../language/words";

export const w = words({
  enter: ["Enter a building", "登记楼栋", "Gebäude erfassen"],
  flatsOf: (place: string) => [`Flats of ${place}`, `${place} 的住户`, `Wohnungen: ${place}`],
  about: [
    "A row for each flat. All of it is saved, or nothing.",
    "每户一行。要么全部保存，要么全部不保存。",
    "Eine Zeile je Wohnung. Gespeichert wird alles oder nichts.",
  ],
  howTo: [
    "Type, or paste rows from a spreadsheet, with or without headings. Give a meter by its name or serial number. For a second meter, repeat the flat's number in another row.",
    "可直接输入，也可从电子表格粘贴（带不带表头均可）。热表填写名称或表号。一户有多块表时，另起一行并重复房号。",
    "Tippen Sie, oder fügen Sie Zeilen aus einer Tabelle ein, mit oder ohne Überschriften. Nennen Sie Zähler mit Namen oder Seriennummer. Für einen zweiten Zähler wiederholen Sie die Nummer der Wohnung in einer weiteren Zeile.",
  ],
  building: ["Building's address or name", "楼栋地址或名称", "Adresse oder Name des Gebäudes"],
  mainMeter: ["Main meter", "总表", "Hauptzähler"],
  from: ["Day of a move", "入住或变更日期", "Tag des Wechsels"],
  optional: (label: string) => [`${label} (optional)`, `${label}（选填）`, `${label} (optional)`],

  unit: ["Entrance", "单元", "Aufgang"],
  household: ["Flat", "房号", "Wohnung"],
  area: ["Area, m²", "面积（m²）", "Fläche, m²"],
  name: ["Resident", "住户", "Nutzer"],
  account: ["Account", "户号", "Konto"],
  meter: ["Meter", "热表", "Zähler"],
  byHand: ["Read by hand", "人工抄表", "Von Hand abgelesen"],
  inRow: (column: string, row: number) => [`${column}, row ${row}`, `${column}，第 ${row} 行`, `${column}, Zeile ${row}`],
  withUnits: ["Several entrances", "有多个单元", "Mehrere Aufgänge"],
  free: (n: number, names: string) => [
    `${counted(n, "meter is", "meters are")} in no flat yet: ${names}`,
    `${number(n)} 块热表尚未分配到户：${names}`,
    `${counted(n, "Zähler ist", "Zähler sind")} noch in keiner Wohnung: ${names}`,
  ],

  notPasted: (row: number, why: string) => [
    `Not pasted${row ? `, because of its row ${row}` : ""}: ${why}.`,
    `未粘贴${row ? `（第 ${row} 行）` : ""}：${why}。`,
    `Nicht eingefügt${row ? `, wegen Zeile ${row}` : ""}: ${why}.`,
  ],
  tooWide: (n: number) => [
    `Not pasted: from here on, the table has only ${counted(n, "column")}. Copy fewer columns, or their headings too.`,
    `未粘贴：从此处起表格只有 ${number(n)} 列。请少复制几列，或连同表头一起复制。`,
    `Nicht eingefügt: Ab hier hat die Tabelle nur ${counted(n, "Spalte", "Spalten")}. Kopieren Sie weniger Spalten oder auch ihre Überschriften.`,
  ],
  otherNumbers: [
    "Not pasted: these rows have other flats than the table has here. Copy their headings too, or paste into the empty row.",
    "未粘贴：这些行的房号与表格此处的不同。请连同表头一起复制，或粘贴到空行。",
    "Nicht eingefügt: Diese Zeilen nennen andere Wohnungen als die Tabelle hier. Kopieren Sie auch die Überschriften, oder fügen Sie in die leere Zeile ein.",
  ],

  save: ["Save the building", "保存楼栋", "Gebäude speichern"],
  notSaved: (n: number) => [
    `Nothing was saved. Correct ${n === 1 ? "the fault" : `the ${number(n)} faults`}, and save again.`,
    `未保存任何内容。请更正 ${number(n)} 处错误后再次保存。`,
    `Nichts wurde gespeichert. Berichtigen Sie ${n === 1 ? "den Fehler" : `die ${number(n)} Fehler`}, und speichern Sie erneut.`,
  ],
  warned: [
    "Nothing was saved yet. Read the warnings, and save again if all is as you mean it.",
    "尚未保存。请查看提示，确认无误后再次保存。",
    "Noch wurde nichts gespeichert. Lesen Sie die Hinweise, und speichern Sie erneut, wenn alles so gemeint ist.",
  ],
  changedMeanwhile: [
    "Nothing was saved yet, because somebody else has changed this building. The table now has their changes and yours: check it, and save again.",
    "尚未保存：其他人修改了该楼栋。表格现已包含他们和您的修改，请核对后再次保存。",
    "Noch wurde nichts gespeichert, denn jemand anderes hat dieses Gebäude geändert. Die Tabelle enthält nun dessen Änderungen und Ihre: Prüfen Sie sie, und speichern Sie erneut.",
  ],
  conflict: (cell: string, theirs: string) => [
    `${cell}: they have entered "${theirs}", which your value would replace.`,
    `${cell}：对方填写的是“${theirs}”，保存后将被您的值覆盖。`,
    `${cell}: Dort wurde „${theirs}“ eingetragen; Ihr Wert würde das ersetzen.`,
  ],
  renumber: (flat: string) => [`Correct the number of flat ${flat}`, `更正 ${flat} 室的房号`, `Nummer der Wohnung ${flat} berichtigen`],
  saved: (place: string) => [`${place} is saved`, `${place} 已保存`, `${place} ist gespeichert`],
  savedText: [
    "Today says what is left to do before a bill.",
    "“今日”页会提示出账前还需完成的步骤。",
    "Unter „Heute“ steht, was bis zur Abrechnung noch zu tun ist.",
  ],
  toToday: ["Go to Today", "前往“今日”", "Zu „Heute“"],
  toBuilding: ["Show the building", "查看楼栋", "Gebäude ansehen"],
});
