//! When the counts of slots are packed: those of yesterday and today in regular passes, and those of earlier days in the pauses.

use std::time::Duration;

use base::clock::Moment;
use ledger::Packing;
use reading_store::{DatabaseError, PlantZone, Session};

/// The pause between two passes, as a multiple of the time that the last one took. It stays between `PAUSE_MIN` and `PAUSE_MAX`.
const PAUSE_FACTOR: u32 = 9;
const PAUSE_MIN: Duration = Duration::from_secs(60);
const PAUSE_MAX: Duration = Duration::from_secs(600);

#[derive(Debug, Default)]
pub(super) struct Packer {
    recent: Option<Packing>,
    /// The moment at which the last step of the `recent` pass ended. `took` is the time that its steps have taken.
    stepped_at: Option<Moment>,
    took: Duration,
    past: Option<Packing>,
}

impl Packer {
    /// Does one step of packing, and returns whether a pass is under way. A pass that fails is given up, and has its pause.
    pub(super) async fn step(
        &mut self,
        session: &mut Session,
        zone: &PlantZone,
        has_open_hours: bool,
    ) -> Result<bool, DatabaseError> {
        let began = Moment::now();
        let pause = (self.took * PAUSE_FACTOR).clamp(PAUSE_MIN, PAUSE_MAX);
        let left = match self.recent.take() {
            Some(pass) => pass.step(session).await,
            None if self.stepped_at.is_none_or(|at| began.since(at) >= pause) => {
                self.took = Duration::ZERO;
                Packing::of_recent_days(session, zone, has_open_hours).await
            }
            None => return self.pack_past(session).await,
        };
        self.took += Moment::now().since(began);
        self.stepped_at = Some(Moment::now());
        self.recent = left?;
        if self.recent.is_none() {
            self.past = Packing::of_past_days(session, zone).await?;
        }
        Ok(self.recent.is_some() || self.past.is_some())
    }

    async fn pack_past(&mut self, session: &mut Session) -> Result<bool, DatabaseError> {
        if let Some(pass) = self.past.take() {
            self.past = pass.step(session).await?;
        }
        Ok(self.past.is_some())
    }
}
