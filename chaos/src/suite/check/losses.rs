//! The accepted readings that the table lacks, against the losses that hearth has reported.

use std::collections::HashMap;

use super::{Excuse, Exemption};
use crate::judge::database::Row;
use crate::suite::fault::Fault;
use crate::suite::history::{History, Injected, Origin, SpoolEntry};

/// An accepted reading that the table lacks.
pub struct Loss<'a> {
    pub entry: &'a SpoolEntry,
    /// Its spool was damaged, and the number in the status covers it.
    pub is_reported: bool,
    pub exemption: Option<Exemption>,
}

/// Finds them all. Of the pushed readings of a slot, the table has to keep only the earliest.
pub fn find(history: &History) -> Vec<Loss<'_>> {
    let rows: HashMap<_, _> = history.tables.rows.iter().map(|row| (row.key(), row)).collect();
    let mut reported = history.spool_losses.clone();
    let mut losses = Vec::new();
    let mut accepted = Vec::from_iter(history.accepted_readings());
    // The newest are those that were still waiting.
    accepted.sort_by_key(|entry| -entry.at);
    for entry in accepted {
        match (rows.get(&entry.row.key()), entry.origin) {
            (Some(row), Origin::Pushed) if row.read_at_ms <= entry.row.read_at_ms => {}
            (Some(row), Origin::Polled) if is_row_of(row, entry) => {}
            (Some(row), Origin::Polled) => {
                let is_other_poll = history.spooled.iter().any(|other| is_row_of(row, other));
                let exemption = is_other_poll.then_some(Excuse::PolledTwice);
                losses.push(Loss { entry, is_reported: false, exemption: exemption.map(Exemption::Excused) });
            }
            _ => {
                let left = damage(history, entry).and_then(|damage| reported.get_mut(&damage.episode));
                let is_reported = left.filter(|left| **left > 0).map(|left| *left -= 1).is_some();
                losses.push(Loss { entry, is_reported, exemption: excuse(history, entry).map(Exemption::Excused) });
            }
        }
    }
    losses
}

/// Whether `row` has the columns of `entry`. The leader may add the flags of a change, and `extra`.
pub fn is_row_of(row: &Row, entry: &SpoolEntry) -> bool {
    row.key() == entry.row.key() && entry.origin != Origin::Missed && row.as_spooled() == entry.row.as_spooled()
}

/// The damage to the spool of `entry` while it may have waited for the database.
pub fn damage<'a>(history: &'a History, entry: &SpoolEntry) -> Option<&'a Injected> {
    let mut faults = history.faults.iter().filter(|injected| injected.fault.damages_spool());
    faults.find(|injected| {
        let waiting = history.unconfirmed_since(injected.episode)..=injected.span.to;
        injected.target == entry.node && waiting.contains(&entry.at)
    })
}

/// What excuses the loss of `entry` without a number.
fn excuse(history: &History, entry: &SpoolEntry) -> Option<Excuse> {
    let may_wait = |injected: &&Injected| history.unconfirmed_since(injected.episode) <= entry.at;
    let mut removals = history.accepted_losses.iter().filter(|(at, node)| *node == entry.node && entry.at <= *at);
    if removals.any(|(at, _)| history.faults.iter().filter(may_wait).any(|injected| injected.span.has(*at))) {
        return Some(Excuse::LostNode);
    }
    let damage = damage(history, entry)?;
    history.faults.iter().filter(|other| other.episode == damage.episode).find_map(|other| match other.fault {
        Fault::FlipLog if other.target == entry.node => Some(Excuse::UncountedLoss),
        fault => fault.reverts_database().then_some(Excuse::LostReplayWindow),
    })
}
