// Chooses among the meter profiles that the node has for a protocol.
import { useAnswer } from "../api/answer";
import { api } from "../api/client";
import { words } from "../language/words";
import { type Bound, Select } from "./Field";

const w = words({
  model: ["Model", "型号", "Modell"],
  choose: ["choose one", "请选择", "bitte wählen"],
  detected: ["auto-detected", "按应答识别", "automatisch erkannt"],
});

export function ProfileField({ dialect, ...bound }: Bound & { dialect: string }) {
  const all = useAnswer((options) => api.meters.listProfiles({}, options), []).value?.profiles ?? [];
  const names = all.filter((profile) => profile.dialect === dialect).map(({ name }) => name);
  // The meter keeps a profile that only other nodes have.
  const among = [...new Set([...names, bound.value])].filter(Boolean);
  return <Select label={w.model} among={[["", dialect === "modbus" || dialect === "lorawan" ? w.choose : w.detected], ...among]} {...bound} />;
}
