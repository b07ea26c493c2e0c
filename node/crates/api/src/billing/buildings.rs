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

use base::clock::cluster_now;
use billing::{Account, HouseholdEntry, Households, Place};
use billing_store::BillingStore;
use imports::building::{self, BuildingPlan, Known, MeterChanges};
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use raft_store::state::access::Role;
use raft_store::state::{Entry, Reply};
use tonic::{Code, Status};

use super::holders::SamePerson;
use super::shared::failed;
use crate::errors::{node_stopping, unexpected_reply};
use crate::{Admin, run_blocking};

impl Admin {
    pub(super) async fn building(&self, request: api::GetBuildingRequest) -> Result<api::GetBuildingReply, Status> {
        let given = (!request.place.is_empty()).then(|| building::building(&request.place));
        let place = given.transpose().map_err(Message::invalid_argument)?;
        let households = match &place {
            Some(place) => self.households_of(&mut *self.billing_store().await?, place).await?,
            None => Households::new(),
        };
        self.with_known(households, move |known| Ok(building::shown(place.as_ref(), &request.line, known))).await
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
        let households = self.households_of(&mut store, &place).await?;
        let building = place.clone();
        let plan =
            move |known: &Known<'_>| BuildingPlan::new(&building, &request, known).map_err(Message::invalid_argument);
        let mut plan = self.with_known(households, plan).await?;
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
            self.save_building(&mut store, &place, &entries, same_person, &meters).await?;
        }
        Ok(api::SetBuildingReply {
            errors: Vec::new(),
            warnings: faults.warnings,
            households: entries.len() as u32,
            meters: meters.updates.len() as u32,
        })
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
        work: impl FnOnce(&Known<'_>) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        let state = self.read().await?.state;
        let catalogue = self.catalogue.clone();
        let today = self.today();
        let has_area = self.area().is_some();
        run_blocking(move || {
            work(&Known { state: &state, catalogue: &catalogue, households: &households, today, has_area })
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
        let numbers = if self.require_delivery().is_ok() { numbers } else { Vec::new() };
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

    async fn save_building(
        &self,
        store: &mut BillingStore,
        building: &Place,
        entries: &[HouseholdEntry],
        same_person: SamePerson<'_>,
        meters: &MeterChanges,
    ) -> Result<(), Status> {
        if entries.is_empty() {
            return self.place_meters(meters).await;
        }
        let act = coded!(act::BuildingSet { path: building.path(), homes: entries.len() });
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
