//! Which person at an OpenID provider each company account belongs to. Names at a provider change and are given again; only issuer
//! and subject together are stable (OpenID Connect Core 1.0, 5.7).

use imbl::OrdMap;

/// A person at an OpenID provider.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Identity {
    /// The claim `iss`.
    pub issuer: String,
    /// The claim `sub`.
    pub subject: String,
}

/// One user for each identity, and one identity for each of these users.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Identities {
    /// The name of each identity's user.
    pub users: OrdMap<Identity, String>,
}

impl Identities {
    /// The identity that the user `name` belongs to.
    pub fn of_user(&self, name: &str) -> Option<&Identity> {
        self.users.iter().find(|(_, user)| *user == name).map(|(identity, _)| identity)
    }

    /// The user of `identity`. At its first login that is `wanted`, or if this belongs to another one, `wanted~2`, `wanted~3` ..
    pub fn user_for(&self, identity: &Identity, wanted: &str) -> String {
        if let Some(user) = self.users.get(identity) {
            return user.clone();
        }
        let (mut name, mut number) = (wanted.to_owned(), 1);
        while self.of_user(&name).is_some() {
            number += 1;
            name = format!("{wanted}~{number}");
        }
        name
    }

    pub(super) fn forget(&mut self, name: &str) {
        if let Some(identity) = self.of_user(name).cloned() {
            self.users.remove(&identity);
        }
    }
}
