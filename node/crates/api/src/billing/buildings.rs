//! A building in one table. Its meters are in the replicated state and its households in the database, and both change or neither.
//!
//! ```text
//!   check all --> households, uncommitted --> file in the journal --> log: meters --> log: journal entry --> commit
//!   '------------------ a failure changes nothing ------------------------------'      '--- takes effect anyway ---'
//! ```
//!
//! So neither the database nor a disk can fail in the middle. A node that dies or loses the leader between the two entries leaves only
//! the meters changed, and the same request then adds the households.

use std::collections::HashMap;

use api_messages::admin as api;
use base::clock::cluster_now;
use billing::{Account, Days, HouseholdEntry, Households, Place};
use billing_store::{BillingStore, Change};
use imports::building::{self, BuildingPlan, Known, MeterChanges};
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use metering_model::labels::PLACES;
use plant_state::access::Role;
use plant_state::{Entry, Reply};
use tonic::{Code, Status};

use super::holders::SamePerson;
use super::households::assignment_act;
use super::shared::failed;
use crate::errors::{node_stopping, unexpected_reply};
use crate::names::find_meter;
use crate::{Admin, run_blocking};

impl Admin {
    pub(super) async fn building(&self, request: api::GetBuildingRequest) -> Result<api::GetBuildingReply, Status> {
        let given = (!request.place.is_empty()).then(|| building::building(&request.place));
        let place = given.transpose().map_err(Message::invalid_argument)?;
        let households = match &place {
            Some(place) => self.households_of(&mut *self.billing_store().await?, place).await?,
            None => Households::new(),
        };
        self.with_known(households, Vec::new(), move |known| Ok(building::shown(place.as_ref(), &request.line, known)))
            .await
    }

    pub(super) async fn change_building(
        &self,
        request: api::SetBuildingRequest,
    ) -> Result<api::SetBuildingReply, Status> {
        // A caller who goes away must not end it between two steps.
        let admin = self.clone();
        tokio::spawn(async move { admin.check_and_save_building(request).await }).await.map_err(|_| node_stopping())?
    }

    async fn check_and_save_building(&self, request: api::SetBuildingRequest) -> Result<api::SetBuildingReply, Status> {
        let place = building::building(&request.place).map_err(Message::invalid_argument)?;
        let is_dry_run = request.dry_run;
        let confirmed = request.same_person_accounts.clone();
        let same_person = SamePerson::Of(&confirmed);
        let mut store = self.billing_store().await?;
        if !is_dry_run {
            store.begin_change().await.map_err(failed)?;
        }
        let from = billing::optional_day("from", &request.from).map_err(Message::invalid_argument)?;
        let mut plan = self.plan_building(&mut store, &place, request).await?;
        self.check_rights_to_flats(&mut plan);
        self.check_accounts_of_flats(&mut store, &mut plan).await?;
        let BuildingPlan { entries, meters, mut faults } = plan;
        let (rows, entries): (Vec<_>, Vec<_>) = entries.into_iter().unzip();
        if faults.errors.is_empty() {
            for (position, fault) in self.holder_faults(&mut store, &entries, same_person).await? {
                faults.error(rows.get(position).copied().unwrap_or_default(), "account", fault);
            }
        }
        if !faults.errors.is_empty() {
            faults.errors.sort_by_key(|error| error.row);
            return Ok(api::SetBuildingReply { errors: faults.errors, ..api::SetBuildingReply::default() });
        }
        if !is_dry_run {
            self.save_building(&mut store, &place, &entries, same_person, &meters, from).await?;
        }
        Ok(api::SetBuildingReply {
            errors: Vec::new(),
            warnings: faults.warnings,
            households: entries.len() as u32,
            meters: meters.updates.len() as u32,
        })
    }

    /// Works out what `request` changes, unless its caller has seen another table than the present one.
    async fn plan_building(
        &self,
        store: &mut BillingStore,
        place: &Place,
        request: api::SetBuildingRequest,
    ) -> Result<BuildingPlan, Status> {
        let households = self.households_of(store, place).await?;
        let serials = building::serials_to_look_up(&request, &self.state().registry);
        let serials = store.meters_with_serials(&serials).await.map_err(failed)?;
        let place = place.clone();
        let admin = self.clone();
        self.with_known(households, serials, move |known| {
            let seen = admin.caller.if_match.is_some().then(|| building::shown(Some(&place), "", known));
            admin.check_etag("building", &place.path(), seen.as_ref().map(|seen| seen.etag.clone()))?;
            BuildingPlan::new(&place, &request, seen.as_ref(), known).map_err(Message::invalid_argument)
        })
        .await
    }

    /// Those of a building that are in the caller's area.
    async fn households_of(&self, store: &mut BillingStore, building: &Place) -> Result<Households, Status> {
        let mut households = store.households_in(&[building.key()]).await.map_err(failed)?;
        households.retain(|place, _| self.place_fault(place, None).is_none());
        Ok(households)
    }

    /// `work` may look at every meter.
    async fn with_known<T: Send + 'static>(
        &self,
        households: Households,
        serials: Vec<(u64, String)>,
        work: impl FnOnce(&Known<'_>) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        let state = self.read().await?.state;
        let catalogue = self.catalogue();
        let today = self.today();
        let has_area = self.area().is_some();
        run_blocking(move || {
            work(&Known {
                state: &state,
                catalogue: &catalogue,
                households: &households,
                today,
                has_area,
                serials: &serials,
            })
        })
        .await
    }

    fn check_rights_to_flats(&self, plan: &mut BuildingPlan) {
        for (row, entry) in &plan.entries {
            if let Some(fault) = self.place_fault(&entry.place, None) {
                plan.faults.error(*row, "household", fault);
            }
        }
        if self.caller.user().is_some_and(|user| user.role == Role::Clerk) {
            for (row, update) in plan.meters.rows.iter().zip(&plan.meters.updates) {
                let fault = coded!(error::FlatMeterNeedsEngineer { meter: update.after.name });
                plan.faults.error(*row, MeterChanges::column(*row), fault);
            }
        }
    }

    /// Refuses accounts of another area, and warns of those that have another home: their holder would see both.
    async fn check_accounts_of_flats(&self, store: &mut BillingStore, plan: &mut BuildingPlan) -> Result<(), Status> {
        let numbers = Vec::from_iter(plan.entries.iter().filter_map(|(_, entry)| entry.account.as_deref()));
        let accounts = store.accounts(&numbers).await.map_err(failed)?;
        let mut in_table = HashMap::new();
        for (row, entry) in &plan.entries {
            let Some(account) = entry.account.as_deref().filter(|account| !account.is_empty()) else { continue };
            if let Some(fault) = self.account_fault(entry, &accounts) {
                plan.faults.error(*row, "account", fault);
                continue;
            }
            let mut homes = accounts.get(account).into_iter().flat_map(Account::homes);
            let is_other = |home: &&Place| **home != entry.place && self.place_fault(home, None).is_none();
            if let Some(other) = in_table.insert(account, &entry.place).or_else(|| homes.find(is_other)) {
                plan.faults.warn(*row, "account", coded!(error::FlatAccountShared { account, path: other.path() }));
            }
        }
        Ok(())
    }

    /// Stores `entries` in the open change, and gives the meters their places. Those that move do so from the day `from`.
    async fn save_building(
        &self,
        store: &mut BillingStore,
        building: &Place,
        entries: &[HouseholdEntry],
        same_person: SamePerson<'_>,
        meters: &MeterChanges,
        from: Option<Date>,
    ) -> Result<(), Status> {
        let past = from.and_then(|from| Days::new(from, self.today()).ok()).filter(|_| !meters.moves.is_empty());
        if entries.is_empty() && past.is_none() {
            return self.place_meters(meters).await;
        }
        let act = coded!(act::BuildingSet { path: building.path(), homes: entries.len() });
        if let Some(days) = past {
            self.move_in_the_past(store, &meters.moves, days, &act).await?;
        }
        self.enter_households(store, entries, same_person, &act).await?;
        let journal_entry = self.prepare_commit(store, &act, None).await?;
        self.place_meters(meters).await?;
        self.finish_commit(store, act, journal_entry).await.map_err(|error| {
            if meters.updates.is_empty() || error.code() == Code::Unknown {
                return error;
            }
            coded!(error::BuildingHalfSaved { path: building.path(), error: error.message() }).unavailable()
        })
    }

    /// Records that the meters of `moves` were at their new places in `days` already. Their other labels stay as they were then.
    async fn move_in_the_past(
        &self,
        store: &mut BillingStore,
        moves: &[(String, Place)],
        days: Days,
        act: &Message,
    ) -> Result<(), Status> {
        let mut author = self.author();
        if author.reason.is_empty() {
            author.reason.clone_from(&act.text);
        }
        for (name, place) in moves {
            let id = find_meter(&self.state(), name)?.id.0;
            for (days, mut labels) in self.labels_during(store, id, days).await? {
                labels.retain(|label, _| !PLACES.contains(&label.as_str()));
                labels.extend(place.labels());
                let what = assignment_act(name, days, &labels);
                let change = Change::Assignment { days, labels };
                let edit = store.add_edit(id, None, &change, &what, &author).await.map_err(failed)?;
                store.request_analysis_of_edit(edit.id, id, &change, &self.zone()).await.map_err(failed)?;
            }
        }
        Ok(())
    }

    async fn place_meters(&self, changes: &MeterChanges) -> Result<(), Status> {
        let at = cluster_now();
        let meters = (!changes.updates.is_empty()).then(|| Entry::UpdateMeters { at, meters: changes.updates.clone() });
        for entry in changes.line_entry(at).into_iter().chain(meters) {
            match self.propose(entry).await? {
                Reply::Imported { .. } => {}
                // The check found nothing, so somebody has changed lines or meters since.
                Reply::Rows(_) => return Err(coded!(error::ImportContended { kind: "meter" }).aborted()),
                other => return Err(unexpected_reply(&other)),
            }
        }
        Ok(())
    }
}
