//! The values in a pushed message of any protocol, and the bytes that are stored with them.
//!
//! ```text
//!   Content --> open: keys, formats --> Plain --> values: the meter's profile --> Values
//!      `--> raw --> the column raw --> content
//! ```
//!
//! The stored bytes need no mark of their kind: no wireless telegram is a JSON object or a wired frame.

use crate::decoded::Values;
use crate::dialogue::LineFault;
use crate::heard::{self, Content};
use crate::mbus::container;
use crate::profile::Catalogue;
use crate::wmbus::{Access, Framing, Key, Message, Refusal, Sender, Telegram};
use crate::{MissReason, lorawan, stored};
use metering_model::meter::Dialect;

/// Why a message gives no values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Unread {
    /// What its slot is missed as; `None`: it is forged or damaged, and says nothing about the meter.
    pub reason: Option<MissReason>,
    /// A stable word for programs.
    pub code: &'static str,
    /// What is wrong, and the remedy.
    pub detail: String,
}

impl Unread {
    /// Its slot is missed for `reason`.
    pub fn missed(reason: MissReason, detail: impl Into<String>) -> Self {
        Self { reason: Some(reason), code: reason.name(), detail: detail.into() }
    }

    fn undecodable(detail: impl Into<String>) -> Self {
        Self::missed(MissReason::Line(LineFault::Undecodable), detail)
    }
}

impl From<Refusal> for Unread {
    fn from(refusal: Refusal) -> Self {
        let detail = refusal.to_string();
        match refusal {
            Refusal::NoKey => Self::missed(MissReason::NoKey, detail),
            Refusal::WrongKey => Self::missed(MissReason::WrongKey, detail),
            Refusal::FormatUnknown(_) | Refusal::FormatMisfit(_) => Self::missed(MissReason::FormatUnknown, detail),
            Refusal::AlreadyDecrypted => Self { reason: Some(MissReason::ClearText), code: refusal.code(), detail },
            Refusal::BadMac => Self { reason: None, code: refusal.code(), detail },
            _ => Self::undecodable(detail),
        }
    }
}

impl From<lorawan::Refusal> for Unread {
    fn from(refusal: lorawan::Refusal) -> Self {
        match refusal {
            lorawan::Refusal::Oms(of_key @ (Refusal::NoKey | Refusal::WrongKey | Refusal::BadMac)) => of_key.into(),
            only @ lorawan::Refusal::OnlyFields => Self { reason: None, code: only.code(), detail: only.to_string() },
            other => Self::undecodable(other.to_string()),
        }
    }
}

/// A message that needs no key any more.
#[derive(Debug, Clone)]
pub enum Plain<'a> {
    /// An opened wireless M-Bus telegram.
    Wireless(Message),
    /// A LoRaWAN uplink with the keys of its meter. Only its profile tells whether it needs one.
    Keyed(&'a Content, Vec<Key>),
    /// Any other.
    Other(&'a Content),
}

/// The wireless telegram that `content` is, or that a wired receiver has packed into it.
pub fn wireless(content: &Content) -> Option<(&[u8], Framing)> {
    match content {
        Content::Wmbus { bytes, framing } => Some((bytes, *framing)),
        Content::Mbus(frame) => container::telegram(frame).map(|bytes| (bytes, Framing::Stripped)),
        _ => None,
    }
}

/// Whose keys may open `content`: those of the meter, and of the adapter that transmits for it.
pub fn key_owners(content: &Content) -> Vec<Sender> {
    if let Content::Lorawan { payload, .. } = content {
        return lorawan::key_owners(payload);
    }
    let telegram = wireless(content).and_then(|(bytes, framing)| Telegram::parse(bytes, framing).ok());
    let mut owners = telegram.map_or_else(Vec::new, |telegram| vec![telegram.sender(), telegram.transmitter()]);
    owners.dedup();
    owners
}

/// Decrypts and expands `content`, if it is wireless M-Bus.
pub fn open<'a>(content: &'a Content, access: &Access<'_>) -> Result<Plain<'a>, Unread> {
    if matches!(content, Content::Lorawan { .. }) && !access.keys.is_empty() {
        return Ok(Plain::Keyed(content, access.keys.to_vec()));
    }
    let Some((bytes, framing)) = wireless(content) else { return Ok(Plain::Other(content)) };
    Ok(Plain::Wireless(Telegram::parse(bytes, framing)?.open(access)?))
}

impl Plain<'_> {
    /// Its values by the profile `name`, or by the one that fits; `None` for a format frame, and for an uplink that is known to
    /// have no reading. Their raw bytes are left to the caller.
    pub fn values(&self, name: Option<&str>, catalogue: &Catalogue) -> Result<Option<Values>, Unread> {
        let unknown = |dialect| Unread::undecodable(catalogue.unknown(name.unwrap_or_default(), dialect).text);
        let wired = |dialect, raw: Vec<u8>| stored::values(dialect, &raw, name, catalogue).map_err(Unread::undecodable);
        let (content, keys) = match self {
            Self::Wireless(message) => {
                return Ok(message.values(&catalogue.mbus(name).ok_or_else(|| unknown(Dialect::Mbus))?));
            }
            Self::Keyed(content, keys) => (content, keys.as_slice()),
            Self::Other(content) => (content, [].as_slice()),
        };
        let values = match content {
            Content::Mbus(frame) => wired(Dialect::Mbus, frame.encode()),
            Content::Cjt188(frame) => wired(Dialect::Cjt188, frame.encode()),
            Content::Fields(json) => heard::values_of_fields(json).map_err(|why| Unread::undecodable(why.to_string())),
            Content::Lorawan { port, payload, fields, .. } => {
                let profile = name.and_then(|name| catalogue.lorawan(name)).ok_or_else(|| unknown(Dialect::Lorawan))?;
                let values = if profile.maps_fields() {
                    profile.decode_fields(fields.as_deref().unwrap_or("{}"))
                } else if payload.is_empty() && fields.is_some() {
                    Err(lorawan::Refusal::OnlyFields)
                } else {
                    let context = lorawan::Context { keys, models: catalogue.mbus(None) };
                    profile.decode_in(&context, *port, payload).map(|uplink| uplink.values)
                };
                match values {
                    Err(lorawan::Refusal::NoReading) => return Ok(None),
                    values => values.map_err(Unread::from),
                }
            }
            Content::Wmbus { .. } => Err(Refusal::NoKey.into()),
        };
        values.map(Some)
    }
}

/// What is stored of `content`: a wireless telegram as it was heard, but without link CRCs; of an uplink the port and the payload,
/// or port 0 and the network server's fields if the meter's profile `maps_fields`.
pub fn raw(content: &Content, maps_fields: bool) -> Vec<u8> {
    if let Some(telegram) = wireless(content).and_then(|(bytes, framing)| Telegram::parse(bytes, framing).ok()) {
        return telegram.stripped();
    }
    match content {
        Content::Wmbus { bytes, .. } => bytes.clone(),
        Content::Mbus(frame) => frame.encode(),
        Content::Cjt188(frame) => frame.encode(),
        Content::Fields(json) => json.clone().into_bytes(),
        Content::Lorawan { fields: Some(json), .. } if maps_fields => [&[0], json.as_bytes()].concat(),
        Content::Lorawan { port, payload, .. } => [&[*port], payload.as_slice()].concat(),
    }
}

/// The message that was stored as `raw` for a meter of `dialect`; `None` for the replies of a dialogue.
pub fn content(dialect: Dialect, raw: &[u8]) -> Option<Content> {
    let text = |bytes: &[u8]| String::from_utf8(bytes.to_vec()).ok();
    match (dialect, raw.split_first()?) {
        (Dialect::Lorawan, (0, json)) => {
            Some(Content::Lorawan { port: 0, counter: 0, payload: Vec::new(), fields: text(json) })
        }
        (Dialect::Lorawan, (port, payload)) => {
            Some(Content::Lorawan { port: *port, counter: 0, payload: payload.to_vec(), fields: None })
        }
        (Dialect::Mbus, _) if serde_json::from_slice::<serde_json::Map<_, _>>(raw).is_ok() => {
            text(raw).map(Content::Fields)
        }
        (Dialect::Mbus, (length, rest)) if usize::from(*length) == rest.len() && !begins_wired(raw) => {
            Some(Content::Wmbus { bytes: raw.to_vec(), framing: Framing::Stripped })
        }
        _ => None,
    }
}

const fn begins_wired(raw: &[u8]) -> bool {
    matches!(raw, [0x68, length, again, 0x68, ..] if *length == *again)
}

/// The values in what was stored with a reading, polled or pushed; or why there are none.
pub fn of_stored(
    dialect: Dialect,
    raw: &[u8],
    name: Option<&str>,
    catalogue: &Catalogue,
    access: &Access<'_>,
) -> Result<Values, String> {
    let Some(content) = content(dialect, raw) else { return stored::values(dialect, raw, name, catalogue) };
    let values = open(&content, access).and_then(|plain| plain.values(name, catalogue)).map_err(|why| why.detail)?;
    let mut values = values.ok_or("a format frame has no values")?;
    values.decoded.reading.raw = raw.to_vec();
    Ok(values)
}
