//! One step of the leader's work on the counts of days and quarters.

use plant_state::UnixMillis;
use reading_store::PlantZone;
use sql::connection::{DatabaseError, Session};

use crate::{day_counts, quarter_counts};

/// Does one step of counting the closed days and quarters. Returns false if there was nothing to do.
pub async fn count_closed_slots(
    session: &mut Session,
    zone: &PlantZone,
    now: UnixMillis,
) -> Result<bool, DatabaseError> {
    let meters = day_counts::count_requested(session, zone, now).await?;
    // A closed day is requested only when few requests are left, so they stay few even when years are counted at once.
    let has_room = meters < session.settings.rollup_meters;
    let has_new_day = has_room && day_counts::request_closed_day(session, zone, now).await?;
    let has_quarters = quarter_counts::count_outdated(session, zone).await?;
    Ok(meters > 0 || has_new_day || has_quarters)
}
