// The words of bills: counters, units, the status of an amount and its remarks.
import type { BillRemark, BillRow } from "../api/generated/admin_pb";
import { type Translated, said } from "../language/words";
import { FINDING_LABELS, REMARKS } from "./generated/catalogue";
import { COUNTER_NAMES, STATUSES, UNIT_NAMES } from "./generated/words";
import { say } from "./say";
import type { Parameters } from "./table";

/** A word of a later release stays as it is. */
export const named =
  (names: Readonly<Record<string, Translated<string>>>) =>
  (word: string): string =>
    names[word] ? said(names[word]) : word;

export const COUNTERS = ["energy", "cooling_energy", "volume", "allocator_units", "open_time"] as const;

export const counterName = named(COUNTER_NAMES);

export const partName = named({
  joint: ["Heating and hot water", "供暖和热水", "Heizung und Warmwasser"],
  heating: ["Heating", "供暖", "Heizung"],
  "hot-water": ["Hot water", "热水", "Warmwasser"],
});

/** What a cost is shared by. */
export const sharedByName = named({
  "": ["By use and area", "按用量和面积", "Nach Verbrauch und Fläche"],
  home: ["Per home", "按户", "Je Nutzeinheit"],
  device: ["Per device", "按设备", "Je Gerät"],
});

/** Of a statement or of many rows, where the cluster counts checked ones as manual. */
export const statusName = named(STATUSES);

/** A row that a person has accepted or settled is checked: nobody need have entered a reading. */
export function rowStatusName({ status, remarks }: Pick<BillRow, "status" | "remarks">): string {
  if (status !== "manual") return statusName(status);
  return said(remarks.some(({ code }) => code === "settled") ? ["checked", "已核定", "geprüft"] : ["manual", "人工", "manuell"]);
}

export const unitName = named({ ...UNIT_NAMES, homes: ["homes", "户", "Nutzeinh."], devices: ["devices", "台", "Ger."] });

const SINGULARS: Readonly<Record<string, string>> = { homes: "home", devices: "device" };

/** Returns the name of a unit as it follows `quantity`. */
export function unitNameAfter(quantity: string, unit: string): string {
  const name = unitName(unit);
  return Number(quantity) === 1 ? (SINGULARS[name] ?? name) : name;
}

/** Returns the kWh of a statement; empty where costs are shared without a main meter, so that nothing has counted them. */
export const knownHeat = ({ heatKwh, sharing }: { heatKwh: string; sharing?: { heatKwh: string } }): string =>
  sharing && !sharing.heatKwh && Number(heatKwh) === 0 ? "" : heatKwh;

const UNITS: Readonly<Record<string, readonly string[]>> = { volume: ["m3", "L"], allocator_units: ["units"], open_time: ["h"] };

/** In which a value of the counter can be given, with their names. The cluster takes the first where none is named. */
export const unitsOf = (counter: string): [string, string][] =>
  (UNITS[counter] ?? ["kWh", "MWh", "GJ", "MJ", "Gcal", "Wh"]).map((unit) => [unit, unitName(unit)]);

export function remarkText({ code, parameters, text }: Pick<BillRemark, "code" | "parameters" | "text">): string {
  const finding = code === "finding-open" && FINDING_LABELS[parameters.kind ?? ""];
  const quoted: Parameters = finding ? { kind: said([`“${finding.name[0]}”`, `“${finding.name[1]}”`, `„${finding.name[2]}“`]) } : {};
  return say(REMARKS, { code, parameters: { ...parameters, ...quoted } }) ?? text;
}

export const remarksText = (remarks: readonly BillRemark[]): string => remarks.map(remarkText).join(said(["; ", "；", "; "]));

/** Without the remark that only repeats the status. */
export const reasons = (remarks: readonly BillRemark[]): BillRemark[] => remarks.filter(({ code }) => code !== "held");

export const reasonsText = (remarks: readonly BillRemark[]): string => remarksText(reasons(remarks));
