// What runs, and what would happen?
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Commands as Calls, Workbooks } from "../../api/generated/admin_pb";
import { status } from "../../api/status";
import { asked } from "../../browser/address";
import { language } from "../../language/words";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Choice } from "../../parts/Choice";
import { Head } from "../../parts/Head";
import { askedPage } from "../../parts/Pager";
import { useDownload } from "../../parts/useDownload";
import { AskMany } from "./AskMany";
import { recent, since } from "./asked";
import { Earlier } from "./Earlier";
import { EXAMPLE } from "./example";
import { One } from "./One";
import { Running } from "./Running";
import { askedState, StateFilter } from "./StateFilter";
import { ValveRules } from "./ValveRules";
import { w } from "./words";
import "./commands.css";

const EVERY_MS = 30_000;
const DAYS = ["30", "365", "0"] as const;

export function Commands({ name }: { name?: string }) {
  return name ? <One key={name} id={Number(name)} /> : <All />;
}

function All() {
  const days = DAYS.find((days) => days === asked<string>("days", "")) ?? DAYS[0];
  const state = askedState();
  const { download, line } = useDownload();
  const save = () => download("commands", "xlsx", (options) => api.workbooks.commands({ from: since(Number(days)), state, workbookLanguage: language.value }, options));
  // The status comes by itself: whatever moves in it is a reason to ask again.
  const { queued = 0, running = 0, ended = 0 } = status.value?.commands ?? {};
  const found = useAnswer((options) => recent(Number(days), state, options), [days, state, JSON.stringify(askedPage()), queued, running, ended], EVERY_MS);
  return (
    <>
      <Head title={w.title} answer={running + queued ? w.busy(running, queued) : w.quiet} acts={[Calls.method.submitBatch]} />
      {found.value?.running.map((asked) => (
        <Running key={asked.id} asked={asked} onChanged={found.again} />
      ))}
      <AskMany />
      <section class="sec">
        <div class="between">
          <h2 class="h2">{w.earlier}</h2>
          <div class="row wrap">
            {line}
            <StateFilter />
            <Choice name="days" label={w.span} chosen={days} among={[["30", w.days(30)], ["365", w.year], ["0", w.ever]]} />
            <Act call={Workbooks.method.commands} onClick={save}>
              {w.download}
            </Act>
          </div>
        </div>
        <Answered of={found} example={EXAMPLE}>
          {(all) => <Earlier {...all} />}
        </Answered>
      </section>
      <ValveRules />
    </>
  );
}
