//! The meters that a scan found: one row for each, whether it is registered, and a name for it if not.
//!
//! An M-Bus meter that was found by its primary and by its secondary address is one row.

use std::collections::BTreeSet;

use api_messages::admin as api;
use api_messages::admin::MeterSpec;
use meter_protocols::exchange::LineFault;
use meter_protocols::scan::{Method, PRIMARY};
use meter_protocols::telegram::words;
use metering_model::meter::{Address, Dialect, Reading};

/// The M-Bus primary address at which every meter answers.
const ANY_METER: u8 = 254;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FoundMeter {
    pub dialect: String,
    /// M-Bus.
    pub primary: Option<String>,
    /// M-Bus; with wildcards where several meters could not be told apart.
    pub secondary: Option<String>,
    /// The address of a CJ/T 188 or Modbus meter.
    pub other: Option<String>,
    pub meter_type: u32,
    pub methods: Vec<String>,
    pub profile: String,
    pub fault: String,
    /// The name it is registered with.
    pub registered: Option<String>,
}

/// Those of the line that is scanned: dialect, address, name.
#[derive(Debug, Default)]
pub struct RegisteredMeters(Vec<(String, String, String)>);

impl RegisteredMeters {
    pub fn new(meters: &[api::Meter], line: &str) -> Self {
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
    pub fn possibly(&self, meter: &FoundMeter, tried: impl Fn(u8) -> bool) -> Option<&str> {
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

/// Whether a scan has tried a primary address. The request has no methods if the node chose them.
pub fn has_tried(request: &api::ScanLineRequest, is_complete: bool, primary: u8) -> bool {
    let by_primary = request.methods.is_empty() || request.methods.iter().any(|name| name == Method::Primary.name());
    let range = request.from.unwrap_or((*PRIMARY.start()).into())..=request.to.unwrap_or((*PRIMARY.end()).into());
    is_complete && by_primary && range.contains(&primary.into())
}

impl FoundMeter {
    /// The meter at an address that a person has given.
    pub fn at(address: &Address) -> Self {
        let (meter, text) =
            (Self { dialect: address.dialect().name().to_owned(), ..Self::default() }, address.to_string());
        match address {
            Address::MbusPrimary(_) => Self { primary: Some(text), ..meter },
            Address::MbusSecondary { .. } | Address::MbusEnhanced { .. } => Self { secondary: Some(text), ..meter },
            Address::Cjt188(_)
            | Address::ModbusUnit(_)
            | Address::DevEui(_)
            | Address::Kmp(_)
            | Address::En61107(_) => Self { other: Some(text), ..meter },
        }
    }

    /// Takes what a reading tells of the meter: its profile, and its whole secondary address or its serial number.
    pub fn add_reading(&mut self, reading: &Reading) {
        self.profile.clone_from(&reading.profile);
        if Dialect::optical(&self.dialect).is_some() && !reading.identity.is_empty() {
            self.other = Some(reading.identity.clone());
        }
        let is_secondary = Address::parse(Dialect::Mbus, &reading.identity)
            .is_ok_and(|address| !matches!(address, Address::MbusPrimary(_)));
        if self.dialect == Dialect::Mbus.name() && is_secondary && !self.has_full_secondary_address() {
            self.secondary = Some(reading.identity.clone());
        }
    }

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
    pub fn import_address(&self) -> Option<&str> {
        let primary = self.primary.as_deref().filter(|primary| *primary != "0");
        let address = primary.or(self.secondary.as_deref()).or(self.other.as_deref());
        address.filter(|_| self.fault.is_empty())
    }

    pub fn address(&self) -> &str {
        let address = self.primary.as_deref().or(self.secondary.as_deref()).or(self.other.as_deref());
        address.unwrap_or_default()
    }

    /// Identification, manufacturer, version and medium of an M-Bus meter.
    pub fn identity(&self) -> Option<(String, String, u8, String)> {
        let text = self.secondary.as_deref().filter(|_| self.fault.is_empty())?;
        match Address::parse(Dialect::Mbus, text).ok().filter(|address| !address.has_wildcards())? {
            Address::MbusSecondary { id, manufacturer, version, medium }
            | Address::MbusEnhanced { id, manufacturer, version, medium, .. } => {
                Some((format!("{id:08X}"), words::manufacturer(manufacturer), version, words::medium(medium)))
            }
            _ => None,
        }
    }

    pub fn medium(&self) -> String {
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

    pub fn remark(&self) -> String {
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
pub fn merge(found: &[api::FoundMeter], registered: &RegisteredMeters) -> Vec<FoundMeter> {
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

/// The meters that are not registered and can be read, each with a name that is not taken. Modbus meters are disabled until they
/// have a profile.
pub fn import_rows(meters: &[FoundMeter], line: &str, is_taken: impl Fn(&str) -> bool) -> Vec<MeterSpec> {
    let mut given = BTreeSet::<String>::new();
    let new = meters.iter().filter(|meter| meter.registered.is_none());
    let rows = new.filter_map(|meter| {
        let address = meter.import_address()?;
        // A scan finds the primary address later, and the name must not change then.
        let lasting = meter.secondary.as_deref().filter(|_| meter.has_full_secondary_address()).unwrap_or(address);
        let name = free_name(&name_for(line, lasting), |name| is_taken(name) || given.contains(name));
        given.insert(name.clone());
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

fn free_name(name: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let numbered = (2_u32..).map(|number| format!("{name}-{number}"));
    let mut candidates = std::iter::once(name.to_owned()).chain(numbered);
    candidates.find(|candidate| !is_taken(candidate)).unwrap_or_else(|| name.to_owned())
}
