//! A file of past readings, as the values of each meter's registers. Zeros are kept: validation finds the false ones.

mod register;
mod series;

use std::collections::HashMap;
use std::sync::Arc;

use billing::{Counter, Unit};
use protocol::coded;
use protocol::codes::Message;
use register::Register;
use series::Found;

use super::clock::{Clock, zone_name};
use super::columns::READINGS;
use super::{Format, Import, Options, Origin, Report, Tally};
use crate::table::{Row, Table, fold, shortened};

const REGISTERS: [&str; 3] = ["energy", "cooling_energy", "volume"];
const FORMAT: Format = Format {
    columns: &READINGS,
    values: &REGISTERS,
    preview: &["meter", "time", "counter", "value", "unit", "serial"],
};

/// What the request says of things that a file may leave out.
#[derive(Debug, Clone, Default)]
pub struct Defaults {
    /// Empty: none.
    pub meter: String,
    pub energy_unit: Option<Unit>,
    pub volume_unit: Option<Unit>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct History {
    pub meter_id: u64,

    /// By counter and time; no two have both in common.
    pub values: Vec<Value>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Value {
    pub counter: Counter,
    /// Unix ms
    pub at: i64,
    /// J or mL
    pub value: i64,
    /// Of the device; `None`: the file does not say.
    pub serial: Option<Arc<String>>,
}

/// In the order in which the meters appear. `find_meter` is asked once for each name.
pub fn read(
    bytes: &[u8],
    options: &Options,
    defaults: &Defaults,
    find_meter: &dyn Fn(&str) -> Result<u64, Message>,
) -> Import<History> {
    FORMAT.read(bytes, options, |table, report| {
        if !table.columns.contains(&"meter") && defaults.meter.is_empty() {
            return Err(coded!(file::MeterColumnMissing { headings: table.all_headings() }));
        }
        let counters = Counter::ALL.into_iter().filter(|counter| table.columns.contains(&counter.name()));
        let mut reader = Reader {
            registers: counters.map(|counter| Register::new(table, counter, defaults)).collect::<Result<_, _>>()?,
            clock: Clock::new(table, options)?,
            given_meter: &defaults.meter,
            find_meter,
            names: HashMap::new(),
            meters: Vec::new(),
            positions: HashMap::new(),
            has_local_times: false,
            empty: Tally::NONE,
        };
        (0..).zip(table.rows()).for_each(|(record, row)| reader.row(record, row, report).unwrap_or_default());
        Ok(reader.finish(table, options, report))
    })
}

struct Reader<'a> {
    registers: Vec<Register<'a>>,
    clock: Clock<'a>,
    given_meter: &'a str,
    find_meter: &'a dyn Fn(&str) -> Result<u64, Message>,
    /// The position in `meters` of each name; `None` after an error.
    names: HashMap<&'a str, Option<usize>>,
    meters: Vec<(u64, &'a str, Vec<Found>)>,
    /// By id: a meter may have several spellings.
    positions: HashMap<u64, usize>,
    has_local_times: bool,
    empty: Tally<Row<'a>>,
}

impl<'a> Reader<'a> {
    /// `None` after an error.
    fn row(&mut self, record: u32, row: Row<'a>, report: &mut Report) -> Option<()> {
        report.check_cells(row).then_some(())?;
        let read = |register: &Register<'_>| report.check(row, register.counter.name(), register.read(row));
        let values: Vec<_> = self.registers.iter().map(read).collect();
        if values.iter().all(|value| *value == Some(None)) {
            self.empty.add(row);
            return Some(());
        }
        let when = self.clock.read(row).map_err(|(column, message)| report.error(row, column, message));
        let serial = row.cell("serial").code().and_then(|serial| billing::text("serial", &serial));
        let (position, serial) = (self.meter(row, report), report.check(row, "serial", serial));
        let (when, serial, (_, name, found)) = (when.ok()?, serial?, self.meters.get_mut(position?)?);
        self.has_local_times |= !when.has_offset;
        let last = found.last().and_then(|last| last.serial.clone()).filter(|last| **last == serial);
        let shared = last.or_else(|| (!serial.is_empty()).then(|| Arc::new(serial.clone())));
        for (register, value) in self.registers.iter().zip(values) {
            let Some((value, unit)) = value? else { continue };
            let (counter, at) = (register.counter, when.at.as_millisecond());
            report.preview(|| {
                let time = when.at.to_zoned(when.zone.clone()).strftime("%Y-%m-%d %H:%M:%S%:z").to_string();
                [name, time.as_str(), counter.name(), &unit.text(Some(value)), unit.name(), &serial].map(str::to_owned)
            });
            found.push(Found { counter, at, value, serial: shared.clone(), record, shift: when.shift });
        }
        Some(())
    }

    /// An unknown meter is an error of its first row only.
    fn meter(&mut self, row: Row<'a>, report: &mut Report) -> Option<usize> {
        let name = match report.check(row, "meter", row.cell("meter").unfolded())? {
            "" if self.given_meter.is_empty() => return report.check(row, "meter", Err(coded!(file::CellMissing))),
            "" => self.given_meter,
            name => name,
        };
        *self.names.entry(name).or_insert_with(|| {
            let id = match self.given_meter {
                meter if meter.is_empty() || fold(meter) == fold(name) => (self.find_meter)(name),
                meter => Err(coded!(file::MeterDiffers { text: shortened(name), meter: shortened(meter) })),
            };
            let id = report.check(row, "meter", id)?;
            Some(*self.positions.entry(id).or_insert_with(|| {
                self.meters.push((id, name, Vec::new()));
                self.meters.len() - 1
            }))
        })
    }

    fn finish(self, table: &Table, options: &Options, report: &mut Report) -> Vec<History> {
        if self.has_local_times && self.clock.has_default_zone() {
            report.note(Origin::default(), "", coded!(file::TimesLocal { zone: zone_name(&options.zone) }));
        }
        report.note_empty_rows(self.empty);
        let mut series = series::Series::new(table, &self.clock, report);
        let history =
            |(meter_id, name, found): (u64, &str, _)| History { meter_id, values: series.ordered(name, found) };
        let histories = self.meters.into_iter().map(history).collect();
        series.finish();
        histories
    }
}
