//! What a file says outside its table: a title may begin the readings of another meter, of cooling, or in another unit.

use std::collections::{BTreeSet, HashMap};

use billing::Counter;
use message_codes::coded;

use super::Defaults;
use crate::billing_import::harmless::COOLING;
use crate::billing_import::units::{self, FileUnit};
use crate::billing_import::{Options, Report};
use crate::table::{Row, Table, has_word, shortened};

const HEAT: &str = "heat heating waerme heizung 热量 供热";

pub struct Titles<'a> {
    rows: Vec<Row<'a>>,
    /// The first and the last row with a value, by sheet.
    spans: HashMap<&'a str, (u32, u32)>,
    /// Those in which values are written.
    units: BTreeSet<&'static str>,
}

/// Whether a text is about cooling where the values of a block are read as heat.
fn is_of_cooling(text: &str, row: Row<'_>) -> bool {
    let is_heat =
        row.heading("energy").is_some() && row.heading("cooling_energy").or(row.heading("quantity")).is_none();
    is_heat && has_word(text, COOLING) && !has_word(text, HEAT)
}

impl<'a> Titles<'a> {
    pub fn new(table: &'a Table) -> Self {
        Self { rows: table.asides().collect(), spans: HashMap::new(), units: BTreeSet::new() }
    }

    /// A row without a time and without a value.
    pub fn add(&mut self, row: Row<'a>) {
        self.rows.push(row);
    }

    pub fn add_value(&mut self, row: Row<'a>, unit: FileUnit) {
        self.spans.entry(row.sheet()).or_insert((row.number(), 0)).1 = row.number();
        self.units.insert(unit.name);
    }

    pub fn check(&self, table: &Table, options: &Options, defaults: &Defaults, report: &mut Report) {
        let span = |row: &Row<'_>| self.spans.get(row.sheet()).copied().unwrap_or_default();
        let other_units =
            |text: &str| units::mentioned(text).filter(|unit| !self.units.contains(unit)).collect::<Vec<_>>();
        let (top, others): (Vec<Row<'_>>, Vec<_>) = self.rows.iter().partition(|row| row.number() < span(row).0);
        let top: Vec<_> = top.into_iter().map(|row| (row, row.text())).collect();
        let sheets = table.heading_rows().map(|row| (row, row.sheet().to_owned()));
        let cooling = top.iter().cloned().chain(sheets).find(|(row, text)| is_of_cooling(text, *row));
        if let Some((row, text)) = cooling.filter(|_| !options.has_chosen("energy")) {
            let heading = row.heading("energy").unwrap_or_default();
            report.doubt(heading, &format!("{heading} ({text})"), "energy");
        }
        for (row, text) in &top {
            let other = other_units(text).into_iter().find(|unit| FileUnit::written(unit, Counter::Energy).is_some());
            if let Some((given, other)) = defaults.energy_unit.zip(other).filter(|_| !text.contains('/')) {
                report.error(*row, "energy", coded!(file::UnitsDiffer { one: given.name, other }));
            }
        }
        // One that is on every page says nothing new.
        let top: BTreeSet<_> = top.into_iter().map(|(_, text)| text).collect();
        for row in others.into_iter().filter(|row| row.number() < span(row).1) {
            let text = row.text();
            let matters = row.heading("meter").is_none()
                || !other_units(&text).is_empty()
                || is_of_cooling(&text, row) && !table.columns.contains(&"cooling_energy");
            if matters && !top.contains(&text) {
                report.error(row, "", coded!(file::TitleBetweenRows { text: shortened(&text) }));
            }
        }
    }
}
