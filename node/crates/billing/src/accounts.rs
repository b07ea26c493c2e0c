//! An account: the homes that it has had, and where it is reached.

use api_messages::admin as api;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use metering_model::labels::Selector;

use crate::days::Days;
use crate::households::Households;
use crate::input;
use crate::place::Place;

/// The most lines of an address: with the name, they fill the window of an envelope.
const ADDRESS_LINES: usize = 5;
/// The longest e-mail address, by RFC 5321, 4.5.3.1.3.
const EMAIL_BYTES_MAX: usize = 254;

/// Where an account is reached. Empty texts are unknown.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Contact {
    pub address: String,
    pub email: String,
    pub language: String,
    pub is_erased: bool,
    /// Links that were made with another one are revoked.
    pub link_generation: u32,
}

/// The days on which an account has a home. Open ends are the earliest and the latest day.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Residence {
    pub place: Place,
    pub days: Days,
    pub name: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Account {
    pub number: String,
    /// Every place for which it was entered, even if that was cancelled.
    pub entered: Vec<Place>,
    pub residences: Vec<Residence>,
    pub contact: Contact,
}

/// Where the homes of an account are, seen from an area.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reach {
    Inside,
    Spanning,
    Outside,
}

impl Contact {
    /// Returns the tag of what people enter of it.
    pub fn etag(&self) -> String {
        api_messages::etag::of(&(&self.address, &self.email, &self.language, self.is_erased))
    }

    /// Returns the contact with the changes of `request`. A link that went to a wrong e-mail address ends with its correction.
    pub fn changed(&self, request: &api::SetAccountRequest) -> Result<Self, Message> {
        let or_kept = |given: &Option<String>, kept: &String, read: &dyn Fn(&str) -> Result<String, Message>| {
            given.as_deref().map_or_else(|| Ok(kept.clone()), read)
        };
        let email = or_kept(&request.email, &self.email, &email)?;
        Ok(Self {
            address: or_kept(&request.address, &self.address, &|text| input::address(text, ADDRESS_LINES))?,
            language: or_kept(&request.language, &self.language, &input::language)?,
            is_erased: false,
            link_generation: self.link_generation + u32::from(!self.email.is_empty() && email != self.email),
            email,
        })
    }

    pub const fn has_address(&self) -> bool {
        !self.address.is_empty() || !self.email.is_empty()
    }

    /// Returns the contact of a new holder, who inherits no address and no link.
    pub fn cleared(&self) -> Self {
        Self { link_generation: self.link_generation + 1, ..Self::default() }
    }

    pub fn with_links_revoked(&self) -> Self {
        Self { link_generation: self.link_generation + 1, ..self.clone() }
    }

    pub fn erased(&self) -> Self {
        Self { is_erased: true, ..self.cleared() }
    }
}

/// Checks that `text` is one bare e-mail address, or empty.
fn email(text: &str) -> Result<String, Message> {
    let text = text.trim();
    let is_word = |word: &str, signs: &str| {
        !word.is_empty() && word.chars().all(|letter| letter.is_alphanumeric() || signs.contains(letter))
    };
    let is_address = text.split_once('@').is_some_and(|(user, domain)| {
        let is_domain = domain.contains('.') && domain.split('.').all(|word| is_word(word, "-"));
        is_domain && user.split('.').all(|word| is_word(word, "!#$%&'*+-/=?^_`{|}~"))
    });
    if text.is_empty() || is_address && text.len() <= EMAIL_BYTES_MAX {
        return Ok(text.to_owned());
    }
    Err(coded!(error::EmailWrong { text: message_codes::escaped(text) }))
}

impl Account {
    /// Builds the account from `households`, which have all homes that it ever had.
    pub fn new(number: &str, entered: Vec<Place>, households: &Households) -> Self {
        let of_home = |place: &Place| {
            let tenancies = households.get(place).map(|household| household.tenancies_of(number)).unwrap_or_default();
            Vec::from_iter(tenancies.into_iter().map(|(days, name)| Residence { place: place.clone(), days, name }))
        };
        let residences = entered.iter().flat_map(of_home).collect();
        Self { number: number.to_owned(), entered, residences, contact: Contact::default() }
    }

    pub fn homes_on(&self, day: Date) -> impl Iterator<Item = &Place> {
        self.residences.iter().filter(move |residence| residence.days.contains(day)).map(|residence| &residence.place)
    }

    /// Returns a home that it has on `day` or later.
    pub fn home_from(&self, day: Date) -> Option<&Place> {
        self.residences.iter().find(|residence| residence.days.to > day).map(|residence| &residence.place)
    }

    /// Whether it had `place` on all of `days`.
    pub fn had(&self, place: &Place, days: Days) -> bool {
        self.residences.iter().any(|it| it.place == *place && it.days.from <= days.from && days.to <= it.days.to)
    }

    /// Returns its homes, each once.
    pub fn homes(&self) -> impl Iterator<Item = &Place> {
        self.residences.chunk_by(|one, next| one.place == next.place).filter_map(<[_]>::first).map(|it| &it.place)
    }

    /// Returns where its homes are, seen from `area`. Entries that were taken back count only if it has no others.
    pub fn reach(&self, area: &Selector) -> Reach {
        let homes: Vec<&Place> =
            if self.residences.is_empty() { self.entered.iter().collect() } else { self.homes().collect() };
        match homes.iter().filter(|home| home.is_selected_by(area)).count() {
            0 => Reach::Outside,
            inside if inside == homes.len() => Reach::Inside,
            _ => Reach::Spanning,
        }
    }

    /// Returns the name of its last tenancy.
    pub fn name(&self) -> &str {
        self.residences.iter().max_by_key(|residence| residence.days.to).map_or("", |residence| &residence.name)
    }

    pub fn message(&self, today: Date) -> api::Account {
        let Contact { address, email, language, is_erased, .. } = self.contact.clone();
        let (account, name, homes) = (self.number.clone(), self.name().to_owned(), self.homes().map(Place::path));
        let has_left = self.home_from(today).is_none();
        let etag = self.contact.etag();
        api::Account {
            account,
            name,
            homes: homes.collect(),
            has_left,
            address,
            email,
            language,
            is_erased,
            holders: Vec::new(),
            etag,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_email_address_is_one_bare_address() {
        for right in ["", "a.b+c@example.com", "o'neil@mail.example", "jörg@müller.example"] {
            assert_eq!(email(right).as_deref(), Ok(right));
        }
        let wrong =
            ["a", "a@b", "a@@b.c", "a b@c.d", "a@b.c, d@e.f", "A <a@b.c>", "a@b.c\r\nBcc: d@e.f", "a..b@c.d", "a@b.c."];
        assert_eq!(wrong.into_iter().find(|text| email(text).is_ok()), None);
    }

    #[test]
    fn only_another_email_address_revokes_links() {
        let set = |contact: &Contact, email: Option<&str>| {
            let request = api::SetAccountRequest { email: email.map(str::to_owned), ..Default::default() };
            contact.changed(&request).expect("valid")
        };
        let first = set(&Contact::default(), Some("a@b.c"));
        let generations =
            [None, Some("a@b.c"), Some("d@b.c"), Some("")].map(|email| set(&first, email).link_generation);
        assert_eq!((first.link_generation, generations), (0, [0, 0, 1, 1]));
    }
}
