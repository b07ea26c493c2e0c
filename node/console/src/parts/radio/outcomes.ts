// What became of a sender's last message, in a few words.
import type { HeardSender } from "../../api/generated/radio_pb";
import { reason } from "../../codes/reasons";
import { type Translated, said } from "../../language/words";
import type { Kind } from "../Mark";

const OUTCOMES = new Map<string, readonly [Kind, Translated<string>]>([
  ["", ["open", ["needs a model", "需指定型号", "braucht ein Modell"]]],
  ["decoded", ["sure", ["decrypted", "已解密", "entschlüsselt"]]],
  ["clear", ["sure", ["not encrypted", "未加密", "unverschlüsselt"]]],
  ["no-key", ["miss", ["no key", "缺少密钥", "kein Schlüssel"]]],
  ["wrong-key", ["miss", ["wrong key", "密钥错误", "falscher Schlüssel"]]],
  ["bad-mac", ["miss", ["wrong key, or altered", "密钥错误或报文被改动", "falscher Schlüssel oder verändert"]]],
  ["clear-text", ["miss", ["refused: not encrypted", "未加密，已拒收", "abgelehnt: unverschlüsselt"]]],
  ["replayed", ["late", ["refused: replayed", "重放报文，已拒收", "abgelehnt: wiederholt"]]],
  ["format-unknown", ["late", ["waits for a full telegram", "等待完整报文", "wartet auf ein volles Telegramm"]]],
  ["undecodable", ["miss", ["cannot be decoded", "无法解码", "nicht dekodierbar"]]],
  ["no-main-register", ["late", ["no main value", "缺少主要数值", "kein Hauptwert"]]],
  ["meter-error", ["miss", ["reports an error", "报告故障", "meldet einen Fehler"]]],
  ["already-decrypted", ["miss", ["needs decrypted=yes", "需要 decrypted=yes", "braucht decrypted=yes"]]],
  ["decoded-only", ["miss", ["only decoded fields", "只有解码字段", "nur dekodierte Felder"]]],
  ["wrong-meter", ["miss", ["another serial number", "表号不符", "andere Seriennummer"]]],
  ["disabled", ["open", ["disabled", "已停用", "deaktiviert"]]],
]);

type Heard = Pick<HeardSender, "dialect" | "outcome"> & { meter?: string };

export function outcomeOf({ dialect, outcome, meter }: Heard): { kind: Kind; text: string } {
  // It has its profile by now.
  if (meter && !outcome) return { kind: "open", text: said(["waits for the next one", "等待下一条报文", "wartet auf die nächste"]) };
  // Its network server has the keys.
  if (dialect === "lorawan" && (outcome === "decoded" || outcome === "clear")) return { kind: "sure", text: said(["decoded", "已解码", "dekodiert"]) };
  const known = OUTCOMES.get(outcome);
  return known ? { kind: known[0], text: said(known[1]) } : { kind: "miss", text: reason(outcome) };
}

/** Whether another key may help. */
export const lacksKey = ({ dialect, outcome }: Heard): boolean => dialect === "mbus" && ["no-key", "wrong-key", "bad-mac"].includes(outcome);
