// What is said on the line, as it is said. It begins when somebody asks for it: the audit keeps who listened.
import { useEffect, useRef, useState } from "preact/hooks";
import { api } from "../../api/client";
import type { Failure } from "../../api/failure";
import { Lines, type TracePiece, TracePiece_Direction as Direction } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";
import { hex } from "../../format/hex";
import { atSecond } from "../../format/time";
import { Act } from "../../parts/Act";

import { w } from "./words";

/** Older ones are let go. */
const KEPT = 200;

export function Trace({ name }: { name: string }) {
  const [isListening, listen] = useState(false);
  return (
    <div class="panel">
      {isListening ? (
        <Listening name={name} onStop={() => listen(false)} />
      ) : (
        <>
          <div class="between">
            <h2 class="h2">{w.now}</h2>
            <Act call={Lines.method.trace} onClick={() => listen(true)}>
              {w.listen}
            </Act>
          </div>
          <p class="small dim">{w.harmless}</p>
        </>
      )}
    </div>
  );
}

function Listening({ name, onStop }: { name: string; onStop: () => void }) {
  const [pieces, setPieces] = useState<TracePiece[]>([]);
  const [isHeld, hold] = useState(false);
  const [failure, setFailure] = useState<Failure>();
  const held = useRef(false);
  held.current = isHeld;
  useEffect(() => {
    const stop = new AbortController();
    const follow = async () => {
      for await (const piece of api.lines.trace({ name }, { signal: stop.signal })) {
        if (!held.current) setPieces((pieces) => [...pieces, piece].slice(-KEPT));
      }
    };
    follow().catch((error: unknown) => stop.signal.aborted || setFailure(noted(error)));
    return () => stop.abort();
  }, [name]);
  return (
    <>
      <div class="between">
        <h2 class="h2">{w.now}</h2>
        <span class="row">
          <button class="btn bare" onClick={() => hold(!isHeld)}>
            {isHeld ? w.goOn : w.hold}
          </button>
          <button class="btn bare" onClick={onStop}>
            {w.stop}
          </button>
        </span>
      </div>
      <Pieces pieces={pieces} isHeld={isHeld} />
      {failure && <p class="small bad" role="alert">{failure.text}</p>}
      {!failure && !pieces.length && <p class="small dim">{w.quiet}</p>}
    </>
  );
}

function Pieces({ pieces, isHeld }: { pieces: TracePiece[]; isHeld: boolean }) {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    // The newest is at the end, and in sight.
    if (!isHeld) box.current?.scrollTo({ top: box.current.scrollHeight });
  }, [pieces, isHeld]);
  return (
    <div class="trace" role="log" aria-label={w.now} aria-live="off" tabIndex={0} ref={box}>
      {pieces.map((piece, index) => (
        <Piece key={`${piece.at} ${index}`} piece={piece} />
      ))}
    </div>
  );
}

function Piece({ piece }: { piece: TracePiece }) {
  const isSaid = piece.direction === Direction.SAID;
  const asker = { poll: w.poll, "read-back": w["read-back"], command: w.command, scan: w.scan }[piece.asker] ?? "";
  const what = piece.note || [asker, piece.meter].filter(Boolean).join(" ");
  return (
    <>
      {piece.lost > 0 && (
        <div>
          <span />
          <span />
          <span class="w">{w.lost(piece.lost)}</span>
        </div>
      )}
      <div class={isSaid ? "said" : ""}>
        <span class="t">{atSecond(piece.at)}</span>
        <span>{piece.data.length ? (isSaid ? "→" : "←") : ""}</span>
        <span class="w">{what}</span>
      </div>
      {piece.data.length > 0 && (
        <div>
          <span />
          <span />
          <span class="heard">{hex(piece.data)}</span>
        </div>
      )}
    </>
  );
}
