// Common rules, as forms to fill in. None has a limit: that depends on the network.
import type { Translated } from "../../language/words";
import { type Draft, EMPTY, TICKED } from "./draft";

export interface CommonRule {
  title: Translated<string>;
  /** What it finds, and how to choose its limit. */
  about: Translated<string>;
  draft: Draft;
}

export const COMMON: readonly CommonRule[] = [
  {
    title: ["Cold supply", "供水温度低", "Vorlauf zu kalt"],
    about: [
      "A station or a main has failed. Choose a limit below the lowest point of your heating curve.",
      "换热站或干管故障。限值应低于供热曲线的最低点。",
      "Eine Station oder eine Leitung ist ausgefallen. Wählen Sie einen Grenzwert unter dem tiefsten Punkt Ihrer Heizkurve.",
    ],
    draft: { ...EMPTY, name: "cold-supply", severity: "critical", whileFlowing: TICKED },
  },
  {
    title: ["Hot return", "回水温度高", "Rücklauf zu heiß"],
    about: [
      "Water comes back unused, as through an open bypass. Your terms of connection may name the limit.",
      "热水未充分放热就回流，例如旁通阀未关。限值可参照供热合同。",
      "Wasser kommt ungenutzt zurück, etwa durch einen offenen Bypass. Den Grenzwert nennen oft Ihre Anschlussbedingungen.",
    ],
    draft: { ...EMPTY, name: "hot-return", quantity: "return_temp", side: "above", whileFlowing: TICKED },
  },
  {
    title: ["Low ΔT while water flows", "有流量时温差小", "Geringe Spreizung bei Durchfluss"],
    about: [
      "Much water carries little heat. Standing water has no ΔT, and is left out.",
      "大流量、小温差。静止的水没有温差，不计在内。",
      "Viel Wasser trägt wenig Wärme. Stehendes Wasser hat keine Spreizung und zählt nicht.",
    ],
    draft: { ...EMPTY, name: "low-delta-t", quantity: "temp_difference", duration: "2", timeUnit: "h", whileFlowing: TICKED },
  },
  {
    title: ["Low pressure", "压力低", "Druck zu niedrig"],
    about: [
      "The network leaks, or a pump has failed. This needs a controller or a meter with a pressure sensor. A controller's own points are among the quantities.",
      "管网泄漏或水泵故障。需要带压力传感器的控制器或热表。控制器自己的测点也在测量值中。",
      "Das Netz ist undicht, oder eine Pumpe ist ausgefallen. Dafür braucht es einen Regler oder Zähler mit Drucksensor. Die Messpunkte eines Reglers stehen unter den Größen.",
    ],
    draft: { ...EMPTY, name: "low-supply-pressure", quantity: "supply_pressure", duration: "5", severity: "critical" },
  },
  {
    title: ["Cold room in the season", "供暖季室温低", "Kalter Raum in der Heizperiode"],
    about: [
      "A home is colder than you owe it. This needs room sensors, and a heating season under Schedules.",
      "室温低于供热标准。需要室温传感器，并在“抄表计划”中设置供暖季。",
      "Eine Wohnung ist kälter als zugesagt. Dafür braucht es Raumfühler und eine Heizperiode unter „Zeitpläne“.",
    ],
    draft: { ...EMPTY, name: "cold-room", quantity: "room_temp", duration: "3", timeUnit: "h", inSeason: TICKED },
  },
  {
    title: ["Flow in a home that should be shut off", "停供住户有流量", "Durchfluss in einer abgesperrten Wohnung"],
    about: [
      "A valve leaks, or somebody has opened it. First give the meters of such homes a label, such as supply=stopped.",
      "阀门内漏或被私自打开。请先给这些住户的热表加上标签，如 supply=stopped。",
      "Ein Ventil ist undicht oder wurde geöffnet. Geben Sie den Zählern solcher Wohnungen zuerst ein Label, etwa supply=stopped.",
    ],
    draft: { ...EMPTY, name: "flow-when-stopped", label: "supply=stopped", quantity: "flow", side: "above", duration: "1", timeUnit: "h" },
  },
];
