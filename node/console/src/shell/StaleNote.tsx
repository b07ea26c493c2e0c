import { isStale, nextTry, silentMs, status, tryNow } from "../api/status";
import { tick } from "../format/clock";
import { atSecond, lasting } from "../format/time";
import { words } from "../language/words";
import { Mark } from "../parts/Mark";

const w = words({
  lost: (since: string) => [`No connection for ${since}.`, `连接已中断 ${since}。`, `Keine Verbindung, Dauer: ${since}.`],
  shown: (at: string) => [`Showing data from ${at}.`, `当前显示的是 ${at} 的数据。`, `Stand der Daten: ${at}.`],
  next: (after: string) => [`Retrying in ${after}.`, `${after}后重试。`, `Nächster Versuch in ${after}.`],
  trying: ["Retrying.", "正在重试。", "Neuer Versuch läuft."],
  now: ["Retry now", "立即重试", "Erneut versuchen"],
});

export function StaleNote() {
  const last = status.value?.at;
  if (!isStale.value || !last) return null;
  const left = nextTry.value - tick.value;
  return (
    <div class="note late" role="status">
      <Mark kind="late" />
      <span>
        <b>{w.lost(lasting(Math.round(silentMs.value / 1000) * 1000))}</b> {w.shown(atSecond(last))}{" "}
        {left > 0 ? w.next(lasting(left)) : w.trying}
      </span>
      <button class="btn" onClick={tryNow}>
        {w.now}
      </button>
    </div>
  );
}
