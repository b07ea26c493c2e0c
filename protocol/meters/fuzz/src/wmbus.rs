//! Any bytes as a wireless M-Bus telegram.

use meter_protocols::mbus::compact::{Format, Formats};
use meter_protocols::profile::Catalogue;
use meter_protocols::wmbus::{Access, Framing, Key, Protection, Security, Telegram};

/// The key of the corpus.
const KEYS: [Key; 1] = [Key::aes(*b"an invented key.")];
/// The format of its compact frames.
const FORMAT: [u8; 10] = [0x04, 0x06, 0x04, 0x13, 0x42, 0x6C, 0x44, 0x06, 0x02, 0x59];

/// The bytes are tried as they are, and with a length byte that fits: few changed inputs would get past it otherwise.
pub fn wmbus(bytes: &[u8]) {
    open(bytes, Framing::detect(bytes));
    if let Some((given, rest)) = bytes.split_first()
        && let Some(length) = u8::try_from(rest.len()).ok().filter(|length| length != given)
    {
        open(&[&[length], rest].concat(), Framing::Stripped);
    }
}

fn open(bytes: &[u8], framing: Framing) {
    let Ok(telegram) = Telegram::parse(bytes, framing) else { return };
    let mut formats = Formats::new();
    formats.insert(Format::from_bytes(FORMAT.to_vec()));
    let Ok(message) = telegram.open(&Access { keys: &KEYS, formats: &formats, trusts_receiver: true }) else { return };
    assert_eq!(message.protection == Protection::Clear, telegram.security() == Security::None);
    assert_eq!(message.protection.is_keyed(), message.key.is_some());
    assert!(message.protection != Protection::Authenticated || message.counter.is_some());
    let values = message.values(&Catalogue::builtin().mbus(None).expect("the built-in profiles"));
    assert_eq!(values.is_some(), message.records().is_some(), "records that cannot be read");
    assert_eq!(message.format().is_some() || values.is_some(), message.has_data(), "data are values or a format");
}
