//! The resident's page. The token in its path is all that it takes, and opens nothing but one account's page and statements.
//!
//! A link that is unknown, has expired, was revoked, or is of an account without a home or with several holders gets one and the same answer.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{Html, IntoResponse as _, Response};
use axum::routing::get;
use base::clock::cluster_now;
use billing::{Account, Days, Decimal, Place, Run, Version, Versions};
use billing_store::{BillingStore, RoomTemperature};
use documents::overview::{self, Home, Offered, Room};
use documents::{html, pdf};
use jiff::Timestamp;
use plant_state::UnixMillis;
use tokio::sync::Semaphore;

use crate::letters::{Addressees, Letters, as_sent, envelope};
use crate::links::{self, PATH};
use crate::plant::Plant;

/// Anybody can ask, so residents get few connections to the database, and none of those of billing.
const AT_ONCE: usize = 4;
const ANSWER_LIMIT: Duration = Duration::from_secs(15);
/// An older temperature is not shown, ms.
const ROOM_AGE_MAX_MS: u64 = 3 * 86_400_000;

/// The address is a secret: nothing keeps it, and no other site learns it.
const RULES: [(&str, &str); 5] = [
    (
        "content-security-policy",
        "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; frame-ancestors 'none'",
    ),
    ("cache-control", "no-store"),
    ("referrer-policy", "no-referrer"),
    ("x-content-type-options", "nosniff"),
    ("x-robots-tag", "noindex"),
];

#[derive(Debug, Clone)]
struct Pages {
    plant: Plant,
    permits: Arc<Semaphore>,
}

pub fn routes(plant: Plant) -> Router {
    let page = |State(pages): State<Pages>, Path(token): Path<String>| pages.answer(token, None);
    let file =
        |State(pages): State<Pages>, Path((token, name)): Path<(String, String)>| pages.answer(token, Some(name));
    let routes = Router::new()
        .route(&format!("{PATH}/{{token}}"), get(page))
        .route(&format!("{PATH}/{{token}}/{{file}}"), get(file));
    routes.with_state(Pages { plant, permits: Arc::new(Semaphore::new(AT_ONCE)) })
}

pub fn not_found() -> Response {
    (StatusCode::NOT_FOUND, RULES, Html(html::file(&overview::notice(false)))).into_response()
}

impl Pages {
    async fn answer(mut self, token: String, file: Option<String>) -> Response {
        self.plant.config = self.plant.cluster.settings().get();
        let answer = tokio::time::timeout(ANSWER_LIMIT, self.find(&token, file.as_deref())).await;
        match answer.unwrap_or_else(|late| Err(late.into())) {
            Ok(found) => found.map_or_else(not_found, |found| (RULES, found).into_response()),
            Err(error) => {
                tracing::warn!(%error, "a resident's page cannot be shown");
                (StatusCode::SERVICE_UNAVAILABLE, RULES, Html(html::file(&overview::notice(true)))).into_response()
            }
        }
    }

    async fn find(&self, token: &str, file: Option<&str>) -> anyhow::Result<Option<Response>> {
        if !links::is_token(token) || self.plant.config.mysql.endpoints.is_empty() {
            return Ok(None);
        }
        let _permit = self.permits.acquire().await?;
        // A node that is cut off would not know of a revocation that the database has lost.
        let hashes = links::hashes(token, &self.plant.cluster.read().await?.state.restores.links);
        let mut store = self.plant.whole_store(None).await?;
        let Some(account) = store.account_of_link(&hashes).await? else { return Ok(None) };
        let places: Vec<&Place> = account.homes_on(self.plant.today()).collect();
        let Some(first) = places.first() else { return Ok(None) };
        let holders = store.holders(&[&account.number]).await?.remove(&account.number).unwrap_or_default();
        if !holders.several().is_empty() {
            return Ok(None);
        }
        let runs = store.runs().await?;
        let statements = statements(&mut store, &runs, &account).await?;
        let addressees = Addressees::of(&holders);
        if let Some(file) = file {
            let asked = with_file_name(&statements, file).filter(|version| addressees.admit(&version.statement.name));
            let run = asked.and_then(|asked| runs.iter().find(|run| run.id == asked.run));
            let Some((run, asked)) = run.zip(asked) else { return Ok(None) };
            return self.file(&mut store, run, asked.statement.key.clone()).await;
        }
        let mut homes = Vec::new();
        for place in &places {
            homes.push(self.home(&mut store, &account, place).await?);
        }
        let envelope = envelope(&store.issuers().await?.at(None), first, &account.contact, None);
        let document =
            overview::document(&account.number, &homes, &offered(token, &runs, &statements, &addressees), &envelope);
        Ok(Some(Html(html::file(&document)).into_response()))
    }

    async fn file(&self, store: &mut BillingStore, run: &Run, key: String) -> anyhow::Result<Option<Response>> {
        let letter = Letters::of_run(&self.plant, store, run).await?.with_keys(store, &[key]).await?.pop();
        Ok(letter.map(|letter| {
            let name = format!("attachment; filename=\"{}\"", letter.file_name());
            ([(CONTENT_TYPE, "application/pdf"), (CONTENT_DISPOSITION, &name)], pdf::file(&letter.document).0)
                .into_response()
        }))
    }

    /// Nothing of it is of a day on which another account had the home.
    async fn home(&self, store: &mut BillingStore, account: &Account, place: &Place) -> anyhow::Result<Home> {
        let mut months = store.monthly_uses(&[place.statement_key(&account.number)], &[]).await?;
        months.retain(|used| account.had(place, used.days));
        let averages = match months.first() {
            Some(newest) => store.averages(newest.days.from.first_of_month(), &[newest]).await?,
            None => Default::default(),
        };
        let (zone, time_zone) = (self.plant.zone(), self.plant.time_zone());
        let room = |RoomTemperature { room, milli_celsius, at }| {
            let from = zone.day_of(UnixMillis(at));
            let is_shown =
                at + ROOM_AGE_MAX_MS > cluster_now().0 && account.had(place, Days { from, to: from.tomorrow().ok()? });
            let at = time_zone.to_datetime(Timestamp::from_millisecond(at as i64).ok()?);
            is_shown.then(|| Room { name: room, celsius: Decimal::new(milli_celsius, 3), at })
        };
        let rooms = store.room_temperatures(place).await?.into_iter().filter_map(room).collect();
        Ok(Home { place: place.clone(), months, averages, rooms })
    }
}

/// Returns the versions of each statement in force, the newest period first.
async fn statements(store: &mut BillingStore, runs: &[Run], account: &Account) -> anyhow::Result<Vec<Versions>> {
    let keys = Vec::from_iter(account.entered.iter().map(|place| place.statement_key(&account.number)));
    let in_force = Vec::from_iter(runs.iter().filter(|run| run.is_in_force()).map(|run| run.id));
    let found = store.statements_in_runs(&in_force, &keys).await?;
    let mut own = Vec::from_iter(runs.iter().filter(|run| found.iter().any(|(id, _)| *id == run.id)));
    own.sort_by_key(|run| std::cmp::Reverse(run.period));
    let mut statements = Vec::new();
    for run in own {
        let mut versions = store.versions(run, runs, &keys).await?;
        statements.extend(keys.iter().filter_map(|key| versions.remove(key)));
    }
    // A home that was entered by mistake shows only if a letter about it has reached the account.
    let is_own =
        |version: &Version| version.has_reached || account.homes().any(|home| *home == version.statement.place);
    statements.retain(|versions| versions.0.iter().any(is_own));
    Ok(statements)
}

/// Returns the version whose file has `name`, if it is shown or has reached the account.
fn with_file_name<'a>(statements: &'a [Versions], name: &str) -> Option<&'a Version> {
    let number = name.strip_suffix(".pdf")?;
    let reached = statements.iter().flat_map(|versions| &versions.0).filter(|version| version.has_reached);
    reached.chain(statements.iter().flat_map(Versions::shown)).find(|version| version.number() == number)
}

/// Returns the links of the page with `token` to the files of `statements`. None names another holder.
fn offered(token: &str, runs: &[Run], statements: &[Versions], addressees: &Addressees) -> Vec<Offered> {
    let mut offered = Vec::new();
    for versions in statements {
        for version in versions.shown().into_iter().filter(|version| addressees.admit(&version.statement.name)) {
            let Some(run) = runs.iter().find(|run| run.id == version.run) else { continue };
            let (run, statement) = as_sent(run, &version.statement, versions);
            offered.push((run, statement, format!("{token}/{}.pdf", version.number())));
        }
    }
    offered
}
