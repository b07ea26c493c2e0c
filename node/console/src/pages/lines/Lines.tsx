// Which lines do not speak, and what is said on one now?
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { type Line, type ListedLines, type ListLinesReply, Lines as Calls } from "../../api/generated/admin_pb";
import { status } from "../../api/status";
import { asked, changed, go } from "../../browser/address";
import { at } from "../../browser/places";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Blank, Trouble } from "../../parts/Blank";
import { Choice } from "../../parts/Choice";
import { Head } from "../../parts/Head";
import { useSettled } from "../../parts/useSettled";
import { EditLine } from "./EditLine";
import { EXAMPLE } from "./example";
import { LinePanel } from "./LinePanel";
import { LineTable } from "./LineTable";
import { askedSort } from "../../parts/SortHeading";
import { type Order, linesPage } from "./calls";
import { w } from "./words";

const LINES_EVERY_MS = 5_000;

export function Lines({ name }: { name?: string }) {
  const [order, sort] = [asked<Order>("by", "worst"), askedSort()];
  const typed = asked<string>("find", "");
  const search = useSettled(typed);
  const page = Math.max(1, Number.parseInt(asked("page", "")) || 1);
  const lines = useAnswer((options) => linesPage(order, sort, search, page, options), [order, sort, search, page], LINES_EVERY_MS);
  const counts = lines.value?.counts;
  if (counts?.total === 0 && status.value?.lines?.total === 0) return <Empty />;
  return (
    <>
      <Head title={w.title} answer={counts && answer(counts)} acts={[Calls.method.import]}>
        <input
          class="in find-line"
          type="search"
          placeholder={w.filter}
          aria-label={w.filter}
          value={typed}
          onInput={(event) => go(changed({ find: event.currentTarget.value || undefined, page: undefined }), true)}
        />
        <Choice
          name="by"
          label={w.order}
          chosen={order}
          ends="sort"
          among={[
            ["worst", w.worst],
            ["station", w.station],
            ["node", w.node],
          ]}
        />
        <a class="btn" href={at.setup()}>
          {w.find}
        </a>
        <AddLine />
        <a class="btn" href={at.import("lines")}>
          {w.import}
        </a>
      </Head>
      <Answered of={lines} example={EXAMPLE}>
        {(reply) => <Both reply={reply} page={page} name={name} />}
      </Answered>
    </>
  );
}

/** The list, and one line beside it: the one in the address, else the first. */
function Both({ reply: { lines, counts }, page, name }: { reply: ListLinesReply; page: number; name?: string }) {
  const [first] = lines;
  return (
    <div class={`pane r live ${name ? "pick" : ""}`}>
      {first ? (
        <LineTable lines={lines} selected={name ?? first.spec?.name} page={page} total={counts?.total ?? 0} />
      ) : (
        <section>
          <a class="btn" href={at.lines()}>
            {w.back}
          </a>
        </section>
      )}
      {name && <NamedLine key={name} name={name} listed={lines.find((line) => line.spec?.name === name)} />}
      {!name && first && <LinePanel key={first.id} line={first} />}
    </div>
  );
}

/** It may be on another page of the list, or move there while somebody looks at it. */
function NamedLine({ name, listed }: { name: string; listed?: Line }) {
  const { value, failure, again } = useAnswer((options) => api.lines.get({ name }, options), [], LINES_EVERY_MS);
  const line = listed ?? (failure ? undefined : value);
  if (line) return <LinePanel line={line} />;
  return <aside>{failure && <Trouble failure={failure} again={again} />}</aside>;
}

function answer({ total, down, overloaded }: ListedLines): string {
  if (total === 0) return w.noneFound;
  const parts = [down && w.down(down, total), overloaded && w.slow(overloaded)].filter(Boolean);
  return parts.length ? parts.join(", ") : w.fine(total);
}

function AddLine() {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Act call={Calls.method.import} onClick={() => setOpen(true)}>
        {w.add}
      </Act>
      {isOpen && <EditLine onClose={() => setOpen(false)} />}
    </>
  );
}

function Empty() {
  const next = (
    <>
      <a class="btn main" href={at.setup()}>
        {w.find}
      </a>
      <a class="btn" href={at.import("lines")}>
        {w.import}
      </a>
      <AddLine />
      <a class="btn" href={at.radio()}>
        {w.radio}
      </a>
    </>
  );
  return (
    <Blank title={w.emptyTitle} next={next}>
      {w.emptyText}
    </Blank>
  );
}
