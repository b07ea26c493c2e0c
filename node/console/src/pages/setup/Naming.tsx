// Step 2: names for the meters that were found, or whose addresses are typed. Its button adds them and reads them.
import { api } from "../../api/client";
import { type LineSpec, Meters } from "../../api/generated/admin_pb";
import { go } from "../../browser/address";
import { at } from "../../browser/places";
import { capital } from "../../codes/problems";
import { reason } from "../../codes/reasons";
import { Copied } from "../../parts/Copied";
import { type Bound, Input, Select } from "../../parts/Field";
import { useImportOne } from "../../parts/importOne";
import { ProfileField } from "../../parts/ProfileField";
import type { Change, Draft, Edit, Row } from "./draft";
import { readNow } from "./readNow";
import { StepForm } from "./StepForm";
import { w } from "./words";

const DIALECTS = { mbus: "M-Bus", cjt188: "CJ/T 188", modbus: "Modbus" };
const UNKNOWN = { address: "", secondary: "", profile: "", fault: "", serial: "", manufacturer: "", freeName: "", registered: "", mayBe: "" };

type Named = Row & { name: string; isLeftOut?: boolean };

export function Naming({ spec, draft, change }: { spec: LineSpec; draft: Draft; change: Change }) {
  const line = spec.name;
  const rows: Named[] = [...draft.found, ...draft.typed].map((row) => ({ ...row, name: row.freeName, ...draft.edits[row.key] }));
  const meters = rows
    .filter((row) => (row.freeName || row.isTyped) && !row.isLeftOut)
    .map(({ name, dialect, address, profile }) => ({ name: name.trim(), line, dialect, address: address.trim(), profile }));
  const check = useImportOne();
  const add = async () => {
    const names = meters.map(({ name }) => name);
    const apply = await check({ name: names.join(", "), isNew: true, send: (options) => api.meters.import({ meters, options }) });
    await apply();
    change(() => ({ scan: 0, found: [], typed: [], edits: {}, added: names }));
    // The meters are added. Where this fails, the next step has a button for it.
    await readNow(names).catch(() => {});
    go(at.setup(line, "values"));
    scrollTo(0, 0);
  };
  const typeOne = () => {
    const dialect = spec.endpoint.startsWith("modbus-tcp:") ? "modbus" : "mbus";
    change(({ typed }) => ({ typed: [...typed, { ...UNKNOWN, dialect, key: crypto.randomUUID(), isTyped: true }] }));
  };
  const beside = (
    <button type="button" class="btn" onClick={typeOne}>
      {w.byAddress}
    </button>
  );
  const list = [["name", "line", "dialect", "address", "profile"], ...meters.map(Object.values)];
  return (
    <>
      <StepForm call={Meters.method.import} act={meters.length > 0 ? w.add(meters.length) : undefined} isMain onAct={add} beside={beside}>
        {rows.length === 0 && <p class="small dim">{w.noneYet}</p>}
        {rows.length > 0 && (
          <ul class="setup-meters">
            {rows.map((row) => (
              <MeterRow key={row.key} row={row} edit={(edit) => change(({ edits }) => ({ edits: { ...edits, [row.key]: { ...edits[row.key], ...edit } } }))} />
            ))}
          </ul>
        )}
      </StepForm>
      {meters.length > 1 && (
        <details class="small dim ask">
          <summary>{w.asList}</summary>
          <Copied text={list.map((cells) => cells.map(quoted).join(",")).join("\n")} />
        </details>
      )}
    </>
  );
}

const quoted = (cell: string): string => (/[",]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell);

function MeterRow({ row, edit }: { row: Named; edit: (edit: Edit) => void }) {
  const field = (name: "name" | "dialect" | "address" | "profile"): Bound => ({
    name: `meter-${name}`,
    value: row[name],
    onValue: (value) => edit(name === "dialect" ? { dialect: value, profile: "" } : { [name]: value }),
  });
  const isNew = Boolean(row.freeName || row.isTyped);
  const isTaken = isNew && !row.isLeftOut;
  const about = [row.manufacturer, DIALECTS[row.dialect as keyof typeof DIALECTS], row.serial && row.address.length <= 3 && w.at(row.address), row.profile];
  return (
    <li>
      <input type="checkbox" aria-label={w.take(row.serial || row.address)} checked={isTaken} disabled={!isNew} onChange={() => edit({ isLeftOut: isTaken })} />
      <div class="setup-fields">
        {row.isTyped ? (
          <>
            <Select label={w.protocol} among={Object.entries(DIALECTS)} {...field("dialect")} />
            <Input label={w.address} required={isTaken} {...field("address")} />
          </>
        ) : (
          <p class="setup-found">
            <span class="med">{row.serial || w.at(row.address)}</span>
            <span class="small dim">{about.filter(Boolean).join(" · ")}</span>
          </p>
        )}
        {isNew ? <Input label={w.meterName} required={isTaken} disabled={!isTaken} {...field("name")} /> : <Remark row={row} />}
        {isNew && row.dialect === "modbus" && <ProfileField dialect={row.dialect} {...field("profile")} />}
      </div>
    </li>
  );
}

function Remark({ row }: { row: Row }) {
  if (row.fault) return <p class="small bad">{capital(reason(row.fault))}</p>;
  const name = row.registered || row.mayBe;
  return (
    <p class="small dim">
      {row.registered ? w.registeredAs : w.mayBe}{" "}
      <a class="link" href={at.meter(name)}>
        {name}
      </a>
    </p>
  );
}
