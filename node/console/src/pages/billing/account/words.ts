import { words } from "../../../language/words";

export const w = words({
  title: (account: string) => [`Account ${account}`, `户号 ${account}`, `Konto ${account}`],
  noContact: ["No e-mail or postal address is entered.", "未填写电子邮箱或邮寄地址。", "Weder E-Mail-Adresse noch Postanschrift ist erfasst."],
  homes: ["Homes", "房屋", "Nutzeinheiten"],
  noStatements: ["No run has a statement for this account yet.", "还没有该用户的账单。", "Noch kein Lauf hat eine Abrechnung für dieses Konto."],
  noAdvances: ["Nothing was paid in advance.", "没有预付款。", "Es wurde nichts vorausgezahlt."],
  explain: ["Explanation", "计费依据", "Erläuterung"],
  noMeter: ["no meter", "无表计", "kein Zähler"],
});
