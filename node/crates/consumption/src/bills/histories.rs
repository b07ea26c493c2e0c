//! Loads as much of each meter's past as its bill needs, and has it validated.
//!
//! ```text
//!   the first and last reading of every day of the period, and of some around it
//!       --> where that leaves an end open: days further away
//!       --> where a register fell, the device changed or a reading was voided: all readings of that day
//!   in a run, of an allocator or a valve with which nothing has happened: only the first and last day of each month
//!   a reading of each earlier month, which shows the meter's habits and an old change of unit
//! ```

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use base::config::Sanity;
use billing::{Counter, Days, DueDate, Labels, Unit};
use billing_store::{BillingStore, Change, StoredEdit};
use high_low::{Burst, Series};
use jiff::ToSpan as _;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::Quality;
use plant_state::UnixMillis;
use reading_store::{CounterMonth, DatabaseError, PlantZone, Register};
use vee::{DueDates, Edits, Exchange, History, Limits, Reading, Source};

use super::due_dates::{due_dates, may_hide_due_date};
use super::meters::{Meter, by_key, edits_of};

/// The source of a reading that the meter has sent.
pub(super) const POLLED: &str = "polled";
const KILOWATT_HOUR: i64 = 3_600_000;
/// The least rise, and the least multiple of the following one, that may be the catch-up after a standstill.
const CATCH_UP_MIN: i64 = 100 * KILOWATT_HOUR;
const CATCH_UP_FACTOR: i64 = 3;
/// The least rise that the high/low check takes for a catch-up, and the days around a period that show the meter's ordinary rate then.
const SMALL_CATCH_UP: i64 = 50 * KILOWATT_HOUR;
const CATCH_UP_DAYS: i64 = 90;
/// The least time between the readings of two days, ms.
const NEXT_DAY_MS: u64 = 20 * 3_600_000;
const CUBIC_METRE: i64 = 1_000_000;
const UNIT: i64 = 1_000;
/// The most seconds that a valve counts in an hour, by a clock that is fast.
const OPEN_S_MAX: i64 = 3_700;
/// The days on both sides of the period that show what is usual for a meter, and whether a change lasts.
pub(super) const NEAR_DAYS: i64 = 14;
/// How far from an end of the period a reading is looked for, days.
pub(super) const FAR_DAYS: i64 = 400;
/// The time before its last reading from which a silent meter is estimated, ms.
const REFERENCE_MS: u64 = 11 * 86_400_000;

/// Returns what is plausible for a register. Any home may take 50 kW or 2 m3/h, and any radiator 10 units an hour. The coarsest displays
/// count MWh and tens of m3.
fn limits(counter: Counter, sanity: &Sanity) -> Limits {
    match counter {
        Counter::Energy | Counter::CoolingEnergy => Limits {
            floor_per_hour: 50 * KILOWATT_HOUR,
            max_per_hour: i64::from(sanity.power_max_kw) * KILOWATT_HOUR,
            coarsest_step: 1_000 * KILOWATT_HOUR,
            units: &[1, 3_600],
        },
        Counter::Volume => Limits {
            floor_per_hour: 2 * CUBIC_METRE,
            max_per_hour: i64::from(sanity.flow_max_m3h) * CUBIC_METRE,
            coarsest_step: 10 * CUBIC_METRE,
            units: &[1],
        },
        Counter::AllocatorUnits => {
            Limits { floor_per_hour: 10 * UNIT, max_per_hour: 1_000 * UNIT, coarsest_step: 10 * UNIT, units: &[] }
        }
        Counter::OpenTime => {
            Limits { floor_per_hour: OPEN_S_MAX, max_per_hour: OPEN_S_MAX, coarsest_step: 2 * OPEN_S_MAX, units: &[] }
        }
    }
}

/// The validated readings of one register of one meter.
#[derive(Debug, Clone, Default)]
pub struct Registers {
    pub history: History,
    /// Its readings in the order of time, also those that do not count.
    readings: Vec<Reading>,
    edits: Edits,
    due_dates: DueDates,
    /// The quality flags and the edit of the readings that have any.
    origins: BTreeMap<(u64, Source), (u32, u64)>,
    /// The slots of late readings, by their times.
    slots: BTreeMap<u64, u64>,
    /// The history of energy with the months before it, and the rises that were left out of it.
    pub(super) series: Series,
    pub(super) bursts: Vec<Burst>,
}

impl Registers {
    /// The key of the polled reading of this time.
    pub(super) fn slot_of(&self, at: u64) -> u64 {
        self.slots.get(&at).copied().unwrap_or(at)
    }

    /// The quality flags of the polled reading of this time.
    pub(super) fn flags_at(&self, at: u64) -> u32 {
        self.origins.get(&(at, Source::Polled)).map_or(0, |(flags, _)| *flags)
    }

    fn unvoided(&self) -> Vec<&Reading> {
        self.readings.iter().filter(|reading| !self.edits.voids(reading)).collect()
    }

    /// Why it is not known what an allocator with these `labels` counted in `span`.
    pub(super) fn due_date_doubt(&self, labels: &Labels, span: (u64, u64)) -> Option<Message> {
        match DueDate::of(labels) {
            Err(text) => Some(coded!(remark::DueDateWrong { text })),
            Ok(DueDate::Unknown) => {
                may_hide_due_date(&self.unvoided(), &self.due_dates, span).then(|| coded!(remark::DueDateUnknown))
            }
            Ok(_) => None,
        }
    }

    /// Whether both values of the exchange that is nearest to `at` continue the readings around them.
    pub fn exchange_fits(&self, at: u64) -> bool {
        let installed = self.readings.iter().filter(|reading| reading.source == Source::Installed);
        let first = installed.min_by_key(|reading| reading.at.abs_diff(at));
        first.is_none_or(|first| self.history.fits(first.at - 1) && self.history.fits(first.at))
    }

    /// Whether somebody has voided what the meter sent at this time.
    pub fn is_voided(&self, at: u64) -> bool {
        self.edits.voids(&Reading { at, ..Reading::default() })
    }

    /// The readings from `from` to `to`, both included, as they are judged.
    pub fn judged(&self, (from, to): (u64, u64), unit: Unit) -> impl Iterator<Item = api::BillReading> {
        let readings = self.readings.iter().skip(self.readings.partition_point(|reading| reading.at < from));
        readings.take_while(move |reading| reading.at <= to).map(move |reading| {
            let (flags, edit) = self.origins.get(&(reading.at, reading.source)).copied().unwrap_or_default();
            let source = match reading.source {
                Source::Installed | Source::Manual => "manual",
                Source::DueDate | Source::Restart => "due-date",
                Source::Polled => POLLED,
                Source::Imported => "imported",
            };
            let verdict = match self.history.reading_at(reading.at) {
                _ if self.edits.voids(reading) => "voided",
                Some(good) if good == reading => billing::READING_USED,
                Some(_) => "replaced",
                None => "ignored",
            };
            api::BillReading {
                at: reading.at,
                value: reading.value,
                value_in_unit: unit.text(Some(reading.value)),
                identity: reading.device.clone(),
                source: source.to_owned(),
                edit,
                verdict: verdict.to_owned(),
                flags: Quality(flags).words(),
                raw: Vec::new(),
            }
        })
    }
}

/// What is loaded of a meter.
struct Loaded<'a> {
    days: Days,
    registers: Vec<Register>,
    /// About one reading a month, in the order of time.
    months: Vec<Reading>,
    edits: &'a [StoredEdit],
    due_date: DueDate,
    validated: Registers,
}

pub(super) struct Loader<'a> {
    pub zone: &'a PlantZone,
    counter: Counter,
    limits: Limits,
}

/// Widens `days` on both sides. No moment is before 1970.
pub(super) fn widened(days: Days, by: i64) -> Days {
    let from = days.from.saturating_sub(by.days()).max(jiff::civil::date(1970, 1, 2));
    Days { from, to: days.to.saturating_add((by + 1).days()) }
}

impl<'a> Loader<'a> {
    pub fn new(zone: &'a PlantZone, counter: Counter, sanity: &Sanity) -> Self {
        Self { zone, counter, limits: limits(counter, sanity) }
    }

    /// Gives the same rows as [`Self::around`] where they are cut by the stretches alone.
    pub async fn for_run(
        &self,
        store: &mut BillingStore,
        meters: &[&Meter],
        period: Days,
    ) -> Result<Vec<Registers>, DatabaseError> {
        let is_by_months = |meter: &&&Meter| {
            meter.edits.is_empty() && meter.stretches.iter().all(|it| it.days.from.day() == 1 && it.days.to.day() == 1)
        };
        let ids = Vec::from_iter(meters.iter().filter(is_by_months).map(|meter| meter.place.id));
        if ids.is_empty() || !matches!(self.counter, Counter::AllocatorUnits | Counter::OpenTime) {
            return self.around(store, meters, period).await;
        }
        let near = widened(period, NEAR_DAYS);
        let days = Days { from: near.from.first_of_month(), ..near };
        let needed = Vec::from_iter(days.from.series(1.month()).take_while(|month| *month < period.to));
        let needed = Vec::from_iter(needed.into_iter().map(|month| (month, self.zone.bounds(Days::month(month).to).0)));
        let (months, others) = store.counter_months(self.counter, &ids, days, self.zone).await?;
        let (mut months, mut others) = (by_key(months, |it| it.ends[0].meter), by_key(others, |it| it.meter));
        let by_months = |meter: &&Meter| {
            let (months, others) =
                (months.remove(&meter.place.id)?, others.remove(&meter.place.id).unwrap_or_default());
            self.by_months(meter, days, &needed, months, others)
        };
        let sampled = Vec::from_iter(meters.iter().map(by_months));
        let rest = Vec::from_iter(
            meters.iter().zip(&sampled).filter(|(_, sampled)| sampled.is_none()).map(|(meter, _)| *meter),
        );
        let mut rest = if rest.is_empty() { Vec::new() } else { self.around(store, &rest, period).await? }.into_iter();
        Ok(sampled.into_iter().filter_map(|sampled| sampled.or_else(|| rest.next())).collect())
    }

    /// Validates a register by the ends of its months. `None` if its days may tell anything more. It has to have the `needed` months, which
    /// come with their ends.
    fn by_months(
        &self,
        meter: &Meter,
        days: Days,
        needed: &[(Date, u64)],
        months: Vec<CounterMonth>,
        mut registers: Vec<Register>,
    ) -> Option<Registers> {
        let has = |(month, end): &(Date, u64)| months.iter().any(|it| it.month == *month && it.ends[1].at < *end);
        let is_even = |month: &CounterMonth| month.steepest.is_some_and(|rise| rise <= self.limits.floor_per_hour);
        let end = needed.last()?.1;
        let is_later = |register: &Register| register.edit == 0 && register.at >= end;
        (needed.iter().all(has) && months.iter().all(is_even) && registers.iter().all(is_later)).then_some(())?;
        registers.extend(months.into_iter().flat_map(|month| month.ends));
        let (due_date, months, validated) =
            (DueDate::of(meter.labels()).unwrap_or_default(), Vec::new(), Registers::default());
        let validated = self.validate(&Loaded { days, registers, months, edits: &[], due_date, validated });
        (validated.history.is_regular() && validated.history.ends()?.1.at >= end).then_some(validated)
    }

    /// Loads and validates the registers around `period`, in the order of `meters`, which is that of their ids.
    pub async fn around(
        &self,
        store: &mut BillingStore,
        meters: &[&Meter],
        period: Days,
    ) -> Result<Vec<Registers>, DatabaseError> {
        let near = widened(period, NEAR_DAYS);
        let mut all =
            self.load(store, meters.iter().map(|meter| (meter.place.id, meter.edits.as_slice())), near).await?;
        self.add_months(store, &mut all, period).await?;
        let mut further = BTreeMap::<Days, Vec<u64>>::new();
        for (meter, loaded) in meters.iter().zip(all.values_mut()) {
            loaded.due_date = DueDate::of(meter.labels()).unwrap_or_default();
            loaded.validated = self.validate(loaded);
            loaded.days = self.needed(meter, loaded, period);
            for more in
                [Days::new(loaded.days.from, near.from), Days::new(near.to, loaded.days.to)].into_iter().flatten()
            {
                further.entry(more).or_default().push(meter.place.id);
            }
        }
        let mut extended: BTreeSet<u64> = further.values().flatten().copied().collect();
        for (days, meters) in further {
            add(&mut all, store.registers(self.counter, &meters, days, self.zone).await?);
        }
        let days =
            all.iter().flat_map(|(meter, loaded)| self.days_of_changes(loaded).into_iter().map(|day| (*meter, day)));
        let single = store
            .readings_of_days(self.counter, days.filter(|(_, day)| near.contains(*day)).collect(), self.zone)
            .await?;
        extended.extend(single.iter().map(|register| register.meter));
        add(&mut all, single);
        let validated = |(meter, loaded): (u64, Loaded<'_>)| {
            let validated = if extended.contains(&meter) { self.validate(&loaded) } else { loaded.validated };
            self.screened(validated, &loaded.months)
        };
        Ok(all.into_iter().map(validated).collect())
    }

    /// Loads and validates the registers of these days only. Each meter comes with the days of which every reading is wanted.
    pub async fn within(
        &self,
        store: &mut BillingStore,
        meters: &[(u64, BTreeSet<Date>)],
        days: Days,
    ) -> Result<BTreeMap<u64, Registers>, DatabaseError> {
        let ids: Vec<u64> = meters.iter().map(|(meter, _)| *meter).collect();
        let edits = by_key(store.edits_in_effect(&ids).await?, |edit| edit.message.meter_id);
        let with_edits = ids.iter().map(|meter| (*meter, edits.get(meter).map_or(&[][..], Vec::as_slice)));
        let mut all = self.load(store, with_edits, days).await?;
        let single = meters.iter().flat_map(|(meter, days)| days.iter().map(|day| (*meter, *day)));
        add(&mut all, store.readings_of_days(self.counter, single.collect(), self.zone).await?);
        self.add_months(store, &mut all, days).await?;
        Ok(all.iter().map(|(meter, loaded)| (*meter, self.screened(self.validate(loaded), &loaded.months))).collect())
    }

    async fn add_months(
        &self,
        store: &mut BillingStore,
        all: &mut BTreeMap<u64, Loaded<'_>>,
        period: Days,
    ) -> Result<(), DatabaseError> {
        if !self.counter.is_energy() {
            return Ok(());
        }
        let earlier = Days { from: widened(period, FAR_DAYS).from, to: period.from };
        let ids: Vec<u64> = all.keys().copied().collect();
        let mut months = by_key(store.monthly_registers(self.counter, &ids, earlier).await?, |register| register.meter);
        for (meter, loaded) in all {
            let registers = months.remove(meter).unwrap_or_default();
            let Registers { readings, edits, .. } = self.edited(&registers, loaded.edits, earlier);
            loaded.months = readings.into_iter().filter(|reading| !edits.voids(reading)).collect();
        }
        Ok(())
    }

    fn screened(&self, mut registers: Registers, months: &[Reading]) -> Registers {
        if self.counter.is_energy() {
            (registers.series, registers.bursts) = high_low::screen(&mut registers.history, months);
        }
        registers
    }

    async fn load<'e>(
        &self,
        store: &mut BillingStore,
        meters: impl Iterator<Item = (u64, &'e [StoredEdit])>,
        days: Days,
    ) -> Result<BTreeMap<u64, Loaded<'e>>, DatabaseError> {
        let mut all = BTreeMap::new();
        for (meter, edits) in meters {
            let (registers, months, due_date, validated) = Default::default();
            all.insert(meter, Loaded { days, registers, months, edits, due_date, validated });
        }
        let ids: Vec<u64> = all.keys().copied().collect();
        add(&mut all, store.registers(self.counter, &ids, days, self.zone).await?);
        Ok(all)
    }

    /// The days that a meter needs, by what those near the period show.
    fn needed(&self, meter: &Meter, loaded: &Loaded<'_>, period: Days) -> Days {
        let near = &loaded.validated.history;
        let (mut days, far) = (widened(period, NEAR_DAYS), widened(period, FAR_DAYS));
        let [from, to] = [period.from, period.to].map(|day| self.zone.bounds(day).0);
        // Zeros at the beginning may be false ones that have lasted.
        let has_begin = |(first, last): (&Reading, &Reading)| {
            first.at <= from && first.value != 0 && (last.at >= to || last.at - first.at >= REFERENCE_MS)
        };
        let first = near.readings_from(0).find(|reading| !reading.source.is_derived());
        if !first.zip(near.ends().map(|(_, last)| last)).is_some_and(has_begin) {
            days.from = far.from;
        }
        if near.ends().is_none_or(|(_, last)| last.at < to) {
            days.to = far.to;
        }
        // All periods of a standstill have to see its catch-up, and that period all of the standstill, or their amounts do not add up.
        if self.counter.is_energy() {
            let is_settled =
                |edit: &StoredEdit| matches!(edit.change, Change::Settlement { days, .. } if days.meets(period));
            if stands_still(near, to, edits_of(loaded.edits, self.counter).any(is_settled)) {
                days.to = far.to;
            }
            if [from, to].into_iter().any(|boundary| may_catch_up_across(&loaded.validated.unvoided(), boundary)) {
                days = days.spanning(widened(period, CATCH_UP_DAYS));
            }
            if catches_up_first(near, from) {
                days.from = far.from;
            }
        }
        // Every later period is in the wrong unit, too.
        let rescaled = high_low::rescaled_at(near, &loaded.months).map(|at| self.zone.day_of(UnixMillis(at)));
        let changed = meter.facts.unit_changed.into_iter().chain(rescaled).min();
        let changed = changed.map(|day| widened(Days { from: day, to: day }, 2 * NEAR_DAYS).from);
        Days { from: changed.map_or(days.from, |changed| changed.min(days.from)), ..days }
    }

    /// Returns the days on which only single readings tell what happened when.
    fn days_of_changes(&self, loaded: &Loaded<'_>) -> BTreeSet<Date> {
        let Registers { readings, edits, .. } = &loaded.validated;
        let polled = || readings.iter().filter(|reading| reading.source == Source::Polled);
        let changes =
            polled().zip(polled().skip(1)).filter(|(one, next)| next.value < one.value || next.device != one.device);
        let times = changes.map(|(one, next)| (one.at, next.at)).chain(edits.voids.iter().copied());
        times.flat_map(<[u64; 2]>::from).map(|at| self.zone.day_of(UnixMillis(at))).collect()
    }

    fn validate(&self, loaded: &Loaded<'_>) -> Registers {
        let mut edited = self.edited(&loaded.registers, loaded.edits, loaded.days);
        if self.counter == Counter::AllocatorUnits {
            edited.due_dates = due_dates(self.zone, &loaded.registers, loaded.due_date, loaded.days);
            let added = edited.due_dates.readings(&edited.unvoided());
            edited.readings.extend(added);
            edited.readings.sort_by_key(|reading| (reading.at, reading.source));
        }
        Registers { history: History::edited(&edited.readings, &edited.edits, self.limits), ..edited }
    }

    /// Returns the readings with their edits, without a history.
    fn edited(&self, registers: &[Register], stored: &[StoredEdit], days: Days) -> Registers {
        let span = self.zone.bounds(days.from).0..self.zone.bounds(days.to).0;
        let (mut edits, mut origins, mut readings) = (Edits::default(), BTreeMap::new(), Vec::new());
        // Of two edits for one time, the newer counts.
        for StoredEdit { change, message } in edits_of(stored, self.counter).rev() {
            match *change {
                Change::Reading { at, value } | Change::Correction { at, value } if span.contains(&at) => {
                    readings.push(Reading { at, value, source: Source::Manual, ..Reading::default() });
                    origins.entry((at, Source::Manual)).or_insert((0, message.id));
                }
                Change::Exchange { at, last, first } if span.contains(&at) => {
                    edits.exchanges.push(Exchange { at, last, first });
                }
                Change::Void { from, to } => edits.voids.push((from, to)),
                _ => {}
            }
        }
        let mut slots = BTreeMap::new();
        for register in registers {
            let mut reading = reading(register, self.counter);
            // An edit may name a late reading by its slot.
            let is_corrected =
                |edit: &StoredEdit| matches!(edit.change, Change::Correction { at, .. } if at == register.slot);
            let is_voided = || edits.voids(&Reading { at: register.slot, ..Reading::default() });
            if register.at != register.slot && (is_voided() || edits_of(stored, self.counter).any(is_corrected)) {
                reading.at = register.slot;
            }
            slots.extend((reading.at != register.slot).then_some((reading.at, register.slot)));
            if register.quality != 0 || register.edit != 0 {
                origins.entry((reading.at, reading.source)).or_insert((register.quality, register.edit));
            }
            readings.push(reading);
        }
        let mut readings = edits.with_exchanges(readings);
        readings.dedup_by_key(|reading| (reading.at, reading.source));
        Registers { readings, edits, origins, slots, ..Registers::default() }
    }
}

/// Whether the register shows the same from `end` to its last reading. One that has never moved counts only if its row `is_settled`.
fn stands_still(history: &History, end: u64, is_settled: bool) -> bool {
    let Some((first, last)) = history.ends() else { return false };
    let at_end = history.readings_from(end).next();
    at_end.is_some_and(|reading| reading.value == last.value) && (is_settled || first.value != last.value)
}

/// Whether the register shows the same from its first reading until `begin`, and then rises far more than in its next step. Without the
/// start of that standstill, validation may have taken the rise for a jump.
fn catches_up_first(history: &History, begin: u64) -> bool {
    let pairs = history.readings_from(0).zip(history.readings_from(0).skip(1));
    let mut steps =
        pairs.map(|(one, next)| (next.at, next.value.saturating_sub(one.value))).skip_while(|(_, rise)| *rise == 0);
    let Some(((end, rise), (_, next))) = steps.next().zip(steps.next()) else { return false };
    begin < end && rise > CATCH_UP_MIN && rise / CATCH_UP_FACTOR > next
}

/// Whether the register stands still at `boundary`, and then rises by more than on the next day. The periods on both sides have to see the
/// same days around that standstill, or they divide the rise in two ways.
fn may_catch_up_across(readings: &[&Reading], boundary: u64) -> bool {
    let (before, after) = readings.split_at(readings.partition_point(|reading| reading.at <= boundary));
    let Some(still) = before.last() else { return false };
    let Some(risen) = after.iter().find(|reading| reading.value != still.value) else { return false };
    let stood_still = readings.iter().any(|it| it.value == still.value && it.at.abs_diff(still.at) >= NEXT_DAY_MS);
    let next = after.iter().find(|reading| reading.at >= risen.at + NEXT_DAY_MS);
    let rise = risen.value.saturating_sub(still.value);
    stood_still && rise > SMALL_CATCH_UP && next.is_none_or(|next| rise > next.value.saturating_sub(risen.value))
}

fn add(all: &mut BTreeMap<u64, Loaded<'_>>, registers: Vec<Register>) {
    for register in registers {
        if let Some(loaded) = all.get_mut(&register.meter) {
            loaded.registers.push(register);
        }
    }
}

fn reading(register: &Register, counter: Counter) -> Reading {
    let flags = Quality(register.quality);
    let is_ambiguous = match counter {
        Counter::Energy | Counter::CoolingEnergy | Counter::AllocatorUnits => flags.has(Quality::AMBIGUOUS_ENERGY),
        Counter::Volume => flags.has(Quality::AMBIGUOUS_VOLUME),
        Counter::OpenTime => false,
    };
    Reading {
        at: register.at,
        value: register.value,
        device: register.identity.clone(),
        has_error: flags.has(Quality::METER_ERROR),
        unit_changed: flags.has(Quality::UNIT_CHANGED),
        is_ambiguous,
        source: if register.edit == 0 { Source::Polled } else { Source::Imported },
    }
}
