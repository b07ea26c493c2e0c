// The figures of heat: their names, units and decimals, and the share of each that is estimated. The cluster calculates them.
import type { HeatFigures } from "../../api/generated/heat_pb";
import { number } from "../../format/number";
import { type Translated, said } from "../../language/words";

export interface Figure {
  /** Its name in the address. */
  key: string;
  name: Translated<string>;
  /** Empty: the unit of energy. */
  unit: string;
  value: (figures: HeatFigures) => number | undefined;
  /** From 0 to 1. Absent for temperatures, which are never estimated. */
  estimated?: (figures: HeatFigures) => number;
  /** A small value is the one that needs a look. */
  isLowBad?: boolean;
}

const ofEnergy = (figures: HeatFigures) => figures.estimatedShare;
const ofVolume = (figures: HeatFigures) => figures.estimatedVolumeShare;

export const ENERGY: Figure = { key: "energy", name: ["Energy", "热量", "Energie"], unit: "", value: (figures) => figures.energy, estimated: ofEnergy };

export const FIGURES: readonly Figure[] = [
  ENERGY,
  { key: "power", name: ["Mean power", "平均功率", "Mittlere Leistung"], unit: "kW", value: (figures) => figures.powerKw, estimated: ofEnergy },
  { key: "area", name: ["Per floor area", "单位面积耗热", "Je Wohnfläche"], unit: "kWh/m²", value: (figures) => figures.kwhPerM2, estimated: ofEnergy },
  { key: "volume", name: ["Volume", "水量", "Volumen"], unit: "m³", value: (figures) => figures.volumeM3, estimated: ofVolume },
  { key: "supply", name: ["Supply", "供水温度", "Vorlauf"], unit: "°C", value: (figures) => figures.supplyCelsius },
  { key: "return", name: ["Return", "回水温度", "Rücklauf"], unit: "°C", value: (figures) => figures.returnCelsius },
  {
    key: "cooling",
    name: ["ΔT", "供回水温差", "Spreizung"],
    unit: "K",
    value: (figures) => figures.coolingKelvin,
    estimated: (figures) => Math.max(ofEnergy(figures), ofVolume(figures)),
    isLowBad: true,
  },
];

/** It exists only where there are room sensors. */
export const ROOM: Figure = {
  key: "room",
  name: ["Room temperature", "室温", "Raumtemperatur"],
  unit: "°C",
  value: (figures) => figures.rooms?.meanCelsius,
  isLowBad: true,
};

export const figureName = (figure: Figure): string => said(figure.name);
export const valueIn = (figures: HeatFigures | undefined, figure: Figure): number | undefined => figures && figure.value(figures);

const DECIMALS_MAX = 4;

/** The decimals that show three digits of the largest of these values; of temperatures always one. */
export function decimalsFor(unit: string, values: readonly (number | undefined)[]): number {
  // Without a unit it is a count.
  if (unit === "") return 0;
  if (unit === "°C" || unit === "K") return 1;
  const most = values.reduce((most: number, value) => Math.max(most, Math.abs(value ?? 0)), 0);
  return most === 0 ? 0 : Math.min(DECIMALS_MAX, Math.max(0, 2 - Math.floor(Math.log10(most))));
}

/** Without a minus before what is rounded to 0. */
export const shown = (value: number | undefined, decimals: number): string =>
  value === undefined ? "–" : number(Number(value.toFixed(decimals)) || 0, decimals);

/** `12.4 MWh` */
export const amount = (value: number, unit: string): string => `${shown(value, decimalsFor(unit, [value]))} ${unit}`;

/** `3 %`. Neither 0 nor 100 unless it is exactly that. */
export function shareText(share: number): string {
  if (share > 0 && share < 0.01) return "< 1 %";
  return `${share < 1 ? Math.min(99, Math.round(100 * share)) : 100} %`;
}

/** `+12 %` of 0.12 */
export function changeText(change: number): string {
  const percent = Math.round(100 * change);
  return `${percent > 0 ? "+" : percent < 0 ? "−" : ""}${number(Math.abs(percent))} %`;
}
