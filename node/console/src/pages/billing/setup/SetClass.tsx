// Gives a home another class from a day on, as when its heating is suspended or resumed.
import { api } from "../../../api/client";
import type { Household } from "../../../api/generated/billing_pb";
import { useIfMatch } from "../../../api/ifMatch";
import { words } from "../../../language/words";
import { Ask } from "../../../parts/Ask";
import { useForm } from "../../../parts/Field";
import { pathText } from "../../../parts/placeNames";
import { ValueInput } from "../../../parts/ValueInput";
import { w as billing } from "../words";
import { ClassField } from "./Facts";
import { w } from "./words";

export const classWords = words({
  change: ["Change class", "更改类别", "Klasse ändern"],
  ofHome: ["Empty: a dwelling", "留空表示住宅", "Leer: eine Wohnung"],
  ofTariff: ["Empty: every class", "留空表示所有类别", "Leer: jede Klasse"],
  from: ["From", "起始日", "Ab"],
});

export function SetClass({ household, onClose }: { household: Household; onClose: () => void }) {
  const [form, field] = useForm({ from: "", class: "" });
  const unchanged = useIfMatch(household.etag);
  const save = async (reason: string) => {
    await api.billing.setHousehold({ place: household.place, from: form.from, facts: { class: form.class.trim() } }, unchanged(reason));
  };
  return (
    <Ask title={classWords.change} sub={pathText(household)} leave={billing.cancel} act={w.save} onAct={save} onClose={onClose}>
      <div class="fields ask">
        <ValueInput label={classWords.from} hint={w.fromStart} kind="day" {...field("from")} />
        <ClassField hint={classWords.ofHome} {...field("class")} />
      </div>
    </Ask>
  );
}
