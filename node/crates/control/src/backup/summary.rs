//! A few numbers in each backup, which tell whether the plant has changed much since, without the cost of decoding its state.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use plant_state::State;
use plant_state::registry::Meters;
use serde::{Deserialize, Serialize};

/// Meters are dealt into this many groups by their ids.
const GROUPS: usize = 64;
/// A change in this many groups is large, and so is one of a tenth of the meters.
const LARGE_GROUPS: u64 = 16;

/// Durable as JSON (docs/develop/formats.md): fields are only added.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Summary {
    pub meters: u64,
    /// A digest of each group. Another release may hash in another way, which costs one more backup.
    groups: Vec<u64>,
    /// The number of the last radio key.
    last_key: u32,
    /// The number of the last change of billing data.
    last_change: u64,
    /// A digest of which version of each profile is in force.
    profiles: u64,
    /// The revision of the cluster's settings.
    settings: u64,
    /// Since when the plant has meters, as far as its backups tell; Unix ms.
    pub meters_since: u64,
}

impl Summary {
    pub fn differs_much_from(&self, earlier: &Self) -> bool {
        let changed = self.groups.iter().zip(&earlier.groups).filter(|(now, then)| now != then).count() as u64;
        let are_many = changed >= (earlier.meters / 10).clamp(1, LARGE_GROUPS);
        are_many
            || self.profiles != earlier.profiles
            || self.settings != earlier.settings
            || self.last_key != earlier.last_key
            || self.last_change != earlier.last_change
    }
}

/// Makes summaries, and goes through the meters only when they have changed.
#[derive(Debug, Default)]
pub struct Summarizer {
    meters: Meters,
    groups: Vec<u64>,
}

impl Summarizer {
    pub fn summary(&mut self, state: &State) -> Summary {
        let meters = &state.registry.meters;
        if self.groups.is_empty() || !self.meters.ptr_eq(meters) {
            self.groups = digests(meters);
            self.meters = meters.clone();
        }
        Summary {
            meters: meters.len() as u64,
            groups: self.groups.clone(),
            last_key: state.radio.last_key,
            last_change: state.inventory.last_change,
            profiles: profiles_digest(state),
            settings: state.settings.revision,
            meters_since: state.membership.created_at.0,
        }
    }
}

fn profiles_digest(state: &State) -> u64 {
    let mut digest = DefaultHasher::new();
    for (name, profile) in &state.profiles.all {
        (name, profile.in_force, &profile.exceptions).hash(&mut digest);
    }
    digest.finish()
}

fn digests(meters: &Meters) -> Vec<u64> {
    let mut groups = vec![DefaultHasher::new(); GROUPS];
    for (id, meter) in meters.iter() {
        if let Some(group) = groups.get_mut((id.0 % GROUPS as u64) as usize) {
            meter.hash(group);
        }
    }
    groups.iter().map(DefaultHasher::finish).collect()
}

#[cfg(test)]
mod tests {
    use plant_state::{Entry, UnixMillis};
    use status::testing::{applied, line, meter};

    use super::*;

    /// A plant of `count` meters, of which the first `disabled` are disabled.
    fn summary(count: u8, disabled: u8) -> Summary {
        let at = UnixMillis(1);
        let spec =
            |n: u8| plant_state::registry::MeterSpec { enabled: n > disabled, ..meter(&format!("m{n}"), "l", n) };
        let mut state = State::default();
        applied(&mut state, vec![Entry::ImportLines { at, lines: vec![line("l", [].into())] }]);
        if count > 0 {
            applied(&mut state, vec![Entry::ImportMeters { at, meters: (1..=count).map(spec).collect() }]);
        }
        Summarizer::default().summary(&state)
    }

    #[test]
    fn the_first_meter_a_tenth_of_the_meters_a_key_a_profile_and_billing_data_are_large_changes() {
        assert!(summary(1, 0).differs_much_from(&summary(0, 0)));
        assert!(summary(0, 0).differs_much_from(&summary(1, 0)));
        let earlier = summary(100, 0);
        let found = [(100, 0), (109, 0), (100, 9), (110, 0), (100, 10)].map(|(count, off)| summary(count, off));
        assert_eq!(found.map(|now| now.differs_much_from(&earlier)), [false, false, false, true, true]);
        assert!(Summary { profiles: 1, ..earlier.clone() }.differs_much_from(&earlier));
        assert!(Summary { settings: 1, ..earlier.clone() }.differs_much_from(&earlier));
        assert!(Summary { last_key: 1, ..earlier.clone() }.differs_much_from(&earlier));
        assert!(Summary { last_change: 1, ..earlier.clone() }.differs_much_from(&earlier));
    }
}
