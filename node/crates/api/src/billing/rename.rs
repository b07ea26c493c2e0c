//! Renames a place, in the database and in the replicated state.
//!
//! ```text
//!   lock runs and changes --> check --> rename the rows --> file in the journal --> log: one entry --> commit
//!   '------------------ a failure changes nothing ------------------------------'    '-- takes effect anyway --'
//! ```

use std::collections::BTreeMap;

use api_messages::admin as api;
use base::clock::cluster_now;
use billing::{Place, RunState};
use billing_store::BillingStore;
use message_codes::Message;
use message_codes::coded;
use metering_model::labels::Selector;
use metering_model::place::{KnownPlaces, Rename};
use plant_state::inventory::InventoryChange;
use plant_state::level::FeatureLevel;
use plant_state::registry::{MeterPlaces, Registry};
use plant_state::{Entry, LogPosition, Reply, State, UnixMillis, apply};
use tonic::Status;

use super::shared::{Store, failed};
use crate::errors::{cluster_error, unexpected_reply};
use crate::{Admin, run_blocking};

/// A selector that a rename words anew.
struct Reworded {
    kind: &'static str,
    name: String,
    before: Selector,
    after: Selector,
}

/// Returns the audit text of `rename`.
pub(crate) fn rename_act(rename: &Rename) -> Message {
    coded!(act::PlaceRenamed { before: rename.from.to_selector(), after: rename.to.to_selector() })
}

impl Admin {
    pub(super) async fn rename(&self, request: api::RenamePlaceRequest) -> Result<api::RenamePlaceReply, Status> {
        let rename = requested(&request).map_err(Message::invalid_argument)?;
        let act = rename_act(&rename);
        self.check_in_area(&rename.from, &act)?;
        self.check_in_area(&rename.to, &act)?;
        if let Some(fault) = self.level_fault(FeatureLevel::V9, "renaming a place") {
            return Err(fault.failed_precondition());
        }
        let mut store = self.store_for_rename(request.dry_run).await?;
        let known = self.checked_places(store.as_deref_mut(), &rename).await?;
        let mut reply =
            api::RenamePlaceReply { place: rename.to.labels(), path: rename.to.path(), ..Default::default() };
        let mut of_database = Vec::new();
        if let Some(store) = &mut store {
            of_database = self.reworded_in_database(store, &rename, &known).await?;
            reply.households = store.count_entered(&rename.from).await.map_err(failed)? as u32;
        }
        let state = self.whole_state().await?;
        let mut of_state = self.reworded_in_state(&state, &rename, &known)?;
        let trial = entry(UnixMillis(u64::MAX), &rename, &of_state, None);
        reply.meters = run_blocking(move || count_meters(state, &trial)).await?;
        if !request.dry_run {
            let mut journal = None;
            if let Some(store) = &mut store {
                let wordings = of_database.iter().map(|it| (it.before.to_string(), it.after.to_string()));
                store.add_rename(&rename, wordings.collect(), &self.author()).await.map_err(failed)?;
                journal = self.journal_change(store, &act, None).await?;
                // That may have taken a while, in which somebody has set a rule or an area.
                of_state = self.reworded_in_state(&self.whole_state().await?, &rename, &known)?;
            }
            let entry = entry(cluster_now(), &rename, &of_state, journal);
            match &mut store {
                Some(store) => self.finish_commit(store, act, Some(entry)).await?,
                None => self.propose(entry).await.map(drop)?,
            }
        }
        let shown = of_database.into_iter().chain(of_state).filter(|it| self.may_see(it.kind, &it.before));
        reply.selectors = shown.map(Reworded::message).collect();
        Ok(reply)
    }

    /// Refuses an import that gives buildings other names, and would leave their households behind.
    pub(crate) async fn refuse_parting(&self, renamed: &[Rename]) -> Result<(), Status> {
        if renamed.is_empty() || self.config.mysql.endpoints.is_empty() {
            return Ok(());
        }
        let buildings = self.store().await?.entered_buildings().await.map_err(failed)?;
        let entered = std::collections::BTreeSet::from_iter(buildings);
        let parts = |it: &&Rename| entered.contains(&it.from.key()) && !entered.contains(&it.to.key());
        renamed.iter().find(parts).map_or(Ok(()), |Rename { from, to }| {
            Err(coded!(error::ImportPartsBuilding { path: from.path(), target: to.path() }).failed_precondition())
        })
    }

    /// Returns a connection whose transaction keeps out issues and entries, unless nothing is changed. `None` without a database.
    async fn store_for_rename(&self, is_dry_run: bool) -> Result<Option<Store>, Status> {
        if self.config.mysql.endpoints.is_empty() {
            return Ok(None);
        }
        let mut store = self.billing_store().await?;
        if !is_dry_run {
            store.lock_runs(None).await.map_err(failed)?;
            store.lock_last_change().await.map_err(failed)?;
        }
        Ok(Some(store))
    }

    /// Returns the newest state, also beyond the caller's area.
    async fn whole_state(&self) -> Result<State, Status> {
        Ok(State::clone(&self.cluster.read().await.map_err(cluster_error)?.state))
    }

    /// Returns the places that `rename` bears on. It refuses a place that is unknown, and a new path that is taken.
    async fn checked_places(
        &self,
        mut store: Option<&mut BillingStore>,
        rename: &Rename,
    ) -> Result<KnownPlaces, Status> {
        let stored = match &mut store {
            Some(store) => store.known_places(rename).await.map_err(failed)?,
            None => KnownPlaces::default(),
        };
        let registry = self.whole_state().await?.registry;
        let asked = rename.clone();
        let mut known = run_blocking(move || Ok(present_places(&registry, &asked))).await?;
        let has_devices = !known.inside.is_empty();
        known.inside.extend(stored.inside);
        known.namesakes.extend(stored.namesakes);
        known.at_target.extend(stored.at_target);
        if known.inside.is_empty() {
            return Err(coded!(error::RenamePlaceUnknown { path: rename.from.path() }).not_found());
        }
        // Meters that have got the new name alone may be followed by what they have left behind.
        let mut is_taken = has_devices && !known.at_target.is_empty();
        if let Some(store) = store.filter(|_| !is_taken && !known.at_target.is_empty()) {
            is_taken = store.has_billing_data(rename, &known).await.map_err(failed)?;
        }
        if is_taken {
            return Err(coded!(error::RenameTargetTaken { path: rename.to.path() }).failed_precondition());
        }
        Ok(known)
    }

    /// Returns the new wording of the selectors of tariffs, issuers and runs. Bills depend on them, so each has to keep its meaning.
    async fn reworded_in_database(
        &self,
        store: &mut BillingStore,
        rename: &Rename,
        known: &KnownPlaces,
    ) -> Result<Vec<Reworded>, Status> {
        let tariffs = store.tariffs().await.map_err(failed)?.all.into_iter();
        let tariffs = tariffs.map(|it| ("tariff", it.message.name, it.message.selector, true));
        let history = store.issuers().await.map_err(failed)?;
        let in_force = history.at(None).in_force;
        // Issued statements keep the issuer of their time, which may have been changed since.
        let issuers = history.0.into_iter().map(|(_, it, _)| {
            let is_in_force = in_force.contains(&it);
            ("issuer", it.message.name, it.message.selector, is_in_force)
        });
        let mut reworded = BTreeMap::new();
        for (kind, name, text, is_in_force) in tariffs.chain(issuers) {
            let Ok(before) = text.parse::<Selector>() else { continue };
            match rename.of_selector(&before, known) {
                Some(after) => {
                    reworded.insert((kind, name.clone(), text), Reworded { kind, name, before, after });
                }
                None if is_in_force => return Err(self.selection_changes(kind, &name, &before, rename)),
                None => {}
            }
        }
        let mut reworded = Vec::from_iter(reworded.into_values());
        for run in store.runs().await.map_err(failed)?.iter().filter(|run| run.state != RunState::Discarded) {
            let before = run.selector();
            match rename.of_selector_narrowed(&before, known) {
                Some(after) => reworded.push(Reworded { kind: "run", name: run.id.to_string(), before, after }),
                None if run.state == RunState::Issued => {
                    let selector = if self.may_see("run", &before) { run.selector.as_str() } else { "…" };
                    let fault = coded!(error::RenameChangesRun { run: run.id, selector, path: rename.from.path() });
                    return Err(fault.failed_precondition());
                }
                None => {}
            }
        }
        reworded.retain(|it| it.before != it.after);
        Ok(reworded)
    }

    /// Returns the new wording of the selectors in `state`. One that names only the station, which a building leaves, stays as it is.
    fn reworded_in_state(&self, state: &State, rename: &Rename, known: &KnownPlaces) -> Result<Vec<Reworded>, Status> {
        let mut all = Vec::new();
        state.clone().visit_selectors(|used| all.push((used.kind, used.name, used.selector.clone())));
        let mut reworded = Vec::new();
        for (kind, name, before) in all {
            match rename.of_selector(&before, known) {
                Some(after) if after != before => reworded.push(Reworded { kind, name, before, after }),
                None if !rename.is_above(&before) => return Err(self.selection_changes(kind, &name, &before, rename)),
                Some(_) | None => {}
            }
        }
        Ok(reworded)
    }

    /// Whether the caller may learn the name and the selector of an object.
    fn may_see(&self, kind: &str, selector: &Selector) -> bool {
        if matches!(kind, "user" | "outlet") { self.caller.is_admin() } else { self.covers(selector) }
    }

    fn selection_changes(&self, kind: &str, name: &str, selector: &Selector, rename: &Rename) -> Status {
        let shown = |text: String| if self.may_see(kind, selector) { text } else { "…".to_owned() };
        let name = shown(name.to_owned());
        let selector = shown(selector.to_string());
        coded!(error::RenameChangesSelection { kind, name, selector, path: rename.from.path() }).failed_precondition()
    }
}

impl Reworded {
    fn message(self) -> api::RenamedSelector {
        let Self { kind, name, before, after } = self;
        api::RenamedSelector { kind: kind.to_owned(), name, before: before.to_string(), after: after.to_string() }
    }
}

/// Returns the rename that `request` asks for.
fn requested(request: &api::RenamePlaceRequest) -> Result<Rename, Message> {
    request.place.keys().chain(request.labels.keys()).try_for_each(|label| Place::check_label(label))?;
    let from = Place::of(request.place.iter().map(|(label, name)| (label, name.trim())));
    let Some((label, _)) = from.levels().next_back() else {
        return Err(coded!(error::BillingFieldMissing { field: "place" }));
    };
    let given = request.labels.iter().map(|(label, name)| (label.as_str(), name.trim()));
    let to = Place::of(imports::fields::labels(from.borrowed().with(given).labels())?);
    if to == from || to.depth() != from.depth() {
        return Err(coded!(error::RenameChangesNothing { path: from.path(), label }));
    }
    Ok(Rename { from, to })
}

/// Returns the places of the meters, and of the lines without any, that `rename` bears on.
fn present_places(registry: &Registry, rename: &Rename) -> KnownPlaces {
    let mut known = KnownPlaces::default();
    let mut places = MeterPlaces::new(registry);
    registry.all_meters().for_each(|meter| known.add(rename, &places.of(meter)));
    for line in registry.lines.values().filter(|line| registry.meters_of(line.id).next().is_none()) {
        known.add(rename, &Place::of(&line.spec.labels));
    }
    known
}

fn entry(at: UnixMillis, rename: &Rename, reworded: &[Reworded], journal: Option<InventoryChange>) -> Entry {
    let selectors = reworded.iter().map(|it| (it.before.clone(), it.after.clone())).collect();
    Entry::RenamePlace { at, rename: Box::new(rename.clone()), selectors, journal }
}

/// Applies `trial` to a copy of the state, and returns the number of meters that it renames.
fn count_meters(mut state: State, trial: &Entry) -> Result<u32, Status> {
    match apply(&mut state, LogPosition::default(), trial) {
        Reply::Applied(meters) => Ok(meters),
        Reply::Refused(refused) => Err(cluster_error(refused.into())),
        other => Err(unexpected_reply(&other)),
    }
}
