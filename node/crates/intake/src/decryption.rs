//! Decrypts a message with the keys of its sender, and reads it for the meter that it is from.

use meter_protocols::decoded::Values;
use meter_protocols::heard::Content;
use meter_protocols::mbus::compact::Formats;
use meter_protocols::pushed::{self, Plain, Unread};
use meter_protocols::wmbus::{Access, MessageCounter, Protection, Sender};
use metering_model::meter::{Address, LineId};
use plant_state::UnixMillis;
use plant_state::radio::Radio;

use crate::reading::Reader;

/// What the messages of a source are decrypted with.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Decryptor<'a> {
    pub(crate) radio: &'a Radio,
    pub(crate) source: LineId,
    pub(crate) formats: &'a Formats,
    pub(crate) trusts_receiver: bool,
}

#[derive(Debug)]
pub(crate) struct Decrypted<'a> {
    pub(crate) plain: Result<Plain<'a>, Unread>,
    /// Whether there is a key for its sender, or was one before a restore.
    has_key: bool,
    /// Of a telegram whose MAC fits.
    pub(crate) counter: Option<MessageCounter>,
}

impl Decryptor<'_> {
    pub(crate) fn decrypt<'a>(&self, content: &'a Content) -> Decrypted<'a> {
        let stored = self.radio.keys_for(self.source, content);
        let keys: Vec<_> = stored.iter().map(|stored| stored.key).collect();
        let plain = pushed::open(
            content,
            &Access { keys: &keys, formats: self.formats, trusts_receiver: self.trusts_receiver },
        );
        let (mut has_key, mut counter) = (!keys.is_empty(), None);
        if let Ok(Plain::Wireless(message)) = &plain {
            let protects = |owner: &Sender| self.radio.protects(self.source, owner.id, owner.manufacturer);
            let has_lost_key = || !self.radio.lost_keys.is_empty() && pushed::key_owners(content).iter().any(protects);
            has_key = has_key || protects(&message.sender) || has_lost_key();
            let key =
                message.key.and_then(|nth| stored.get(nth)).filter(|_| message.protection == Protection::Authenticated);
            counter = key.zip(message.counter).map(|(key, value)| MessageCounter { key: key.number, value });
        }
        Decrypted { plain, has_key, counter }
    }
}

impl Decrypted<'_> {
    /// The meter behind an adapter, which an encrypted link layer hides until it is decrypted.
    pub(crate) fn inner_sender(&self) -> Option<Address> {
        if let Ok(Plain::Wireless(message)) = &self.plain { Some(message.sender.address()) } else { None }
    }

    /// Of the access number and the records of a wireless telegram, which neither a repeater nor a receiver changes.
    pub(crate) fn digest(&self) -> Option<u32> {
        let Ok(Plain::Wireless(message)) = &self.plain else { return None };
        let header = message.counter.unwrap_or(message.access.unwrap_or_default().into());
        Some(crc32c::crc32c_append(header, message.records()?))
    }

    /// Whether it took one of the meter's keys to read it.
    pub(crate) const fn is_keyed(&self) -> bool {
        matches!(&self.plain, Ok(Plain::Wireless(message)) if message.protection.is_keyed())
    }

    /// `None` for a message that is known to have no reading.
    pub(crate) fn values(&self, reader: &Reader<'_>, at: u64) -> Result<Option<Values>, Unread> {
        let plain = self.plain.as_ref().map_err(Clone::clone)?;
        if let (Plain::Wireless(message), true) = (plain, self.has_key) {
            reader.refuse_clear_text(message)?;
        }
        reader.values(plain, UnixMillis(at))
    }

    /// What became of it as far as its key goes, as `HeardSender.outcome` of radio.proto has it.
    pub(crate) fn outcome(&self) -> &'static str {
        match &self.plain {
            Ok(Plain::Wireless(message)) if message.protection == Protection::Clear => "clear",
            Ok(_) => "decoded",
            Err(unread) => unread.code,
        }
    }
}
