//! The statements, charges, rows and balances of a run as tables. Billing systems rely on their columns: add at the end, and never rename.

use api_messages::admin::{Balance, Charge, Run, RunRow, Statement};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use message_codes::words;
use plant_state::registry::PLACES;

use super::{is_draft, last_day};
use crate::language::Language;
use crate::sheet::Cell;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RunTable {
    Statements,
    Charges,
    Rows,
    Balances,
}

/// The name of each column with its cell.
type Record = Vec<(&'static str, Cell)>;

impl RunTable {
    pub const ALL: [(&str, Self); 4] = [
        ("statements", Self::Statements),
        ("charges", Self::Charges),
        ("rows", Self::Rows),
        ("balances", Self::Balances),
    ];

    pub fn header(self, language: Language) -> Vec<String> {
        let (run, owner) = (Run::default(), Statement::default());
        let record = match self {
            Self::Statements => statement_record(&run, &owner, language),
            Self::Charges => charge_record(&run, &owner, &Charge::default(), language),
            Self::Rows => row_record(&run, &RunRow::default(), &TimeZone::UTC, language),
            Self::Balances => balance_record(&run, &Balance::default(), language),
        };
        record.into_iter().map(|(name, _)| language.heading(name)).collect()
    }
}

pub fn statement(run: &Run, statement: &Statement, language: Language) -> Vec<Cell> {
    cells(statement_record(run, statement, language))
}

pub fn charges(run: &Run, statement: &Statement, language: Language) -> impl Iterator<Item = Vec<Cell>> {
    statement.charges.iter().map(move |charge| cells(charge_record(run, statement, charge, language)))
}

/// Times are in `zone`.
pub fn row(run: &Run, row: &RunRow, zone: &TimeZone, language: Language) -> Vec<Cell> {
    cells(row_record(run, row, zone, language))
}

pub fn balance(run: &Run, balance: &Balance, language: Language) -> Vec<Cell> {
    cells(balance_record(run, balance, language))
}

/// For the printed pages of a workbook.
pub fn page_header(run: &Run, language: Language) -> String {
    let mark = if is_draft(run) { language.pick(["DRAFT: ", "草稿：", "ENTWURF: "]) } else { "" };
    let (name, to) =
        (language.pick(["billing run", "结算批次", "Abrechnungslauf"]), language.pick(["to", "至", "bis"]));
    format!("{mark}{name} {}, {} {to} {}", run.id, run.from, last_day(&run.to))
}

fn cells(record: Record) -> Vec<Cell> {
    record.into_iter().map(|(_, cell)| cell).collect()
}

fn text(text: &str) -> Cell {
    Cell::Text(text.to_owned())
}

fn number(number: &impl ToString) -> Cell {
    Cell::Number(number.to_string())
}

fn of_run(run: &Run, language: Language) -> Record {
    let corrects = if run.corrects == 0 { text("") } else { number(&run.corrects) };
    vec![
        ("run", number(&run.id)),
        ("state", text(language.word(words::RUN_STATES, &run.state))),
        ("corrects", corrects),
    ]
}

fn of_owner(statement: &Statement) -> Record {
    let Statement { key, account, name, path, .. } = statement;
    vec![("statement", text(key)), ("account", text(account)), ("name", text(name)), ("place", text(path))]
}

fn of_place(labels: &std::collections::HashMap<String, String>) -> Record {
    PLACES.map(|label| (label, text(labels.get(label).map_or("", String::as_str)))).into()
}

fn of_days(from: &str, to: &str) -> Record {
    vec![("first_day", Cell::day(from)), ("last_day", Cell::day(&last_day(to)))]
}

/// Empty unless the run is a correction.
fn changed(run: &Run, is_changed: bool, language: Language) -> Cell {
    let word = language.pick(if is_changed { ["true", "是", "ja"] } else { ["false", "否", "nein"] });
    text(if run.corrects == 0 { "" } else { word })
}

fn statement_record(run: &Run, it: &Statement, language: Language) -> Record {
    let values = vec![
        ("days", number(&it.days)),
        ("area_m2", number(&it.area)),
        ("heat_kwh", number(&it.heat_kwh)),
        ("cooling_kwh", number(&it.cooling_kwh)),
        ("status", text(language.word(words::STATUSES, &it.status))),
        ("currency", text(&it.currency)),
        ("amount", number(&it.amount)),
        ("changed", changed(run, it.changed, language)),
        ("previous_heat_kwh", number(&it.previous_heat_kwh)),
        ("heat_difference_kwh", number(&it.heat_difference_kwh)),
        ("previous_amount", number(&it.previous_amount)),
        ("difference", number(&it.difference)),
        ("problems", Cell::Text(language.remarks(&it.problems))),
    ];
    let tax = it.taxes.iter().filter_map(|tax| tax.tax.parse::<billing::Decimal>().ok()).reduce(|sum, tax| sum + tax);
    let information = it.information.as_ref();
    let co2 = it.sharing.as_ref().and_then(|sharing| sharing.co2.as_ref());
    let owed = vec![
        ("number", text(&it.number)),
        ("tax", tax.map_or_else(|| text(""), |tax| number(&tax))),
        ("total", number(&it.total)),
        ("advances", number(&it.advances)),
        ("balance", number(&it.balance)),
        ("balance_difference", number(&it.balance_difference)),
        ("co2_cost", number(&information.map_or("", |information| &information.co2_cost))),
        ("labour", number(&information.map_or("", |information| &information.labour))),
        ("building_co2_landlord", number(&co2.map_or("", |co2| &co2.landlord))),
    ];
    [of_run(run, language), of_owner(it), of_days(&it.from, &it.to), values, of_place(&it.place), owed].concat()
}

fn charge_record(run: &Run, statement: &Statement, it: &Charge, language: Language) -> Record {
    let values = vec![
        ("item", text(language.word(words::CHARGE_ITEMS, &it.item))),
        ("tariff", text(&it.tariff)),
        ("quantity", number(&it.quantity)),
        ("quantity_unit", text(language.word(words::UNIT_NAMES, &it.unit))),
        ("price", number(&it.price)),
        ("periods", number(&it.periods)),
        ("per", text(language.word(words::CHARGE_PERIODS, &it.per))),
        ("currency", text(&statement.currency)),
        ("amount", number(&it.amount)),
        ("pool", number(&it.pool)),
        ("all_quantity", number(&it.all_quantity)),
        ("charge", text(&it.name)),
        ("band_amount", number(&it.band_amount)),
    ];
    [of_run(run, language), of_owner(statement), of_days(&it.from, &it.to), values].concat()
}

fn balance_record(run: &Run, it: &Balance, language: Language) -> Record {
    let values = vec![
        ("counter", text(language.word(words::COUNTER_NAMES, &it.counter))),
        ("metered_kwh", number(&it.metered_kwh)),
        ("billed_kwh", number(&it.billed_kwh)),
        ("losses_kwh", number(&it.losses_kwh)),
        ("vacant_kwh", number(&it.vacant_kwh)),
        ("not_billed_kwh", number(&it.not_billed_kwh)),
    ];
    [of_run(run, language), vec![("place", text(&it.path))], of_days(&run.from, &run.to), values, of_place(&it.place)]
        .concat()
}

fn row_record(run: &Run, of_run_row: &RunRow, zone: &TimeZone, language: Language) -> Record {
    let none = Default::default();
    let it = of_run_row.row.as_ref().unwrap_or(&none);
    let time = |ms: u64| {
        let at = i64::try_from(ms).ok().filter(|ms| *ms > 0).and_then(|ms| Timestamp::from_millisecond(ms).ok());
        at.map_or_else(|| text(""), |at| Cell::Time(zone.to_datetime(at)))
    };
    let amount = |text: &str| text.parse::<billing::Decimal>().unwrap_or_default();
    let difference = (amount(&it.used_in_unit) - amount(&of_run_row.previous_used_in_unit)).normalize();
    let meter = vec![
        ("meter_id", number(&it.meter_id)),
        ("meter", text(&it.meter)),
        ("counter", text(language.word(words::COUNTER_NAMES, &it.counter))),
        ("part", number(&it.part)),
        ("identity", text(&it.identity)),
        ("account", text(&it.account)),
        ("place", text(&it.path)),
    ];
    let values = vec![
        ("begin_at", time(it.begin_at)),
        ("end_at", time(it.end_at)),
        ("value_unit", text(language.word(words::UNIT_NAMES, &it.unit))),
        ("begin", number(&it.begin_in_unit)),
        ("end", number(&it.end_in_unit)),
        ("used", number(&it.used_in_unit)),
        ("status", text(language.word(words::STATUSES, &it.status))),
        ("changed", changed(run, of_run_row.changed, language)),
        ("previous_used", number(&of_run_row.previous_used_in_unit)),
        ("used_difference", if run.corrects == 0 { text("") } else { number(&difference) }),
        ("remarks", Cell::Text(language.remarks(&it.remarks))),
        ("remark_codes", Cell::Text(Vec::from_iter(it.remarks.iter().map(|remark| remark.code.as_str())).join("; "))),
    ];
    let rated = vec![("rating_factor", number(&it.rating_factor)), ("rated_units", number(&it.rated_units))];
    [of_run(run, language), meter, of_days(&it.from, &it.to), values, of_place(&it.labels), rated].concat()
}
