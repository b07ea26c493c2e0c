//! Decodes the stored telegrams of one meter again, after a profile was corrected.
//!
//! ```text
//!   reading                    other values or flags   --> changed
//!   missed: no-main-register   has it now              --> recovered
//!   no telegram, not decodable, no main register       --> skipped: the row stays
//! ```
//!
//! A row keeps its meter's clock, its identity and `clock-off`. The flags that compare it with the reading before are set again,
//! also on the first reading behind the span.

use api_messages::peer::spool_record::Content;
use api_messages::peer::{SpoolRecord, SpooledReading, SpooledValue};
use base::change_limits::ChangeLimits;
use meter_protocols::mbus::compact::{Format, Formats};
use meter_protocols::profile::Catalogue;
use meter_protocols::pushed;
use meter_protocols::wmbus::{Access, Key};
use metering_model::meter::{Address, Quality, Quantity, Reading};
use plant_state::radio::{FORMATS_MAX, Radio};
use plant_state::registry::Meter;
use reading_store::{Correction, DatabaseError, LastReading, SlotSpan, StoredRecord, TelegramStore};
use spool::spooled_values;

use crate::change_marks::mark_changes;

/// How telegrams are decoded again.
#[derive(Debug, Clone)]
pub struct Redecode {
    pub catalogue: Catalogue,
    /// The keys and formats of wireless telegrams.
    pub radio: Radio,
    pub limits: ChangeLimits,
    pub span: SlotSpan,
    /// The profile to use in place of the meter's own.
    pub profile: Option<String>,
    /// Whether the corrections are written. Otherwise this is a dry run.
    pub apply: bool,
}

/// What became of a meter's rows, or would.
#[derive(Debug, Clone, Default)]
pub struct Outcome {
    pub profile: String,
    pub unchanged: u64,
    pub changed: u64,
    pub recovered: u64,
    pub skipped: u64,
    pub skip_reason: String,
    /// The last row whose values change, or else whose flags do.
    pub example: Option<Correction>,
}

impl Redecode {
    pub async fn run(&self, store: &mut TelegramStore, meter: &Meter) -> Result<Outcome, DatabaseError> {
        let (id, mut outcome) = (meter.id.0, Outcome::default());
        let profile = self.profile.as_deref().or(meter.profile.as_deref());
        // A profile by name would be forced on the model that stood there before.
        if let (None, Some(name)) = (&self.profile, profile)
            && let identities @ [(first, _), (second, _), ..] = store.identities(id, self.span).await?.as_slice()
        {
            outcome.skipped = identities.iter().map(|(_, readings)| readings).sum();
            outcome.skip_reason = format!(
                "{first} was replaced by {second}: limit the span to one of them, or ask for profile {name} if it fits all"
            );
            return Ok(outcome);
        }
        let formats = formats(&self.radio, meter);
        let mut last = match self.span.from {
            Some(from) => store.reading_before(id, from).await?.and_then(|row| LastReading::of(&row.record)),
            None => None,
        };
        let mut page = store.page(id, self.span, None).await?;
        while let Some(cursor) = page.last().map(|row| row.record.clone()) {
            let mut corrections = Vec::new();
            for row in page {
                let keys = keys(&self.radio, meter, telegram(&row.record));
                let decoded = decode(&row.record, meter, profile, &self.catalogue, &access(&keys, &formats));
                let record = match &decoded {
                    Ok((reading, _)) => SpoolRecord { content: Some(Content::Reading(reading.clone())), ..row.record },
                    Err(_) => row.record.clone(),
                };
                let correction = self.compare(row, record, &mut last);
                outcome.count(correction.as_ref(), decoded.map(|(_, profile)| profile));
                corrections.extend(correction);
            }
            self.write(store, &corrections).await?;
            page = store.page(id, self.span, Some(&cursor)).await?;
        }
        if let Some(to) = self.span.to.filter(|_| outcome.changed + outcome.recovered > 0)
            && let Some(next) = store.reading_from(id, to).await?
        {
            let record = next.record.clone();
            let correction = self.compare(next, record, &mut last);
            outcome.changed += u64::from(correction.is_some());
            self.write(store, correction.as_slice()).await?;
        }
        Ok(outcome)
    }

    /// Sets the change marks of `after` by the `last` reading, which it then becomes. Returns the correction, or `None` if the row has all
    /// that already. A backfilled reading is neither marked nor made the last.
    fn compare(
        &self,
        before: StoredRecord,
        mut after: SpoolRecord,
        last: &mut Option<LastReading>,
    ) -> Option<Correction> {
        let is_backfilled =
            LastReading::of(&after).is_some_and(|reading| Quality(reading.quality).has(Quality::BACKFILLED));
        // The first reading may have had one before it that was dropped, and a backfilled one is not in the chain.
        if last.is_some() && !is_backfilled {
            mark_changes(last.as_ref(), &mut after, &self.limits);
        }
        *last = LastReading::of(&after).filter(|_| !is_backfilled).or(last.take());
        (after != before.record).then_some(Correction { before, after })
    }

    async fn write(&self, store: &mut TelegramStore, corrections: &[Correction]) -> Result<(), DatabaseError> {
        if self.apply { store.write(corrections).await } else { Ok(()) }
    }
}

impl Outcome {
    /// Counts one row as skipped, unchanged, changed or recovered. `decoded` is the profile that read the row, or why none did.
    fn count(&mut self, correction: Option<&Correction>, decoded: Result<String, String>) {
        match decoded {
            Ok(profile) => self.profile = profile,
            Err(why) => {
                (self.skipped, self.skip_reason) = (self.skipped + 1, why);
                return;
            }
        }
        let Some((correction, difference)) = correction.and_then(|found| Some((found, difference(found)?))) else {
            self.unchanged += 1;
            return;
        };
        if difference == Difference::Recovered {
            self.recovered += 1;
        } else {
            self.changed += 1;
        }
        if difference != Difference::Flags
            || self.example.as_ref().and_then(self::difference) <= Some(Difference::Flags)
        {
            self.example = Some(correction.clone());
        }
    }
}

/// Decodes the telegram of `row` by `catalogue`, without the flags that compare it with other rows. Returns the row with the new
/// reading if that differs in what users see, or why there is no reading.
pub fn decode_alone(
    row: &StoredRecord,
    meter: &Meter,
    catalogue: &Catalogue,
    radio: &Radio,
) -> Result<Option<SpoolRecord>, String> {
    let keys = keys(radio, meter, telegram(&row.record));
    let formats = formats(radio, meter);
    let (reading, _) = decode(&row.record, meter, meter.profile.as_deref(), catalogue, &access(&keys, &formats))?;
    let after = SpoolRecord { content: Some(Content::Reading(reading)), ..row.record.clone() };
    let correction = Correction { before: row.clone(), after };
    Ok(difference(&correction).map(|_| correction.after))
}

/// Returns the profile that `catalogue` detects in the telegram of `row`, whether or not that finds the main register.
pub fn detected_profile(row: &StoredRecord, meter: &Meter, catalogue: &Catalogue, radio: &Radio) -> Option<String> {
    let raw = telegram(&row.record);
    let keys = keys(radio, meter, raw);
    let formats = formats(radio, meter);
    let values = pushed::of_stored(meter.address.dialect(), raw, None, catalogue, &access(&keys, &formats));
    Some(values.ok()?.decoded.reading.profile)
}

/// What was stored has passed the checks of its line.
const fn access<'a>(keys: &'a [Key], formats: &'a Formats) -> Access<'a> {
    Access { keys, formats, trusts_receiver: true }
}

fn formats(radio: &Radio, meter: &Meter) -> Formats {
    let mut formats = Formats::with_limit(FORMATS_MAX);
    if matches!(meter.address, Address::MbusSecondary { .. }) {
        for bytes in radio.formats.values() {
            formats.insert(Format::from_bytes(bytes.clone()));
        }
    }
    formats
}

/// Returns the keys of the meter, and of whoever else the telegram names.
fn keys(radio: &Radio, meter: &Meter, raw: &[u8]) -> Vec<Key> {
    let content = pushed::content(meter.address.dialect(), raw);
    let mut keys = content.map_or_else(Vec::new, |content| radio.keys_for(meter.line, &content));
    if let Address::MbusSecondary { id, manufacturer, .. } = meter.address {
        keys.extend(radio.keys_of(meter.line, id, manufacturer));
    }
    keys.into_iter().map(|stored| stored.key).collect()
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Difference {
    Flags,
    Values,
    Recovered,
}

/// Returns what `correction` changes; `None` if only the shape differs, which users do not see.
fn difference(correction: &Correction) -> Option<Difference> {
    match (&correction.before.record.content, &correction.after.content) {
        (Some(Content::Reading(old)), Some(Content::Reading(new))) => {
            if (&old.values, old.valve) == (&new.values, new.valve) {
                (old.quality != new.quality).then_some(Difference::Flags)
            } else {
                Some(Difference::Values)
            }
        }
        _ => Some(Difference::Recovered),
    }
}

/// Returns the raw telegram of `record`, which is empty if it is no longer kept.
pub fn telegram(record: &SpoolRecord) -> &[u8] {
    match &record.content {
        Some(Content::Reading(reading)) => &reading.raw,
        Some(Content::Miss(miss)) => &miss.raw,
        None => &[],
    }
}

/// Decodes the telegram of `record`. Returns the reading and the profile that read it, or why there is none.
fn decode(
    record: &SpoolRecord,
    meter: &Meter,
    profile: Option<&str>,
    catalogue: &Catalogue,
    access: &Access<'_>,
) -> Result<(SpooledReading, String), String> {
    let raw = telegram(record);
    let old = if let Some(Content::Reading(reading)) = &record.content { Some(reading) } else { None };
    if raw.is_empty() {
        return Err("the telegram is no longer kept".to_owned());
    }
    let mut values = pushed::of_stored(meter.address.dialect(), raw, profile, catalogue, access)?;
    let reading = &mut values.decoded.reading;
    if let Some(old) = old.filter(|old| Quality(old.quality).has(Quality::BACKFILLED)) {
        *reading = backfilled(reading, &old.meter_time)?;
    } else if reading.lacks_main_register {
        return Err(format!("profile {} finds no main register", reading.profile));
    } else if let Some(at) = values.measured_at.filter(|_| old.is_none()) {
        return Err(format!("the telegram has only the values of {at}, which are not those of this slot"));
    } else {
        reading.quality = reading.quality.with(reading.flags_of_values());
    }
    let mut new = spooled_values(&values);
    new.values.sort_by_key(|value| value.quantity);
    match old {
        Some(old) => {
            // Flags that compared other values do not hold for these.
            let compared =
                if compared_values(&new).eq(compared_values(old)) { Quality::CHANGES } else { Quality::METER_CHANGED };
            let kept = old.quality & Quality::CLOCK_OFF.with(compared).0;
            new = SpooledReading {
                values: new.values,
                points: new.points,
                valve: new.valve,
                quality: new.quality | kept,
                shape: new.shape,
                due_date: new.due_date,
                ..old.clone()
            };
        }
        None if new.identity.is_empty() => new.identity = meter.address.to_string(),
        None => {}
    }
    Ok((new, values.decoded.reading.profile))
}

/// Returns the values of a reading, but for pressures and the outdoor temperature, which no flag is about.
fn compared_values(reading: &SpooledReading) -> impl Iterator<Item = &SpooledValue> {
    let is_accessory = |number| Quantity::of_number(number).is_some_and(Quantity::is_accessory);
    reading.values.iter().filter(move |value| !is_accessory(value.quantity))
}

/// Returns the reading from the history in `answer` for the moment at which the meter's clock showed `meter_time`.
fn backfilled(answer: &Reading, meter_time: &str) -> Result<Reading, String> {
    let kept = answer.history.iter().find(|kept| kept.at.to_string() == meter_time);
    let kept =
        kept.ok_or_else(|| format!("profile {} finds no value of {meter_time} in the telegram", answer.profile))?;
    Ok(answer.backfilled(kept))
}
