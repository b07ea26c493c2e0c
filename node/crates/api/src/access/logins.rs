//! Slows down whoever tries one password after the other.
//!
//! ```text
//!   wrong passwords in a row     0 .. 4     5     6     7  ..
//!   then wait                       0     1 s   2 s   4 s  ..  1 min       from one address, whatever the user
//!   for one user                    0 .. 19, then 1 s                      from any address: he himself can still log in
//! ```
//!
//! Logins at the OpenID provider that come to nothing are slowed down in the same way after the 30th from one address, so that no
//! stranger has the nodes ask the provider without end.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use base::clock::Moment;
use message_codes::coded;
use security::tls::port::source;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::Status;

/// Wrong passwords that cost no time.
const FREE: u32 = 5;
const FREE_OF_USER: u32 = 20;
const FREE_AT_PROVIDER: u32 = 30;
/// The longest wait.
const WAIT_MAX: Duration = Duration::from_secs(60);
/// After so long without a wrong password everything is forgotten.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(15 * 60);
/// Addresses and users that are remembered; beyond that everybody waits as if he was one of them.
const REMEMBERED_MAX: usize = 10_000;
/// Passwords are checked at the same time by this many; each check takes 19 MiB of memory.
const AT_ONCE: usize = 2;

/// Clones share what they know.
#[derive(Debug, Clone)]
pub struct Logins {
    failures: Arc<Mutex<HashMap<Source, Failures>>>,
    turns: Arc<Semaphore>,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum Source {
    Address(Option<IpAddr>),
    User(String),
    /// Logins at the OpenID provider, from this address.
    AtProvider(Option<IpAddr>),
    /// All that are too many to be remembered.
    Others,
}

#[derive(Debug, Clone, Copy)]
struct Failures {
    count: u32,
    last: Moment,
}

impl Default for Logins {
    fn default() -> Self {
        Self { failures: Arc::default(), turns: Arc::new(Semaphore::new(AT_ONCE)) }
    }
}

impl Logins {
    /// Waits for a turn to check a password. Refuses whoever has to wait because of wrong ones.
    pub async fn begin(&self, user: &str, address: Option<IpAddr>) -> Result<OwnedSemaphorePermit, Status> {
        self.refuse_early(&of_password(user, address), Moment::now())?;
        let turn = Arc::clone(&self.turns).acquire_owned().await;
        let turn = turn.map_err(|_| coded!(error::NodeStopping).unavailable())?;
        // Wrong ones may have come from the same address meanwhile.
        self.refuse_early(&of_password(user, address), Moment::now())?;
        Ok(turn)
    }

    /// Refuses whoever has to wait because of logins at the OpenID provider that came to nothing.
    pub fn begin_at_provider(&self, address: Option<IpAddr>) -> Result<(), Status> {
        self.refuse_early(&[at_provider(address)], Moment::now())
    }

    fn refuse_early(&self, sources: &[Source], now: Moment) -> Result<(), Status> {
        let failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        let waits = sources.iter().chain(&[Source::Others]).map(|source| {
            let failures = failures.get(source);
            failures.map_or(Duration::ZERO, |failures| {
                wait(source, failures.count).saturating_sub(now.since(failures.last))
            })
        });
        match waits.max().filter(|wait| !wait.is_zero()) {
            None => Ok(()),
            Some(wait) => Err(coded!(error::LoginsTooMany { seconds: wait.as_secs() + 1 }).resource_exhausted()),
        }
    }

    pub fn failed(&self, user: &str, address: Option<IpAddr>) {
        self.failed_at(of_password(user, address), Moment::now());
    }

    /// A login that has begun counts, too, until it succeeds.
    pub fn failed_at_provider(&self, address: Option<IpAddr>) {
        self.failed_at([at_provider(address)], Moment::now());
    }

    fn failed_at(&self, sources: impl IntoIterator<Item = Source>, now: Moment) {
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        if failures.len() >= REMEMBERED_MAX {
            failures.retain(|_, failures| now.since(failures.last) < FORGOTTEN_AFTER);
        }
        for source in sources {
            let is_remembered = failures.len() < REMEMBERED_MAX || failures.contains_key(&source);
            let known = failures.entry(if is_remembered { source } else { Source::Others });
            let known = known.or_insert(Failures { count: 0, last: now });
            let before = if now.since(known.last) < FORGOTTEN_AFTER { known.count } else { 0 };
            *known = Failures { count: before.saturating_add(1), last: now };
        }
    }

    pub fn succeeded(&self, user: &str, address: Option<IpAddr>) {
        self.forget(&of_password(user, address));
    }

    pub fn succeeded_at_provider(&self, address: Option<IpAddr>) {
        self.forget(&[at_provider(address)]);
    }

    fn forget(&self, sources: &[Source]) {
        let mut failures = self.failures.lock().unwrap_or_else(PoisonError::into_inner);
        failures.retain(|source, _| !sources.contains(source));
    }
}

fn of_password(user: &str, address: Option<IpAddr>) -> [Source; 2] {
    [Source::Address(address.map(source)), Source::User(user.to_owned())]
}

fn at_provider(address: Option<IpAddr>) -> Source {
    Source::AtProvider(address.map(source))
}

fn wait(source: &Source, failures: u32) -> Duration {
    match source {
        Source::User(_) => Duration::from_secs(u64::from(failures >= FREE_OF_USER)),
        Source::AtProvider(_) => growing(failures, FREE_AT_PROVIDER),
        Source::Address(_) | Source::Others => growing(failures, FREE),
    }
}

fn growing(failures: u32, free: u32) -> Duration {
    let beyond = failures.checked_sub(free);
    beyond.map_or(Duration::ZERO, |beyond| Duration::from_secs(1 << beyond.min(6)).min(WAIT_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    const HERE: Option<IpAddr> = Some(IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 1)));
    const THERE: Option<IpAddr> = Some(IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 2)));

    #[test]
    fn each_further_wrong_password_takes_longer_and_a_right_one_ends_it() {
        let (logins, now) = (Logins::default(), Moment::now());
        for _ in 0..FREE {
            assert!(logins.refuse_early(&of_password("li", HERE), now).is_ok());
            logins.failed_at(of_password("li", HERE), now);
        }
        assert!(logins.refuse_early(&of_password("li", HERE), now).is_err());
        assert!(logins.refuse_early(&of_password("li", HERE), now + Duration::from_secs(1)).is_ok());
        for _ in 0..100 {
            logins.failed_at(of_password("li", HERE), now);
        }
        assert!(
            logins.refuse_early(&of_password("wang", HERE), now + Duration::from_secs(59)).is_err(),
            "another user, the same guesser"
        );
        assert!(
            logins.refuse_early(&of_password("li", THERE), now + Duration::from_secs(1)).is_ok(),
            "the user himself is locked out"
        );
        logins.succeeded("li", HERE);
        assert!(logins.refuse_early(&of_password("li", HERE), now).is_ok());
    }

    #[test]
    fn whoever_begins_logins_at_the_provider_and_ends_none_has_to_wait_but_can_use_a_password() {
        let logins = Logins::default();
        for _ in 0..FREE_AT_PROVIDER {
            assert!(logins.begin_at_provider(HERE).is_ok());
            logins.failed_at_provider(HERE);
        }
        assert!(logins.begin_at_provider(HERE).is_err() && logins.begin_at_provider(THERE).is_ok());
        assert!(logins.refuse_early(&of_password("li", HERE), Moment::now()).is_ok());
        logins.succeeded_at_provider(HERE);
        assert!(logins.begin_at_provider(HERE).is_ok());
    }

    #[test]
    fn guesses_from_everywhere_take_a_bounded_memory_and_are_slowed_down_all_the_same() {
        let (logins, now) = (Logins::default(), Moment::now());
        // Each guess has two sources: its name and its address.
        for guess in 0..u32::try_from(REMEMBERED_MAX / 2 + 500).expect("it fits") {
            logins.failed_at(of_password(&guess.to_string(), Some(IpAddr::from(guess.to_be_bytes()))), now);
        }
        assert!(logins.failures.lock().expect("free").len() <= REMEMBERED_MAX + 1);
        assert!(logins.refuse_early(&of_password("new", THERE), now).is_err());
    }
}
