import type { Meter, Reading, UpcomingReply } from "../../api/generated/admin_pb";
import type { Tenancy } from "../../api/generated/billing_pb";
import { isReadByHand } from "../../api/sources";
import { status } from "../../api/status";
import { at } from "../../browser/places";
import { doubtName } from "../../codes/doubts";
import { scheduleText } from "../../codes/schedules";
import { dayText, momentText } from "../../format/calendar";
import { decimal } from "../../format/number";
import { when } from "../../format/time";
import { type Fact, Facts } from "../../parts/Facts";
import { Changes } from "./Changes";
import { homeFacts } from "../../parts/household";
import { w } from "./words";

interface Props {
  meter: Meter;
  isRadio: boolean;
  tenancy?: Tenancy;
  readings: readonly Reading[];
  next?: UpcomingReply;
  onChange: () => void;
}

export function About({ meter, isRadio, tenancy, readings, next, onChange }: Props) {
  const { spec } = meter;
  const last = readings.findLast((reading) => !reading.missed);
  const node = status.value?.nodes.find((node) => node.id === meter.node)?.name;
  const slot = next?.slots[0];
  const schedule: (Fact | undefined)[] = [
    [w.read, scheduleText(meter.schedule)],
    [w.by, rule(meter.scheduleBy)],
    next && [w.next, slot ? when(slot.begin) : w.nothingDue],
  ];
  return (
    <div class="panel">
      <h2 class="h2">{w.aboutTitle}</h2>
      <Facts
        of={[
          [w.address, <span class="mono">{`${spec?.dialect} ${spec?.address}`}</span>],
          last?.identity && last.identity !== spec?.address
            ? [w.identity, <span class="mono">{last.identity}</span>]
            : undefined,
          [w.model, spec?.profile || w.byAnswer],
          meter.labels.rating_factor ? [w.ratingFactor, decimal(meter.labels.rating_factor)] : undefined,
          meter.labels.calibration_due ? [w.calibration, dayText(meter.labels.calibration_due)] : undefined,
          [w.line, <Line name={spec?.line ?? ""} node={node} />],
          ...(isReadByHand(meter.labels) ? [] : schedule),
          last?.meterTime ? [w.clock, momentText(last.meterTime)] : undefined,
          last?.doubts.length ? [w.doubts, <span class="warn">{last.doubts.map(doubtName).join(", ")}</span>] : undefined,
        ]}
      />
      {spec && <Changes spec={spec} etag={meter.etag} isRadio={isRadio} isByHand={isReadByHand(meter.labels)} facts={homeFacts(meter.labels, tenancy)} onChange={onChange} />}
    </div>
  );
}

function Line({ name, node }: { name: string; node?: string }) {
  return (
    <>
      <a class="link" href={at.line(name)}>
        {name}
      </a>
      {node && `, ${node}`}
    </>
  );
}

/** `meter`, `line`, `default` or `policy winter` */
function rule(by: string): string {
  if (by.startsWith("policy ")) return w.byPolicy(by.slice("policy ".length));
  return { meter: w.own, line: w.byLine, default: w.byDefault }[by] ?? by;
}
