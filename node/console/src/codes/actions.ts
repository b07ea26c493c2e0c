// What can be asked of a meter: valve-percent=40 is "Set valve to 40 %".
import { said, words } from "../language/words";
import { named } from "./bills";
import { ACTIONS, COMMAND_STATES } from "./generated/words";

export function actionName(action: string): string {
  const [name = "", value = ""] = action.split("=");
  const known = ACTIONS[name];
  return known ? said(known).replace("{value}", () => value) : action;
}

export const stateName = named(COMMAND_STATES);

const holds = words({
  approval: ["awaits approval", "等待批准", "wartet auf Freigabe"],
  paused: ["paused", "已暂停", "angehalten"],
});

/** Names the state of a command. A queued one is named by the `hold` of it or its batch, if there is one. */
export const heldStateName = (state: string, hold: string): string =>
  state === "queued" && hold ? holds[hold === "approval" ? "approval" : "paused"] : stateName(state);
