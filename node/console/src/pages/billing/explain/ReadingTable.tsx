// The readings behind an amount, each with its telegram where that is kept.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import { Billing, type BillReading, type MeterExplanation } from "../../../api/generated/billing_pb";
import { unitName } from "../../../codes/bills";
import { doubtName } from "../../../codes/doubts";
import { decimal } from "../../../format/number";
import { when } from "../../../format/time";
import { Act } from "../../../parts/Act";
import { Telegram } from "../../../parts/Telegram";
import { w as billing } from "../words";
import { Shape } from "./Curve";
import type { Editing } from "./dialogs";
import { kindOf, listed, readingKey } from "./readings";
import { kindName, sourceName, w } from "./words";

interface Props {
  meter: MeterExplanation;
  /** The key of the reading that was picked on the curve. */
  picked?: string;
  onEdit: (editing: Editing) => void;
}

export function ReadingTable({ meter, picked, onEdit }: Props) {
  const [isAll, setAll] = useState(false);
  const [opened, open] = useState<BillReading>();
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const row = box.current?.querySelector<HTMLElement>("[aria-selected=true]");
    if (row) box.current?.scrollTo({ top: row.offsetTop - box.current.clientHeight / 2 });
  }, [picked]);
  const readings = listed(meter, (reading) => isAll || readingKey(reading) === picked);
  if (readings.length + meter.curve.length === 0) return null;
  return (
    <>
      <div class="row h3">
        <h3 class="h3">{isAll ? w.allReadings : w.readings}</h3>
        <button type="button" class="btn bare" onClick={() => setAll(!isAll)}>
          {isAll ? w.showFew : w.showAll(meter.curve.length)}
        </button>
      </div>
      <div class="scroll billing-readings" ref={box}>
        <table class="tbl pad stacked">
          <thead>
            <tr>
              <th>{w.time}</th>
              <th class="num">
                {w.value} <span class="u">{unitName(meter.unit)}</span>
              </th>
              <th>{w.verdict}</th>
              <th class="from-600">{w.source}</th>
              <th>
                <span class="unseen">{billing.actions}</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {readings.map((reading) => (
              <tr key={readingKey(reading)} aria-selected={readingKey(reading) === picked || undefined}>
                <td>{when(reading.at)}</td>
                <td class="num">
                  {decimal(reading.valueInUnit)}
                  <span class="u on-phone">{unitName(meter.unit)}</span>
                </td>
                <td class="own">
                  <span class="say">
                    <Shape kind={kindOf(reading)} />
                    {kindName(kindOf(reading))}
                  </span>
                  <span class="under">{reading.flags.map(doubtName).join(", ")}</span>
                </td>
                <td class="from-600">
                  {sourceName(reading.source)}
                  <span class="under">{reading.identity}</span>
                </td>
                <td class="own">
                  <div class="billing-acts">
                    {reading.raw.length > 0 && (
                      <button type="button" class="btn bare" onClick={() => open(opened?.at === reading.at ? undefined : reading)}>
                        {w.telegram}
                      </button>
                    )}
                    {reading.source !== "manual" &&
                      ["used", "ignored"].includes(reading.verdict) &&
                      (["correction", "void"] as const).map((kind) => (
                        <Act key={kind} call={Billing.method.editReadings} look="bare" onClick={() => onEdit({ kind, reading })}>
                          {w[kind]}
                        </Act>
                      ))}
                  </div>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {opened && <Raw key={opened.at} meter={meter.meter} reading={opened} />}
    </>
  );
}

function Raw({ meter, reading }: { meter: string; reading: BillReading }) {
  // Of a removed meter the protocol is not known, and the cluster goes by the bytes.
  const spec = useAnswer((options) => api.meters.get({ name: meter }, options), [meter]).value?.spec;
  const title = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => void title.current?.scrollIntoView({ block: "center" }), []);
  return (
    <>
      <h3 class="h3" ref={title}>
        {w.telegramOf(when(reading.at))}
      </h3>
      <Telegram data={reading.raw} dialect={spec?.dialect} profile={spec?.profile} />
    </>
  );
}
