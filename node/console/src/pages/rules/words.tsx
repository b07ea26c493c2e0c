import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Alarm rules", "报警规则", "Alarmregeln"],
  count: (n: number) => [counted(n, "rule"), `${number(n)} 条规则`, counted(n, "Regel", "Regeln")],
  none: [
    "There is no rule yet, so no temperature or flow raises an alarm.",
    "还没有规则，温度和流量都不会触发报警。",
    "Es gibt noch keine Regel, also löst keine Temperatur und kein Durchfluss einen Alarm aus.",
  ],
  add: ["Add a rule…", "添加规则…", "Regel hinzufügen…"],
  common: ["Common rules", "常用规则", "Übliche Regeln"],
  commonText: ["Choose one, and fill in your own limit.", "选择一条，并填写您自己的限值。", "Wählen Sie eine, und tragen Sie Ihren Grenzwert ein."],

  // the list
  rule: ["Rule", "规则", "Regel"],
  condition: ["Condition", "条件", "Bedingung"],
  place: ["Location", "位置", "Ort"],
  everywhere: ["Everywhere", "全部位置", "Überall"],
  alarms: ["Open alarms", "未结束的报警", "Offene Alarme"],
  open: (n: number) => [`${number(n)} open`, `${number(n)} 个未结束`, `${number(n)} offen`],
  actions: ["Actions", "操作", "Aktionen"],
  setBy: (name: string, day: string) => [`set by ${name}, ${day}`, `${name} 设置于 ${day}`, `gesetzt von ${name}, ${day}`],
  isBelow: (quantity: string, limit: string) => [`${quantity} below ${limit}`, `${quantity}低于 ${limit}`, `${quantity} unter ${limit}`],
  isAbove: (quantity: string, limit: string) => [`${quantity} above ${limit}`, `${quantity}高于 ${limit}`, `${quantity} über ${limit}`],
  isIn: (point: string, state: string) => [`${point} is “${state}”`, `${point} 为“${state}”`, `${point} ist „${state}“`],
  lasts: (condition: string, time: string) => [`${condition} for ${time}`, `${condition}，持续 ${time}`, `${condition} für ${time}`],
  clears: (value: string) => [`Clears at ${value}`, `恢复值 ${value}`, `Endet bei ${value}`],
  change: ["Change…", "修改…", "Ändern…"],
  remove: ["Remove…", "删除…", "Entfernen…"],
  removeTitle: (name: string) => [`Remove the rule ${name}?`, `删除规则 ${name}？`, `Regel ${name} entfernen?`],
  removeText: [
    "Its open alarms end, and it raises no more.",
    "它未结束的报警将结束，今后也不再报警。",
    "Ihre offenen Alarme enden, und sie löst keine mehr aus.",
  ],
  removeIt: ["Remove rule", "删除规则", "Regel entfernen"],
  cancel: ["Cancel", "取消", "Abbrechen"],

  // the form
  newRule: ["New alarm rule", "新建报警规则", "Neue Alarmregel"],
  changeTitle: (name: string) => [`Change the rule ${name}`, `修改规则 ${name}`, `Regel ${name} ändern`],
  name: ["Name", "名称", "Name"],
  label: ["Only meters with the label", "仅限带此标签的热表", "Nur Zähler mit dem Label"],
  quantity: ["Quantity", "测量值", "Größe"],
  side: ["Alarm if it is", "报警条件", "Alarm, wenn sie liegt"],
  state: ["Alarm in the state", "报警状态", "Alarm im Zustand"],
  below: ["below the limit", "低于限值", "unter dem Grenzwert"],
  above: ["above the limit", "高于限值", "über dem Grenzwert"],
  limit: (unit: string) => (unit ? [`Limit (${unit})`, `限值（${unit}）`, `Grenzwert (${unit})`] : ["Limit", "限值", "Grenzwert"]),
  clearsAt: (unit: string) => (unit ? [`Clears at (${unit})`, `恢复值（${unit}）`, `Endet bei (${unit})`] : ["Clears at", "恢复值", "Endet bei"]),
  clearsHint: ["Empty: at the limit", "留空则等于限值", "Leer: beim Grenzwert"],
  duration: ["For at least", "至少持续", "Mindestens für"],
  timeUnit: ["Unit of time", "时间单位", "Zeiteinheit"],
  h: ["h", "小时", "h"],
  min: ["min", "分钟", "min"],
  s: ["s", "秒", "s"],
  severity: ["Severity", "级别", "Schweregrad"],
  inSeason: ["Only in the heating season", "仅在供暖季", "Nur in der Heizperiode"],
  whileFlowing: ["Only while water flows", "仅在有流量时", "Nur bei Durchfluss"],
  tryIt: ["Try on the last 7 days", "用最近 7 天试算", "An den letzten 7 Tagen testen"],
  save: ["Save rule", "保存规则", "Regel speichern"],

  // the dry run
  wouldRaise: (n: number) => [
    `In the last 7 days, this rule would have raised ${n === 0 ? "no alarm" : counted(n, "alarm")}.`,
    n === 0 ? "最近 7 天，这条规则不会触发报警。" : `最近 7 天，这条规则会触发 ${number(n)} 次报警。`,
    `In den letzten 7 Tagen hätte diese Regel ${n === 0 ? "keinen Alarm" : counted(n, "Alarm", "Alarme")} ausgelöst.`,
  ],
  judged: (selected: number, withValues: number) => [
    `It selects ${counted(selected, "meter")}; ${number(withValues)} sent a value that it can judge.`,
    `它选中 ${number(selected)} 块表，其中 ${number(withValues)} 块有可判断的数值。`,
    `Ausgewählte Zähler: ${number(selected)}, davon mit einem prüfbaren Wert: ${number(withValues)}.`,
  ],
  onlySome: (judged: number) => [
    `Only the first ${number(judged)} were tried: they have too many readings.`,
    `读数太多，只试算了前 ${number(judged)} 块。`,
    `Getestet wurden nur die ersten ${number(judged)}: Es sind zu viele Ablesungen.`,
  ],
  noValues: [
    "Without such values it raises nothing: check the location and the quantity.",
    "没有这样的数值就不会报警：请检查位置和测量值。",
    "Ohne solche Werte löst sie nichts aus: Prüfen Sie Ort und Größe.",
  ],
  replaces: (name: string, condition: string) => [
    `Saving replaces the rule ${name}: ${condition}. Choose another name to keep both.`,
    `保存将替换规则 ${name}：${condition}。如需同时保留，请换一个名称。`,
    `Das Speichern ersetzt die Regel ${name}: ${condition}. Wählen Sie einen anderen Namen, um beide zu behalten.`,
  ],
  stillOpen: ["still open", "尚未结束", "noch offen"],
  more: (n: number) => [`and ${number(n)} earlier`, `另有 ${number(n)} 次更早的报警`, `und ${number(n)} frühere`],
});
