//! Every consumption figure is calculated here, a page of meters at a time: for reports, series and billing runs alike.
//!
//! ```text
//!   meters      the period of each, cut where its labels, account or tariff change --+
//!   histories   its readings and edits, validated by `vee` --------------------------+--> rows --> draft, monthly: by `billing`
//!   neighbours  the histories of meters near it, where it has a gap -----------------+
//!   references  what `high-low` compares each row with -------------------------+
//!   moved_devices   the devices that have gone from one meter to another, and hold the rows of both
//!   temperatures, peaks   the mean temperatures of its water, and its highest days, where a tariff charges by them
//!   left_out    the days that issued runs have billed already
//!   charging    from rows to statements      issued_runs, continuation, outdated   what issued runs mean for a draft, and for themselves
//! ```

mod charging;
mod comparison;
mod continuation;
mod days;
mod draft;
mod due_dates;
mod duplicate_devices;
mod exchanges;
mod histories;
mod hours;
mod issued_runs;
mod left_out;
mod meters;
mod monthly;
mod moved_devices;
mod neighbours;
mod outdated;
mod peaks;
mod peer_samples;
mod predecessors;
mod references;
mod remarks;
mod rows;
mod temperatures;
mod trial;

use std::collections::BTreeSet;
use std::sync::Arc;

use base::config::Sanity;
use billing::{Counter, Days, IssuedDays, Row, Tariffs};
use billing_store::BillingStore;
pub use comparison::{Comparison, EarlierUse, comparisons, year_changes};
pub use days::DailyUse;
pub use draft::Draft;
pub(crate) use duplicate_devices::DeviceIndex;
use high_low::Season;
use histories::Loader;
pub use histories::Registers;
pub use issued_runs::IssuedRuns;
pub(crate) use issued_runs::buildings_with;
use jiff::civil::Date;
pub use meters::Meter;
use moved_devices::SharedSerialIndex;
pub use peer_samples::PeerSamples;
use plant_state::State;
use plant_state::plant::Selector;
use reading_store::{DatabaseError, PlantZone};
use references::PeerGroups;
pub use rows::is_as_reviewed;
use vee::{DegreeDays, Estimator, History, Part};

/// The number of meters that are calculated together.
pub const PAGE_METERS: usize = 500;

#[derive(Debug, Clone)]
pub struct Calculator {
    pub period: Days,
    pub zone: PlantZone,
    /// Labels are matched as they were on each day.
    selector: Selector,
    /// All of it, whoever asks.
    state: Arc<State>,
    sanity: Sanity,
    tariffs: Tariffs,
    /// The mean temperature of each day that has one, m°C.
    outdoor: Arc<[(Date, i32)]>,
    weather: DegreeDays,
    /// The same temperatures, for the range of a row.
    season: Season,
    peer_samples: PeerSamples,
    peer_groups: PeerGroups,
    serial_index: SharedSerialIndex,
    /// The runs whose days it leaves out, for the places that they have billed.
    issued_before: Vec<IssuedDays>,
}

/// The rows of one register of one meter in the period.
#[derive(Debug)]
pub struct MeterBill {
    pub meter: u64,
    pub name: String,
    pub registers: Registers,
    /// Its rows, each with what it was made from.
    pub rows: Vec<(Row, Calculated)>,
}

/// A row before any settlement.
#[derive(Debug)]
pub struct Calculated {
    pub part: Part,
    pub is_held: bool,
}

impl Calculator {
    pub async fn new(
        store: &mut BillingStore,
        state: Arc<State>,
        sanity: &Sanity,
        period: Days,
        selector: Selector,
    ) -> Result<Self, DatabaseError> {
        let zone = PlantZone::new(&state.plant.calendar.zone);
        let day = |(day, mean): (Date, i32)| (zone.bounds(day).0, zone.bounds(day).1, f64::from(mean) / 1_000.0);
        let outdoor: Arc<[_]> = store.outdoor_days().await?.into();
        let days: Vec<_> = outdoor.iter().copied().map(day).collect();
        let season = Season::of_weather(&days.iter().map(|(begin, _, mean)| (*begin, *mean)).collect::<Vec<_>>());
        let weather = DegreeDays::new(days);
        let tariffs = store.tariffs().await?;
        let peer_groups = PeerGroups::default();
        Ok(Self {
            period,
            selector,
            state,
            sanity: sanity.clone(),
            tariffs,
            outdoor,
            weather,
            season,
            peer_samples: PeerSamples::default(),
            peer_groups,
            serial_index: SharedSerialIndex::default(),
            issued_before: Vec::new(),
            zone,
        })
    }

    /// Uses these samples, for a caller that makes a calculator for each page of meters.
    #[must_use]
    pub fn with_peer_samples(self, peer_samples: PeerSamples) -> Self {
        Self { peer_samples, ..self }
    }

    pub(crate) const fn tariffs(&self) -> &Tariffs {
        &self.tariffs
    }

    /// Returns the first moment of `days` and the one after them, Unix ms.
    pub fn span(&self, days: Days) -> (u64, u64) {
        (self.zone.bounds(days.from).0, self.zone.bounds(days.to).0)
    }

    /// Calculates the rows of one register of `meters`. Rows are also cut at each of `cuts`. They are then the steps of a series, and get
    /// no range.
    pub async fn bills(
        &self,
        store: &mut BillingStore,
        meters: &[&Meter],
        counter: Counter,
        cuts: &[Date],
    ) -> Result<Vec<MeterBill>, DatabaseError> {
        let registers = Loader::new(&self.zone, counter, &self.sanity).around(store, meters, self.period).await?;
        self.bills_from(store, meters, registers, counter, cuts).await
    }

    /// Calculates the rows that a run has for `ids`, by register.
    async fn billed(
        &self,
        store: &mut BillingStore,
        ids: &[u64],
    ) -> Result<Vec<(Counter, Vec<MeterBill>)>, DatabaseError> {
        let is_billed = |meter: &Meter, counter| {
            self.is_billed(meter, counter) || counter == Counter::Volume && self.charges_water(meter)
        };
        let mut all = self.bills_where(store, ids, is_billed).await?;
        let of_heat = all.iter().filter(|(counter, _)| *counter == Counter::Energy).flat_map(|(_, bills)| bills);
        let heat_meters = BTreeSet::from_iter(of_heat.map(|bill| bill.meter));
        for (_, bills) in all.iter_mut().filter(|(counter, _)| *counter == Counter::Volume) {
            self.keep_charged_volumes(bills, &heat_meters);
            self.add_temperatures(store, bills).await?;
        }
        Ok(all)
    }

    async fn bills_where(
        &self,
        store: &mut BillingStore,
        ids: &[u64],
        is_wanted: impl Fn(&Meter, Counter) -> bool,
    ) -> Result<Vec<(Counter, Vec<MeterBill>)>, DatabaseError> {
        let meters = self.meters(store, ids).await?;
        let mut all = Vec::new();
        for counter in Counter::ALL {
            let having: Vec<_> = meters.iter().filter(|meter| is_wanted(meter, counter)).collect();
            if having.is_empty() {
                continue;
            }
            let registers = Loader::new(&self.zone, counter, &self.sanity).for_run(store, &having, self.period).await?;
            all.push((counter, self.bills_from(store, &having, registers, counter, &[]).await?));
        }
        Ok(all)
    }

    async fn bills_from(
        &self,
        store: &mut BillingStore,
        meters: &[&Meter],
        registers: Vec<Registers>,
        counter: Counter,
        cuts: &[Date],
    ) -> Result<Vec<MeterBill>, DatabaseError> {
        let weather = matches!(counter, Counter::Energy | Counter::AllocatorUnits).then_some(&self.weather);
        let pieces = |meter, history: &History, neighbours: &[&History]| {
            self.pieces(meter, counter, cuts, history, Estimator { neighbours, weather })
        };
        let mut all: Vec<_> = meters
            .iter()
            .zip(registers)
            .map(|(meter, registers)| (*meter, pieces(meter, &registers.history, &[]), registers))
            .collect();
        let gaps: Vec<_> = all
            .iter()
            .map(|(meter, pieces, _)| neighbours::gap_ends(meter, counter, pieces.iter().map(|piece| &piece.part)))
            .collect();
        let with_gaps = all.iter().zip(&gaps).filter(|(_, ends)| !ends.is_empty());
        let wanted: Vec<_> = with_gaps.map(|((meter, _, registers), ends)| (*meter, registers, ends)).collect();
        let near = neighbours::Neighbours::load(store, self, counter, &wanted).await?;
        for ((meter, estimated, registers), _) in all.iter_mut().zip(&gaps).filter(|(_, ends)| !ends.is_empty()) {
            *estimated = pieces(meter, &registers.history, &near.of(meter));
        }
        let unread = all.iter().filter(|(_, pieces, registers)| {
            // A first reading just after the end counts as that of the boundary, and gives a consumption of zero.
            let first_read = registers.history.ends().map(|(first, _)| first.at);
            pieces.iter().any(|piece| piece.part.used.is_none() || first_read > Some(self.span(piece.days).1))
        });
        let unread: Vec<u64> = unread.map(|(meter, ..)| meter.place.id).collect();
        let first_due = store.first_due(&unread).await?;
        let rows: Vec<_> =
            all.iter().flat_map(|(meter, pieces, _)| pieces.iter().map(|piece| (*meter, piece.days))).collect();
        let mut references = if cuts.is_empty() { self.references(store, counter, &rows).await? } else { None };
        let checked = all.iter().filter(|_| cuts.is_empty()).map(|(meter, _, registers)| (*meter, registers));
        let checked = Vec::from_iter(checked);
        if let Some(references) = &mut references {
            references.predecessors = self.predecessors(store, counter, &checked).await?;
        }
        let moved = self.moved_devices(store, counter, &checked).await?;
        let bill = |(meter, pieces, registers): (&Meter, _, Registers)| {
            let rows = self.rows(
                (meter, &registers),
                counter,
                pieces,
                references.as_ref(),
                moved.get(&meter.place.id).map_or(&[], Vec::as_slice),
                first_due.get(&meter.place.id).copied(),
            );
            MeterBill { meter: meter.place.id, name: meter.place.name.clone(), registers, rows }
        };
        Ok(all.into_iter().map(bill).collect())
    }
}
