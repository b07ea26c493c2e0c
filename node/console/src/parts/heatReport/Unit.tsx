// Chooses the unit in which the whole plant shows heat.
import { useState } from "preact/hooks";
import { api, because } from "../../api/client";
import { Heat } from "../../api/generated/heat_pb";
import { energyUnit, JOULES, takeUnit } from "../../api/plant";
import { Act } from "../Act";
import { Ask } from "../Ask";
import { Select } from "../Field";
import { w } from "./words";

export function Unit() {
  const [unit, choose] = useState<string>();
  const save = (reason: string) => api.heat.setHeatSettings({ unit }, because(reason)).then(takeUnit);
  return (
    <>
      <Act call={Heat.method.setHeatSettings} onClick={() => choose(energyUnit.value)}>
        {w.unitButton(energyUnit.value)}
      </Act>
      {unit && (
        <Ask title={w.unitTitle} sub={w.unitText} leave={w.cancel} act={w.save} onAct={save} onClose={() => choose(undefined)}>
          <Select label={w.unit} class="ask" name="unit" among={Object.keys(JOULES)} value={unit} onValue={choose} />
        </Ask>
      )}
    </>
  );
}
