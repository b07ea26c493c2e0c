//! The last reading of each meter: `reading_latest` says which row of `reading` it is.

use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::num::NonZeroU64;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
use meter_protocols::wmbus::MessageCounter;
use metering_model::meter::{Device, KnownDevice};
use mysql_async::Row;
use sql::connection::{DatabaseError, OnDuplicate, Session, Table, as_ms, cell, moment};
use sql::row;

use crate::extra;

/// The reading of a meter with the last slot. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LastReading {
    pub slot: u64,
    /// 1 scheduled, 2 on-demand.
    pub kind: u8,
    /// When it was accepted.
    pub read_at: u64,
    /// Joule.
    pub energy: Option<i64>,
    /// Joule.
    pub cooling: Option<i64>,
    /// Millilitre.
    pub volume: Option<i64>,
    /// In what form its counters came; 0 where that is not known.
    pub shape: u32,
    /// [`LastReading::digest`] of the identity in the meter's answer.
    pub identity: Option<NonZeroU64>,
    /// Of an identity that is a secondary address.
    pub device: Option<Device>,
    /// Whether that device is known to have the reading of an earlier slot too.
    pub is_device_repeated: bool,
    pub quality: u32,
    /// Of a telegram of security mode 7.
    pub counter: Option<MessageCounter>,
    /// It was read back, and not made of a record.
    pub is_from_table: bool,
}

/// Numbers of quantities, as in peer.proto.
const ENERGY: u32 = 1;
const COOLING: u32 = 2;
const VOLUME: u32 = 3;
/// Meters in one query, at most.
const METERS_AT_ONCE: usize = 1_000;
const LAST_READINGS: Table = Table {
    name: "reading_latest",
    // `slot` is compared by the other assignment, so it has to be the last.
    on_duplicate: OnDuplicate::Assign(
        "kind = IF({new:slot} > reading_latest.slot, {new:kind}, reading_latest.kind), \
         slot = GREATEST(reading_latest.slot, {new:slot})",
    ),
};

impl LastReading {
    /// Tells identities apart within this process, in less memory than their texts. `None` for an empty one.
    pub fn digest(identity: &str) -> Option<NonZeroU64> {
        let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(identity);
        NonZeroU64::new(hash | 1).filter(|_| !identity.is_empty())
    }

    /// `None` where `record` is a missed slot.
    pub fn of(record: &SpoolRecord) -> Option<Self> {
        let Some(Content::Reading(reading)) = &record.content else { return None };
        let value = |quantity| reading.values.iter().find(|value| value.quantity == quantity).map(|value| value.value);
        Some(Self {
            slot: record.slot,
            kind: u8::try_from(record.kind).ok()?,
            read_at: record.read_at(),
            energy: value(ENERGY),
            cooling: value(COOLING),
            volume: value(VOLUME),
            shape: reading.shape,
            identity: Self::digest(&reading.identity),
            device: Device::of_identity(&reading.identity),
            is_device_repeated: false,
            quality: reading.quality,
            is_from_table: false,
            counter: (reading.key_number > 0)
                .then_some(MessageCounter { key: reading.key_number, value: reading.message_counter }),
        })
    }

    /// A device that was found in the table counts as established: the rows before it are not read.
    pub fn known_device(&self) -> Option<KnownDevice> {
        Some(KnownDevice { device: self.device?, is_established: self.is_device_repeated || self.is_from_table })
    }

    /// Notes that the meter has the reading `other` too.
    pub fn follow(&mut self, other: &Self) {
        let known = self.device.map(|device| KnownDevice::after(other.known_device(), device, other.slot != self.slot));
        self.is_device_repeated |= known.is_some_and(|known| known.is_established);
    }

    /// The meter and its last reading.
    fn from_row(row: &Row) -> Option<(u64, Self)> {
        let identity: String = cell(row, "identity")?;
        let last = Self {
            slot: cell(row, "slot_ms")?,
            kind: cell(row, "kind")?,
            read_at: cell(row, "read_at_ms")?,
            energy: cell(row, "energy_joule")?,
            cooling: cell(row, "cooling_energy_joule")?,
            volume: cell(row, "volume_millilitre")?,
            identity: Self::digest(&identity),
            device: Device::of_identity(&identity),
            is_device_repeated: false,
            quality: cell(row, "quality")?,
            shape: cell(row, "shape")?,
            is_from_table: true,
            counter: extra::parse(cell::<Option<Vec<u8>>>(row, "extra")?.as_deref()).as_ref().and_then(extra::counter),
        };
        Some((cell(row, "meter_id")?, last))
    }
}

/// The last reading of each of `meters` that has one.
pub async fn last_readings(session: &mut Session, meters: &[u64]) -> Result<Vec<(u64, LastReading)>, DatabaseError> {
    let mut found = Vec::with_capacity(meters.len());
    for meters in meters.chunks(METERS_AT_ONCE) {
        let meters = meters.iter().map(u64::to_string).collect::<Vec<_>>().join(",");
        let sql = format!(
            "SELECT l.meter_id, {}, l.kind, {}, r.energy_joule, r.cooling_energy_joule, r.volume_millilitre, r.identity, \
             r.quality, r.shape, r.extra FROM reading_latest l \
             JOIN reading r ON r.meter_id = l.meter_id AND r.slot = l.slot AND r.kind = l.kind \
             WHERE l.meter_id IN ({meters})",
            as_ms("l.slot"),
            as_ms("r.read_at"),
        );
        let rows = session.query_text(sql).await?;
        found.extend(session.read_all("reading", &rows, LastReading::from_row)?);
    }
    Ok(found)
}

/// Writes which readings are the last, as `(meter, slot, kind)`. Where a later one is known, the row
/// stays.
pub async fn update_last_readings(session: &mut Session, last: &[(u64, u64, u8)]) -> Result<(), DatabaseError> {
    // Each slot stands in a row of `reading`, and so is a moment.
    let row =
        |(meter_id, slot, kind): &(u64, u64, u8)| Some(row! { meter_id, slot: moment("slot", *slot).ok()?, kind });
    LAST_READINGS.insert(session, last.iter().filter_map(row).collect()).await
}
