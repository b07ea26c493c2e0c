import { isStale, status } from "../api/status";
import { now } from "../format/clock";
import { atSecond } from "../format/time";
import { words } from "../language/words";
import { AlarmDot } from "./AlarmDot";

const w = words({
  follows: ["This page updates automatically", "页面自动跟随集群", "Diese Seite aktualisiert sich selbst"],
  asOf: (time: string) => [`as of ${time}`, `截至 ${time}`, `Stand ${time}`],
  noLeader: ["no leader", "无主节点", "kein Leader"],
});

/** The cluster's time: it moves as long as the page follows. */
export function AsOf() {
  const last = status.value;
  if (!last) return null;
  const time = last.leader === 0 ? w.noLeader : isStale.value ? w.asOf(atSecond(last.at)) : atSecond(now());
  return (
    <span class="asof" title={w.follows}>
      <AlarmDot />
      <span>{time}</span>
    </span>
  );
}
