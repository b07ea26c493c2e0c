// A bill: its sum in a sentence, then its rows or the sums of places, and all of it as a file.
import { useMemo } from "preact/hooks";
import { api } from "../../api/client";
import type { BillGroup, BillRow } from "../../api/generated/admin_pb";
import { asked } from "../../browser/address";
import { unitName } from "../../codes/bills";
import { now, plantZone } from "../../format/clock";
import { total } from "../../format/number";
import { language } from "../../language/words";
import { Choice } from "../../parts/Choice";
import { saveCsv } from "../../parts/csvFile";
import { useDownload } from "../../parts/useDownload";
import { rowsFile, sorted, sumsFile } from "./bill";
import { BillTable, SumTable } from "./BillTable";
import { type BillRequest, useBill } from "./useBill";
import { w } from "./words";

interface Props {
  request: BillRequest;
  /** Moves on when it is to be made again. */
  turn: number;
}

export function BillView({ request, turn }: Props) {
  if (request.from >= request.to) return <Refused text={w.wrongDays} />;
  if (request.to > now()) return <Refused text={w.notOver} />;
  return <Made request={request} turn={turn} />;
}

function Refused({ text }: { text: string }) {
  return (
    <p class="note miss below" role="alert">
      {text}
    </p>
  );
}

function Made({ request, turn }: Props) {
  const { rows, groups, sum, done, total, isWhole, isCut, failure } = useBill(request, turn);
  if (failure || isCut) return <Refused text={failure?.text ?? w.cut} />;
  if (isWhole) return rows.length > 0 && sum ? <Whole rows={rows} groups={groups} sum={sum} request={request} /> : <p class="sub below">{w.nothing}</p>;
  return (
    <div class="below" role="status">
      <p class="small dim">{w.making(done, total)}</p>
      <progress aria-label={w.progress} max={total || 1} value={total ? done : undefined} />
    </div>
  );
}

type Shown = "each" | "check" | "sums";

interface WholeProps {
  rows: BillRow[];
  groups: BillGroup[];
  sum: BillGroup;
  request: BillRequest;
}

function Whole({ rows: unsorted, groups, sum, request }: WholeProps) {
  const rows = useMemo(() => sorted(unsorted), [unsorted]);
  const { download, line } = useDownload();
  const among: [Shown, string][] = [["each", w.each], ["check", w.toCheck(sum.toCheck)]];
  if (request.by) among.unshift(["sums", w.sums]);
  const [chosen] = among.find(([shown]) => shown === asked<string>("rows", "")) ?? among[0]!;
  const parts = [w.count(sum.rows), sum.toCheck && w.check(sum.toCheck), sum.held && w.held(sum.held), sum.missing && w.noValue(sum.missing)];
  const save = () =>
    chosen === "sums" ? saveCsv("consumption-sums.csv", sumsFile(request.by, groups, sum)) : saveCsv("consumption.csv", rowsFile(rows, groups, sum.unit, plantZone.value));
  return (
    <section class="below live">
      <div class="between">
        <div role="status">
          <p class="lead">{w.sum(`${total(sum.usedInUnit, sum.unit)} ${unitName(sum.unit)}`)}</p>
          <p class="sub">{parts.filter(Boolean).join(w.comma)}</p>
          <p class="small dim answer">{w.mainMeters}</p>
        </div>
        <div class="row wrap">
          <Choice name="rows" label={w.shown} chosen={chosen} among={among} />
          <button class="btn" onClick={save}>
            {w.download}
          </button>
          <button class="btn" onClick={() => download("consumption", "xlsx", (options) => api.workbooks.bill({ ...request, workbookLanguage: language.value }, options))}>
            {w.workbook}
          </button>
        </div>
      </div>
      {line}
      {chosen === "sums" ? (
        <SumTable groups={groups} unit={sum.unit} />
      ) : (
        <BillTable rows={chosen === "check" ? rows.filter((row) => row.remarks.length > 0) : rows} request={request} />
      )}
    </section>
  );
}
