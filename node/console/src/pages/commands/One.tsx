// One request: of a single meter with all that became of it, or of many with the outcome of each.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { type Command, Workbooks } from "../../api/generated/admin_pb";
import { nodeName, status } from "../../api/status";
import { at } from "../../browser/places";
import { actionName, heldStateName, stateName } from "../../codes/actions";
import { atSecond, when } from "../../format/time";
import { language } from "../../language/words";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Head } from "../../parts/Head";
import { CancelCommand, Release } from "../../parts/HeldCommands";
import { Say } from "../../parts/Mark";
import { askedPage, Pager } from "../../parts/Pager";
import { SortHeading } from "../../parts/SortHeading";
import { useDownload } from "../../parts/useDownload";
import { detailText } from "../../parts/Values";
import { type Whole, whole } from "./asked";
import { EXAMPLE_WHOLE } from "./example";
import { outcome } from "./outcomes";
import { Control, Progress, history } from "./Running";
import { w } from "./words";

const EVERY_MS = 10_000;

export function One({ id }: { id: number }) {
  const { queued, running, ended } = status.value?.commands ?? {};
  const found = useAnswer((options) => whole(id, options), [id, JSON.stringify(askedPage()), queued, running, ended], EVERY_MS);
  return (
    <>
      <nav class="crumbs">
        <a href={at.commands()}>{w.all}</a>
        <span>{id}</span>
      </nav>
      <Answered of={found} example={EXAMPLE_WHOLE}>
        {(whole) => <Shown whole={whole} onChanged={found.again} />}
      </Answered>
    </>
  );
}

function Shown({ whole: { asked, commands }, onChanged }: { whole: Whole; onChanged: () => void }) {
  const [only] = commands;
  const { download, line } = useDownload();
  const save = () => download(`commands-${asked.id}`, "xlsx", (options) => api.workbooks.commands({ batch: asked.id, workbookLanguage: language.value }, options));
  const title = `${actionName(asked.action)}${w.comma}${asked.meters > 1 ? w.count(asked.meters) : asked.meter}`;
  const answer = [asked.selector, history(asked)].filter(Boolean).join(" · ");
  if (asked.meters === 1 && only) {
    return (
      <>
        <Head title={title} answer={answer}>
          {only.hold && <Release id={only.id} hold={only.hold} askedBy={only.askedBy} onChanged={onChanged} />}
          {only.state === "queued" && <CancelCommand id={only.id} onChanged={onChanged} />}
          <a class="btn" href={at.meter(asked.meter)}>
            {w.meter}
          </a>
        </Head>
        <Single command={only} />
      </>
    );
  }
  return (
    <>
      <Head title={title} answer={answer}>
        <Control asked={asked} onChanged={onChanged} />
        <Act call={Workbooks.method.commands} onClick={save}>
          {w.download}
        </Act>
      </Head>
      {line}
      <section class="live running">
        <Progress states={asked.states} hold={asked.hold} />
      </section>
      <Each commands={commands} />
      <Pager total={asked.meters} />
    </>
  );
}

function Single({ command }: { command: Command }) {
  return (
    <section class="live steps-of">
      <h2 class="h2">{w.steps}</h2>
      <table class="tbl">
        <tbody>
          {command.history.map(({ at, state, detail, node }, index) => (
            <tr key={index}>
              <td class="num nowrap time">{atSecond(at)}</td>
              <td>
                <Say kind={outcome(state).mark}>{node ? w.byNode(stateName(state), nodeName(node)) : heldStateName(state, command.hold)}</Say>
                {detail && <span class="dim"> {detailText(detail)}</span>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {!command.hold && !command.history.some(({ state }) => outcome(state).rank !== 2 && outcome(state).rank !== 3) && (
        <p class="small dim">
          {w.last} {when(command.deadline)}
        </p>
      )}
    </section>
  );
}

function Each({ commands }: { commands: readonly Command[] }) {
  return (
    <div class="scroll live each">
      <table class="tbl" data-list>
        <thead>
          <tr>
            <SortHeading by="meter">{w.meter}</SortHeading>
            <SortHeading by="result" usual="-result">{w.result}</SortHeading>
            <SortHeading by="ended" class="num">{w.ended}</SortHeading>
          </tr>
        </thead>
        <tbody>
          {commands.map(({ id, meter, state, hold, detail, history }) => (
            <tr key={id} data-href={at.meter(meter)}>
              <td class="nowrap">
                <a class="med" href={at.meter(meter)}>
                  {meter}
                </a>
              </td>
              <td>
                <Say kind={outcome(state).mark}>{heldStateName(state, hold)}</Say> {state !== "queued" && <span class="dim">{detailText(detail)}</span>}
              </td>
              <td class="num nowrap">{outcome(state).mark === "open" && state !== "cancelled" ? "–" : atSecond(history.at(-1)?.at ?? 0)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
