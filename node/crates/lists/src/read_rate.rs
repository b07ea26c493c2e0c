//! The read rate of a group of slots, from its counts.

use api_messages::admin::LedgerGroup;

pub const fn read(group: &LedgerGroup) -> u64 {
    group.on_time + group.late + group.backfilled
}

/// Neither open nor waiting.
pub const fn closed(group: &LedgerGroup) -> u64 {
    read(group) + group.missed + group.unaccounted
}

/// The share that was read of what is closed, in hundredths of a percent, cut: 10,000 means all.
pub fn share(group: &LedgerGroup) -> Option<u64> {
    (u128::from(read(group)) * 10_000).checked_div(closed(group).into())?.try_into().ok()
}
