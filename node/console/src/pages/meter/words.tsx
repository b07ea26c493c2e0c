import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  // the answer
  readAt: (at: string) => [`Read at ${at}`, `最近抄读：${at}`],
  silent: (since: string, reason: string) => [`Not read since ${since}: ${reason}.`, `自 ${since} 起缺抄：${reason}。`],
  old: (at: string) => [`The values are from ${at}.`, `显示的是 ${at} 的数值。`],
  off: ["Disabled: not polled", "已停用，不抄读"],
  never: ["No recent readings", "最近几天没有读数"],

  removed: ["This meter was removed. Its readings are kept, and count in bills.", "该热表已删除。其读数仍保留，并计入账单。"],

  // values
  energy: ["Energy", "热量"],
  power: ["Power", "功率"],
  flow: ["Flow", "流量"],
  temperature: ["Temperature", "温度"],
  supplyEnd: ["supply", "供水"],
  returnEnd: ["return", "回水"],
  allocatorUnits: ["Allocator units", "热分配计读数"],
  roomTemperature: ["Room temperature", "室温"],
  roomEnd: ["room", "室温"],
  targetEnd: ["set", "设定"],
  radiatorTemperature: ["Radiator temperature", "散热器温度"],
  humidity: ["Humidity", "相对湿度"],
  valveOpening: ["Valve opening", "阀门开度"],

  // radio
  reception: ["Reception", "无线接收"],
  allHeard: ["All senders", "全部设备"],
  lastHeard: ["Last heard", "最近收到"],
  lastMessage: ["Last message", "最近报文"],
  gateway: ["Gateway", "网关"],
  signal: ["Signal", "信号"],
  notHeard: ["Not heard since the nodes started. Check its address, and whether a gateway is in range.", "节点启动以来未收到该表的报文。请核对地址，并确认附近有网关。"],
  silentNodes: ["A node does not respond: what was heard only there is missing.", "有节点没有响应：仅由其收到的报文未列出。"],
  closeByRadio: ["The valve gets the command after its next message. Heating stops when it has closed.", "阀门在下一次上报后收到指令，关闭后停止供热。"],
  openByRadio: ["The valve gets the command after its next message. Heating starts when it has opened.", "阀门在下一次上报后收到指令，打开后开始供热。"],
  exchangedByRadio: ["The exchange is recorded. Add the new device's key if it has one.", "换表已记录。如新表有密钥，请添加。"],
  lastTelegram: ["Last telegram", "最近一条报文"],

  // charts
  span: ["Time range", "时间范围"],
  day: ["24 hours", "24 小时"],
  week: ["7 days", "7 天"],
  month: ["30 days", "30 天"],
  year: ["1 year", "1 年"],
  fromTo: (from: string, to: string, zone: string) => [`${from} to ${to}, ${zone}`, `${from} 至 ${to}，${zone}`],
  anHour: (unit: string) => [`${unit} per hour`, `${unit}/小时`],
  aDay: (unit: string) => [`${unit} per day`, `${unit}/天`],
  together: (amount: string, hours: number) => [`${amount} in ${hours} h`, `${hours} 小时共 ${amount}`],
  gap: (slots: number, reason: string) => [`${counted(slots, "slot")} missed, ${reason}`, `缺抄 ${number(slots)} 次，${reason}`],
  gapDays: (days: number) => [`${counted(days, "day")} not read`, `${number(days)} 天没有读数`],
  gapShort: (slots: number) => [`${number(slots)} missed`, `缺 ${number(slots)} 次`],
  missedAs: (reason: string) => [`missed: ${reason}`, `缺抄：${reason}`],
  chartLabel: (gaps: number) => [
    `Energy, power, flow and temperatures over time, with ${gaps ? counted(gaps, "gap") : "no gap"}`,
    `热量、功率、流量和温度曲线，${gaps ? `有 ${number(gaps)} 处缺口` : "没有缺口"}`,
  ],
  noCurves: ["The charts could not be loaded. Reload the page.", "图表加载失败，请刷新页面。"],
  nothing: ["No readings in this period.", "该时段没有读数。"],

  // consumption
  byDay: ["Consumption by day", "每日用量"],
  byMonth: ["Consumption by month", "每月用量"],
  dayColumn: ["Day", "日期"],
  monthColumn: ["Month", "月份"],
  used: ["Used", "用量"],
  status: ["Status", "状态"],

  // slots
  slots: ["Slots", "抄读记录"],
  today: ["Today", "今天"],
  onTime: ["on time", "按时"],
  late: ["late", "延迟"],
  filled: ["backfilled", "补抄"],
  missed: ["missed", "缺抄"],

  // the last answer
  lastAnswer: ["Last response", "最近一次应答的报文"],
  about: (at: string, node: string, line: string, bytes: number) => [
    `${at}, ${node}, line ${line}, ${bytes} bytes`,
    `${at}，${node}，线路 ${line}，${bytes} 字节`,
  ],

  // what can be done
  readNow: ["Read now", "立即抄读"],
  reading: ["Reading…", "正在抄读…"],
  closeValve: ["Close valve…", "关阀…"],
  openValve: ["Open valve…", "开阀…"],
  moving: ["Valve is moving…", "阀门动作中…"],
  closeTitle: (meter: string) => [`Close the valve of ${meter}?`, `关闭 ${meter} 的阀门？`],
  openTitle: (meter: string) => [`Open the valve of ${meter}?`, `打开 ${meter} 的阀门？`],
  closeText: (power: string | undefined) => [
    `${power ? `Current heating power is ${power}. ` : ""}Heating stops when the valve has closed, usually within a minute.`,
    `${power ? `当前供热功率 ${power}。` : ""}阀门关闭后停止供热，一般在一分钟内。`,
  ],
  openText: ["Heating starts when the valve has opened, usually within a minute.", "阀门打开后开始供热，一般在一分钟内。"],
  noAnswer: ["This meter is not responding. The command may not reach it.", "该热表目前无应答，指令可能无法送达。"],
  leaveOpen: ["Keep open", "保持打开"],
  leaveClosed: ["Keep closed", "保持关闭"],
  close: ["Close valve", "关闭阀门"],
  open: ["Open valve", "打开阀门"],

  // the valve
  valve: ["Valve", "阀门"],
  isOpen: ["open", "开"],
  isClosed: ["closed", "关"],
  isFaulty: ["fault", "故障"],
  isMoving: (now: string, order: string) => [`${now}, ${order}`, `${now}，${order}`],
  closing: ["closing", "正在关闭"],
  opening: ["opening", "正在打开"],
  setting: ["moving", "正在调节"],
  asSeen: (at: string) => [`Reported at ${at}`, `${at} 热表上报`],
  queued: ["Queued", "已排队"],
  running: (node: string) => [`Running on ${node}`, `${node} 正在执行`],
  runs: ["Running", "执行"],
  readBack: ["Read back from the meter", "回读确认"],
  seen: (state: string) => [`Read back: ${state}`, `回读确认：${state}`],
  ended: (state: string, detail: string) => [`${state}${detail && `: ${detail}`}`, `${state}${detail && `：${detail}`}`],
  mayLeave: (at: string) => [
    `You may leave this page. The command expires at ${at}.`,
    `可以离开此页面。${at} 之后不再执行该指令。`,
  ],
  cancel: ["Cancel", "取消"],

  // commands
  commands: ["Commands", "指令"],
  noCommands: ["No recent commands.", "最近没有向该热表发送指令。"],

  // about
  aboutTitle: ["About this meter", "热表信息"],
  address: ["Address", "地址"],
  identity: ["Serial number", "应答表号"],
  model: ["Model", "型号"],
  byAnswer: ["auto-detected", "按应答识别"],
  line: ["Line", "线路"],
  read: ["Schedule", "抄表计划"],
  by: ["Schedule source", "依据"],
  own: ["its own schedule", "该表自己的计划"],
  byLine: ["its line", "线路的计划"],
  byDefault: ["the default", "默认计划"],
  byPolicy: (name: string) => [`policy ${name}`, `策略 ${name}`],
  next: ["Next reading", "下次抄读"],
  nothingDue: ["nothing is due", "无"],
  clock: ["Meter clock", "热表时钟"],
  doubts: ["Quality flags", "质量标记"],

  // changing it
  edit: ["Edit…", "编辑…"],
  exchange: ["Exchange…", "换表…"],
  exchangeTitle: (meter: string) => [`Exchange the device of ${meter}`, `更换 ${meter} 的表具`],
  exchangeText: ["The meter keeps its name, location and readings. A bill has one row for each device.", "热表的名称、位置和读数不变，账单中新旧表具各占一行。"],
  exchangeAct: ["Exchange", "换表"],
  exchanged: ["The exchange is recorded. Choose Read now to check the new device.", "换表已记录。请点击“立即抄读”检查新表。"],
  newAddress: ["New address", "新地址"],
  newSerial: ["New serial number", "新表号"],
  valuesText: [
    "Enter the heat on both displays, unless the devices are read just before and after the exchange and report their serial numbers.",
    "请填写新旧两表显示的热量。如果换表前后都能抄到读数，且热表会上报表号，可不填。",
  ],
  finalValue: ["Old device, final value", "旧表止数"],
  firstValue: ["New device, first value", "新表起数"],
  unit: ["Unit", "单位"],
  timeIn: (zone: string) => [`Time, ${zone}`, `时间（${zone}）`],
  noSuchTime: (time: string) => [`The plant's clocks never showed ${time}. Choose another time.`, `热网所在时区没有 ${time} 这个时刻，请另选时间。`],
  setAddress: ["Set address…", "改写地址…"],
  addressTitle: (meter: string) => [`Write another address into ${meter}?`, `改写 ${meter} 的表内地址？`],
  addressText: [
    "The device is told its new address. Polling follows once it responds there. To correct only the entry, choose Edit.",
    "新地址将写入表具，确认在新地址应答后按新地址抄读。如只需更正登记的地址，请使用“编辑”。",
  ],
  addressAct: ["Set address", "改写地址"],
  remove: ["Remove…", "删除…"],
  removeTitle: (meter: string) => [`Remove ${meter}?`, `删除 ${meter}？`],
  removeText: [
    "It is no longer polled. Its readings are kept, and count in bills. If another device takes its place, choose Exchange.",
    "删除后不再抄读，已有读数保留并计入账单。如果是更换表具，请使用“换表”。",
  ],
  removeAct: ["Remove meter", "删除热表"],

  // switching it off
  switchOff: ["Disable…", "停用…"],
  switchOn: ["Enable…", "启用…"],
  offTitle: (meter: string) => [`Disable ${meter}?`, `停止抄读 ${meter}？`],
  offText: ["It is not polled until you enable it again. Its readings are kept.", "重新启用前不再抄读，已有读数保留。"],
  offAct: ["Disable", "停止抄读"],
  leaveOn: ["Keep enabled", "继续抄读"],
  onTitle: (meter: string) => [`Enable ${meter}?`, `重新抄读 ${meter}？`],
  onText: ["Polling resumes with its next slot.", "从下一次抄读开始。"],
  onAct: ["Enable", "重新抄读"],
  leaveOff: ["Keep disabled", "保持停用"],
});
