//! What `hearth read` has found and read. People see each meter as soon as it is read; programs get one document at the end.

use api_messages::admin as api;
use client::failure::Failure;
use client::format::{hex, value_text};
use client::json;
use client::output::Out;
use discovery::found::{self, FoundMeter, RegisteredMeters};
use message_codes::{Message, counted};
use metering_model::meter::{Address, Dialect, PointValue, Reading, ValveState};
use serde_json::{Value, json};

use crate::scan;
use crate::scan::progress::Progress;

/// How the read of one meter ended.
#[derive(Debug)]
pub enum MeterResult {
    Read(Reading),
    /// `raw` is what was heard instead.
    NotRead {
        reason: &'static str,
        advice: Message,
        raw: Vec<u8>,
    },
}

#[derive(Debug)]
struct Row {
    found: FoundMeter,
    /// With the address at which it was asked.
    result: Option<(Address, MeterResult)>,
}

impl Row {
    /// With what its reading tells of it.
    fn meter(&self) -> FoundMeter {
        let mut meter = self.found.clone();
        if let Some((_, MeterResult::Read(reading))) = &self.result {
            meter.add_reading(reading);
        }
        meter
    }
}

#[derive(Debug)]
pub struct Results {
    endpoint: String,
    out: Out,
    shows_raw: bool,
    /// `None` where one meter is read without a scan.
    progress: Option<Progress>,
    sightings: Vec<api::FoundMeter>,
    rows: Vec<Row>,
    last_report: api::ScanReport,
}

impl Results {
    /// Without an `address` they are those of a scan.
    pub fn new(endpoint: String, address: Option<Address>, shows_raw: bool, out: Out) -> Self {
        let rows = address.iter().map(|address| Row { found: FoundMeter::at(address), result: None }).collect();
        let progress = address.is_none().then(Progress::new);
        Self { endpoint, out, shows_raw, progress, sightings: Vec::new(), rows, last_report: Default::default() }
    }

    pub fn add_report(&mut self, mut report: api::ScanReport) {
        if !report.found.is_empty() {
            self.sightings.append(&mut report.found);
            // A meter keeps its place among the merged ones.
            let mut results = std::mem::take(&mut self.rows).into_iter().map(|row| row.result);
            let merged = found::merge(&self.sightings, &RegisteredMeters::default());
            self.rows = merged.into_iter().map(|found| Row { found, result: results.next().flatten() }).collect();
        }
        if let Some(progress) = &mut self.progress {
            progress.update(&report, self.rows.len());
        }
        self.last_report = report;
    }

    /// The next meter to read, with its place and the profile that the scan suggests. One that was not read is asked again if
    /// the scan finds another address of it.
    pub fn next_to_read(&self, reads_modbus: bool) -> Option<(usize, Address, Option<String>)> {
        self.rows.iter().enumerate().find_map(|(place, Row { found, result })| {
            let dialect = found.dialect.parse().ok().filter(|dialect| reads_modbus || *dialect != Dialect::Modbus)?;
            let text = if self.progress.is_some() { found.import_address()? } else { found.address() };
            let address = Address::parse(dialect, text).ok()?;
            let is_due = match result {
                None => true,
                Some((_, MeterResult::Read(_))) => false,
                Some((asked, MeterResult::NotRead { .. })) => *asked != address,
            };
            // The suggestion is made by the address alone. The answer tells more, unless the profile turns the address round.
            let profile = Some(found.profile.clone()).filter(|name| !name.is_empty() && dialect == Dialect::Cjt188);
            is_due.then_some((place, address, profile))
        })
    }

    pub fn add_result(&mut self, place: usize, address: Address, result: MeterResult) -> Result<(), Failure> {
        let text = (!self.out.is_for_programs()).then(|| self.after_others(&self.text(&address, &result)));
        if let Some(row) = self.rows.get_mut(place) {
            row.result = Some((address, result));
        }
        let Some(text) = text else { return Ok(()) };
        self.progress.iter().for_each(Progress::clear);
        self.out.show(Value::default, || text)
    }

    /// With an empty line before it, unless it is the first that is shown.
    fn after_others(&self, text: &str) -> String {
        let gap = if self.rows.iter().any(|row| row.result.is_some()) { "\n" } else { "" };
        format!("{gap}{text}")
    }

    /// Shows what is left to show. `error` is why the work ended early.
    pub fn finish(self, error: Option<Failure>) -> Result<(), Failure> {
        self.progress.iter().for_each(Progress::clear);
        let found: Vec<_> = self.rows.iter().map(Row::meter).collect();
        if self.out.is_for_programs() || (self.progress.is_some() && !found.is_empty()) {
            self.out.show(|| self.json(error.is_none()), || self.after_others(&scan::found::table(&found)))?;
        }
        let mut of_reads = self.rows.iter().filter_map(|row| match &row.result {
            Some((_, MeterResult::NotRead { advice, .. })) => Some(&advice.text),
            _ => None,
        });
        if self.progress.is_none() {
            return error.or(of_reads.next().map(|advice| Failure::Refused(advice.clone()))).map_or(Ok(()), Err);
        }
        of_reads.for_each(|advice| eprintln!("hint: {advice}"));
        self.end_scan(error)
    }

    fn end_scan(&self, error: Option<Failure>) -> Result<(), Failure> {
        let is_unnamed = |row: &Row| {
            row.result.is_none() && row.found.dialect == Dialect::Modbus.name() && row.found.fault.is_empty()
        };
        if error.is_none() && self.rows.iter().any(is_unnamed) {
            eprintln!(
                "hint: a Modbus meter does not say what its registers mean: add profile=NAME, from `hearth profile list`"
            );
        }
        let read = self.rows.iter().filter(|row| matches!(row.result, Some((_, MeterResult::Read(_))))).count();
        let summary = format!("{} found, {read} read", counted(self.rows.len() as u64, "meter"));
        match error {
            Some(failure) => {
                eprintln!("{summary} before the scan ended early");
                Err(failure)
            }
            None if !self.last_report.complete => Err(Failure::Refused(format!(
                "{summary}, and the scan is not complete: raise --limit, or narrow the scan"
            ))),
            None if read == 0 || read < self.rows.len() => Err(Failure::Refused(summary)),
            None => {
                eprintln!("{summary}");
                Ok(())
            }
        }
    }

    fn text(&self, address: &Address, result: &MeterResult) -> String {
        let mut fields = vec![("address".to_owned(), format!("{address} ({})", address.dialect()))];
        let raw = match result {
            MeterResult::Read(reading) => {
                fields.extend(reading_fields(address, reading));
                &reading.raw
            }
            MeterResult::NotRead { reason, raw, .. } => {
                fields.push(("not read".to_owned(), (*reason).to_owned()));
                raw
            }
        };
        fields.extend(self.shows_raw.then(|| ("raw".to_owned(), hex(raw).to_uppercase())));
        let given = fields.iter().filter(|(_, value)| !value.is_empty());
        given.map(|(name, value)| format!("{name:<16} {value}")).collect::<Vec<_>>().join("\n")
    }

    fn json(&self, has_ended: bool) -> Value {
        let meters: Vec<_> = self.rows.iter().map(|row| self.row_json(row)).collect();
        if self.out.is_csv() {
            return json!({ "meters": meters });
        }
        let api::ScanReport { probes, complete, advice, .. } = &self.last_report;
        let complete = has_ended && (*complete || self.progress.is_none());
        json!({ "endpoint": self.endpoint, "probes": probes, "complete": complete, "advice": json::message(advice), "meters": meters })
    }

    /// The fields of `hearth scan`, and those of the read.
    fn row_json(&self, row: &Row) -> Value {
        let (reading, reason, advice, raw) = match &row.result {
            Some((_, MeterResult::Read(reading))) => (Some(reading), None, None, Some(&reading.raw)),
            Some((_, MeterResult::NotRead { reason, advice, raw })) => (None, Some(*reason), Some(advice), Some(raw)),
            None => (None, None, None, None),
        };
        let mut meter = scan::found::meter_json(&row.meter());
        let Some(fields) = meter.as_object_mut() else { return meter };
        fields.remove("known");
        let read = [
            ("values", json::message(&reading.map(values).unwrap_or_default())),
            ("points", json::message(&reading.map(points).unwrap_or_default())),
            ("meter_time", json!(reading.and_then(|reading| reading.meter_time).map(|time| time.to_string()))),
            ("valve", json!(reading.and_then(|reading| reading.valve).map(ValveState::name))),
            ("doubts", json!(reading.map(|reading| reading.quality.words()).unwrap_or_default())),
            ("advice", json::message(&advice.cloned().map(api::Advice::from))),
        ];
        let fault = reason.map(|reason| ("fault", json!(reason)));
        let raw = self.shows_raw.then(|| ("raw", json!(raw.map(|raw| hex(raw)))));
        fields.extend(read.into_iter().chain(fault).chain(raw).map(|(name, value)| (name.to_owned(), value)));
        meter
    }
}

fn values(reading: &Reading) -> Vec<api::Value> {
    let value = |(quantity, value, unit): (&str, i64, &str)| api::Value {
        quantity: quantity.to_owned(),
        value,
        unit: unit.to_owned(),
    };
    reading.values().map(value).collect()
}

fn points(reading: &Reading) -> Vec<api::Point> {
    reading.points.iter().cloned().map(Into::into).collect()
}

fn point_field(point: &PointValue) -> (String, String) {
    let text = point.millionths.map_or_else(|| "no value".to_owned(), |_| format!("{} {}", point.text(), point.unit));
    (point.name.clone(), text.trim_end().to_owned())
}

fn reading_fields(address: &Address, reading: &Reading) -> Vec<(String, String)> {
    let mut meter = FoundMeter::at(address);
    meter.add_reading(reading);
    let identity =
        meter.identity().map(|(id, maker, version, medium)| format!("{id}, {maker}, version {version}, {medium}"));
    let identity = identity.or_else(|| address.dialect().is_optical().then(|| reading.identity.clone()));
    let named = |(name, value): (&str, String)| (name.to_owned(), value);
    let value =
        |value: &api::Value| value_text(value).split_once('=').map(|(name, text)| named((name, text.to_owned())));
    let before = [("meter", identity.unwrap_or_default()), ("profile", reading.profile.clone())];
    let after = [
        ("valve", reading.valve.map(ValveState::name).unwrap_or_default().to_owned()),
        ("clock", reading.meter_time.map(|time| time.to_string()).unwrap_or_default()),
        ("doubts", reading.quality.words().join(", ")),
    ];
    let values = values(reading);
    let measured = values.iter().filter_map(value).chain(reading.points.iter().map(point_field));
    before.map(named).into_iter().chain(measured).chain(after.map(named)).collect()
}
