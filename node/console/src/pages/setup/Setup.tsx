// From a gateway or serial port to the first reading: where the line is, which meters are on it, and what they show.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { type LineSpec, Lines, Meters } from "../../api/generated/admin_pb";
import { asked } from "../../browser/address";
import { at } from "../../browser/places";
import { Trouble } from "../../parts/Blank";
import { Head } from "../../parts/Head";
import { useDraft } from "./draft";
import { FirstValues } from "./FirstValues";
import { LineForm } from "./LineForm";
import { Naming } from "./Naming";
import { ScanState } from "./ScanState";
import "./setup.css";
import { useScan } from "./useScan";
import { w } from "./words";

const LINES_OFFERED = 8;

export function Setup() {
  const name = asked("line", "");
  return (
    <div class="setup">
      <Head title={w.title} answer={w.about} acts={[Lines.method.import, Lines.method.scan, Meters.method.import]} />
      {name ? <SavedLine key={name} name={name} /> : <NewLine />}
    </div>
  );
}

function NewLine() {
  const [draft, change] = useDraft("");
  const { value, failure, again } = useAnswer((options) => api.lines.list({ limit: LINES_OFFERED }, options), []);
  if (!value) return failure ? <Trouble failure={failure} again={again} /> : null;
  const names = value.lines.filter((line) => !line.listens).map((line) => line.spec?.name ?? "");
  return (
    <>
      <LineForm draft={draft} change={change} />
      {names.length > 0 && !value.nextPageToken && (
        <p class="row wrap small dim ask">
          {w.orLine}
          {names.map((line) => (
            <a key={line} class="link" href={at.setup(line)}>
              {line}
            </a>
          ))}
        </p>
      )}
      <h2 class="h2 faint">{w.metersTitle}</h2>
      <h2 class="h2 faint">{w.valuesTitle}</h2>
    </>
  );
}

function SavedLine({ name }: { name: string }) {
  const { value, failure, again } = useAnswer((options) => api.lines.get({ name }, options), [name]);
  if (!value?.spec) return failure ? <Trouble failure={failure} again={again} /> : null;
  return <Steps spec={value.spec} etag={value.etag} onSaved={again} />;
}

function Steps({ spec, etag, onSaved }: { spec: LineSpec; etag: string; onSaved: () => void }) {
  const [draft, change] = useDraft(spec.name);
  const scan = useScan(spec.name, draft, change);
  if (asked<string>("step", "") === "values") return <FirstValues spec={spec} added={draft.added} />;
  return (
    <>
      <LineForm spec={spec} etag={etag} draft={draft} change={change} onSaved={onSaved} />
      <ScanState scan={scan} isWanted={draft.scan > 0} found={draft.found.filter((row) => !row.fault).length} onStop={() => change(() => ({ scan: 0 }))} />
      <h2 class="h2">{w.metersTitle}</h2>
      <Naming spec={spec} draft={draft} change={change} />
      <h2 class="h2 faint">{w.valuesTitle}</h2>
    </>
  );
}
