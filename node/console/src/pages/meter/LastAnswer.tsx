// The last telegram, byte by byte; of a missed slot, what was heard instead.
import type { Meter, Reading } from "../../api/generated/admin_pb";
import { status } from "../../api/status";
import { exactly } from "../../format/time";
import { Telegram } from "../../parts/Telegram";
import { w } from "./words";

export function LastAnswer({ meter, isRadio, readings }: { meter: Meter; isRadio: boolean; readings: readonly Reading[] }) {
  const last = readings.findLast((reading) => reading.raw.length > 0);
  if (!last) return null;
  const node = status.value?.nodes.find((node) => node.id === last.node)?.name ?? "";
  return (
    <div class="sec">
      <div class="between">
        <h2 class="h2">{isRadio ? w.lastTelegram : w.lastAnswer}</h2>
        <span class="small dim wide">{w.about(exactly(last.readAt), node, meter.spec?.line ?? "", last.raw.length)}</span>
      </div>
      <Telegram data={last.raw} dialect={meter.spec?.dialect} profile={meter.spec?.profile} />
    </div>
  );
}
