//! The addresses there are to find, how many probes that takes at least, and what a search asked, from the line's ledger.
//!
//! ```text
//!   FFFFFFFF several --> 0FFFFFFF nobody   1FFFFFFF one: found   2FFFFFFF several --> 20FFFFFF ..
//!   needed   1 for the beginning, 10 for each mask with several behind it
//!
//!   68 0B 0B 68 53 FD 52 ..   a probe      nobody: silent
//!   10 7B FD ..               a readout    several at once: collided
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::Serialize;

use crate::efficiency::account::Account;
use crate::field::config::{MbusOptions, MeterConfig};
use crate::field::line_timing::LineTiming;
use crate::field::reply::AnswerFault;
use crate::ledger::Event;
use crate::random::mix;

/// The most meters on one line.
pub const MOST: u32 = 1_000;
/// Makers on one line: ELS, KAM, SEN, LUG, in the letters of EN 13757-3 clause 5.6.
const MAKERS: [u16; 4] = [0x1593, 0x2C2D, 0x4CAE, 0x32A7];
/// Identifications there are.
const IDENTIFICATIONS: u64 = 100_000_000;
/// Digits of one.
const DIGITS: usize = 8;

/// `count` heat meters with secondary addresses only.
pub fn scattered(count: u32, seed: u64) -> Vec<MeterConfig> {
    let mut ids = BTreeSet::new();
    let mut throws = (0_u64..).map(|nth| mix(seed.wrapping_mul(0x1_0000).wrapping_add(nth)));
    let mut meters = Vec::new();
    while meters.len() < count as usize {
        let Some(throw) = throws.next() else { break };
        let id = throw % IDENTIFICATIONS;
        if ids.insert(id) {
            let maker = MAKERS.iter().cycle().nth((throw >> 60) as usize % MAKERS.len()).unwrap_or(&0x1593);
            meters.push(meter(format!("{id:08}{maker:04X}0104")));
        }
    }
    meters
}

fn meter(address: String) -> MeterConfig {
    let mbus = MbusOptions { primary: 0, ..MbusOptions::default() };
    MeterConfig { name: format!("m-{address}"), dialect: "mbus".to_owned(), address, mbus, ..MeterConfig::default() }
}

/// The probes of a walk over the digits that never asks for nothing: one for the beginning, ten for each mask that several
/// of `addresses` are behind.
pub fn needed(addresses: &[String]) -> u32 {
    let mut behind: BTreeMap<&str, u32> = BTreeMap::new();
    for address in addresses {
        for length in 0..DIGITS {
            *behind.entry(address.get(..length).unwrap_or_default()).or_default() += 1;
        }
    }
    let several = behind.values().filter(|count| **count > 1).count();
    1 + 10 * u32::try_from(several).unwrap_or(u32::MAX)
}

/// Address and CI of a selection, and where they stand in it.
const SELECTION: (&str, std::ops::Range<usize>) = ("FD52", 10..14);

/// What was asked.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize)]
pub struct Tally {
    /// Selections sent.
    pub probes: u32,
    /// Of them those that nobody acknowledged.
    pub silent: u32,
    /// Requests for data.
    pub readouts: u32,
    /// Of them those that several answered at once.
    pub collided: u32,
    /// Where the line's time went.
    pub account: Account,
    /// Time by physics / time that passed without the meters' lag.
    pub efficiency: f64,
}

impl Tally {
    /// What happened on `line`, which runs at `baud`.
    pub fn of(events: &[Event], line: &str, baud: u32) -> Self {
        let (mut answered, mut collided) = (BTreeSet::new(), BTreeSet::new());
        for event in events {
            if let Event::Answer(answer) = event {
                answered.insert(answer.request);
                if answer.fault.as_deref() == Some(AnswerFault::Collision.name()) {
                    collided.insert(answer.request);
                }
            }
        }
        let account = Account::of(events, line, LineTiming::new(baud, Duration::ZERO));
        let mut tally = Self { account, efficiency: account.efficiency(), ..Self::default() };
        for event in events {
            match event {
                Event::Request(request) if request.line == line && is_selection(&request.hex) => {
                    tally.probes += 1;
                    tally.silent += u32::from(!answered.contains(&request.id));
                }
                Event::Request(request) if request.line == line => {
                    tally.readouts += 1;
                    tally.collided += u32::from(collided.contains(&request.id));
                }
                _ => {}
            }
        }
        tally
    }
}

fn is_selection(hex: &str) -> bool {
    let (said, place) = SELECTION;
    hex.starts_with("68") && hex.get(place) == Some(said)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_scattered_by_the_seed_and_no_identification_is_given_twice() {
        let addresses = |seed| scattered(250, seed).into_iter().map(|meter| meter.address).collect::<Vec<_>>();
        assert_eq!(addresses(1), addresses(1));
        assert_ne!(addresses(1), addresses(2));
        let ids: BTreeSet<_> = addresses(1).iter().filter_map(|a| a.get(..DIGITS).map(str::to_owned)).collect();
        assert_eq!(ids.len(), 250);
    }

    #[test]
    fn a_walk_needs_ten_probes_for_each_mask_that_several_are_behind() {
        let needed = |ids: &[&str]| needed(&ids.iter().map(|id| (*id).to_owned()).collect::<Vec<_>>());
        assert_eq!(needed(&["12345678"]), 1);
        assert_eq!(needed(&["12345678", "22345678"]), 11);
        assert_eq!(needed(&["12345678", "13345678", "22345678"]), 21);
        assert_eq!(needed(&["12345678", "12345679"]), 81);
    }

    #[test]
    fn a_selection_is_told_from_a_request_for_data_and_from_other_data_sent_to_the_selected() {
        assert!(is_selection("680B0B6853FD52FFFFFFFFFFFFFFFF9A16"));
        assert!(!is_selection("107BFD7816") && !is_selection("68030368 53FD50A016"));
    }
}
