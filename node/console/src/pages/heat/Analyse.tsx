// Which days are analysed, and the way to have them analysed again.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { type Analysis, Heat } from "../../api/generated/heat_pb";
import { dayText } from "../../format/calendar";
import { Act } from "../../parts/Act";
import { Ask } from "../../parts/Ask";
import { useForm } from "../../parts/Field";
import { PlacePicker } from "../../parts/PlacePicker";
import { ValueInput } from "../../parts/ValueInput";
import { w } from "./words";

export function Analyse({ analysis, place, onAsked }: { analysis: Analysis; place: string; onAsked: () => void }) {
  const [isOpen, setOpen] = useState(false);
  const [{ selector, from }, field] = useForm({ selector: place, from: analysis.firstDay });
  const analyse = (reason: string) => api.heat.analyse({ selector: selector.trim(), from }, because(reason)).then(onAsked);
  return (
    <div class="sec row wrap">
      <span class="small dim">{w.analysed(dayText(analysis.firstDay), dayText(analysis.lastDay))}</span>
      <Act call={Heat.method.analyse} onClick={() => setOpen(true)}>
        {w.analysing}
      </Act>
      {isOpen && (
        <Ask title={w.analyseTitle} sub={w.analyseText} leave={w.cancel} act={w.analyse} onAct={analyse} onClose={() => setOpen(false)}>
          <PlacePicker label={w.place} class="ask" {...field("selector")} />
          <ValueInput label={w.first} class="ask" kind="day" max={analysis.lastDay} required {...field("from")} />
        </Ask>
      )}
    </div>
  );
}
