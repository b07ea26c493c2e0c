//! Outlets: where the feed of readings is pushed to, and how far each receiver has acknowledged it.

use imbl::OrdMap;
use message_codes::coded;

use super::plant::Selector;
use super::radio::Password;
use super::{Refused, Reply};

/// Each has a task and a database connection on the leader.
pub const OUTLETS_MAX: usize = 16;

/// The part of the state about outlets.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Outlets {
    /// By name.
    pub all: OrdMap<String, Outlet>,
}

/// One receiver of the feed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outlet {
    /// What an administrator has set.
    pub settings: OutletSettings,
    /// The receiver has acknowledged the feed up to this cursor.
    pub cursor: String,
}

/// What is sent where.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct OutletSettings {
    /// The URL as it may be shown. Its scheme says what kind of outlet this is.
    pub receiver: String,
    /// `None` after the restore of an unencrypted backup of release 0.5.0 or earlier, unless there were none.
    pub secrets: Option<OutletSecrets>,
    /// `None`: all meters.
    pub selector: Option<Selector>,
    /// The path of the receiver's CAs; empty: the public ones.
    pub authority_file: String,
    /// The time between two deliveries, unless more is waiting.
    pub interval_s: u32,
    /// Whether the meters are announced to Home Assistant.
    pub home_assistant: bool,
}

/// What is never shown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutletSecrets {
    /// The whole URL. A webhook's path or query may hold a token.
    pub url: Password,
    /// The key of a webhook's signature, or the password for a broker.
    pub secret: Option<Password>,
}

/// A change of [`Outlets`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OutletChange {
    /// Refused if the name is taken.
    Add(Outlet),
    /// The cursor stays.
    Configure(OutletSettings),
    /// Forgets the outlet with its cursor.
    Remove,
    /// The receiver has acknowledged what lies between two cursors.
    Advance {
        /// Refused if the outlet is not here any more, as when a former leader proposes it.
        from: String,
        /// The new cursor.
        to: String,
    },
}

impl Outlets {
    pub(super) fn change(&mut self, name: &str, change: &OutletChange) -> Result<Reply, Refused> {
        let missing = || Refused::missing("outlet", name);
        match change {
            OutletChange::Add(_) if self.all.contains_key(name) => {
                return Err(Refused::Conflict(coded!(error::OutletExists { name })));
            }
            OutletChange::Add(_) if self.all.len() >= OUTLETS_MAX => {
                return Err(Refused::Conflict(coded!(error::OutletsTooMany { most: OUTLETS_MAX })));
            }
            OutletChange::Add(outlet) => drop(self.all.insert(name.to_owned(), outlet.clone())),
            OutletChange::Configure(settings) => {
                self.all.get_mut(name).ok_or_else(missing)?.settings = settings.clone();
            }
            OutletChange::Remove => drop(self.all.remove(name).ok_or_else(missing)?),
            OutletChange::Advance { from, to } => {
                let outlet = self.all.get_mut(name).ok_or_else(missing)?;
                if outlet.cursor != *from {
                    return Err(Refused::Stale(format!("the position of outlet {name}")));
                }
                outlet.cursor.clone_from(to);
            }
        }
        Ok(Reply::Done)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    fn outlet(secret: Option<&str>) -> Outlet {
        let password = |text: &str| Password { text: text.to_owned() };
        let secrets = Some(OutletSecrets { url: password("url"), secret: secret.map(password) });
        Outlet { settings: OutletSettings { secrets, ..OutletSettings::default() }, cursor: "0".to_owned() }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn a_cursor_moves_only_from_where_it_is_and_survives_other_changes(starts in prop::collection::vec(0_u32..6, 0..40)) {
            let mut outlets = Outlets::default();
            outlets.change("a", &OutletChange::Add(outlet(None)))?;
            let mut expected = 0;
            for start in starts {
                let advance = OutletChange::Advance { from: start.to_string(), to: (start + 1).to_string() };
                prop_assert_eq!(outlets.change("a", &advance).is_ok(), start == expected);
                expected += u32::from(start == expected);
                outlets.change("a", &OutletChange::Configure(OutletSettings::default()))?;
                prop_assert!(outlets.change("a", &OutletChange::Add(outlet(None))).is_err());
                prop_assert_eq!(outlets.all.get("a").map(|outlet| outlet.cursor.clone()), Some(expected.to_string()));
            }
        }
    }
}
