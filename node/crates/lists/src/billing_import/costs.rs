//! A file of the cost items of buildings.

use std::collections::HashMap;

use api_messages::admin as api;
use billing::{Cost, CostKind, CostPart, Money, Place, SharedBy};
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use plant_state::registry::BUILDING_LABELS;

use super::columns::COSTS;
use super::cost_details::CostDetails;
use super::harmless::Subject;
use super::money::{Amounts, day, describe_sums};
use super::{Format, Import, Options, Origin, Report, with_unit};
use crate::table::{Row, Table, Times, has_word, key};

const FORMAT: Format = Format {
    columns: &COSTS,
    values: &["amount"],
    preview: &["place", "name", "first_day", "last_day", "part", "amount", "currency", "kind"],
    further: &["fuel_quantity", "kwh_per_unit", "co2_kg", "co2_cost", "labour", "included_taxes", "shared_by"],
    subject: |_| Some(Subject::Costs),
};
/// The other words for each part, as [`key`] writes them.
const PARTS: [(CostPart, &[&str]); 3] = [
    (CostPart::Joint, &["both", "gemeinsam", "共同"]),
    (CostPart::Heating, &["heizung", "供暖", "采暖"]),
    (CostPart::HotWater, &["hotwater", "warmwasser", "热水"]),
];
const KINDS: [(CostKind, &[&str]); 6] = [
    (CostKind::Fuel, &["brennstoff", "燃料"]),
    (CostKind::Electricity, &["betriebsstrom", "strom", "电费"]),
    (CostKind::Maintenance, &["wartung", "维护"]),
    (CostKind::Metering, &["messdienst", "计量"]),
    (CostKind::Other, &["sonstiges", "其他"]),
    (CostKind::Stock, &["bestand", "库存"]),
];
/// The words for what a cost is shared by, as [`key`] writes them. Without a key it goes by use and area.
const KEYS: [(&str, &[&str]); 3] = [
    ("", &["use", "useandarea", "verbrauch", "用量"]),
    (
        SharedBy::Home.name(),
        &["homes", "perhome", "flat", "flats", "wohnung", "wohnungen", "nutzeinheit", "nutzeinheiten", "户", "按户"],
    ),
    (SharedBy::Device.name(), &["devices", "perdevice", "geraet", "geraete", "设备", "按设备"]),
];
/// The words in the name of a stock. `bestand` is also found in a compound.
const STOCK_WORDS: &str = "bestand vorrat stock inventory 库存";

/// `fault` tells why a cost cannot be set. No two have the same building, name and first day.
pub fn read(bytes: &[u8], options: &Options, fault: &dyn Fn(&Cost) -> Option<Message>) -> Import<Cost> {
    FORMAT.read(bytes, options, |table, report| {
        let missing = |columns| coded!(file::ValueColumnMissing { columns, headings: table.all_headings() });
        if let Some(column) = ["name", "from", "to"].into_iter().find(|column| !table.columns.contains(column)) {
            return Err(missing(column));
        }
        let reader = Reader::new(table, options)?;
        let mut costs = Vec::new();
        let mut known = HashMap::new();
        for row in table.rows() {
            let Some(given) = reader.cost(row, report) else { continue };
            match Cost::parse(&given).and_then(|cost| fault(&cost).map_or(Ok(cost), Err)) {
                Err(message) => report.error(row, message.parameter("field").unwrap_or("building"), message.clone()),
                Ok(cost) => match known.insert((cost.building.clone(), cost.name.clone(), cost.days.from), row) {
                    // Two equal invoices may both be true, so neither is dropped.
                    Some(first) => {
                        report.error(
                            row,
                            "name",
                            coded!(file::CostTwice { name: cost.name, row: Origin::from(first) }),
                        );
                    }
                    None => costs.push(cost),
                },
            }
        }
        note_extra_day(&costs, &known, report);
        describe(&costs, report);
        Ok(costs)
    })
}

struct Reader<'a> {
    first_days: Times<'a>,
    last_days: Times<'a>,
    amounts: Amounts<'a>,
    details: CostDetails<'a>,
}

impl<'a> Reader<'a> {
    fn new(table: &'a Table, options: &Options) -> Result<Self, Message> {
        Ok(Self {
            first_days: Times::new(table, "from"),
            last_days: Times::new(table, "to"),
            amounts: Amounts::new(table, "amount", options.marks(&[])),
            details: CostDetails::new(table, options)?,
        })
    }

    /// `None` after an error.
    fn cost(&self, row: Row<'a>, report: &mut Report) -> Option<api::Cost> {
        report.check_cells(row).then_some(())?;
        let mut text = |column| report.check(row, column, row.cell(column).text());
        let place: Vec<_> = BUILDING_LABELS.iter().map(|label| Some(((*label).to_owned(), text(*label)?))).collect();
        let name = text("name");
        let part = text("part");
        let shared_by = text("shared_by").map(|text| {
            KEYS.iter()
                .find(|(_, words)| words.contains(&key(&text).as_str()))
                .map_or(text, |(name, _)| (*name).to_owned())
        });
        let kind = text("kind").map(|text| known_kind(&text, row, report));
        let from = report.check(row, "from", day(&self.first_days, row, "from"));
        let last = report.check(row, "to", day(&self.last_days, row, "to"));
        let (amount, currency) = self.amounts.read(row, report)?;
        let details = self.details.read(row, &Money { amount, currency: currency.clone() }, report)?;
        let name = name?;
        let is_stock = !details.quantity.is_empty() && has_word(&name, STOCK_WORDS);
        let kind = kind.map(|kind| if kind.is_empty() && is_stock { CostKind::Stock.name().to_owned() } else { kind });
        let part = part.map(|text| {
            let known = PARTS.iter().find(|(_, words)| words.contains(&key(&text).as_str()));
            known.map_or(text, |(part, _)| part.name().to_owned())
        });
        Some(api::Cost {
            place: place.into_iter().collect::<Option<_>>()?,
            path: String::new(),
            name,
            from: from?.to_string(),
            to: last?.tomorrow().ok()?.to_string(),
            part: part?,
            kind: kind?,
            shared_by: shared_by?,
            currency,
            amount: amount.normalize().to_string(),
            ..details
        })
    }
}

/// Empty for another word: a file may have a column of that name for its own purposes.
fn known_kind(text: &str, row: Row<'_>, report: &mut Report) -> String {
    let word = key(text);
    match KINDS.iter().find(|(kind, words)| word == kind.name() || words.contains(&word.as_str())) {
        Some((kind, _)) => kind.name().to_owned(),
        None => {
            let is_noted = report.0.notes.iter().any(|note| note.code == "cost-kind-unknown");
            if !word.is_empty() && !is_noted {
                report.note(row, "kind", coded!(file::CostKindUnknown { text }));
            }
            String::new()
        }
    }
}

/// From the first of January to the next is mostly meant as a year. `rows` has the row of each cost.
fn note_extra_day(costs: &[Cost], rows: &HashMap<(Place, String, Date), Row<'_>>, report: &mut Report) {
    let with_extra_day = costs.iter().find_map(|cost| {
        let last = cost
            .days
            .to
            .yesterday()
            .ok()
            .filter(|last| *last > cost.days.from && last.day() == cost.days.from.day())?;
        let row = rows.get(&(cost.building.clone(), cost.name.clone(), cost.days.from))?;
        Some((
            *row,
            coded!(file::CostHasExtraDay { days: cost.days.count().unsigned_abs(), day: last.yesterday().ok()? }),
        ))
    });
    if let Some((row, note)) = with_extra_day {
        report.note(row, "to", note);
    }
}

fn describe(costs: &[Cost], report: &mut Report) {
    for cost in costs {
        report.preview(|| {
            let it = cost.message();
            let last = cost.days.to.yesterday().map(|day| day.to_string()).unwrap_or_default();
            let fuel = with_unit(&it.quantity, &it.unit);
            let calorific_value = with_unit(&it.kwh_per_unit, &format!("kWh/{}", it.unit));
            let emissions = with_unit(&it.co2_kg, "kg");
            let parts = [it.co2_cost, it.labour, it.taxes].map(|part| with_unit(&part, &it.currency));
            let own = [it.path, it.name, it.from, last, it.part, it.amount, it.currency, it.kind];
            own.into_iter().chain([fuel, calorific_value, emissions]).chain(parts).chain([it.shared_by])
        });
    }
    let amounts = costs.iter().map(|cost| (cost.currency.as_str(), cost.amount));
    describe_sums(amounts, report, |items, [least, most, sum], currency| {
        coded!(file::RangeOfCosts { items, least, most, sum, currency })
    });
}
