//! OMS over LoRaWAN (OMS TR06, EN 13757-8): the layers of wireless M-Bus above its link.
//!
//! ```text
//!   port: the control field of the adaptation layer     payload: AFL? | transport header | records
//!   or, at some makers                                  payload: a whole telegram without CRCs
//! ```
//!
//! The port tells only how the meter can be reached and whether it expects an answer, so it does not change the values.

use std::borrow::Cow;

use super::Refusal;
use super::records::Records;
use crate::mbus::compact::Formats;
use crate::mbus::frame::ci;
use crate::mbus::header::manufacturer_letters;
use crate::wmbus::{self, Access, Framing, Key, Security, Sender, Telegram};

/// The control information that may come first: full frames, the extended link layer, and the AFL.
const FIRST_LAYERS: [u8; 6] = [ci::LONG_HEADER, ci::SHORT_HEADER, ci::NO_HEADER, 0x8C, 0x8D, 0x90];
/// C and the address of a link header that names nobody.
const ANONYMOUS_LINK: [u8; 9] = [0x44, 0, 0, 0, 0, 0, 0, 0, 0];

/// The records in `payload`, decrypted with one of `keys` if need be.
pub(super) fn records(payload: &[u8], keys: &[Key]) -> Result<Records, Refusal> {
    let frame = frame(payload)?;
    let telegram = Telegram::parse(&frame, Framing::Stripped).map_err(|refusal| match refusal {
        wmbus::Refusal::Truncated => Refusal::Truncated(0),
        other => other.into(),
    })?;
    let is_named = is_named(&telegram.sender());
    let needs_address = !matches!(telegram.security(), Security::None | Security::Other(_));
    if needs_address && !is_named {
        return Err(Refusal::NoAddress);
    }
    let message = telegram.open(&Access { keys, formats: &Formats::new(), trusts_receiver: false })?;
    let data = message.records().ok_or(Refusal::NoReading)?.to_vec();
    let meter = message.payload().and_then(|payload| payload.header).filter(|_| is_named);
    Ok(Records { meter, status: message.status, data })
}

/// Whose keys may decrypt `payload`, if it is one of OMS and encrypted: the meter's, and those of its adapter.
pub fn key_owners(payload: &[u8]) -> Vec<Sender> {
    let Ok(frame) = frame(payload) else { return Vec::new() };
    let Ok(telegram) = Telegram::parse(&frame, Framing::Stripped) else { return Vec::new() };
    let mut owners = vec![telegram.sender(), telegram.transmitter()];
    owners.dedup();
    owners.retain(|owner| is_named(owner) && telegram.security() != Security::None);
    owners
}

const fn is_named(sender: &Sender) -> bool {
    sender.manufacturer != 0
}

/// `payload` as a wireless telegram without CRCs.
fn frame(payload: &[u8]) -> Result<Cow<'_, [u8]>, Refusal> {
    if is_whole_telegram(payload) {
        return Ok(Cow::Borrowed(payload));
    }
    let first = *payload.first().ok_or(Refusal::Size(0))?;
    if !FIRST_LAYERS.contains(&first) {
        return Err(Refusal::Kind(0, first));
    }
    let length = u8::try_from(ANONYMOUS_LINK.len() + payload.len()).map_err(|_| Refusal::Size(payload.len()))?;
    Ok(Cow::Owned([&[length], ANONYMOUS_LINK.as_slice(), payload].concat()))
}

/// A length can equal a control information, so more of the link header must fit.
fn is_whole_telegram(payload: &[u8]) -> bool {
    let &[length, control, m0, m1, _, _, _, _, _, _, next, ..] = payload else { return false };
    let is_from_meter = matches!(control, 0x44 | 0x46 | 0x08 | 0x18 | 0x28 | 0x38);
    let has_maker = || manufacturer_letters(u16::from_le_bytes([m0, m1])).bytes().all(|sign| sign.is_ascii_uppercase());
    usize::from(length) + 1 == payload.len() && is_from_meter && FIRST_LAYERS.contains(&next) && has_maker()
}
