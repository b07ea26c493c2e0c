// What a meter said that could not be read, byte by byte.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import type { SilentMeter } from "../../api/generated/admin_pb";
import { status } from "../../api/status";
import { at } from "../../browser/places";
import { codeOf } from "../../codes/missed";
import { capital } from "../../codes/problems";
import { reason as inWords } from "../../codes/reasons";
import { hex } from "../../format/hex";
import { exactly } from "../../format/time";
import { language } from "../../language/words";
import { Bytes } from "../../parts/Bytes";
import { type Heard, heard } from "./calls";
import { w } from "./words";

export function HeardRow({ silent, columns }: { silent: SilentMeter; columns: number }) {
  const found = useAnswer(async (options) => ({ heard: await heard(silent.meter, options) }), [silent.meter, silent.since]);
  return (
    <tr class="heard">
      <td colSpan={columns}>
        {found.value?.heard ? (
          <Shown heard={found.value.heard} silent={silent} />
        ) : (
          <p class="small dim none">{found.failure?.text ?? (found.value ? w.nothingHeard : w.looking)}</p>
        )}
      </td>
    </tr>
  );
}

function Shown({ heard, silent }: { heard: Heard; silent: SilentMeter }) {
  const { reading, parts } = heard;
  const node = status.value?.nodes.find((node) => node.id === reading.node)?.name ?? String(reading.node);
  return (
    <>
      <div class="row wrap between-wide">
        <span>
          <b>{w.heard(exactly(reading.readAt))}</b>{" "}
          <span class="dim">{w.heardBy(node, silent.line, reading.raw.length)}</span>
          <span class="fault bad">{whatIsWrong(heard)}</span>
        </span>
        <Acts silent={silent} bytes={reading.raw} />
      </div>
      <Bytes data={reading.raw} parts={parts} />
    </>
  );
}

function whatIsWrong({ reading, fault }: Heard): string {
  const reason = codeOf(reading.missed);
  if (reason === "wrong-meter" && reading.identity) return w.saysItIs(reading.identity);
  return language.value === "en" && fault ? capital(fault) : w.itsMeter(inWords(reason));
}

function Acts({ silent, bytes }: { silent: SilentMeter; bytes: Uint8Array }) {
  const [isCopied, setCopied] = useState(false);
  const copy = () => void navigator.clipboard.writeText(hex(bytes).replaceAll(" ", "")).then(() => setCopied(true));
  return (
    <span class="row wrap">
      <button class="btn bare" onClick={copy} aria-live="polite">
        {isCopied ? w.copied : w.copy}
      </button>
      <a class="btn bare" href={at.meter(silent.meter)}>
        {w.openMeter}
      </a>
      <a class="btn" href={at.line(silent.line)}>
        {w.listen}
      </a>
    </span>
  );
}
