//! The headings by which the columns of lists are known, in English, Chinese and German. `docs/reference/lists.md` has them, too.

use crate::table::{Column, has_word, key, words};

/// That a meter is gone or switched off, or that its values are to be multiplied. As [`key`] writes them.
const CHANGES: &str = "removed removal dismantled active inactive enabled factor multiplier ausbau ausgebaut aktiv faktor 拆除 拆表 启用 倍率";

/// Whether an unread heading may change what a row means, or has a word for a column that is `lacking`, as `interval (min)` has.
pub fn may_matter(heading: &str, lacking: &[&Column]) -> bool {
    let words = words(heading);
    let is_named = |column: &&Column| {
        let own = column.name.trim_end_matches("_s").trim_end_matches("_ms");
        column.headings.iter().chain([&own]).any(|name| words.contains(&key(name)))
    };
    has_word(heading, CHANGES) || lacking.iter().any(is_named)
}

const fn column(name: &'static str, headings: &'static [&'static str], fallbacks: &'static [&'static str]) -> Column {
    Column::new(name, headings, fallbacks)
}

const fn needed(column: Column) -> Column {
    column.needed()
}

#[rustfmt::skip]
pub const METER_NAME: Column = needed(column(
    "name",
    &["meter", "meter name", "名称", "热表", "热表名称", "表名", "表名称", "仪表名称", "Zähler", "Zählername", "Bezeichnung"],
    &["meter no.", "meter number", "表号", "热表编号", "Zählernummer", "Zähler-Nr."],
));
const SCHEDULE: Column = column("schedule", &["抄表计划", "抄读计划", "Zeitplan", "Ableseplan"], &[]);
pub const REGION: Column = column("region", &["区域", "片区", "Gebiet"], &["district", "Bezirk"]);
pub const STATION: Column = column("station", &["substation", "换热站", "热力站", "站点", "Übergabestation"], &[]);
pub const COMMUNITY: Column =
    column("community", &["estate", "小区", "小区名称", "Siedlung", "Wohnanlage", "Liegenschaft"], &["社区"]);
pub const BUILDING: Column =
    column("building", &["building no.", "楼栋", "楼号", "楼栋号", "栋", "Gebäude", "Gebäude-Nr."], &["楼", "Haus"]);
pub const UNIT: Column =
    column("unit", &["entrance", "staircase", "单元", "单元号", "Aufgang", "Eingang", "Treppenhaus"], &[]);
#[rustfmt::skip]
pub const HOUSEHOLD: Column = column(
    "household",
    &["flat", "apartment", "户号", "房号", "房间号", "室号", "Wohnung", "Wohnungsnummer", "Wohnungs-Nr.", "Nutzeinheit"],
    &["room", "门牌号", "户", "室", "住户", "Haushalt"],
);
const LABELS: Column = column("labels", &["标签", "Merkmale"], &[]);

#[rustfmt::skip]
pub const LINES: [Column; 16] = [
    needed(column("name", &["line name", "名称", "线路名称", "Bezeichnung"], &["line", "线路", "Linie", "Leitung"])),
    needed(column("endpoint", &["端点", "通道", "连接地址", "Endpunkt"], &["gateway", "address", "网关", "网关地址", "地址", "Adresse"])),
    column("baud", &["baud rate", "波特率"], &[]),
    column("parity", &["校验", "校验位", "Parität"], &[]),
    column("extra_answer_ms", &["额外应答时间(毫秒)", "Zusatzantwortzeit (ms)"], &[]),
    column("repeats", &["retries", "重试次数", "Wiederholungen"], &[]),
    column("requires", &["节点标签", "Knotenmerkmale"], &[]),
    SCHEDULE, REGION, STATION, COMMUNITY, BUILDING, UNIT, HOUSEHOLD, LABELS,
    column("stop_bits", &["stop bit", "停止位", "Stoppbits"], &[]),
];

#[rustfmt::skip]
pub const METERS: [Column; 17] = [
    METER_NAME,
    needed(column("line", &["line name", "线路", "线路名称", "所在线路", "Linie", "Leitung"], &["bus", "总线"])),
    needed(column("dialect", &["protocol", "协议", "通信协议", "通讯协议", "协议类型", "规约", "Protokoll"], &[])),
    needed(column(
        "address",
        &["meter address", "bus address", "表地址", "热表地址", "通信地址", "通讯地址", "Zähleradresse", "Busadresse", "M-Bus-Adresse"],
        &["primary address", "secondary address", "地址", "Adresse", "Primäradresse", "Sekundäradresse"],
    )),
    column("profile", &["型号配置", "Profil"], &[]),
    column("interval_s", &["抄读间隔(秒)", "Intervall (s)"], &[]),
    column("offset_s", &["偏移(秒)", "Versatz (s)"], &[]),
    column("disabled", &["停用", "是否停用", "禁用", "deaktiviert", "inaktiv"], &[]),
    SCHEDULE,
    column("identity", &["应答表号", "Identität", "Kennung"], &[]),
    REGION, STATION, COMMUNITY, BUILDING, UNIT, HOUSEHOLD, LABELS,
];
