// A technician's round: first the choice of findings and unread meters, then their list.
import "./round.css";
import { asked } from "../../../browser/address";
import { Chooser } from "./Chooser";
import { Sheet } from "./Sheet";

export function Round() {
  return asked<string>("show", "") === "list" ? <Sheet /> : <Chooser />;
}
