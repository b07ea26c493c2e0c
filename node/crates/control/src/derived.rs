//! All tables that hearth derives from others, behind one interface. `verify` finds the entries that differ from their source, `outdate`
//! marks them, and the leader's maintenance and analysis rebuild what is marked.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use analysis::Analysis;
use base::config::Sanity;
use heat_store::HeatStore;
use plant_state::State;
use reading_store::derived::{Comparison, Entry, Scope};
use reading_store::rollup::verify as rollups;
use reading_store::{DatabaseError, flag_index};

/// A writer marks the counts of its rows within this time after it has committed them.
const SECOND_COMPARISON_AFTER: Duration = Duration::from_secs(2);

/// Tables that are rebuilt together. Each comes after its sources.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Derived {
    LastReadings,
    FlagIndex,
    ReadingDays,
    ReadingMonths,
    DayCounts,
    QuarterCounts,
    PackedCounts,
    HeatDays,
    HeatSums,
}

impl Derived {
    pub const ALL: [Self; 9] = [
        Self::LastReadings,
        Self::FlagIndex,
        Self::ReadingDays,
        Self::ReadingMonths,
        Self::DayCounts,
        Self::QuarterCounts,
        Self::PackedCounts,
        Self::HeatDays,
        Self::HeatSums,
    ];

    pub const fn tables(self) -> &'static [&'static str] {
        match self {
            Self::LastReadings => &["reading_latest"],
            Self::FlagIndex => &["flag_bitmap"],
            Self::ReadingDays => &["reading_day", "counter_day", "late_reading"],
            Self::ReadingMonths => &["reading_month", "counter_month"],
            Self::DayCounts => &["slot_tally"],
            Self::QuarterCounts => &["slot_total"],
            Self::PackedCounts => &["slot_pack"],
            Self::HeatDays => &["heat_meter_day", "heat_meter", "heat_place"],
            Self::HeatSums => &["heat_place_day", "heat_unit_day"],
        }
    }
}

/// The derived tables of one database.
#[derive(Debug)]
pub struct DerivedTables {
    pub store: HeatStore,
    pub state: Arc<State>,
    pub sanity: Sanity,
}

impl DerivedTables {
    pub async fn verify(&mut self, derived: Derived, scope: Scope<'_>) -> Result<Comparison, DatabaseError> {
        let first = self.compare(derived, scope).await?;
        if first.wrong.is_empty() {
            return Ok(first);
        }
        tokio::time::sleep(SECOND_COMPARISON_AFTER).await;
        let mut second = self.compare(derived, scope).await?;
        second.wrong.retain(|entry| first.wrong.contains(entry));
        Ok(second)
    }

    async fn compare(&mut self, derived: Derived, scope: Scope<'_>) -> Result<Comparison, DatabaseError> {
        let session = &mut self.store.session;
        match derived {
            Derived::LastReadings => rollups::compare_last_readings(session, scope).await,
            Derived::FlagIndex => flag_index::compare(session, scope).await,
            Derived::ReadingDays => rollups::compare_days(session, scope).await,
            Derived::ReadingMonths => rollups::compare_months(session, scope).await,
            Derived::DayCounts => ledger::verify::compare_days(session, scope).await,
            Derived::QuarterCounts => ledger::verify::compare_quarters(session, scope).await,
            Derived::PackedCounts => ledger::verify::compare_packs(session, scope).await,
            Derived::HeatDays | Derived::HeatSums => match self.analysis().await? {
                Some(mut analysis) if derived == Derived::HeatDays => analysis.compare_days(scope).await,
                // Places belong to no block of meters.
                Some(mut analysis) if scope.block == 0 => analysis.compare_sums(scope.days).await,
                _ => Ok(Comparison::default()),
            },
        }
    }

    /// `wrong` are entries of `scope`.
    pub async fn outdate(
        &mut self,
        derived: Derived,
        scope: Scope<'_>,
        wrong: &BTreeSet<Entry>,
    ) -> Result<(), DatabaseError> {
        let session = &mut self.store.session;
        match derived {
            Derived::LastReadings => rollups::rebuild_last_readings(session, wrong).await,
            Derived::FlagIndex => flag_index::rebuild(session, scope.zone, wrong).await,
            Derived::ReadingDays => rollups::outdate_days(session, wrong).await,
            Derived::ReadingMonths => rollups::outdate_months(session, wrong).await,
            Derived::DayCounts => ledger::verify::outdate_days(session, wrong).await,
            Derived::QuarterCounts => ledger::verify::outdate_quarters(session, scope.block, wrong).await,
            Derived::PackedCounts => ledger::verify::outdate_packs(session, scope.block, wrong).await,
            Derived::HeatDays | Derived::HeatSums => match self.analysis().await? {
                Some(mut analysis) if derived == Derived::HeatDays => analysis.outdate_days(wrong).await,
                Some(mut analysis) => analysis.outdate_sums(wrong).await,
                None => Ok(()),
            },
        }
    }

    async fn analysis(&mut self) -> Result<Option<Analysis<'_>>, DatabaseError> {
        Analysis::of_stored(&mut self.store, Arc::clone(&self.state), &self.sanity).await
    }
}
