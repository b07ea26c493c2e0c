// Whose heat a meter counts.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import type { Meter } from "../../api/generated/admin_pb";
import type { Tenancy } from "../../api/generated/billing_pb";
import { plantZone } from "../../api/plant";
import { now } from "../../api/status";
import { dayOf } from "../../format/days";
import { decimal } from "../../format/number";
import type { Fact } from "../../parts/Facts";
import { LEVELS, placeText, placesAround } from "../../parts/placeNames";
import { w } from "./words";

/** Today's entry for exactly the meter's place. There is none without a database, which is no reason to fail the page. */
export function useTenancy({ labels }: Meter): Tenancy | undefined {
  const selector = placesAround(labels).at(-1)?.selector;
  const found = useAnswer(async (options) => (selector ? (await api.billing.listHouseholds({ selector }, options)).households : []), [selector]);
  const household = found.value?.find(({ place }) => LEVELS.every((level) => (place[level] ?? "") === (labels[level] ?? "")));
  const today = dayOf(now(), plantZone.value);
  return household?.tenancies.find(({ from, to }) => from <= today && (!to || today < to));
}

/** "Wang Fang, account 10401, 86.5 m²" */
export function tenancyText({ name, account, area }: Tenancy): string {
  return [name, account ? w.account(account) : !name && w.vacant, area && `${decimal(area)} m²`].filter(Boolean).join(" · ");
}

/** For a dialog: who is affected. */
export const homeFacts = ({ labels }: Meter, tenancy?: Tenancy): (Fact | undefined)[] => [
  [w.location, placeText(labels) || w.nowhere],
  tenancy && [w.household, tenancyText(tenancy)],
];
