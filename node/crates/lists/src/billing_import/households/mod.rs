//! A file of households, as the entries that set them.

mod move_outs;

use std::collections::{BTreeSet, HashMap};

use api_messages::admin::SetHouseholdRequest;
use billing::{CLASS, HouseholdEntry, Households, Place};
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use move_outs::MoveOut;
use plant_state::registry::PLACES;

use super::columns::HOUSEHOLDS;
use super::harmless::Subject;
use super::measures::{self, Measure};
use super::quantities::Quantities;
use super::{Format, Import, Options, Origin, Report, Tally, extremes, with_unit};
use crate::table::{Cell, Row, Table, Times, is_absent, key};

const FORMAT: Format = Format {
    columns: &HOUSEHOLDS,
    values: &["account", "name", "area", "to", "capacity", "flow_capacity", "heated_by", "climate_factor", "class"],
    preview: &["place", "from", "account", "name", "area_m2"],
    further: &["to", "capacity", "flow_capacity", "climate_factor", "heated_by", "class"],
    subject: |table| {
        let has_capacity = ["capacity", "flow_capacity"].iter().any(|column| table.columns.contains(column));
        Some(if has_capacity { Subject::Named } else { Subject::HomesWithoutCapacity })
    },
};
/// In place of an account, as [`key`] writes them. An empty cell leaves the account as it is.
const VACANT: [&str; 4] = ["vacant", "空置", "leer", "leerstand"];
/// Each with its units, and the one in which it is stored.
const NUMBER_FACTS: [(&str, Measure, &str); 3] = [
    ("capacity", measures::POWER, "kW"),
    ("flow_capacity", measures::FLOW, "m3/h"),
    ("climate_factor", measures::FACTOR, ""),
];
/// The other words for what heats a building, as [`key`] writes them.
const HEAT_SOURCES: [(&str, &[&str]); 8] = [
    ("district-heat", &["districtheat", "districtheating", "fernwaerme", "nahwaerme", "集中供热"]),
    ("gas", &["naturalgas", "erdgas", "erdgash", "hgas", "天然气", "燃气"]),
    ("gas-l", &["erdgasl", "lgas"]),
    ("lpg", &["propane", "fluessiggas", "propan", "液化石油气", "液化气"]),
    ("oil", &["heatingoil", "oel", "heizoel", "heizoelel", "燃油"]),
    ("pellets", &["woodpellets", "holzpellets", "木颗粒"]),
    ("wood-chips", &["woodchips", "hackschnitzel", "holzhackschnitzel", "木片"]),
    ("heat-pump", &["heatpump", "waermepumpe", "热泵"]),
];
/// Other systems write a day as late as this for a tenancy without an end.
const OPEN_FROM_YEAR: i16 = 2099;

/// What the caller knows of the plant.
pub struct Plant<'a> {
    /// Why an entry cannot be made.
    pub fault: &'a dyn Fn(&HouseholdEntry) -> Option<Message>,
    /// What is stored of these places. Asked once, and only for a file with move-outs.
    pub stored: &'a dyn Fn(&[&Place]) -> Households,
}

/// In the order of the file, and then the vacancies after its move-outs. No two have the same place and day.
pub fn read(bytes: &[u8], options: &Options, plant: &Plant<'_>) -> Import<HouseholdEntry> {
    FORMAT.read(bytes, options, |table, report| {
        let mut rows = rows(table, options, plant, report)?;
        let ended: BTreeSet<_> =
            rows.iter().filter(|(.., to)| to.is_some()).map(|(_, entry, _)| &entry.place).collect();
        let stored = if ended.is_empty() { Households::new() } else { (plant.stored)(&Vec::from_iter(ended)) };
        let mut ends = Vec::new();
        for (row, entry, to) in &mut rows {
            let end = to.map(|to| MoveOut::new(entry, to, &stored)).transpose();
            ends.extend(report.check(*row, "to", end).flatten().flatten().map(|end| (*row, end)));
        }
        let last_days = rows.iter().filter_map(|(_, entry, to)| Some(((entry.place.clone(), entry.from), (*to)?)));
        let last_days: LastDays = last_days.collect();
        let (mut entries, mut known) = (Vec::new(), HashMap::new());
        for (row, entry, _) in rows.into_iter().filter(|(_, entry, _)| has_values(entry)) {
            let (first, position) = *known.entry((entry.place.clone(), entry.from)).or_insert((row, entries.len()));
            match entries.get(position) {
                Some(earlier) if *earlier == entry => {}
                Some(_) => {
                    report.error(
                        row,
                        "from",
                        coded!(file::HouseholdTwice { path: entry.place.path(), row: Origin::from(first) }),
                    );
                }
                None => entries.push(entry),
            }
        }
        move_outs::add_vacancies(&mut entries, &ends, &stored, report);
        preview(&entries, &last_days, report);
        describe(&entries, ends.len(), report);
        Ok(entries)
    })
}

fn has_values(entry: &HouseholdEntry) -> bool {
    entry.is_of_tenancy() || !entry.facts.is_empty()
}

/// The last day of each tenancy of the file that has one, by its home and its first day.
type LastDays = HashMap<(Place, Option<Date>), Date>;
/// A row with its entry and its last day.
type Tenancy<'a> = (Row<'a>, HouseholdEntry, Option<Date>);

fn rows<'a>(
    table: &'a Table,
    options: &Options,
    plant: &Plant<'_>,
    report: &mut Report,
) -> Result<Vec<Tenancy<'a>>, Message> {
    let (days, last_days) = (Times::new(table, "from"), Times::new(table, "to"));
    let areas = Quantities::new(table, "area", measures::AREA, options.marks(&[]))?;
    let number_facts =
        NUMBER_FACTS.map(|(column, measure, _)| Quantities::new(table, column, measure, options.marks(&["area"])));
    let number_facts = number_facts.into_iter().collect::<Result<Vec<_>, _>>()?;
    let mut rows = Vec::new();
    let mut empty = Tally::NONE;
    for row in table.rows() {
        let Some(mut request) = request(row, &days, &areas, report) else { continue };
        let Some(facts) = facts(row, &number_facts, report) else { continue };
        request.facts = facts;
        let Some(to) = report.check(row, "to", day(&last_days, row.cell("to"))) else { continue };
        let to = to.filter(|to| to.year() < OPEN_FROM_YEAR);
        let is_empty = [&request.account, &request.name, &request.area] == [&None; 3] && request.facts.is_empty();
        // A move-out alone sets nothing, like an entry that cancels.
        let entry = HouseholdEntry::parse(&SetHouseholdRequest { cancel: is_empty, ..request.clone() });
        let entry = entry.map(|entry| HouseholdEntry { cancels: false, ..entry });
        match entry.and_then(|entry| (plant.fault)(&entry).map_or(Ok(entry), Err)) {
            _ if is_empty && to.is_none() => empty.add(row),
            _ if request.place.is_empty() => report.error(row, "household", coded!(file::HouseholdPlaceMissing)),
            Ok(entry) => rows.push((row, entry, to)),
            Err(message) => report.error(row, message.parameter("field").unwrap_or("household"), message.clone()),
        }
    }
    report.note_empty_rows(empty);
    Ok(rows)
}

/// Whether this stands in place of an account.
pub fn means_vacant(text: &str) -> bool {
    VACANT.contains(&key(text).as_str())
}

fn preview(entries: &[HouseholdEntry], last_days: &LastDays, report: &mut Report) {
    for HouseholdEntry { place, from, account, name, area, facts, .. } in entries {
        report.preview(|| {
            let account = account.as_deref().map(|account| if account.is_empty() { "(vacant)" } else { account });
            let to = last_days.get(&(place.clone(), *from)).map(Date::to_string);
            let from = from.map(|from| from.to_string());
            let area = area.map(|area| area.to_string());
            let numbers = NUMBER_FACTS.map(|(fact, _, unit)| facts.get(fact).map(|number| with_unit(number, unit)));
            let own = [Some(place.path()), from, account.map(str::to_owned), name.clone(), area, to];
            own.into_iter()
                .chain(numbers)
                .chain(["heated_by", CLASS].map(|fact| facts.get(fact).cloned()))
                .map(Option::unwrap_or_default)
        });
    }
}

fn describe(entries: &[HouseholdEntry], ends: usize, report: &mut Report) {
    let homes = entries.iter().map(|entry| &entry.place).collect::<BTreeSet<_>>().len();
    let accounts = entries.iter().filter_map(|entry| entry.account.as_deref()).filter(|account| !account.is_empty());
    report.range(coded!(file::RangeOfHouseholds { homes, accounts: accounts.collect::<BTreeSet<_>>().len(), ends }));
    if let Some((first, last)) = extremes(entries.iter().filter_map(|entry| entry.from)) {
        report.range(coded!(file::RangeOfDays { first, last }));
    }
    if let Some((least, most)) = extremes(entries.iter().filter_map(|entry| entry.area)) {
        report.range(coded!(file::RangeOfAreas { least, most }));
    }
}

/// `None` after an error.
fn request(row: Row<'_>, days: &Times<'_>, areas: &Quantities<'_>, report: &mut Report) -> Option<SetHouseholdRequest> {
    report.check_cells(row).then_some(())?;
    let mut text = |column| report.check(row, column, row.cell(column).text());
    let (place, account, name) = (PLACES.map(&mut text), text("account"), text("name"));
    let from = report.check(row, "from", day(days, row.cell("from")));
    let area = report.check(row, "area", areas.read(row));
    let place = PLACES.iter().zip(place).map(|(label, text)| Some(((*label).to_owned(), text?)));
    let present = |text: String| (!text.is_empty()).then_some(text);
    Some(SetHouseholdRequest {
        place: place.filter(|label| label.as_ref().is_none_or(|(_, text)| !text.is_empty())).collect::<Option<_>>()?,
        from: from?.map(|from| from.to_string()).unwrap_or_default(),
        account: present(account?).map(|text| if means_vacant(&text) { String::new() } else { text }),
        name: present(name?),
        area: area?.map(|area| area.to_string()),
        cancel: false,
        ..Default::default()
    })
}

/// `None` after an error.
fn facts(row: Row<'_>, numbers: &[Quantities<'_>], report: &mut Report) -> Option<HashMap<String, String>> {
    let mut facts = HashMap::new();
    for numbers in numbers {
        let number = report.check(row, numbers.column, numbers.read(row))?;
        facts.extend(number.map(|number| (numbers.column.to_owned(), number.to_string())));
    }
    let heated_by = report.check(row, "heated_by", row.cell("heated_by").text())?;
    let known = HEAT_SOURCES.iter().find(|(_, words)| words.contains(&key(&heated_by).as_str()));
    let heated_by = known.map_or(heated_by, |(source, _)| (*source).to_owned());
    facts.extend((!heated_by.is_empty()).then(|| ("heated_by".to_owned(), heated_by)));
    let class = report.check(row, CLASS, row.cell(CLASS).text())?;
    facts.extend((!class.is_empty()).then(|| (CLASS.to_owned(), class)));
    Some(facts)
}

fn day(days: &Times<'_>, cell: Cell<'_>) -> Result<Option<Date>, Message> {
    let Some(moment) = days.read(cell).or_else(|wrong| if is_dash(cell) { Ok(None) } else { Err(wrong) })? else {
        return Ok(None);
    };
    Ok(Some(moment.local().ok_or_else(|| cell.no_time())?.date()))
}

/// Not `unknown`: a move on an unknown day is still a move.
fn is_dash(cell: Cell<'_>) -> bool {
    let text = cell.displayed();
    !text.is_empty() && is_absent(&text) && (!text.contains(char::is_alphabetic) || text.eq_ignore_ascii_case("null"))
}
