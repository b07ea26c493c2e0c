//! The stored sums of release 0.3.0. They stay in the database until every node is upgraded, and a leader of this release does not
//! update them.

use raft_store::state::level::FeatureLevel;
use sql::connection::{DatabaseError, Session, if_table_exists};

const WITHDRAWALS: [&str; 6] = [
    "UPDATE keeper_progress SET day = '1970-01-01', after_meter = 0, zone = '-' WHERE duty = 'summed'",
    "DELETE FROM recent_day",
    "UPDATE recent_hour SET digest = NULL",
    "DELETE FROM open_total",
    "DELETE FROM heat_name_part",
    "DELETE FROM heat_label_sum",
];

/// Keeps nodes of 0.3.0 from answering with them. If such a node becomes the leader, it makes them anew.
pub async fn withdraw_retired_sums(session: &mut Session, level: FeatureLevel) -> Result<(), DatabaseError> {
    if level < FeatureLevel::CARRIED_CHARGES {
        for sql in WITHDRAWALS {
            if_table_exists(session.execute(sql).await)?;
        }
    }
    Ok(())
}
