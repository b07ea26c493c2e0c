//! The meters whose homes have their heating suspended. Rules about too little heat leave them out on those days.

use std::collections::HashMap;

use billing::{Days, Place};
use jiff::civil::Date;
use plant_state::registry::Registry;
use reading_store::{DatabaseError, Session};

#[derive(Debug, Default)]
pub(super) struct Suspensions {
    /// The version of the households that it was read from; `None` until it is read.
    version: Option<u64>,
    by_meter: HashMap<u64, Vec<Days>>,
}

impl Suspensions {
    /// Reads them for the meters of `registry`, unless no household has changed since the last time.
    pub async fn refresh(&mut self, session: &mut Session, registry: &Registry) -> Result<(), DatabaseError> {
        let version = Some(billing_store::households_version(session).await?);
        if version == self.version {
            return Ok(());
        }
        let households = billing_store::classified_households(session).await?;
        let meters = registry.all_meters().take_while(|_| !households.is_empty());
        let spans =
            meters.filter_map(|it| Some((it.id.0, households.get(&Place::of(registry.labels(it)))?.suspensions())));
        *self = Self { version, by_meter: spans.collect() };
        Ok(())
    }

    pub fn has(&self, meter: u64, day: Date) -> bool {
        self.by_meter.get(&meter).is_some_and(|spans| spans.iter().any(|days| days.contains(day)))
    }
}
