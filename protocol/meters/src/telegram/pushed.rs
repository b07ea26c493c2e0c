//! What devices send unasked: a wireless telegram, a LoRaWAN uplink, or the message of a source that has one in it.

use super::fault::Fault;
use super::{Told, cjt188, fields, heard, lorawan, mbus, rules, wmbus};
use crate::cjt188::frame::Frame as Cjt188Frame;
use crate::decoded::Values;
use crate::heard::{Content, Heard, Paths, Refusal, Source};
use crate::lorawan::Context;
use crate::mbus::compact::Formats;
use crate::mbus::container;
use crate::mbus::frame::Frame;
use crate::profile::Catalogue;
use crate::wmbus::{Framing, Key};
use metering_model::meter::Dialect;

/// What is told, and the values unless there are none to expect.
pub type Outcome = Result<(Told, Option<Values>), Fault>;

/// Reads one after the other, and learns the formats of compact frames from them.
#[derive(Debug)]
pub struct Reader<'a> {
    catalogue: &'a Catalogue,
    profile: Option<&'a str>,
    keys: &'a [Key],
    formats: Formats,
}

impl<'a> Reader<'a> {
    pub fn new(catalogue: &'a Catalogue, profile: Option<&'a str>, keys: &'a [Key]) -> Self {
        Self { catalogue, profile, keys, formats: Formats::new() }
    }

    /// A message of `source`.
    pub fn message(&mut self, source: Source, message: &str) -> Outcome {
        self.heard(source, source.parse(message))
    }

    /// Each telegram in a message of `source`, which may have `paths`.
    pub fn telegrams(&mut self, source: Source, message: &str, paths: Option<&Paths>) -> Vec<Outcome> {
        source.parse_each(message, paths).map(|heard| self.heard(source, heard)).collect()
    }

    fn heard(&mut self, source: Source, heard: Result<Heard, Refusal>) -> Outcome {
        let heard = heard.map_err(|refusal| Fault::new(refusal.code(), format!("{}: {refusal}", source.name()), 0))?;
        let (mut told, values) = match &heard.content {
            Content::Wmbus { bytes, framing } => self.wmbus(bytes, Some(*framing)),
            Content::Mbus(frame) => match container::telegram(frame) {
                Some(bytes) => self.wmbus(bytes, Some(Framing::Stripped)),
                None => self.wired(frame),
            },
            Content::Lorawan { port, counter, payload, fields } => self
                .uplink(*port, Some(*counter), payload, fields.as_deref())
                .map_err(|fault| Fault { message: format!("device {}: {}", heard.sender, fault.message), ..fault }),
            Content::Cjt188(frame) => self.cjt188(frame),
            Content::Fields(json) => fields::told(json).map(|(told, values)| (told, Some(values))),
        }?;
        heard::add(&heard, &mut told);
        Ok((told, values))
    }

    /// A wireless M-Bus telegram. Without a `framing` it is found out.
    pub fn wmbus(&mut self, bytes: &[u8], framing: Option<Framing>) -> Outcome {
        let profiles = self.catalogue.mbus(self.profile).ok_or_else(|| self.no_profile("M-Bus"))?;
        wmbus::told(bytes, framing.unwrap_or_else(|| Framing::detect(bytes)), self.keys, &mut self.formats, &profiles)
    }

    /// A LoRaWAN uplink.
    pub fn lorawan(&self, port: u8, counter: Option<u32>, payload: &[u8]) -> Outcome {
        self.uplink(port, counter, payload, None)
    }

    fn uplink(&self, port: u8, counter: Option<u32>, payload: &[u8], decoded: Option<&str>) -> Outcome {
        let profile = self.profile.and_then(|name| self.catalogue.lorawan(name)).ok_or_else(|| {
            let names: Vec<_> = self.catalogue.lorawan_entries().map(|entry| entry.profile.name()).collect();
            let text = format!("an uplink does not tell its model: give --profile with one of {}", names.join(", "));
            Fault::new("no-profile", text, 0)
        })?;
        let context = Context { keys: self.keys, models: self.catalogue.mbus(None) };
        lorawan::told(profile, &context, port, counter, payload, decoded).map(|(told, values)| (told, Some(values)))
    }

    fn wired(&mut self, frame: &Frame) -> Outcome {
        self.catalogue.mbus(self.profile).ok_or_else(|| self.no_profile("M-Bus"))?;
        let told = mbus::reply(frame, &mut self.formats)?;
        Ok((told, self.stored(Dialect::Mbus, &frame.encode())))
    }

    fn cjt188(&self, frame: &Cjt188Frame) -> Outcome {
        self.catalogue.cjt188(self.profile).ok_or_else(|| self.no_profile("CJ/T 188"))?;
        let named = self.profile.and_then(|name| self.catalogue.named(name));
        let told = cjt188::reply(frame, named.map(rules).unwrap_or_default())?;
        Ok((told, self.stored(Dialect::Cjt188, &frame.encode())))
    }

    fn stored(&self, dialect: Dialect, reply: &[u8]) -> Option<Values> {
        crate::stored::values(dialect, reply, self.profile, self.catalogue).ok()
    }

    fn no_profile(&self, protocol: &str) -> Fault {
        let name = self.profile.unwrap_or_default();
        Fault::new("no-profile", format!("profile {name} is not for {protocol}: leave it out, or name one that is"), 0)
    }
}
