// Findings of the heat analysis in the language of the page.
import type { Finding } from "../api/generated/heat_pb";
import { named } from "./bills";
import { FINDINGS } from "./generated/catalogue";
import { problemText } from "./problems";

export const kindName = named({
  "poor-cooling": ["Poor cooling", "温差偏小"],
  "swapped-sensors": ["Swapped sensors", "温度探头装反"],
  "stuck-meter": ["Stuck meter", "热表停走"],
  "energy-mismatch": ["Energy mismatch", "热量与流量温差不符"],
  "valve-leak": ["Leaking valve", "阀门关不严"],
  imbalance: ["Building out of balance", "总分表不平衡"],
  "unusual-use": ["Unusual use", "用热异常"],
  "calibration-due": ["Calibration due", "检定到期"],
});

/** What was found, and what to check on site. */
export function findingText({ kind, parameters, what, check }: Finding): readonly [what: string, check: string] {
  const [found, step] = problemText({ code: kind, parameters, what, remedy: check }, FINDINGS);
  return [found.replaceAll(" m3", " m³"), step];
}
