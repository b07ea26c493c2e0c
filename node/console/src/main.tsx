import { render } from "preact";
import "./styles/tokens.css";
import "./styles/console.css";
import "./styles/added.css";
import { followPlant } from "./api/plant";
import { begin, followLoginLinks } from "./api/session";
import { followStatus } from "./api/status";
import { followLinks } from "./browser/address";
import { followArrows } from "./browser/arrows";
import { Console } from "./shell/Console";

followLinks();
followLoginLinks();
followArrows();
followStatus();
followPlant();
begin();
render(<Console />, document.body);
