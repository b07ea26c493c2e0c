//! What a change of billing data took away from a resident, by its text in the inventory. That text outlasts the change's file.

use billing::Contact;
use billing_store::BillingStore;
use message_codes::{Message, act};
use reading_store::DatabaseError;
use status::names::utc_text;

/// Each begins a text of the journal, and is durable.
const UNKNOWN_CHANGES: &str = "changes of billing data that the restored cluster does not know";
const KEEP_ERASED: &str = "keep erased, as of generation ";
const KEEP_REVOKED: &str = "keep links revoked, as of generation ";
/// Between the generation and the account.
const OF_ACCOUNT: &str = ": account ";

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Withdrawal {
    /// With the account's number.
    OfAccount(String, Action),
    /// It may have ended any link, as a move-out does.
    AnyLink,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Action {
    Erase,
    RevokeLinks,
    /// The new address is unknown, and the old one may be somebody else's.
    RemoveEmail,
    /// Raises the generation of the account's links to this one, and erases the account if it had a lower one.
    KeepErased(u32),
    /// Raises the generation of the account's links to this one.
    KeepRevoked(u32),
}

/// The text for the changes after the moment `since` of which only the `redecodes` are known.
pub(super) fn unknown_changes(since: u64, redecodes: &[String]) -> String {
    let since = if since == 0 { String::new() } else { format!(", made after {}", utc_text(since)) };
    let redecodes = String::from_iter(redecodes.iter().map(|redecode| format!(", and {redecode}")));
    format!("{UNKNOWN_CHANGES}{since}{redecodes}")
}

/// The text that takes from `account` again what its `contact` has lost. It does nothing to a database that has that contact.
pub(super) fn kept_withdrawn(account: &str, contact: &Contact) -> String {
    let action = if contact.is_erased { KEEP_ERASED } else { KEEP_REVOKED };
    format!("{action}{}{OF_ACCOUNT}{account}", contact.link_generation)
}

impl Withdrawal {
    /// `None`: the change takes nothing away.
    pub(super) fn of(what: &str) -> Option<Self> {
        if what.starts_with(UNKNOWN_CHANGES) {
            return Some(Self::AnyLink);
        }
        if let Some(rest) = what.strip_prefix(KEEP_ERASED) {
            return Self::of_generation(rest, Action::KeepErased);
        }
        if let Some(rest) = what.strip_prefix(KEEP_REVOKED) {
            return Self::of_generation(rest, Action::KeepRevoked);
        }
        let change = Message::recovered(what.to_owned(), &[act::ALL]);
        let has = |name: &str, text: &str| change.parameter(name).is_some_and(|value| value.contains(text));
        let of_account = |action: Action| Some(Self::OfAccount(change.parameter("account")?.to_owned(), action));
        match change.code.as_str() {
            act::AccountErased::CODE => of_account(Action::Erase),
            act::ResidentLinksRevoked::CODE => of_account(Action::RevokeLinks),
            act::AccountSet::CODE => {
                // The number of an account may have a colon, too.
                let both = format!("{}: {}", change.parameter("account")?, change.parameter("fields")?);
                let (account, fields) = both.rsplit_once(": ")?;
                fields.contains("email").then(|| Self::OfAccount(account.to_owned(), Action::RemoveEmail))
            }
            act::BillingFileImported::CODE if has("kind", "households") || has("kind", "accounts") => {
                Some(Self::AnyLink)
            }
            act::HouseholdSet::CODE | act::HouseholdEntryCancelled::CODE | act::HouseholdRemoved::CODE | "" => {
                Some(Self::AnyLink)
            }
            _ => None,
        }
    }

    fn of_generation(text: &str, action: fn(u32) -> Action) -> Option<Self> {
        let (generation, account) = text.split_once(OF_ACCOUNT)?;
        Some(Self::OfAccount(account.to_owned(), action(generation.parse().ok()?)))
    }
}

impl Action {
    /// Whether nothing is lost once it is repeated.
    pub(super) const fn is_whole_change(self) -> bool {
        !matches!(self, Self::RemoveEmail)
    }

    /// In the open transaction.
    pub(super) async fn repeat(self, store: &mut BillingStore, number: &str) -> Result<(), DatabaseError> {
        let Some(account) = store.account(number).await? else { return Ok(()) };
        let contact = match self {
            Self::Erase => return store.erase(&account).await,
            Self::RevokeLinks => account.contact.with_links_revoked(),
            Self::RemoveEmail => Contact { email: String::new(), ..account.contact.with_links_revoked() },
            Self::KeepErased(reached) | Self::KeepRevoked(reached) if account.contact.link_generation >= reached => {
                return Ok(());
            }
            Self::KeepErased(link_generation) => {
                store.erase(&account).await?;
                Contact { link_generation, ..account.contact.erased() }
            }
            Self::KeepRevoked(link_generation) => Contact { link_generation, ..account.contact },
        };
        store.set_contacts(&[(number, contact)]).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_texts_of_adopted_changes_stay_readable() {
        let contact = Contact { link_generation: 2, ..Contact::default() };
        for (contact, what, action) in [
            (contact.clone(), "keep links revoked, as of generation 2: account A: account 2", Action::KeepRevoked(2)),
            (contact.erased(), "keep erased, as of generation 3: account A: account 2", Action::KeepErased(3)),
        ] {
            assert_eq!(kept_withdrawn("A: account 2", &contact), what);
            assert_eq!(Withdrawal::of(what), Some(Withdrawal::OfAccount("A: account 2".to_owned(), action)));
        }
        assert_eq!(Withdrawal::of(&unknown_changes(1, &["redecode readings".to_owned()])), Some(Withdrawal::AnyLink));
    }

    #[test]
    fn the_texts_that_release_0_3_stored_say_what_was_taken_away() {
        let of_account = |action| Some(Withdrawal::OfAccount("A 2: b".to_owned(), action));
        for (what, withdrawal) in [
            ("erase names and addresses of account A 2: b", of_account(Action::Erase)),
            ("revoke links to the page of account A 2: b", of_account(Action::RevokeLinks)),
            ("set contact of account A 2: b: address, email", of_account(Action::RemoveEmail)),
            ("set contact of account A-2: address", None),
            ("set household Elm/1/101 from 2026-12-01: account=", Some(Withdrawal::AnyLink)),
            ("import households from file h.csv: 3 rows", Some(Withdrawal::AnyLink)),
            ("redecode readings of meter m1 by profile a name that is cut o", None),
            ("import costs from file c.csv: 3 rows", None),
            ("set tariff basic from 2026-01-01: currency=EUR", None),
            ("import households from file a name that is cut o", Some(Withdrawal::AnyLink)),
        ] {
            assert_eq!(Withdrawal::of(what), withdrawal, "{what}");
        }
    }
}
