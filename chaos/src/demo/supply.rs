//! Lets the supply of a station of the town fail, and brings it back.

use anyhow::{Context as _, Result, ensure};

use super::events::EventLog;
use crate::clock::{MICROS_PER_SECOND, Stamp};
use crate::field::supply::FAILED_CELSIUS;
use crate::town::{Station, Town};

/// What is done to a station's supply.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Change {
    Fail,
    Restore,
    /// Fails a supply that works, and restores one that has failed.
    Toggle,
}

/// Changes the supply of the station with this name; without a name, that of the first one.
pub(super) fn change(town: &Town, station: Option<&str>, change: Change, events: &EventLog) -> Result<()> {
    let found = town.stations().find(|it| station.is_none_or(|station| it.name == station));
    let Station { name, supply, .. } = found.with_context(|| {
        let names = Vec::from_iter(town.stations().map(|it| it.name)).join(", ");
        let station = station.unwrap_or_default();
        format!("the town has no station \"{station}\": use one of {names}")
    })?;
    let has_failed = supply.has_failed();
    ensure!(change != Change::Fail || !has_failed, "the supply of {name} has failed already: restore it first");
    ensure!(change != Change::Restore || has_failed, "the supply of {name} works: let it fail first");
    // Meters may have been read in this second.
    supply.switch((Stamp::now().wall / MICROS_PER_SECOND + 1) as f64);
    events.add(if has_failed {
        format!("the supply of station {name} is back")
    } else {
        format!("the supply of station {name} has failed: its water has {FAILED_CELSIUS} °C")
    });
    Ok(())
}
