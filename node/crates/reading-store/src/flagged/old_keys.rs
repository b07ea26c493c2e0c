//! The table `flagged_slot`, in which nodes of release 0.2.0 search. It is written until `flag_bitmap` exists.

use protocol::api::peer::SpoolRecord;
use sql::connection::{DatabaseError, OnDuplicate, Session, Table, if_table_exists};
use sql::row;

use super::{ANY_DOUBT, FRAME, flags_of};

/// The key of `keeper_progress` with the first day of UTC that is complete.
pub const PROGRESS_KEY: &str = "flagged";
const KEYS: Table = Table { name: "flagged_slot", on_duplicate: OnDuplicate::Keep };

pub(super) async fn note(session: &mut Session, records: &[&SpoolRecord]) -> Result<(), DatabaseError> {
    let key = |record: &&SpoolRecord| {
        let flag = flags_of(record).into_iter().find(|flag| [ANY_DOUBT, FRAME].contains(flag))?;
        let (slot, kind) = (session.moment(record.slot).ok()?, u8::try_from(record.kind).ok()?);
        Some(row! { is_missed: u8::from(flag == FRAME), slot, meter_id: record.meter, kind })
    };
    let keys = records.iter().filter_map(key).collect();
    if_table_exists(KEYS.insert(session, keys).await).map(drop)
}
