//! A line that delays, loses and duplicates replies: each read of each protocol ends with the right values, or with none.
//!
//! Two meters are read in turn. Every value names its meter, its register, and the read during which it was asked for.
//! Replies keep their order, as on one wire or connection. Time is simulated.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test fails by panicking")]

use std::collections::VecDeque;
use std::time::Duration;

use meter_protocols::bytes::bcd_encode;
use meter_protocols::detect::{self, Frame};
use meter_protocols::exchange::{Answer, Exchange, MeterDialogue, PendingRequests, Step, Target, Timing};
use meter_protocols::modbus::mbap;
use meter_protocols::profile::Catalogue;
use meter_protocols::{cjt188, mbus, modbus};
use metering_model::meter::{Address, Dialect, Quality, Quantity};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

/// Three blocks of one length, so that no reply tells which it is.
const THREE_BLOCKS: &str = r#"
name = "three-blocks"
dialect = "modbus"
source = "invented"
column = [
    { quantity = "energy", table = "holding", address = 0, type = "u32", unit = "kWh" },
    { quantity = "volume", table = "holding", address = 200, type = "u32", unit = "L" },
    { quantity = "on_time", table = "holding", address = 400, type = "u32", unit = "s" },
]
"#;
const READS: u32 = 8;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Bus {
    MbusPrimary,
    MbusSecondary,
    /// Its slaves ignore SND_NKE.
    MbusDeaf,
    Cjt188,
    ModbusRtu,
    ModbusTcp,
}

/// What the line does to one reply.
#[derive(Debug, Clone, Copy)]
struct Fate {
    delay_ms: u64,
    is_lost: bool,
    /// A copy follows so much later.
    copy_after_ms: Option<u64>,
}

const PROMPT: Fate = Fate { delay_ms: 20, is_lost: false, copy_after_ms: None };

fn fate() -> impl Strategy<Value = Fate> {
    let delay = prop_oneof![5 => 1..100_u64, 3 => 100..3_000_u64, 1 => 3_000..9_000_u64];
    let copy = prop::option::weighted(0.1, prop_oneof![Just(0), 1..1_500_u64]);
    (delay, prop::bool::weighted(0.1), copy).prop_map(|(delay_ms, is_lost, copy_after_ms)| Fate {
        delay_ms,
        is_lost,
        copy_after_ms,
    })
}

fn number(meter: u8, read: u32, register: u32) -> u32 {
    u32::from(meter) * 100_000 + read * 1_000 + register
}

/// The values of a right reading.
fn right(bus: Bus, meter: u8, read: u32) -> Vec<(Quantity, i64)> {
    let value = |register, unit| i64::from(number(meter, read, register)) * unit;
    let (energy, volume) = ((Quantity::Energy, value(0, 3_600_000)), (Quantity::Volume, value(200, 1_000)));
    match bus {
        Bus::MbusPrimary | Bus::MbusSecondary | Bus::MbusDeaf => vec![energy, volume],
        Bus::Cjt188 => vec![(Quantity::Volume, value(200, 10_000))],
        Bus::ModbusRtu | Bus::ModbusTcp => vec![energy, volume, (Quantity::OnTime, value(400, 1))],
    }
}

/// An M-Bus slave with two telegrams, of which it sends the last again if the frame count bit stays.
#[derive(Debug, Default)]
struct MbusSlave {
    last: Option<(bool, Vec<u8>)>,
    sends_second: bool,
    access: u8,
}

struct Line {
    bus: Bus,
    now_ms: u64,
    read: u32,
    fates: VecDeque<Fate>,
    under_way: VecDeque<(u64, Vec<u8>)>,
    slaves: [MbusSlave; 2],
    selected: u8,
    /// Time, read, direction and bytes, for the message of a failure.
    trace: Vec<(u64, u32, char, Vec<u8>)>,
}

impl Line {
    fn reply(&mut self, request: &[u8]) -> Vec<u8> {
        if self.bus == Bus::ModbusTcp {
            let mut scanner = mbap::Scanner::new();
            scanner.push(request);
            let asked = scanner.next().unwrap().unwrap();
            return mbap::Frame { pdu: self.registers(asked.unit, &asked.pdu), ..asked }.encode();
        }
        match detect::front(request, Some(self.address(1).dialect())).unwrap().0 {
            Frame::Modbus(asked, _) => {
                modbus::frame::Frame { pdu: self.registers(asked.unit, &asked.pdu), ..asked }.encode()
            }
            Frame::Cjt188(asked) => {
                let volume = bcd_encode(number(asked.address[6], self.read, 200).into(), 4).unwrap();
                let rest = [0x2C, 0, 0, 0, 0, 0x2C, 0, 0, 0x12, 0x25, 0x12, 0x26, 0x20, 0, 0];
                let data = [&asked.data[..3], &volume, &rest].concat();
                cjt188::frame::Frame { meter_type: 0x10, control: 0x81, data, ..asked }.encode()
            }
            Frame::Mbus(asked) => self.telegram(&asked),
            Frame::Kmp(_) | Frame::En61107(_) => unreachable!("an optical head is on no bus"),
        }
    }

    fn registers(&self, unit: u8, pdu: &[u8]) -> Vec<u8> {
        let (start, count) = (u16::from_be_bytes([pdu[1], pdu[2]]), usize::from(pdu[4]));
        let mut data = number(unit, self.read, start.into()).to_be_bytes().to_vec();
        data.resize(2 * count, 0);
        [vec![pdu[0], data.len() as u8], data].concat()
    }

    fn telegram(&mut self, asked: &mbus::frame::Frame) -> Vec<u8> {
        let (control, address) = match asked {
            mbus::frame::Frame::Short { control, address } => (*control, *address),
            mbus::frame::Frame::Long { data, .. } => {
                self.selected = data[0];
                (0x40, data[0])
            }
            mbus::frame::Frame::Ack => unreachable!("a master sends none"),
        };
        let meter = if address == 0xFD { self.selected } else { address };
        let slave = &mut self.slaves[usize::from(meter) - 1];
        let count_bit = control & 0x20 != 0;
        match &slave.last {
            _ if control == 0x40 && self.bus == Bus::MbusDeaf => return Vec::new(),
            _ if control == 0x40 => {
                (slave.last, slave.sends_second) = (None, false);
                return vec![0xE5];
            }
            Some((last_bit, telegram)) if *last_bit == count_bit => return telegram.clone(),
            _ => {}
        }
        let (vif, register, more): (_, _, &[u8]) =
            if slave.sends_second { (0x13, 200, &[]) } else { (0x06, 0, &[0x1F]) };
        slave.access = slave.access.wrapping_add(1);
        let header = [meter, 0, 0, 0, 0x13, 0x0D, 1, 4, slave.access, 0, 0, 0, 0x04, vif];
        let data = [&header[..], &number(meter, self.read, register).to_le_bytes(), more].concat();
        let telegram = mbus::frame::Frame::Long { control: 8, address: meter, ci: 0x72, data }.encode();
        (slave.last, slave.sends_second) = (Some((count_bit, telegram.clone())), !slave.sends_second);
        telegram
    }

    fn address(&self, meter: u8) -> Address {
        match self.bus {
            Bus::MbusPrimary | Bus::MbusDeaf => Address::MbusPrimary(meter),
            Bus::MbusSecondary => {
                Address::MbusSecondary { id: meter.into(), manufacturer: 0x0D13, version: 1, medium: 4 }
            }
            Bus::Cjt188 => Address::Cjt188([0, 0, 0, 0, 0, 0, meter]),
            Bus::ModbusRtu | Bus::ModbusTcp => Address::ModbusUnit(meter),
        }
    }

    /// As a node does, it throws away what has come before it sends.
    fn send(&mut self, request: &[u8]) {
        self.trace.push((self.now_ms, self.read, '>', request.to_vec()));
        self.under_way.retain(|(at, _)| *at > self.now_ms);
        let (reply, fate) = (self.reply(request), self.fates.pop_front().unwrap_or(PROMPT));
        if fate.is_lost || reply.is_empty() {
            return;
        }
        let at = (self.now_ms + fate.delay_ms).max(self.under_way.back().map_or(0, |(last, _)| last + 1));
        self.under_way.push_back((at, reply.clone()));
        self.under_way.extend(fate.copy_after_ms.map(|after| (at + after, reply)));
    }

    /// `None`: the slot was over at `deadline_ms`, and nothing more could be sent.
    fn carry(&mut self, exchange: &mut Exchange, deadline_ms: u64) -> Option<Answer> {
        loop {
            match exchange.poll() {
                Step::Done(answer) => return Some(answer),
                Step::Send(_) if self.now_ms >= deadline_ms => return None,
                Step::Send(request) => self.send(&request),
                Step::Await(wait) => {
                    let until = self.now_ms + wait.as_millis() as u64;
                    if self.under_way.front().is_some_and(|(at, _)| *at <= until) {
                        let (at, bytes) = self.under_way.pop_front().unwrap();
                        self.now_ms = self.now_ms.max(at);
                        exchange.handle_bytes(&bytes);
                        self.trace.push((self.now_ms, self.read, '<', bytes));
                    } else {
                        self.now_ms = until;
                        exchange.handle_timeout();
                    }
                }
            }
        }
    }
}

/// Reads the meters in this order, each after a pause. Returns how many readings there were; fails on a wrong one.
fn read_all(bus: Bus, repeats: u8, fates: &[Fate], turns: &[(u8, u64)]) -> Result<usize, TestCaseError> {
    read_each_within(u64::MAX, bus, repeats, fates, turns).map(|readings| readings.len())
}

/// The same, with so much time for each read. Returns the numbers of the reads that gave a reading, from 1.
fn read_each_within(
    limit_ms: u64,
    bus: Bus,
    repeats: u8,
    fates: &[Fate],
    turns: &[(u8, u64)],
) -> Result<Vec<u32>, TestCaseError> {
    static CATALOGUE: std::sync::LazyLock<Catalogue> =
        std::sync::LazyLock::new(|| Catalogue::with([("three-blocks.toml", THREE_BLOCKS)]).unwrap());
    let (fates, under_way) = (fates.iter().copied().collect(), VecDeque::new());
    let mut line =
        Line { bus, now_ms: 0, read: 0, fates, under_way, slaves: Default::default(), selected: 1, trace: Vec::new() };
    let (mut pending, mut readings) = (PendingRequests::default(), Vec::new());
    for (meter, pause_ms) in turns {
        (line.read, line.now_ms) = (line.read + 1, line.now_ms + pause_ms);
        let address = line.address(*meter);
        let profile = (address.dialect() == Dialect::Modbus).then(|| "three-blocks".to_owned());
        let timing = Timing { baud: 2400, extra: Duration::from_millis(300), repeats };
        let mut exchange = Exchange::read(&Target { address, timing, profile, catalogue: CATALOGUE.clone() });
        if bus == Bus::ModbusTcp {
            exchange = exchange.over_modbus_tcp(line.read as u16 * 1_024);
        }
        exchange.begin(&mut pending, line.now_ms);
        let answer = line.carry(&mut exchange, line.now_ms.saturating_add(limit_ms));
        exchange.end(&mut pending, line.now_ms);
        let Some(Answer::Reading(reading)) = answer else { continue };
        let mut wanted = right(bus, *meter, line.read);
        if reading.quality.has(Quality::INCOMPLETE) {
            wanted.truncate(1);
        }
        let values: Vec<_> = reading.measurements.iter().map(|found| (found.quantity, found.value)).collect();
        let shown = |(ms, read, way, bytes): &(u64, u32, char, Vec<u8>)| format!("\n{ms:6} {read} {way} {bytes:02X?}");
        prop_assert_eq!(values, wanted, "{}", line.trace.iter().map(shown).collect::<String>());
        readings.push(line.read);
    }
    Ok(readings)
}

const BUSES: [Bus; 5] = [Bus::MbusPrimary, Bus::MbusSecondary, Bus::Cjt188, Bus::ModbusRtu, Bus::ModbusTcp];

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000.max(ProptestConfig::default().cases), rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn whatever_is_late_lost_or_duplicated_a_reading_has_the_right_values(
        repeats in 0..=3_u8,
        fates in prop::collection::vec(fate(), 0..60),
        turns in prop::collection::vec((1..=2_u8, prop_oneof![Just(0), 0..4_000_u64]), READS as usize),
    ) {
        for bus in BUSES {
            read_all(bus, repeats, &fates, &turns).map_err(|why| TestCaseError::fail(format!("{bus:?}: {why}")))?;
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_line_that_is_prompt_again_gives_readings_again_although_slots_cut_the_reads_short(
        limit_ms in 500..3_000_u64,
        fates in prop::collection::vec(fate(), 0..12),
        meters in 1..=2_u8,
    ) {
        let turns = Vec::from_iter((0..30).map(|read| (1 + read % meters, 500)));
        for bus in BUSES {
            let readings = read_each_within(limit_ms, bus, 2, &fates, &turns)?;
            prop_assert!(readings.ends_with(&[29, 30]), "{:?}: only the reads {:?} gave a reading", bus, readings);
        }
    }
}

#[test]
fn a_prompt_line_gives_every_reading() {
    let turns = [(1, 0), (2, 0), (1, 0), (1, 0)];
    for bus in BUSES.into_iter().chain([Bus::MbusDeaf]) {
        assert_eq!(read_all(bus, 2, &[], &turns).unwrap(), turns.len(), "{bus:?}");
    }
}

#[test]
fn two_late_replies_cost_no_modbus_reading() {
    let late = |delay_ms| Fate { delay_ms, ..PROMPT };
    for delays in [[1_600, 2_800], [1_800, 3_500], [1_800, 4_000]] {
        assert_eq!(read_all(Bus::ModbusRtu, 2, &delays.map(late), &[(1, 0), (1, 0)]).unwrap(), 2, "{delays:?}");
    }
}

#[test]
fn a_meter_that_was_silent_for_two_minutes_is_read_at_once_when_it_answers_again() {
    let turns = [(1, 6_000); 16];
    for bus in BUSES {
        let lost = [Fate { is_lost: true, ..PROMPT }; 14 * 3];
        assert_eq!(read_all(bus, 2, &lost, &turns).unwrap(), 2, "{bus:?}");
    }
}
