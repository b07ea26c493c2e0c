//! The day summaries of meters.
//!
//! A new reading can change what validation says of the days before it: it closes a gap, or shows that a value was false. So the
//! consumption of a few days before the requested ones is compared with what is stored. If even the first of them has changed,
//! the meter is requested again from further back.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use billing::{Counter, Days, Device, Place};
use heat::{DaySummary, Sample, Used};
use heat_store::{HeatDay, Member, Members, Requests};
use jiff::ToSpan as _;
use jiff::civil::Date;
use plant_state::plant::Selector;
use reading_store::DatabaseError;
use reading_store::heat_requests::Request;

use super::{Analysis, rooms, slices};
use consumption::bills::{Calculator, DailyUse, Meter};

/// Days before the requested ones that are compared, and by how many a meter is taken back further.
pub(super) const COMPARED_DAYS: i32 = 3;
const FURTHER_DAYS: i32 = 31;
/// Days that are calculated together.
const SLICE_DAYS: usize = 70;
/// Meters that are requested from at most so many days back are not calculated together with the others.
const RECENT_DAYS: i32 = 7;
const HOUR_MS: u64 = 3_600_000;
/// A day's summary needs the readings of so long a time before it and after it.
const SAMPLES_AROUND_MS: (u64, u64) = (26 * HOUR_MS, HOUR_MS + 1);

/// One meter in one slice of days.
struct MeterDays<'a> {
    meter: &'a Meter,
    energy: DailyUse,
    volume: DailyUse,
    /// By the number of the day.
    stored: BTreeMap<usize, HeatDay>,
}

/// Meters that are analysed together.
struct Batch<'a> {
    requests: &'a Requests,
    ids: Vec<u64>,
    /// The first day that was requested, and the first one that is compared.
    from: Date,
    compared_from: Date,
    /// Where the meters were known to be.
    known: BTreeSet<Member>,
    /// Where they turn out to have days, or are now.
    found: BTreeSet<Member>,
}

/// Those of some meters that the analysis is about.
struct Devices {
    calculator: Calculator,
    meters: Vec<Meter>,
    sensors: Vec<Meter>,
}

/// Days that differ from what is stored.
#[derive(Default)]
struct Changes {
    written: Vec<HeatDay>,
    removed: Vec<HeatDay>,
}

impl Analysis<'_> {
    pub(super) async fn summarise_meters(&mut self, requests: &Requests) -> Result<Vec<Request>, DatabaseError> {
        let recent = self.last_day().saturating_sub(RECENT_DAYS.days());
        let firsts = requests.subjects.iter().map(|(meter, from)| (*meter, self.first_day(*from)));
        let (lately, long_ago): (BTreeMap<_, _>, _) = firsts.partition(|(_, from)| *from >= recent);
        let mut next = Vec::new();
        for meters in [lately, long_ago] {
            let Some(from) = meters.values().copied().min() else { continue };
            self.reach_back_to(from).await?;
            next.extend(self.summarise(requests, meters.into_keys().collect(), from).await?);
        }
        Ok(next)
    }

    /// The sums of days that were never analysed need all meters that were read then.
    async fn reach_back_to(&mut self, from: Date) -> Result<(), DatabaseError> {
        let Ok(added) = Days::new(from, self.days.requested.from) else { return Ok(()) };
        let were_read = self.store.has_readings_in(added).await?;
        self.days.requested.from = from;
        self.store.begin().await?;
        self.store.set_analysed_days(&self.days).await?;
        self.store.request_analysis(Vec::from_iter(were_read.then_some(Request::all_meters(Some(from))))).await?;
        self.store.commit().await
    }

    async fn summarise(
        &mut self,
        requests: &Requests,
        ids: Vec<u64>,
        from: Date,
    ) -> Result<Vec<Request>, DatabaseError> {
        let compared_from = from.saturating_sub(COMPARED_DAYS.days()).max(self.days.requested.from);
        let known = self.store.members(Members::OfMeters(&ids)).await?.into_iter().collect();
        let mut batch = Batch { requests, ids, from, compared_from, known, found: BTreeSet::new() };
        for slice in slices(Days { from: compared_from, ..self.days.requested }, SLICE_DAYS) {
            self.summarise_slice(&mut batch, slice).await?;
        }
        self.forget_former(&batch).await?;
        // Not only what has changed: an interrupted leader may have stored more.
        let next = |Member { place, .. }| [Request::sums(&place, Some(compared_from)), Request::findings(&place)];
        Ok(batch.known.union(&batch.found).cloned().flat_map(next).collect())
    }

    async fn devices(&mut self, ids: &[u64], period: Days) -> Result<Devices, DatabaseError> {
        let everything = Selector::from_iter([]);
        let calculator = Calculator::new(self.store, Arc::clone(&self.state), self.sanity, period, everything).await?;
        let calculator = calculator.with_peer_samples(self.peer_samples.clone());
        let mut meters = calculator.meters(self.store, ids).await?;
        let sensors = Vec::from_iter(meters.extract_if(.., |meter| rooms::may_be_sensor(meter)));
        meters.retain(|meter| meter.has(Counter::Energy) && Device::branch(&meter.place.labels).is_none());
        Ok(Devices { calculator, meters, sensors })
    }

    /// How many days of these meters are stored, and those that contradict the readings, each with its meter.
    pub(super) async fn differing_days(
        &mut self,
        ids: &[u64],
        period: Days,
    ) -> Result<(usize, BTreeSet<(Date, u64)>), DatabaseError> {
        let Devices { calculator, meters, sensors } = self.devices(ids, period).await?;
        let members = self.store.members(Members::OfMeters(ids)).await?;
        let members = BTreeSet::from_iter(members.iter().map(|member| (member.meter, member.place.id())));
        let mut stored = 0;
        let mut differing = BTreeSet::new();
        for days in self.load(&calculator, &meters).await? {
            let meter = days.meter.place.id;
            stored += days.stored.len();
            for (number, (day, place)) in period.each().zip(days.place_ids()).enumerate() {
                let is_lost = days.stored.get(&number).is_some_and(|it| !members.contains(&(meter, it.place)));
                if is_lost || days.is_measured(number) && !days.is_as_stored(number, place) {
                    differing.insert((day, meter));
                }
            }
        }
        let rooms = self.room_days(&calculator, &sensors, period.from, &BTreeSet::new()).await?;
        differing.extend(rooms.written.iter().chain(&rooms.removed).map(|it| (period.day(it.day), it.meter)));
        Ok((stored, differing))
    }

    async fn summarise_slice(&mut self, batch: &mut Batch<'_>, period: Days) -> Result<(), DatabaseError> {
        let Devices { calculator, meters, sensors } = self.devices(&batch.ids, period).await?;
        let all = self.load(&calculator, &meters).await?;
        batch.found.extend(all.iter().flat_map(|days| days.members(period)));
        let Changes { mut written, mut removed } = self.changes(&calculator, &all, batch.from).await?;
        let known = batch.known.iter().map(|member| member.meter).collect();
        let rooms = self.room_days(&calculator, &sensors, batch.from, &known).await?;
        batch.found.extend(rooms.members);
        written.extend(rooms.written);
        removed.extend(rooms.removed);
        let analysed_from = self.days.requested.from;
        let further = period.from.saturating_sub(FURTHER_DAYS.days()).max(analysed_from);
        let may_go_back = period.from == batch.compared_from && period.from > analysed_from;
        let go_back = written.iter().chain(&removed).filter(|it| it.day == 0 && may_go_back);
        let go_back = go_back.map(|it| Request::meter(it.meter, Some(further))).collect();
        if self.store.begin_results(batch.requests).await? {
            self.store.add_members(&Vec::from_iter(batch.found.difference(&batch.known))).await?;
            self.store.set_heat_days(period, &written).await?;
            self.store.remove_heat_days(period, &removed).await?;
            self.store.request_analysis(go_back).await?;
            self.store.commit().await?;
        }
        Ok(())
    }

    /// Days before `from` keep their summary unless their consumption or place has changed.
    async fn changes(
        &mut self,
        calculator: &Calculator,
        all: &[MeterDays<'_>],
        from: Date,
    ) -> Result<Changes, DatabaseError> {
        let period = calculator.period;
        let mut changes = Changes::default();
        let mut by_first_day = BTreeMap::<Date, Vec<&MeterDays<'_>>>::new();
        all.iter().for_each(|days| by_first_day.entry(days.first_revised(period, from)).or_default().push(days));
        for (first, group) in by_first_day {
            let (begin, end) = calculator.span(Days { from: first, to: period.to });
            let span = (begin.saturating_sub(SAMPLES_AROUND_MS.0), end + SAMPLES_AROUND_MS.1);
            let ids: Vec<u64> = group.iter().map(|days| days.meter.place.id).collect();
            let mut samples = self.store.samples(&ids, span).await?;
            for (meter, days) in ids.into_iter().zip(group) {
                for (number, summary) in days.summaries(calculator, first, &samples.remove(&meter).unwrap_or_default())
                {
                    let stored = days.stored.get(&number).copied();
                    changes.written.extend(summary.filter(|_| summary != stored));
                    changes.removed.extend(stored.filter(|_| summary.is_none()));
                }
            }
        }
        Ok(changes)
    }

    /// Forgets where meters have never been after all. Their places may go with that, and no later step would find the places
    /// above them, or the findings of a meter that is nowhere.
    async fn forget_former(&mut self, batch: &Batch<'_>) -> Result<(), DatabaseError> {
        let former = Vec::from_iter(batch.known.difference(&batch.found));
        if !former.is_empty() && self.store.begin_results(batch.requests).await? {
            let above = former.iter().flat_map(|member| member.place.lineage());
            self.store
                .request_analysis(above.map(|it| Request::sums(&it, Some(batch.compared_from))).collect())
                .await?;
            self.store.remove_members_without_days(&former).await?;
            let placed: BTreeSet<u64> = batch.found.iter().map(|member| member.meter).collect();
            let gone = Vec::from_iter(former.iter().map(|member| member.meter).filter(|meter| !placed.contains(meter)));
            let findings = self.store.holding_findings_of(&gone).await?;
            self.store.close_findings(&findings.iter().map(|it| it.id).collect(), self.now.0).await?;
            self.store.commit().await?;
        }
        Ok(())
    }

    async fn load<'m>(
        &mut self,
        calculator: &Calculator,
        meters: &'m [Meter],
    ) -> Result<Vec<MeterDays<'m>>, DatabaseError> {
        let ids: Vec<u64> = meters.iter().map(|meter| meter.place.id).collect();
        let mut stored = BTreeMap::<u64, BTreeMap<usize, HeatDay>>::new();
        for day in self.store.heat_days(&ids, calculator.period).await? {
            stored.entry(day.meter).or_default().insert(day.day, day);
        }
        let meters = Vec::from_iter(meters);
        let energy = calculator.daily(self.store, &meters, Counter::Energy).await?;
        let volume = calculator.daily(self.store, &meters, Counter::Volume).await?;
        let days = |((meter, energy), volume): ((&'m Meter, _), _)| MeterDays {
            stored: stored.remove(&meter.place.id).unwrap_or_default(),
            meter,
            energy,
            volume,
        };
        Ok(meters.into_iter().zip(energy).zip(volume).map(days).collect())
    }
}

impl MeterDays<'_> {
    fn used(&self, day: usize) -> [Option<Used>; 2] {
        [&self.energy, &self.volume].map(|counter| counter.used.get(day).copied().flatten())
    }

    /// The id of its place on each day.
    fn place_ids(&self) -> impl Iterator<Item = u64> {
        self.meter.places().flat_map(|(days, place)| std::iter::repeat_n(place.id(), days.each().len()))
    }

    fn members(&self, period: Days) -> Vec<Member> {
        let used_on = || period.each().zip(&self.energy.used).filter_map(|(day, used)| used.map(|_| day));
        let with_days = self.meter.places().filter(|(days, _)| used_on().any(|day| days.contains(day)));
        let present = (!self.meter.place.is_removed).then(|| Place::of(&self.meter.place.labels));
        with_days
            .map(|(_, place)| place)
            .chain(present)
            .map(|place| Member { meter: self.meter.place.id, place })
            .collect()
    }

    fn is_as_stored(&self, day: usize, place: u64) -> bool {
        match (self.stored.get(&day), self.used(day)) {
            (Some(HeatDay { summary: it, place: stored, .. }), used) => {
                let amounts = [(it.energy, it.estimated_energy), (it.volume, it.estimated_volume)];
                *stored == place && used == amounts.map(|(amount, estimated)| Some(Used { amount: amount?, estimated }))
            }
            (None, [energy, _]) => energy.is_none(),
        }
    }

    /// Now, or as it is stored. An estimate also depends on the neighbours, and is not revised when they change.
    fn is_measured(&self, day: usize) -> bool {
        let [energy, volume] = self.used(day);
        let is_now = energy.is_some() && [energy, volume].iter().flatten().all(|used| used.estimated == 0);
        let stored = self.stored.get(&day).map(|stored| stored.summary);
        is_now || stored.is_some_and(|it| it.energy > Some(0) && it.estimated_energy == 0 && it.estimated_volume == 0)
    }

    /// `from`, or an earlier day that differs from what is stored.
    fn first_revised(&self, period: Days, from: Date) -> Date {
        let mut before = period.each().zip(self.place_ids()).enumerate().take_while(|(_, (day, _))| *day < from);
        before
            .find(|(number, (_, place))| !self.is_as_stored(*number, *place))
            .map_or(from.max(period.from), |(_, (day, _))| day)
    }

    /// From `first` on, each with the number of its day. A day without energy has none.
    fn summaries(&self, calculator: &Calculator, first: Date, polled: &[Sample]) -> Vec<(usize, Option<HeatDay>)> {
        let samples = self.samples(polled);
        let summary = |number: usize, day: Date, place: u64| {
            let bounds = calculator.zone.bounds(day);
            let [energy, volume] = self.used(number);
            let mut summary = DaySummary::of(bounds, Some(energy?), volume, &samples);
            let is_kept = polled
                .get(polled.partition_point(|sample| sample.at < bounds.0))
                .is_some_and(|next| next.at < bounds.1);
            // The temperatures outlast the readings that they came from.
            if let Some(stored) = self.stored.get(&number).filter(|_| !is_kept && summary.supply.is_none()) {
                (summary.supply, summary.return_) = (stored.summary.supply, stored.summary.return_);
            }
            Some(HeatDay { meter: self.meter.place.id, day: number, place, summary })
        };
        let days = calculator.period.each().zip(self.place_ids()).enumerate().filter(|(_, (day, _))| *day >= first);
        days.map(|(number, (day, place))| (number, summary(number, day, place))).collect()
    }

    /// The polled readings that nobody has voided; where there are none, the registers that were imported, entered or rolled up.
    fn samples(&self, polled: &[Sample]) -> Vec<Sample> {
        let energy = &self.energy.registers;
        let volume = &self.volume.registers;
        let is_near_polled = |at: u64| {
            let next = polled.get(polled.partition_point(|sample| sample.at + HOUR_MS < at));
            next.is_some_and(|sample| sample.at <= at + HOUR_MS)
        };
        let others =
            energy.history.readings_from(0).filter(|reading| !is_near_polled(reading.at)).map(|reading| Sample {
                at: reading.at,
                energy: Some(reading.value),
                volume: volume.history.reading_at(reading.at).map(|reading| reading.value),
                ..Sample::default()
            });
        let is_valid = |sample: &Sample| !energy.is_voided(sample.at) && !volume.is_voided(sample.at);
        let mut samples: Vec<Sample> = polled.iter().copied().filter(is_valid).chain(others).collect();
        samples.sort_by_key(|sample| sample.at);
        samples
    }
}
