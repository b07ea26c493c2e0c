//! A telegram as it was heard: what it tells without a key, and how it is opened.

use std::borrow::Cow;

use super::cipher::AesKey;
use super::ell::Ell;
use super::key::Key;
use super::link::{self, Framing};
use super::makers::{self, diehl, qundis};
use super::message::Message;
use super::refusal::Refusal;
use super::security::{Protection, Security};
use super::sender::{Sender, WireAddress};
use super::transport::{self, Transport};
use crate::mbus::compact::Formats;

/// What telegrams are opened with.
#[derive(Debug, Clone, Copy)]
pub struct Access<'a> {
    /// The keys that may be the meter's, in the order they are tried.
    pub keys: &'a [Key],
    /// The formats of compact frames.
    pub formats: &'a Formats,
    /// Whether the receiver is set to decrypt. Only then are plain data accepted behind a header that names a cipher.
    pub trusts_receiver: bool,
}

/// A sound frame whose clear headers were read.
#[derive(Debug, Clone)]
pub struct Telegram<'a> {
    /// From L on, without link CRCs.
    frame: Cow<'a, [u8]>,
    address: WireAddress,
    sender: Sender,
    security: Security,
}

impl<'a> Telegram<'a> {
    /// Reads one frame, from its length byte to its end.
    pub fn parse(bytes: &'a [u8], framing: Framing) -> Result<Self, Refusal> {
        if let Some(protocol) = link::wired_protocol(bytes) {
            return Err(Refusal::Wired(protocol));
        }
        let frame = framing.strip(bytes)?;
        let ([_length, _control, address @ ..], data) =
            frame.split_first_chunk::<{ link::HEADER }>().ok_or(Refusal::Truncated)?;
        let address = *address;
        let (sender, security) = match diehl::Scrambled::of(&frame) {
            Some(scrambled) => (scrambled.sender(), Security::Lfsr),
            None => clear_headers(address, data)?,
        };
        Ok(Self { frame, address, sender, security })
    }

    /// The meter, as far as the clear headers tell. An encrypted link layer may hide it behind its adapter.
    pub const fn sender(&self) -> Sender {
        self.sender
    }

    /// The device that transmitted it, as the link layer names it: the meter, or its radio adapter.
    pub const fn transmitter(&self) -> Sender {
        Sender::of(self.address)
    }

    /// From L on, without link CRCs and with an L that counts none.
    pub fn stripped(&self) -> Vec<u8> {
        let rest = self.frame.get(1..).unwrap_or_default();
        [&[rest.len() as u8], rest].concat()
    }

    /// The outermost security layer.
    pub const fn security(&self) -> Security {
        self.security
    }

    /// Decrypts it, expands it if it is compact, and turns a maker's layout into records.
    ///
    /// The given keys are tried first, then the maker's published ones, and last whether the data are plain already: cipher text
    /// can look plain by chance. A key that passes the cipher's check by chance does not hide the right one behind it.
    pub fn open(&self, access: &Access<'_>) -> Result<Message, Refusal> {
        let mut refusal = match self.security {
            Security::None => return self.open_layers(None, access.formats),
            Security::Other(mode) => Refusal::Mode(mode),
            _ if access.keys.is_empty() => Refusal::NoKey,
            _ => Refusal::WrongKey,
        };
        let own = match self.security {
            Security::Mode7 { .. } => Protection::Authenticated,
            _ => Protection::Encrypted,
        };
        let given = access.keys.iter().enumerate().map(|(nth, key)| (key, own, Some(nth)));
        let published = diehl::published_keys(&self.sender, self.security);
        for (key, protection, nth) in given.chain(published.iter().map(|key| (key, Protection::PublishedKey, None))) {
            match self.open_with(key, access.formats) {
                Ok(message) => return Ok(message.protected(protection, nth)),
                Err(Refusal::WrongKey) => {}
                Err(other) => refusal = other,
            }
        }
        // The makers' own ciphers have no check that could tell plain data from cipher text.
        if matches!(self.security, Security::Lfsr | Security::WalkBy) {
            return Err(refusal);
        }
        match self.open_layers(None, access.formats) {
            Ok(message) if access.trusts_receiver => Ok(message.protected(Protection::ByReceiver, None)),
            Ok(_) => Err(Refusal::AlreadyDecrypted),
            Err(other) if access.trusts_receiver && other != Refusal::WrongKey => Err(other),
            Err(_) => Err(refusal),
        }
    }

    fn open_with(&self, key: &Key, formats: &Formats) -> Result<Message, Refusal> {
        match (self.security, key.as_aes(), key.as_lfsr()) {
            (Security::Lfsr, _, Some(key)) => diehl::Scrambled::of(&self.frame).ok_or(Refusal::Layout)?.open(key),
            (Security::Lfsr | Security::Other(_), ..) | (_, None, _) => Err(Refusal::WrongKey),
            (_, key, _) => self.open_layers(key, formats),
        }
    }

    fn open_layers(&self, key: Option<&AesKey>, formats: &Formats) -> Result<Message, Refusal> {
        let data = Ell::read(self.frame.get(link::HEADER..).unwrap_or_default())?.open(&self.address, key)?;
        if transport::has_no_data(&data) {
            return Ok(Message::without_data(self.sender));
        }
        let transport = Transport::read(self.address, &data)?;
        let body = transport.open(key)?;
        let sender = makers::sender(&transport, &body);
        let message = match makers::records(&self.address, &transport, &sender, &body, key)? {
            Some(records) => Message::of_maker(sender, records)?,
            None => Message::of_standard(sender, transport.kind, body, formats)?,
        };
        let counter = match transport.security() {
            Security::Mode7 { counter } => Some(counter),
            _ => None,
        };
        Ok(message.with_header(transport.access, transport.status, counter))
    }
}

/// The sender and the outermost security layer of the `data` behind a link header.
fn clear_headers(address: WireAddress, data: &[u8]) -> Result<(Sender, Security), Refusal> {
    let ell = Ell::read(data)?;
    if ell.security() != Security::None {
        return Ok((Sender::of(address), ell.security()));
    }
    let data = ell.open(&address, None)?;
    if transport::has_no_data(&data) {
        return Ok((Sender::of(address), Security::None));
    }
    let transport = Transport::read(address, &data)?;
    if transport.security() != Security::None {
        return Ok((makers::sender(&transport, &[]), transport.security()));
    }
    let is_encrypted = qundis::WalkBy::of(&Sender::of(address), transport.body).is_some_and(|it| it.is_encrypted());
    Ok((makers::sender(&transport, transport.body), if is_encrypted { Security::WalkBy } else { Security::None }))
}
