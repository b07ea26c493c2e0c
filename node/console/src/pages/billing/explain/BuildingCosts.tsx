// The costs of a building, and each step by which the cluster divided them into pools.
import type { CostSharing, SharedPart, UserGroup } from "../../../api/generated/billing_pb";
import { partName, sharedByName } from "../../../codes/bills";
import { period } from "../../../format/days";
import { decimal } from "../../../format/number";
import { w as billing } from "../words";
import { calculation } from "./calculation";
import { itemName, w } from "./words";

interface StepProps {
  name: string;
  under?: string;
  how?: string;
  result: string;
  look?: string;
}

function Step({ name, under, how, result, look }: StepProps) {
  return (
    <tr class={look}>
      <td>
        {name}
        {under && <span class="under">{under}</span>}
      </td>
      <td>{how}</td>
      <td class="num nowrap">{result}</td>
    </tr>
  );
}

const kwh = (amount: string): string => `${decimal(amount)}\u00a0kWh`;

export function BuildingCosts({ sharing, currency }: { sharing: CostSharing; currency: string }) {
  const { charges, costs, total, heatKwh, hotWaterKwh, hotWaterFormula, parts, fuelKwh, co2, groups } = sharing;
  const whole = parts.some(({ part }) => part === "hot-water") ? fuelKwh || heatKwh : undefined;
  return (
    <table class="tbl">
      <thead>
        <tr>
          <th>{w.buildingCosts}</th>
          <th>{w.calculation}</th>
          <th class="num">
            {billing.amount} <span class="u">{currency}</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {charges.map((it) => (
          <Step
            key={`${it.item} ${it.name} ${it.from}`}
            name={it.name || itemName(it.item)}
            under={`${it.tariff} · ${period(it)}`}
            how={calculation(it)}
            result={decimal(it.amount)}
          />
        ))}
        {costs.map((it) => (
          <Step
            key={`${it.name} ${it.from}`}
            name={it.name}
            under={`${partName(it.part)} · ${period(it)}`}
            how={it.quantity && `${decimal(it.quantity)}\u00a0${it.unit}`}
            result={decimal(it.amount)}
          />
        ))}
        <Step name={w.allHomes} result={decimal(total)} look="b" />
        {co2 && !co2.isOnlyShown && (
          <Step
            name={w.landlordCo2}
            under={`${decimal(co2.kgPerM2)}\u00a0kg/m²`}
            how={`${decimal(co2.cost)} × ${decimal(co2.landlordPercent)}\u00a0%`}
            result={`−${decimal(co2.landlord)}`}
          />
        )}
        {costs
          .filter((it) => it.sharedBy)
          .map((it) => (
            <Step
              key={`${it.name} ${it.from}`}
              name={it.name}
              how={sharedByName(it.sharedBy)}
              result={it.amount.startsWith("-") ? `+${decimal(it.amount.slice(1))}` : `−${decimal(it.amount)}`}
            />
          ))}
        {hotWaterFormula && <Step name={w.hotWaterHeat} how={hotWaterFormula} result={kwh(hotWaterKwh)} />}
        {parts.map((part) => (
          <Part key={`${part.part} ${part.group}`} part={part} of={whole} group={groups.find(({ devices }) => devices === part.group)} />
        ))}
      </tbody>
    </table>
  );
}

/** `of` is the building's heat, if it has another part. */
function Part({ part, of, group }: { part: SharedPart; of?: string; group?: UserGroup }) {
  const [amount, byUse, byArea] = [decimal(part.amount), decimal(part.byUse), decimal(part.byArea)];
  const own = Number(part.own) === 0 ? "" : ` + ${decimal(part.own)}`;
  const ofArea = itemName(`${part.part}-area`);
  return (
    <>
      {group && <Step name={partName(part.part)} under={w.group(kwh(group.kwh))} result={amount} look="b" />}
      {of && !group && <Step name={partName(part.part)} how={`${decimal(part.joint)} × ${kwh(part.kwh)} ÷ ${kwh(of)}${own}`} result={amount} look="b" />}
      {part.isByAreaAlone ? (
        <Step name={ofArea} under={w.byAreaAlone(decimal(part.estimatedAreaPercent))} result={byArea} />
      ) : (
        <>
          <Step name={itemName(`${part.part}-use`)} how={part.usePercent ? `${amount} × ${decimal(part.usePercent)}\u00a0%` : w.heatCharge} result={byUse} />
          <Step name={ofArea} how={`${amount} − ${byUse}`} result={byArea} />
        </>
      )}
    </>
  );
}
