import { useState } from "preact/hooks";
import { useAnswer } from "../../../api/answer";
import { api, because } from "../../../api/client";
import { Billing, type Tariff } from "../../../api/generated/billing_pb";
import { period } from "../../../format/days";
import { decimal, price } from "../../../format/number";
import { Act } from "../../../parts/Act";
import { Answered } from "../../../parts/Answered";
import { Ask } from "../../../parts/Ask";
import { Head } from "../../../parts/Head";
import { selectorText } from "../../../parts/PlacePicker";
import { byAmount, type SortKeys, sortedBy } from "../../../parts/SortHeading";
import { TARIFFS } from "../example";
import { Buttons, List } from "../List";
import { w as billing } from "../words";
import { PriceList, w as priceList } from "./PriceList";
import { SetTariff } from "./SetTariff";
import { allocationName, perName, w } from "./words";

/** Without a tariff a new one is added. */
interface Open {
  tariff?: Tariff;
  isRemoval?: boolean;
  isFollowed?: boolean;
  isPriceList?: boolean;
}

export function Tariffs() {
  const tariffs = useAnswer((options) => api.billing.listTariffs({}, options), []);
  const [open, setOpen] = useState<Open>();
  const close = () => {
    setOpen(undefined);
    tariffs.again();
  };
  const removed = open?.isRemoval && open.tariff;
  return (
    <>
      <Head title={billing.tariffs} answer={w.tariffsText} acts={[Billing.method.setTariff]}>
        <Act call={Billing.method.setTariff} onClick={() => setOpen({ isPriceList: true })}>
          {priceList.add}
        </Act>
        <Act call={Billing.method.setTariff} look="main" onClick={() => setOpen({})}>
          {w.addTariff}
        </Act>
      </Head>
      <Answered of={tariffs} example={TARIFFS}>
        {({ tariffs }) => (tariffs.length > 0 ? <TariffTable tariffs={tariffs} onOpen={setOpen} /> : <p class="dim billing-top">{w.noTariffs}</p>)}
      </Answered>
      {open?.isPriceList && <PriceList known={open.tariff} onClose={close} />}
      {open && !removed && !open.isPriceList && (
        <SetTariff known={open.tariff} isFollowed={open.isFollowed} all={tariffs.value?.tariffs ?? []} presets={tariffs.value?.presets ?? []} onClose={close} />
      )}
      {removed && (
        <Ask
          title={w.removeTitle(removed.name)}
          sub={w.removeText}
          facts={[[billing.period, period(removed)]]}
          leave={w.keep}
          act={w.removeAct}
          isRisky
          onAct={(reason) => api.billing.removeTariff({ name: removed.name, from: removed.from }, because(reason))}
          onClose={close}
        />
      )}
    </>
  );
}

function Prices({ tariff }: { tariff: Tariff }) {
  const [per, unit] = [perName(tariff.per || "month"), tariff.unit || "kWh"];
  const prices = [
    [w.heatPrice, tariff.heatPrice, unit],
    [w.coolingPrice, tariff.coolingPrice, unit],
    [w.fixed, tariff.fixed, per],
    [w.byArea, tariff.areaPrice, `m²/${per}`],
    [w.cap, tariff.cap, `m²/${per}`],
  ] as const;
  return (
    <ul>
      {prices
        .filter(([, amount]) => amount)
        .map(([name, amount, of]) => (
          <li key={name}>
            <span class="dim">{name}</span>{" "}
            <span class="nowrap">
              {price(amount)} {tariff.currency}/{of}
            </span>
          </li>
        ))}
      {tariff.priceList && <li class="dim">{priceList.hasList}</li>}
      {tariff.taxPercent && <li class="dim">{w.taxed(decimal(tariff.taxPercent), tariff.isTaxIncluded ? w.taxIncluded : w.taxAdded)}</li>}
      {(tariff.allocation || tariff.preset) && <li class="dim">{allocationName(tariff.allocation || tariff.preset)}</li>}
    </ul>
  );
}

const KEYS: SortKeys<Tariff> = {
  name: ({ name }) => name,
  from: ({ from }) => from,
  place: ({ selector }) => selectorText(selector) || w.allHomes,
  homes: ({ homes }) => homes,
  price: ({ heatPrice }) => byAmount(heatPrice),
};

function TariffTable({ tariffs, onOpen }: { tariffs: readonly Tariff[]; onOpen: (open: Open) => void }) {
  const row = (tariff: Tariff) => (
    <tr key={`${tariff.name} ${tariff.from}`}>
      <td class="med">{tariff.name}</td>
      <td>{period(tariff)}</td>
      <td class="own">{selectorText(tariff.selector) || w.allHomes}</td>
      <td class={tariff.homes === 0 ? "own bad b" : "own"}>{tariff.homes === undefined ? "" : w.selectsHomes(tariff.homes)}</td>
      <td class="own">
        <Prices tariff={tariff} />
      </td>
      <Buttons>
        <Act call={Billing.method.removeTariff} look="bare" onClick={() => onOpen({ tariff, isRemoval: true })}>
          {w.remove}
        </Act>
        <Act call={Billing.method.setTariff} look="bare" onClick={() => onOpen({ tariff })}>
          {w.change}
        </Act>
        <Act call={Billing.method.setTariff} look="bare" onClick={() => onOpen({ tariff, isFollowed: true })}>
          {w.newPrices}
        </Act>
        <Act call={Billing.method.setTariff} look="bare" onClick={() => onOpen({ tariff, isPriceList: true })}>
          {priceList.open}
        </Act>
      </Buttons>
    </tr>
  );
  const idle = tariffs.filter(({ homes, selector }) => homes === 0 && selector);
  return (
    <section class="stack billing-top live">
      {idle.map(({ name, from }) => (
        <p key={`${name} ${from}`} class="note late billing-note billing-hint" role="status">
          {w.selectsNone(name)}
        </p>
      ))}
      <List
        columns={[
          ["name", w.tariff],
          ["from", billing.period],
          ["place", w.where],
          ["homes", w.whichHomes],
          ["price", w.prices],
        ]}
      >
        {sortedBy(tariffs, KEYS).map(row)}
      </List>
    </section>
  );
}
