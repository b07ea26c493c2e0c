//! The simulated plant of every run: a line for each protocol and each kind of gateway.

use std::net::SocketAddr;
use std::path::Path;

use anyhow::Result;
use api_messages::admin::MeterSpec;

use super::fault::{Fault, Group};
use crate::field::config::{Config, LineConfig, LineKind, MeterConfig, Mix, Registration, UnitConfig};
use crate::field::import;

/// The first interval of every meter, and the longest that a client changes it to.
pub const INTERVAL_S: u32 = 2;
pub const INTERVAL_MAX_S: u32 = 4;
/// Its meters are the homes that are billed.
pub const HOMES_LINE: &str = "cjt188-tcp";
pub const HOMES: &str = "building=1";
/// Its homes have accounts, and are not billed.
pub const RESIDENTS_BUILDING: &str = "2";
/// Its readings are redecoded by a profile that doubles their energy.
pub const REDECODED_LINE: &str = "mbus-tcp";
pub const DOUBLING_PROFILE: &str = "double";
/// Its valve never arrives.
const JAMMED: &str = "cjt188-udp-m001";
/// The last meter of each line is imported while faults are injected.
const METERS_PER_LINE: u32 = 4;
const VALVE_TRAVEL_MS: u64 = 700;

const LINES: [(&str, LineKind, Mix); 9] = [
    (REDECODED_LINE, LineKind::Tcp, Mix::Mbus),
    (HOMES_LINE, LineKind::Tcp, Mix::Cjt188),
    ("modbus-rtu", LineKind::Tcp, Mix::Modbus),
    ("modbus-tcp", LineKind::ModbusTcp, Mix::Modbus),
    ("mixed-tcp", LineKind::Tcp, Mix::Mixed),
    ("mixed-rfc2217", LineKind::Rfc2217, Mix::Mixed),
    ("cjt188-udp", LineKind::Udp, Mix::Cjt188),
    ("mbus-dtu", LineKind::DialIn, Mix::Mbus),
    ("cjt188-dtu", LineKind::DialIn, Mix::Cjt188),
];

/// The lines that a fault can strike.
pub fn lines_for(fault: Fault) -> Vec<&'static str> {
    let fits = |kind| match fault {
        Fault::Redial => kind == LineKind::DialIn,
        // It has no checksum of its own, and TCP does not deliver garbled bytes.
        Fault::GarbledReplies => kind != LineKind::ModbusTcp,
        _ => fault.group() == Group::Meters,
    };
    LINES.iter().filter(|(_, kind, _)| fits(*kind)).map(|(name, ..)| *name).collect()
}

/// `listeners` are the addresses that DTUs call.
pub fn config(dir: &Path, seed: u64, listeners: &[SocketAddr]) -> Result<Config> {
    let line = |(place, (name, kind, dialect)): (usize, (&str, LineKind, Mix))| {
        LineConfig {
            name: name.to_owned(),
            kind,
            dialect,
            meters: METERS_PER_LINE,
            // Such a server sends a response in one piece.
            throttle: kind != LineKind::ModbusTcp,
            unit: (kind == LineKind::DialIn).then(|| unit(place, listeners)),
            ..LineConfig::default()
        }
    };
    let config = Config {
        dir: dir.to_owned(),
        seed,
        interval_s: INTERVAL_S,
        offset_s: 0,
        extra_answer_ms: 300,
        repeats: 2,
        valve_travel_ms: VALVE_TRAVEL_MS,
        lines: LINES.into_iter().enumerate().map(line).collect(),
    };
    let mut config = config.completed()?;
    for meter in config.lines.iter_mut().flat_map(|line| &mut line.named) {
        meter.fault.jammed_valve = meter.name == JAMMED;
    }
    Ok(config)
}

fn unit(place: usize, listeners: &[SocketAddr]) -> UnitConfig {
    UnitConfig {
        id: format!("1000000{place}"),
        registration: Registration::Digits,
        phone: "13800138000".to_owned(),
        connect: listeners.iter().cycle().skip(place).take(listeners.len()).copied().collect(),
        heartbeat_s: 5,
        reconnect_ms: 300,
        drop_every_s: 0,
        push_every_s: 0,
    }
}

/// The meters that are there from the beginning.
pub fn first_meters(config: &Config) -> impl Iterator<Item = &MeterConfig> {
    config.lines.iter().flat_map(|line| line.named.split_last().map_or(&[][..], |(_, first)| first))
}

/// What hearth is told of those, and of the others.
pub fn meter_specs(config: &Config) -> (Vec<MeterSpec>, Vec<MeterSpec>) {
    let is_first = |spec: &MeterSpec| first_meters(config).any(|meter| meter.name == spec.name);
    let (mut first, later): (Vec<_>, Vec<_>) = import::meters(config).into_iter().partition(is_first);
    for (number, home) in (1..).zip(first.iter_mut().filter(|meter| meter.line == HOMES_LINE)) {
        home.labels = [("building".to_owned(), "1".to_owned()), ("household".to_owned(), format!("{number}"))].into();
    }
    if let Some(meter) = first.iter_mut().find(|meter| meter.line != HOMES_LINE) {
        meter.labels = [("building".to_owned(), RESIDENTS_BUILDING.to_owned())].into();
    }
    (first, later)
}
