//! The headings of the files of billing, in English, Chinese and German. `docs/reference/billing-files.md`
//! has them, too.

use super::{clock, measures, money, units};
use crate::billing_import::scale::Scale;
use crate::columns::{BUILDING, COMMUNITY, HOUSEHOLD, REGION, STATION, UNIT};
use crate::table::{Column, Fit};

const ANY_UNIT: &[&str] = &["unit", "units", "unit of measurement", "UoM", "单位", "Einheit", "Maßeinheit"];
#[rustfmt::skip]
const TIME: Column = Column::new(
    "time",
    &["timestamp", "date time", "date and time", "read at", "reading time", "时间", "抄表时间", "采集时间", "读数时间", "日期时间", "Zeit", "Uhrzeit", "Zeitpunkt", "Zeitstempel", "Ablesezeit", "Ablesezeitpunkt", "Datum/Uhrzeit", "MESS_DATUM"],
    &["slot", "hour", "last changed", "时刻"],
).needed().sparse().qualified(clock::fit);
#[rustfmt::skip]
const DAY: Column = Column::new(
    "day",
    &["date", "reading date", "read date", "日期", "抄表日期", "Datum", "Tag", "Ablesedatum", "Stichtag", "YYYYMMDD"],
    &[],
).key().sparse().qualified(clock::fit);
#[rustfmt::skip]
const ACCOUNT: Column = Column::new(
    "account",
    &["account no.", "account number", "customer no.", "customer number", "账号", "账户", "用户编号", "客户编号", "缴费号", "Konto", "Kundennummer", "Kunden-Nr.", "Vertragskonto"],
    &[],
);
#[rustfmt::skip]
const RESIDENT: Column = Column::new(
    "name",
    &["customer name", "tenant", "姓名", "户主", "户名", "用户名称", "客户名称", "Mieter", "Nutzer", "Kundenname"],
    &["customer", "owner", "业主", "Kunde"],
);
#[rustfmt::skip]
const AREA: Column = Column::new(
    "area",
    &["floor area", "heated area", "面积", "采暖面积", "供热面积", "计费面积", "Fläche", "Heizfläche", "beheizte Fläche"],
    &["建筑面积", "Wohnfläche"],
).qualified(|unit| measures::AREA.fit(unit));
const CURRENCY: Column = Column::new("currency", &["货币", "币种", "Währung"], &[]).sparse();

fn celsius(unit: &str) -> Option<Fit> {
    measures::CELSIUS.fit(unit)
}

fn cubic_metre_degrees(unit: &str) -> Option<Fit> {
    measures::VOLUME_DEGREES.fit(unit)
}

#[rustfmt::skip]
pub const READINGS: [Column; 17] = [
    TIME,
    DAY,
    Column::new(
        "meter",
        &["meter name", "热表", "热表名称", "表名", "仪表名称", "Zähler", "Zählername"],
        &["name", "meter ID", "meter no.", "meter number", "station", "substation", "名称", "表号", "热表编号", "换热站", "Zählernummer", "Zähler-Nr.", "Bezeichnung"],
    ).sparse(),
    Column::new(
        "energy",
        &["heat", "heating", "heat energy", "heating energy", "热量", "累计热量", "累积热量", "热量读数", "Energie", "Wärme", "Wärmemenge", "Wärmeenergie"],
        &["reading", "meter reading", "register", "value", "读数", "表底", "Zählerstand", "Stand", "Wert"],
    ).sparse().qualified(units::fit).with_unit_in("energy_unit"),
    Column::new(
        "cooling_energy",
        &["cooling", "冷量", "累计冷量", "累积冷量", "Kälte", "Kältemenge", "Kälteenergie"],
        &[],
    ).sparse().qualified(units::fit).with_unit_in("cooling_unit"),
    Column::new(
        "volume",
        &["体积", "累计流量", "累积流量", "累计体积", "Volumen"],
        &[],
    ).sparse().qualified(units::fit).with_unit_in("volume_unit"),
    Column::new(
        "allocator_units",
        &["HCA", "HCA units", "热分配计读数", "Verbrauchseinheiten", "Anzeigeeinheiten"],
        &[],
    ).sparse().qualified(units::fit_count),
    Column::new("open_time", &["open hours", "开启时间", "累计开启时间", "Öffnungszeit"], &[]).sparse().qualified(units::fit_count),
    Column::new("energy_unit", &["热量单位", "Energieeinheit"], ANY_UNIT).sparse(),
    Column::new("cooling_unit", &["冷量单位", "Kälteeinheit"], &[]).sparse(),
    Column::new("volume_unit", &["体积单位", "流量单位", "Volumeneinheit"], &[]).sparse(),
    Column::new("quantity", &["measurand", "物理量", "数据项", "Messgröße", "Größe"], &["medium", "parameter", "介质"]).sparse(),
    Column::new(
        "serial",
        &["serial number", "serial no.", "identity", "序列号", "出厂编号", "应答表号", "Seriennummer", "Fabriknummer", "Gerätenummer"],
        &[],
    ).sparse(),
    Column::new("mean_supply", &["mean supply temperature", "平均供水温度", "mittlere Vorlauftemperatur"], &[]).sparse().qualified(celsius),
    Column::new("mean_return", &["mean return temperature", "平均回水温度", "mittlere Rücklauftemperatur"], &[]).sparse().qualified(celsius),
    Column::new("supply_volume", &["supply temp volume", "supply m3C", "E8"], &[]).sparse().qualified(cubic_metre_degrees),
    Column::new("return_volume", &["return temp volume", "return m3C", "E9"], &[]).sparse().qualified(cubic_metre_degrees),
];

#[rustfmt::skip]
pub const HOUSEHOLDS: [Column; 16] = [
    REGION.key(), STATION.key(), COMMUNITY.key(), BUILDING.key(), UNIT.key(), HOUSEHOLD.key(),
    Column::new(
        "from",
        &["move-in", "move-in day", "move-in date", "date (move-in)", "moved in", "valid from", "since", "start date", "入住日期", "起始日期", "开始日期", "生效日期", "ab", "Einzug", "Einzugsdatum", "gültig ab", "Mietbeginn"],
        &["date", "day", "start", "日期", "Datum", "von"],
    ),
    Column::new(
        "to",
        &["move-out", "move-out day", "move-out date", "date (move-out)", "moved out", "last day", "valid to", "until", "end date", "迁出日期", "退租日期", "搬出日期", "结束日期", "截止日期", "bis", "Auszug", "Auszugsdatum", "gültig bis", "Mietende"],
        &["end", "Ende"],
    ).sparse(),
    ACCOUNT,
    RESIDENT,
    AREA,
    Column::new("capacity", &["contracted capacity", "合同容量", "Anschlussleistung", "Anschlusswert", "Vertragsleistung"], &[]).sparse().qualified(|unit| measures::POWER.fit(unit)),
    Column::new("flow_capacity", &["contracted flow", "合同流量", "Vertragsdurchfluss"], &[]).sparse().qualified(|unit| measures::FLOW.fit(unit)),
    Column::new("heated_by", &["heat source", "热源", "Energieträger", "Heizungsart"], &[]).sparse(),
    Column::new("climate_factor", &["Klimafaktor"], &[]).sparse(),
    Column::new("class", &["customer class", "类别", "用户类别", "用热性质", "Klasse", "Kundengruppe"], &[]).sparse(),
];

#[rustfmt::skip]
pub const COSTS: [Column; 19] = [
    BUILDING.key(), REGION.key(), STATION.key(), COMMUNITY.key(),
    Column::new("name", &["item", "cost item", "费用名称", "费用项目", "Kostenart", "Position"], &["description", "名称", "项目", "Bezeichnung"]),
    Column::new("from", &["first day", "start date", "起始日期", "开始日期", "von", "ab"], &["start"]),
    Column::new("to", &["last day", "until", "end date", "结束日期", "截止日期", "bis"], &["end"]),
    Column::new("amount", &["金额", "Betrag"], &["cost", "costs", "费用", "Kosten"]).qualified(units::fit_currency),
    CURRENCY,
    Column::new("part", &["用途", "Zuordnung"], &[]).sparse(),
    Column::new("kind", &["费用类别", "Kostengruppe"], &[]).sparse(),
    Column::new("fuel_quantity", &["燃料数量", "Brennstoffmenge", "Liefermenge"], &["quantity", "数量", "Menge"]).sparse().qualified(|unit| measures::FUEL.fit(unit)),
    Column::new("fuel_unit", &["燃料单位", "Brennstoffeinheit", "Mengeneinheit"], &["单位", "Einheit"]).sparse(),
    Column::new("kwh_per_unit", &["calorific value", "热值", "Heizwert"], &["Brennwert"]).sparse().qualified(|unit| measures::CALORIFIC_VALUE.fit(unit)),
    Column::new("co2_kg", &["CO2 emissions", "CO2 排放量", "CO2-Ausstoß", "CO2-Emissionen", "CO2-Menge", "Brennstoffemissionen"], &["CO2"]).sparse().qualified(|unit| measures::EMISSIONS.fit(unit)),
    Column::new("co2_cost", &["CO2 costs", "CO2 费用", "CO2-Kosten"], &[]).sparse().qualified(units::fit_currency),
    Column::new("labour", &["人工费", "Lohnanteil", "Lohnkosten", "Arbeitskosten"], &[]).sparse().qualified(money::fit),
    Column::new("shared_by", &["分摊依据", "Verteilerschlüssel", "Umlageschlüssel"], &[]).sparse(),
    Column::new("included_taxes", &["enthaltene Steuern"], &[]).sparse().qualified(units::fit_currency),
];

#[rustfmt::skip]
pub const ACCOUNTS: [Column; 10] = [
    ACCOUNT.key(),
    Column::new("email", &["e-mail", "email address", "e-mail address", "mail", "邮箱", "电子邮箱", "电子邮件", "E-Mail-Adresse"], &[]).sparse(),
    Column::new("address", &["postal address", "address 1", "address line 1", "地址", "邮寄地址", "通讯地址", "Adresse", "Anschrift"], &[]).sparse(),
    Column::new("address_2", &["address line 2", "Adresszusatz"], &[]).sparse(),
    Column::new("street", &["街道", "Straße", "Str."], &[]).sparse(),
    Column::new("house_number", &["house no.", "门牌号", "Hausnummer", "Haus-Nr."], &[]).sparse(),
    Column::new("postcode", &["postal code", "ZIP", "ZIP code", "邮编", "邮政编码", "PLZ", "Postleitzahl"], &[]).sparse(),
    Column::new("city", &["town", "城市", "Ort", "Stadt", "Wohnort"], &[]).sparse(),
    Column::new("country", &["国家", "Land"], &[]).sparse(),
    Column::new("language", &["语言", "Sprache"], &[]).sparse(),
];

#[rustfmt::skip]
pub const ADVANCES: [Column; 10] = [
    ACCOUNT.key(), REGION.sparse(), STATION.sparse(), COMMUNITY.sparse(), BUILDING.sparse(), UNIT.sparse(), HOUSEHOLD.sparse(),
    Column::new("day", &["due", "due date", "应缴日期", "fällig", "Fälligkeit", "fällig am"], &["date", "日期", "Datum"]),
    Column::new("amount", &["advance", "advances", "金额", "预缴金额", "预付款", "Betrag", "Vorauszahlung", "Abschlag"], &[]).qualified(units::fit_currency),
    CURRENCY,
];

#[rustfmt::skip]
pub const WEATHER: [Column; 5] = [
    TIME,
    DAY,
    Column::new(
        "temperature",
        &["outdoor", "outdoor temperature", "outdoor temp", "outside temperature", "air temperature", "mean temperature", "室外温度", "气温", "平均气温", "日平均气温", "Außentemperatur", "Lufttemperatur", "Tagesmittel"],
        &["temp", "mean", "tavg", "温度", "Temperatur"],
    ).qualified(|unit| Scale::named(unit).map(|_| Fit::Good)).with_unit_in("temperature_unit"),
    Column::new("temperature_unit", &["温度单位", "Temperatureinheit"], ANY_UNIT).sparse(),
    Column::new("station", &["station ID", "STATIONS_ID", "STN", "entity ID", "站号", "区站号"], &["station name", "sensor", "站点", "Wetterstation"]).sparse(),
];

#[rustfmt::skip]
pub const FLATS: [Column; 8] = [
    Column { fallbacks: &["flat no.", "flat number", "number", "no.", "room", "门牌号", "室", "Nr.", "Nummer", "Whg.", "WE"], ..HOUSEHOLD },
    UNIT, BUILDING, AREA, ACCOUNT,
    Column { fallbacks: &["resident", "customer", "owner", "住户", "业主", "Bewohner", "Kunde"], ..RESIDENT },
    Column::new(
        "meter",
        &["meter name", "热表", "热表名称", "Zähler", "Zählername"],
        &["meter no.", "meter number", "serial", "serial number", "表号", "热表编号", "Zählernummer", "Zähler-Nr.", "Seriennummer"],
    ),
    Column::new("by_hand", &["read by hand", "人工抄表", "von Hand", "von Hand abgelesen"], &[]),
];
