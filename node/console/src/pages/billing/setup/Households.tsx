import { useState } from "preact/hooks";
import { current, useAnswer } from "../../../api/answer";
import { api, because } from "../../../api/client";
import { Billing, type Household, type Tenancy } from "../../../api/generated/billing_pb";
import { dayText } from "../../../format/calendar";
import { period } from "../../../format/days";
import { decimal } from "../../../format/number";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Ask } from "../../../parts/Ask";
import { Head } from "../../../parts/Head";
import { HOUSEHOLDS } from "../example";
import { Find, Pager, wanted } from "../Paged";
import { w as billing } from "../words";
import { SetHousehold } from "./SetHousehold";
import { w } from "./words";

const SET = Billing.method.setHousehold;

/** Without a household a new one is set; without `from` somebody moves in. */
interface Open {
  household?: Household;
  from?: string;
  isRemoval?: boolean;
}

export function Households() {
  const request = wanted();
  const households = useAnswer((options) => api.billing.listHouseholds(request, options), [JSON.stringify(request)]);
  const [open, setOpen] = useState<Open>();
  const close = () => {
    setOpen(undefined);
    households.again();
  };
  return (
    <>
      <Head title={billing.households} answer={w.householdsText} acts={[SET]}>
        <Act call={SET} look="main" onClick={() => setOpen({})}>
          {w.addHousehold}
        </Act>
      </Head>
      <section class="stack billing-top live">
        <Find label={billing.findStatement} />
        <Answered of={current(households)} example={HOUSEHOLDS}>
          {({ households, total }) => (
            <>
              {total === 0 ? (
                <p class="dim">{request.search ? billing.nothingFound : w.noHouseholds}</p>
              ) : (
                <HouseholdTable households={households} onOpen={setOpen} />
              )}
              <Pager total={total} />
            </>
          )}
        </Answered>
      </section>
      {open && !open.isRemoval && <SetHousehold household={open.household} from={open.from} onClose={close} />}
      {open?.isRemoval && (
        <Ask
          title={w.cancelTitle(open.household?.path ?? "", dayText(open.from ?? ""))}
          sub={w.cancelText}
          leave={w.keep}
          act={w.removeAct}
          isRisky
          onAct={(reason) => api.billing.setHousehold({ place: open.household?.place, from: open.from, cancel: true }, because(reason))}
          onClose={close}
        />
      )}
    </>
  );
}

function HouseholdTable({ households, onOpen }: { households: readonly Household[]; onOpen: (open: Open) => void }) {
  const row = (household: Household, { from = "", to = "", account = "", name = "", area = "" }: Partial<Tenancy>, index: number) => {
    const act = (text: string, open: Open) => (
      <Act call={SET} look="bare" onClick={() => onOpen({ household, ...open })}>
        {text}
      </Act>
    );
    return (
      <tr key={`${JSON.stringify(household.place)} ${from}`}>
        {index === 0 && (
          <td class="med own billing-home" rowSpan={household.tenancies.length || 1}>
            {household.path}
          </td>
        )}
        <td class="grows">
          {account || <span class="faint">{w.vacant}</span>} <span class="dim">{name}</span>
          {(from || to) && <span class="under">{period({ from, to })}</span>}
        </td>
        <td class="num">
          {decimal(area)}
          <span class="u on-phone">m²</span>
        </td>
        <td class="own">
          <div class="billing-acts">
            {!to && act(w.moveIn, {})}
            {from && act(w.remove, { from, isRemoval: true })}
            {act(w.change, { from })}
          </div>
        </td>
      </tr>
    );
  };
  return (
    <div class="scroll">
      <table class="tbl stacked">
        <thead>
          <tr>
            <th>{billing.home}</th>
            <th>{billing.account}</th>
            <th class="num">m²</th>
            <th>
              <span class="unseen">{billing.actions}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {households.flatMap((household) => (household.tenancies.length ? household.tenancies : [{}]).map((tenancy, index) => row(household, tenancy, index)))}
        </tbody>
      </table>
    </div>
  );
}
