//! The endpoint of a line that listens: its meters push, and it polls none.
//!
//! ```text
//!   push://                              nothing but deliveries by HTTP, which every such line takes
//!   mqtt://USER@HOST:PORT/TOPIC          a subscription; mqtts:// with TLS
//!   im871a:///dev/ttyUSB0                a receiver on a serial port, or at im871a://HOST:PORT; so the other models
//!   ..?source=LINE&zone=Europe/Berlin    options
//! ```
//!
//! It is stored as this text, so whatever was ever written has to stay readable.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use message_codes::Message;
use message_codes::coded;
use meter_protocols::heard::Paths;
use meter_protocols::receiver::Model;

use super::channel_text::{host_and_port, host_text, serial_device};

/// A gateway that delivers nothing for so long is silent, unless its source says otherwise.
const SILENT_AFTER_S: u32 = 3 * 3_600;
/// The table `line` has room for so many characters.
const TEXT_MAX: usize = 500;
const UNITS: [(char, u32); 4] = [('d', 86_400), ('h', 3_600), ('m', 60), ('s', 1)];

/// How a line listens.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Listener {
    /// What its owner keeps open.
    pub input: Input,
    /// The line that has the meters, if this one only delivers to it.
    pub source: Option<String>,
    /// The time zone of messages that name none; `None`: the plant's.
    pub zone: Option<String>,
    /// Whether its receivers are set to decrypt, and trusted to.
    pub is_decrypted: bool,
    /// The path of a PEM file with the CAs of the broker; `None`: the public ones.
    pub authority: Option<String>,
    /// The path of a PEM file with the client certificate and its key, for a broker that asks for one.
    pub certificate: Option<String>,
    /// Where the parts of a message stand in JSON of no known form.
    pub paths: Paths,
    silent_after_s: Option<u32>,
}

/// What the owner of a line that listens keeps open.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Input {
    /// Nothing.
    Push,
    /// A subscription to a topic filter.
    Mqtt(Broker, String),
    /// A receiver on the serial port with this path.
    Serial(Model, String),
    /// A receiver at this host and port.
    Tcp(Model, String, u16),
}

/// An MQTT broker, and who logs in there.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Broker {
    /// With TLS.
    pub is_encrypted: bool,
    /// `None`: it wants no login.
    pub user: Option<String>,
    /// Host name or address.
    pub host: String,
    /// Port.
    pub port: u16,
}

impl Listener {
    /// Whether an endpoint with this scheme is one.
    pub fn has_scheme(scheme: &str) -> bool {
        ["push", "mqtt", "mqtts"].contains(&scheme) || model(scheme).is_some()
    }

    /// How long a gateway may deliver nothing.
    pub fn silent_after(&self) -> Duration {
        Duration::from_secs(self.silent_after_s.unwrap_or(SILENT_AFTER_S).into())
    }

    /// Whether it has an option that release 0.3.0 does not know.
    pub(super) fn has_later_option(&self) -> bool {
        self.certificate.is_some() || !self.paths.is_empty()
    }

    /// The model of its receiver, if it has one.
    pub const fn model(&self) -> Option<Model> {
        match self.input {
            Input::Serial(model, _) | Input::Tcp(model, ..) => Some(model),
            Input::Push | Input::Mqtt(..) => None,
        }
    }

    /// Its broker, if it has one.
    pub const fn broker(&self) -> Option<&Broker> {
        if let Input::Mqtt(broker, _) = &self.input { Some(broker) } else { None }
    }

    /// `None` for an option that is unknown, wrong or given twice.
    fn set(&mut self, option: &str) -> Option<()> {
        let (name, value) = option.split_once('=').filter(|(_, value)| !value.is_empty())?;
        let is_tls = self.broker().is_some_and(|broker| broker.is_encrypted);
        let is_first = match name {
            "source" => self.source.replace(value.to_owned()).is_none(),
            "zone" => self.zone.replace(value.to_owned()).is_none(),
            "decrypted" => value == "yes" && !std::mem::replace(&mut self.is_decrypted, true),
            "authority" => is_tls && value.starts_with('/') && self.authority.replace(value.to_owned()).is_none(),
            "certificate" => is_tls && value.starts_with('/') && self.certificate.replace(value.to_owned()).is_none(),
            "silent_after" => self.silent_after_s.replace(seconds(value)?).is_none(),
            _ => false,
        };
        is_first.then_some(())
    }
}

fn model(scheme: &str) -> Option<Model> {
    Model::ALL.into_iter().find(|model| model.name() == scheme)
}

fn seconds(text: &str) -> Option<u32> {
    let (digits, unit) = UNITS.into_iter().find_map(|(letter, unit)| Some((text.strip_suffix(letter)?, unit)))?;
    digits.parse::<u32>().ok()?.checked_mul(unit).filter(|seconds| *seconds > 0)
}

impl FromStr for Listener {
    type Err = Message;

    fn from_str(text: &str) -> Result<Self, Message> {
        let (address, options) = text.split_once('?').unwrap_or((text, ""));
        let is_sound = text.chars().count() <= TEXT_MAX && !text.contains(char::is_control);
        let input = match address.split_once("://").filter(|_| is_sound) {
            Some(("push", "")) => Some(Input::Push),
            Some((scheme @ ("mqtt" | "mqtts"), rest)) => subscription(scheme == "mqtts", rest)?,
            Some((scheme, rest)) => model(scheme).and_then(|model| receiver(model, rest)),
            None => None,
        };
        let input = input.ok_or_else(|| coded!(row::ListenerWrong { text }))?;
        let mut listener = Self {
            input,
            source: None,
            zone: None,
            is_decrypted: false,
            authority: None,
            certificate: None,
            paths: Paths::default(),
            silent_after_s: None,
        };
        for option in options.split('&').filter(|option| !option.is_empty()) {
            match option.split_once('=').filter(|(name, _)| Paths::OPTIONS.contains(name)) {
                Some((name, value)) => {
                    listener.paths.set(name, value).map_err(|why| coded!(row::ListenerPathsWrong { why }))?;
                }
                None => listener.set(option).ok_or_else(|| coded!(row::ListenerOptionWrong { option }))?,
            }
        }
        listener.paths.check().map_err(|why| coded!(row::ListenerPathsWrong { why }))?;
        Ok(listener)
    }
}

fn receiver(model: Model, place: &str) -> Option<Input> {
    let serial = serial_device(place).map(|path| Input::Serial(model, path));
    serial.or_else(|| host_and_port(place).map(|(host, port)| Input::Tcp(model, host, port)))
}

/// The error does not repeat a password.
fn subscription(is_encrypted: bool, rest: &str) -> Result<Option<Input>, Message> {
    // Users and topics of The Things Stack have an @ of their own.
    let (authority, topic) = rest.split_once('/').unwrap_or((rest, ""));
    let (user, socket) = authority.rsplit_once('@').map_or((None, authority), |(user, socket)| (Some(user), socket));
    let has_password = |before: &str| before.contains(':') && host_and_port(socket).is_none();
    if user.is_some_and(|user| user.contains(':')) || rest.rsplit_once('@').is_some_and(|(it, _)| has_password(it)) {
        return Err(coded!(row::BrokerPasswordInEndpoint));
    }
    let broker = host_and_port(socket).filter(|_| is_filter(topic) && user != Some(""));
    let broker = broker.map(|(host, port)| Broker { is_encrypted, user: user.map(str::to_owned), host, port });
    Ok(broker.map(|broker| Input::Mqtt(broker, topic.to_owned())))
}

/// A wildcard is a whole level, and `#` the last (MQTT 3.1.1, 4.7.1).
fn is_filter(topic: &str) -> bool {
    let mut levels = topic.strip_suffix("/#").unwrap_or(topic).split('/');
    topic == "#" || (!topic.is_empty() && levels.all(|level| level == "+" || !level.contains(['+', '#'])))
}

impl fmt::Display for Broker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let user = self.user.as_ref().map(|user| format!("{user}@")).unwrap_or_default();
        write!(f, "mqtt{}://{user}{}:{}", if self.is_encrypted { "s" } else { "" }, host_text(&self.host), self.port)
    }
}

impl fmt::Display for Listener {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.input {
            Input::Push => f.write_str("push://"),
            Input::Mqtt(broker, topic) => write!(f, "{broker}/{topic}"),
            Input::Serial(model, path) => write!(f, "{}://{path}", model.name()),
            Input::Tcp(model, host, port) => write!(f, "{}://{}:{port}", model.name(), host_text(host)),
        }?;
        let span = |seconds: u32| {
            let (letter, unit) = UNITS.into_iter().find(|(_, unit)| seconds.is_multiple_of(*unit))?;
            Some(format!("{}{letter}", seconds / unit))
        };
        let options = [
            ("source", self.source.clone()),
            ("zone", self.zone.clone()),
            ("decrypted", self.is_decrypted.then(|| "yes".to_owned())),
            ("authority", self.authority.clone()),
            ("certificate", self.certificate.clone()),
            ("silent_after", self.silent_after_s.and_then(span)),
        ];
        let given = options.into_iter().filter_map(|(name, value)| Some((name, value?)));
        let paths = self.paths.options().map(|(name, path)| (name, path.to_owned()));
        given
            .chain(paths)
            .enumerate()
            .try_for_each(|(nth, (name, value))| write!(f, "{}{name}={value}", if nth == 0 { '?' } else { '&' }))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const SOUND: [&str; 7] = [
        "push://?zone=UTC&payload=data.hex&encoding=hex&port=data.port&sender=device.eui&time=ts",
        "push://",
        "push://?source=town radio&zone=Europe/Berlin&decrypted=yes&silent_after=26h",
        "mqtt://[::1]:1883/application/+/device/+/event/up",
        "mqtts://app@ttn@localhost:8883/v3/app@ttn/devices/#?authority=/etc/hearth/ca.pem&certificate=/etc/hearth/me.pem",
        "im871a:///dev/ttyUSB0",
        "text://127.0.0.1:4001?silent_after=90s",
    ];

    #[test]
    fn an_endpoint_reads_back_as_it_shows_itself() {
        for text in SOUND {
            assert_eq!(text.parse::<Listener>().map(|it| it.to_string()).as_deref(), Ok(text));
        }
    }

    #[test]
    fn a_wrong_endpoint_is_refused_by_what_is_wrong_and_a_password_is_not_repeated() {
        for (text, code) in [
            ("push://x", "listener-wrong"),
            ("mqtt://localhost:1883", "listener-wrong"),
            ("mqtt://localhost:1883/a/#/b", "listener-wrong"),
            ("cul:///etc/passwd", "listener-wrong"),
            ("push://?zone=UTC&zone=UTC", "listener-option-wrong"),
            ("push://?payload=a&port=b", "listener-paths-wrong"),
            ("push://?payload=a&encoding=rot13", "listener-paths-wrong"),
            ("push://?silent_after=0s", "listener-option-wrong"),
            ("mqtt://localhost:1883/a?authority=/ca.pem", "listener-option-wrong"),
            ("mqtt://me:hunter2@localhost:1883/a", "broker-password-in-endpoint"),
            ("mqtt://me:hunter2/x@localhost:1883/a", "broker-password-in-endpoint"),
        ] {
            let refusal = text.parse::<Listener>().expect_err(text);
            assert_eq!((refusal.code.as_str(), refusal.text.contains("hunter2")), (code, false), "{text}");
        }
    }

    proptest! {
        #[test]
        fn whatever_is_accepted_is_stored_as_the_same(sound in prop::sample::select(&SOUND[..]), at in 0_usize..90, added in "[ -~]{0,3}") {
            let (front, rest) = sound.split_at(at.min(sound.len()));
            if let Ok(listener) = format!("{front}{added}{rest}").parse::<Listener>() {
                prop_assert_eq!(listener.to_string().parse::<Listener>(), Ok(listener));
            }
        }
    }
}
