import { at } from "../../browser/places";
import { rowText } from "../../codes/rows";
import { Head } from "../../parts/Head";
import { Mark } from "../../parts/Mark";
import { Sentence } from "../../parts/Sentence";
import { ChooseFile } from "./ChooseFile";
import type { Draft } from "./draft";
import { Differences } from "./Differences";
import { placeText } from "./place";
import type { Applied } from "./plan";
import { w } from "./words";

export function Done({ draft, done }: { draft: Draft; done: Applied }) {
  const isLines = draft.what === "lines";
  return (
    <>
      <Head title={w.doneTitle(done.plan.created, done.plan.updated)} answer={w.doneText(draft.name)}>
        <ChooseFile what={draft.what}>{w.another}</ChooseFile>
        <a class="btn main" href={isLines ? at.lines() : at.plant()}>
          {isLines ? w.lines : w.meters}
        </a>
      </Head>
      <ul class="import-warnings">
        {done.warnings.map((warning) => (
          <li key={warning.message} class="note late">
            <Mark kind="late" />
            <span>
              {warning.row > 0 && `${w.row} ${placeText(warning)}: `}
              <Sentence text={rowText(warning)} />
            </span>
          </li>
        ))}
      </ul>
      <Differences draft={draft} plan={done.plan} />
    </>
  );
}
