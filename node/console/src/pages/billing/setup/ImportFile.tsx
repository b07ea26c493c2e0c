// Imports a file of billing. The cluster reads it, first in a dry run.
import { useRef, useState } from "preact/hooks";
import { useAnswer } from "../../../api/answer";
import { api, because } from "../../../api/client";
import type { RowError } from "../../../api/generated/admin_pb";
import { Billing, type ImportFileReply, type ImportFileRequest } from "../../../api/generated/billing_pb";
import { asked } from "../../../browser/address";
import { counterName, partName, sharedByName, unitName } from "../../../codes/bills";
import { rowText } from "../../../codes/rows";
import { momentText } from "../../../format/calendar";
import { plantZone } from "../../../format/clock";
import { decimal } from "../../../format/number";
import { Act } from "../../../parts/Act";
import { Ask } from "../../../parts/Ask";
import { Input, Select, useForm } from "../../../parts/Field";
import { Head } from "../../../parts/Head";
import { HeadingMenus } from "../../../parts/HeadingMenus";
import { ENCODINGS, TABLE_FILES } from "../../../parts/tableFiles";
import { useSettled } from "../../../parts/useSettled";
import { w as billing } from "../words";
import { valueName } from "./Facts";
import { SamePerson } from "./SamePerson";
import { costKindName, previewName, w } from "./words";

const FILE_MAX = 32 * 1024 * 1024;

const SAMPLES = {
  readings: "meter,time,energy [kWh]\nS1-101,2026-11-01 00:00,10250",
  households: "community,building,unit,household,account,name,area,from\nElm,3,1,401,A-1001,Li Wei,85.5,2026-11-15",
  costs: "community,building,name,first day,last day,amount,currency\nElm,3,Maintenance,2026-01-01,2026-12-31,600.00,EUR",
  accounts: "account,email,street,postcode,city,language\nA-1001,li@example.com,3 Elm Road,EL1 4CD,Elmton,en",
  advances: "account,day,amount,currency\nA-1001,2026-11-01,150.00,EUR",
  weather: "day,temperature\n2026-11-01,4.5",
};
type Kind = keyof typeof SAMPLES;
type Request = Partial<Omit<ImportFileRequest, "$typeName">> & { kind: Kind; fileName: string };

interface Chosen {
  /** Rises with each file. */
  turn: number;
  name: string;
  bytes?: Uint8Array;
  refusal?: string;
}

const CHOICES = { energyUnit: "", volumeUnit: "", temperatureUnit: "", decimalMark: "", zone: "", meter: "", encoding: "", sheet: "", newBuildings: "" };

export function ImportFile() {
  const [form, field] = useForm({ ...CHOICES, kind: Object.keys(SAMPLES).find((kind) => kind === asked<string>("kind", "")) ?? "readings" });
  const [file, setFile] = useState<Chosen>({ turn: 0, name: "" });
  const input = useRef<HTMLInputElement>(null);
  const choose = async (picker: HTMLInputElement) => {
    const chosen = picker.files?.[0];
    if (!chosen) return;
    const { name, size } = chosen;
    const buffer = size > FILE_MAX ? undefined : await chosen.arrayBuffer().catch(() => undefined);
    // The same file can be chosen again after it was changed.
    picker.value = "";
    const read = buffer ? { bytes: new Uint8Array(buffer) } : { refusal: size > FILE_MAX ? w.tooLarge(name) : w.unreadable(name) };
    setFile(({ turn }) => ({ turn: turn + 1, name, ...read }));
  };
  const kind = form.kind as Kind;
  const hasTimes = kind === "readings" || kind === "weather";
  const typed = useSettled(form);
  // What was said of headings holds for one table.
  const table = JSON.stringify([file.turn, kind, form.encoding, typed.sheet]);
  const [mapping, setMapping] = useState({ table, columns: {} });
  const options = {
    kind,
    encoding: form.encoding,
    sheets: typed.sheet ? [typed.sheet] : [],
    columns: mapping.table === table ? mapping.columns : {},
    decimalMark: form.decimalMark,
    ...(kind === "weather" && { temperatureUnit: form.temperatureUnit }),
    ...(kind === "households" && { newBuildings: form.newBuildings !== "" }),
    ...(hasTimes && { zone: typed.zone.trim() }),
    ...(kind === "readings" && { energyUnit: form.energyUnit, volumeUnit: form.volumeUnit, meter: typed.meter.trim() }),
  };
  return (
    <>
      <Head title={billing.import} answer={w.importText} acts={[Billing.method.importFile]} />
      <section class="stack billing-top">
        <div class="row wrap billing-import">
          <Select label={w.kind} among={(Object.keys(SAMPLES) as Kind[]).map((kind) => [kind, w[kind]])} {...field("kind")} />
          <input ref={input} type="file" accept={TABLE_FILES} hidden onChange={(event) => void choose(event.currentTarget)} />
          <Act call={Billing.method.importFile} look={file.bytes ? undefined : "main"} onClick={() => input.current?.click()}>
            {w.choose}
          </Act>
        </div>
        <details class="billing-options">
          <summary>{w.options}</summary>
          <div class="row wrap billing-import">
            {kind === "readings" && (
              <>
                <Select label={w.energyUnit} among={[["", w.asHeading], "kWh", "MWh", "GJ", "MJ", "Wh", "Gcal", "Mcal"]} {...field("energyUnit")} />
                <Select label={w.volumeUnit} among={[["", w.asHeading], ["m3", unitName("m3")], "L"]} {...field("volumeUnit")} />
                <Input label={w.onlyMeter} {...field("meter")} />
              </>
            )}
            {kind === "households" && (
              <Select
                label={w.newBuildings}
                among={[
                  ["", w.areRefused],
                  ["accepted", w.areAccepted],
                ]}
                {...field("newBuildings")}
              />
            )}
            {kind === "weather" && (
              <Select label={w.temperatureUnit} among={[["", w.asHeading], ["C", "°C"], ["F", "°F"], "K", ["0.1C", "0.1 °C"]]} {...field("temperatureUnit")} />
            )}
            <Select
              label={w.decimalMark}
              among={[
                ["", w.detected],
                ["point", "1234.5"],
                ["comma", "1234,5"],
              ]}
              {...field("decimalMark")}
            />
            {hasTimes && <Input label={w.zone} placeholder={plantZone.value} {...field("zone")} />}
            <Select label={w.encoding} among={[["", w.detected], ...ENCODINGS]} {...field("encoding")} />
            <Input label={w.sheet} {...field("sheet")} />
          </div>
        </details>
        {file.refusal && <Refused text={file.refusal} />}
        {file.bytes ? (
          <Checked
            key={`${file.turn} ${JSON.stringify(options)}`}
            request={{ ...options, file: file.bytes, fileName: file.name }}
            onColumns={(columns) => setMapping({ table, columns })}
          />
        ) : (
          <>
            <p class="small dim">{w[`${kind}Has`]}</p>
            <pre class="code billing-sample">{SAMPLES[kind]}</pre>
          </>
        )}
      </section>
    </>
  );
}

function Refused({ text }: { text: string }) {
  return (
    <p class="note miss billing-note" role="alert">
      {text}
    </p>
  );
}

function Checked({ request, onColumns }: { request: Request; onColumns: (columns: Record<string, string>) => void }) {
  const [samePersonAccounts, confirm] = useState<string[]>([]);
  const dryRun = useAnswer((options) => api.billing.importFile({ ...request, samePersonAccounts, dryRun: true }, options), [samePersonAccounts]);
  const [imported, setImported] = useState<ImportFileReply>();
  const [isAsking, setAsking] = useState(false);
  const reply = imported ?? dryRun.value;
  const name = request.fileName;
  if (!reply) return dryRun.failure ? <Refused text={dryRun.failure.text} /> : <p role="status">{w.checking(name)}</p>;
  const what = w[`${request.kind}Count`](reply.stored);
  const isWrong = reply.errorCount > 0 || reply.errors.length > 0;
  return (
    <>
      <div class="row wrap billing-top">
        <p class="h2 later" role="status">
          {isWrong ? w.wrong(name, reply.errorCount || reply.errors.length) : imported ? w.stored(name, what) : w.checked(name, reply.rows, what)}
        </p>
        {!isWrong && !imported && reply.stored > 0 && (
          <Act call={Billing.method.importFile} look="main" onClick={() => setAsking(true)}>
            {w.import}
          </Act>
        )}
      </div>
      <Findings of={reply.errors} look="miss" more={reply.errorCount - reply.errors.length} />
      {!imported && <SamePerson errors={reply.errors} confirmed={samePersonAccounts} onConfirmed={confirm} />}
      <Findings of={reply.notes} look="late" more={0} />
      {!imported && (
        <HeadingMenus headings={reply.headings} columns={reply.knownColumns} chosen={request.columns ?? {}} isOpen={isWrong} onChoose={onColumns} />
      )}
      {reply.ranges.length > 0 && (
        <ul aria-label={w.ranges}>
          {reply.ranges.map((range) => (
            <li key={range.message}>{rowText(range)}</li>
          ))}
        </ul>
      )}
      {reply.preview.length > 0 && <Preview reply={reply} />}
      {isAsking && (
        <Ask
          title={w.importTitle(what)}
          sub={name}
          leave={billing.cancel}
          act={w.importAct}
          needsReason={request.kind === "readings"}
          onAct={async (reason) => setImported(await api.billing.importFile({ ...request, samePersonAccounts }, because(reason)))}
          onClose={() => setAsking(false)}
        />
      )}
    </>
  );
}

function Findings({ of: findings, look, more }: { of: readonly RowError[]; look: string; more: number }) {
  if (findings.length === 0) return null;
  const where = ({ sheet, row, column }: RowError) => [sheet, row && w.row(row), column].filter(Boolean).join(", ");
  return (
    <ul class={`note ${look} billing-note`}>
      {findings.map((finding) => (
        <li key={`${where(finding)} ${finding.message}`}>
          <b class="b">{where(finding)}</b> {rowText(finding)}
        </li>
      ))}
      {more > 0 && <li>{w.moreErrors(more)}</li>}
    </ul>
  );
}

/** The columns of a preview whose cells are a number and its unit. */
const WITH_UNIT = [
  ...["capacity", "flow_capacity", "climate_factor"],
  ...["fuel_quantity", "kwh_per_unit", "co2_kg", "co2_cost", "labour", "included_taxes"],
  ...["mean_supply", "mean_return", "supply_volume", "return_volume"],
];

function previewCell(column: string, text: string): string {
  if (["time", "from", "to", "first_day", "last_day", "day"].includes(column)) return momentText(text);
  if (["value", "area_m2", "amount", "temperature_c"].includes(column)) return text && decimal(text);
  if (WITH_UNIT.includes(column)) return text.replace(/^\S+/, (number) => decimal(number));
  if (column === "kind") return costKindName(text);
  if (column === "heated_by" || column === "class") return valueName(text);
  if (column === "shared_by") return text && sharedByName(text);
  return column === "part" ? partName(text) : column === "counter" ? counterName(text) : text;
}

function Preview({ reply: { previewColumns, preview } }: { reply: ImportFileReply }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard
    <section class="scroll" aria-label={w.preview} tabIndex={0}>
      <table class="tbl nowrap">
        <caption class="small dim billing-caption">{w.preview}</caption>
        <thead>
          <tr>
            {previewColumns.map((column) => (
              <th key={column}>{previewName(column)}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {preview.map(({ cells }) => (
            <tr key={cells.join("\t")}>
              {previewColumns.map((column, index) => (
                <td key={column}>{previewCell(column, cells[index] ?? "")}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
