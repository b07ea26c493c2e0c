// What is at stake in an issued run that is out of date.
import type { Outdated } from "../api/generated/billing_pb";
import { counted, money, number } from "../format/number";
import { words } from "../language/words";

const w = words({
  statements: (n: number) => [counted(n, "statement"), `${number(n)} 份账单`, counted(n, "Abrechnung", "Abrechnungen")],
  tooLittle: (amount: string) => [`${amount} too little`, `少收 ${amount}`, `${amount} zu wenig`],
  tooMuch: (amount: string) => [`${amount} too much`, `多收 ${amount}`, `${amount} zu viel`],
});

/** `3 statements · 12.40 EUR too much` */
export function stakeText({ statements, tooLittle, tooMuch, isPartial }: Outdated): string {
  const has = (amounts: object) => Object.keys(amounts).length > 0;
  const parts = [w.statements(statements), has(tooLittle) && w.tooLittle(money(tooLittle)), has(tooMuch) && w.tooMuch(money(tooMuch))];
  return `${isPartial ? "≥ " : ""}${parts.filter(Boolean).join(" · ")}`;
}
