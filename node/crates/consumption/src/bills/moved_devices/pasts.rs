//! When a meter had which device, where it was meanwhile, and what people have recorded of that.

use billing::{Counter, Days, Device, Labels, Place};
use billing_store::{BillingStore, Change, StoredEdit};
use jiff::civil::Date;
use reading_store::{DatabaseError, Register};
use vee::serial::{is_same_device, plain};

use crate::bills::Calculator;
use crate::bills::meters::{Meter, by_key, edits_of};

pub(super) const DAY_MS: u64 = 86_400_000;
/// How far the time of a recorded exchange may be from the readings of that exchange, ms.
const RECORD_NEAR_MS: u64 = 2 * DAY_MS;

/// An unbroken time in which a meter had one device.
#[derive(Debug, Clone)]
pub(super) struct Tenure {
    pub serial: String,
    /// The times of the first and the last reading with that number.
    pub first: u64,
    pub last: u64,
    /// The times and values of those readings.
    pub values: Vec<(u64, i64)>,
}

/// An exchange that a person has recorded.
#[derive(Debug, Clone)]
struct Record {
    at: u64,
    /// The number of the new device; empty if none was given.
    serial: String,
}

impl Record {
    /// Whether its new device is `serial`. People type the digits that they see, which may be the end of the number.
    fn names(&self, serial: &str) -> bool {
        is_same_device(&self.serial, serial) || plain(serial).ends_with(&plain(&self.serial))
    }
}

/// Where a device hangs, and as what it counts there.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Mounting {
    pub place: Place,
    device: [Option<String>; Device::LABELS.len()],
}

impl Mounting {
    fn of(labels: &Labels) -> Self {
        Self { place: Place::of(labels), device: Device::LABELS.map(|name| labels.get(name).cloned()) }
    }
}

/// The past of one register of one meter.
#[derive(Debug)]
pub(super) struct Past {
    pub id: u64,
    pub name: String,
    pub in_service: bool,
    /// Its devices in the order of time.
    pub tenures: Vec<Tenure>,
    /// The serial number that it is registered with.
    pub registered: Option<String>,
    /// The times of all its readings, with or without a serial number, in order.
    read_at: Vec<u64>,
    records: Vec<Record>,
    /// Its mountings in the order of time, without gaps.
    pub mountings: Vec<(Days, Mounting)>,
}

fn record(edit: &StoredEdit) -> Option<Record> {
    let Change::Exchange { at, .. } = edit.change else { return None };
    let serial = edit.message.what.as_ref().and_then(|what| what.parameters.get("serial"));
    Some(Record { at, serial: serial.filter(|serial| !plain(serial).is_empty()).cloned().unwrap_or_default() })
}

/// Returns the tenures that `named` show: times, serial numbers and values, in the order of time.
fn tenures(named: Vec<(u64, String, Option<i64>)>) -> Vec<Tenure> {
    let mut tenures = Vec::<Tenure>::new();
    for (at, serial, value) in named {
        let values = value.map(|value| (at, value));
        let Some(tenure) = tenures.last_mut().filter(|tenure| is_same_device(&tenure.serial, &serial)) else {
            tenures.push(Tenure { serial, first: at, last: at, values: Vec::from_iter(values) });
            continue;
        };
        tenure.last = at;
        tenure.values.extend(values);
        // In full where one reading has it so: two makers may use the same number.
        if serial.len() > tenure.serial.len() {
            tenure.serial = serial;
        }
    }
    tenures
}

impl Past {
    fn new(meter: &Meter, counter: Counter, mut registers: Vec<Register>, registered: Option<String>) -> Self {
        let mut read_at = Vec::new();
        for edit in edits_of(&meter.edits, counter) {
            match edit.change {
                Change::Void { from, to } => {
                    registers.retain(|it| ![it.at, it.slot].iter().any(|at| (from..=to).contains(at)));
                }
                Change::Reading { at, .. } => read_at.push(at),
                _ => {}
            }
        }
        registers.sort_by_key(|register| register.at);
        registers.dedup_by_key(|register| register.at);
        read_at.extend(registers.iter().map(|register| register.at));
        read_at.sort_unstable();
        registers.retain(|register| !register.identity.is_empty());
        let records = Vec::from_iter(meter.edits.iter().filter_map(record));
        // Where no reading says which device came, the person who recorded it does.
        let is_only_witness = |record: &&Record| {
            !record.serial.is_empty() && registers.iter().all(|it| it.at.abs_diff(record.at) > RECORD_NEAR_MS)
        };
        let mut named =
            Vec::from_iter(records.iter().filter(is_only_witness).map(|it| (it.at, it.serial.clone(), None)));
        named.extend(registers.into_iter().map(|register| (register.at, register.identity, Some(register.value))));
        named.sort_by_key(|(at, ..)| *at);
        Self {
            id: meter.place.id,
            name: meter.place.name.clone(),
            in_service: meter.in_service,
            tenures: tenures(named),
            registered,
            read_at,
            records,
            mountings: meter.stretches.iter().map(|stretch| (stretch.days, Mounting::of(&stretch.labels))).collect(),
        }
    }

    /// Returns the time of its last reading before `at`.
    pub fn read_before(&self, at: u64) -> Option<u64> {
        self.read_at.iter().rfind(|read| **read < at).copied()
    }

    fn records_within(&self, (from, to): (u64, u64)) -> impl Iterator<Item = &Record> {
        let near = from.saturating_sub(RECORD_NEAR_MS)..=to.saturating_add(RECORD_NEAR_MS);
        self.records.iter().filter(move |record| near.contains(&record.at))
    }

    /// Whether a person has recorded an exchange within `span` that may have brought the device `serial`.
    pub fn has_installed(&self, serial: &str, span: (u64, u64)) -> bool {
        self.records_within(span).any(|record| record.serial.is_empty() || record.names(serial))
    }

    /// Whether a person has recorded an exchange within `span` that may have taken the device `serial` away.
    pub fn has_replaced(&self, serial: &str, span: (u64, u64)) -> bool {
        self.records_within(span).any(|record| record.serial.is_empty() || !record.names(serial))
    }

    /// Returns its mounting on `day`, or on the nearest day that is known.
    pub fn mounting_on(&self, day: Date) -> Option<&Mounting> {
        let until_then = self.mountings.iter().find(|(days, _)| day < days.to);
        until_then.or(self.mountings.last()).map(|(_, mounting)| mounting)
    }
}

impl Calculator {
    /// Loads the pasts of those of `ids` that have this register: each of `days`, and each month before.
    pub(super) async fn pasts(
        &self,
        store: &mut BillingStore,
        counter: Counter,
        ids: &[u64],
        days: Days,
    ) -> Result<Vec<Past>, DatabaseError> {
        let meters = Self { period: days, ..self.of_all_meters() }.meters(store, ids).await?;
        let mut registers = store.registers(counter, ids, days, &self.zone).await?;
        let earlier = Days { from: jiff::civil::date(1970, 1, 2), to: days.from.first_of_month() };
        registers.extend(store.monthly_registers(counter, ids, earlier).await?);
        let mut registers = by_key(registers, |register| register.meter);
        let registered = store.registered_serials(ids).await?;
        let past = |meter: &Meter| {
            let own = registered.iter().find(|(id, _)| *id == meter.place.id).map(|(_, serial)| serial.clone());
            Past::new(meter, counter, registers.remove(&meter.place.id).unwrap_or_default(), own)
        };
        Ok(meters.iter().filter(|meter| meter.has(counter)).map(past).collect())
    }
}
