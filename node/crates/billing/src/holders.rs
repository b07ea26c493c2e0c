//! Whose an account is. Its address and its links are one person's, so it may have only one holder. Hearth knows a holder by the name.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;

use crate::accounts::Contact;
use crate::days::Days;
use crate::households::{HouseholdEntry, households};
use crate::place::Place;

/// The most names that an error lists.
const NAMES_LISTED: usize = 3;

/// Entries by their home, in the order in which they were made.
pub type EntriesByHome = BTreeMap<Place, Vec<HouseholdEntry>>;

/// Names, each once. Capitals and spaces make no difference.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Names(Vec<String>);

/// What is stored about the holders of one account.
#[derive(Debug, Clone, Default)]
pub struct Holders {
    pub account: String,
    /// Of every home for which it was ever entered.
    pub entries: EntriesByHome,
    /// Those on its statements in force.
    pub billed: Names,
    /// An issued run has a statement for it, even if that was corrected.
    pub was_billed: bool,
    /// Those that a person has confirmed as one holder's.
    pub confirmed: Names,
    pub contact: Contact,
}

/// What new entries mean for an account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HolderChange {
    None,
    /// Another person may get it.
    Conflict(Box<HolderConflict>),
    /// All its entries were taken back before it was billed, and now its number is another person's.
    Reused,
    /// It had several holders, and loses these.
    Parted(Names),
}

/// A tenancy that may be of another person than its account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HolderConflict {
    pub account: String,
    pub place: Place,
    pub from: Option<Date>,
    /// Empty: the tenancy has none.
    pub name: String,
    /// The other names of the account.
    pub others: Names,
}

/// The days on which an account has a home under one name.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Stay {
    place: Place,
    from: Option<Date>,
    days: Days,
    /// Its name, after those that this has overwritten.
    names: Names,
}

fn is_same_name(one: &str, other: &str) -> bool {
    let letters = |name: &str| String::from_iter(name.to_lowercase().split_whitespace());
    one == other || letters(one) == letters(other)
}

impl Names {
    pub fn contains(&self, name: &str) -> bool {
        self.0.iter().any(|known| is_same_name(known, name))
    }

    /// Adds `name`, unless it is empty or known.
    pub fn add(&mut self, name: &str) {
        if !name.is_empty() && !self.contains(name) {
            self.0.push(name.to_owned());
        }
    }

    /// Adds `name` as the last one. Going back to a known name undoes those that came after it.
    fn overwrite(&mut self, name: &str) {
        if let Some(position) = self.0.iter().position(|known| is_same_name(known, name)) {
            self.0.truncate(position);
        }
        self.add(name);
    }

    pub fn iter(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(String::as_str)
    }

    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn with(&self, more: &Self) -> Self {
        self.iter().chain(more.iter()).collect()
    }

    fn without(&self, others: &Self) -> Self {
        self.iter().filter(|name| !others.contains(name)).collect()
    }
}

impl<'a> FromIterator<&'a str> for Names {
    fn from_iter<I: IntoIterator<Item = &'a str>>(all: I) -> Self {
        let mut names = Self::default();
        all.into_iter().for_each(|name| names.add(name));
        names
    }
}

impl HolderConflict {
    pub fn message(&self) -> Message {
        let account = &self.account;
        let path = self.place.path();
        if self.name.is_empty() || self.others.is_empty() {
            return coded!(error::AccountInUse { account, path });
        }
        let holders = Vec::from_iter(self.others.iter().take(NAMES_LISTED)).join("; ");
        coded!(error::AccountHasOtherHolder { account, holders, name: self.name, path })
    }
}

/// Returns the names that `entries` of one home have given to its tenancy that begins with `from`.
fn entered_names(entries: &[HouseholdEntry], from: Option<Date>) -> Names {
    let mut names = Names::default();
    let mut account = None;
    for entry in entries.iter().filter(|entry| entry.from == from) {
        if entry.cancels || entry.account.is_some() && entry.account != account {
            names = Names::default();
            account.clone_from(&entry.account);
        }
        names.overwrite(entry.name.as_deref().unwrap_or_default());
    }
    names
}

fn stays(account: &str, homes: &EntriesByHome) -> Vec<Stay> {
    let mut stays = Vec::new();
    for (place, entries) in homes {
        let Some(household) = households(entries.clone()).remove(place) else { continue };
        let tenancies = household.tenancies();
        let ends = tenancies.iter().skip(1).filter_map(|next| next.from).chain([Date::MAX]);
        for (tenancy, to) in tenancies.iter().zip(ends).filter(|(tenancy, _)| tenancy.account == account) {
            let mut names = entered_names(entries, tenancy.from);
            names.overwrite(&tenancy.name);
            let days = Days { from: tenancy.from.unwrap_or(Date::MIN), to };
            stays.push(Stay { place: place.clone(), from: tenancy.from, days, names });
        }
    }
    stays
}

fn names_of(stays: &[Stay]) -> Names {
    stays.iter().flat_map(|stay| stay.names.iter()).collect()
}

impl Holders {
    /// Returns its names: those of its tenancies and its statements in force, or else the last ones that were taken back.
    fn names(&self, stays: &[Stay]) -> Names {
        let names = names_of(stays).with(&self.billed);
        if names.is_empty() && stays.is_empty() { self.cancelled_names() } else { names }
    }

    /// Returns the last name that was entered with the account for each of its homes.
    fn cancelled_names(&self) -> Names {
        let mut names = Names::default();
        for entries in self.entries.values() {
            let mut is_own = false;
            let mut last = "";
            for entry in entries {
                is_own = entry.account.as_ref().map_or(is_own, |account| *account == self.account);
                last = entry.name.as_deref().filter(|name| is_own && !name.is_empty()).unwrap_or(last);
            }
            names.add(last);
        }
        names
    }

    /// Returns all names that are known as its holder's.
    pub fn known_names(&self) -> Names {
        self.names(&stays(&self.account, &self.entries)).with(&self.confirmed)
    }

    /// Returns its names if it has several that nobody has confirmed as one person's, and otherwise none.
    pub fn several(&self) -> Names {
        let stays = stays(&self.account, &self.entries);
        let names = names_of(&stays).with(&self.billed);
        if names.0.len() > 1 && !names.without(&self.confirmed).is_empty() { names } else { Names::default() }
    }

    /// Returns what is known after the `new` entries, which may be of any homes.
    pub fn after(&self, new: &EntriesByHome) -> Self {
        let mut after = self.clone();
        for (place, entries) in &mut after.entries {
            entries.extend(new.get(place).into_iter().flatten().cloned());
        }
        after
    }

    /// Returns what the `new` entries mean for the account. `self.entries` has to have each home for which they name it.
    pub fn change(&self, new: &EntriesByHome) -> HolderChange {
        let before = stays(&self.account, &self.entries);
        let after = stays(&self.account, &self.after(new).entries);
        if before == after {
            return HolderChange::None;
        }
        let is_in_use = self.was_billed || !before.is_empty();
        let former = self.names(&before).with(&self.confirmed);
        let known = if is_in_use { former.clone() } else { Names::default() };
        let doubted = renamed(&after, &known).or_else(|| self.unproven(&before, &after, &known));
        if let Some((stay, name)) = doubted {
            return HolderChange::Conflict(Box::new(HolderConflict {
                account: self.account.clone(),
                place: stay.place.clone(),
                from: stay.from,
                name: name.to_owned(),
                others: known.with(&names_of(&after)).without(&Names::from_iter([name])),
            }));
        }
        if !is_in_use && !self.is_entered_again(&after, &former) {
            return HolderChange::Reused;
        }
        let lost = names_of(&before).without(&names_of(&after));
        let is_parted = !lost.is_empty() && !self.several().is_empty();
        if is_parted { HolderChange::Parted(lost) } else { HolderChange::None }
    }

    /// Returns a new stay of which no name shows that it is the holder's, with its name.
    fn unproven<'a>(&self, before: &[Stay], after: &'a [Stay], known: &Names) -> Option<(&'a Stay, &'a str)> {
        let is_in_use = self.was_billed || !before.is_empty();
        let all_names = known.with(&names_of(after));
        let earlier =
            BTreeMap::from_iter(before.chunk_by(is_same_home).filter_map(|it| Some((&it.first()?.place, it))));
        for (position, stay) in after.iter().enumerate() {
            let own = earlier.get(&stay.place).copied().unwrap_or_default();
            let goes_on = position.checked_sub(1).and_then(|last| after.get(last)).filter(|last| last.leads_to(stay));
            let is_arrival = goes_on.is_none() && !own.iter().any(|old| old.days.meets(stay.days));
            let is_doubted = if stay.names.is_empty() {
                // Without any name or address, a customer's homes are entered one by one, and a day is corrected by entering it again.
                let is_corrected = before.is_empty() && self.was_entered_for(&stay.place);
                let is_corrected = is_corrected || (all_names.is_empty() && own.iter().any(|old| stay.leads_to(old)));
                let is_move = stay.from.is_some() || self.contact.has_address();
                is_arrival && (!all_names.is_empty() || is_in_use && is_move && !is_corrected)
            } else {
                let is_new_day = own.iter().all(|old| old.from != stay.from);
                let follows_nameless = is_new_day && goes_on.is_some_and(|last| last.names.is_empty());
                is_in_use && known.is_empty() && (is_arrival || follows_nameless)
            };
            if is_doubted {
                return Some((stay, stay.names.iter().last().unwrap_or_default()));
            }
        }
        None
    }

    fn was_entered_for(&self, place: &Place) -> bool {
        self.entries.get(place).into_iter().flatten().any(|entry| entry.account.as_ref() == Some(&self.account))
    }

    /// Whether `stays` are of the holder whose entries were taken back: by the `former` names, or without any by the homes.
    fn is_entered_again(&self, stays: &[Stay], former: &Names) -> bool {
        let names = names_of(stays);
        if names.is_empty() && former.is_empty() {
            return stays.iter().all(|stay| self.was_entered_for(&stay.place));
        }
        !names.is_empty() && names.without(former).is_empty()
    }
}

fn is_same_home(one: &Stay, other: &Stay) -> bool {
    one.place == other.place
}

impl Stay {
    fn leads_to(&self, next: &Self) -> bool {
        is_same_home(self, next) && self.days.to == next.days.from
    }
}

/// Returns one of `stays` with a name that is neither among those `known` nor the account's first, and that name.
fn renamed<'a>(stays: &'a [Stay], known: &Names) -> Option<(&'a Stay, &'a str)> {
    let mut named = stays.iter().flat_map(|stay| stay.names.iter().map(move |name| (stay, name)));
    let known = if known.is_empty() { Names::from_iter([named.next()?.1]) } else { known.clone() };
    named.find(|(_, name)| !known.contains(name))
}

/// Returns `entries` by their homes.
pub fn entries_by_home(entries: impl IntoIterator<Item = HouseholdEntry>) -> EntriesByHome {
    let mut homes = EntriesByHome::new();
    entries.into_iter().for_each(|entry| homes.entry(entry.place.clone()).or_default().push(entry));
    homes
}

/// Returns the accounts that `entries` name.
pub fn named_accounts<'a>(entries: impl IntoIterator<Item = &'a HouseholdEntry>) -> BTreeSet<&'a str> {
    entries.into_iter().filter_map(|entry| entry.account.as_deref()).filter(|account| !account.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;
    use crate::place::tests::place;

    /// Reads entries such as `1,6,A,Ada`: the flat, the month or 0, the account and the name. `-` is absent, and the account `x` cancels.
    fn entries(text: &str) -> EntriesByHome {
        let entry = |text: &str| {
            let [flat, month, account, name] = Vec::from_iter(text.split(',')).try_into().expect("four values");
            let given = |text: &str| (!["-", "x"].contains(&text)).then(|| text.to_owned());
            HouseholdEntry {
                place: place("3", "", flat),
                from: month.parse().ok().filter(|month| *month > 0).map(|month| date(2026, month, 1)),
                account: given(account),
                name: given(name),
                cancels: account == "x",
                ..HouseholdEntry::default()
            }
        };
        entries_by_home(text.split_whitespace().map(entry))
    }

    fn holders(stored: &str) -> Holders {
        let mut entries = entries(stored);
        for flat in ["1", "2"] {
            entries.entry(place("3", "", flat)).or_default();
        }
        Holders { account: "A".to_owned(), entries, ..Holders::default() }
    }

    fn outcome(holders: &Holders, new: &str) -> &'static str {
        match holders.change(&entries(new)) {
            HolderChange::None => "same",
            HolderChange::Conflict(_) => "refused",
            HolderChange::Reused => "reused",
            HolderChange::Parted(_) => "parted",
        }
    }

    #[test]
    fn no_order_of_entries_gives_an_account_a_second_holder() {
        let cases = [
            ("1,0,A,Ada", "1,6,-,Dana", "refused"),
            ("1,0,A,Ada", "1,0,-,Dana", "refused"),
            ("1,0,A,Ada", "2,6,A,Dana", "refused"),
            ("1,0,A,Ada", "2,6,A,-", "refused"),
            ("1,0,A,Ada 1,3,B,Ben", "1,6,A,Dana", "refused"),
            ("1,0,A,Ada 1,0,-,", "1,0,-,Dana", "refused"),
            ("1,0,A,Ada 1,3,B,Ben 1,6,-,Benny", "1,3,x,-", "refused"),
            ("1,0,A,-", "1,6,-,Dana", "refused"),
            ("1,0,A,-", "2,6,A,Dana", "refused"),
            ("1,0,A,-", "2,6,A,-", "refused"),
            ("", "1,0,A,Ada 2,0,A,Dana", "refused"),
            ("1,0,A,Ada", "1,0,-,ADA", "same"),
            ("1,0,A,Ada", "2,6,A,Ada", "same"),
            ("1,0,A,Ada", "1,6,B,Ben", "same"),
            ("1,0,A,-", "1,0,-,Ada", "same"),
            ("1,0,A,-", "2,0,A,-", "same"),
            ("1,6,A,-", "1,5,A,-", "same"),
            ("1,6,A,Ada 1,6,x,-", "1,5,A,Ada", "same"),
            ("1,6,A,Ada 1,6,x,-", "1,6,A,Dana", "reused"),
            ("1,0,A,Ada 1,0,B,Ada", "2,0,A,-", "reused"),
            ("1,0,A,Ada 1,6,-,Dana", "1,6,B,Dana", "parted"),
            ("1,0,A,Ada 1,0,-,Dana", "1,0,-,Ada", "parted"),
        ];
        for (stored, new, expected) in cases {
            assert_eq!(outcome(&holders(stored), new), expected, "{stored}, then {new}");
        }
    }

    #[test]
    fn an_account_that_was_billed_keeps_its_holder_without_a_home() {
        let billed = Holders { was_billed: true, ..holders("1,0,A,Ada 1,0,x,-") };
        assert_eq!([outcome(&billed, "1,0,A,Dana"), outcome(&billed, "1,2,A,Ada")], ["refused", "same"]);
    }

    #[test]
    fn several_names_are_reported_until_they_are_confirmed() {
        let billed = Holders { billed: Names::from_iter(["Ada"]), ..holders("1,0,A,Ada 1,0,x,- 1,0,A,Dana") };
        for mixed in [holders("1,0,A,Ada 1,6,-,Dana"), holders("1,0,A,Ada 1,0,-,Dana"), billed] {
            assert_eq!(mixed.several().iter().count(), 2, "{mixed:?}");
            assert!(Holders { confirmed: mixed.known_names(), ..mixed }.several().is_empty());
        }
    }
}
