// Which days are analysed, and the way to have them analysed again.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { type Analysis, Heat } from "../../api/generated/heat_pb";
import { dayText } from "../../format/calendar";
import { Act } from "../Act";
import { Ask } from "../Ask";
import { useForm } from "../Field";
import { PlacePicker } from "../PlacePicker";
import { ValueInput } from "../ValueInput";
import { w } from "./words";

interface Props {
  analysis: Analysis;
  place: string;
  onAsked: () => void;
  /** More buttons. */
  children: ComponentChildren;
}

export function Analyse({ analysis, place, onAsked, children }: Props) {
  const [isOpen, setOpen] = useState(false);
  const [{ selector, from }, field] = useForm({ selector: place, from: analysis.firstDay });
  const analyse = (reason: string) => api.heat.analyse({ selector: selector.trim(), from }, because(reason)).then(onAsked);
  return (
    <div class="row wrap">
      <span class="small dim">{w.analysed(dayText(analysis.firstDay), dayText(analysis.lastDay))}</span>
      <Act call={Heat.method.analyse} onClick={() => setOpen(true)}>
        {w.analysing}
      </Act>
      {children}
      {isOpen && (
        <Ask title={w.analyseTitle} sub={w.analyseText} leave={w.cancel} act={w.analyse} onAct={analyse} onClose={() => setOpen(false)}>
          <PlacePicker label={w.place} class="ask" {...field("selector")} />
          <ValueInput label={w.first} class="ask" kind="day" max={analysis.lastDay} required {...field("from")} />
        </Ask>
      )}
    </div>
  );
}
