import type { Act } from "../../api/generated/admin_pb";
import { ACTS, ERRORS, RESULTS } from "../../codes/generated/catalogue";
import { say } from "../../codes/say";
import { when } from "../../format/time";
import { Say } from "../../parts/Mark";
import { Sentence } from "../../parts/Sentence";
import { SortHeading } from "../../parts/SortHeading";
import { w } from "./words";

/** Longer texts are opened by a click: an import names many meters. */
const SHORT = 220;
/** A refusal says the same as the error that its user got. */
const OUTCOMES = { ...ERRORS, ...RESULTS };

export function ActTable({ acts }: { acts: readonly Act[] }) {
  return (
    <div class="scroll live audit-acts">
      <table class="tbl cards acts-table">
        <thead>
          <tr>
            <SortHeading by="at" usual="-at">
              {w.time}
            </SortHeading>
            <SortHeading by="user">{w.user}</SortHeading>
            <SortHeading by="what">{w.what}</SortHeading>
            <SortHeading by="reason">{w.reason}</SortHeading>
            <SortHeading by="result">{w.result}</SortHeading>
          </tr>
        </thead>
        <tbody>
          {acts.map((act) => (
            <ActRow key={act.number} act={act} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function ActRow({ act }: { act: Act }) {
  const result = say(OUTCOMES, { code: act.resultCode, parameters: act.resultParameters }) ?? act.result;
  return (
    <tr>
      <td class="nowrap">
        <time dateTime={new Date(act.at).toISOString()}>{when(act.at)}</time>
      </td>
      <td>
        <span class="med">{act.user || w.somebody}</span>
        <br />
        <span class="tiny faint">{act.address}</span>
      </td>
      <td>
        <Text text={say(ACTS, act) ?? act.what} />
      </td>
      <td>{act.reason}</td>
      <td>
        {act.done ? (
          <span class="dim">{result || w.done}</span>
        ) : (
          <>
            <Say kind="miss">
              <b class="bad">{w.refused(act.times)}</b>
            </Say>
            <br />
            <Sentence text={result} />
          </>
        )}
      </td>
    </tr>
  );
}

function Text({ text }: { text: string }) {
  if (text.length <= SHORT) return <>{text}</>;
  return (
    <details>
      <summary>{text.slice(0, SHORT)} ..</summary>
      {text.slice(SHORT)}
    </details>
  );
}
