import { words } from "../../language/words";

export const w = words({
  points: ["Points; choose one for its chart", "测点，选择一个查看曲线", "Messpunkte; wählen Sie einen für seine Kurve"],
  withoutValue: (names: string) => [`No sensor or no value: ${names}`, `无传感器或无数值：${names}`, `Kein Fühler oder kein Wert: ${names}`],
  chart: (name: string) => [`${name} over time`, `${name} 的曲线`, `Verlauf von ${name}`],
  controller: ["Controller", "控制器", "Regler"],
  readAt: (time: string) => [`read ${time}`, `抄读于 ${time}`, `abgelesen ${time}`],
  stale: (time: string) => [`Silent: these values are from ${time}`, `无应答：以下数值来自 ${time}`, `Keine Antwort: Diese Werte sind von ${time}`],
  never: ["It has not been read yet.", "尚未抄读。", "Er wurde noch nicht abgelesen."],
});
