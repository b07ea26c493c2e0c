// All pages: what they are called, where they are reached, and what draws them.
import type { ComponentType } from "preact";
import { at, type Section } from "./browser/places";
import { said, type Translated } from "./language/words";
import { Alarms } from "./pages/alarms/Alarms";
import { Audit } from "./pages/audit/Audit";
import { AccountPage } from "./pages/billing/account/AccountPage";
import { Billing, billingSections, runTitle } from "./pages/billing/Billing";
import { Explain } from "./pages/billing/explain/Explain";
import { Commands } from "./pages/commands/Commands";
import { Compare } from "./pages/compare/Compare";
import { Configuration } from "./pages/configuration/Configuration";
import { Findings, findingsTitle } from "./pages/findings/Findings";
import { Import } from "./pages/import/Import";
import { Lines } from "./pages/lines/Lines";
import { Meter } from "./pages/meter/Meter";
import { AllMeters } from "./pages/meters/AllMeters";
import { Missing } from "./pages/missing/Missing";
import { Nodes } from "./pages/nodes/Nodes";
import { Outlets } from "./pages/outlets/Outlets";
import { Plant } from "./pages/plant/Plant";
import { Profiles } from "./pages/profiles/Profiles";
import { Radio } from "./pages/radio/Radio";
import { Reports } from "./pages/reports/Reports";
import { Rules } from "./pages/rules/Rules";
import { Schedules } from "./pages/schedules/Schedules";
import { Settings } from "./pages/settings/Settings";
import { Setup } from "./pages/setup/Setup";
import { Today } from "./pages/today/Today";
import { Users } from "./pages/users/Users";

export interface Page {
  /** Its address. */
  path: string;
  title: Translated<string>;
  /** More words by which the search finds it. */
  about?: Translated<string>;
  /** `g` and this letter lead to it. */
  key?: string;
  /** Gets what stands behind the path, such as the line in /lines/S1. */
  View: ComponentType<{ name?: string }>;
  /** The tab that it belongs to, if it is none itself. */
  under?: string;
  /** Its parts, which stand among the tabs in its place. */
  sections?: () => readonly Section[];
  /** What a browser's tab calls the thing behind its path, unless that is a name. */
  titleOf?: (name: string) => string;
}

/** The pages of one kind of work. It opens with the first. */
export interface Group {
  title: Translated<string>;
  pages: readonly [Page, ...Page[]];
}

const numbered = (thing: Translated<string>) => (number: string) => `${said(thing)} ${number}`;

/** A phone has room for five. */
export const GROUPS: readonly Group[] = [
  {
    title: ["Today", "今日", "Heute"],
    pages: [
      { path: at.today(), title: ["Overview", "概览", "Überblick"], about: ["today", "今日", "Heute"], key: "t", View: Today },
      { path: at.alarms(), title: ["Alarms", "报警", "Alarme"], key: "w", View: Alarms, titleOf: numbered(["Alarm", "报警", "Alarm"]) },
      { path: at.rules(), title: ["Alarm rules", "报警规则", "Alarmregeln"], about: ["limit threshold", "限值 阈值", "Grenzwert Schwelle"], View: Rules },
    ],
  },
  {
    title: ["Heat", "热量", "Wärme"],
    pages: [
      { path: at.plant(), title: ["Plant", "热网", "Anlage"], about: ["heat building energy temperature ΔT cooling unit", "热量 楼栋 能耗 温度 温差 单位", "Wärme Gebäude Energie Temperatur Spreizung Einheit"], key: "p", View: Plant },
      { path: at.compare(), title: ["Compare", "对比", "Vergleich"], about: ["chart year before", "图表 同比 去年同期", "Diagramm Vorjahr"], key: "v", View: Compare },
      { path: at.findings(), title: ["Findings", "诊断", "Befunde"], about: ["faults work list round", "故障 工单 巡检", "Störungen Arbeitsliste Rundgang"], key: "f", View: Findings, titleOf: findingsTitle },
    ],
  },
  {
    title: ["Meters", "表计", "Zähler"],
    pages: [
      { path: at.meters(), title: ["All meters", "全部热表", "Alle Zähler"], key: "e", View: AllMeters },
      { path: at.missing(), title: ["Missing", "缺抄", "Fehlend"], key: "m", View: Missing },
      { path: at.lines(), title: ["Lines", "线路", "Linien"], key: "l", View: Lines },
      { path: at.radio(), title: ["Radio", "无线", "Funk"], about: ["wireless M-Bus LoRaWAN MQTT gateway keys decode telegram", "网关 密钥 数据源 解码 报文", "Wireless M-Bus LoRaWAN MQTT Gateway Schlüssel dekodieren Telegramm"], key: "o", View: Radio },
      { path: at.commands(), title: ["Commands", "指令", "Befehle"], key: "c", View: Commands, titleOf: numbered(["Command", "指令", "Befehl"]) },
      { path: at.schedules(), title: ["Schedules", "抄表计划", "Zeitpläne"], about: ["time zone season", "时区 供暖季", "Zeitzone Heizperiode"], key: "s", View: Schedules },
      { path: at.import(), title: ["Import", "导入", "Import"], about: ["export list XLSX", "导出 清单 XLSX", "Export Liste XLSX"], key: "i", View: Import },
      { path: at.profiles(), title: ["Profiles", "型号配置", "Profile"], about: ["model TOML decode telegram", "型号 解析 报文", "Modell TOML dekodieren Telegramm"], View: Profiles },
    ],
  },
  {
    title: ["Billing", "计费", "Heizkosten"],
    pages: [
      { path: at.billing(), title: ["Billing", "计费", "Heizkosten"], about: ["invoice tariff household", "账单 价格 住户", "Abrechnung Rechnung Tarif Nutzeinheit Nutzer"], key: "b", View: Billing, sections: billingSections, titleOf: runTitle },
      { path: at.reports(), title: ["Reports", "报表", "Berichte"], about: ["consumption export daily report flagged readings read rate ledger", "用量 导出 日报 可疑读数 质量标志 抄见率 抄到率", "Verbrauch Export Tagesbericht auffällige Ablesungen Ablesequote"], key: "r", View: Reports },
    ],
  },
  {
    title: ["System", "系统", "System"],
    pages: [
      { path: at.nodes(), title: ["Nodes", "节点", "Knoten"], key: "n", View: Nodes },
      { path: at.configuration(), title: ["Configuration", "配置", "Konfiguration"], about: ["mail server retention backup DTU port single sign-on cloud", "邮件服务器 保留期 备份 DTU 端口 单点登录 云", "Mailserver Aufbewahrung Sicherung DTU Port Single Sign-on Cloud"], View: Configuration },
      { path: at.users(), title: ["Users and tokens", "用户与令牌", "Benutzer und Tokens"], key: "u", View: Users },
      { path: at.outlets(), title: ["Outlets", "推送出口", "Ausgänge"], about: ["feed webhook MQTT folder Home Assistant", "数据流 Webhook MQTT 文件夹", "Feed Webhook MQTT Ordner Home Assistant"], View: Outlets },
      { path: at.audit(), title: ["Audit log", "审计日志", "Audit-Log"], key: "a", View: Audit },
      { path: at.settings(), title: ["Settings", "设置", "Einstellungen"], View: Settings },
    ],
  },
];

export const PAGES: readonly Page[] = GROUPS.flatMap((group) => group.pages);

/** Reached from other pages. */
const INNER: readonly Page[] = [
  { path: at.meters(), title: ["Meter", "热表", "Zähler"], View: Meter, under: at.meters() },
  { path: at.setup(), title: ["Find meters", "搜索热表", "Zähler suchen"], View: Setup, under: at.lines() },
  { path: "/accounts", title: ["Account", "用户", "Konto"], View: AccountPage, under: at.billing() },
  { path: at.explain({}), title: ["Explanation", "计费依据", "Erläuterung"], View: Explain, under: at.billing() },
];

export const isMarked = (tab: Page, page?: Page): boolean => tab === page || tab.path === page?.under;

export const groupOf = (page?: Page): Group | undefined => GROUPS.find((group) => group.pages.some((tab) => isMarked(tab, page)));

/** The page at an address, and what stands behind its path. */
export function pageAt(path: string): { page: Page; name?: string } | undefined {
  const [, first = "", name, ...more] = path.split("/");
  // A list and one thing of it may share their path.
  const page = (name ? [...INNER, ...PAGES] : [...PAGES, ...INNER]).find((page) => page.path === `/${first || "today"}`);
  if (!page || more.length > 0) return undefined;
  return name ? { page, name: decodeURIComponent(name) } : { page };
}
