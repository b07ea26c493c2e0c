//! Which columns can be left unread. A column has to show that it does not change what a row means: by its cells, or by a heading that
//! is known and cells that fit it. Words are as [`crate::table::key`] writes them.

use std::collections::BTreeSet;

use super::units;
use crate::billing_import::scale::Scale;
use crate::table::{Cell, Form, Unread, has_word, is_absent, key, words};

/// A factor of 1 changes nothing.
const FACTORS: &str = "factor multiplier ratio scale scaling faktor 倍率 系数";
/// What a value is, and how much of it counts.
const KINDS: &str = "exponent tariff tarif storage speicher register obis channel kanal medium quantity parameter element variable \
    type typ art share anteil wechsel tausch auszug 费率 类型 比例 换表 迁出 退租 停供";
const TIMES: &str =
    "date time day month year hour hh minute period zone offset datum zeit tag monat jahr stunde 日期 时间 月份 年份";
/// Measured beside a register, or calculated from it.
const MEASURED: &str = "power flow supply return forward temp temperature outdoor pressure voltage battery rssi signal consumption \
    usage used difference delta operating runtime cost price amount area rent deposit persons kw bar \
    leistung durchfluss vorlauf ruecklauf temperatur druck batterie verbrauch differenz betriebs kosten preis betrag flaeche \
    miete kaution personen 功率 瞬时 流速 供水 回水 温度 温差 压力 电压 信号 用量 用热 耗热 运行 工作 金额 单价 费用 面积 人数";
const CAPACITIES: &str = "power capacity load flow kw leistung anschluss durchfluss 功率 容量 负荷 流量";
/// Of a device. Validation finds the values that are false.
const STATES: &str = "error errors alarm battery valve fehler batterie ventil 故障 报警 电池 阀门";
const REMARKS: &str =
    "remark remarks comment note notes bemerkung kommentar notiz hinweis reader ableser 备注 说明 抄表员";
/// Where a meter or a home is, whose it is, and who made it.
const DESCRIPTIONS: &str = "name description label labels customer tenant owner account address street city postcode zip location \
    room floor building entrance flat apartment household community region station line manufacturer model version firmware phone \
    mobile email mail iban bic title bezeichnung beschreibung kunde kundennummer mieter eigentuemer adresse anschrift strasse ort plz \
    lage raum etage gebaeude wohnung liegenschaft hersteller modell telefon anrede vorname nachname \
    名称 姓名 用户 业主 地址 位置 楼层 楼栋 楼号 单元 房号 户号 小区 换热站 线路 厂家 型号 电话 手机 邮箱 身份证";
/// What a description may have beside its own words.
const FILLERS: &str = "no nr number nummer id code of first last full meter zaehler home 1 2";
/// Where a cost comes from.
const INVOICES: &str = "invoice supplier vendor reference rechnungsnummer belegnummer beleg lieferant 发票号 供应商";
/// A cost of one home is not the building's.
const HOMES: &str = "flat apartment household entrance room tenant wohnung mieter 单元 房号 户号";
const STATUS: &str = "status zustand 状态";
/// In a file of weather, they may tell one series from another.
const SOURCES: &str = "id no nr number site sensor device standort 编号";
const TEMPERATURES: &str = "temp temperatur 温度 气温";
const OTHER_TEMPERATURES: &str =
    "max min maximum minimum dew soil ground supply return vorlauf ruecklauf 最高 最低 供水 回水";
pub const COOLING: &str = "cooling kaelte 冷量 冷表 制冷";
/// A cell with one of them speaks of something else than its row seems to have.
const OTHER_MATTERS: &str = "moved auszug ausgezogen 迁出 退租 搬出 tmax tmin indoor";
/// Cells that say that there is nothing to say.
const ALL_WELL: [&str; 12] =
    ["0", "ok", "good", "valid", "normal", "measured", "actual", "active", "eor", "gueltig", "aktiv", "正常"];
/// So many tell whether a column has times.
const SAMPLE_CELLS: usize = 1_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subject {
    /// Each row names its meter or its home.
    Named,
    /// The same, and a power or a flow may be the capacity that the file lacks.
    HomesWithoutCapacity,
    /// A description that changes may be that of another meter.
    OneMeter,
    /// Stations measure many things, and the series shows if one of them was a factor or a second station.
    Weather,
    /// Any other amount may be a tax, or the one that is meant.
    Costs,
    /// The same, but each row names its account.
    Advances,
}

pub fn is_measured(heading: &str) -> bool {
    has_word(heading, MEASURED)
}

pub fn is_harmless(column: &Unread<'_>, subject: Subject) -> bool {
    let cells = || column.cells().filter(|cell| !is_absent(&cell.displayed()));
    let has = |words| has_word(column.heading, words);
    let Some(first) = cells().next() else { return true };
    let is_constant = || cells().all(|cell| cell == first);
    if has(FACTORS) {
        return is_constant() && first.whole_number(&[]) == Ok(Some(1));
    }
    if cells().all(|cell| ALL_WELL.contains(&key(&cell.displayed()).as_str())) {
        return true;
    }
    let sample = || cells().take(SAMPLE_CELLS);
    let has_times = sample().filter(|cell| cell.form() == Form::Time).count() * 2 > sample().count();
    let is_second_series = subject == Subject::Weather && has(TEMPERATURES) && !has(OTHER_TEMPERATURES);
    let may_be_capacity = subject == Subject::HomesWithoutCapacity && has(CAPACITIES);
    if has(KINDS) || has_times || is_second_series || may_be_capacity {
        return false;
    }
    let is_of_money = matches!(subject, Subject::Costs | Subject::Advances);
    if has(STATES) || !is_of_money && has(MEASURED) && (has("unit einheit 单位") || cells().all(is_amount)) {
        return true;
    }
    let mut before = None;
    if has(TIMES) || has(STATUS) || cells().any(|cell| before.replace(cell) != Some(cell) && is_telling(cell)) {
        return false;
    }
    let is_known = |word: &String| has_word(word, DESCRIPTIONS) || has_word(word, FILLERS);
    let is_description = has(DESCRIPTIONS) && words(column.heading).iter().all(is_known);
    let is_measurement = || cells().all(is_amount) && !has(DESCRIPTIONS) && !has(SOURCES) && !alternates(column);
    has(REMARKS)
        || is_count(column)
        || match subject {
            Subject::Named | Subject::HomesWithoutCapacity => is_description,
            Subject::Costs => has(INVOICES) && !has(MEASURED) || is_description && !has(HOMES),
            Subject::Advances => has(INVOICES) && !has(MEASURED) || is_description,
            Subject::OneMeter => is_description && is_constant(),
            Subject::Weather => is_constant() || is_measurement() || has("attributes flag flags"),
        }
}

/// A number, with any unit or currency.
fn is_amount(cell: Cell<'_>) -> bool {
    let text = cell.displayed();
    let mut parts = text.trim_start_matches(['€', '$', '¥']).split(|c: char| c.is_alphabetic() || "°℃%€".contains(c));
    let number = parts.next().unwrap_or_default();
    cell.form() == Form::Number || number.parse::<u64>().is_ok() || Cell::literal(number).form() == Form::Number
}

/// Whether it names a unit or another matter. A single letter is an entrance or a flag.
fn is_telling(cell: Cell<'_>) -> bool {
    let text = cell.displayed();
    let is_unit = text.len() > 1 && (units::fit(&text).is_some() || Scale::named(&text).is_some());
    cell.form() == Form::Text
        && (is_unit
            || units::mentioned(&text).next().is_some()
            || Scale::mentioned(&text).is_some()
            || has_word(&text, COOLING)
            || has_word(&text, OTHER_MATTERS))
}

/// Whether a few whole numbers take turns, as those of stations do.
fn alternates(column: &Unread<'_>) -> bool {
    let numbers: Option<Vec<_>> = column.cells().map(|cell| cell.whole_number(&[]).ok().flatten()).collect();
    let numbers = numbers.unwrap_or_default();
    let turns = numbers.iter().zip(numbers.iter().skip(1)).filter(|(one, next)| one != next).count();
    let distinct = numbers.iter().collect::<BTreeSet<_>>().len();
    distinct <= 4 && distinct * 2 <= numbers.len() && turns * 10 > numbers.len() * 7
}

/// The numbers of the rows. They may begin again on each page.
fn is_count(column: &Unread<'_>) -> bool {
    let is_named = column.heading.is_empty()
        || has_word(column.heading, "no nr id row index pos lfd 序号")
        || column.heading == "#";
    let (mut last, mut has_risen) = (None, false);
    let is_counting = column.cells().all(|cell| {
        let Ok(Some(number)) = cell.whole_number(&[]) else { return false };
        let rises = last.replace(number).is_some_and(|last: u32| last.checked_add(1) == Some(number));
        has_risen |= rises;
        rises || number <= 1
    });
    is_named && is_counting && (has_risen || column.cells().count() == 1)
}
