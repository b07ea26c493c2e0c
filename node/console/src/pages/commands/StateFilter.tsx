// Narrows the history to what has a command in one state. The choice stands in the address.
import { asked, changed, go } from "../../browser/address";
import { stateName } from "../../codes/actions";
import { STATES } from "./outcomes";
import { w } from "./words";

/** Empty: any. */
export const askedState = (): string => STATES.find((state) => state === asked<string>("state", "")) ?? "";

export function StateFilter() {
  const choose = (state: string) => go(changed({ state: state || undefined, page: undefined }));
  return (
    <select class="in state-filter" name="state" aria-label={w.result} value={askedState()} onChange={(event) => choose(event.currentTarget.value)}>
      <option value="">{w.anyResult}</option>
      {STATES.map((state) => (
        <option key={state} value={state}>
          {stateName(state)}
        </option>
      ))}
    </select>
  );
}
