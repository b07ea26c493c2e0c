// Who lives at a place today.
import { useAnswer } from "../api/answer";
import { api } from "../api/client";
import type { Household, Tenancy } from "../api/generated/billing_pb";
import { now, plantZone } from "../format/clock";
import { dayOf } from "../format/days";
import { decimal } from "../format/number";
import { words } from "../language/words";
import type { Fact } from "./Facts";
import { LEVELS, placesAround, placeText } from "./placeNames";

type Labels = Readonly<Record<string, string>>;

const w = words({
  location: ["Location", "位置", "Ort"],
  nowhere: ["not given", "未填写", "nicht angegeben"],
  household: ["Household", "住户", "Nutzeinheit"],
  account: (account: string) => [`account ${account}`, `户号 ${account}`, `Konto ${account}`],
  vacant: ["no account", "无户号", "kein Konto"],
});

/** The entry for exactly this place. There is none without a database, which is no reason to fail a page. */
export function useHousehold(labels: Labels): Household | undefined {
  const selector = placesAround(labels).at(-1)?.selector;
  const found = useAnswer(async (options) => (selector ? (await api.billing.listHouseholds({ selector }, options)).households : []), [selector]);
  return found.value?.find(({ place }) => LEVELS.every((level) => (place[level] ?? "") === (labels[level] ?? "")));
}

export function useTenancy(labels: Labels): Tenancy | undefined {
  const today = dayOf(now(), plantZone.value);
  return useHousehold(labels)?.tenancies.find(({ from, to }) => from <= today && (!to || today < to));
}

/** "Wang Fang · account 10401 · 86.5 m²" */
export function tenancyText({ name, account, area }: Tenancy): string {
  return [name, account ? w.account(account) : !name && w.vacant, area && `${decimal(area)}\u00a0m²`].filter(Boolean).join(" · ");
}

/** Who is affected. */
export const homeFacts = (labels: Labels, tenancy?: Tenancy): (Fact | undefined)[] => [
  [w.location, placeText(labels) || w.nowhere],
  tenancy && [w.household, tenancyText(tenancy)],
];
