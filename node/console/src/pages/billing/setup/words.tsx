import { named } from "../../../codes/bills";
import { counted, number } from "../../../format/number";
import { words } from "../../../language/words";

export const levelName = named({
  region: ["Region", "区域"],
  station: ["Station", "换热站"],
  community: ["Community", "小区"],
  building: ["Building", "楼栋"],
  unit: ["Unit", "单元"],
  household: ["Flat", "房号"],
});

export const perName = named({ month: ["month", "月"], year: ["year", "年"], term: ["term", "供暖季"] });

export const allocationName = named({
  "": ["Each home pays for its own meters", "各户按户用热表计费"],
  meters: ["Building's meter, shared by the homes' meters", "楼栋表按户用热表分摊"],
  area: ["Building's meter, shared by floor area", "楼栋表按面积分摊"],
});

export const w = words({
  save: ["Save", "保存"],
  change: ["Change…", "修改…"],
  remove: ["Remove…", "删除…"],
  removeAct: ["Remove", "删除"],
  keep: ["Keep it", "保留"],
  name: ["Name", "名称"],

  // households
  householdsText: ["The account and the floor area of each home. Bills split on a move-in day.", "每户的户号和采暖面积。账单在入住日分段。"],
  noHouseholds: ["No household has an account or an area yet. Set one, or import a file.", "还没有住户的户号或面积。请逐户设置，或导入文件。"],
  addHousehold: ["Set a household…", "设置住户…"],
  householdTitle: ["Set a household", "设置住户"],
  placeText: [
    "Give its whole place, as its meter has it. Without a flat, it is the customer of a whole building.",
    "请按热表的位置填写完整路径。不填房号表示整栋楼的用户。",
  ],
  moveIn: ["Move in…", "入住…"],
  moveInDay: ["Move-in day", "入住日"],
  fromStart: ["Empty: from the beginning", "留空表示从一开始"],
  holder: ["Name", "姓名"],
  area: ["Floor area, m²", "采暖面积（m²）"],
  vacant: ["vacant", "空置"],
  vacantHint: ["Empty: vacant", "留空表示空置"],
  nothingChanged: ["Nothing was changed: give an account, a name or an area.", "没有任何改动：请填写户号、姓名或面积。"],
  cancelTitle: (path: string, from: string) => [`Remove what was set for ${path} from ${from}?`, `删除 ${path} 自 ${from} 起的记录？`],
  cancelText: ["The entry before it then goes on. Issued runs do not change.", "删除后沿用上一条记录。已出账的批次不受影响。"],

  // tariffs
  tariffsText: [
    "Where several tariffs select a home, the one with the most specific selector applies, then the one that began last.",
    "多个价格同时适用于一户时，取筛选条件最具体的；仍相同则取最晚生效的。",
  ],
  noTariffs: ["There is no tariff yet. A run cannot be issued without one.", "还没有价格。没有价格无法出账。"],
  addTariff: ["Add a tariff…", "添加价格…"],
  addTitle: ["Add a tariff", "添加价格"],
  editTitle: (name: string) => [`Change tariff ${name}`, `修改价格 ${name}`],
  tariffText: [
    "Empty prices are not charged. For new prices from a day on, add a tariff that begins then.",
    "留空的价格不计费。如需从某日起调价，请添加一个从该日生效的价格。",
  ],
  taken: ["There is a tariff with this name and first day: change that one.", "已有同名且起始日相同的价格：请修改该价格。"],
  removeTitle: (name: string) => [`Remove tariff ${name}?`, `删除价格 ${name}？`],
  removeText: ["Issued runs do not change. Drafts have to be calculated again.", "已出账的批次不受影响，草稿需要重新计算。"],
  tariff: ["Tariff", "价格"],
  whichHomes: ["Homes; empty: all", "适用范围；留空为全部"],
  allHomes: ["all homes", "全部住户"],
  lastOpen: ["Last day; empty: open", "截止日；留空为长期"],
  currency: ["Currency", "货币"],
  prices: ["Prices", "单价"],
  heatPrice: ["Heat", "计量热价"],
  coolingPrice: ["Cooling", "计量冷价"],
  perUnit: ["Price per", "计价单位"],
  fixed: ["Fixed part", "固定费用"],
  areaPrice: ["Per m²", "基本热价（每 m²）"],
  byArea: ["By area", "基本热价"],
  capPrice: ["Cap per m²", "封顶（每 m²）"],
  cap: ["Cap", "封顶"],
  per: ["Fixed part, area and cap are per", "固定费用、基本热价和封顶的周期"],
  allocation: ["Allocation", "分摊方式"],

  // import
  importText: ["A file is checked first. Then all of it is stored, or nothing.", "文件先经过检查，再整体保存；有错误则不保存任何内容。"],
  kind: ["The file has", "文件内容"],
  readings: ["Past readings", "历史读数"],
  households: ["Households", "住户"],
  weather: ["Outdoor temperatures", "室外气温"],
  readingsHas: ["CSV or a workbook, with a row for each reading, such as:", "CSV 或工作簿，每个读数一行，例如："],
  householdsHas: ["CSV or a workbook, with a row for each household and move-in day, such as:", "CSV 或工作簿，每户每个入住日一行，例如："],
  weatherHas: ["CSV or a workbook, with the outdoor temperature of each day or hour, such as:", "CSV 或工作簿，每天或每小时的室外气温，例如："],
  choose: ["Choose a file…", "选择文件…"],
  tooLarge: (name: string) => [`${name} is larger than 32 MiB: split it.`, `${name} 超过 32 MiB：请拆分文件。`],
  unreadable: (name: string) => [`${name} cannot be read: choose it again.`, `无法读取 ${name}：请重新选择。`],
  options: ["Units, time zone and columns", "单位、时区和列"],
  energyUnit: ["Unit of energy", "热量单位"],
  volumeUnit: ["Unit of volume", "体积单位"],
  asHeading: ["as in the heading", "按表头"],
  zone: ["Time zone", "时区"],
  onlyMeter: ["Meter, if no column has it", "热表（文件中没有该列时）"],
  encoding: ["Encoding", "编码"],
  detected: ["detected", "自动识别"],
  sheet: ["Sheet", "工作表"],
  columns: ["Columns: heading=column, …", "列对应：表头=列名, …"],
  checking: (name: string) => [`Checking ${name}…`, `正在检查 ${name}…`],
  wrong: (name: string, errors: number) => [
    `${name} has ${counted(errors, "error")}. Nothing was stored.`,
    `${name} 有 ${number(errors)} 处错误，未保存任何内容。`,
  ],
  checked: (name: string, rows: number, what: string) => [`${name}: ${counted(rows, "row")}, ${what} to store`, `${name}：${number(rows)} 行，将保存 ${what}`],
  stored: (name: string, what: string) => [`${name}: ${what} stored`, `${name}：已保存 ${what}`],
  readingsCount: (n: number) => [counted(n, "reading"), `${number(n)} 个读数`],
  householdsCount: (n: number) => [counted(n, "household"), `${number(n)} 户`],
  weatherCount: (n: number) => [counted(n, "day"), `${number(n)} 天的气温`],
  row: (row: number) => [`row ${number(row)}`, `第 ${number(row)} 行`],
  moreErrors: (n: number) => [`and ${number(n)} more`, `另有 ${number(n)} 处`],
  preview: ["The first rows, as they were understood", "前几行的识别结果"],
  import: ["Import…", "导入…"],
  importTitle: (what: string) => [`Import ${what}?`, `导入 ${what}？`],
  importAct: ["Import", "导入"],
});
