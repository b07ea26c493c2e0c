// The plant's time zone and its unit of heat: the whole console shows times and energy in them, wherever the browser is.
import { computed, effect, signal } from "@preact/signals";
import { plantZone } from "../format/clock";
import { api } from "./client";
import { me, noted } from "./session";
import { status } from "./status";

export const JOULES = { kWh: 3.6e6, MWh: 3.6e9, GJ: 1e9 } as const;
export type EnergyUnit = keyof typeof JOULES;

export const energyUnit = signal<EnergyUnit>("kWh");
/** Whether the cluster was asked. Until then a page would show the times of UTC. */
export const isPlantKnown = signal(false);

/** Somebody else may change them. */
const EVERY_MS = 60_000;
/** Pages wait no longer. */
const ANSWER_MS = 5_000;

export function takeUnit({ unit }: { unit: string }): void {
  if (unit in JOULES) energyUnit.value = unit as EnergyUnit;
}

async function ask(): Promise<void> {
  // The unit is in the database, for which no page waits. Every figure stands with its unit anyway.
  api.heat.getHeatSettings({}).then(takeUnit, noted);
  await api.plant.getCalendar({}, { timeoutMs: ANSWER_MS }).then((calendar) => (plantZone.value = calendar.zone || "UTC"), noted);
  isPlantKnown.value = true;
}

export function followPlant(): void {
  const leader = computed(() => status.value?.leader);
  effect(() => {
    // A question that failed without a leader is asked again as soon as there is one.
    if (!me.value || leader.value === 0) return;
    void ask();
    const timer = setInterval(() => document.hidden || ask(), EVERY_MS);
    return () => clearInterval(timer);
  });
}
