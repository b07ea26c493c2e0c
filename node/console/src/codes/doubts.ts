// Marks of readings that may be wrong; docs/reference/quality-flags.md says what they mean.
import { type Both, said } from "../language/words";

const DOUBTS: Readonly<Record<string, Both<string>>> = {
  "invalid-value": ["Value marked as invalid", "数值无效"],
  "meter-error": ["Meter reports an error", "热表报错"],
  "low-battery": ["Low battery", "电池电量低"],
  "out-of-range": ["Value out of range", "数值超出范围"],
  "clock-off": ["Clock is off", "时钟偏差"],
  incomplete: ["Answer incomplete", "应答不完整"],
  "unread-register": ["Register not stored", "有累计值未保存"],
  implausible: ["Value not plausible", "数值不合理"],
  "index-back": ["Counter went back", "读数倒退"],
  jump: ["Counter jumped", "读数跳变"],
  "unit-changed": ["Unit changed", "单位变化"],
  "meter-changed": ["Another meter answers", "应答的是另一块表"],
};

export const doubtName = (doubt: string): string => (DOUBTS[doubt] ? said(DOUBTS[doubt]) : doubt);
