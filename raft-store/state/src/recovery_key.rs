//! The key that encrypts the cluster's backups (docs/operate/recovery.md#the-recovery-key).

use super::access::Secret;
use super::{Refused, Reply, State};

/// The cluster's recovery key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecoveryKey {
    /// The passphrase of the backups.
    pub key: Secret,
    /// A person has confirmed that a copy is kept elsewhere.
    pub is_confirmed: bool,
}

/// A change of the recovery key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RecoveryKeyChange {
    /// Gives the cluster its key. A cluster that has one keeps it, since backups depend on it.
    Create(Secret),
    /// A person has a copy elsewhere.
    Confirm,
}

impl State {
    pub(super) fn change_recovery_key(&mut self, change: &RecoveryKeyChange) -> Result<Reply, Refused> {
        match (change, &mut self.recovery_key) {
            (RecoveryKeyChange::Create(_), Some(_)) => {}
            (RecoveryKeyChange::Create(key), None) => {
                self.recovery_key = Some(RecoveryKey { key: key.clone(), is_confirmed: false });
            }
            (RecoveryKeyChange::Confirm, Some(present)) => present.is_confirmed = true,
            (RecoveryKeyChange::Confirm, None) => return Err(Refused::Stale("the recovery key".to_owned())),
        }
        Ok(Reply::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_key_stays_and_only_a_key_that_exists_is_confirmed() {
        let create = |key: &str| RecoveryKeyChange::Create(Secret(key.to_owned()));
        let mut state = State::default();
        assert!(state.change_recovery_key(&RecoveryKeyChange::Confirm).is_err());
        for change in [create("first"), RecoveryKeyChange::Confirm, create("second")] {
            state.change_recovery_key(&change).expect("applied");
        }
        assert_eq!(state.recovery_key, Some(RecoveryKey { key: Secret("first".to_owned()), is_confirmed: true }));
    }
}
