//! What a change of billing data took away from a resident, by its text in the inventory. That text outlasts the change's file.

use billing::Contact;
use billing_store::BillingStore;
use mysql::DatabaseError;
use protocol::codes::{Message, act};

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
}

impl Withdrawal {
    /// `None`: the change takes nothing away.
    pub(super) fn of(what: &str) -> Option<Self> {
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
        };
        store.set_contacts(&[(number, contact)]).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
            ("import costs from file c.csv: 3 rows", None),
            ("set tariff basic from 2026-01-01: currency=EUR", None),
            ("import households from file a name that is cut o", Some(Withdrawal::AnyLink)),
        ] {
            assert_eq!(Withdrawal::of(what), withdrawal, "{what}");
        }
    }
}
