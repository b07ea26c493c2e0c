// What would be stored of a pasted telegram, or why nothing would.
import { ReadingSchema, type TriedTelegram } from "../api/generated/admin_pb";
import { message } from "../api/numbers";
import { doubtName } from "../codes/doubts";
import { missedName } from "../codes/missed";
import { rowText } from "../codes/rows";
import { words } from "../language/words";
import { type Fact, Facts } from "./Facts";
import { pointText } from "./points/values";
import { Telegram } from "./Telegram";
import { Values } from "./Values";

const w = words({
  reading: ["The telegram gives this reading", "报文解析出的读数", "Das Telegramm ergibt diese Ablesung"],
  noReading: ["The telegram gives no reading", "报文未解析出读数", "Das Telegramm ergibt keine Ablesung"],
  values: ["In stored units", "按存储单位", "In Speichereinheiten"],
  flags: ["Quality flags", "质量标志", "Qualitätshinweise"],
  unread: ["Unread registers", "未保存的累计值", "Ungelesene Register"],
  bytes: ["What each byte means", "各字节的含义", "Bedeutung der Bytes"],
});

export function Tried({ tried, dialect }: { tried: TriedTelegram; dialect?: string }) {
  const { reading = message(ReadingSchema, {}), unread, refusal } = tried;
  const lines = (name: string, all: string[], look = ""): Fact | undefined =>
    all.length > 0
      ? [
          name,
          all.map((line) => (
            <p key={line} class={look}>
              {line}
            </p>
          )),
        ]
      : undefined;
  const values = reading.values.map(({ quantity, value, unit }) => `${quantity} = ${value} ${unit}`);
  values.push(...reading.points.map((point) => `${point.name} = ${point.millionths === undefined ? "–" : `${pointText(point, [reading])} ${point.unit}`}`));
  if (reading.valve) values.push(`valve = ${reading.valve}`);
  if (reading.meterTime) values.push(`meter_time = ${reading.meterTime}`);
  return (
    <>
      <h2 class="h2">{refusal || !tried.reading || reading.missed ? w.noReading : w.reading}</h2>
      {refusal && <p class="bad">{rowText(refusal)}</p>}
      {reading.missed && <p class="bad">{missedName(reading.missed)}</p>}
      {reading.values.length > 0 && <Values readings={[reading]} />}
      {!refusal && <Facts of={[lines(w.values, values, "mono"), lines(w.flags, reading.doubts.map(doubtName)), lines(w.unread, unread, "mono")]} />}
      {reading.raw.length > 0 && (
        <details open={Boolean(refusal)}>
          <summary class="small">{w.bytes}</summary>
          <Telegram data={reading.raw} dialect={dialect} />
        </details>
      )}
    </>
  );
}
