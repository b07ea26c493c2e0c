// The last telegram, byte by byte; of a missed slot, what was heard instead.
import { useState } from "preact/hooks";
import type { Meter, Reading } from "../../api/generated/admin_pb";
import { status } from "../../api/status";
import { exactly } from "../../format/time";
import { Telegram } from "../../parts/Telegram";
import { w } from "./words";

export function LastAnswer({ meter, isRadio, readings }: { meter: Meter; isRadio: boolean; readings: readonly Reading[] }) {
  const [isOpen, setOpen] = useState(false);
  const last = readings.findLast((reading) => reading.raw.length > 0);
  if (!last) return null;
  const node = status.value?.nodes.find((node) => node.id === last.node)?.name ?? "";
  return (
    <details class="sec folded last-answer" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{isRadio ? w.lastTelegram : w.lastAnswer}</summary>
      {isOpen && (
        <div class="stack">
          <p class="small dim">{w.about(exactly(last.readAt), node, meter.spec?.line ?? "", last.raw.length)}</p>
          <Telegram data={last.raw} dialect={meter.spec?.dialect} profile={meter.spec?.profile} />
        </div>
      )}
    </details>
  );
}
