import { useState } from "preact/hooks";
import { api, because } from "../../../api/client";
import type { Household } from "../../../api/generated/billing_pb";
import { Ask } from "../../../parts/Ask";
import { Input, useForm } from "../../../parts/Field";
import { LEVELS, levelName } from "../../../parts/placeNames";
import { ValueInput } from "../../../parts/ValueInput";
import { w as billing } from "../words";
import { w } from "./words";

type Value = "account" | "name" | "area";

interface Props {
  /** undefined: its place is asked for. */
  household?: Household;
  /** The first day of the entry that is changed; undefined: a new entry. */
  from?: string;
  onClose: () => void;
}

export function SetHousehold({ household, from, onClose }: Props) {
  const [{ day, ...levels }, field] = useForm({ day: from ?? "", region: "", station: "", community: "", building: "", unit: "", household: "" });
  const isMove = household !== undefined && from === undefined;
  // Only what was typed is sent: the rest stays as it is on that day. A new tenant keeps nothing of the old one but the area.
  const [typed, setTyped] = useState<Partial<Record<Value, string>>>(isMove ? { account: "", name: "" } : {});
  const present = household?.tenancies.findLast((tenancy) => tenancy.from <= day || (isMove && !day));
  const value = (name: Value) => ({
    name,
    value: typed[name] ?? present?.[name] ?? "",
    onValue: (text: string) => setTyped((typed) => ({ ...typed, [name]: text })),
  });
  const save = async (reason: string) => {
    if (Object.keys(typed).length === 0) throw new Error(w.nothingChanged);
    const place = household?.place ?? Object.fromEntries(LEVELS.map((level) => [level, levels[level].trim()]).filter(([, text]) => text));
    await api.billing.setHousehold({ place, from: day, ...typed, area: typed.area?.trim() }, because(reason));
  };
  return (
    <Ask
      title={household?.path ?? w.householdTitle}
      sub={household ? undefined : w.placeText}
      leave={billing.cancel}
      act={w.save}
      onAct={save}
      onClose={onClose}
    >
      {!household && (
        <div class="fields of-three ask">
          {LEVELS.map((level) => (
            <Input key={level} label={levelName(level)} {...field(level)} />
          ))}
        </div>
      )}
      <div class="fields ask">
        <ValueInput
          label={w.moveInDay}
          hint={isMove || from ? undefined : w.fromStart}
          kind="day"
          required={isMove}
          disabled={from !== undefined}
          {...field("day")}
        />
        <Input label={billing.account} hint={household && w.vacantHint} {...value("account")} />
        <Input label={w.holder} {...value("name")} />
        <ValueInput label={w.area} kind="decimal" {...value("area")} />
      </div>
    </Ask>
  );
}
