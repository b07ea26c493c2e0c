//! A file of past readings, as the values of each meter's registers. Zeros are kept: validation finds the false ones.

mod ranges;
mod register;
mod serials;
mod series;
mod titles;

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::Arc;

use billing::{Counter, Decimal, TemperatureBasis, TemperatureSeries, Unit};
use message_codes::Message;
use message_codes::coded;
use register::{Register, Shown};
use series::Found;
use titles::Titles;

use super::clock::{Clock, zone_name};
use super::columns::READINGS;
use super::harmless::{Subject, is_measured};
use super::quantities::Quantities;
use super::units::FileUnit;
use super::{Format, Import, Options, Origin, Report, Tally, measures, with_unit};
use crate::language::Language;
use crate::table::{Mark, Marks, Row, Table, fold, key, shortened};

const REGISTERS: [&str; 5] = ["energy", "cooling_energy", "volume", "allocator_units", "open_time"];
const FORMAT: Format = Format {
    columns: &READINGS,
    values: &REGISTERS,
    preview: &["meter", "time", "counter", "value", "unit", "serial", "written"],
    further: &["mean_supply", "mean_return", "supply_volume", "return_volume"],
    subject: |table| {
        let subject = if table.columns.contains(&"meter") { Subject::Named } else { Subject::OneMeter };
        (!is_export(table)).then_some(subject)
    },
};
/// The heading by which a file of `hearth reading export` is known.
const EXPORTED_TIME: &str = "read_at [UTC]";
/// A translated export is known only with this one beside it: other programs use the same words for the time.
const EXPORTED_SLOT: &str = "slot [UTC]";
/// Elvaco's gateways write their own number below it.
const GATEWAY_SERIAL: &str = "#serial-number";

/// What the request says of things that a file may leave out.
#[derive(Debug, Clone, Default)]
pub struct Defaults {
    /// Empty: none.
    meter: String,
    energy_unit: Option<FileUnit>,
    volume_unit: Option<FileUnit>,
}

impl Defaults {
    /// Each may be empty.
    pub fn new(meter: &str, energy_unit: &str, volume_unit: &str) -> Result<Self, Message> {
        Ok(Self {
            meter: meter.trim().to_owned(),
            energy_unit: FileUnit::given(energy_unit, Counter::Energy)?,
            volume_unit: FileUnit::given(volume_unit, Counter::Volume)?,
        })
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct History {
    pub meter_id: u64,

    /// By counter and time; no two have both in common.
    pub values: Vec<Value>,
    pub temperatures: Vec<Temperature>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Temperature {
    pub series: TemperatureSeries,
    /// Unix ms
    pub at: i64,
    /// In thousandths.
    pub value: i64,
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

fn is_export(table: &Table) -> bool {
    Language::ALL.into_iter().any(|(_, language)| {
        let [time, slot] = [EXPORTED_TIME, EXPORTED_SLOT].map(|name| language.heading(name));
        table.heading_rows().all(|row| row.heading("time") == Some(time.as_str()))
            && (language == Language::English || table.unread().any(|column| column.heading == slot))
    })
}

fn is_mean(series: TemperatureSeries) -> bool {
    series.basis == TemperatureBasis::Imported
}

fn temperature_unit(series: TemperatureSeries) -> &'static str {
    if is_mean(series) { "°C" } else { "m3·°C" }
}

fn thousandths(series: TemperatureSeries, number: Decimal) -> Result<i64, Message> {
    let most = Decimal::from(if is_mean(series) { 200 } else { 1_000_000_000_000_i64 });
    let value =
        (Decimal::ZERO..=most).contains(&number).then(|| (number * Decimal::ONE_THOUSAND).round().try_into().ok());
    value.flatten().ok_or_else(|| coded!(file::RegisterOutOfRange { text: number, unit: temperature_unit(series) }))
}

/// Returns the further cells of a row's preview.
fn shown_temperatures(columns: &[(TemperatureSeries, Quantities<'_>)], row: Row<'_>) -> Vec<String> {
    let shown = |name: &&str| {
        let (series, column) = columns.iter().find(|(series, _)| series.name == *name)?;
        Some(with_unit(&column.read(row).ok()??.to_string(), temperature_unit(*series)))
    };
    FORMAT.further.iter().map(|name| shown(name).unwrap_or_default()).collect()
}

/// The register that a text means, as a heading would.
fn counter_named(text: &str) -> Option<Counter> {
    static NAMES: std::sync::LazyLock<HashMap<String, Counter>> = std::sync::LazyLock::new(|| {
        let names = |counter: Counter| {
            let column = READINGS.into_iter().filter(move |column| column.name == counter.name());
            let headings = column.flat_map(|column| column.headings.iter().copied().chain([column.name]));
            headings.map(move |heading| (key(heading), counter))
        };
        Counter::ALL.into_iter().flat_map(names).collect()
    });
    NAMES.get(&key(text)).copied()
}

/// In the order in which the meters appear. `find_meter` is asked once for each spelling of a name.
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
        let marks = match options.decimal_mark {
            None if is_export(table) => Marks::Usual(Mark::Point),
            _ => options.marks(&REGISTERS),
        };
        let mut reader = Reader {
            registers: counters
                .map(|counter| Register::new(table, counter, marks, defaults))
                .collect::<Result<_, _>>()?,
            temperature_columns: TemperatureSeries::ALL
                .into_iter()
                .filter(|series| table.columns.contains(&series.name))
                .map(|series| {
                    let measure = if is_mean(series) { measures::CELSIUS } else { measures::VOLUME_DEGREES };
                    Ok((series, Quantities::new(table, series.name, measure, options.marks(&REGISTERS))?))
                })
                .collect::<Result<_, Message>>()?,
            temperatures: HashMap::new(),
            clock: Clock::new(table, options)?,
            given_meter: &defaults.meter,
            find_meter,
            names: HashMap::new(),
            meters: Vec::new(),
            positions: HashMap::new(),
            has_local_times: false,
            empty: Tally::NONE,
            other_quantities: Tally::NONE,
            titles: Titles::new(table),
            previewed: Vec::new(),
        };
        (0..).zip(table.rows()).for_each(|(record, row)| reader.row(record, row, report).unwrap_or_default());
        Ok(reader.finish(table, options, defaults, report))
    })
}

struct Reader<'a> {
    registers: Vec<Register<'a>>,
    temperature_columns: Vec<(TemperatureSeries, Quantities<'a>)>,
    /// By the id of the meter.
    temperatures: HashMap<u64, Vec<Temperature>>,
    clock: Clock<'a>,
    given_meter: &'a str,
    find_meter: &'a dyn Fn(&str) -> Result<u64, Message>,
    /// The position in `meters` of each name; `None` after an error.
    names: HashMap<&'a str, Option<usize>>,
    meters: Vec<(u64, Cow<'a, str>, Vec<Found>)>,
    /// By id: a meter may have several spellings.
    positions: HashMap<u64, usize>,
    has_local_times: bool,
    empty: Tally<Row<'a>>,
    other_quantities: Tally<Row<'a>>,
    titles: Titles<'a>,
    /// Of each row of the preview: the position of its meter, and its own among the values of that.
    previewed: Vec<(usize, usize)>,
}

impl<'a> Reader<'a> {
    /// `None` after an error.
    fn row(&mut self, record: u32, row: Row<'a>, report: &mut Report) -> Option<()> {
        report.check_cells(row).then_some(())?;
        let text = row.cell("quantity").displayed();
        let quantity = if text.is_empty() { None } else { counter_named(&text) };
        if quantity.is_none() && !text.is_empty() {
            if !is_measured(&text) {
                return report.check(row, "quantity", Err(coded!(file::QuantityUnknown { text: shortened(&text) })));
            }
            self.other_quantities.add(row);
            return Some(());
        }
        let read = |register: &Register<'_>| {
            let counter = quantity.filter(|_| register.counter == Counter::Energy).unwrap_or(register.counter);
            report.check(row, register.counter.name(), register.read(row, counter))
        };
        let values: Vec<_> = self.registers.iter().map(read).collect();
        if values.iter().all(|value| *value == Some(None)) {
            self.empty.add(row);
            if !self.clock.is_in(row) {
                self.titles.add(row);
            }
            return Some(());
        }
        let when = self.clock.read(row).map_err(|(column, message)| report.error(row, column, message));
        let serial = row.cell("serial").code().and_then(|serial| billing::text("serial", &serial));
        let (position, serial) = (self.meter(row, report), report.check(row, "serial", serial));
        let (when, serial, position) = (when.ok()?, serial?, position?);
        let (id, name, found) = self.meters.get_mut(position)?;
        for (series, column) in &self.temperature_columns {
            let read =
                column.read(row).and_then(|number| number.map(|number| thousandths(*series, number)).transpose());
            let value = report.check(row, series.name, read)?;
            let temperature = |value| Temperature { series: *series, at: when.at.as_millisecond(), value };
            self.temperatures.entry(*id).or_default().extend(value.map(temperature));
        }
        self.has_local_times |= !when.has_offset;
        let last = found.last().and_then(|last| last.serial.clone()).filter(|last| **last == serial);
        let shared = last.or_else(|| (!serial.is_empty()).then(|| Arc::new(serial.clone())));
        for value in values {
            let Some(Shown { counter, value, amount, unit }) = value? else { continue };
            let (at, shown) = (when.at.as_millisecond(), Unit::KWH.showing(counter));
            self.titles.add_value(row, unit);
            report.preview(|| {
                self.previewed.push((position, found.len()));
                let time = when.at.to_zoned_datetime(when.zone.clone()).strftime("%Y-%m-%d %H:%M:%S%:z").to_string();
                let (value, written) = (shown.text(Some(value)), format!("{} {}", amount.normalize(), unit.name));
                let own = [&**name, time.as_str(), counter.name(), &value, shown.name(), &serial, &written];
                own.map(str::to_owned).into_iter().chain(shown_temperatures(&self.temperature_columns, row))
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
            let find = |name: Cow<'a, str>| Ok(((self.find_meter)(&name)?, name));
            let found = match self.given_meter {
                meter if meter.is_empty() || fold(meter) == fold(name) => find(name.into())
                    .or_else(|missing: Message| if fold(name) == name { Err(missing) } else { find(fold(name)) }),
                meter => Err(coded!(file::MeterDiffers { text: shortened(name), meter: shortened(meter) })),
            };
            let (id, name) = report.check(row, "meter", found)?;
            Some(*self.positions.entry(id).or_insert_with(|| {
                self.meters.push((id, name, Vec::new()));
                self.meters.len() - 1
            }))
        })
    }

    fn settle_serials(&mut self, table: &Table, options: &Options, report: &mut Report) {
        self.meters.iter_mut().for_each(|(.., found)| serials::unify(found));
        let mut ignored = serials::shared(self.meters.iter().map(|(.., found)| found.as_slice()));
        if !options.has_chosen("serial")
            && table.heading_rows().any(|row| row.heading("serial") == Some(GATEWAY_SERIAL))
        {
            ignored.extend(self.meters.iter().flat_map(|(.., found)| found).filter_map(|found| found.serial.clone()));
        }
        let Some(serial) = ignored.first() else { return };
        report.note(Origin::default(), "serial", coded!(file::SerialsIgnored { serials: ignored.len(), serial }));
        for found in self.meters.iter_mut().flat_map(|(.., found)| found) {
            found.serial.take_if(|serial| ignored.contains(serial));
        }
    }

    fn finish(mut self, table: &Table, options: &Options, defaults: &Defaults, report: &mut Report) -> Vec<History> {
        if self.has_local_times && self.clock.has_default_zone() {
            report.note(Origin::default(), "", coded!(file::TimesLocal { zone: zone_name(&options.zone) }));
        }
        report.note_empty_rows(self.empty);
        if let Some(first) = self.other_quantities.first {
            let (rows, text) = (self.other_quantities.count, shortened(&first.cell("quantity").displayed()));
            report.note(first, "quantity", coded!(file::QuantitiesIgnored { rows, text }));
        }
        self.titles.check(table, options, defaults, report);
        self.settle_serials(table, options, report);
        for ((meter, position), row) in self.previewed.iter().zip(&mut report.0.preview) {
            let serial =
                self.meters.get(*meter).and_then(|(.., found)| found.get(*position)?.serial.as_deref().cloned());
            let cells = FORMAT.preview.iter().zip(&mut row.cells);
            cells
                .filter(|(column, _)| **column == "serial")
                .for_each(|(_, cell)| *cell = serial.clone().unwrap_or_default());
        }
        let (names, is_export): (Vec<_>, _) =
            (self.meters.iter().map(|(_, name, _)| name.to_string()).collect(), is_export(table));
        let mut series = series::Series::new(table, &self.clock, report);
        let history = |(meter_id, name, found): (u64, Cow<'_, str>, _)| History {
            meter_id,
            values: series.ordered(&name, found, is_export),
            temperatures: self.temperatures.remove(&meter_id).unwrap_or_default(),
        };
        let histories: Vec<_> = self.meters.into_iter().map(history).collect();
        series.finish();
        ranges::report(&histories, &names, &options.zone, report);
        histories
    }
}
