// How far the scan is, and what the cluster advises.
import { adviceText } from "../../codes/advice";
import type { Scan } from "./useScan";
import { w } from "./words";

interface Props {
  scan: Scan;
  isWanted: boolean;
  found: number;
  onStop: () => void;
}

export function ScanState({ scan: { report, failure }, isWanted, found, onStop }: Props) {
  const advice = report?.advice ?? [];
  // The last report of a line that is down says what the error says, and what to try.
  const isExplained = advice.length > 0 && report?.probes === 0;
  return (
    <>
      {isWanted && !failure && !report?.over ? (
        <div class="row ask">
          <i class="spin" />
          <span class="small">{report?.waiting || w.scanning(report?.probes ?? 0, report?.left ?? 0)}</span>
          <button type="button" class="btn bare" onClick={onStop}>
            {w.stop}
          </button>
        </div>
      ) : (
        report?.over && <p class="small dim ask">{(report.complete ? w.over : w.cutShort)(found)}</p>
      )}
      <div role="status">
        {advice.map((advice) => (
          <p key={advice.code} class={`note said ask ${failure ? "miss" : "late"}`}>
            {adviceText(advice)}
          </p>
        ))}
        {failure && !isExplained && (
          <p class="note miss said ask" role="alert">
            {failure.text}
          </p>
        )}
      </div>
    </>
  );
}
