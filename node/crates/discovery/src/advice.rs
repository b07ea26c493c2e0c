//! What to try where a line cannot be opened, a scan finds nothing, or a meter is not read. The texts are in
//! `protocol/codes/catalogue/advice.toml`.

use std::io::ErrorKind;

use message_codes::Message;
use message_codes::coded;
use meter_protocols::exchange::LineFault;
use meter_protocols::profile::MBUS_OPTICAL;
use meter_protocols::scan::{Progress, Sighting};
use metering_model::meter::{Address, Dialect};
use plant_state::registry::{Endpoint, LineSpec};

/// Probes without a byte after which a scan says so. They cover the questions that every M-Bus and CJ/T 188 meter answers.
const SILENT_PROBES: u32 = 10;
/// Probes that bring bytes and no meter. The secondary search of a crowded line needs up to 81 for its first meter,
/// and 6 for CJ/T 188 come before it.
const GARBLED_PROBES: u32 = 90;
/// So many addresses that cannot be read, and none that can, are a fault of the line.
const GARBLED_ADDRESSES: u32 = 3;

/// The faults that end a read, for [`of_failed_read`].
const READ_FAULTS: [LineFault; 11] = [
    LineFault::Silent,
    LineFault::BadChecksum,
    LineFault::Garbled,
    LineFault::Collision,
    LineFault::WrongMeter,
    LineFault::Undecodable,
    LineFault::Late,
    LineFault::WrongTransaction,
    LineFault::NoData,
    LineFault::NoMainRegister,
    LineFault::MeterError,
];

/// For a channel that failed with an `error` of this `kind`. `ports` gives the serial ports that the machine has.
pub fn of_channel(endpoint: &Endpoint, kind: ErrorKind, error: &str, ports: impl FnOnce() -> Vec<String>) -> Message {
    match (endpoint, endpoint.host(), kind) {
        (Endpoint::Serial { path }, _, ErrorKind::NotFound) => match ports().as_slice() {
            [] => coded!(advice::PortMissing { path }),
            ports => coded!(advice::PortOther { path, ports: ports.join(", ") }),
        },
        (Endpoint::Serial { path }, _, ErrorKind::PermissionDenied) => coded!(advice::PortDenied { path }),
        (Endpoint::Serial { path }, _, ErrorKind::ResourceBusy) => coded!(advice::PortBusy { path }),
        (_, Some(_), ErrorKind::ConnectionRefused) => coded!(advice::ConnectionRefused { endpoint }),
        (_, Some(_), ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset | ErrorKind::BrokenPipe) => {
            coded!(advice::ConnectionClosed { endpoint })
        }
        (_, Some(_), ErrorKind::TimedOut | ErrorKind::HostUnreachable | ErrorKind::NetworkUnreachable) => {
            coded!(advice::GatewayUnreachable { endpoint })
        }
        // The standard library has no kind for a failed lookup.
        (_, Some(host), _) if kind == ErrorKind::NotFound || error.contains("failed to lookup address") => {
            coded!(advice::HostUnknown { host })
        }
        _ => coded!(advice::LineFailed { endpoint, error }),
    }
}

/// For a read of the meter at `address`, by the named `profile`, that ended with `fault`.
pub fn of_read(line: &LineSpec, address: &Address, profile: Option<&str>, fault: LineFault) -> Message {
    let endpoint = &line.endpoint;
    let dialect = address.dialect();
    let is_woken = profile == Some(MBUS_OPTICAL);
    match fault {
        LineFault::MeterError => coded!(advice::MeterReportsError { address }),
        _ if dialect.is_optical() && fault != LineFault::LineDown => of_optical_head(endpoint, address, fault),
        LineFault::Silent if is_woken => coded!(advice::HeadSilent { dialect }),
        LineFault::Garbled | LineFault::BadChecksum | LineFault::Collision if is_woken => {
            coded!(advice::HeadGarbled { dialect })
        }
        LineFault::Silent => coded!(advice::MeterSilent { dialect, address }),
        // The answers of two meters overlay each other into one with a wrong checksum.
        LineFault::Garbled | LineFault::BadChecksum if matches!(address, Address::MbusPrimary(_)) => {
            coded!(advice::AnswerBroken { address })
        }
        LineFault::Garbled | LineFault::BadChecksum => garbled(line),
        LineFault::Collision => collision(address),
        LineFault::WrongMeter => coded!(advice::WrongMeter { address }),
        LineFault::Undecodable | LineFault::NoMainRegister => coded!(advice::ProfileWrong { address }),
        LineFault::Late => coded!(advice::LateAnswer { address }),
        LineFault::WrongTransaction => coded!(advice::WrongTransaction { endpoint }),
        LineFault::NoData => coded!(advice::NoData { address }),
        LineFault::LineDown => coded!(advice::LineFailed { endpoint, error: fault.name() }),
    }
}

fn of_optical_head(endpoint: &Endpoint, address: &Address, fault: LineFault) -> Message {
    let dialect = address.dialect();
    match fault {
        LineFault::WrongMeter => coded!(advice::HeadOnOtherMeter { address }),
        LineFault::Undecodable | LineFault::NoMainRegister => coded!(advice::HeadWithoutEnergy { dialect }),
        LineFault::BadChecksum => coded!(advice::HeadGarbled { dialect }),
        _ if !sets_port(endpoint) && dialect == Dialect::Kmp => coded!(advice::HeadBehindKmpGateway { endpoint }),
        _ if !sets_port(endpoint) => coded!(advice::HeadBehindEn61107Gateway { endpoint }),
        LineFault::Silent => coded!(advice::HeadSilent { dialect }),
        _ => coded!(advice::HeadGarbled { dialect }),
    }
}

pub fn of_refusal(address: &Address, reason: &str) -> Message {
    coded!(advice::MeterRefuses { address, reason })
}

/// For a command to read that has failed with `detail`, which begins with the name of the fault if the meter was asked.
pub fn of_failed_read(line: &LineSpec, address: &Address, profile: Option<&str>, detail: &str) -> Option<Message> {
    let name = detail.split([' ', ':']).next()?;
    READ_FAULTS.into_iter().find(|fault| fault.name() == name).map(|fault| of_read(line, address, profile, fault))
}

/// Whether hearth sets the speed and parity of the line. Otherwise they are settings of its gateway.
const fn sets_port(endpoint: &Endpoint) -> bool {
    matches!(endpoint, Endpoint::Serial { .. } | Endpoint::Rfc2217 { .. })
}

/// For a line on which no meter answers.
pub fn silent(LineSpec { endpoint, baud, parity, .. }: &LineSpec) -> Message {
    match sets_port(endpoint) {
        true => coded!(advice::SilentPort { baud, parity: parity.name() }),
        false => coded!(advice::SilentGateway { endpoint }),
    }
}

/// For a line on which bytes arrive, and no valid frame.
pub fn garbled(LineSpec { endpoint, baud, parity, .. }: &LineSpec) -> Message {
    match sets_port(endpoint) {
        true => coded!(advice::GarbledPort { baud, parity: parity.name() }),
        false => coded!(advice::GarbledGateway { endpoint }),
    }
}

fn collision(address: &Address) -> Message {
    match address {
        Address::MbusPrimary(_) => coded!(advice::Collision { address }),
        _ => coded!(advice::AddressShared { address }),
    }
}

/// Follows a scan, and says what to try as soon as that is known: a silent line need not be scanned to its end.
#[derive(Debug, Default)]
pub struct ScanAdvice {
    has_readable: bool,
    unreadable: u32,
    /// For the first address with each kind of fault.
    of_addresses: Vec<Message>,
}

impl ScanAdvice {
    pub fn add(&mut self, line: &LineSpec, news: &[Sighting]) {
        for Sighting { address, fault, .. } in news {
            let advice = match (fault, address) {
                (None, _) => {
                    self.has_readable = true;
                    continue;
                }
                (Some(LineFault::Collision), Address::Cjt188(_)) => coded!(advice::Cjt188Several),
                // It has acknowledged the probe.
                (Some(LineFault::Silent | LineFault::Undecodable), _) => coded!(advice::NoData { address }),
                (Some(fault), _) => of_read(line, address, None, *fault),
            };
            self.unreadable = self.unreadable.saturating_add(1);
            if self.of_addresses.iter().all(|known| known.code != advice.code) {
                self.of_addresses.push(advice);
            }
        }
    }

    /// What to try, by all that the scan has seen so far.
    pub fn current(&self, line: &LineSpec, progress: Progress, is_over: bool) -> Vec<Message> {
        match (self.has_readable, self.unreadable) {
            (true, _) | (false, 1..GARBLED_ADDRESSES) => self.of_addresses.clone(),
            (false, GARBLED_ADDRESSES..) => vec![garbled(line)],
            _ if progress.has_heard && (is_over || progress.probes >= GARBLED_PROBES) => vec![garbled(line)],
            _ if !progress.has_heard && (is_over || progress.probes >= SILENT_PROBES) => vec![silent(line)],
            _ => Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use meter_protocols::scan::Method;
    use plant_state::registry::{Parity, StopBits};

    use super::*;

    fn line(endpoint: &str) -> LineSpec {
        LineSpec {
            name: "cellar".to_owned(),
            endpoint: Endpoint::from_display(endpoint).expect("an endpoint"),
            baud: 9600,
            parity: Parity::None,
            stop_bits: StopBits::One,
            extra_answer_ms: 0,
            repeats: 2,
            requires: Default::default(),
            labels: Default::default(),
            schedule: None,
        }
    }

    fn at(primary: u8, fault: Option<LineFault>) -> Sighting {
        let address = Address::MbusPrimary(primary);
        Sighting { method: Method::Primary, address, identity: None, meter_type: None, fault }
    }

    fn codes(endpoint: &str, seen: &[Sighting], probes: u32, has_heard: bool, is_over: bool) -> Vec<String> {
        let (line, mut advice) = (line(endpoint), ScanAdvice::default());
        advice.add(&line, seen);
        let progress = Progress { probes, has_heard, ..Progress::default() };
        advice.current(&line, progress, is_over).into_iter().map(|advice| advice.code).collect()
    }

    const GATEWAY: &str = "tcp://gateway:4001";
    const PORT: &str = "serial:///dev/ttyUSB0";

    #[test]
    fn silence_is_told_early_and_says_where_speed_and_parity_are_set() {
        assert!(codes(PORT, &[], SILENT_PROBES - 1, false, false).is_empty());
        assert_eq!(codes(PORT, &[], SILENT_PROBES, false, false), ["silent-port"]);
        assert_eq!(codes(GATEWAY, &[], 1, false, true), ["silent-gateway"]);
        assert!(silent(&line("rfc2217://gateway:4001")).contains("at 9600 bit/s with parity none"));
    }

    #[test]
    fn the_collisions_of_a_crowded_line_are_not_taken_for_a_wrong_speed() {
        assert!(codes(PORT, &[], 87, true, false).is_empty());
        assert!(codes(PORT, &[at(1, None)], 500, true, true).is_empty());
        assert_eq!(codes(PORT, &[], GARBLED_PROBES, true, false), ["garbled-port"]);
        assert_eq!(codes(GATEWAY, &[], 5, true, true), ["garbled-gateway"]);
    }

    #[test]
    fn unreadable_addresses_are_the_lines_fault_only_if_none_can_be_read() {
        let unreadable = [1, 2, 3].map(|primary| at(primary, Some(LineFault::Collision)));
        assert_eq!(codes(PORT, &unreadable, 3, true, false), ["garbled-port"]);
        let with_others = [&unreadable[..], &[at(4, None), at(5, Some(LineFault::Silent))]].concat();
        assert_eq!(codes(PORT, &with_others, 5, true, false), ["collision", "no-data"]);
    }

    #[test]
    fn a_channel_that_fails_is_advised_on_by_its_kind_and_its_error() {
        let advice = |endpoint, kind, error| of_channel(&line(endpoint).endpoint, kind, error, Vec::new).code;
        assert_eq!(advice(GATEWAY, ErrorKind::TimedOut, ""), "gateway-unreachable");
        assert_eq!(advice(GATEWAY, ErrorKind::Other, "failed to lookup address information"), "host-unknown");
        assert_eq!(advice(GATEWAY, ErrorKind::Other, "it does not speak telnet"), "line-failed");
        assert_eq!(advice(PORT, ErrorKind::PermissionDenied, ""), "port-denied");
        assert_eq!(advice(PORT, ErrorKind::NotFound, ""), "port-missing");
        let other = of_channel(&line(PORT).endpoint, ErrorKind::NotFound, "", || vec!["/dev/ttyUSB1".to_owned()]);
        assert_eq!(other, "there is no serial port /dev/ttyUSB0: try /dev/ttyUSB1");
    }

    #[test]
    fn a_failed_command_has_advice_only_if_its_meter_was_asked() {
        let advice =
            |detail| of_failed_read(&line(PORT), &Address::MbusPrimary(5), None, detail).map(|advice| advice.code);
        assert_eq!(advice("no-answer after 3 attempts").as_deref(), Some("meter-silent"));
        assert_eq!(advice("no-main-register: profile p finds no value").as_deref(), Some("profile-wrong"));
        assert_eq!(advice("meter-error: profile p finds no value").as_deref(), Some("meter-reports-error"));
        assert_eq!(advice("its deadline came before the line could be used"), None);
    }
}
