//! What a meter of a field is made of: its address, its model, its faults.
//!
//! ```text
//!   silent            never answers                         late_ms            answers so much later than it should
//!   damaged_every     a wrong checksum                      garbled_every      every third byte is another
//!   truncated_every   the last third is missing             heartbeat_inside_every   a heartbeat amid the answer
//!   noise             a few bytes before and after          stuck_ack          E5 to everything (M-Bus)
//!   shares_address    another meter has its address too     repeats_last       its last telegram again, for ever (M-Bus)
//!   clock_off_s       its clock goes so far ahead           steps_back_every   its indexes fall back
//!   slow_valve_ms     the valve's own travel                jammed_valve       the valve travels, and reports a fault
//!   duplicate_every   the answer is sent twice              late_every         only these answers are late
//!   later_telegrams   "silent" or "undecodable" (M-Bus)     no_main_register   the energy is left out (M-Bus)
//!   swaps_transaction the bytes of the transaction identifier change places (Modbus TCP)
//! ```
//!
//! `.._every = N` means each Nth answer with values: 1 all of them, so that no repeat helps; 0, the default, none.

use std::sync::Arc;

use anyhow::{Context, Result, ensure};
use metering_model::meter::{Address, Dialect};
use serde::Deserialize;

use super::line_kind::LineKind;
use crate::field::load::Load;
use crate::field::modbus::map::Map;

/// The most telegrams one answer may take: what masters are made for.
const MOST_TELEGRAMS: u8 = 16;

/// The last day that every month has.
const MOST_SETTLED: u8 = 28;

/// One meter.
#[derive(Debug, Clone, PartialEq, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MeterConfig {
    /// Its name.
    pub name: String,
    /// `mbus`, `cjt188`, `modbus`, `kmp` or `en61107`.
    pub dialect: String,
    /// M-Bus primary address or the 16 hex digits of the secondary one, the 14 digits of CJ/T 188, a Modbus unit, or
    /// behind an optical head the serial number or `any`.
    pub address: String,
    /// The profile told to hearth; empty lets it recognise the meter. A Modbus meter is made of its profile.
    #[serde(default)]
    pub profile: String,
    /// Whether it has a valve.
    #[serde(default)]
    pub valve: bool,
    /// What is special about an M-Bus meter.
    #[serde(default)]
    pub mbus: MbusOptions,
    /// What is special about a CJ/T 188 meter.
    #[serde(default)]
    pub cjt188: CjtOptions,
    /// What is special about a meter behind an optical head.
    #[serde(default)]
    pub optical: OpticalOptions,
    /// What is wrong with it.
    #[serde(default)]
    pub fault: Fault,
    /// What it measures in a town; without one, a load of its own kind.
    #[serde(skip)]
    pub load: Option<Arc<Load>>,
}

/// What is special about a meter behind an optical head.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct OpticalOptions {
    /// Its energy is in GJ, not in MWh.
    pub gigajoules: bool,
    /// Its info code or error number.
    pub error: u16,
    /// The speed of a KMP meter, if not 1200 bit/s.
    pub baud: Option<u32>,
}

/// What is special about an M-Bus meter.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct MbusOptions {
    /// Its primary address where hearth is told the secondary one; 0 is unconfigured.
    pub primary: u8,
    /// Its secondary address, 16 hex digits, where hearth is told the primary one; empty makes one up.
    pub secondary: String,
    /// Its fabrication number, eight digits; empty is the identification.
    pub fabrication: String,
    /// Over how many telegrams its answer is spread; 0 and 1 are one.
    pub telegrams: u8,
    /// Fixed data structure: two counters, no more.
    pub fixed: bool,
    /// Where its cooling energy stands.
    pub cooling: Cooling,
    /// Its energy is in Mcal.
    pub calories: bool,
    /// Its energy is in kWh.
    pub kilowatt_hours: bool,
    /// SND_NKE gets no answer.
    pub ignores_reset: bool,
    /// It stays at its last telegram until an application reset.
    pub needs_application_reset: bool,
    /// After so many read-outs it only acknowledges; 0 is no limit.
    pub read_credit: u32,
    /// It listens only for a while after a run of 55h, as an optical port does.
    pub sleeps: bool,
}

/// How an M-Bus meter shows cooling energy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Cooling {
    /// It has none.
    #[default]
    None,
    /// A cooling meter: medium 0A, and one energy.
    Medium,
    /// A combined meter, with VIFE 3B for heat and 3C for cooling.
    Backward,
    /// A combined meter, with cooling in tariff 1.
    Tariff,
    /// A combined meter, with cooling in subunit 1.
    Subunit,
}

/// What an M-Bus meter does when it is asked for another telegram than its first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LaterTelegrams {
    /// It sends it.
    #[default]
    Sound,
    /// Nothing.
    Silent,
    /// It sends a frame of its maker's own.
    Undecodable,
}

/// What is special about a CJ/T 188 meter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct CjtOptions {
    /// The order of bytes in its data.
    pub layout: Layout,
    /// What it measures.
    pub measures: Measures,
    /// The order of the two DI bytes it understands.
    pub di: DiOrder,
    /// What it says as SER.
    pub ser: Ser,
    /// On which day of a month, at the midnight that begins it, it puts down its index; 0, the default, is the first.
    pub settlement_day: u8,
    /// Its clock is all zeros.
    pub clock_unset: bool,
    /// A water meter that sends only its volume, without a unit, and its status.
    pub short_reply: bool,
}

/// The five orders of bytes that live under one header.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
pub enum Layout {
    /// The standard: the least significant byte first, then the unit.
    #[default]
    A,
    /// The unit before the value.
    B,
    /// The most significant byte first.
    C,
    /// A maker's binary numbers.
    D,
    /// As B, with 33h added to every byte.
    E,
}

/// What a CJ/T 188 meter measures.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Measures {
    /// Type 20.
    #[default]
    Heat,
    /// Type 10, cold water.
    Water,
    /// Type 30.
    Gas,
}

/// Orders of the two DI bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
pub enum DiOrder {
    /// It understands both.
    #[default]
    #[serde(rename = "both")]
    Both,
    /// Only 90 1F.
    #[serde(rename = "901F")]
    HighFirst,
    /// Only 1F 90.
    #[serde(rename = "1F90")]
    LowFirst,
}

/// What is said as SER.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
pub enum Ser {
    /// What was asked with.
    #[default]
    #[serde(rename = "echo")]
    Echo,
    /// Always 12h.
    #[serde(rename = "12")]
    Twelve,
    /// Always 00.
    #[serde(rename = "00")]
    Zero,
}

impl MeterConfig {
    /// The address, if a simulated meter can have it.
    pub fn parsed_address(&self) -> Result<Address> {
        Address::parse(self.parsed_dialect()?, &self.address).with_context(|| format!("meter {}", self.name))
    }

    /// Whether its valve is closed at the beginning.
    pub fn is_closed(&self) -> bool {
        self.load.as_ref().is_some_and(|load| load.closed_from.is_some())
    }

    /// Every address it is reached by, as far as the config says.
    pub(super) fn addresses(&self) -> Result<Vec<Address>> {
        let mut addresses = vec![self.parsed_address()?];
        if !self.mbus.secondary.is_empty() {
            addresses.push(self.secondary(&self.mbus.secondary)?);
        }
        if self.mbus.primary > 0 {
            addresses.push(Address::MbusPrimary(self.mbus.primary));
        }
        Ok(addresses)
    }

    pub(super) fn check(&self) -> Result<()> {
        let Self { name, dialect, profile, .. } = self;
        let parsed = self.parsed_dialect()?;
        ensure!(
            parsed == Dialect::Mbus || self.mbus == MbusOptions::default(),
            "meter {name}: mbus options of a {dialect} meter: leave them out"
        );
        let is_plain = self.cjt188 == CjtOptions::default();
        ensure!(
            parsed == Dialect::Cjt188 || is_plain,
            "meter {name}: cjt188 options of a {dialect} meter: leave them out"
        );
        ensure!(
            parsed.is_optical() || self.optical == OpticalOptions::default(),
            "meter {name}: optical options of a {dialect} meter: leave them out"
        );
        match parsed {
            Dialect::Kmp | Dialect::En61107 => {
                ensure!(!self.valve, "meter {name}: a meter behind an optical head has no valve: leave it out");
                let has_speed = parsed == Dialect::Kmp || self.optical.baud.is_none();
                ensure!(has_speed, "meter {name}: optical baud is for kmp: leave it out");
                Ok(())
            }
            Dialect::Mbus => self.check_mbus(),
            Dialect::Lorawan => {
                anyhow::bail!("meter {name}: a LoRaWAN device is on no line: use mbus, cjt188 or modbus")
            }
            Dialect::Cjt188 => {
                let is_water = self.cjt188.measures == Measures::Water;
                ensure!(is_water || !self.cjt188.short_reply, "meter {name}: short_reply is for water: leave it out");
                let day = self.cjt188.settlement_day;
                ensure!(
                    day <= MOST_SETTLED,
                    "meter {name}: settlement_day {day}: use 1 to {MOST_SETTLED}: every month has it"
                );
                Ok(())
            }
            Dialect::Modbus => {
                let map = Map::named(profile).with_context(|| {
                    format!("meter {name}: profile {profile:?} is no register map: use one of {}", Map::names())
                })?;
                ensure!(
                    map.has_valve() || !self.valve,
                    "meter {name}: valve = true, but {profile} has none: leave it out"
                );
                Ok(())
            }
        }
    }

    fn check_mbus(&self) -> Result<()> {
        let (name, MbusOptions { primary, secondary, fabrication, telegrams, fixed, .. }) = (&self.name, &self.mbus);
        ensure!(*primary <= 250, "meter {name}: mbus primary {primary} is no address: use 0 to 250");
        let is_told = matches!(self.parsed_address()?, Address::MbusSecondary { .. });
        ensure!(
            is_told || *primary == 0,
            "meter {name}: mbus primary {primary} beside address {}: keep one",
            self.address
        );
        ensure!(
            !is_told || secondary.is_empty(),
            "meter {name}: mbus secondary beside address {}: keep one",
            self.address
        );
        ensure!(
            fabrication.is_empty() || fabrication.len() == 8 && fabrication.bytes().all(|c| c.is_ascii_digit()),
            "meter {name}: fabrication {fabrication:?} is no number: use eight digits"
        );
        ensure!(
            *telegrams <= MOST_TELEGRAMS,
            "meter {name}: telegrams {telegrams} is more than masters take: use 1 to {MOST_TELEGRAMS}"
        );
        ensure!(
            !fixed || *telegrams <= 1,
            "meter {name}: fixed structure has one telegram, not {telegrams}: leave telegrams out"
        );
        ensure!(!fixed || !self.valve, "meter {name}: fixed structure has no room for a valve: leave one of them out");
        Ok(())
    }

    fn parsed_dialect(&self) -> Result<Dialect> {
        self.dialect.parse().with_context(|| format!("meter {}", self.name))
    }

    fn secondary(&self, text: &str) -> Result<Address> {
        let named = || format!("meter {}: mbus secondary {text:?}: use 16 hex digits", self.name);
        ensure!(text.len() == 16, named());
        Address::parse(Dialect::Mbus, text).with_context(named)
    }
}

/// What is wrong with a meter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Fault {
    /// It never answers.
    pub silent: bool,
    /// Answers come this much later, ms.
    pub late_ms: u64,
    /// Every so many answers carry a wrong checksum; 0 none.
    pub damaged_every: u64,
    /// Every so many answers are other bytes than the meter meant; 0 none.
    pub garbled_every: u64,
    /// Every so many answers end too early; 0 none.
    pub truncated_every: u64,
    /// Into every so many answers falls a heartbeat; 0 none.
    pub heartbeat_inside_every: u64,
    /// Bytes of nobody before and after each answer.
    pub noise: bool,
    /// Every request is acknowledged, and nothing else.
    pub stuck_ack: bool,
    /// It may have the address of a meter named before it on the line.
    pub shares_address: bool,
    /// The last of its telegrams announces another, which is the same.
    pub repeats_last: bool,
    /// Its clock goes ahead by this, s.
    pub clock_off_s: i64,
    /// With every so many readings the indexes fall back; 0 never.
    pub steps_back_every: u64,
    /// Its valve travels this long instead of the field's `valve_travel_ms`; 0 as the field's.
    pub slow_valve_ms: u64,
    /// Its valve never arrives: it travels, then reports a fault.
    pub jammed_valve: bool,
    /// Only every so many answers come `late_ms` later; 0 all.
    pub late_every: u64,
    /// Every so many answers are sent twice; 0 none.
    pub duplicate_every: u64,
    /// What becomes of the telegrams behind its first.
    pub later_telegrams: LaterTelegrams,
    /// Its telegrams lack the energy.
    pub no_main_register: bool,
    /// It swaps the two bytes of the transaction identifier.
    pub swaps_transaction: bool,
}

/// Refuses a fault that cannot show itself in this meter on this kind of line.
pub(super) fn check_fault(meter: &MeterConfig, kind: LineKind) -> Result<()> {
    let name = &meter.name;
    let fault = &meter.fault;
    let dialect = meter.parsed_address()?.dialect();
    let is_mbus = dialect == Dialect::Mbus;
    ensure!(is_mbus || !fault.stuck_ack, "meter {name}: stuck_ack is for mbus, not {}: leave it out", meter.dialect);
    ensure!(
        !fault.repeats_last || is_mbus && !meter.mbus.fixed,
        "meter {name}: repeats_last is for mbus telegrams of variable structure: leave it out"
    );
    ensure!(
        fault.damaged_every == 0 || kind != LineKind::ModbusTcp,
        "meter {name}: damaged_every {} on a modbus-tcp line, which has no checksums: use garbled_every",
        fault.damaged_every
    );
    ensure!(
        is_mbus && !meter.mbus.fixed || !fault.no_main_register && fault.later_telegrams == LaterTelegrams::Sound,
        "meter {name}: no_main_register and later_telegrams are for mbus telegrams of variable structure: leave them out"
    );
    ensure!(
        !fault.swaps_transaction || kind == LineKind::ModbusTcp,
        "meter {name}: swaps_transaction is for a modbus-tcp line: leave it out"
    );
    let wants_valve = fault.jammed_valve || fault.slow_valve_ms > 0;
    ensure!(!wants_valve || meter.valve, "meter {name}: a valve fault without a valve: add valve = true");
    let has_clock = dialect != Dialect::Modbus && !meter.mbus.fixed;
    ensure!(
        fault.clock_off_s == 0 || has_clock,
        "meter {name}: clock_off_s {} for a meter that tells no time: leave it out",
        fault.clock_off_s
    );
    Ok(())
}
