// The fields for the place of a line or meter, and for its other labels.
import { words } from "../language/words";
import { type Bound, Input } from "./Field";
import type { LabelForm } from "./labelForm";
import { LEVELS, levelName } from "./placeNames";

const w = words({
  others: ["Other labels", "其他标签", "Weitere Labels"],
  known: [
    "Findings use target_cooling (K), target_room_temp (°C, otherwise 20) and calibration_due (2030-12-31).",
    "诊断会用到 target_cooling（K）、target_room_temp（°C，默认 20）和 calibration_due（2030-12-31）。",
    "Befunde nutzen target_cooling (K), target_room_temp (°C, sonst 20) und calibration_due (2030-12-31).",
  ],
});

interface Props {
  field: (name: keyof LabelForm) => Bound;
  /** What counts where a field stays empty. */
  inherited?: Readonly<Record<string, string>>;
}

export function LabelFields({ field, inherited }: Props) {
  return (
    <>
      <div class="fields of-three ask">
        {LEVELS.map((level) => (
          <Input key={level} label={levelName(level)} placeholder={inherited?.[level]} {...field(level)} />
        ))}
      </div>
      <Input label={w.others} class="ask" hint={w.known} placeholder="target_cooling=30; target_room_temp=21" {...field("labels")} />
    </>
  );
}
