// Words that the cluster uses within its sentences. A word that is not here stays as it is.
import { said } from "../language/words";
import { QUANTITIES } from "./generated/quantities";

/** By the English word. */
export type Glossary = Readonly<Record<string, readonly [chinese: string, german: string]>>;

export const lookUp = (glossary: Glossary, word: string): string | undefined =>
  Object.hasOwn(glossary, word) ? said([word, ...glossary[word]!]) : undefined;

const TERMS: Glossary = {
  ...Object.fromEntries(Object.entries(QUANTITIES).map(([name, { labels }]) => [name, [labels[1], labels[2]] as const])),
  // things
  meter: ["热表", "Zähler"],
  line: ["线路", "Linie"],
  node: ["节点", "Knoten"],
  command: ["指令", "Befehl"],
  batch: ["批量指令", "Sammelbefehl"],
  user: ["用户", "Benutzer"],
  outlet: ["推送出口", "Ausgang"],
  start: ["起点", "Beginn"],
  token: ["令牌", "Token"],
  role: ["角色", "Rolle"],
  state: ["状态", "Zustand"],
  flag: ["质量标志", "Qualitätshinweis"],
  name: ["名称", "Name"],
  address: ["地址", "Adresse"],
  note: ["备注", "Notiz"],
  reason: ["原因", "Grund"],
  severity: ["级别", "Schweregrad"],
  machine: ["云主机", "Maschine"],
  "schedule policy": ["抄表计划", "Richtlinie"],
  alarm: ["报警", "Alarm"],
  silence: ["静音", "Stummschaltung"],
  new: ["新建", "neu"],
  on: ["开启", "an"],
  off: ["关闭", "aus"],
  // alarm rules
  "alarm rule": ["报警规则", "Alarmregel"],
  region: ["区域", "Region"],
  station: ["换热站", "Station"],
  community: ["小区", "Liegenschaft"],
  building: ["楼栋", "Gebäude"],
  unit: ["单元", "Aufgang"],
  household: ["住户", "Wohnung"],
  entrance: ["单元", "Aufgang"],
  flat: ["住户", "Wohnung"],
  below: ["低于", "unter"],
  above: ["高于", "über"],
  // roles
  metrics: ["监控指标", "Metriken"],
  viewer: ["查看员", "Betrachter"],
  clerk: ["计费员", "Sachbearbeiter"],
  operator: ["操作员", "Bediener"],
  engineer: ["工程师", "Techniker"],
  admin: ["管理员", "Administrator"],
  // parities
  even: ["偶校验", "gerade"],
  odd: ["奇校验", "ungerade"],
  none: ["无校验", "keine"],
  // fields of a schedule as cron writes them
  minute: ["分钟", "Minute"],
  hour: ["小时", "Stunde"],
  "day of month": ["日期", "Tag des Monats"],
  month: ["月份", "Monat"],
  "day of week": ["星期", "Wochentag"],
  calendar: ["日历", "Kalender"],
  "fleet rules": ["伸缩规则", "Flottenregeln"],
  "valve rules": ["关阀条件", "Ventilregeln"],
  // billing
  tariff: ["价格", "Tarif"],
  issuer: ["出账单位", "Aussteller"],
  cost: ["费用", "Kostenposten"],
  account: ["户号", "Konto"],
  "advance of account": ["预付款，户号", "Vorauszahlung des Kontos"],
  run: ["结算批次", "Lauf"],
  cooling_energy: ["冷量", "Kälte"],
  readings: ["历史读数", "Ablesungen"],
  households: ["住户", "Nutzeinheiten"],
  costs: ["楼栋费用", "Kosten"],
  accounts: ["用户联系方式", "Konten"],
  advances: ["预付款", "Vorauszahlungen"],
  "no month": ["无", "keiner"],
  weather: ["室外气温", "Außentemperaturen"],
  allocator_units: ["热分配计读数", "Verbrauchseinheiten"],
  open_time: ["开启时间", "Öffnungszeit"],
  fixed: ["固定费用", "Grundpreis"],
  area: ["基本热费", "Flächenpreis"],
  heat: ["计量热费", "Wärme"],
  cooling: ["计量冷费", "Kälte"],
  "m² · month": ["m² · 月", "m² · Monat"],
  fuel: ["燃料", "Brennstoff"],
  electricity: ["电费", "Betriebsstrom"],
  maintenance: ["维护", "Wartung"],
  metering: ["计量", "Messdienst"],
  other: ["其他", "Sonstiges"],
  joint: ["供暖和热水", "Heizung und Warmwasser"],
  heating: ["供暖", "Heizung"],
  "hot-water": ["热水", "Warmwasser"],
  // actions
  "read-now": ["抄读", "Ablesen"],
  "valve-open": ["开阀", "Ventil öffnen"],
  "valve-close": ["关阀", "Ventil schließen"],
  "valve-percent": ["调节阀门", "Ventil verstellen"],
  "set-clock": ["校时", "Uhr stellen"],
  "set-address": ["修改地址", "Adresse ändern"],
  "application-reset": ["应用复位", "Anwendung zurücksetzen"],
  raw: ["发送报文", "Bytes senden"],
  // what telegrams are about
  energy: ["热量", "Energie"],
  "settlement or cooling energy": ["结算热量或冷量", "Stichtags- oder Kälteenergie"],
  volume: ["累计流量", "Volumen"],
  "volume at the settlement day": ["结算日累计流量", "Volumen am Stichtag"],
  volume_flow: ["流量", "Durchfluss"],
  flow_temperature: ["供水温度", "Vorlauftemperatur"],
  return_temperature: ["回水温度", "Rücklauftemperatur"],
  temperature_difference: ["温差", "Spreizung"],
  "supply temperature": ["供水温度", "Vorlauftemperatur"],
  "return temperature": ["回水温度", "Rücklauftemperatur"],
  "operating hours": ["运行时间", "Betriebsstunden"],
  operating_time: ["运行时间", "Betriebszeit"],
  on_time: ["工作时间", "Einschaltzeit"],
  date: ["日期", "Datum"],
  date_time: ["日期时间", "Datum und Uhrzeit"],
  fabrication_number: ["出厂编号", "Fabrikationsnummer"],
  error_flags: ["故障标志", "Fehlerbits"],
  "heat meter": ["热量表", "Wärmezähler"],
  "cooling meter": ["冷量表", "Kältezähler"],
  "heat and cooling meter": ["冷热量表", "Wärme- und Kältezähler"],
  "water meter": ["水表", "Wasserzähler"],
  heat_outlet: ["热量（出口）", "Wärme (Rücklauf)"],
  heat_inlet: ["热量（入口）", "Wärme (Vorlauf)"],
  heat_cooling: ["冷热量", "Wärme und Kälte"],
  water: ["水", "Wasser"],
  warm_water: ["温水", "Warmwasser"],
  hot_water: ["热水", "Heißwasser"],
  cold_water: ["冷水", "Kaltwasser"],
  // how it is written
  instantaneous: ["瞬时值", "Momentanwert"],
  maximum: ["最大值", "Maximum"],
  minimum: ["最小值", "Minimum"],
  error: ["故障时的值", "Wert im Fehlerfall"],
  "BCD low byte first": ["BCD，低字节在前", "BCD, niedriges Byte zuerst"],
  "BCD high byte first": ["BCD，高字节在前", "BCD, hohes Byte zuerst"],
  profile: ["型号配置", "Profil"],
  settings: ["配置", "Konfiguration"],
  "coded as the profile says": ["按型号配置编码", "kodiert laut Profil"],
  "8 bit integer": ["8 位整数", "8-Bit-Ganzzahl"],
  "16 bit integer": ["16 位整数", "16-Bit-Ganzzahl"],
  "24 bit integer": ["24 位整数", "24-Bit-Ganzzahl"],
  "32 bit integer": ["32 位整数", "32-Bit-Ganzzahl"],
  "48 bit integer": ["48 位整数", "48-Bit-Ganzzahl"],
  "64 bit integer": ["64 位整数", "64-Bit-Ganzzahl"],
  "32 bit real": ["32 位浮点数", "32-Bit-Gleitkommazahl"],
  "variable length": ["变长", "variable Länge"],
  "variable data, long header": ["变长数据，长报头", "variable Daten, langer Kopf"],
  "variable data, short header": ["变长数据，短报头", "variable Daten, kurzer Kopf"],
  "variable data, no header": ["变长数据，无报头", "variable Daten, ohne Kopf"],
  main: ["主表", "Haupttabelle"],
  alternate: ["备用表", "Alternativtabelle"],
  // what is asked
  "data from the meter": ["热表的数据", "Daten vom Zähler"],
  "data for the meter": ["发给热表的数据", "Daten für den Zähler"],
  "request for data": ["请求数据", "Datenanforderung"],
  "link reset": ["链路复位", "Verbindung zurücksetzen"],
  "read holding registers": ["读保持寄存器", "Holding-Register lesen"],
  "read input registers": ["读输入寄存器", "Input-Register lesen"],
  "write a register": ["写寄存器", "ein Register schreiben"],
  "write registers": ["写多个寄存器", "mehrere Register schreiben"],
};

/** What a quality flag says of its meter. */
const FLAGS: Glossary = {
  "meter-error": ["热表报告故障", "Zähler meldet einen Fehler"],
  "low-battery": ["电池电量低", "Batterie schwach"],
  "clock-off": ["时钟不准", "Uhr geht falsch"],
  "invalid-value": ["热表标记某个值无效", "ein Wert ist als ungültig markiert"],
  "out-of-range": ["某个值大得不合理", "ein Wert ist unplausibel groß"],
  incomplete: ["应答的内容没有全部读取", "Antwort nicht vollständig gelesen"],
  "unread-register": ["应答中有累计值未被保存", "ein Register der Antwort wird nicht gespeichert"],
  "ambiguous-energy": ["报文中有两个无法区分的热量值，账单已暂缓", "zwei Energien mit gleichem Kopf, die Abrechnung wird zurückgehalten"],
  "ambiguous-volume": ["累计流量有两种读法，需由型号配置指明", "das Volumen ist auf zwei Arten lesbar, ein Profil muss entscheiden"],
  "ambiguous-value": ["报文中有两个无法区分的数值，均未保存", "zwei Werte mit gleichem Kopf, keiner wird gespeichert"],
  "broken-sensor": ["温度传感器故障（0.00 或 99.98 °C）", "ein Temperaturfühler ist defekt (0,00 oder 99,98 °C)"],
  implausible: ["数值超出此类热表的量程", "Wert außerhalb des Messbereichs solcher Zähler"],
  "index-back": ["累计值比以前小", "Zählerstand kleiner als zuvor"],
  jump: ["累计值增长过快", "Zählerstand steigt zu schnell"],
  "unit-changed": ["累计值的单位变了", "Einheit des Zählerstands geändert"],
  "meter-changed": ["应答的是另一块表", "ein anderer Zähler antwortet"],
};

export const flagText = (flag: string): string => lookUp(FLAGS, flag) ?? flag;

/** What a user may do: "viewer for everything", "operator for station=S1". */
const RIGHTS = /^(metrics|readings|viewer|clerk|operator|engineer|admin) for (.+)$/;

/** A word alone, or at the beginning: "energy 12 kWh", "energy, 10^3 Wh". */
export function term(value: string): string {
  const [, role, area] = RIGHTS.exec(value) ?? [];
  if (role && area === "everything") return said([value, `${role}，全部区域`, `${term(role)} für alles`]);
  if (role) return said([value, `${role}，区域 ${area}`, `${term(role)} für ${area}`]);
  const first = /^[\w-]+(?=[ ,]|$)/.exec(value)?.[0] ?? "";
  return lookUp(TERMS, value) ?? (lookUp(TERMS, first) ?? first) + value.slice(first.length);
}

/** What an import did: `l1: baud "2400" -> "9600"; l2: new; and 5 more`. */
export const changes = (value: string): string =>
  value
    .replaceAll('" -> "', '" → "')
    .replace(/: new(?=; |$)/g, said([": new", "：新建", ": neu"]))
    .replace(/; and (\d+) more$/, said(["$&", "；另有 $1 项", "; und $1 weitere"]));
