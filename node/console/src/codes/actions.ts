// What can be asked of a meter: valve-percent=40 is "Set valve to 40 %".
import { said } from "../language/words";
import { named } from "./bills";
import { ACTIONS, COMMAND_STATES } from "./generated/words";

export function actionName(action: string): string {
  const [name = "", value = ""] = action.split("=");
  const known = ACTIONS[name];
  return known ? said(known).replace("{value}", () => value) : action;
}

export const stateName = named(COMMAND_STATES);
