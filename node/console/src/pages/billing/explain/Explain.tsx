// Where an amount comes from: the charges of its statement, the share of a building's meter, the rows, the readings, the telegrams.
import "../billing.css";
import { current, useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import type { Explanation, MeterExplanation, Run } from "../../../api/generated/billing_pb";
import { asked, query } from "../../../browser/address";
import { at } from "../../../browser/places";
import { period } from "../../../format/days";
import { Answered } from "../../../parts/Answered";
import { Head } from "../../../parts/Head";
import { EXPLANATION } from "../example";
import { stateName, w as billing } from "../words";
import { useChanges } from "./changes";
import { MeterPanel } from "./MeterPanel";
import { StatementPanel } from "./StatementPanel";
import { w } from "./words";

/** With more meters, each shows its amounts, and its readings on demand. */
const UNFOLDED_MAX = 2;

export function Explain() {
  return <Explained key={query()} />;
}

function Explained() {
  const text = (name: string) => asked<string>(name, "");
  const id = /^\d{1,15}$/.test(text("run")) ? Number(text("run")) : 0;
  const request = {
    run: id,
    meter: text("meter"),
    statement: text("statement"),
    from: text("from"),
    to: text("to"),
    counter: text("counter"),
    unit: text("unit"),
  };
  const answer = useAnswer(async (options): Promise<{ run?: Run; explanation: Explanation }> => {
    const [run, explanation] = await Promise.all([id ? api.billing.getRun({ run: id }, options) : undefined, api.billing.explainAmount(request, options)]);
    return { run, explanation };
  }, []);
  const run = answer.value?.run;
  const changes = useChanges(run, answer.again);
  return (
    <>
      <nav class="crumbs" aria-label={billing.title}>
        <a href={at.billing()}>{billing.title}</a>
        {id > 0 && <a href={at.run(id)}>{billing.runName(id)}</a>}
      </nav>
      <Head title={w.title} answer={id ? run && `${billing.runName(id)} · ${period(run)} · ${stateName(run.state)}` : w.live(period(request))} />
      <div class="billing-top">{changes.note}</div>
      <Answered of={current(answer)} example={{ explanation: EXPLANATION }}>
        {({ explanation: { statements, meters, yearChanges, askedAmounts } }) => {
          const ofStatements = statements.map((statement) => (
            <StatementPanel
              key={statement.key}
              run={id}
              statement={statement}
              yearChange={yearChanges.find((change) => change.statement === statement.key)}
              asked={askedAmounts.find((asked) => asked.statement === statement.key)}
            />
          ));
          const isOwn = ({ rows }: MeterExplanation) => Number(rows.some(({ row }) => statements.some(({ path }) => path === row?.path)));
          const ofMeters = meters
            .toSorted((a, b) => isOwn(b) - isOwn(a))
            .map((meter) => <MeterPanel key={`${meter.meterId} ${meter.counter}`} meter={meter} changes={changes} isFolded={meters.length > UNFOLDED_MAX} />);
          // What was asked for comes first.
          return <div class="billing-explained">{request.statement ? [...ofStatements, ...ofMeters] : [...ofMeters, ...ofStatements]}</div>;
        }}
      </Answered>
    </>
  );
}
