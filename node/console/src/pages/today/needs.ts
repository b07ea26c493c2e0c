// The words and the link of each thing that waits for a person. The cluster decides what does.
import type { DescMethod } from "@bufbuild/protobuf";
import { Alarms, Commands, Meters } from "../../api/generated/admin_pb";
import { Billing, type Run } from "../../api/generated/billing_pb";
import { Delivery, type MailingSummary } from "../../api/generated/delivery_pb";
import { Heat } from "../../api/generated/heat_pb";
import type { Need } from "../../api/generated/needs_pb";
import { at } from "../../browser/places";
import { actionName } from "../../codes/actions";
import { monthText } from "../../format/calendar";
import { period } from "../../format/days";
import { stakeText } from "../../parts/stake";
import { w } from "./needWords";

interface Task {
  text: string;
  href: string;
  /** What to do there, for those who may make the call. */
  act: string;
  call: DescMethod;
}

function ofApprovals({ count, submission }: Need): Task {
  const review = { act: w.review, call: Commands.method.controlBatch };
  const { batch, meter } = submission ?? {};
  if (count > 1 || !batch) return { ...review, text: w.approvals(count), href: at.commands() };
  const text = w.approval(actionName(batch.action), meter || w.meters(batch.states.queued ?? 0), batch.askedBy);
  return { ...review, text, href: `${at.commands()}/${batch.id}` };
}

function ofRun(code: string, run: Run): Task | undefined {
  const { id, totals, outdated } = run;
  const review = { href: at.run(id), act: w.review, call: Billing.method.settleRow };
  switch (code) {
    case "draft-to-review":
      return { ...review, text: w.toReview(id, period(run), totals?.held ?? 0, totals?.problems ?? 0) };
    case "draft-refused":
      return { ...review, text: w.refused(id, period(run)) };
    case "draft-ready":
      return { ...review, text: w.ready(id, period(run)), act: w.issue, call: Billing.method.issueRun };
    default:
      return outdated && { ...review, text: w.outdated(id, period(run), stakeText(outdated)), call: Billing.method.draftRun };
  }
}

function ofMailing({ mailing, counts: { waiting = 0, refused = 0 }, ...days }: MailingSummary): Task {
  return { text: w.mail(period(days), waiting, refused), href: at.mailing(mailing), act: w.toMail, call: Delivery.method.sendMailing };
}

/** Returns undefined for a code that this page does not know. */
export function taskOf(need: Need): Task | undefined {
  const { code, count, hasMore, month, run, mailing } = need;
  if (run) return ofRun(code, run);
  if (mailing) return ofMailing(mailing);
  const atLeast = (text: string) => (hasMore ? w.atLeast(text) : text);
  const toFindings = { href: at.findings(), act: w.toFindings, call: Heat.method.acknowledgeFinding };
  switch (code) {
    case "meters-unread":
      return { text: w.unread(count), href: at.missing(), act: w.toCauses, call: Commands.method.submitBatch };
    case "meters-unplaced":
      return { text: w.unplaced(count), href: at.meters({ without: "place" }), act: w.toUnplaced, call: Meters.method.import };
    case "alarms-unacknowledged":
      return { text: atLeast(w.alarms(count)), href: at.alarms(), act: w.acknowledge, call: Alarms.method.acknowledge };
    case "approvals-awaited":
      return ofApprovals(need);
    case "findings-untaken":
      return { ...toFindings, text: atLeast(w.findings(count)) };
    case "findings-open":
      return { ...toFindings, text: w.openFindings(count) };
    case "month-undrafted":
      return { text: w.undrafted(monthText(month)), href: at.billing(), act: w.draft, call: Billing.method.draftRun };
    case "homes-not-entered":
      return { text: w.notEntered(count), href: `${at.billing("households")}&only=not-entered`, act: w.enter, call: Billing.method.setHousehold };
    default:
      return undefined;
  }
}
