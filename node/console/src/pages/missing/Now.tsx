// The meters whose last reading did not come: causes at the left, the meters of one of them beside it.
import type { Silence, StatusReply } from "../../api/generated/admin_pb";
import { readMeters } from "../../api/readMeters";
import { asked as said, changed } from "../../browser/address";
import { at } from "../../browser/places";
import { causeTitle } from "../../codes/causes";
import { capital } from "../../codes/problems";
import { number } from "../../format/number";
import { Blank } from "../../parts/Blank";
import { Cause } from "./Cause";
import { KINDS, type Kind, asked, keyOf, kindOf } from "./kinds";
import { w } from "./words";

export function Now({ status }: { status: StatusReply }) {
  const causes = status.reading?.allCauses ?? [];
  if (causes.length === 0) return <Nothing status={status} />;
  const name = said("cause", "");
  const kinds = KINDS.map((kind) => ({ kind, causes: causes.filter((cause) => kindOf(cause) === kind) }));
  const shown = name ? asked(causes, name) : kinds.flatMap(({ causes }) => causes)[0];
  return (
    <div class={`pane live missing ${name ? "pick" : ""}`}>
      <nav class="side" aria-label={w.causes} data-list>
        {kinds.map(({ kind, causes }) => (
          <OfKind key={kind} kind={kind} causes={causes} shown={shown} />
        ))}
      </nav>
      <section>
        <a class="back link small" href={changed({ cause: undefined, meter: undefined })}>
          {w.all}
        </a>
        {shown ? <Cause key={keyOf(shown)} cause={shown} /> : <Over />}
      </section>
    </div>
  );
}

function OfKind({ kind, causes, shown }: { kind: Kind; causes: Silence[]; shown?: Silence }) {
  if (kind === "others" && causes.length === 0) return null;
  const meters = causes.reduce((sum, cause) => sum + cause.meters, 0);
  return (
    <>
      <div class="h">
        <span>{w[kind]}</span>
        <span class="n">{causes.length === 0 ? w.noneOf : causes.length > 1 ? number(meters) : ""}</span>
      </div>
      {causes.map((cause) => (
        <a
          key={keyOf(cause)}
          href={changed({ cause: keyOf(cause), meter: undefined })}
          aria-current={cause === shown ? "true" : undefined}
        >
          <span class="t">{causeTitle(cause, capital(`${cause.subject}: ${cause.why}`))}</span>
          <b class="n">{number(cause.meters)}</b>
        </a>
      ))}
    </>
  );
}

function Over() {
  return (
    <>
      <h2 class="cause-name">{w.over}</h2>
      <p class="sub">{w.overText}</p>
    </>
  );
}

function NoMeters() {
  const next = (
    <a class="btn main" href={at.import("meters")}>
      {w.import}
    </a>
  );
  return (
    <Blank title={w.noneTitle} next={next}>
      {w.noneText}
    </Blank>
  );
}

/** Good news, if it is known to be true. */
function Nothing({ status }: { status: StatusReply }) {
  if (status.meters === 0) return <NoMeters />;
  const read = readMeters(status);
  if (read === 0 || !status.reading) return <Blank title={w.unknownTitle}>{w.unknownYet}</Blank>;
  const next = (
    <a class="btn" href={changed({ span: "week", cause: undefined, meter: undefined })}>
      {w.goodNext}
    </a>
  );
  return (
    <Blank title={w.goodTitle} next={next}>
      {read === undefined ? w.goodArea : w.good(read)}
    </Blank>
  );
}
