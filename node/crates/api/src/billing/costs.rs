//! Setting and listing the cost items of buildings.

use std::collections::BTreeSet;

use api_messages::admin as api;
use billing::{Cost, Place, PlaceKey};
use billing_store::BillingStore;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use tonic::Status;

use super::replacements;
use super::shared::{failed, page};
use crate::Admin;
use crate::sorting::order;

async fn stored(store: &mut BillingStore, building: &Place, name: &str, from: Date) -> Result<Option<Cost>, Status> {
    let costs = store.costs_of(&[building.building_key()]).await.map_err(failed)?;
    Ok(costs.into_iter().find(|cost| cost.name == name && cost.days.from == from))
}

impl Admin {
    pub(super) async fn add_cost(&self, request: api::Cost) -> Result<api::Cost, Status> {
        let cost = Cost::parse(&request).map_err(Message::invalid_argument)?;
        let api::Cost { path, name, from, to, part, currency, amount, .. } = cost.message();
        let act = coded!(act::CostSet { name, path, from, to, part, amount, currency });
        self.check_in_area(&cost.building, &act)?;
        let mut store = self.billing_store().await?;
        store.begin_change().await.map_err(failed)?;
        let known = stored(&mut store, &cost.building, &cost.name, cost.days.from).await?;
        self.check_etag("cost", &cost.name, known.as_ref().map(Cost::etag))?;
        if let Some(fault) = self.place_fault(&cost.building, Some(&self.known_buildings(&mut store).await?)) {
            return Err(fault.not_found());
        }
        let changes = replacements::changes(replacements::of_costs(&mut store, std::slice::from_ref(&cost)).await?);
        Ok(api::Cost { changes, ..self.enter_cost(&mut store, cost, false, act).await? })
    }

    pub(super) async fn drop_cost(&self, request: api::RemoveCostRequest) -> Result<api::Cost, Status> {
        let building = Cost::building(&request.place).map_err(Message::invalid_argument)?;
        let (name, path) = (request.name.trim(), building.path());
        let from = billing::day("from", &request.from).map_err(Message::invalid_argument)?;
        let act = coded!(act::CostRemoved { name, path, from });
        self.check_in_area(&building, &act)?;
        let mut store = self.billing_store().await?;
        store.begin_change().await.map_err(failed)?;
        let cost = stored(&mut store, &building, name, from).await?;
        let cost = cost.ok_or_else(|| coded!(error::CostMissing { name, path, from }).not_found())?;
        self.enter_cost(&mut store, cost, true, act).await
    }

    /// Sets `cost` or `removes` it, and commits the open change.
    async fn enter_cost(
        &self,
        store: &mut BillingStore,
        cost: Cost,
        removes: bool,
        act: Message,
    ) -> Result<api::Cost, Status> {
        store.add_cost_entries(std::slice::from_ref(&cost), removes, &self.author()).await.map_err(failed)?;
        self.record_and_commit(store, act).await?;
        Ok(cost.tagged_message())
    }

    pub(super) async fn costs(&self, request: api::ListCostsRequest) -> Result<api::ListCostsReply, Status> {
        let Some(conditions) = self.place_conditions(&request.selector)? else { return Ok(Default::default()) };
        let mut store = self.billing_store().await?;
        let found = store
            .find_costs(
                &conditions,
                &request.search,
                order(&request.sort, billing_store::COST_COLUMNS)?,
                page(request.offset, request.limit),
            )
            .await;
        let (costs, total) = found.map_err(failed)?;
        let buildings: BTreeSet<PlaceKey> = costs.iter().map(|cost| cost.building.building_key()).collect();
        let all = if costs.is_empty() {
            Vec::new()
        } else {
            store.costs_of(&Vec::from_iter(buildings)).await.map_err(failed)?
        };
        Ok(api::ListCostsReply {
            costs: costs.iter().map(Cost::tagged_message).collect(),
            total,
            sums: billing::yearly_sums(&all),
        })
    }
}
