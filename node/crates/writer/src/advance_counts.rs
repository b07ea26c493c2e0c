//! When the newest slots of a large plant are counted in advance. Those of a smaller one are counted within a second when somebody asks.

use std::time::Duration;

use base::clock::Moment;
use mysql::{DatabaseError, PackRepair, PlantZone, RecentCount, Session};

/// From so many meters on, the open slots of the whole plant are counted.
const METERS_FOR_TOTALS: usize = 100_000;
/// From so many on, today's slots are counted by place and line.
const METERS_FOR_GROUPS: usize = 5_000;
/// From the end of a count to the next.
const PAUSE_MIN: Duration = Duration::from_secs(60);
const PAUSE_MAX: Duration = Duration::from_secs(600);
/// A count by groups is followed by a pause so many times as long.
const PAUSE_FACTOR: u32 = 9;

#[derive(Debug, Default)]
pub(super) struct AdvanceCounts {
    totals_counted_at: Option<Moment>,
    groups_counted_at: Option<Moment>,
    /// The time that the steps of the last count by groups have taken.
    groups_took: Duration,
    under_way: Option<RecentCount>,
    /// It works in the pauses.
    repair: Option<PackRepair>,
}

fn is_over(pause: Duration, since: Option<Moment>) -> bool {
    since.is_none_or(|at| Moment::now().since(at) >= pause)
}

impl AdvanceCounts {
    /// Returns whether a count is under way. One that fails is given up, and has its pause.
    pub(super) async fn step(
        &mut self,
        session: &mut Session,
        zone: &PlantZone,
        meters: usize,
    ) -> Result<bool, DatabaseError> {
        if meters >= METERS_FOR_TOTALS && is_over(PAUSE_MIN, self.totals_counted_at) {
            let counted = mysql::count_open_slots(session).await;
            self.totals_counted_at = Some(Moment::now());
            counted?;
        }
        let (began, pause) = (Moment::now(), (self.groups_took * PAUSE_FACTOR).clamp(PAUSE_MIN, PAUSE_MAX));
        let was_under_way = self.under_way.is_some();
        let left = match self.under_way.take() {
            Some(count) => count.step(session).await,
            None if meters >= METERS_FOR_GROUPS && is_over(pause, self.groups_counted_at) => {
                self.groups_took = Duration::ZERO;
                RecentCount::begin(session, zone).await
            }
            None => return self.repair(session).await,
        };
        self.groups_took += Moment::now().since(began);
        self.groups_counted_at = Some(Moment::now());
        self.under_way = left?;
        let is_complete = was_under_way && self.under_way.is_none();
        self.repair = if is_complete { Some(PackRepair::begin(session, zone).await?) } else { None };
        Ok(self.under_way.is_some() || is_complete)
    }

    async fn repair(&mut self, session: &mut Session) -> Result<bool, DatabaseError> {
        if let Some(repair) = self.repair.take() {
            self.repair = repair.step(session).await?;
        }
        Ok(self.repair.is_some())
    }
}
