// A field for the name of a meter. It suggests those that the typed words find, and says where the named one is.
import { useAnswer } from "../api/answer";
import { api } from "../api/client";
import { words } from "../language/words";
import { type Bound, Input, type Labelled } from "./Field";
import { placeText } from "./placeNames";
import { useSettled } from "./useSettled";

const SUGGESTED = 10;

const w = words({
  hint: ["Search by name, serial number or place", "按名称、表号或位置搜索", "Nach Name, Seriennummer oder Ort suchen"],
});

export function MeterInput(props: Labelled & Bound) {
  const search = useSettled(props.value.trim());
  const found = useAnswer(async (options) => (search ? (await api.meters.list({ search, limit: SUGGESTED }, options)).meters : []), [search]);
  const meters = (found.value ?? []).map(({ spec, labels }) => [spec?.name ?? "", placeText(labels, 4)] as const);
  const place = meters.find(([name]) => name === props.value.trim())?.[1];
  // Browsers hide a suggestion that lacks the typed text, so each has it in its description.
  const suggestions = meters.map(([name, place]) => [name, `${place} (${search})`] as const);
  return <Input required hint={place || w.hint} suggestions={suggestions} {...props} />;
}
