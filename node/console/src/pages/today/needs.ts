// What waits for a person: in the plant, and in billing.
import type { DescMethod } from "@bufbuild/protobuf";
import { api } from "../../api/client";
import { Alarms, Commands, Meters, type StatusReply } from "../../api/generated/admin_pb";
import { Billing, type Run } from "../../api/generated/billing_pb";
import { Delivery, type MailingSummary } from "../../api/generated/delivery_pb";
import { Heat } from "../../api/generated/heat_pb";
import { at } from "../../browser/places";
import { actionName } from "../../codes/actions";
import { isOfFindings } from "../../codes/alarms";
import { monthText } from "../../format/calendar";
import { now, plantZone } from "../../format/clock";
import { type Days, lastMonth, period } from "../../format/days";
import { isUntaken } from "../../parts/heat/FindingTable";
import type { Kind } from "../../parts/Mark";
import { stakeText } from "../../parts/stake";
import { w } from "./needWords";

type Options = { signal: AbortSignal };

/** Its texts are functions, so that they follow the language. */
export interface Need {
  mark: Kind;
  text: () => string;
  href: string;
  /** What to do there, for those who may make the call. */
  act: () => string;
  call: DescMethod;
}

/** Of findings and of alarms. If there are more, a count says "at least". */
const LOOKED_AT = 200;
const MONTH_MS = 31 * 86_400_000;

export function unread({ reading }: StatusReply): Need[] {
  const silent = reading?.allSilent ?? 0;
  return silent ? [{ mark: "miss", text: () => w.unread(silent), href: at.missing(), act: () => w.toCauses, call: Commands.method.submitBatch }] : [];
}

export async function unplaced(options: Options): Promise<Need[]> {
  const meters = (await api.meters.listPlaces({}, options)).unplaced;
  const href = at.meters({ without: "place" });
  return meters ? [{ mark: "fill", text: () => w.unplaced(meters), href, act: () => w.toUnplaced, call: Meters.method.import }] : [];
}

export async function alarms(options: Options): Promise<Need[]> {
  const { alarms, nextBefore } = await api.alarms.list({ state: "open", limit: LOOKED_AT }, options);
  const open = alarms.filter((alarm) => !isOfFindings(alarm) && !alarm.acknowledgedAt);
  const mark = open.some(({ severity }) => severity === "critical") ? "miss" : "late";
  const text = () => atLeast(w.alarms(open.length), nextBefore > 0);
  return open.length > 0 ? [{ mark, text, href: at.alarms(), act: () => w.acknowledge, call: Alarms.method.acknowledge }] : [];
}

export async function approvals(options: Options): Promise<Need[]> {
  const { submissions, total } = await api.commands.listSubmissions({ awaitingApproval: true, limit: 1 }, options);
  const { batch, meter } = submissions[0] ?? {};
  if (!batch) return [];
  const need = { mark: "late", act: () => w.review, call: Commands.method.controlBatch } as const;
  if (total > 1) return [{ ...need, text: () => w.approvals(total), href: at.commands() }];
  const text = () => w.approval(actionName(batch.action), meter || w.meters(batch.states.queued ?? 0), batch.askedBy);
  return [{ ...need, text, href: `${at.commands()}/${batch.id}` }];
}

export async function findings(options: Options): Promise<Need[]> {
  const { findings, total } = await api.heat.listFindings({ limit: LOOKED_AT }, options);
  const untaken = findings.filter(isUntaken).length;
  const isCut = total > findings.length;
  if (untaken === 0 && !isCut) return [];
  const text = () => (untaken ? atLeast(w.findings(untaken), isCut) : w.openFindings(total));
  return [{ mark: "late", text, href: at.findings(), act: () => w.toFindings, call: Heat.method.acknowledgeFinding }];
}

const atLeast = (text: string, isCut: boolean): string => (isCut ? w.atLeast(text) : text);

async function ofDraft(run: Run, options: Options): Promise<Need> {
  const { held = 0, problems = 0 } = run.totals ?? {};
  const href = at.run(run.id);
  const toReview = { mark: "late", href, act: () => w.review, call: Billing.method.settleRow } as const;
  if (held + problems > 0) return { ...toReview, text: () => w.toReview(run.id, period(run), held, problems) };
  const { refusal } = await api.billing.checkRun({ run: run.id, billAgain: true }, options);
  if (refusal) return { ...toReview, text: () => w.refused(run.id, period(run)) };
  return { mark: "fill", text: () => w.ready(run.id, period(run)), href, act: () => w.issue, call: Billing.method.issueRun };
}

function ofOutdated({ id, outdated, ...days }: Run): Need[] {
  if (!outdated) return [];
  const text = () => w.outdated(id, period(days), stakeText(outdated));
  return [{ mark: outdated.needsCorrection ? "late" : "fill", text, href: at.run(id), act: () => w.review, call: Billing.method.draftRun }];
}

export const outdatedRuns = async (options: Options): Promise<Need[]> => (await api.billing.listOutdatedRuns({}, options)).runs.flatMap(ofOutdated);

/** A plant whose newest run is longer than a month does not bill by the month. */
export function isUndrafted(runs: readonly Pick<Run, "from" | "to" | "state">[], month: Days): boolean {
  const newest = runs.filter(({ state }) => state !== "discarded").toSorted((a, b) => b.to.localeCompare(a.to))[0];
  return !newest || (newest.to <= month.last && Date.parse(newest.to) - Date.parse(newest.from) <= MONTH_MS);
}

function ofMailing({ mailing, counts: { waiting = 0, refused = 0 }, ...days }: MailingSummary): Need[] {
  const text = () => w.mail(period(days), waiting, refused);
  return waiting + refused > 0
    ? [{ mark: refused ? "late" : "fill", text, href: at.mailing(mailing), act: () => w.toMail, call: Delivery.method.sendMailing }]
    : [];
}

/** A plant without runs and households is not told to begin billing, unless a clerk looks. */
export async function billing(isClerk: boolean, options: Options): Promise<Need[]> {
  const [{ runs }, { mailings }, entered] = await Promise.all([
    api.billing.listRuns({}, options),
    api.delivery.getOutbox({}, options),
    api.billing.listHouseholds({ limit: 1 }, options),
  ]);
  if (!isClerk && runs.length + entered.total === 0) return [];
  const month = lastMonth(now(), plantZone.value);
  const needs: Need[] = [];
  // One after the other: a node runs only a few calls of billing at once.
  for (const run of runs.filter(({ state }) => state === "draft")) needs.push(await ofDraft(run, options));
  if (isUndrafted(runs, month)) {
    needs.push({
      mark: "fill",
      text: () => w.undrafted(monthText(month.first.slice(0, -3))),
      href: at.billing(),
      act: () => w.draft,
      call: Billing.method.draftRun,
    });
  }
  needs.push(...mailings.flatMap(ofMailing));
  const lacking = await api.billing.listHouseholds({ only: "not-entered", limit: 1 }, options);
  if (lacking.total > 0) {
    const href = `${at.billing("households")}&only=not-entered`;
    needs.push({ mark: "late", text: () => w.notEntered(lacking.total), href, act: () => w.enter, call: Billing.method.setHousehold });
  }
  return needs;
}
