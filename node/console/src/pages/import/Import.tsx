// What does a list differ in from what is there, and can all of it be taken?
import { asked } from "../../browser/address";
import { Choice } from "../../parts/Choice";
import { Head } from "../../parts/Head";
import { Choose } from "./Choose";
import { Compare } from "./Compare";
import { Done } from "./Done";
import { draftOf } from "./draft";
import "./import.css";
import { KINDS, type What } from "./kinds";
import { w } from "./words";

export function Import() {
  const what = asked<What>("what", "meters");
  const draft = draftOf(what);
  if (draft?.done) return <Done draft={draft} done={draft.done} />;
  if (draft) return <Compare draft={draft} />;
  return (
    <>
      <Head title={w.title} answer={w.before} acts={[KINDS[what].call]}>
        <Choice
          name="what"
          label={w.what}
          chosen={what}
          among={[
            ["meters", w.meters],
            ["lines", w.lines],
          ]}
        />
      </Head>
      <Choose what={what} />
    </>
  );
}
