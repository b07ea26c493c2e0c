// The cluster's sentences name commands of the command line. Where the console does the same, they name its page instead.
import { at } from "../browser/places";
import { said, type Translated } from "../language/words";

const page = ([en, zh, de]: Translated<string>): Translated<string> => [`the ${en} page`, `“${zh}”页`, `Seite „${de}“`];

const BILLING = page(["Billing", "计费", "Abrechnung"]);
const LINES = page(["Lines", "线路", "Linien"]);
const NODES = page(["Nodes", "节点", "Knoten"]);
const RADIO = page(["Radio", "无线", "Funk"]);

/** By how a command begins. The first that fits counts. */
const PLACES: readonly (readonly [command: RegExp, name: Translated<string>, href: string])[] = [
  [/^alarm rule /, page(["Alarm rules", "报警规则", "Alarmregeln"]), at.rules()],
  [/^alarm /, page(["Alarms", "报警", "Alarme"]), at.alarms()],
  [/^finding /, page(["Findings", "诊断", "Befunde"]), at.findings()],
  [/^command /, page(["Commands", "指令", "Befehle"]), at.commands()],
  [/^(calendar|schedule) /, page(["Schedules", "抄表计划", "Zeitpläne"]), at.schedules()],
  [/^ledger /, page(["Missing", "缺抄", "Fehlend"]), at.missing()],
  [/^line (add|list|show|trace)/, LINES, at.lines()],
  [/^config (list|set|unset|confirm|test)/, page(["Configuration", "配置", "Konfiguration"]), at.configuration()],
  [/^outlet /, page(["Outlets", "推送出口", "Ausgänge"]), at.outlets()],
  [/^profile /, page(["Profiles", "型号配置", "Profile"]), at.profiles()],
  [/^meter list/, page(["All meters", "全部热表", "Alle Zähler"]), at.meters()],
  [/^reading list --flag/, page(["Reports", "报表", "Berichte"]), at.reports("flagged")],
  [/^(decode|reading (list|redecode))/, ["the meter's page", "该热表的页面", "Seite des Zählers"], at.meters()],
  [/^radio (gateways|forget)/, RADIO, at.radio({ tab: "gateways" })],
  [/^radio password/, RADIO, at.radio({ tab: "delivery" })],
  [/^radio /, RADIO, at.radio()],
  [/^(node (drain|remove|resume|retire)|fleet show|cloud check|join)/, NODES, at.nodes()],
  [/^household list/, BILLING, at.billing("households")],
  [/^tariff list/, BILLING, at.billing("tariffs")],
  [/^billing explain/, ["the explanation of its row", "该行的计费依据", "die Erläuterung seiner Zeile"], at.billing()],
  [/^(status|heat now)$/, page(["Today", "今日", "Heute"]), at.today()],
  [/^database accept-loss/, ["“Accept the loss” on Today", "“今日”页的“确认数据丢失”", "„Verlust hinnehmen“ auf der Seite „Heute“"], at.today()],
];

/** Plain words, a command for which there is no page, or the name of the page that stands for one. */
export interface Piece {
  text: string;
  isCommand?: boolean;
  href?: string;
}

function command(text: string): Piece {
  const found = text.startsWith("hearth ") && PLACES.find(([begin]) => begin.test(text.slice("hearth ".length)));
  return found ? { text: said(found[1]), href: found[2] } : { text, isCommand: true };
}

/** Commands stand in a sentence `like this`. */
export function pieces(sentence: string): Piece[] {
  const all = sentence.split("`").map((text, index): Piece => (index % 2 ? command(text) : { text }));
  // Nobody runs a page.
  return all.map((piece, index) => (all[index + 1]?.href ? { text: piece.text.replace(/\brun $/, "use ") } : piece));
}

/** The same where there can be no link. */
export const withPages = (sentence: string): string =>
  pieces(sentence)
    .map(({ text, isCommand }) => (isCommand ? `\`${text}\`` : text))
    .join("");
