//! From a meter's message to its checked reading, and from a reading or a missed slot to a spool record.

use api_messages::peer::spool_record::{Content as Record, Kind};
use api_messages::peer::{SpoolRecord, SpooledMiss, SpooledReading};
use message_codes::coded;
use meter_protocols::MissReason;
use meter_protocols::decoded::Values;
use meter_protocols::dialogue::LineFault;
use meter_protocols::heard::Content;
use meter_protocols::profile::Catalogue;
use meter_protocols::pushed::{self, Plain, Unread};
use meter_protocols::wmbus::{Message, MessageCounter, Protection};
use metering_model::meter::{Address, Dialect, Epoch, LineId, NodeId};
use plant_state::UnixMillis;
use plant_state::registry::Meter;

use crate::validate::{ValidationRules, check};

/// What the table of missed slots holds of a detail, in characters, and of what was heard, in bytes.
const DETAIL_MAX: usize = 255;
pub const EVIDENCE_MAX: usize = 1_024;
/// What the table of readings holds of a message.
const RAW_MAX: usize = 8_192;

/// The node that stores a record, its line, and the epoch under which the node holds that; 0 where it need not hold it.
#[derive(Debug, Clone, Copy)]
pub struct HeldLine {
    pub node: NodeId,
    pub line: LineId,
    pub epoch: Epoch,
}

impl HeldLine {
    /// Without its meter and slot.
    pub fn record(self, kind: Kind, at: UnixMillis, content: Record) -> SpoolRecord {
        let (line, epoch, node) = (self.line.0, self.epoch.0, self.node.0);
        SpoolRecord { line, epoch, node, kind: kind.into(), at: at.0, content: Some(content), ..SpoolRecord::default() }
    }
}

/// A missed slot, cut to what its table holds.
pub fn missed(reason: MissReason, mut detail: String, mut raw: Vec<u8>, identity: String) -> Record {
    if let Some((end, _)) = detail.char_indices().nth(DETAIL_MAX) {
        detail.truncate(end);
    }
    raw.truncate(EVIDENCE_MAX);
    Record::Miss(SpooledMiss { reason: reason.name().to_owned(), detail, raw, identity })
}

/// Reads the messages of one meter.
#[derive(Debug, Clone, Copy)]
pub struct Reader<'a> {
    pub meter: &'a Meter,
    pub catalogue: &'a Catalogue,
    pub rules: &'a ValidationRules,
}

impl Reader<'_> {
    /// The checked values of a message that was heard `at`, without its bytes; `None` for a format frame.
    pub fn values(&self, plain: &Plain<'_>, at: UnixMillis) -> Result<Option<Values>, Unread> {
        let Meter { address, profile, identity, .. } = self.meter;
        let Some(mut values) = plain.values(profile.as_deref(), self.catalogue)? else { return Ok(None) };
        let reading = &mut values.decoded.reading;
        let other_meter = |said: &str| {
            Unread::missed(
                MissReason::Line(LineFault::WrongMeter),
                format!("it is from meter {said}: correct the meter's identity"),
            )
        };
        // Only the profile knows in which order a model sends its digits.
        if matches!(address, Address::Cjt188(_)) && reading.identity != address.to_string() {
            return Err(other_meter(&reading.identity));
        }
        if let Some(fault) = LineFault::of_reading(reading) {
            let profile = &reading.profile;
            let detail = match fault {
                LineFault::MeterError => coded!(advice::MeterReportsError { address }).text,
                _ => {
                    format!("profile {profile} finds no main register: if all its messages lack one, check the profile")
                }
            };
            return Err(Unread::missed(MissReason::Line(fault), detail));
        }
        if reading.identity.is_empty() {
            reading.identity = address.to_string();
        }
        let checked = check(identity.as_deref(), address, values.decoded.reading, at, self.rules);
        values.decoded.reading = checked.map_err(|other| other_meter(&other.identity))?;
        Ok(Some(values))
    }

    /// Anyone in range can send clear text in a meter's name, so a meter with a key is believed only when it uses one.
    pub(crate) fn refuse_clear_text(&self, message: &Message) -> Result<(), Unread> {
        let sends_both = |profiles: meter_protocols::choice::Choice<meter_protocols::mbus::profile::Profile>| {
            let of_model = profiles.pick(|profile| profile.knows_address(&message.sender.address()));
            of_model.sends_clear_text || profiles.pick(|_| false).sends_clear_text
        };
        if message.protection.is_keyed()
            || !message.has_data()
            || message.protection == Protection::ByReceiver
            || self.catalogue.mbus(self.meter.profile.as_deref()).is_some_and(sends_both)
        {
            return Ok(());
        }
        let detail = "the meter has a key, but this telegram needs none: if it sends both, give it the profile mbus-sends-clear-text";
        Err(Unread::missed(MissReason::ClearText, detail))
    }

    /// The bytes that are stored of `content`; none if their column has no room for them.
    pub fn raw(&self, content: &Content) -> Vec<u8> {
        let name = self.meter.profile.as_deref().filter(|_| self.meter.address.dialect() == Dialect::Lorawan);
        let profile = name.and_then(|name| self.catalogue.lorawan(name));
        let raw = pushed::raw(content, profile.is_some_and(meter_protocols::lorawan::Profile::maps_fields));
        if raw.len() <= RAW_MAX { raw } else { Vec::new() }
    }
}

/// `values` as a spool record has them.
pub fn spooled(values: &Values, raw: Vec<u8>, counter: Option<MessageCounter>) -> SpooledReading {
    let (key_number, message_counter) = counter.map_or((0, 0), |counter| (counter.key, counter.value));
    SpooledReading { raw, key_number, message_counter, ..spool::spooled_values(values) }
}
