import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Import", "导入"],
  before: [
    "A list is compared with what is there, row by row. Nothing changes before you say so.",
    "逐行与现有数据比较，确认之前不做任何更改。",
  ],
  what: ["What the list has", "清单内容"],
  meters: ["Meters", "热表"],
  lines: ["Lines", "线路"],

  // choosing a file
  choose: ["Choose a file", "选择文件"],
  another: ["Another file", "换一个文件"],
  drop: [
    "Or drop it here. XLSX, XLS, ODS or CSV as your spreadsheet saves it, up to 32 MiB and 200,000 rows.",
    "也可以把文件拖到这里。支持电子表格保存的 XLSX、XLS、ODS 和 CSV，最大 32 MiB、200,000 行。",
  ],
  present: ["Save the present list", "导出现有清单"],
  presentText: [
    "Change it in a spreadsheet and import it again: only what differs is changed.",
    "在电子表格中修改后重新导入，只会更改有差异的内容。",
  ],
  columns: ["Columns", "列"],
  columnsText: [
    "A row of headings names them, in any order, also in Chinese or German. What the file has no column for stays as it is; an empty cell removes what is there.",
    "列名顺序不限，可用中文、英文或德文。文件中没有的列保持不变；空单元格会清除现有内容。",
  ],
  needed: ["needed", "必填"],

  // a file that cannot be used
  unreadable: ["This file cannot be read", "无法读取此文件"],
  noRows: ["It has no rows below the names of the columns.", "列名下面没有数据。"],
  larger: ["The command line imports larger lists.", "更大的清单可用命令行导入。"],

  // what it has
  has: (file: string, rows: number, what: string, columns: string) => [
    `${file}: ${counted(rows, what === "lines" ? "line" : "meter")} with the columns ${columns}`,
    `${file}：${number(rows)} ${what === "lines" ? "条线路" : "块热表"}，包含列 ${columns}`,
  ],
  readAs: ["Read as", "编码"],
  about: (file: string, text: string) => [`${file}: ${text}.`, `${file}：${text}。`],
  sheets: ["Sheets", "工作表"],
  headings: ["What the headings mean", "列名对应"],
  columnOf: (heading: string) => [`Column of ${heading}`, `“${heading}”对应的列`],
  ignored: ["(ignored)", "（忽略）"],
  checked: (done: number, all: number) => [`${number(done)} of ${number(all)} rows checked`, `已检查 ${number(done)} 行，共 ${number(all)} 行`],
  imported: (done: number, all: number) => [`${number(done)} of ${number(all)} rows imported`, `已导入 ${number(done)} 行，共 ${number(all)} 行`],

  // differences
  faulty: ["cannot be taken", "无法导入"],
  created: ["new", "新增"],
  updated: ["changed", "更改"],
  unchanged: ["the same as now", "与现有相同"],
  apply: (changes: number) => [`Apply ${counted(changes, "change")}`, `应用 ${number(changes)} 项更改`],
  nothing: ["Everything in the file is as it is now.", "文件内容与现有数据完全相同。"],
  whole: (rows: number) => [
    `A file is taken whole or not at all. Mend ${rows === 1 ? "this row" : `these ${number(rows)} rows`} here, or in the file.`,
    `文件只能整体导入。请在此处或文件中修正这 ${number(rows)} 行。`,
  ],
  takeAll: (cells: number) => [
    `Put back the zeros in ${counted(cells, "cell")}`,
    `恢复 ${number(cells)} 个单元格开头的 0`,
  ],

  row: ["Row", "行"],
  meter: ["Meter", "热表"],
  line: ["Line", "线路"],
  column: ["Column", "列"],
  change: ["Now → then", "现在 → 之后"],
  note: ["Note", "说明"],
  empty: ["empty", "空"],
  cellOf: (column: string, row: string) => [`${column} of row ${row}`, `第 ${row} 行 ${column}`],
  take: (text: string) => [`Take ${text}`, `改为 ${text}`],
  leaveOut: ["Leave out", "不导入此行"],
  more: (rows: number) => [`${counted(rows, "more row")} with a difference.`, `还有 ${number(rows)} 行有差异。`],
  showMore: ["Show more", "显示更多"],
  same: ["Rows that are the same are not shown.", "相同的行不显示。"],

  // applying
  applyTitle: (changes: number) => [`Apply ${counted(changes, "change")}?`, `应用 ${number(changes)} 项更改？`],
  applyText: [
    "Exactly what is shown here is done. If somebody has changed the same things meanwhile, nothing is.",
    "严格按照此处显示的内容执行。如果其间有人更改了相同的内容，则不做任何更改。",
  ],
  leave: ["Change nothing", "不做更改"],
  doneTitle: (created: number, updated: number) => [
    [created && `${number(created)} new`, updated && `${number(updated)} changed`].filter(Boolean).join(", "),
    [created && `新增 ${number(created)} 项`, updated && `更改 ${number(updated)} 项`].filter(Boolean).join("，"),
  ],
  doneText: (file: string) => [`${file} is imported.`, `${file} 已导入。`],

  // faults of cells
  zeros: (before: string) => [
    `It is ${before} now. Spreadsheets remove zeros in front.`,
    `现有内容为 ${before}。电子表格会去掉开头的 0。`,
  ],
  stopped: (rows: number, row: string, text: string) => [
    `Row ${row}: ${text}. ${rows ? `The first ${number(rows)} rows are imported.` : "Nothing was changed."}`,
    `第 ${row} 行：${text}。${rows ? `前 ${number(rows)} 行已导入。` : "未做任何更改。"}`,
  ],
});

/** What the columns mean. */
export const columnsOf = words({
  name: ["an existing one is changed, another one is created", "已存在则更改，否则新建"],
  line: ["the line it is on", "所在线路"],
  endpoint: ["tcp://HOST:PORT, rfc2217://HOST:PORT, udp://HOST:PORT, modbus-tcp://HOST:PORT, serial:///dev/NAME or dialin://UNIT", "tcp://HOST:PORT、rfc2217://HOST:PORT、udp://HOST:PORT、modbus-tcp://HOST:PORT、serial:///dev/NAME 或 dialin://UNIT"],
  dialect: ["mbus, cjt188 or modbus", "mbus、cjt188 或 modbus"],
  address: ["0 to 250, 8 or 16 digits, up to 14 digits for CJ/T 188, 1 to 247 for Modbus", "M-Bus 为 0–250、8 位或 16 位，CJ/T 188 至多 14 位，Modbus 为 1–247"],
  profile: ["the model, only for Modbus", "型号，仅 Modbus 需要"],
  schedule: ["when it is read: every 15m in season; daily 00:00", "抄读时间：every 15m in season; daily 00:00"],
  disabled: ["true: it is not read", "true 表示不抄读"],
  identity: ["the identity it has to report", "热表应答中应有的表号"],
  baud: ["2400 where it is empty", "空则为 2400"],
  parity: ["even, odd or none", "even、odd 或 none"],
  extra_answer_ms: ["how much longer its meters may take to answer", "允许热表多用的应答时间（毫秒）"],
  repeats: ["of a request that nobody answers", "无应答时的重试次数"],
  requires: ["labels that its node must have", "节点必须具有的标签"],
  places: ["where it is", "所在位置"],
  labels: ["any others: name=value;name=value", "其他标签：name=value;name=value"],
});
