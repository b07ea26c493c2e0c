//! Finds the days that a run leaves out, because runs that were issued before it have billed them for the same places.

use std::collections::BTreeMap;

use billing::{IssuedDays, LeftOut, PlaceKey, Run, RunState};
use billing_store::BillingStore;
use plant_state::planted::Bug;
use plant_state::registry::PLACES;
use reading_store::DatabaseError;

use super::Calculator;

/// Returns when `run`, or the first run that it corrects, was issued; the latest moment for a draft. A correction keeps the place of
/// its run in this order, and so its days.
fn first_issued_at(run: &Run, issued: &[Run]) -> u64 {
    match issued.iter().find(|other| other.id == run.corrects) {
        Some(corrected) => first_issued_at(corrected, issued),
        None if run.state == RunState::Issued => run.issued_at,
        None => u64::MAX,
    }
}

impl Calculator {
    /// Returns the calculator for the period and the meters of `run`, which gives way to those of the `issued` runs that came before it.
    /// A run that does not select by places may lack meters of its homes, so no run gives way to it.
    pub(super) fn of_run(&self, run: &Run, issued: &[Run]) -> Self {
        let gives_way = !Bug::BillOverlap.is_planted();
        let comes_before = |other: &&Run| {
            let has_whole_homes = other.selector().names().all(|name| PLACES.contains(&name));
            other.is_in_force() && has_whole_homes && first_issued_at(other, issued) < first_issued_at(run, issued)
        };
        let overlapping =
            issued.iter().filter(|other| gives_way && other.period.meets(run.period)).filter(comes_before);
        let issued_days = |other: &Run| Some(IssuedDays { days: other.period.shared_with(run.period)?, run: other.id });
        let issued_before = overlapping.filter_map(issued_days).collect();
        Self { period: run.period, selector: run.selector(), issued_before, ..self.clone() }
    }

    /// Whether it goes on from `run`: that ends before its period, or has billed some days of it.
    pub(super) fn follows(&self, run: &Run) -> bool {
        run.period.to <= self.period.from || self.issued_before.iter().any(|issued| issued.run == run.id)
    }

    /// Loads what it leaves out in `buildings`.
    pub(super) async fn left_out(
        &self,
        store: &mut BillingStore,
        buildings: &[PlaceKey],
    ) -> Result<BTreeMap<PlaceKey, LeftOut>, DatabaseError> {
        let mut all = BTreeMap::<PlaceKey, LeftOut>::new();
        for issued in self.issued_before.iter().filter(|_| !buildings.is_empty()) {
            for statement in store.statements_of_buildings(issued.run, buildings).await?.iter().filter(|it| it.days > 0)
            {
                all.entry(statement.place.building_key()).or_default().add_statement(statement, *issued);
            }
            for stored in store.rows_of_buildings(issued.run, buildings).await? {
                let place = stored.row.place();
                // Meters without any place have nothing in common.
                if place.depth() > 0 {
                    all.entry(place.building_key()).or_default().add_place(place, *issued);
                }
            }
        }
        Ok(all)
    }
}
