//! The meters that a scan found, as a table, as JSON and as an import file.
//!
//! An M-Bus meter that was found by its primary and by its secondary address is one row.

use std::collections::BTreeSet;
use std::path::Path;

use lists::csv_writer::CsvWriter;
use protocol::api::admin as api;
use protocol::api::admin::{Meter, MeterSpec};
use protocol::exchange::LineFault;
use protocol::meter::{Address, Dialect};
use protocol::telegram::words;
use serde_json::{Value, json};

use crate::bom;
use crate::output;

/// The M-Bus primary address at which every meter answers.
const ANY_METER: u8 = 254;
/// Columns of the import file. It says no schedule, so that the meters follow the plant's policies.
const IMPORT_COLUMNS: [&str; 6] = ["name", "line", "dialect", "address", "profile", "disabled"];

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct FoundMeter {
    pub(super) dialect: String,
    /// M-Bus.
    pub(super) primary: Option<String>,
    /// M-Bus; with wildcards where several meters could not be told apart.
    pub(super) secondary: Option<String>,
    /// The address of a CJ/T 188 or Modbus meter.
    pub(super) other: Option<String>,
    pub(super) meter_type: u32,
    pub(super) methods: Vec<String>,
    pub(super) profile: String,
    pub(super) fault: String,
    /// The name it is registered with.
    pub(super) registered: Option<String>,
}

/// Those of the line that is scanned: dialect, address, name.
#[derive(Debug, Default)]
pub(super) struct RegisteredMeters(Vec<(String, String, String)>);

impl RegisteredMeters {
    pub(super) fn new(meters: &[api::Meter], line: &str) -> Self {
        let specs = meters.iter().filter_map(|meter| meter.spec.as_ref()).filter(|spec| spec.line == line);
        Self(specs.map(|spec| (spec.dialect.clone(), spec.address.clone(), spec.name.clone())).collect())
    }

    fn name_of(&self, meter: &FoundMeter) -> Option<String> {
        let is_it = |dialect: &str, address: &String| {
            let is_equal = [&meter.primary, &meter.secondary, &meter.other].into_iter().flatten().any(|a| a == address);
            let is_selected = meter.secondary.as_ref().is_some_and(|found| selects(address, found));
            dialect == meter.dialect && (is_equal || is_selected)
        };
        self.0.iter().find(|(dialect, address, _)| is_it(dialect, address)).map(|(_, _, name)| name.clone())
    }

    /// A registered meter that `meter` may be, under a primary address that the scan has not `tried`.
    pub(super) fn possibly(&self, meter: &FoundMeter, tried: impl Fn(u8) -> bool) -> Option<&str> {
        let may_be = |address: &str| match Address::parse(Dialect::Mbus, address) {
            Ok(Address::MbusPrimary(ANY_METER)) => true,
            Ok(Address::MbusPrimary(primary)) => meter.primary.is_none() && !tried(primary),
            _ => false,
        };
        let is_mbus = |dialect: &str| dialect == Dialect::Mbus.name() && dialect == meter.dialect;
        self.0.iter().find(|(dialect, address, _)| is_mbus(dialect) && may_be(address)).map(|(.., name)| name.as_str())
    }
}

/// Whether the secondary address `registered` selects the meter `found`. It may have wildcards, or a fabrication number more.
fn selects(registered: &str, found: &str) -> bool {
    let field = |range: std::ops::Range<usize>| {
        let (wanted, has) = (registered.get(range.clone()), found.get(range));
        wanted.is_some_and(|wanted| has == Some(wanted) || wanted.bytes().all(|digit| digit == b'F'))
    };
    [0..8, 8..12, 12..14, 14..16].into_iter().all(field) && (found.len() == 16 || registered.len() == 16)
}

impl FoundMeter {
    fn new(found: &api::FoundMeter) -> Self {
        let is_mbus = found.dialect == Dialect::Mbus.name();
        let is_primary = is_mbus && found.method == "primary";
        let identity = Some(found.secondary.clone()).filter(|identity| !identity.is_empty());
        let address = Some(found.address.clone());
        Self {
            dialect: found.dialect.clone(),
            primary: address.clone().filter(|_| is_primary),
            secondary: address.clone().filter(|_| is_mbus && !is_primary).or(identity),
            other: address.filter(|_| !is_mbus),
            meter_type: found.meter_type,
            methods: vec![found.method.clone()],
            profile: found.profile.clone(),
            fault: found.fault.clone(),
            registered: None,
        }
    }

    /// Both are one meter found in two ways, or several meters with one secondary address.
    fn is_same(&self, other: &Self) -> bool {
        let is_comparable = self.fault.is_empty() || self.shares_method_with(other);
        let has_one_primary = self.primary.is_none() || other.primary.is_none();
        is_comparable
            && other.fault.is_empty()
            && has_one_primary
            && self.secondary.is_some()
            && self.secondary == other.secondary
    }

    fn shares_method_with(&self, other: &Self) -> bool {
        self.methods.iter().any(|method| other.methods.contains(method))
    }

    fn merge(&mut self, other: Self) {
        // One method finds each meter once: twice the same address means two meters, and neither can be read by itself.
        if self.shares_method_with(&other) {
            self.fault = LineFault::Collision.name().to_owned();
        }
        self.primary = self.primary.take().or(other.primary);
        self.methods.extend(other.methods);
        self.methods.dedup();
    }

    /// The address for the import file; `None` if the meter has none that is its own.
    pub(super) fn import_address(&self) -> Option<&str> {
        let primary = self.primary.as_deref().filter(|primary| *primary != "0");
        let address = primary.or(self.secondary.as_deref()).or(self.other.as_deref());
        address.filter(|_| self.fault.is_empty())
    }

    fn address(&self) -> &str {
        let address = self.primary.as_deref().or(self.secondary.as_deref()).or(self.other.as_deref());
        address.unwrap_or_default()
    }

    /// Identification, manufacturer, version and medium of an M-Bus meter.
    pub(super) fn identity(&self) -> Option<(String, String, u8, String)> {
        let text = self.secondary.as_deref().filter(|_| self.fault.is_empty())?;
        match Address::parse(Dialect::Mbus, text).ok().filter(|address| !address.has_wildcards())? {
            Address::MbusSecondary { id, manufacturer, version, medium }
            | Address::MbusEnhanced { id, manufacturer, version, medium, .. } => {
                Some((format!("{id:08X}"), words::manufacturer(manufacturer), version, words::medium(medium)))
            }
            _ => None,
        }
    }

    fn medium(&self) -> String {
        match (self.identity(), self.meter_type) {
            (Some((_, _, _, medium)), _) => medium,
            (None, 0x10..=0x19) => "water".to_owned(),
            (None, 0x20) => "heat".to_owned(),
            (None, 0x21) => "cooling".to_owned(),
            (None, 0x22..=0x29) => "heat_cooling".to_owned(),
            (None, 0x30..=0x39) => "gas".to_owned(),
            (None, 0) => String::new(),
            (None, other) => format!("code_{other:02x}"),
        }
    }

    fn has_full_secondary_address(&self) -> bool {
        self.secondary
            .as_deref()
            .is_some_and(|text| Address::parse(Dialect::Mbus, text).is_ok_and(|address| !address.has_wildcards()))
    }

    fn remark(&self) -> String {
        match (&self.registered, self.fault.as_str()) {
            (Some(name), "") => format!("registered as {name}"),
            (_, "collision") if self.dialect == Dialect::Modbus.name() => {
                "several meters answer, or there is noise".to_owned()
            }
            (_, "collision") if self.has_full_secondary_address() => "several meters have this address".to_owned(),
            (_, "collision") => "several meters answer at once, or there is noise".to_owned(),
            (_, "no-answer") => "answers, but sends no data".to_owned(),
            (None, "") if self.primary.as_deref() == Some("0") => "has no primary address yet".to_owned(),
            (_, fault) => fault.to_owned(),
        }
    }
}

/// One row for each meter, in the order in which they were found.
pub(super) fn merge(found: &[api::FoundMeter], registered: &RegisteredMeters) -> Vec<FoundMeter> {
    let mut rows: Vec<FoundMeter> = Vec::new();
    for meter in found.iter().map(FoundMeter::new) {
        match rows.iter_mut().find(|row| row.is_same(&meter)) {
            Some(row) => row.merge(meter),
            None => rows.push(meter),
        }
    }
    rows.iter_mut().for_each(|row| row.registered = registered.name_of(row));
    rows
}

pub(super) fn table(meters: &[FoundMeter]) -> String {
    let row = |meter: &FoundMeter| {
        let (id, maker, version, _) = meter.identity().unwrap_or_default();
        let version = if id.is_empty() { String::new() } else { version.to_string() };
        let profile = match (meter.profile.as_str(), meter.dialect.as_str()) {
            ("", "modbus") => "has to be named",
            ("", _) => "by its answers",
            (profile, _) => profile,
        };
        let (medium, remark) = (meter.medium(), meter.remark());
        [meter.dialect.clone(), meter.address().to_owned(), id, maker, version, medium, profile.to_owned(), remark]
    };
    let header = ["DIALECT", "ADDRESS", "ID", "MAKER", "VERSION", "MEDIUM", "PROFILE", "REMARK"];
    output::table(header, &["VERSION"], meters.iter().map(row))
}

pub(super) fn json(line: &str, meters: &[FoundMeter], probes: u32, is_complete: bool) -> Value {
    let meter_json = |meter: &FoundMeter| {
        let identity = meter.identity();
        let identity = identity.map(|(id, manufacturer, version, medium)| {
            json!({ "id": id, "manufacturer": manufacturer, "version": version, "medium": medium })
        });
        let text = |text: &str| (!text.is_empty()).then(|| text.to_owned());
        json!({
            "dialect": meter.dialect,
            "address": meter.address(),
            "primary": meter.primary,
            "secondary": meter.secondary,
            "identity": identity,
            "medium": text(&meter.medium()),
            "methods": meter.methods,
            "profile": text(&meter.profile),
            "fault": text(&meter.fault),
            "known": meter.registered,
        })
    };
    let meters: Vec<Value> = meters.iter().map(meter_json).collect();
    json!({ "line": line, "probes": probes, "complete": is_complete, "meters": meters })
}

/// The meters that are not registered and can be read, each with a new name. `named_alike` are the meters whose names could be
/// taken. Modbus meters are disabled until they have a profile.
pub(super) fn import_rows(meters: &[FoundMeter], line: &str, named_alike: &[Meter]) -> Vec<MeterSpec> {
    let mut taken: BTreeSet<String> =
        named_alike.iter().filter_map(|meter| meter.spec.as_ref()).map(|spec| spec.name.clone()).collect();
    let new = meters.iter().filter(|meter| meter.registered.is_none());
    let rows = new.filter_map(|meter| {
        let address = meter.import_address()?;
        let name = free_name(&name_for(line, address), &taken);
        taken.insert(name.clone());
        Some(MeterSpec {
            name,
            line: line.to_owned(),
            dialect: meter.dialect.clone(),
            address: address.to_owned(),
            profile: meter.profile.clone(),
            disabled: meter.dialect == Dialect::Modbus.name() && meter.profile.is_empty(),
            ..MeterSpec::default()
        })
    });
    rows.collect()
}

/// The line, and the number that is printed on the meter.
fn name_for(line: &str, address: &str) -> String {
    let printed = match address.len() {
        16.. => address.get(..8).unwrap_or(address),
        _ => address,
    };
    let number = address.split_once('-').map(|(_, number)| format!("-{number}")).unwrap_or_default();
    format!("{line}-{printed}{number}")
}

fn free_name(name: &str, taken: &BTreeSet<String>) -> String {
    let numbered = (2_u32..).map(|number| format!("{name}-{number}"));
    let mut candidates = std::iter::once(name.to_owned()).chain(numbered);
    candidates.find(|candidate| !taken.contains(candidate)).unwrap_or_else(|| name.to_owned())
}

pub(super) fn write_import_file(path: &Path, rows: &[MeterSpec], interval_s: Option<u32>) -> csv::Result<()> {
    let mut writer = CsvWriter::with_line_feeds(bom::begin(std::fs::File::create(path)?)?);
    writer.row(IMPORT_COLUMNS.into_iter().chain(interval_s.map(|_| "interval_s")))?;
    let interval = interval_s.map(|seconds| seconds.to_string());
    for MeterSpec { name, line, dialect, address, profile, disabled, .. } in rows {
        writer.row([name, line, dialect, address, profile, &disabled.to_string()].into_iter().chain(&interval))?;
    }
    writer.finish()?;
    Ok(())
}
