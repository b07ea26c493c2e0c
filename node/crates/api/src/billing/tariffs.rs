//! Setting and listing tariffs. A user with an area sees those that may apply to it, and changes only those within it.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use billing::{Classes, DWELLING, Days, Place, Tariff, Tariffs};
use billing_store::BillingStore;
use message_codes::Message;
use message_codes::coded;
use reading_store::MeterCondition;
use tonic::Status;

use super::households::listed;
use super::shared::failed;
use super::tariff_names::{check_one_to_export, choose_versions_to_keep, keep_own_versions};
use crate::Admin;
use crate::errors::not_found;

async fn stored(store: &mut BillingStore, name: &str, from: &str) -> Result<Option<Tariff>, Status> {
    let tariffs = store.tariffs().await.map_err(failed)?;
    Ok(tariffs.all.into_iter().find(|tariff| tariff.message.name == name && tariff.message.from == from))
}

impl Admin {
    /// Only homes in the caller's area are counted.
    async fn with_homes(&self, store: &mut BillingStore, tariffs: Vec<Tariff>) -> Result<Vec<api::Tariff>, Status> {
        let Some(area) = self.place_conditions("")? else {
            return Ok(tariffs.into_iter().map(|it| api::Tariff { etag: it.etag(), ..it.message }).collect());
        };
        let selections =
            BTreeMap::from_iter(tariffs.iter().map(|it| (it.selector.places.to_string(), &it.selector.places)));
        let conditions = selections.values().map(|selector| [MeterCondition::all_of(selector), area.clone()].concat());
        let counts = store.count_homes(&Vec::from_iter(conditions)).await.map_err(failed)?;
        let homes = BTreeMap::from_iter(selections.into_keys().zip(counts));
        let by_class = tariffs.iter().any(|tariff| tariff.selector.class.is_some());
        let classes = if by_class { store.classes().await.map_err(failed)? } else { Classes::default() };
        let counted = |tariff: Tariff| {
            let of_places = homes.get(&tariff.selector.places.to_string()).copied();
            api::Tariff {
                etag: tariff.etag(),
                homes: of_places.map(|count| self.homes_of_class(&tariff, &classes, count)),
                ..tariff.message
            }
        };
        Ok(tariffs.into_iter().map(counted).collect())
    }

    /// Returns how many of the `count` homes in the places of `tariff` have its class, on that of its days which is nearest to today.
    fn homes_of_class(&self, tariff: &Tariff, classes: &Classes, count: u64) -> u64 {
        let Some(wanted) = &tariff.selector.class else { return count };
        let day = self.today().min(tariff.days.to.yesterday().unwrap_or(tariff.days.to)).max(tariff.days.from);
        let is_counted = |place: &Place| place.is_selected_by(&tariff.selector.places) && self.has_place(place);
        let special = classes.special_on(day).filter(|(place, _)| is_counted(place));
        if wanted == DWELLING {
            count.saturating_sub(special.count() as u64)
        } else {
            special.filter(|(_, class)| class == wanted).count() as u64
        }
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
            etag: _,
            changes: _,
            charge_prices: _,
            preset,
            rules,
            tax_percent,
            is_tax_included,
            price_list,
            information,
        } = &tariff.message;
        // The audit log has room for a line. The tariff's entry in the database has all.
        let charges = Some(price_list.matches("[[").count())
            .filter(|count| *count > 0)
            .map(|count| count.to_string())
            .unwrap_or_default();
        let information = Vec::from_iter(BTreeSet::from_iter(information.keys().map(String::as_str))).join(" ");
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
            ("named charges", &charges),
            ("information", &information),
            (if *is_tax_included { "included tax" } else { "tax" }, tax_percent),
        ];
        let rules: BTreeMap<_, _> = rules.iter().map(|(name, value)| (name.as_str(), value)).collect();
        let values = values.into_iter().chain(rules);
        let values = listed(values.map(|(name, value)| (name, Some(value.as_str()).filter(|value| !value.is_empty()))));
        let act = coded!(act::TariffSet { name, from, values });
        let mut store = self.billing_store().await?;
        store.begin_change().await.map_err(failed)?;
        self.check_name_is_free(&mut store, name, &act).await?;
        self.check_etag("tariff", name, stored(&mut store, name, from).await?.as_ref().map(Tariff::etag))?;
        let changes = self.changes_by(&mut store, &tariff).await?;
        Ok(api::Tariff { changes, ..self.enter_tariff(&mut store, tariff, false, act).await? })
    }

    async fn changes_by(&self, store: &mut BillingStore, tariff: &Tariff) -> Result<Vec<api::TariffChange>, Status> {
        let mut tariffs = self.visible_tariffs(store).await?;
        keep_own_versions(&mut tariffs, tariff);
        let Some(followed) = tariffs.followed_by(&tariff.message) else { return Ok(Vec::new()) };
        tariff.check_follows(followed).map_err(Message::invalid_argument)?;
        Ok(billing::tariff_changes(followed, &tariff.message))
    }

    pub(super) async fn trial_of_tariff(&self, request: api::TryTariffRequest) -> Result<api::TariffTrial, Status> {
        let of_file = || billing::read_price_list(&base::encoding::decode(&request.file, None)?.text);
        let tariff = request.tariff.as_ref().map_or_else(of_file, Tariff::parse).map_err(Message::invalid_argument)?;
        if !self.covers(&tariff.selector.places) {
            let outside =
                coded!(error::OutsideArea { what: format!("tariff {}", tariff.message.name), area: self.area_text() });
            return Err(outside.permission_denied());
        }
        let mut store = self.billing_store().await?;
        if let Some(taken) = self.taken_name(&mut store, &tariff.message.name).await? {
            return Err(taken.permission_denied());
        }
        let changes = self.changes_by(&mut store, &tariff).await?;
        let trial = if let Some(example) = &request.example {
            let statement = billing::example_statement(&tariff, example).map_err(Message::invalid_argument)?.message();
            let [from, to] = [&statement.from, &statement.to].map(String::clone);
            let home = api::TrialHome { statement: Some(statement), ..Default::default() };
            api::TariffTrial { tariff: None, from, to, homes: vec![home] }
        } else {
            let this_month = Days::month(self.today());
            let last_year = Days { from: this_month.a_year_earlier().from, to: this_month.from };
            let calculator = self.calculator(&mut store, last_year, tariff.selector.places.clone()).await?;
            calculator.try_tariff(&mut store, &tariff).await.map_err(failed)?
        };
        let counted = self.with_homes(&mut store, vec![tariff]).await?.pop().unwrap_or_default();
        Ok(api::TariffTrial { tariff: Some(api::Tariff { changes, ..counted }), ..trial })
    }

    pub(super) async fn price_list(&self, request: api::ExportTariffRequest) -> Result<api::PriceListFile, Status> {
        let api::ExportTariffRequest { name, from } = request;
        let tariffs = self.visible_tariffs(&mut *self.billing_store().await?).await?;
        let named =
            tariffs.all.iter().filter(|it| it.message.name == name && (from.is_empty() || it.message.from == from));
        check_one_to_export(&name, named.clone()).map_err(Message::invalid_argument)?;
        let tariff = named.max_by_key(|tariff| tariff.days.from).ok_or_else(|| {
            if from.is_empty() {
                not_found("tariff", &name)
            } else {
                coded!(error::TariffMissing { name, from }).not_found()
            }
        })?;
        Ok(api::PriceListFile { text: billing::write_price_list(&tariff.message) })
    }

    pub(super) async fn add_tariff_with_rest(&self, request: api::Tariff) -> Result<api::Tariff, Status> {
        let from = billing::day("from", &request.from).map_err(Message::invalid_argument)?;
        let mut tariffs = self.visible_tariffs(&mut *self.billing_store().await?).await?;
        let request = choose_versions_to_keep(&mut tariffs, request, from).map_err(Message::invalid_argument)?;
        let name = request.name.trim();
        let followed = tariffs.followed_by(&request).filter(|followed| followed.name == name);
        let followed = followed.ok_or_else(|| coded!(error::TariffNotInForce { name, from }).not_found())?;
        billing::check_kept_units(&request, followed).map_err(Message::invalid_argument)?;
        self.add_tariff(billing::with_rest_of(request, followed)).await
    }

    async fn visible_tariffs(&self, store: &mut BillingStore) -> Result<Tariffs, Status> {
        let mut tariffs = store.tariffs().await.map_err(failed)?;
        tariffs.all.retain(|tariff| !self.excludes(&tariff.selector.places));
        Ok(tariffs)
    }

    pub(super) async fn drop_tariff(&self, request: api::RemoveTariffRequest) -> Result<api::Tariff, Status> {
        let api::RemoveTariffRequest { name, from } = request;
        let mut store = self.billing_store().await?;
        store.begin_change().await.map_err(failed)?;
        let tariff = stored(&mut store, &name, &from)
            .await?
            .ok_or_else(|| coded!(error::TariffMissing { name, from }).not_found())?;
        self.enter_tariff(&mut store, tariff, true, coded!(act::TariffRemoved { name, from })).await
    }

    /// Sets `tariff` or `removes` it, and commits the open change.
    async fn enter_tariff(
        &self,
        store: &mut BillingStore,
        tariff: Tariff,
        removes: bool,
        act: Message,
    ) -> Result<api::Tariff, Status> {
        if !self.covers(&tariff.selector.places) {
            return Err(self.outside_area(&act, &format!("tariff {}", tariff.message.name)));
        }
        store.add_tariff_entry(&tariff, removes, &self.author()).await.map_err(failed)?;
        self.record_and_commit(store, act).await?;
        Ok(self.with_homes(store, vec![tariff]).await?.pop().unwrap_or_default())
    }

    pub(super) async fn tariffs(&self, _: api::ListTariffsRequest) -> Result<api::ListTariffsReply, Status> {
        let mut store = self.billing_store().await?;
        let tariffs = self.visible_tariffs(&mut store).await?.all;
        let mut tariffs = self.with_homes(&mut store, tariffs).await?;
        tariffs.sort_by(|one, other| (&one.name, &one.from).cmp(&(&other.name, &other.from)));
        let presets = billing::presets().iter().map(|(name, preset)| api::Tariff {
            preset: name.clone(),
            rules: preset.rules.clone(),
            information: preset.information.clone().into_iter().collect(),
            ..Default::default()
        });
        Ok(api::ListTariffsReply { tariffs, presets: presets.collect() })
    }
}
