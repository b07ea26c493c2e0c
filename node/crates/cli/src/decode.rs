//! `hearth decode`: what telegrams say, without a cluster.
//!
//! ```text
//!   hex digits, one or more telegrams a line --> frames --> one JSON object, or one table, each
//! ```
//!
//! Text around the digits, and bytes that belong to no telegram, are skipped. Numbers are exact decimals. A telegram with a fault does not hide those on other lines, and makes the exit code 1. What a line
//! tells of a format, the compact frames on later lines are read by.

pub(super) mod brief;
mod capture;
mod stored;

use std::path::PathBuf;

use base::profiles;
use client::failure::Failure;
use client::output::{Format, Out};
use meter_protocols::cjt188::layout;
use meter_protocols::cjt188::payload::Rules;
use meter_protocols::detect;
use meter_protocols::en61107::message as en61107;
use meter_protocols::heard::{self, Paths, Source};
use meter_protocols::mbus::compact::Formats;
use meter_protocols::profile::Catalogue;
use meter_protocols::telegram::hex::digits;
use meter_protocols::telegram::json::Json;
use meter_protocols::telegram::{Fault, Told, explain, front, hex, next_telegram, pushed, reply, rules};
use meter_protocols::wmbus::{self, Key};
use metering_model::meter::Dialect;

use self::stored::StoredPreview;
use super::profile::named;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Telegrams in hexadecimal digits, one or more on each line; text around them is skipped. Or messages of receivers and network servers, or the text of an EN 61107 readout; - reads them from stdin
    #[arg(required_unless_present = "file", conflicts_with = "file")]
    hex: Vec<String>,
    /// File with telegrams, for example a capture
    #[arg(long)]
    file: Option<PathBuf>,
    /// Protocol of the telegrams
    #[arg(long, value_enum, default_value_t = Protocol::Auto)]
    protocol: Protocol,
    /// File with the keys of wireless M-Bus or OMS meters, in hexadecimal digits, one in each line; each is tried
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    /// A key that is no secret, such as a published example; other users of this machine can see an argument
    #[arg(long = "key", value_name = "HEX")]
    keys: Vec<Key>,
    /// Port (FPort) of a LoRaWAN payload
    #[arg(long, value_name = "N")]
    port: Option<u8>,
    /// Where the parts of other JSON stand, as in a source's options: payload=data&port=fport&sender=eui
    #[arg(long, value_name = "OPTIONS")]
    paths: Option<Paths>,
    /// Layout of CJ/T 188 data, if it cannot be detected
    #[arg(long, value_enum)]
    layout: Option<Layout>,
    /// Decode with this profile instead of the detected one; required for Modbus and LoRaWAN
    #[arg(long, value_name = "NAME")]
    profile: Option<String>,
    /// Directory of custom profiles
    #[arg(long, value_name = "DIR")]
    profiles: Option<PathBuf>,
    /// Also show what each byte means
    #[arg(long)]
    explain: bool,
}

/// Which frames are looked for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Protocol {
    /// Detected from the telegram
    Auto,
    /// Wired M-Bus, EN 13757.
    Mbus,
    /// CJ/T 188.
    Cjt188,
    /// Modbus RTU.
    Modbus,
    /// Wireless M-Bus, one telegram for each argument or line; never detected.
    Wmbus,
    /// The payload of a LoRaWAN uplink, one for each argument or line; needs --profile and --port.
    Lorawan,
    /// The Kamstrup Meter Protocol.
    #[value(alias = "kamstrup")]
    Kmp,
    /// EN 61107 (IEC 62056-21), in hexadecimal digits or as text.
    #[value(aliases = ["iec62056-21", "iec61107", "iec1107", "ultraheat"])]
    En61107,
}

impl Protocol {
    const fn is_radio(self) -> bool {
        matches!(self, Self::Wmbus | Self::Lorawan)
    }

    const fn dialect(self) -> Option<Dialect> {
        match self {
            Self::Auto | Self::Wmbus | Self::Lorawan => None,
            Self::Mbus => Some(Dialect::Mbus),
            Self::Cjt188 => Some(Dialect::Cjt188),
            Self::Modbus => Some(Dialect::Modbus),
            Self::Kmp => Some(Dialect::Kmp),
            Self::En61107 => Some(Dialect::En61107),
        }
    }
}

/// A layout of CJ/T 188 data that can be named.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Layout {
    /// The standard's.
    A,
    /// The unit before the value.
    B,
    /// The most significant byte first.
    C,
    /// B with 33h added to every byte.
    E,
}

impl Layout {
    pub(super) const fn named(self) -> layout::Layout {
        match self {
            Self::A => layout::Layout::A,
            Self::B => layout::Layout::B,
            Self::C => layout::Layout::C,
            Self::E => layout::Layout::E,
        }
    }
}

pub fn run(args: &Args, format: Format) -> Result<(), Failure> {
    format.refuse_csv("a decoded telegram")?;
    if format == Format::Yaml {
        return Err(Failure::Usage("a decoded telegram cannot be written as YAML: use -o json".to_owned()));
    }
    let catalogue = profiles::load(args.profiles.as_deref()).map_err(|error| Failure::Refused(error.to_string()))?;
    let name = args.profile.as_deref();
    let is_lorawan = args.protocol.dialect().is_none() && name.is_some_and(|name| catalogue.lorawan(name).is_some());
    let protocol = if is_lorawan && args.protocol == Protocol::Auto { Protocol::Lorawan } else { args.protocol };
    let profile = name.filter(|_| !is_lorawan).map(|name| named(&catalogue, name)).transpose()?;
    if let (Some(name), Some(dialect)) = (name, protocol.dialect().filter(|dialect| dialect.is_optical())) {
        return Err(Failure::Usage(catalogue.unknown(name, dialect).text));
    }
    let text = input(args, protocol)?;
    let readout = en61107::of_text(&text).filter(|_| matches!(protocol, Protocol::Auto | Protocol::En61107));
    let protocol = if readout.is_some() { Protocol::En61107 } else { protocol };
    let text = readout.map_or(text, |bytes| hex(&bytes));
    let paths = args.paths.as_ref();
    let mut lines = heard::split_by(&text, paths);
    if lines.is_empty() {
        lines.push("");
    }
    check_options(args, protocol, lines.iter().any(|line| Source::by(line, paths).is_some()))?;
    let keys = keys(args)?;
    let mut reader = pushed::Reader::new(&catalogue, name, &keys);
    let by_profile = profile.map(rules).unwrap_or_default();
    let mut decoder = Decoder {
        dialect: protocol.dialect().or(profile.map(|profile| profile.about.dialect)),
        rules: Rules { layout: args.layout.map(Layout::named).or(by_profile.layout), ..by_profile },
        formats: Formats::new(),
        stored: StoredPreview::new(&catalogue, args.profile.as_deref(), args.layout.map(Layout::named)),
    };
    let mut is_sound = true;
    for line in lines {
        let bytes = || digits(line.trim().trim_start_matches("0x"));
        is_sound &= match (Source::by(line, paths), protocol) {
            (Some(source), _) => {
                let mut outcomes = reader.telegrams(source, line, paths).into_iter();
                outcomes.try_fold(true, |were_sound, outcome| {
                    tell_pushed(outcome, &catalogue, format).map(|is| is && were_sound)
                })?
            }
            (None, Protocol::Wmbus) => {
                tell_pushed(bytes().and_then(|bytes| reader.wmbus(&bytes, None)), &catalogue, format)?
            }
            (None, Protocol::Lorawan) => {
                let no_port = || Failure::Usage("a LoRaWAN payload is read by its port: add --port".to_owned());
                let port = args.port.ok_or_else(no_port)?;
                tell_pushed(bytes().and_then(|bytes| reader.lorawan(port, None, &bytes)), &catalogue, format)?
            }
            (None, _) => tell_line(line, args, format, &mut decoder)?,
        };
    }
    if is_sound { Ok(()) } else { Err(Failure::Reported) }
}

/// How frames are read, and what earlier ones have told.
struct Decoder<'a> {
    dialect: Option<Dialect>,
    rules: Rules<'a>,
    formats: Formats,
    stored: StoredPreview<'a>,
}

fn input(args: &Args, protocol: Protocol) -> Result<String, Failure> {
    match (&args.file, args.hex.as_slice()) {
        (Some(path), _) => {
            let read = base::encoding::read_file(path);
            read.map_err(|error| Failure::Refused(format!("{}: {error}", path.display())))
        }
        (None, [only]) if only == "-" => {
            base::encoding::read(std::io::stdin()).map_err(|error| Failure::Refused(format!("stdin: {error}")))
        }
        // A wireless telegram has no start byte to find the next one by.
        (None, words) if protocol.is_radio() && words.iter().any(|word| word.len() > 2) => Ok(words.join("\n")),
        (None, words) if words.iter().any(|word| Source::by(word, args.paths.as_ref()).is_some()) => {
            Ok(words.join("\n"))
        }
        (None, words) => Ok(words.join(" ")),
    }
}

/// Tells the telegrams of a line; whether all were sound.
fn tell_line(line: &str, args: &Args, format: Format, decoder: &mut Decoder<'_>) -> Result<bool, Failure> {
    let (dialect, rules) = (decoder.dialect, decoder.rules);
    let bytes = match bytes_of(line, dialect) {
        Ok(bytes) => bytes,
        Err(fault) => return tell(Err(fault), None, format).map(|()| false),
    };
    let (mut at, mut is_sound) = (0, true);
    while let Some(rest) = bytes.get(at..).filter(|rest| !rest.is_empty()) {
        let (told, length) = match front(rest, dialect) {
            Ok((frame, length)) => {
                let mut told = reply(&frame, rules, &mut decoder.formats);
                told.iter_mut().for_each(|told| decoder.stored.add(&frame, told));
                (told.map_err(|fault| with_remedy(fault).behind(detect::preamble(rest))), length)
            }
            Err(fault) => {
                let next = next_telegram(rest, dialect);
                let length = next.unwrap_or(rest.len());
                if fault.code == "no-frame" && (next.is_some() || at > 0) {
                    let noise = capture::shown(rest.get(..length).unwrap_or_default());
                    eprintln!("hearth: {length} bytes at {at} belong to no telegram: {noise}");
                    at += length;
                    continue;
                }
                (Err(with_hint(fault, rest)), length)
            }
        };
        is_sound &= told.is_ok();
        let parts = args.explain.then(|| explain::parts(rest.get(..length).unwrap_or_default(), dialect, rules, at));
        tell(told.map_err(|fault| fault.behind(at)), parts, format)?;
        at += length;
    }
    Ok(is_sound)
}

/// Tells what a device has sent unasked; whether it was sound.
fn tell_pushed(outcome: pushed::Outcome, catalogue: &Catalogue, format: Format) -> Result<bool, Failure> {
    let is_sound = outcome.is_ok();
    let told = outcome.map(|(mut told, values)| {
        values.into_iter().for_each(|values| stored::show(values, catalogue, &mut told));
        told
    });
    tell(told, None, format).map(|()| is_sound)
}

/// Returns the keys of the arguments and of the key file. An error does not repeat a line of that file.
fn keys(args: &Args) -> Result<Vec<Key>, Failure> {
    let mut keys = args.keys.clone();
    let Some(file) = &args.key_file else { return Ok(keys) };
    let text = client::secret::read("the keys", "--key-file", Some(file), "")?;
    for (number, line) in (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty()) {
        let wrong = |error| Failure::Usage(format!("{}, line {number}: {error}", file.display()));
        keys.push(line.trim().parse().map_err(wrong)?);
    }
    Ok(keys)
}

/// Refuses options that the telegrams have no use for.
fn check_options(args: &Args, protocol: Protocol, has_messages: bool) -> Result<(), Failure> {
    let has_keys = !args.keys.is_empty() || args.key_file.is_some();
    let text = if args.explain && (has_messages || protocol.is_radio()) {
        "only wired telegrams in hex digits can be explained: leave out --explain"
    } else if has_keys && !protocol.is_radio() && !has_messages {
        "only radio telegrams are decrypted: add --protocol wmbus, or lorawan"
    } else if args.layout.is_some() && has_messages {
        "only telegrams in hex digits take --layout: for a message, give a --profile that names the layout"
    } else if args.port.is_some() && (protocol != Protocol::Lorawan || has_messages) {
        "only a LoRaWAN payload in hex digits takes a port: leave out --port, or add --protocol lorawan"
    } else {
        return Ok(());
    };
    Err(Failure::Usage(text.to_owned()))
}

/// The same, with how to name here what the telegram does not tell.
fn with_remedy(mut fault: Fault) -> Fault {
    if fault.code == "ambiguous" {
        fault.message.push_str("; here --layout names it");
    }
    fault
}

/// A wireless telegram has no mark of its own, so it is not taken for one unasked.
fn with_hint(mut fault: Fault, bytes: &[u8]) -> Fault {
    if wmbus::Telegram::parse(bytes, wmbus::Framing::detect(bytes)).is_ok() {
        fault.message.push_str("; if it is wireless M-Bus, add --protocol wmbus");
    }
    fault
}

/// The bytes of a line of digits, or of a line of text with a telegram in it.
fn bytes_of(line: &str, dialect: Option<Dialect>) -> Result<Vec<u8>, Fault> {
    digits(line).or_else(|fault| {
        let bytes = capture::bytes_in_text(line);
        let has_telegram = front(&bytes, dialect).is_ok() || next_telegram(&bytes, dialect).is_some();
        if has_telegram { Ok(bytes) } else { Err(fault) }
    })
}

fn tell(told: Result<Told, Fault>, parts: Option<Vec<explain::Part>>, format: Format) -> Result<(), Failure> {
    if format == Format::Json {
        let mut fields = told.map_or_else(|fault| vec![("error", fault.json())], |(fields, _)| fields);
        fields.extend(parts.map(|parts| ("explain", Json::list(parts.iter().map(explain::Part::json)))));
        return line_out(Json::Object(fields).to_string());
    }
    if let Some(parts) = parts {
        line_out(parts.iter().map(explain::Part::row).collect::<Vec<_>>().join("\n"))?;
    }
    match told {
        Ok((_, text)) => line_out(text),
        Err(fault) => {
            eprintln!("hearth: {}: {fault}", fault.code);
            Ok(())
        }
    }
}

/// Text goes out as it is: a JSON number of [`Json`] has digits that no float holds.
fn line_out(text: String) -> Result<(), Failure> {
    Out::new(Format::Table).item(|| serde_json::Value::Null, || text)
}
