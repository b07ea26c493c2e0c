// The figures of a place or meter, each with its estimated share.
import "./heat.css";
import type { GetHeatReply } from "../../api/generated/heat_pb";
import { decimalsFor, FIGURES, type Figure, figureName, shareText, shown, valueIn } from "./figures";
import { changeText } from "./figures";
import { w } from "./words";

interface Props {
  heat: GetHeatReply;
  /** With the figures of the period before, which the text around has to name. */
  isCompared?: boolean;
}

export function FigureRow({ heat, isCompared }: Props) {
  return (
    <dl class="figures live">
      {FIGURES.map((figure) => (
        <OfHeat key={figure.key} figure={figure} heat={heat} isCompared={isCompared} />
      ))}
      {heat.outdoorCelsius !== undefined && (
        <Cell name={w.outdoor} unit="°C" value={heat.outdoorCelsius} before={isCompared ? heat.previousOutdoorCelsius : undefined} basis="" />
      )}
    </dl>
  );
}

function OfHeat({ figure, heat: { total, unit }, isCompared }: Props & { figure: Figure }) {
  const value = valueIn(total?.figures, figure);
  const share = total?.figures && figure.estimated?.(total.figures);
  const known = share ? w.estimated(shareText(share)) : "";
  return (
    <Cell
      name={figureName(figure)}
      unit={figure.unit || unit}
      value={value}
      before={isCompared ? valueIn(total?.previous, figure) : undefined}
      // The change is that of the energy per day, and periods differ in length.
      change={isCompared && figure.key === "power" ? total?.change : undefined}
      basis={value !== undefined ? known : figure.key === "area" ? w.noArea : ""}
      isEstimated={Boolean(share) && value !== undefined}
    />
  );
}

interface CellProps {
  name: string;
  unit: string;
  value?: number;
  before?: number;
  change?: number;
  /** Why it is not simply what was measured. */
  basis: string;
  isEstimated?: boolean;
}

function Cell({ name, unit, value, before, change, basis, isEstimated }: CellProps) {
  const decimals = decimalsFor(unit, [value, before]);
  return (
    <div>
      <dt>{name}</dt>
      <dd class="value">
        {shown(value, decimals)}
        <span class="u">{unit}</span>
      </dd>
      <dd class="dim">
        {before !== undefined && w.before(shown(before, decimals))} {change !== undefined && <b>{changeText(change)}</b>}
      </dd>
      <dd class={isEstimated ? "info" : "faint"}>{basis}</dd>
    </div>
  );
}
