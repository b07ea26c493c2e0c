//! What people write in one field: names, labels, endpoints, speeds, schedules .. Each function checks one kind; its error
//! names the value and the remedy, and follows the field's name in a sentence.
//!
//! Characters that cannot be seen are refused everywhere: two names that look the same on a screen are the same.

use std::collections::HashMap;

use base::timetable::Zone;
use message_codes::coded;
use message_codes::{Message, escaped};
use plant_state::channel_text::{host_and_port, host_text, serial_device};
use plant_state::listener::Listener;
use plant_state::membership::Labels;
use plant_state::plant::Selector;
use plant_state::plant::schedule::Schedule;
use plant_state::registry::{Endpoint, Parity, StopBits};

const NAME_CHARACTERS_MAX: usize = 128;
const LABELS_MAX: usize = 32;
const UNIT_CHARACTERS_MAX: usize = 64;
const IDENTITY_CHARACTERS_MAX: usize = 64;
const SELECTOR_CHARACTERS_MAX: usize = 2_048;
const SCHEDULE_CHARACTERS_MAX: usize = 1_024;
/// The line speeds of the standards, bit/s.
const BAUDS: [u32; 10] = [300, 600, 1200, 2400, 4800, 9600, 19_200, 38_400, 57_600, 115_200];
/// The speed that EN 13757-2 and CJ/T 188 begin with.
const DEFAULT_BAUD: u32 = 2400;

/// Why a text is no name. Each kind of name has its own codes for these.
enum NameFault {
    Empty,
    TooLong {
        begin: String,
        characters: usize,
    },
    /// With escapes for what cannot be seen.
    Unprintable(String),
    Spaces(String),
}

/// 1 to 128 printable characters of any script, without white space at either end.
fn checked_name(text: String) -> Result<String, NameFault> {
    let characters = text.chars().count();
    if characters == 0 {
        return Err(NameFault::Empty);
    }
    if characters > NAME_CHARACTERS_MAX {
        return Err(NameFault::TooLong { begin: text.chars().take(16).collect(), characters });
    }
    if text.chars().any(|c| c.is_control() || is_invisible(c)) {
        return Err(NameFault::Unprintable(escaped(&text)));
    }
    if text.trim() != text {
        return Err(NameFault::Spaces(text));
    }
    Ok(text)
}

pub fn name(text: String) -> Result<String, Message> {
    let most = NAME_CHARACTERS_MAX;
    checked_name(text).map_err(|fault| match fault {
        NameFault::Empty => coded!(row::Empty { most }),
        NameFault::TooLong { begin, characters } => coded!(row::TextTooLong { begin, characters, most }),
        NameFault::Unprintable(text) => coded!(row::TextUnprintable { text }),
        NameFault::Spaces(text) => coded!(row::TextSpaces { text }),
    })
}

fn label_name(text: String) -> Result<String, Message> {
    let most = NAME_CHARACTERS_MAX;
    checked_name(text).map_err(|fault| match fault {
        NameFault::Empty => coded!(row::LabelNameEmpty { most }),
        NameFault::TooLong { begin, characters } => coded!(row::LabelNameTooLong { begin, characters, most }),
        NameFault::Unprintable(text) => coded!(row::LabelNameUnprintable { text }),
        NameFault::Spaces(text) => coded!(row::LabelNameSpaces { text }),
    })
}

fn label_value(label: &str, text: String) -> Result<String, Message> {
    let most = NAME_CHARACTERS_MAX;
    checked_name(text).map_err(|fault| match fault {
        NameFault::Empty => coded!(row::LabelEmpty { label, most }),
        NameFault::TooLong { begin, characters } => coded!(row::LabelTooLong { label, begin, characters, most }),
        NameFault::Unprintable(text) => coded!(row::LabelUnprintable { label, text }),
        NameFault::Spaces(text) => coded!(row::LabelSpaces { label, text }),
    })
}

/// Direction marks, joiners and byte order marks: they show nothing and make equal-looking names differ.
const fn is_invisible(c: char) -> bool {
    matches!(c, '\u{200B}'..='\u{200F}' | '\u{2028}'..='\u{202E}' | '\u{2060}'..='\u{206F}' | '\u{FEFF}')
}

/// Empty, or written like a name.
pub fn idempotency_key(key: String) -> Result<String, Message> {
    if key.is_empty() {
        return Ok(key);
    }
    name(key).map_err(|fault| Message { text: format!("key {fault}"), ..fault })
}

/// `tcp://HOST:PORT` and the same with `rfc2217`, `udp` or `modbus-tcp`; `serial:///dev/NAME` or `dialin://UNIT`; or a [`Listener`]
pub fn endpoint(text: &str) -> Result<Endpoint, Message> {
    let endpoint = match text.split_once("://") {
        Some(("tcp", rest)) => host_and_port(rest).map(|(host, port)| Endpoint::Tcp { host, port }),
        Some(("modbus-tcp", rest)) => host_and_port(rest).map(|(host, port)| Endpoint::ModbusTcp { host, port }),
        Some(("rfc2217", rest)) => host_and_port(rest).map(|(host, port)| Endpoint::Rfc2217 { host, port }),
        Some(("udp", rest)) => host_and_port(rest).map(|(host, port)| Endpoint::Udp { host, port }),
        Some(("serial", rest)) => serial_device(rest).map(|path| Endpoint::Serial { path }),
        Some(("dialin", rest)) => dial_in_unit(rest),
        Some((scheme, _)) if Listener::has_scheme(scheme) => Some(listener(text)?),
        _ => None,
    };
    endpoint.ok_or_else(|| coded!(row::EndpointWrong { text }))
}

fn listener(text: &str) -> Result<Endpoint, Message> {
    let listener: Listener = text.parse()?;
    listener.zone.as_deref().map(Zone::named).transpose().map_err(|unknown| unknown.message())?;
    Ok(Endpoint::Listener(Box::new(listener)))
}

/// The id that the unit registers with. Units write it in capital or small letters: it is kept in capitals.
fn dial_in_unit(id: &str) -> Option<Endpoint> {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.' | ':');
    let is_valid = (1..=UNIT_CHARACTERS_MAX).contains(&id.len()) && id.chars().all(is_allowed);
    is_valid.then(|| Endpoint::DialIn { unit: id.to_ascii_uppercase() })
}

/// Written so that [`endpoint`] reads it back.
pub fn endpoint_text(endpoint: &Endpoint) -> String {
    let text = endpoint.to_string();
    match endpoint.host() {
        Some(host) => text.replacen(&format!("//{host}"), &format!("//{}", host_text(host)), 1),
        None => text,
    }
}

/// Bit/s; 0 is the default.
pub fn baud(asked: u32) -> Result<u32, Message> {
    match asked {
        0 => Ok(DEFAULT_BAUD),
        _ if BAUDS.contains(&asked) => Ok(asked),
        _ => Err(coded!(row::BaudUnusual { baud: asked, bauds: BAUDS.map(|baud| baud.to_string()).join(", ") })),
    }
}

/// none, even or odd; empty is the default.
pub fn parity(word: &str) -> Result<Parity, Message> {
    match word {
        "" | "even" => Ok(Parity::Even),
        "none" => Ok(Parity::None),
        "odd" => Ok(Parity::Odd),
        _ => Err(coded!(row::ParityWrong { text: word })),
    }
}

/// 1 or 2; 0 is the default.
pub fn stop_bits(bits: u32) -> Result<StopBits, Message> {
    match bits {
        0 | 1 => Ok(StopBits::One),
        2 => Ok(StopBits::Two),
        _ => Err(coded!(row::StopBitsWrong { bits })),
    }
}

/// Labels that a node has to carry to hold a line.
pub fn required_labels(pairs: impl IntoIterator<Item = (String, String)>) -> Result<Labels, Message> {
    let labels = pairs.into_iter().map(|(key, value)| {
        let key = label_name(key)?;
        let value = label_value(&key, value)?;
        Ok((key, value))
    });
    let labels: Labels = labels.collect::<Result<_, Message>>()?;
    if labels.len() > LABELS_MAX {
        return Err(coded!(row::LabelsTooMany { labels: labels.len(), most: LABELS_MAX }));
    }
    Ok(labels)
}

/// Labels of a line or a meter, which a selector can name. Those without a value are left out.
pub fn labels(pairs: HashMap<String, String>) -> Result<Labels, Message> {
    let given = pairs.into_iter().filter(|(_, value)| !value.is_empty());
    let labels = given.map(selectable_label).collect::<Result<Labels, Message>>()?;
    if labels.len() > LABELS_MAX {
        return Err(coded!(row::LabelsTooMany { labels: labels.len(), most: LABELS_MAX }));
    }
    Ok(labels)
}

fn selectable_label((key, value): (String, String)) -> Result<(String, String), Message> {
    let key = label_name(key)?;
    if Selector::METER_FIELDS.contains(&key.as_str()) {
        return Err(coded!(row::LabelNameTaken { label: key, field: key }));
    }
    if key.contains(['=', ',', ';']) {
        return Err(coded!(row::LabelNameSigns { label: key }));
    }
    let value = label_value(&key, value)?;
    if value.contains([',', ';']) || value.ends_with('*') {
        return Err(coded!(row::LabelSigns { label: key, text: value }));
    }
    analysis::labels::check(&key, &value)?;
    Ok((key, value))
}

/// What a meter has to say it is; `None` where the field is empty. It is kept in capitals.
pub fn identity(text: &str) -> Result<Option<String>, Message> {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || c == '-';
    if text.len() > IDENTITY_CHARACTERS_MAX || !text.chars().all(is_allowed) {
        return Err(coded!(row::IdentityWrong { text, most: IDENTITY_CHARACTERS_MAX }));
    }
    Ok(Some(text.to_ascii_uppercase()).filter(|text| !text.is_empty()))
}

/// Which meters; `None` where the field is empty.
pub fn selector(text: &str) -> Result<Option<Selector>, Message> {
    if text.is_empty() {
        return Ok(None);
    }
    if text.chars().count() > SELECTOR_CHARACTERS_MAX {
        return Err(coded!(error::SelectorTooLong { most: SELECTOR_CHARACTERS_MAX }));
    }
    text.parse().map(Some)
}

/// When meters are read, in words.
pub fn schedule(words: &str) -> Result<Schedule, Message> {
    let count = words.chars().count();
    if count > SCHEDULE_CHARACTERS_MAX {
        return Err(coded!(row::ScheduleTooLong { characters: count, most: SCHEDULE_CHARACTERS_MAX }));
    }
    words.parse()
}

#[cfg(test)]
mod tests {
    use super::super::faults::tests::is_refused;
    use super::*;

    #[test]
    fn a_name_may_be_of_any_script_but_has_no_invisible_characters() {
        for good in ["line 1", "热表-3号楼", "a", &"x".repeat(128)] {
            assert_eq!(name(good.to_owned()).as_deref(), Ok(good));
        }
        for bad in ["", " a", "a ", "a\tb", "a\n", "a\u{200b}", "a\u{202e}b", &"x".repeat(129)] {
            assert!(is_refused(name(bad.to_owned())), "{bad:?} was accepted");
        }
    }

    #[test]
    fn an_error_names_the_value_and_the_remedy() {
        assert!(baud(2401).is_err_and(|f| f.contains("2401") && f.contains("2400")));
        assert!(parity("mark").is_err_and(|f| f.contains("mark") && f.contains("none, even or odd")));
        assert!(endpoint("ssh://h:1").is_err_and(|f| f.contains("ssh://h:1") && f.contains("tcp://HOST:PORT")));
    }

    #[test]
    fn an_endpoint_is_a_host_with_a_port_a_device_or_a_unit() {
        let good = [
            "tcp://gw-1.example:4001",
            "tcp://10.0.0.7:1",
            "tcp://[fe80::1]:4001",
            "serial:///dev/ttyS0",
            "rfc2217://gw:2217",
            "rfc2217://[::1]:2217",
            "udp://gw:4001",
            "udp://[::1]:4001",
            "modbus-tcp://plc:502",
            "modbus-tcp://[fe80::1]:502",
            "dialin://00012345",
            "dialin://AA01-7.B:C_D",
        ];
        for good in good {
            assert_eq!(endpoint(good).map(|e| endpoint_text(&e)).as_deref(), Ok(good));
        }
        let bad = [
            "tcp://:4001",
            "tcp://gw",
            "tcp://gw:0",
            "tcp://gw:65536",
            "tcp://g w:1",
            "tcp://a:b:1",
            "serial://ttyS0",
            "serial:///dev/",
            "serial:///dev/../etc/passwd",
            "serial:///etc/passwd",
            "gw:4001",
            "modbus-tcp://gw",
            "rfc2217://gw",
            "udp://gw:0",
            "dialin://",
            "dialin://a b",
            "dialin://热",
            "dialin:///x",
            "",
        ];
        for bad in bad {
            assert!(is_refused(endpoint(bad)), "{bad} was accepted");
        }
    }

    #[test]
    fn the_id_of_a_dial_in_unit_is_kept_in_capitals() {
        assert_eq!(endpoint("dialin://aa01Ff"), Ok(Endpoint::DialIn { unit: "AA01FF".to_owned() }));
    }

    #[test]
    fn defaults_are_those_of_the_standards() {
        assert_eq!(baud(0), Ok(2400));
        assert_eq!(parity(""), Ok(Parity::Even));
    }

    #[test]
    fn a_required_label_without_a_value_is_refused() {
        assert!(is_refused(required_labels([("site".to_owned(), String::new())])));
        assert!(required_labels([("site".to_owned(), "north".to_owned())]).is_ok());
    }

    fn pairs(pairs: &[(&str, &str)]) -> HashMap<String, String> {
        pairs.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
    }

    #[test]
    fn a_label_that_a_selector_could_not_name_is_refused() {
        assert!(labels(pairs(&[("station", "S1"), ("building", "3号楼"), ("unit", "")])).is_ok_and(|l| l.len() == 2));
        for (key, value) in [("name", "x"), ("dialect", "x"), ("a=b", "x"), ("a", "x,y"), ("a", "x;y"), ("a", "x*")] {
            assert!(is_refused(labels(pairs(&[(key, value)]))), "{key}={value} was accepted");
        }
        let long = "x".repeat(129);
        assert!(labels(pairs(&[("building", &long)])).is_err_and(|f| f.contains("building") && f.contains("128")));
    }

    #[test]
    fn every_accepted_label_can_be_selected() {
        let accepted = labels(pairs(&[("station", "S 1"), ("pump house", "a*b=c")])).expect("valid labels");
        for (key, value) in accepted {
            let text = format!("{key}={value}");
            assert_eq!(selector(&text).map(|s| s.map(|s| s.to_string())), Ok(Some(text)));
        }
    }

    #[test]
    fn an_identity_is_kept_in_capitals_and_an_empty_one_is_none() {
        assert_eq!(identity("12345678-2d2c"), Ok(Some("12345678-2D2C".to_owned())));
        assert_eq!(identity(""), Ok(None));
        assert!(is_refused(identity("1 2")) && is_refused(identity(&"1".repeat(65))));
    }
}
