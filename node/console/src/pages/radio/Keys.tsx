// Whom there are keys for. The cluster never gives a key back.
import { useState } from "preact/hooks";
import { current, useAnswer } from "../../api/answer";
import { api, because } from "../../api/client";
import type { Line } from "../../api/generated/admin_pb";
import { type KeyCount, Radio } from "../../api/generated/radio_pb";
import { asked } from "../../browser/address";
import { number } from "../../format/number";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Ask } from "../../parts/Ask";
import { Blank, Trouble } from "../../parts/Blank";
import { Head } from "../../parts/Head";
import { AddKey } from "../../parts/radio/AddKey";
import { w as shared } from "../../parts/radio/words";
import { useSettled } from "../../parts/useSettled";
import { KEYS } from "./example";
import { Find, Pages, sourceNames } from "./Filters";
import { KeyFile } from "./KeyFile";
import { w } from "./words";

const ROWS = 50;

export function Keys({ lines }: { lines: readonly Line[] }) {
  const typed = useSettled(asked("find", "").trim());
  // The cluster looks only for whole numbers.
  const serialNumber = /^[\da-f]{8}$/i.test(typed) ? typed : "";
  const pageToken = asked("page", "");
  const listed = useAnswer((options) => api.radio.listKeys({ serialNumber, limit: ROWS, pageToken }, options), [serialNumber, pageToken]);
  const [open, setOpen] = useState<"one" | "file" | KeyCount>();
  const [added, setAdded] = useState<number>();
  const close = () => setOpen(undefined);
  const changed = (added?: number) => {
    setAdded(added);
    listed.again();
  };
  // Keys are the whole plant's: a user with an area can do nothing here.
  if (listed.failure?.kind === "right") return <Trouble failure={listed.failure} again={listed.again} />;
  const buttons = (
    <>
      <Act call={Radio.method.addKeys} look="main" onClick={() => setOpen("file")}>
        {w.upload}
      </Act>
      <Act call={Radio.method.addKeys} onClick={() => setOpen("one")}>
        {shared.addKey}
      </Act>
    </>
  );
  return (
    <>
      {listed.value?.total === 0 ? (
        <Blank title={w.noKeysTitle} next={buttons}>
          {w.noKeysText}
        </Blank>
      ) : (
        <>
          <Head title={w.keys} answer={listed.value && w.keysText(listed.value.total)}>
            <Find label={w.findKey} />
            {buttons}
          </Head>
          <p class="small dim radio-said" role="status">
            {typed && !serialNumber ? w.wholeNumber : added !== undefined && w.added(added)}
          </p>
          <Answered of={current(listed)} example={KEYS}>
            {({ scopes, nextPageToken }) => (
              <>
                {scopes.length > 0 ? <Table scopes={scopes} onRemove={setOpen} /> : <p class="sub">{w.noSuchKey}</p>}
                <Pages next={nextPageToken} />
              </>
            )}
          </Answered>
        </>
      )}
      {open === "one" && <AddKey sources={sourceNames(lines)} onAdded={changed} onClose={close} />}
      {open === "file" && <KeyFile onAdded={changed} onClose={close} />}
      {typeof open === "object" && (
        <Ask
          title={w.removeTitle(open.keys)}
          sub={w.removeText}
          facts={[[shared.scope, whose(open)]]}
          leave={w.cancel}
          act={w.removeAct}
          isRisky
          onAct={(reason) => api.radio.removeKeys({ scope: open.scope }, because(reason)).then(() => changed())}
          onClose={close}
        />
      )}
    </>
  );
}

function whose({ scope }: KeyCount): string {
  const { line = "", manufacturer = "", serialNumber = "" } = scope ?? {};
  if (serialNumber) return w.ofMeter(`${manufacturer} ${serialNumber}`.trim());
  return line ? w.ofSource(line) : w.ofManufacturer(manufacturer);
}

function Table({ scopes, onRemove }: { scopes: readonly KeyCount[]; onRemove: (keys: KeyCount) => void }) {
  return (
    <div class="scroll radio-narrow">
      <table class="tbl">
        <thead>
          <tr>
            <th>{shared.scope}</th>
            <th class="num">{w.keys}</th>
            <th class="num">
              <span class="unseen">{w.removeAct}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {scopes.map((count) => (
            <tr key={whose(count)}>
              <td class="radio-name">{whose(count)}</td>
              <td class="num">{number(count.keys)}</td>
              <td class="num">
                <Act call={Radio.method.removeKeys} look="bare" onClick={() => onRemove(count)}>
                  {w.remove}
                </Act>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
