// Homes with their tenancies, and all that can be done with them.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { api } from "../../../api/client";
import { Billing, type Household, type Tenancy } from "../../../api/generated/billing_pb";
import { useIfMatch } from "../../../api/ifMatch";
import { at } from "../../../browser/places";
import { dayText } from "../../../format/calendar";
import { period } from "../../../format/days";
import { decimal } from "../../../format/number";
import { AccountLink } from "../../../parts/AccountLinks";
import { Act } from "../../../parts/Act";
import { Ask } from "../../../parts/Ask";
import { tenancyText } from "../../../parts/household";
import { pathText, placesAround } from "../../../parts/placeNames";
import { Buttons, type Column, List } from "../List";
import { w as billing } from "../words";
import { FactLines } from "./Facts";
import { classWords, SetClass } from "./SetClass";
import { SetHousehold } from "./SetHousehold";
import { w } from "./words";

interface Open {
  /** `cancel` takes back one entry, `remove` all of them. */
  what: "set" | "class" | "cancel" | "remove";
  household: Household;
  /** The first day of the entry; without it somebody moves in. */
  from?: string;
}

interface Props {
  households: readonly Household[];
  isSortable?: boolean;
  /** What stands below the place of a home. */
  more?: (household: Household) => ComponentChildren;
  onChange: () => void;
}

export function HouseholdTable({ households, isSortable, more, onChange }: Props) {
  const [open, setOpen] = useState<Open>();
  const close = () => {
    setOpen(undefined);
    onChange();
  };
  const row = (household: Household, { from = "", to = "", account = "", name = "", area = "" }: Partial<Tenancy>, index: number) => {
    const act = (text: string, what: Open["what"], from?: string) => (
      <Act call={Billing.method.setHousehold} look="bare" onClick={() => setOpen({ what, household, from })}>
        {text}
      </Act>
    );
    const isEntered = household.tenancies.length > 0;
    return (
      <tr key={`${JSON.stringify(household.place)} ${from}`}>
        {index === 0 && (
          <td class="own billing-home" rowSpan={household.tenancies.length || 1}>
            <a class="med billing-path" href={at.plant(placesAround(household.place).at(-1)?.selector)}>
              {pathText(household)}
            </a>
            <FactLines facts={household.facts} />
            {more?.(household)}
          </td>
        )}
        <td class="grows">
          {account ? <AccountLink account={account} /> : <span class="faint">{isEntered ? w.vacant : w.notEntered}</span>}
          {(from || to) && <span class="under">{period({ from, to })}</span>}
        </td>
        <td>{name}</td>
        <td class="num">
          {decimal(area)}
          <span class="u on-phone">m²</span>
        </td>
        <Buttons>
          {isEntered && !to && act(w.moveIn, "set")}
          {act(isEntered ? w.change : w.enter, "set", from)}
          {isEntered && !to && "household" in household.place && act(classWords.change, "class")}
          {from && index > 0 && act(w.takeBack, "cancel", from)}
          {isEntered && index === 0 && act(w.remove, "remove")}
        </Buttons>
      </tr>
    );
  };
  const columns: Column[] = [
    ["place", billing.home],
    ["account", billing.account],
    ["name", w.holder],
    ["area", "m²", "num"],
  ];
  return (
    <>
      <List columns={isSortable ? columns : columns.map(([, ...rest]) => ["", ...rest])} usual="place">
        {households.flatMap((household) => (household.tenancies.length ? household.tenancies : [{}]).map((tenancy, index) => row(household, tenancy, index)))}
      </List>
      {open?.what === "set" && <SetHousehold household={open.household} from={open.from} onClose={close} />}
      {open?.what === "class" && <SetClass household={open.household} onClose={close} />}
      {(open?.what === "cancel" || open?.what === "remove") && <Remove {...open} onClose={close} />}
    </>
  );
}

function Remove({ what, household: { place, path, tenancies, etag }, from, onClose }: Open & { onClose: () => void }) {
  const isWhole = what === "remove";
  const unchanged = useIfMatch(etag);
  return (
    <Ask
      title={isWhole ? w.removeHomeTitle(pathText({ place, path })) : w.cancelTitle(pathText({ place, path }), dayText(from ?? ""))}
      sub={isWhole ? w.removeHomeText : w.cancelText}
      facts={tenancies.filter((tenancy) => isWhole || tenancy.from === from).map((tenancy) => [period(tenancy), tenancyText(tenancy)])}
      leave={w.keep}
      act={isWhole ? w.removeAct : w.takeBackAct}
      isRisky
      onAct={(reason) => api.billing.setHousehold({ place, from, cancel: !isWhole, remove: isWhole }, unchanged(reason))}
      onClose={onClose}
    />
  );
}
