//! Setting and listing tariffs. A user with an area sees those that may apply to it, and changes only those within it.

use std::collections::BTreeMap;

use billing::{Tariff, Tariffs};
use billing_store::BillingStore;
use mysql::MeterCondition;
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use tonic::Status;

use super::households::listed;
use super::shared::failed;
use crate::Admin;

async fn stored(store: &mut BillingStore, name: &str, from: &str) -> Result<Option<Tariff>, Status> {
    let tariffs = store.tariffs().await.map_err(failed)?;
    Ok(tariffs.0.into_iter().find(|tariff| tariff.message.name == name && tariff.message.from == from))
}

impl Admin {
    /// Only homes in the caller's area are counted.
    async fn with_homes(&self, store: &mut BillingStore, tariffs: Vec<Tariff>) -> Result<Vec<api::Tariff>, Status> {
        let Some(area) = self.place_conditions("")? else {
            return Ok(tariffs.into_iter().map(|it| it.message).collect());
        };
        let selections = BTreeMap::from_iter(tariffs.iter().map(|it| (it.message.selector.clone(), &it.selector)));
        let conditions = selections.values().map(|selector| [MeterCondition::all_of(selector), area.clone()].concat());
        let counts = store.count_homes(&Vec::from_iter(conditions)).await.map_err(failed)?;
        let homes = BTreeMap::from_iter(selections.into_keys().zip(counts));
        let counted = |Tariff { message, .. }| api::Tariff { homes: homes.get(&message.selector).copied(), ..message };
        Ok(tariffs.into_iter().map(counted).collect())
    }

    pub(super) async fn add_tariff(&self, request: api::Tariff) -> Result<api::Tariff, Status> {
        let tariff = Tariff::parse(&request).map_err(Message::invalid_argument)?;
        let api::Tariff {
            name,
            from,
            to,
            selector,
            currency,
            per,
            fixed,
            area_price,
            heat_price,
            cooling_price,
            unit,
            cap,
            allocation,
            homes: _,
            changes: _,
            preset,
            rules,
            tax_percent,
            is_tax_included,
        } = &tariff.message;
        if tariff.shares_costs() {
            self.require_cost_sharing()?;
        }
        if tariff.tax.is_some() {
            self.require_delivery()?;
        }
        let values = [
            ("to", to),
            ("for", selector),
            ("currency", currency),
            ("per", per),
            ("fixed", fixed),
            ("area", area_price),
            ("heat", heat_price),
            ("cooling", cooling_price),
            ("unit", unit),
            ("cap", cap),
            ("allocation", allocation),
            ("preset", preset),
            (if *is_tax_included { "included tax" } else { "tax" }, tax_percent),
        ];
        let rules: BTreeMap<_, _> = rules.iter().map(|(name, value)| (name.as_str(), value)).collect();
        let values = values.into_iter().chain(rules);
        let values = listed(values.map(|(name, value)| (name, Some(value.as_str()).filter(|value| !value.is_empty()))));
        let act = coded!(act::TariffSet { name, from, values });
        let mut store = self.billing_store().await?;
        if stored(&mut store, name, from).await?.is_some_and(|replaced| !self.covers(&replaced.selector)) {
            return Err(self.outside_area(&act, &format!("tariff {name}")));
        }
        let followed = self.visible_tariffs(&mut store).await?.followed_by(&tariff.message).cloned();
        let changes = followed.map(|followed| billing::tariff_changes(&followed, &tariff.message)).unwrap_or_default();
        Ok(api::Tariff { changes, ..self.enter_tariff(&mut store, tariff, false, act).await? })
    }

    pub(super) async fn add_tariff_with_rest(&self, request: api::Tariff) -> Result<api::Tariff, Status> {
        let from = billing::day("from", &request.from).map_err(Message::invalid_argument)?;
        let name = request.name.trim();
        let tariffs = self.visible_tariffs(&mut *self.billing_store().await?).await?;
        let followed = tariffs.followed_by(&request).filter(|followed| followed.name == name);
        let followed = followed.ok_or_else(|| coded!(error::TariffNotInForce { name, from }).not_found())?;
        self.add_tariff(billing::with_rest_of(request, followed)).await
    }

    async fn visible_tariffs(&self, store: &mut BillingStore) -> Result<Tariffs, Status> {
        let mut tariffs = store.tariffs().await.map_err(failed)?;
        tariffs.0.retain(|tariff| !self.excludes(&tariff.selector));
        Ok(tariffs)
    }

    pub(super) async fn drop_tariff(&self, request: api::RemoveTariffRequest) -> Result<api::Tariff, Status> {
        let api::RemoveTariffRequest { name, from } = request;
        let mut store = self.billing_store().await?;
        let tariff = stored(&mut store, &name, &from)
            .await?
            .ok_or_else(|| coded!(error::TariffMissing { name, from }).not_found())?;
        self.enter_tariff(&mut store, tariff, true, coded!(act::TariffRemoved { name, from })).await
    }

    async fn enter_tariff(
        &self,
        store: &mut BillingStore,
        tariff: Tariff,
        removes: bool,
        act: Message,
    ) -> Result<api::Tariff, Status> {
        if !self.covers(&tariff.selector) {
            return Err(self.outside_area(&act, &format!("tariff {}", tariff.message.name)));
        }
        store.begin().await.map_err(failed)?;
        store.add_tariff_entry(&tariff, removes, &self.author()).await.map_err(failed)?;
        self.record_and_commit(store, act).await?;
        Ok(self.with_homes(store, vec![tariff]).await?.pop().unwrap_or_default())
    }

    pub(super) async fn tariffs(&self, _: api::ListTariffsRequest) -> Result<api::ListTariffsReply, Status> {
        let mut store = self.billing_store().await?;
        let tariffs = self.visible_tariffs(&mut store).await?.0;
        let mut tariffs = self.with_homes(&mut store, tariffs).await?;
        tariffs.sort_by(|one, other| (&one.name, &one.from).cmp(&(&other.name, &other.from)));
        let presets =
            billing::presets().into_iter().map(|(preset, rules)| api::Tariff { preset, rules, ..Default::default() });
        Ok(api::ListTariffsReply { tariffs, presets: presets.collect() })
    }
}
