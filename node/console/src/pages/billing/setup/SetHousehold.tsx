import { useRef, useState } from "preact/hooks";
import { api } from "../../../api/client";
import type { Advance, Household } from "../../../api/generated/billing_pb";
import { ABSENT, ifMatch } from "../../../api/ifMatch";
import { dayText } from "../../../format/calendar";
import { dayBefore } from "../../../format/days";
import { price } from "../../../format/number";
import { words } from "../../../language/words";
import { Ask, STAY } from "../../../parts/Ask";
import type { Fact } from "../../../parts/Facts";
import { Input, useForm } from "../../../parts/Field";
import { tenancyText } from "../../../parts/household";
import { pathText } from "../../../parts/placeNames";
import { PathPicker, trimmed } from "../../../parts/PlacePicker";
import { ValueInput } from "../../../parts/ValueInput";
import { w as billing } from "../words";
import { FactFields } from "./Facts";
import { HOLDER_REFUSALS, w as holder } from "./SamePerson";
import { w } from "./words";

const stray = words({
  title: ["Advances outside a tenancy", "居住期以外的预付款", "Vorauszahlungen außerhalb der Nutzung"],
  text: [
    "The change is saved. These advances are for days on which their account does not have the home, so no run can deduct them.",
    "修改已保存。以下预付款的日期不在该用户的居住期内，任何批次都无法抵扣。",
    "Die Änderung ist gespeichert. Diese Vorauszahlungen gelten für Tage, an denen ihr Konto die Nutzeinheit nicht hat; kein Lauf kann sie verrechnen.",
  ],
  keep: ["Keep them", "保留", "Behalten"],
  remove: ["Remove them", "删除", "Entfernen"],
});

const unusual = words({
  consent: ["The floor area is right", "面积无误", "Die Fläche ist richtig"],
});

/** The refusals that the clerk has overruled. */
interface Confirmed {
  samePerson?: boolean;
  area?: boolean;
}

type Value = "account" | "name" | "area";

interface Props {
  /** undefined: its place is asked for. */
  household?: Household;
  /** The first day of the entry that is changed; undefined: a new entry. */
  from?: string;
  onClose: () => void;
}

export function SetHousehold({ household, from, onClose }: Props) {
  const [{ day }, field] = useForm({ day: from ?? "" });
  const [picked, pick] = useState({});
  const isMove = household !== undefined && from === undefined;
  const isKnown = Boolean(household?.tenancies.length);
  // Only what was typed is sent: the rest stays as it is on that day. A new tenant keeps nothing of the old one but the area.
  const [typed, setTyped] = useState<Partial<Record<Value, string>>>(
    isMove ? { account: "", name: "" } : household && !isKnown && household.facts.length === 0 ? { account: "" } : {},
  );
  const present = household?.tenancies.findLast((tenancy) => tenancy.from <= day || (isMove && !day));
  const value = (name: Value) => ({
    name,
    value: typed[name] ?? present?.[name] ?? "",
    onValue: (text: string) => setTyped((typed) => ({ ...typed, [name]: text })),
  });
  const [facts, setFacts] = useState<Record<string, string>>({});
  const storedFacts = Object.fromEntries((household?.facts ?? []).filter((fact) => fact.from <= day).map((fact) => [fact.name, fact.value]));
  const isBuilding = !("household" in (household?.place ?? trimmed(picked)));
  const [strayAdvances, setStrayAdvances] = useState<readonly Advance[]>([]);
  const etag = useRef(household?.etag ?? ABSENT);
  // The cluster looks at the area first, so a refusal of the holder comes after the area was accepted.
  const save =
    ({ samePerson = false, area = samePerson }: Confirmed) =>
    async (reason: string) => {
      const place = household?.place ?? trimmed(picked);
      if (Object.keys(place).length === 0) throw new Error(w.pickPlace);
      if (Object.keys({ ...typed, ...facts }).length === 0) throw new Error(w.nothingChanged);
      // The picker has said so if no meter is there.
      const removeAdvances = strayAdvances.length > 0;
      const request = { place, newBuilding: true, from: day, facts, ...typed, area: typed.area?.trim(), removeAdvances, samePerson, checkArea: !area };
      const saved = await api.billing.setHousehold(request, ifMatch(etag.current, reason));
      etag.current = saved.etag;
      if (removeAdvances || saved.strayAdvances.length === 0) return undefined;
      setStrayAdvances(saved.strayAdvances);
      return STAY;
    };
  if (strayAdvances.length > 0) {
    const listed = strayAdvances.map(({ account, day, amount, currency }): Fact => [`${account}, ${dayText(day)}`, `${price(amount)} ${currency}`]);
    return <Ask title={stray.title} sub={stray.text} facts={listed} leave={stray.keep} act={stray.remove} onAct={save({ area: true })} onClose={onClose} />;
  }
  // On the first day of an entry, that entry is replaced.
  const isReplaced = Boolean(day) && present?.from === day;
  const moveFacts: (Fact | undefined)[] = [
    [isReplaced ? w.replaced : w.movesOut, present?.account ? tenancyText({ ...present, area: "" }) : w.nobody],
    present?.account && day && !isReplaced ? [w.lastDay, dayText(dayBefore(day))] : undefined,
  ];
  return (
    <Ask
      title={isMove ? w.moveInTitle : isKnown ? w.changeHomeTitle : w.householdTitle}
      sub={household ? pathText(household) : w.placeText}
      facts={isMove ? moveFacts : undefined}
      leave={billing.cancel}
      act={w.save}
      onAct={save({})}
      anyway={[
        { after: "flat-area-unusual", consent: () => unusual.consent, act: holder.save, onAct: save({ area: true }) },
        ...HOLDER_REFUSALS.map((after) => ({
          after,
          consent: ({ account = "" }) => holder.consent(account),
          act: holder.save,
          onAct: save({ samePerson: true }),
        })),
      ]}
      onClose={onClose}
    >
      {!household && <PathPicker label={billing.home} class="ask" value={picked} onValue={pick} />}
      <div class="fields ask">
        <ValueInput
          label={w.moveInDay}
          hint={isMove || from ? undefined : w.fromStart}
          kind="day"
          required={isMove}
          disabled={isKnown && !isMove}
          {...field("day")}
        />
        <Input label={billing.account} hint={household && w.vacantHint} {...value("account")} />
        <Input label={w.holder} {...value("name")} />
        <ValueInput label={w.area} kind="decimal" {...value("area")} />
      </div>
      <FactFields values={{ ...storedFacts, ...facts }} isBuilding={isBuilding} onValue={(name, value) => setFacts((facts) => ({ ...facts, [name]: value }))} />
    </Ask>
  );
}
