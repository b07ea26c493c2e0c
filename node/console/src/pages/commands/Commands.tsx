// What runs, and what would happen?
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { Commands as Calls } from "../../api/generated/admin_pb";
import { status } from "../../api/status";
import { Answered } from "../../parts/Answered";
import { Head } from "../../parts/Head";
import { AskMany } from "./AskMany";
import { type Asked, recent } from "./asked";
import { Earlier } from "./Earlier";
import { EXAMPLE } from "./example";
import { One } from "./One";
import { isOpen } from "./outcomes";
import { Running } from "./Running";
import { ValveRules } from "./ValveRules";
import { w } from "./words";
import "./commands.css";

const EVERY_MS = 30_000;

export function Commands({ name }: { name?: string }) {
  return name ? <One key={name} id={Number(name)} /> : <All />;
}

/** Single commands take seconds: they have no section of their own. */
const goesOn = ({ meters, states }: Asked): boolean => meters > 1 && Object.keys(states).some(isOpen);

function All() {
  const [pages, setPages] = useState(1);
  // The status comes by itself: whatever moves in it is a reason to ask again.
  const { queued = 0, running = 0, ended = 0 } = status.value?.commands ?? {};
  const found = useAnswer((options) => recent(pages, options), [pages, queued, running, ended], EVERY_MS);
  return (
    <>
      <Head title={w.title} answer={running + queued ? w.busy(running, queued) : w.quiet} acts={[Calls.method.submitBatch]} />
      {found.value?.asked.filter(goesOn).map((asked) => (
        <Running key={asked.id} asked={asked} onChanged={found.again} />
      ))}
      <AskMany />
      <section class="sec">
        <h2 class="h2">{w.earlier}</h2>
        <Answered of={found} example={EXAMPLE}>
          {({ asked, ...more }) => (
            <Earlier {...more} asked={asked.filter((one) => !goesOn(one))} onOlder={() => setPages(pages + 1)} />
          )}
        </Answered>
      </section>
      <ValveRules />
    </>
  );
}
