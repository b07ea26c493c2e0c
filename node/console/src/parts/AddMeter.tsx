import { useState } from "preact/hooks";
import { type MeterSpec, Meters } from "../api/generated/admin_pb";
import { words } from "../language/words";
import { Act } from "./Act";
import { EditMeter } from "./EditMeter";

const w = words({
  add: ["Add meter…", "添加热表…", "Neuer Zähler…"],
});

/** A button and its dialog. The new meter begins with the line or the labels of the page. */
export function AddMeter(spec: Partial<Pick<MeterSpec, "line" | "labels">>) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Act call={Meters.method.import} onClick={() => setOpen(true)}>
        {w.add}
      </Act>
      {isOpen && <EditMeter spec={spec} onClose={() => setOpen(false)} />}
    </>
  );
}
