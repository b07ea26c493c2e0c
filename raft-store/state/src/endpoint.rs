//! Where a line is reached, and which endpoints are the same physical channel.
//!
//! ```text
//!   tcp://host:port   modbus-tcp://host:port     one physical channel: that host's port,
//!   rfc2217://host:port   udp://host:port        whatever is spoken there
//!   serial:///dev/..                             one per node
//!   dialin://UNIT                                one wherever the unit calls; capital and small letters are one
//!   push://  mqtt://..  im871a://..              lines that listen: a receiver's port is a channel as above
//! ```
//!
//! Two lines never share one physical channel.

use imbl::OrdSet;
use metering_model::meter::LineId;

use super::listener::{Input, Listener};
use super::membership::Labels;

/// The channel of a line.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Endpoint {
    /// A transparent serial server or gateway, `host:port`.
    Tcp {
        /// Host name or address.
        host: String,
        /// Port.
        port: u16,
    },
    /// A serial port of the node.
    Serial {
        /// The device's path.
        path: String,
    },
    /// A gateway that speaks Modbus TCP, `host:port`.
    ModbusTcp {
        /// Host name or address.
        host: String,
        /// Port.
        port: u16,
    },
    /// A unit that calls in.
    DialIn {
        /// The id it registers with.
        unit: String,
    },
    /// A serial server that speaks telnet, and is told the port's settings (RFC 2217).
    Rfc2217 {
        /// Host name or address.
        host: String,
        /// Port.
        port: u16,
    },
    /// A transparent serial server that takes and sends datagrams.
    Udp {
        /// Host name or address.
        host: String,
        /// Port.
        port: u16,
    },
    /// Its meters push.
    Listener(Box<Listener>),
}

impl Endpoint {
    /// The endpoint that is displayed as `text`. What people type needs more checks than this.
    pub fn from_display(text: &str) -> Option<Self> {
        let (scheme, rest) = text.split_once("://")?;
        let socket = || rest.rsplit_once(':').and_then(|(host, port)| Some((host.to_owned(), port.parse().ok()?)));
        match scheme {
            "tcp" => socket().map(|(host, port)| Self::Tcp { host, port }),
            "modbus-tcp" => socket().map(|(host, port)| Self::ModbusTcp { host, port }),
            "rfc2217" => socket().map(|(host, port)| Self::Rfc2217 { host, port }),
            "udp" => socket().map(|(host, port)| Self::Udp { host, port }),
            "serial" => Some(Self::Serial { path: rest.to_owned() }),
            "dialin" => Some(Self::DialIn { unit: rest.to_owned() }),
            _ => text.parse().ok().map(|listener| Self::Listener(Box::new(listener))),
        }
    }

    /// How it listens, if its meters push.
    pub fn listener(&self) -> Option<&Listener> {
        if let Self::Listener(listener) = self { Some(listener) } else { None }
    }

    /// The serial port or the TCP connection of its receiver, if it has one.
    pub fn of_receiver(&self) -> Option<Self> {
        match &self.listener()?.input {
            Input::Serial(_, path) => Some(Self::Serial { path: path.clone() }),
            Input::Tcp(_, host, port) => Some(Self::Tcp { host: host.clone(), port: *port }),
            Input::Push | Input::Mqtt(..) => None,
        }
    }

    /// The unit that calls in, where the channel is one.
    pub const fn unit(&self) -> Option<&String> {
        match self {
            Self::DialIn { unit } => Some(unit),
            Self::Tcp { .. }
            | Self::Serial { .. }
            | Self::ModbusTcp { .. }
            | Self::Rfc2217 { .. }
            | Self::Udp { .. }
            | Self::Listener(_) => None,
        }
    }

    /// The gateway's host, where the node connects to one.
    pub fn host(&self) -> Option<&str> {
        match self {
            Self::Tcp { host, .. }
            | Self::ModbusTcp { host, .. }
            | Self::Rfc2217 { host, .. }
            | Self::Udp { host, .. } => Some(host),
            Self::Serial { .. } | Self::DialIn { .. } | Self::Listener(_) => None,
        }
    }
}

/// What exists once, whatever is spoken over it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Physical {
    Network(String, u16),
    Device(String),
    Unit(String),
    /// Any number of lines may take deliveries, or subscribe.
    None,
}

impl From<&Endpoint> for Physical {
    fn from(endpoint: &Endpoint) -> Self {
        match endpoint {
            Endpoint::Tcp { host, port }
            | Endpoint::ModbusTcp { host, port }
            | Endpoint::Rfc2217 { host, port }
            | Endpoint::Udp { host, port } => Self::Network(host.clone(), *port),
            Endpoint::Serial { path } => Self::Device(path.clone()),
            Endpoint::DialIn { unit } => Self::Unit(unit.to_ascii_uppercase()),
            Endpoint::Listener(_) => endpoint.of_receiver().as_ref().map_or(Self::None, Self::from),
        }
    }
}

/// Which lines have which channel: derived from the lines, and never stored.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Channels {
    lines: OrdSet<(Physical, LineId)>,
}

impl Channels {
    /// Derives the channels from the endpoint of each line.
    pub fn of<'a>(lines: impl Iterator<Item = (&'a Endpoint, LineId)>) -> Self {
        Self { lines: lines.map(|(endpoint, line)| (endpoint.into(), line)).collect() }
    }

    pub(super) fn insert(&mut self, endpoint: &Endpoint, line: LineId) {
        self.lines.insert((endpoint.into(), line));
    }

    pub(super) fn remove(&mut self, endpoint: &Endpoint, line: LineId) {
        self.lines.remove(&(endpoint.into(), line));
    }

    /// By id.
    pub(super) fn lines_on<'a>(&'a self, channel: &'a Physical) -> impl Iterator<Item = LineId> + 'a {
        let from = (channel.clone(), LineId(0));
        self.lines.range(from..).take_while(move |(on, _)| on == channel).map(|(_, line)| *line)
    }
}

/// Parity of a serial port.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Parity {
    /// No parity bit.
    None,
    /// The rule of EN 13757-2 and CJ/T 188.
    Even,
    /// Odd.
    Odd,
}

/// Stop bits of a serial port.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StopBits {
    /// The rule of EN 13757-2 and CJ/T 188.
    One = 1,
    /// The rule of Modbus RTU without parity.
    Two = 2,
}

/// Whether two lines at `endpoint`, which require these labels of their nodes, can be the same physical channel. A serial
/// port is one of its node: nodes that cannot be the same (some label differs) have ports of their own by the same path.
pub(super) fn is_shared(endpoint: &Endpoint, requires: &Labels, other: &Labels) -> bool {
    let differs = |(name, value): (&String, &String)| other.get(name).is_some_and(|theirs| theirs != value);
    match Physical::from(endpoint) {
        Physical::Device(_) => !requires.iter().any(differs),
        Physical::Network(..) | Physical::Unit(_) => true,
        Physical::None => false,
    }
}

impl std::fmt::Display for Endpoint {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Tcp { host, port } => write!(f, "tcp://{host}:{port}"),
            Self::Serial { path } => write!(f, "serial://{path}"),
            Self::ModbusTcp { host, port } => write!(f, "modbus-tcp://{host}:{port}"),
            Self::DialIn { unit } => write!(f, "dialin://{unit}"),
            Self::Rfc2217 { host, port } => write!(f, "rfc2217://{host}:{port}"),
            Self::Udp { host, port } => write!(f, "udp://{host}:{port}"),
            Self::Listener(listener) => listener.fmt(f),
        }
    }
}

impl Parity {
    /// The bits of one character on the wire: start, data, parity and stop.
    pub fn character_bits(self, stop_bits: StopBits) -> u32 {
        9 + u32::from(self != Self::None) + stop_bits as u32
    }

    /// The name used in files and on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Even => "even",
            Self::Odd => "odd",
        }
    }
}
