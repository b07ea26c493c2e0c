//! `hearth read`: its arguments, and what it shows. The program `hearth` talks to the line, with the code of a node.

mod registers;
mod results;

use std::path::PathBuf;

use api_messages::admin as api;
use base::profiles;
use client::failure::Failure;
use meter_protocols::modbus::payload::Table;
use meter_protocols::profile::Catalogue;
use meter_protocols::scan::Method;
use metering_model::meter::{Address, Dialect};
pub use registers::RegisterView;
pub use results::{MeterResult, Results};

use crate::import::given_line;
use crate::scan::Search;

/// Of `hearth line add`.
const LINE_COLUMNS: [&str; 5] = ["baud", "parity", "stop_bits", "extra_answer_ms", "repeats"];
/// Of `hearth meter add`.
const METER_COLUMNS: [&str; 2] = ["dialect", "profile"];
/// No other dialect has addresses of this length.
const CJT188_DIGITS: usize = 14;

pub const AFTER_HELP: &str = "\
Columns, as for `hearth line add` and `hearth meter add`:
  baud=2400          300 to 115200 bit/s. Behind a transparent gateway, the speed that is set on the gateway
  parity=even        even, odd or none
  stop_bits=1        1 or 2
  extra_answer_ms=0  added to the response timeout, for slow gateways and networks
  repeats=2          retries of a request that gets no response
  dialect=mbus       mbus, cjt188 or modbus. Without it a scan looks for M-Bus and CJ/T 188 meters
                     Through an optical head, kmp (Kamstrup MULTICAL) or en61107 (Landis+Gyr UH50, T550): these need no
                     address, and set speed, parity and stop bits themselves
  profile=NAME       from `hearth profile list`; detected by default, and required for Modbus

Examples:
  hearth read /dev/ttyUSB0                    scan the bus, and read every meter
  hearth read 192.0.2.7:4001 5                primary address 5, behind a TCP gateway
  hearth read /dev/ttyUSB0 12345678 baud=9600 --raw -o json
  hearth read modbus-tcp://192.0.2.7:502 1 profile=modbus-tuf-2000m
  hearth read modbus-tcp://192.0.2.7:502 1 --register 100
  hearth read /dev/ttyUSB0 dialect=kmp        a MULTICAL, through an optical head

A bus has one master: do not use a line that a node is reading. Ctrl-C ends a scan, and shows what was found until then.

Exit codes:
  0  the meter was read; or the scan was complete, found meters, and read them all
  1  no meter was found, a meter was not read, or the scan ended early
  2  usage error
  3  the gateway or serial port cannot be used";

#[derive(Debug, clap::Args)]
pub struct Args {
    /// HOST:PORT of a transparent TCP gateway, a serial port such as /dev/ttyUSB0, or HOST:PORT after rfc2217://, udp:// or
    /// modbus-tcp://
    endpoint: String,
    /// The meter's address: of an M-Bus meter the primary address, the 8 digits of its serial number, or 254 for the only
    /// meter of the line; without an address the line is scanned. Then columns, such as baud=9600
    #[arg(value_name = "ADDRESS | COLUMN=VALUE")]
    words: Vec<String>,
    /// Also show the telegrams, in hexadecimal digits that `hearth decode` reads
    #[arg(long)]
    pub raw: bool,
    /// Directory of custom profiles
    #[arg(long, value_name = "DIR")]
    profiles: Option<PathBuf>,
    /// Show this register of a Modbus device in every type and byte order, without a profile. It counts from 0: a manual's 40001 is 0
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["raw", "profiles"])]
    register: Option<u16>,
    /// The table of --register: holding, input-registers, coils or inputs
    #[arg(long, default_value = "holding", requires = "register", value_parser = registers::parse_table)]
    table: Table,
    #[command(flatten, next_help_heading = "Options of a scan")]
    search: Search,
}

/// What the arguments ask for.
#[derive(Debug)]
pub struct Request {
    pub line: api::LineSpec,
    pub catalogue: Catalogue,
    /// `None`: the line is scanned.
    pub address: Option<Address>,
    pub scan: api::ScanLineRequest,
    /// What is shown in place of a reading.
    pub registers: Option<RegisterView>,
    /// With its dialect.
    profile: Option<(String, Dialect)>,
}

impl Request {
    /// The profile that was named for meters of this dialect.
    pub fn profile(&self, dialect: Dialect) -> Option<String> {
        self.profile.clone().filter(|(_, of)| *of == dialect).map(|(name, _)| name)
    }
}

impl Args {
    pub fn request(&self) -> Result<Request, Failure> {
        let line = given_line("read", &self.endpoint(), self.line_columns()?)?;
        let registers = self.register_view()?;
        let catalogue = match registers {
            Some(view) => view.catalogue()?,
            None => profiles::load(self.profiles.as_deref()).map_err(|error| Failure::Refused(error.to_string()))?,
        };
        let (address, profile) = (self.address()?, self.value("profile")?);
        let is_modbus_tcp = line.endpoint.starts_with("modbus-tcp://");
        let dialect = match self.value("dialect")? {
            Some(name) => Some(name.parse::<Dialect>().map_err(usage)?),
            None if is_modbus_tcp || registers.is_some() => Some(Dialect::Modbus),
            None => profile.and_then(|name| catalogue.named(name)).map(|entry| entry.about.dialect),
        };
        if let Some(named) = address.and_then(Dialect::optical) {
            return Err(usage(format!("{named} is no address: write dialect={named}")));
        }
        let by_length = |text: &str| if text.len() == CJT188_DIGITS { Dialect::Cjt188 } else { Dialect::Mbus };
        let dialect = dialect.or(address.map(by_length));
        let optical = dialect.filter(|dialect| dialect.is_optical());
        if let Some(dialect) = optical.filter(|_| self.search != Search::default()) {
            return Err(usage(format!("an optical head sees one {dialect} meter: leave out the options of a scan")));
        }
        let address = address.or(optical.map(|_| Address::ANY));
        let address = address.zip(dialect).map(|(text, dialect)| Address::parse(dialect, text));
        let address = address.transpose().map_err(usage)?;
        let scan = self.search.request("", &methods(dialect));
        let is_modbus =
            dialect == Some(Dialect::Modbus) && scan.methods.iter().all(|method| method == Method::Modbus.name());
        if is_modbus_tcp && !is_modbus {
            return Err(usage(format!("{} carries Modbus only: leave out dialect= and --method", line.endpoint)));
        }
        if let Some(address) = address.filter(|address| address.needs_modbus_tcp() && !is_modbus_tcp) {
            return Err(usage(format!("unit id {address} exists only over modbus-tcp://: use 1 to 247")));
        }
        // A scan finds Modbus devices without a profile.
        let needed = (address.is_some() && dialect == Some(Dialect::Modbus) && registers.is_none()).then_some("");
        let profile = profile.or(needed).map(|name| checked(&catalogue, name, dialect.unwrap_or(Dialect::Mbus)));
        let profile = profile.transpose()?;
        Ok(Request { line, catalogue, address, scan, registers, profile })
    }

    fn register_view(&self) -> Result<Option<RegisterView>, Failure> {
        let Some(address) = self.register else { return Ok(None) };
        let is_other_dialect = self.value("dialect")?.is_some_and(|name| name != Dialect::Modbus.name());
        if is_other_dialect || self.value("profile")?.is_some() {
            return Err(usage("--register reads a Modbus device without a profile: leave out dialect= and profile="));
        }
        if self.address()?.is_none() {
            return Err(usage("--register needs the device's unit id: write it behind the line, such as 1"));
        }
        Ok(Some(RegisterView { table: self.table, address }))
    }

    /// A link to a serial port, such as socat makes, stands for its device.
    fn endpoint(&self) -> String {
        let path = self.endpoint.strip_prefix("serial://").unwrap_or(&self.endpoint);
        let is_link = path.starts_with(['/', '.']) && !path.starts_with("/dev/");
        let device = is_link.then(|| std::fs::canonicalize(path).ok()).flatten();
        device.map_or_else(|| self.endpoint.clone(), |device| format!("serial://{}", device.display()))
    }

    fn columns(&self) -> impl Iterator<Item = (&str, &str)> {
        self.words.iter().filter_map(|word| word.split_once('='))
    }

    fn line_columns(&self) -> Result<Vec<String>, Failure> {
        let known = [&LINE_COLUMNS[..], &METER_COLUMNS].concat();
        if let Some((column, _)) = self.columns().find(|(column, _)| !known.contains(column)) {
            return Err(usage(format!("column \"{column}\" is not known: use {}", known.join(", "))));
        }
        let of_line = self.columns().filter(|(column, _)| LINE_COLUMNS.contains(column));
        Ok(of_line.map(|(column, value)| format!("{column}={value}")).collect())
    }

    fn value(&self, wanted: &str) -> Result<Option<&str>, Failure> {
        let mut values = self.columns().filter(|(column, _)| *column == wanted).map(|(_, value)| value);
        match (values.next(), values.next()) {
            (_, Some(_)) => Err(usage(format!("column \"{wanted}\" is there twice: keep one"))),
            (value, None) => Ok(value.filter(|value| !value.is_empty())),
        }
    }

    fn address(&self) -> Result<Option<&str>, Failure> {
        let mut addresses = self.words.iter().map(String::as_str).filter(|word| !word.contains('='));
        match (addresses.next(), addresses.next()) {
            (Some(first), Some(second)) => Err(usage(format!(
                "\"{first}\" and \"{second}\" are two addresses: give one, and settings as COLUMN=VALUE, such as baud=9600"
            ))),
            (Some(address), _) if self.search != Search::default() => Err(usage(format!(
                "the address {address} is read without a scan: leave it out, or the options of a scan"
            ))),
            (address, _) => Ok(address),
        }
    }
}

fn methods(dialect: Option<Dialect>) -> Vec<Method> {
    match dialect {
        None => vec![Method::Cjt188, Method::Secondary, Method::Primary],
        Some(Dialect::Mbus) => vec![Method::Secondary, Method::Primary],
        Some(Dialect::Cjt188) => vec![Method::Cjt188],
        Some(Dialect::Modbus) => vec![Method::Modbus],
        Some(Dialect::Lorawan | Dialect::Kmp | Dialect::En61107) => Vec::new(),
    }
}

fn checked(catalogue: &Catalogue, name: &str, dialect: Dialect) -> Result<(String, Dialect), Failure> {
    match catalogue.named(name) {
        Some(entry) if entry.about.dialect == dialect => Ok((name.to_owned(), dialect)),
        _ => Err(usage(catalogue.unknown(name, dialect))),
    }
}

fn usage(text: impl std::fmt::Display) -> Failure {
    Failure::Usage(text.to_string())
}
