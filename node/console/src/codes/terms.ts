// Words that the cluster uses within its sentences, in Chinese. A word that is not here stays as it is.
export const TERMS: Readonly<Record<string, string>> = {
  // things
  meter: "热表",
  line: "线路",
  node: "节点",
  command: "指令",
  batch: "批量指令",
  user: "用户",
  token: "令牌",
  role: "角色",
  state: "状态",
  flag: "质量标志",
  name: "名称",
  address: "地址",
  note: "备注",
  reason: "原因",
  severity: "级别",
  machine: "云主机",
  "schedule policy": "抄表计划",
  alarm: "报警",
  silence: "静音",
  new: "新建",
  on: "开启",
  off: "关闭",
  // parities
  even: "偶校验",
  odd: "奇校验",
  none: "无校验",
  // fields of a schedule as cron writes them
  minute: "分钟",
  hour: "小时",
  "day of month": "日期",
  month: "月份",
  "day of week": "星期",
  // billing
  cooling_energy: "冷量",
  readings: "历史读数",
  households: "住户",
  costs: "楼栋费用",
  accounts: "用户联系方式",
  advances: "预付款",
  "no month": "无",
  weather: "室外气温",
  allocator_units: "热分配计读数",
  open_time: "开启时间",
  joint: "供暖和热水",
  heating: "供暖",
  "hot-water": "热水",
  // actions
  "read-now": "抄读",
  "valve-open": "开阀",
  "valve-close": "关阀",
  "valve-percent": "调节阀门",
  "set-clock": "校时",
  "set-address": "修改地址",
  "application-reset": "应用复位",
  raw: "发送报文",
  // what telegrams are about
  energy: "热量",
  "settlement or cooling energy": "结算热量或冷量",
  volume: "累计流量",
  "volume at the settlement day": "结算日累计流量",
  power: "功率",
  flow: "流量",
  volume_flow: "流量",
  flow_temperature: "供水温度",
  return_temperature: "回水温度",
  temperature_difference: "温差",
  "supply temperature": "供水温度",
  "return temperature": "回水温度",
  "operating hours": "运行时间",
  operating_time: "运行时间",
  on_time: "工作时间",
  date: "日期",
  date_time: "日期时间",
  fabrication_number: "出厂编号",
  error_flags: "故障标志",
  "heat meter": "热量表",
  "cooling meter": "冷量表",
  "heat and cooling meter": "冷热量表",
  "water meter": "水表",
  heat_outlet: "热量（出口）",
  heat_inlet: "热量（入口）",
  heat_cooling: "冷热量",
  water: "水",
  warm_water: "温水",
  hot_water: "热水",
  cold_water: "冷水",
  // how it is written
  instantaneous: "瞬时值",
  maximum: "最大值",
  minimum: "最小值",
  error: "故障时的值",
  "BCD low byte first": "BCD，低字节在前",
  "BCD high byte first": "BCD，高字节在前",
  "coded as the profile says": "按型号配置编码",
  "8 bit integer": "8 位整数",
  "16 bit integer": "16 位整数",
  "24 bit integer": "24 位整数",
  "32 bit integer": "32 位整数",
  "48 bit integer": "48 位整数",
  "64 bit integer": "64 位整数",
  "32 bit real": "32 位浮点数",
  "variable length": "变长",
  "variable data, long header": "变长数据，长报头",
  "variable data, short header": "变长数据，短报头",
  "variable data, no header": "变长数据，无报头",
  main: "主表",
  alternate: "备用表",
  // what is asked
  "data from the meter": "热表的数据",
  "data for the meter": "发给热表的数据",
  "request for data": "请求数据",
  "link reset": "链路复位",
  "read holding registers": "读保持寄存器",
  "read input registers": "读输入寄存器",
  "write a register": "写寄存器",
  "write registers": "写多个寄存器",
};

/** What a quality flag says of its meter. */
export const FLAGS: Readonly<Record<string, string>> = {
  "meter-error": "热表报告故障",
  "low-battery": "电池电量低",
  "clock-off": "时钟不准",
  "invalid-value": "热表标记某个值无效",
  "out-of-range": "某个值大得不合理",
  incomplete: "应答的内容没有全部读取",
  "unread-register": "应答中有累计值未被保存",
  implausible: "数值超出此类热表的量程",
  "index-back": "累计值比以前小",
  jump: "累计值增长过快",
  "unit-changed": "累计值的单位变了",
  "meter-changed": "应答的是另一块表",
};

/** What a user may do: "viewer for everything", "operator for station=S1". */
const RIGHTS = /^(viewer|operator|engineer|admin) for (.+)$/;

/** A word alone, or at the beginning: "energy 12 kWh", "energy, 10^3 Wh". */
export function term(value: string): string {
  const [, role, area] = RIGHTS.exec(value) ?? [];
  if (role) return area === "everything" ? `${role}，全部区域` : `${role}，区域 ${area}`;
  const first = /^[\w-]+(?=[ ,]|$)/.exec(value)?.[0] ?? "";
  return TERMS[value] ?? (TERMS[first] ? TERMS[first] + value.slice(first.length) : value);
}

/** What an import did: `l1: baud "2400" -> "9600"; l2: new; and 5 more`. */
export const changes = (value: string): string =>
  value
    .replaceAll('" -> "', '" → "')
    .replace(/: new(?=; |$)/g, "：新建")
    .replace(/; and (\d+) more$/, "；另有 $1 项");
