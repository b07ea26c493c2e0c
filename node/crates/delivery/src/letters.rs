//! Gathers what the letters of a mailing say, a page of them at a time.

use std::collections::{BTreeSet, HashMap};

use api_messages::admin as api;
use billing::{
    Contact, Counter, Days, Decimal, Holders, Issuers, Item, Mailing, MonthlyUse, Place, Reach, Run, RunRow, RunState,
    Statement, Unit, Versions,
};
use billing_store::BillingStore;
use consumption::bills::{Calculator, Comparison, EarlierUse, comparisons, year_changes};
use documents::information::{self, Informed};
use documents::printed::{Corrected, Earlier, Printed};
use documents::statement;
use documents::{Document, Envelope, Language};
use jiff::civil::Date;
use jiff::tz::TimeZone;
use plant_state::plant::Selector;
use reading_store::DatabaseError;

use crate::plant::Plant;

#[derive(Debug, Clone)]
pub struct Letter {
    /// As of a statement.
    pub key: String,
    pub account: String,
    /// Empty: it has none.
    pub email: String,
    /// It has no addresses, because its reader may not see the account.
    pub is_contact_withheld: bool,
    /// It has no addresses, because they may be another holder's.
    pub has_other_holder: bool,
    /// The number of a statement, or the month.
    pub number: String,
    pub document: Document,
}

/// Of one mailing.
#[derive(Debug)]
pub struct Letters {
    pub mailing: Mailing,
    /// `None`: that of each account.
    pub language: Option<Language>,
    /// That of the user who reads them.
    pub area: Option<Selector>,
    issuers: Issuers,
    subject: Subject,
}

#[derive(Debug)]
enum Subject {
    Run(Box<OfRun>),
    Month(Date),
}

#[derive(Debug)]
struct OfRun {
    run: Run,
    /// All of the plant.
    runs: Vec<Run>,
    zone: TimeZone,
    calculator: Calculator,
    /// kWh of the average home in a day.
    daily: Option<Decimal>,
}

pub(crate) fn envelope(issuers: &Issuers, place: &Place, contact: &Contact, language: Option<Language>) -> Envelope {
    let issuer = issuers.of(place).map(|issuer| issuer.message.clone());
    let codes = [contact.language.as_str()].into_iter().chain(issuer.as_ref().map(|issuer| issuer.language.as_str()));
    Envelope {
        language: language.unwrap_or_else(|| Language::first_of(codes)),
        address: contact.address.clone(),
        issuer,
    }
}

/// Returns `run` and its `statement` as the letter has them, which follows from the `versions` that have reached the account.
pub(crate) fn as_sent(run: &Run, statement: &Statement, versions: &Versions) -> (api::Run, api::Statement) {
    let known = api::Run {
        corrects: versions.replaced_in(run.id).map_or(0, |replaced| replaced.run),
        corrected_by: versions.changed_after(run.id).unwrap_or(0),
        ..Run {
            totals: Default::default(),
            selector: String::new(),
            drafted_by: String::new(),
            issued_by: String::new(),
            ..*run
        }
        .into()
    };
    let number = statement.number_in(run.id);
    (known, api::Statement { number, ..versions.as_letter(run.id, statement.clone()).message() })
}

/// The names that the letters of an account may have.
pub(crate) struct Addressees {
    has_several_holders: bool,
    names: billing::Names,
}

impl Addressees {
    pub(crate) fn of(holders: &Holders) -> Self {
        Self { has_several_holders: !holders.several().is_empty(), names: holders.known_names() }
    }

    /// Whether a letter with `name` may go to the account's addresses and links.
    pub(crate) fn admit(&self, name: &str) -> bool {
        !self.has_several_holders && (name.is_empty() || self.names.contains(name))
    }
}

async fn addressees(store: &mut BillingStore, numbers: &[&str]) -> Result<HashMap<String, Addressees>, DatabaseError> {
    let holders = store.holders(numbers).await?;
    Ok(holders.iter().map(|(number, holders)| (number.clone(), Addressees::of(holders))).collect())
}

impl Letter {
    /// Safe in an archive and in a header.
    pub fn file_name(&self) -> String {
        let account = self.account.replace(|letter: char| !letter.is_ascii_alphanumeric(), "-");
        format!("{}{}{account}.pdf", self.number, if account.is_empty() { "" } else { "_" })
    }
}

impl Letters {
    pub async fn of_run(plant: &Plant, store: &mut BillingStore, run: &Run) -> Result<Self, DatabaseError> {
        let calculator = plant.calculator(store, run.period, run.selector()).await?;
        let daily = store.average_heat(run.id).await?;
        let issuers = store.issuers().await?.at((run.state == RunState::Issued).then_some(run.issued_at));
        let runs = store.runs().await?;
        let subject =
            Subject::Run(Box::new(OfRun { run: run.clone(), runs, zone: plant.time_zone(), calculator, daily }));
        Ok(Self { mailing: Mailing::Run(run.id), language: None, area: None, issuers, subject })
    }

    pub async fn of_month(store: &mut BillingStore, month: Date) -> Result<Self, DatabaseError> {
        let issuers = store.issuers().await?.at(None);
        Ok(Self { mailing: Mailing::Month(month), language: None, area: None, issuers, subject: Subject::Month(month) })
    }

    /// In the order of `keys`, without those that have no letter.
    pub async fn with_keys(&self, store: &mut BillingStore, keys: &[String]) -> Result<Vec<Letter>, DatabaseError> {
        let letters = match &self.subject {
            Subject::Run(of_run) => self.statements(store, of_run, keys).await?,
            Subject::Month(month) => self.information(store, *month, keys).await?,
        };
        let mut letters: HashMap<_, _> = letters.into_iter().map(|letter| (letter.key.clone(), letter)).collect();
        Ok(keys.iter().filter_map(|key| letters.remove(key)).collect())
    }

    /// Those of `numbers` whose addresses the reader may not see.
    async fn withheld(&self, store: &mut BillingStore, numbers: &[&str]) -> Result<BTreeSet<String>, DatabaseError> {
        let Some(area) = &self.area else { return Ok(BTreeSet::new()) };
        let accounts = store.accounts(numbers).await?.into_values();
        Ok(accounts.filter(|account| account.reach(area) != Reach::Inside).map(|account| account.number).collect())
    }

    async fn statements(
        &self,
        store: &mut BillingStore,
        of_run: &OfRun,
        keys: &[String],
    ) -> Result<Vec<Letter>, DatabaseError> {
        let OfRun { run, runs, zone, calculator, daily } = of_run;
        let statements = store.statements_with_keys(run.id, keys).await?;
        let meters: BTreeSet<u64> = statements.iter().flat_map(|statement| &statement.meter_ids).copied().collect();
        let mut by_meter = HashMap::<u64, Vec<RunRow>>::new();
        for row in store.rows_of_meters(run.id, &Vec::from_iter(meters)).await? {
            by_meter.entry(row.row.meter_id).or_default().push(row);
        }
        let compared = comparisons(store, calculator, &run.in_force_at_issue(runs), &statements, *daily).await?;
        let changes = year_changes(store, run, &statements).await?;
        let is_only_version = run.corrects == 0 && run.corrected_by == 0;
        let versions = if is_only_version { HashMap::new() } else { store.versions(run, runs, keys).await? };
        let no_versions = Versions::default();
        let numbers = Vec::from_iter(statements.iter().map(|it| it.account.as_str()));
        let withheld = self.withheld(store, &numbers).await?;
        let mut contacts = store.contacts(&numbers).await?;
        contacts.retain(|number, _| !withheld.contains(number));
        let addressees = addressees(store, &numbers).await?;
        let letter = |(mut statement, compared): (Statement, Comparison)| {
            let addressees = addressees.get(&statement.account);
            // One that takes back another holder's statement is for the holder who remains.
            if let Some(addressees) = addressees.filter(|it| statement.days == 0 && !it.admit(&statement.name)) {
                addressees.names.iter().next().unwrap_or_default().clone_into(&mut statement.name);
            }
            let has_other_holder = addressees.is_some_and(|it| !it.admit(&statement.name));
            let versions = versions.get(&statement.key).unwrap_or(&no_versions);
            let (known_run, sent) = as_sent(run, &statement, versions);
            let rows = statement.meter_ids.iter().filter_map(|meter| by_meter.get(meter)).flatten();
            let (rows, breaks) =
                rows.filter(|it| statement.rests_on(&it.row)).map(|it| as_displayed(it, &statement)).unzip();
            let printed = Printed {
                year_change: changes.get(&statement.key).cloned(),
                corrected: versions
                    .replaced_in(run.id)
                    .map(|it| Corrected { number: it.number(), issued_at: it.issued_at }),
                skips_statement: versions.skips_any(run.id),
                rows,
                breaks,
                period_before: compared.period_before.map(earlier),
                year_before: compared.year_before.map(earlier),
                average_kwh: compared.average_home.filter(|_| statement.place.is_home()),
                statement: sent,
            };
            let contact = contacts.get(&statement.account).filter(|_| !has_other_holder).cloned().unwrap_or_default();
            let document = statement::document(
                &known_run,
                zone,
                &printed,
                &envelope(&self.issuers, &statement.place, &contact, self.language),
            );
            Letter {
                key: statement.key,
                is_contact_withheld: withheld.contains(&statement.account),
                has_other_holder,
                account: statement.account,
                email: contact.email,
                number: printed.statement.number,
                document,
            }
        };
        Ok(statements.into_iter().zip(compared).map(letter).collect())
    }

    async fn information(
        &self,
        store: &mut BillingStore,
        month: Date,
        keys: &[String],
    ) -> Result<Vec<Letter>, DatabaseError> {
        let months @ [_, month_before, year_before] = compared_months(month);
        let uses = store.monthly_uses(keys, &months).await?;
        let numbers: BTreeSet<&str> = uses.iter().map(|used| used.account.as_str()).collect();
        let numbers = Vec::from_iter(numbers);
        let withheld = self.withheld(store, &numbers).await?;
        let mut accounts = store.accounts(&numbers).await?;
        let addressees = addressees(store, &numbers).await?;
        let has_several_holders = |number: &str| addressees.get(number).is_some_and(|it| it.has_several_holders);
        let is_hidden = |number: &str| withheld.contains(number) || has_several_holders(number);
        accounts.values_mut().filter(|it| is_hidden(&it.number)).for_each(|it| it.contact = Contact::default());
        // A move that was entered after the calculation makes some of these days another tenant's.
        let own =
            uses.iter().filter(|used| accounts.get(&used.account).is_some_and(|it| it.had(&used.place, used.days)));
        let own: HashMap<_, _> = own.map(|used| ((used.key(), used.days.from.first_of_month()), used)).collect();
        let of = |key: &String, month| own.get(&(key.clone(), month)).copied();
        let is_of_holder = |used: &&MonthlyUse| {
            addressees.get(&used.account).is_some_and(|it| it.has_several_holders || it.admit(&used.name))
        };
        let informed: Vec<&MonthlyUse> = keys.iter().filter_map(|key| of(key, month)).filter(is_of_holder).collect();
        let averages = store.averages(month, &informed).await?;
        let letter = |used: &MonthlyUse| {
            let (key, contact) = (used.key(), &accounts.get(&used.account)?.contact);
            let informed = Informed {
                used,
                month_before: of(&key, month_before),
                year_before: of(&key, year_before),
                averages: &averages,
            };
            let document =
                information::document(informed, &envelope(&self.issuers, &used.place, contact, self.language));
            Some(Letter {
                key,
                account: used.account.clone(),
                is_contact_withheld: withheld.contains(&used.account),
                has_other_holder: has_several_holders(&used.account),
                email: contact.email.clone(),
                number: self.mailing.to_string(),
                document,
            })
        };
        Ok(informed.into_iter().filter_map(letter).collect())
    }
}

/// The month itself, the one before it, and the one a year before.
pub fn compared_months(month: Date) -> [Date; 3] {
    let days = Days::month(month);
    [days, days.before(), days.a_year_earlier()].map(|days| days.from)
}

/// In the unit of the meter's display, or else in that of the price.
fn as_displayed(whole @ RunRow { row, .. }: &RunRow, statement: &Statement) -> (api::BillRow, Option<[String; 2]>) {
    let priced = statement.charges.iter().find(|charge| matches!(charge.item, Item::Heat | Item::Cooling));
    let priced = priced.filter(|charge| !charge.unit.ends_with("Wh"));
    let priced = priced.and_then(|charge| Unit::named(&charge.unit, Counter::Energy).ok());
    let unit = row.register_unit.or(priced).unwrap_or(Unit::KWH);
    let mut shown = row.message(unit);
    // The statement keeps the name that its place had when it was issued.
    if row.place() == statement.place {
        shown.path = statement.shown_place().path();
    }
    (shown, whole.register_break().map(|values| values.map(|value| unit.showing(row.counter).text(Some(value)))))
}

fn earlier(EarlierUse { days, kwh, hot_water_kwh }: EarlierUse) -> Earlier {
    Earlier { from: days.from.to_string(), to: days.to.to_string(), heat_kwh: kwh, hot_water_kwh }
}
