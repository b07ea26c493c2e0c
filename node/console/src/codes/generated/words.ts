// Generated from protocol/codes by `make codes`. Do not edit.
import type { Words } from "../table";

export const ACTIONS: Words = {
  "application-reset": ["Reset application", "应用复位", "Anwendung zurücksetzen"],
  "raw": ["Send bytes", "发送报文", "Bytes senden"],
  "read-now": ["Read now", "立即抄读", "Jetzt ablesen"],
  "set-address": ["Change address to {value}", "地址改为 {value}", "Adresse in {value} ändern"],
  "set-clock": ["Set clock", "校时", "Uhr stellen"],
  "valve-close": ["Close valve", "关阀", "Ventil schließen"],
  "valve-open": ["Open valve", "开阀", "Ventil öffnen"],
  "valve-percent": ["Set valve to {value} %", "阀门开度设为 {value} %", "Ventil auf {value} % stellen"],
};

export const CHARGE_ITEMS: Words = {
  "area": ["By area", "基本热费", "Flächenpreis"],
  "bonus-difference": ["Bonus or surcharge, difference to an earlier statement", "以往账单的奖惩差额", "Bonus oder Zuschlag, Differenz zu einer früheren Abrechnung"],
  "cap": ["Cap", "封顶减免", "Kürzung auf den Höchstbetrag"],
  "capacity": ["Capacity", "容量费", "Leistungspreis"],
  "cooling": ["Cooling", "计量冷费", "Kälte"],
  "cooling-difference": ["Cooling, difference to an earlier statement", "以往账单的冷量差额", "Kälte, Differenz zu einer früheren Abrechnung"],
  "fixed": ["Fixed part", "固定费用", "Grundpreis"],
  "heat": ["Heat", "计量热费", "Wärme"],
  "heat-difference": ["Heat, difference to an earlier statement", "以往账单的热量差额", "Wärme, Differenz zu einer früheren Abrechnung"],
  "heating-area": ["Heating by area", "供暖费（按面积）", "Grundkosten Heizung"],
  "heating-use": ["Heating by use", "供暖费（按用量）", "Verbrauchskosten Heizung"],
  "hot-water": ["Hot water", "热水费", "Warmwasser"],
  "hot-water-area": ["Hot water by area", "热水费（按面积）", "Grundkosten Warmwasser"],
  "hot-water-difference": ["Hot water, difference to an earlier statement", "以往账单的热水差额", "Warmwasser, Differenz zu einer früheren Abrechnung"],
  "hot-water-use": ["Hot water by use", "热水费（按用量）", "Verbrauchskosten Warmwasser"],
  "per-device": ["Cost per device", "按设备分摊的费用", "Kosten je Gerät"],
  "per-home": ["Cost per home", "按户分摊的费用", "Kosten je Nutzeinheit"],
  "temperature": ["Bonus or surcharge", "回水温度奖惩", "Bonus oder Zuschlag"],
  "water": ["Water", "水量费", "Heizwasser"],
  "water-difference": ["Water, difference to an earlier statement", "以往账单的水量差额", "Heizwasser, Differenz zu einer früheren Abrechnung"],
};

export const CHARGE_PERIODS: Words = {
  "month": ["month", "月", "Monat"],
  "period": ["period", "结算期", "Zeitraum"],
  "term": ["term", "供暖季", "Heizperiode"],
  "year": ["year", "年", "Jahr"],
};

export const COMMAND_STATES: Words = {
  "acknowledged": ["acknowledged", "已应答", "quittiert"],
  "answered": ["answered", "已返回", "beantwortet"],
  "cancelled": ["cancelled", "已取消", "abgebrochen"],
  "expired": ["expired", "已过期", "abgelaufen"],
  "failed": ["failed", "失败", "fehlgeschlagen"],
  "queued": ["queued", "排队中", "wartet"],
  "refused": ["refused", "被拒绝", "abgelehnt"],
  "running": ["running", "执行中", "läuft"],
  "unknown": ["unknown", "结果未知", "unbekannt"],
  "verified": ["verified", "已确认", "bestätigt"],
};

export const COST_KINDS: Words = {
  "electricity": ["Electricity", "电费", "Betriebsstrom"],
  "fuel": ["Fuel", "燃料", "Brennstoff"],
  "maintenance": ["Maintenance", "维护", "Wartung"],
  "metering": ["Metering", "计量", "Messdienst"],
  "other": ["Other", "其他", "Sonstiges"],
  "stock": ["Stock", "库存", "Bestand"],
};

export const COUNTER_NAMES: Words = {
  "allocator_units": ["Allocator", "热分配计", "Heizkostenverteiler"],
  "cooling_energy": ["Cooling", "冷量", "Kälte"],
  "energy": ["Heat", "热量", "Wärme"],
  "open_time": ["Open time", "开启时间", "Öffnungszeit"],
  "volume": ["Water", "水量", "Wasser"],
};

export const DOUBTS: Words = {
  "ambiguous-energy": ["Energy ambiguous", "热量值不唯一", "Energie mehrdeutig"],
  "ambiguous-value": ["Value ambiguous", "数值不唯一", "Wert mehrdeutig"],
  "ambiguous-volume": ["Volume ambiguous", "累计流量不唯一", "Volumen mehrdeutig"],
  "backfilled": ["backfilled", "补抄", "nachgeholt"],
  "broken-sensor": ["Temperature sensor broken", "温度传感器故障", "Temperaturfühler defekt"],
  "clock-off": ["Clock is off", "时钟偏差", "Uhr geht falsch"],
  "implausible": ["Value not plausible", "数值不合理", "Wert nicht plausibel"],
  "incomplete": ["Answer incomplete", "应答不完整", "Antwort unvollständig"],
  "index-back": ["Counter went back", "读数倒退", "Zählerstand gesunken"],
  "invalid-value": ["Value marked as invalid", "数值无效", "Wert als ungültig markiert"],
  "jump": ["Counter jumped", "读数跳变", "Zählerstand gesprungen"],
  "low-battery": ["Low battery", "电池电量低", "Batterie schwach"],
  "meter-changed": ["Another meter answers", "应答的是另一块表", "Anderer Zähler antwortet"],
  "meter-error": ["Meter reports an error", "热表报错", "Zähler meldet einen Fehler"],
  "out-of-range": ["Value out of range", "数值超出范围", "Wert außerhalb des Bereichs"],
  "rounded": ["rounded", "已舍入", "gerundet"],
  "unit-changed": ["Unit changed", "单位变化", "Einheit geändert"],
  "unread-register": ["Register not stored", "有累计值未保存", "Register nicht gespeichert"],
};

export const LEVEL_NAMES: Words = {
  "building": ["Building", "楼栋", "Gebäude"],
  "community": ["Community", "小区", "Liegenschaft"],
  "household": ["Flat", "房号", "Wohnung"],
  "region": ["Region", "区域", "Region"],
  "station": ["Station", "换热站", "Station"],
  "unit": ["Entrance", "单元", "Aufgang"],
};

export const MISSED: Words = {
  "database-rollback": ["database went back", "数据库曾回退", "Datenbank zurückgesprungen"],
  "disabled": ["disabled", "热表已停用", "Zähler deaktiviert"],
  "duty-ended": ["no longer due", "抄表任务已结束", "Ableseauftrag beendet"],
  "line-down": ["line down", "线路不通", "Linie ausgefallen"],
  "no-time": ["line overloaded", "线路来不及抄读", "Linie überlastet"],
  "node-lost": ["node lost", "节点失联", "Knoten verloren"],
  "node-stalled": ["node stalled", "节点停顿", "Knoten stockte"],
  "not-read": ["not read", "未抄读", "nicht abgelesen"],
  "rescheduled": ["rescheduled", "抄表计划已变更", "Zeitplan geändert"],
  "spool-damaged": ["spool damaged", "节点缓存损坏", "Puffer beschädigt"],
  "spool-pressure": ["spool nearly full", "节点缓存将满", "Puffer fast voll"],
  "unaccounted": ["no record", "没有记录", "kein Eintrag"],
};

export const READING_KINDS: Words = {
  "on-demand": ["on demand", "即时抄读", "auf Anforderung"],
  "scheduled": ["scheduled", "定时抄读", "planmäßig"],
};

export const RUN_STATES: Words = {
  "discarded": ["discarded", "已作废", "verworfen"],
  "draft": ["draft", "草稿", "Entwurf"],
  "drafting": ["calculating", "计算中", "wird berechnet"],
  "issued": ["issued", "已出账", "ausgestellt"],
};

export const STATUSES: Words = {
  "estimated": ["estimated", "估算", "geschätzt"],
  "held": ["held", "待复核", "in Prüfung"],
  "manual": ["checked or manual", "已核定或人工", "geprüft oder manuell"],
  "measured": ["measured", "实测", "gemessen"],
};

export const UNIT_NAMES: Words = {
  "m2": ["m²", "m²", "m²"],
  "m2h": ["m²·h", "m²·h", "m²·h"],
  "m3": ["m³", "m³", "m³"],
  "units": ["units", "单位", "Einheiten"],
};

export const VALVE_STATES: Words = {
  "closed": ["closed", "关", "geschlossen"],
  "fault": ["fault", "故障", "gestört"],
  "open": ["open", "开", "offen"],
};
