//! One open channel of a line: bytes out, bytes in.
//!
//! Every wait has a limit. What came before a wait was over is found even if the runtime sees the end of the wait first:
//! that a node was stalled is not the silence of a meter. Closing a channel throws away what was not sent.

mod link;
mod open;
mod parity;
mod port_mode;
mod telnet;
mod udp;

use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::time::Duration;

use base::config;
pub(super) use link::Link;
use message_codes::Message;
use meter_protocols::dialin::Pattern;
use meter_protocols::exchange::{PortMode, Timing};
use plant_state::registry::{Endpoint, LineSpec, Parity};
use rustix::io::Errno;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};
use tokio_serial::SerialStream;

use self::telnet::TelnetStream;
use self::udp::UdpGateway;
use super::watchdog::{CutHandle, OpenChannels, Registration};
use crate::dialin::{AttachedUnit, ConnectedUnits};

/// The most bytes read at once; any frame of any dialect fits.
const BUFFER: usize = 512;
/// The most reads by which old bytes are thrown away before a transmission. It is more than any kernel keeps: a line
/// that babbles without end is not emptied, and its answer is noise.
const MAX_DRAINED: usize = 1_024;
/// For the refusal of a datagram to come back, beyond the line's extra answer time.
const REFUSAL_WAIT: Duration = Duration::from_millis(200);
/// The longest frame of any dialect, bytes.
pub(super) const LONGEST_FRAME: usize = 261;
/// Bit times of quiet that end a frame.
const GAP_BITS: u64 = 33;

/// A line's behaviour in the terms of its standard.
pub(super) fn timing(spec: &LineSpec) -> Timing {
    let extra = Duration::from_millis(u64::from(spec.extra_answer_ms));
    Timing {
        baud: spec.baud.saturating_mul(11) / spec.parity.character_bits(spec.stop_bits).max(11),
        extra,
        repeats: spec.repeats,
    }
}

/// What a transmission on this channel may take beyond the time of its bytes.
pub(super) fn speak_margin(spec: &LineSpec, settings: &config::Polling, units: &config::Units) -> Duration {
    match spec.endpoint {
        // The kernel repeats what a gateway did not acknowledge for as long as this.
        Endpoint::Tcp { .. } | Endpoint::ModbusTcp { .. } | Endpoint::Rfc2217 { .. } => {
            settings.speak_margin + settings.unacked_limit
        }
        Endpoint::DialIn { .. } => settings.speak_margin + units.unacked_limit,
        Endpoint::Serial { .. } | Endpoint::Udp { .. } | Endpoint::Listener(_) => settings.speak_margin,
    }
}

/// The time after which no meter can still be answering: the longest answer time of any dialect, and a whole frame.
pub(super) fn longest_answer(timing: &Timing) -> Duration {
    let bit_times = Duration::from_micros(330_000_000 / u64::from(timing.baud.max(1)));
    let mbus = bit_times + Duration::from_millis(50);
    let cjt188 = Duration::from_millis(500) + timing.characters(30);
    mbus.max(cjt188) + timing.extra + timing.characters(LONGEST_FRAME)
}

/// What to try where a channel has failed with an `error` of this `kind`.
pub(super) fn channel_advice(endpoint: &Endpoint, kind: io::ErrorKind, error: &str) -> Message {
    discovery::advice::of_channel(endpoint, kind, error, open::serial_adapters)
}

#[derive(Debug)]
enum ChannelKind {
    Gateway(TcpStream),
    Telnet(Box<TelnetStream>),
    Udp(UdpGateway),
    /// The port, and a second descriptor by which it is read whether or not the runtime was told that bytes came.
    Serial(SerialStream, OwnedFd),
    /// A unit that called in, and what it said last.
    Unit(AttachedUnit, Vec<u8>),
}

/// An open channel.
#[derive(Debug)]
pub(super) struct Channel {
    kind: ChannelKind,
    registration: Registration,
    buffer: [u8; BUFFER],
    gap_allowance: Duration,
    /// The time of a character while the parity is switched off.
    pub(super) bare_character: Duration,
    line_mode: PortMode,
    /// What a dialogue has asked for instead.
    mode: Option<PortMode>,
}

impl Channel {
    pub(super) async fn open(
        spec: &LineSpec,
        settings: &config::Polling,
        open_channels: &OpenChannels,
        units: Option<&ConnectedUnits>,
        was_refused: bool,
    ) -> io::Result<Self> {
        let limit = settings.connect_timeout;
        let no_connection = |_| late("no connection", limit);
        let (mut kind, cut_handle) = match &spec.endpoint {
            Endpoint::Tcp { host, port } | Endpoint::ModbusTcp { host, port } => {
                let (stream, cut_handle) =
                    timeout(limit, open::gateway(host, *port, settings)).await.map_err(no_connection)??;
                (ChannelKind::Gateway(stream), cut_handle)
            }
            Endpoint::Rfc2217 { host, port } => {
                let (stream, cut_handle) =
                    timeout(limit, open::gateway(host, *port, settings)).await.map_err(no_connection)??;
                (ChannelKind::Telnet(Box::new(TelnetStream::new(stream, port_mode::of_line(spec)))), cut_handle)
            }
            Endpoint::Udp { host, port } => {
                let opened = timeout(limit, UdpGateway::open(host, *port, settings.source)).await;
                let (gateway, cut_handle) = opened.map_err(no_connection)??;
                (ChannelKind::Udp(gateway), cut_handle)
            }
            Endpoint::Serial { path } => {
                let (port, cut_handle) = open::serial_port(path, spec)?;
                let second = cut_handle.descriptor().try_clone()?;
                (ChannelKind::Serial(port, second), cut_handle)
            }
            Endpoint::DialIn { unit: id } => {
                let unit = units.and_then(|units| units.attach(id)).ok_or_else(|| not_connected(id))?;
                let cut_handle = CutHandle::Socket(unit.descriptor()?);
                (ChannelKind::Unit(unit, Vec::new()), cut_handle)
            }
            Endpoint::Listener(_) => {
                return Err(io::Error::other(
                    "its meters push, and cannot be asked: register it with `hearth line add`",
                ));
            }
        };
        let registration = open_channels.register(cut_handle);
        match &mut kind {
            ChannelKind::Telnet(stream) => stream.negotiate(limit).await?,
            // A UDP socket always opens: without the probe, the line would count as up again.
            ChannelKind::Udp(gateway) if was_refused => gateway.probe(REFUSAL_WAIT + timing(spec).extra).await?,
            _ => {}
        }
        let bare_character = Duration::from_secs(Parity::None.character_bits(spec.stop_bits).into()) / spec.baud.max(1);
        Ok(Self {
            kind,
            registration,
            buffer: [0; BUFFER],
            gap_allowance: settings.gap_allowance,
            bare_character,
            line_mode: port_mode::of_line(spec),
            mode: None,
        })
    }

    fn check_not_cut(&self) -> io::Result<()> {
        if self.registration.is_cut() { Err(io::Error::other("the watchdog cut it")) } else { Ok(()) }
    }

    /// Writes all of `bytes` within `limit`.
    pub(super) async fn write(&mut self, bytes: &[u8], limit: Duration) -> io::Result<()> {
        self.check_not_cut()?;
        let written = match &mut self.kind {
            ChannelKind::Gateway(stream) => timeout(limit, stream.write_all(bytes)).await,
            ChannelKind::Telnet(stream) => timeout(limit, stream.write(bytes)).await,
            ChannelKind::Udp(gateway) => timeout(limit, gateway.write(bytes)).await,
            ChannelKind::Serial(port, _) => timeout(limit, port.write_all(bytes)).await,
            ChannelKind::Unit(unit, _) => timeout(limit, unit.write(bytes)).await,
        };
        written.map_err(|_| late("the request could not be sent", limit))?
    }

    /// What comes within `wait`; no bytes if nothing does.
    pub(super) async fn read(&mut self, wait: Duration) -> io::Result<&[u8]> {
        self.check_not_cut()?;
        let Self { kind, buffer, .. } = self;
        let (read, descriptor) = match kind {
            ChannelKind::Gateway(stream) => (timeout(wait, stream.read(buffer)).await, (*stream).as_fd()),
            ChannelKind::Serial(port, second) => (timeout(wait, port.read(buffer)).await, (*second).as_fd()),
            ChannelKind::Telnet(stream) => return stream.read(wait, buffer).await,
            ChannelKind::Udp(gateway) => return gateway.read(wait).await,
            ChannelKind::Unit(unit, said) => {
                let read = timeout(wait, unit.read()).await;
                *said = match read {
                    Ok(bytes) => bytes?,
                    Err(_) => unit.read_late().await?,
                };
                return Ok(said);
            }
        };
        let count = match read {
            Err(_) => read_now(descriptor, buffer)?,
            Ok(Ok(0)) => return Err(closed()),
            Ok(count) => count?,
        };
        Ok(buffer.get(..count).unwrap_or_default())
    }

    /// Waits until the line was quiet for `quiet`, and returns 0; or until somebody else speaks on it, and returns how
    /// many bytes came. What a unit says by itself does not count. `heard` is shown everything.
    pub(super) async fn listen(&mut self, quiet: Duration, heard: impl Fn(&[u8])) -> io::Result<usize> {
        let (unit_messages, until) = (self.unit_messages(), Instant::now() + quiet);
        loop {
            let bytes = self.read(until.saturating_duration_since(Instant::now())).await?;
            heard(bytes);
            if !Pattern::skip_leading(&unit_messages, bytes).is_empty() {
                return Ok(bytes.len());
            }
            if Instant::now() >= until {
                return Ok(0);
            }
        }
    }

    /// How long the line may be quiet inside a frame. Only a serial port shows that: gateways and units cut the stream
    /// as they like. Wired M-Bus allows no pause at all, and takes 33 bit times for the end of a frame (EN 13757-2).
    pub(super) fn longest_gap(&self, timing: &Timing) -> Option<Duration> {
        let bits = Duration::from_micros(GAP_BITS * 1_000_000 / u64::from(timing.baud.max(1)));
        matches!(self.kind, ChannelKind::Serial(..)).then_some(bits + self.gap_allowance)
    }

    /// Whether its unit has hung up.
    fn has_ended(&self) -> bool {
        matches!(&self.kind, ChannelKind::Unit(unit, _) if unit.is_closed())
    }

    /// No meter is being asked any more: the unit may now hear its heartbeat back, if it wants to.
    pub(super) fn rest(&self) {
        if let ChannelKind::Unit(unit, _) = &self.kind {
            unit.end_exchange();
        }
    }

    /// What the line's unit may say between and inside the answers of its meters. Nothing on lines that have no unit.
    pub(super) fn unit_messages(&self) -> Vec<Pattern> {
        match &self.kind {
            ChannelKind::Unit(unit, _) => unit.own_messages(),
            ChannelKind::Gateway(_) | ChannelKind::Telnet(_) | ChannelKind::Udp(_) | ChannelKind::Serial(..) => {
                Vec::new()
            }
        }
    }

    /// Throws away what came so far: it answers nothing that will be asked. `stale` is shown all of it.
    pub(super) fn drain(&mut self, stale: impl Fn(&[u8])) -> io::Result<()> {
        self.check_not_cut()?;
        let Self { kind, buffer, .. } = self;
        for _ in 0..MAX_DRAINED {
            let bytes = match kind {
                ChannelKind::Gateway(stream) => read_now(stream, buffer).map(|count| filled(buffer, count))?,
                ChannelKind::Serial(_, second) => read_now(second, buffer).map(|count| filled(buffer, count))?,
                ChannelKind::Telnet(stream) => stream.read_now(buffer)?,
                ChannelKind::Udp(gateway) => gateway.read_now()?,
                ChannelKind::Unit(unit, _) => return unit.discard_received(stale),
            };
            match bytes {
                None => break,
                Some([]) => {}
                Some(bytes) => stale(bytes),
            }
        }
        Ok(())
    }
}

fn filled(buffer: &[u8], count: usize) -> Option<&[u8]> {
    buffer.get(..count).filter(|bytes| !bytes.is_empty())
}

/// Reads what lies in the kernel, even if the runtime was not told of it. Returns how many bytes it is.
fn read_now(stream: impl AsFd, buffer: &mut [u8]) -> io::Result<usize> {
    match rustix::io::read(stream, buffer) {
        Ok(0) => Err(closed()),
        Err(Errno::WOULDBLOCK) => Ok(0),
        read => Ok(read?),
    }
}

fn not_connected(unit: &str) -> io::Error {
    io::Error::new(io::ErrorKind::NotConnected, format!("unit {unit} is not connected"))
}

fn closed() -> io::Error {
    io::Error::new(io::ErrorKind::UnexpectedEof, "closed by the other side")
}

fn late(what: &str, limit: Duration) -> io::Error {
    io::Error::new(io::ErrorKind::TimedOut, format!("{what} within {limit:?}"))
}

#[cfg(test)]
mod tests {
    use plant_state::registry::StopBits;
    use rustix::pty;
    use rustix::termios::{ControlModes, tcgetattr};

    use super::*;

    #[test]
    fn the_longest_answer_at_2400_baud_is_that_of_cjt188_and_a_whole_frame() {
        let timing = Timing { baud: 2400, extra: Duration::ZERO, repeats: 2 };
        let expected = Duration::from_micros(500_000 + 137_500 + 1_196_250);
        assert_eq!(longest_answer(&timing), expected);
        assert_eq!(longest_answer(&timing).as_millis(), 1_833);
    }

    fn line(endpoint: Endpoint, parity: Parity, stop_bits: StopBits) -> LineSpec {
        let (requires, labels) = ([].into(), [].into());
        let (name, baud, extra_answer_ms, repeats, schedule) = ("l".to_owned(), 1200, 0, 2, None);
        LineSpec { name, endpoint, baud, parity, stop_bits, extra_answer_ms, repeats, requires, labels, schedule }
    }

    #[test]
    fn characters_of_twelve_bits_get_their_time() {
        let hundred = |parity, stop_bits| {
            timing(&line(Endpoint::DialIn { unit: "1".to_owned() }, parity, stop_bits)).characters(100).as_millis()
        };
        assert_eq!([hundred(Parity::Even, StopBits::One), hundred(Parity::None, StopBits::Two)], [916; 2]);
        assert_eq!(hundred(Parity::Even, StopBits::Two), 1_000);
    }

    #[tokio::test]
    async fn a_serial_port_gets_the_stop_bits_of_its_line() {
        for (stop_bits, has_two) in [(StopBits::One, false), (StopBits::Two, true)] {
            let master = pty::openpt(pty::OpenptFlags::RDWR | pty::OpenptFlags::NOCTTY).expect("a terminal");
            pty::unlockpt(&master).expect("unlocked");
            let path = pty::ptsname(&master, Vec::new()).expect("its name").to_string_lossy().into_owned();
            let spec = line(Endpoint::Serial { path: path.clone() }, Parity::None, stop_bits);
            let (_port, second) = open::serial_port(&path, &spec).expect("it opens");
            let modes = tcgetattr(second.descriptor()).expect("its settings").control_modes;
            assert_eq!(modes.contains(ControlModes::CSTOPB), has_two);
        }
    }
}
