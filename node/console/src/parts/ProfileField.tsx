// Chooses among the meter profiles that the node has for a protocol.
import { words } from "../language/words";
import { type Bound, Input } from "./Field";

const w = words({
  model: ["Model", "型号"],
  detected: ["auto-detected", "按应答识别"],
});

export function ProfileField({ dialect, ...bound }: Bound & { dialect: string }) {
  return <Input label={w.model} placeholder={dialect === "modbus" ? "" : w.detected} {...bound} />;
}
