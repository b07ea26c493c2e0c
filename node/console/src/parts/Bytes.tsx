// A telegram and what its parts mean. Pointing at one side shows the same part on the other.
import { useEffect, useRef, useState } from "preact/hooks";
import type { TelegramPart } from "../api/generated/admin_pb";
import { TELEGRAMS } from "../codes/generated/catalogue";
import { capital } from "../codes/problems";
import { say } from "../codes/say";
import { hex } from "../format/hex";
import { words } from "../language/words";

const w = words({
  bytes: ["Decoded telegram", "报文及其含义", "Dekodiertes Telegramm"],
});

/** Longer parts are shown with their first and last bytes. */
const SHOWN = 8;

export function Bytes({ data, parts }: { data: Uint8Array; parts: readonly TelegramPart[] }) {
  const [pointed, point] = useState<number>();
  const bytesOf = ({ begin, length }: TelegramPart) => data.subarray(begin, begin + length);
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    // A long telegram is shown where it is wrong.
    const wrong = box.current?.querySelector<HTMLElement>("td.bad");
    if (wrong) box.current?.scrollTo({ top: wrong.offsetTop - box.current.clientHeight / 2 });
  }, [data]);
  const isExplained = parts.some((part) => part.meaning);
  return (
    <div class="bytes" role="group" aria-label={w.bytes} tabIndex={0} ref={box} onMouseLeave={() => point(undefined)}>
      <div class="hex">
        {parts.flatMap((part, index) =>
          Array.from(bytesOf(part), (byte, offset) => (
            <span
              key={part.begin + offset}
              class={index === pointed ? "hot" : part.wrong ? "x" : ""}
              onMouseEnter={() => point(index)}
            >
              {hex(Uint8Array.of(byte))}
            </span>
          )),
        )}
      </div>
      {isExplained && (
        <table class="tbl expl">
          <tbody>
            {parts.map((part, index) => (
              <tr key={part.begin} onMouseEnter={() => point(index)}>
                <td class="mono faint nowrap">{shortened(bytesOf(part))}</td>
                <td class={part.wrong ? "bad b" : ""}>{say(TELEGRAMS, part) ?? capital(part.meaning)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </div>
  );
}

function shortened(bytes: Uint8Array): string {
  if (bytes.length <= SHOWN) return hex(bytes);
  return `${hex(bytes.subarray(0, 4))} … ${hex(bytes.subarray(-2))}`;
}
