//! Finds a home by what a caller says.
//!
//! ```text
//!   a statement's number, an account --> looked up            -+
//!   words --> entries that have them all --> checked, ranked   +--> each home once
//!   words --> meters that have them all --> their homes       -+
//! ```

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use billing::{Account, Place, Reach, RunState};
use billing_store::{BillingStore, SoughtWord, StatementNumber};
use tonic::Status;

use crate::Admin;
use crate::billing::failed;
use crate::search::Word;

const FOUND_USUAL: u32 = 20;
const FOUND_MAX: u32 = 100;
/// The entries and the meters that are looked at closely.
const CANDIDATES_MAX: usize = 300;

/// A home that matches. `account` is the tenancy by which it does; `None`: that of today.
#[derive(Debug, Default)]
struct Match {
    place: Place,
    account: Option<String>,
    statement: String,
    meter: String,
}

/// How well a tenancy matches. The greatest is the best.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Closeness {
    whole_words_of_name: usize,
    words_in_name: usize,
    is_present: bool,
}

impl Admin {
    pub(super) async fn search_homes(&self, request: api::FindHomesRequest) -> Result<api::FindHomesReply, Status> {
        let text = request.search.trim();
        let limit = if request.limit == 0 { FOUND_USUAL } else { request.limit.min(FOUND_MAX) } as usize;
        let words = Word::all_of(text);
        if words.is_empty() {
            return Ok(api::FindHomesReply::default());
        }
        let by_entries = async {
            let mut store = self.store().await?;
            self.matching_entries(&mut store, text, &words).await
        };
        let (by_entries, by_meters) = tokio::join!(by_entries, self.matching_meters(text));
        let mut reply = api::FindHomesReply::default();
        let by_entries = by_entries.inspect_err(|status| status.message().clone_into(&mut reply.database_error));
        let mut seen = BTreeSet::new();
        let mut matches = by_entries.unwrap_or_default();
        matches.extend(by_meters?);
        matches.retain(|it| seen.insert(it.place.clone()));
        reply.has_more = matches.len() > limit;
        matches.truncate(limit);
        let mut entered = BTreeMap::new();
        if reply.database_error.is_empty() {
            entered = self.entered(&mut *self.store().await?, matches.iter().map(|it| &it.place)).await?;
        }
        let found = matches.into_iter().map(|it| self.found_home(entered.get(&it.place), it));
        Ok(api::FindHomesReply { homes: found.collect(), ..reply })
    }

    /// Returns the households at those of `places` that are in the caller's area.
    async fn entered(
        &self,
        store: &mut BillingStore,
        places: impl Iterator<Item = &Place>,
    ) -> Result<BTreeMap<Place, api::Household>, Status> {
        let keys = Vec::from_iter(places.filter(|place| self.has_place(place)).map(Place::key));
        let households = store.households_at(&keys).await.map_err(failed)?;
        Ok(households.into_iter().map(|(place, household)| (place.clone(), household.message(&place))).collect())
    }

    fn found_home(&self, household: Option<&api::Household>, found: Match) -> api::FoundHome {
        let Match { place, account, statement, meter } = found;
        let tenancy = household.and_then(|household| match account {
            Some(account) => household.tenancies.iter().rfind(|tenancy| tenancy.account == account),
            None => self.tenancy_today(household),
        });
        let tenancy = tenancy.cloned().unwrap_or_default();
        api::FoundHome {
            selector: place.to_selector().to_string(),
            path: place.path(),
            place: place.labels(),
            left_on: if self.has_ended(&tenancy) { tenancy.to } else { String::new() },
            account: tenancy.account,
            name: tenancy.name,
            statement,
            meter,
        }
    }

    fn has_ended(&self, tenancy: &api::Tenancy) -> bool {
        !tenancy.to.is_empty() && tenancy.to <= self.today().to_string()
    }

    async fn matching_entries(
        &self,
        store: &mut BillingStore,
        text: &str,
        words: &[Word],
    ) -> Result<Vec<Match>, Status> {
        if let Some(found) = self.matching_statement(store, text).await? {
            return Ok(vec![found]);
        }
        let Some(conditions) = self.place_conditions("")? else { return Ok(Vec::new()) };
        let account = store.account(text).await.map_err(failed)?.unwrap_or_default();
        let of_account =
            |place: &Place| Match { place: place.clone(), account: Some(text.to_owned()), ..Match::default() };
        let mut matches = Vec::from_iter(account.homes().filter(|home| self.has_place(home)).map(of_account));
        // The last home is the present one.
        matches.reverse();
        let sought =
            words.iter().map(|word| SoughtWord { text: word.spellings.text(), stands_alone: word.stands_alone });
        let places = store.homes_with_words(&conditions, &Vec::from_iter(sought), CANDIDATES_MAX).await;
        let households = self.entered(store, places.map_err(failed)?.iter()).await?;
        let numbers = households.values().flat_map(|it| &it.tenancies).map(|tenancy| tenancy.account.as_str());
        let accounts = store.accounts(&Vec::from_iter(numbers)).await.map_err(failed)?;
        let mut ranked = Vec::new();
        for (place, household) in &households {
            let closeness =
                |tenancy: &api::Tenancy| self.closeness(words, household, tenancy, accounts.get(&tenancy.account));
            let best = household.tenancies.iter().filter_map(|it| Some((closeness(it)?, &it.account))).max();
            ranked.extend(best.map(|(closeness, account)| {
                (Reverse(closeness), Match { place: place.clone(), account: Some(account.clone()), ..Match::default() })
            }));
        }
        ranked.sort_by(|(one, first), (other, second)| {
            one.cmp(other).then_with(|| first.place.sort_key().cmp(&second.place.sort_key()))
        });
        matches.extend(ranked.into_iter().map(|(_, found)| found));
        Ok(matches)
    }

    /// `None` if the tenancy lacks a word. The address of an account that reaches beyond the caller's area does not count.
    fn closeness(
        &self,
        words: &[Word],
        household: &api::Household,
        tenancy: &api::Tenancy,
        account: Option<&Account>,
    ) -> Option<Closeness> {
        let contact = account.filter(|account| self.reach(account) == Reach::Inside).map(|account| &account.contact);
        let addresses = contact.map(|it| format!("{}\n{}", it.address, it.email)).unwrap_or_default();
        let name = tenancy.name.to_lowercase();
        let text = format!("{}\n{name}\n{}\n{addresses}", tenancy.account, household.path).to_lowercase();
        words.iter().all(|word| word.is_in(&text)).then(|| Closeness {
            whole_words_of_name: words.iter().filter(|word| word.spellings.is_word_of(&name)).count(),
            words_in_name: words.iter().filter(|word| word.is_in(&name)).count(),
            is_present: self.tenancy_today(household).is_some_and(|today| today.account == tenancy.account),
        })
    }

    /// A caller's statement leads to the home even if the run reaches beyond the area: the number tells nothing of the run.
    async fn matching_statement(&self, store: &mut BillingStore, text: &str) -> Result<Option<Match>, Status> {
        let Some(number) = StatementNumber::parse(text) else { return Ok(None) };
        let run = store.run(number.run).await.map_err(failed)?;
        if !run.is_some_and(|run| matches!(run.state, RunState::Draft | RunState::Issued)) {
            return Ok(None);
        }
        let statement = store.statement_numbered(number).await.map_err(failed)?;
        Ok(statement.filter(|statement| self.has_place(&statement.place)).map(|statement| Match {
            place: statement.place,
            account: Some(statement.account),
            statement: number.to_string(),
            ..Match::default()
        }))
    }

    /// Returns the homes of the meters that have the words.
    async fn matching_meters(&self, text: &str) -> Result<Vec<Match>, Status> {
        let request = api::ListMetersRequest { search: text.to_owned(), limit: FOUND_MAX + 1, ..Default::default() };
        let meters = self.list_meters(request).await?.meters;
        let home_of = |meter: api::Meter| {
            let place = Place::of(&meter.labels);
            let name = meter.spec?.name;
            place.is_home().then(|| Match { place, meter: name, ..Match::default() })
        };
        Ok(meters.into_iter().filter_map(home_of).collect())
    }
}
