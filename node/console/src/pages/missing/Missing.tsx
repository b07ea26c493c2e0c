// Which meters were not read, and why?
import { type StatusReply } from "../../api/generated/admin_pb";
import { theStatus } from "../../api/status";
import { asked } from "../../browser/address";
import { at } from "../../browser/places";
import { Answered } from "../../parts/Answered";
import { Head } from "../../parts/Head";
import { EXAMPLE } from "./example";
import { Now } from "./Now";
import { Past } from "./Past";
import { ReportLinks } from "./ReportLinks";
import { type Span, Spans } from "./Spans";
import { w } from "./words";
import "./missing.css";

export function Missing() {
  const span = asked<Span | "last">("span", "last");
  if (span !== "last") return <Past key={span} span={span} />;
  const status = theStatus();
  return (
    <>
      <Head title={w.title} answer={status.value && answer(status.value)}>
        <Spans chosen={span} />
        {Boolean(status.value?.reading?.allSilent) && (
          <a class="btn" href={at.round()}>
            {w.toRound}
          </a>
        )}
        <ReportLinks />
      </Head>
      <Answered of={status} example={EXAMPLE}>
        {(status) => <Now status={status} />}
      </Answered>
    </>
  );
}

function answer({ reading, meters }: StatusReply): string | undefined {
  if (reading?.allSilent) return w.answer(reading.allSilent, meters);
  return reading?.allCauses.length ? w.noneYet : undefined;
}
