//! Who issues the statements of a place.

use std::collections::{BTreeMap, HashMap};

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use metering_model::labels::Selector;

use crate::input;
use crate::place::Place;

const HEAD_LINES: usize = 4;
const NOTE_LINES: usize = 12;
const NOTE_CHARACTERS: usize = 500;
const DUE_DAYS_MAX: u64 = 365;
const LOGO_KIB_MAX: usize = 48;
/// An issuer has to fit a column of 64 KiB.
const STORED_KIB_MAX: usize = 63;

#[derive(Debug, Clone, PartialEq)]
pub struct Issuer {
    /// The issuer as it is stored and shown.
    pub message: api::Issuer,
    pub selector: Selector,
}

impl Issuer {
    pub fn parse(given: &api::Issuer) -> Result<Self, Message> {
        let selector = Place::selector(&given.selector)?;
        let message = api::Issuer {
            name: input::text("name", &given.name)?,
            selector: selector.to_string(),
            address: input::address(&given.address, HEAD_LINES)?,
            contact: input::lines("contact", &given.contact, HEAD_LINES, input::TEXT_CHARACTERS_MAX)?,
            note: input::lines("note", &given.note, NOTE_LINES, NOTE_CHARACTERS)?,
            language: input::language(&given.language)?,
            credit_note: input::lines("credit_note", &given.credit_note, NOTE_LINES, NOTE_CHARACTERS)?,
            due_days: input::decimal("due_days", &given.due_days.to_string(), DUE_DAYS_MAX, 0)
                .map(|_| given.due_days)?,
            logo: given.logo.clone(),
            notes: translations("notes", &given.notes)?,
            credit_notes: translations("credit_notes", &given.credit_notes)?,
            etag: String::new(),
        };
        check_size(&message)?;
        if message.name.is_empty() || message.address.is_empty() {
            return Err(coded!(error::BillingFieldMissing {
                field: if message.name.is_empty() { "name" } else { "address" }
            }));
        }
        Ok(Self { message, selector })
    }

    /// Returns its message for a reply, with its tag. It is stored without one.
    pub fn tagged_message(&self) -> api::Issuer {
        api::Issuer { etag: self.etag(), ..self.message.clone() }
    }

    pub fn etag(&self) -> String {
        let maps = [&self.message.notes, &self.message.credit_notes].map(BTreeMap::from_iter);
        let rest = api::Issuer { notes: HashMap::new(), credit_notes: HashMap::new(), ..self.message.clone() };
        api_messages::etag::of(&(rest, maps))
    }
}

/// Checks notes by their languages, and leaves out the empty ones.
fn translations(field: &str, given: &HashMap<String, String>) -> Result<HashMap<String, String>, Message> {
    let mut notes = HashMap::new();
    for (language, note) in given {
        let language = input::language(language)?;
        if language.is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "language" }));
        }
        notes.insert(language, input::lines(field, note, NOTE_LINES, NOTE_CHARACTERS)?);
    }
    notes.retain(|_, note| !note.is_empty());
    Ok(notes)
}

fn check_size(issuer: &api::Issuer) -> Result<(), Message> {
    let texts = [&issuer.name, &issuer.selector, &issuer.address, &issuer.contact, &issuer.note, &issuer.credit_note];
    let texts = texts.into_iter().chain(issuer.notes.values()).chain(issuer.credit_notes.values());
    let texts_kib = texts.map(String::len).sum::<usize>().div_ceil(1_024);
    if texts_kib > STORED_KIB_MAX {
        return Err(coded!(error::IssuerNotesTooLong { kib: texts_kib, most: STORED_KIB_MAX }));
    }
    let most = STORED_KIB_MAX.saturating_sub(texts_kib).min(LOGO_KIB_MAX);
    let kib = issuer.logo.len().div_ceil(1_024);
    if kib <= most { Ok(()) } else { Err(coded!(error::LogoTooLarge { kib, most })) }
}

/// Every change of an issuer in order, with its moment in Unix ms and whether it removes it.
#[derive(Debug, Clone, Default)]
pub struct IssuerHistory(pub Vec<(u64, Issuer, bool)>);

/// The issuers as they were at one moment.
#[derive(Debug, Clone, Default)]
pub struct Issuers {
    /// The issuers of that moment, in the order in which they were set.
    pub in_force: Vec<Issuer>,
    /// The present issuers, for places that had none then.
    later: Vec<Issuer>,
}

impl IssuerHistory {
    fn until(&self, moment: u64) -> Vec<Issuer> {
        let mut all: Vec<Issuer> = Vec::new();
        for (_, issuer, removes) in self.0.iter().filter(|(at, ..)| *at <= moment) {
            all.retain(|other| other.message.name != issuer.message.name);
            all.extend((!removes).then(|| issuer.clone()));
        }
        all
    }

    /// Returns the issuers at a moment; with `None`, those of now.
    pub fn at(&self, moment: Option<u64>) -> Issuers {
        Issuers { in_force: self.until(moment.unwrap_or(u64::MAX)), later: self.until(u64::MAX) }
    }
}

impl Issuers {
    pub fn of(&self, place: &Place) -> Option<&Issuer> {
        [&self.in_force, &self.later].into_iter().find_map(|all| {
            let fitting = all.iter().filter(|issuer| place.is_selected_by(&issuer.selector));
            fitting.max_by_key(|issuer| issuer.selector.terms().count())
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::place::tests::place;

    #[test]
    fn an_issued_run_keeps_its_issuer_and_one_without_any_gets_the_present_one() {
        let set = |at, name: &str, selector: &str, address: &str| {
            let [name, selector, address] = [name, selector, address].map(str::to_owned);
            (at, Issuer::parse(&api::Issuer { name, selector, address, ..Default::default() }).expect("valid"), false)
        };
        let history = IssuerHistory(vec![
            set(10, "Works", "", "old"),
            set(15, "Owner", "building=4", "own"),
            set(20, "Works", "", "new"),
        ]);
        let address = |at, building| history.at(at).of(&place(building, "", "1")).map(|it| it.message.address.clone());
        let found = [address(Some(16), "3"), address(None, "3"), address(Some(5), "3"), address(None, "4")];
        assert_eq!(found.map(Option::unwrap_or_default), ["old", "new", "new", "own"]);
    }
}
