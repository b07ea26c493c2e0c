// Marks of readings that may be wrong; docs/reference/quality-flags.md says what they mean.
import { type Translated, said } from "../language/words";

const DOUBTS: Readonly<Record<string, Translated<string>>> = {
  "invalid-value": ["Value marked as invalid", "数值无效", "Wert als ungültig markiert"],
  "meter-error": ["Meter reports an error", "热表报错", "Zähler meldet einen Fehler"],
  "low-battery": ["Low battery", "电池电量低", "Batterie schwach"],
  "out-of-range": ["Value out of range", "数值超出范围", "Wert außerhalb des Bereichs"],
  "clock-off": ["Clock is off", "时钟偏差", "Uhr geht falsch"],
  incomplete: ["Answer incomplete", "应答不完整", "Antwort unvollständig"],
  "unread-register": ["Register not stored", "有累计值未保存", "Register nicht gespeichert"],
  implausible: ["Value not plausible", "数值不合理", "Wert nicht plausibel"],
  "index-back": ["Counter went back", "读数倒退", "Zählerstand gesunken"],
  jump: ["Counter jumped", "读数跳变", "Zählerstand gesprungen"],
  "unit-changed": ["Unit changed", "单位变化", "Einheit geändert"],
  "meter-changed": ["Another meter answers", "应答的是另一块表", "Anderer Zähler antwortet"],
};

export const doubtName = (doubt: string): string => (DOUBTS[doubt] ? said(DOUBTS[doubt]) : doubt);
