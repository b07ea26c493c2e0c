//! Which versions of a tariff a name means, and who may use it. One name may have versions with different selectors.

use std::collections::BTreeSet;

use api_messages::admin as api;
use billing::{HomeSelector, Tariff, Tariffs};
use billing_store::BillingStore;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use tonic::Status;

use super::shared::failed;
use crate::Admin;

/// Stands for the empty selector, where an empty text would mean that none is given.
const ALL_HOMES: &str = "*";

fn selector_text(tariff: &Tariff) -> &str {
    if tariff.message.selector.is_empty() { ALL_HOMES } else { &tariff.message.selector }
}

/// Drops the versions of `new`'s name that are for other homes, if it has any for the same homes.
pub(super) fn keep_own_versions(tariffs: &mut Tariffs, new: &Tariff) {
    let is_namesake = |it: &Tariff| it.message.name == new.message.name;
    if tariffs.all.iter().any(|it| is_namesake(it) && it.selector == new.selector && it.days.from <= new.days.from) {
        tariffs.all.retain(|it| !is_namesake(it) || it.selector == new.selector);
    }
}

/// Leaves in `tariffs` the versions whose values `request` is to keep, and returns the request without [`ALL_HOMES`].
///
/// The request's selector chooses among several. If all versions have the same one, the request may give them another.
pub(super) fn choose_versions_to_keep(
    tariffs: &mut Tariffs,
    request: api::Tariff,
    from: Date,
) -> Result<api::Tariff, Message> {
    let name = request.name.trim();
    tariffs.all.retain(|it| it.message.name == name && it.days.from <= from);
    let wanted = match request.selector.trim() {
        given @ ("" | ALL_HOMES) => given.to_owned(),
        given => HomeSelector::parse(given)?.to_string(),
    };
    let selectors = BTreeSet::from_iter(tariffs.all.iter().map(|it| selector_text(it).to_owned()));
    if selectors.contains(&wanted) {
        tariffs.all.retain(|it| selector_text(it) == wanted);
    } else if selectors.len() > 1 {
        return Err(coded!(error::TariffToKeepAmbiguous { name, selectors: Vec::from_iter(selectors).join("; ") }));
    }
    if wanted != ALL_HOMES {
        return Ok(request);
    }
    tariffs.all.iter_mut().for_each(|it| it.message.selector.clear());
    Ok(api::Tariff { selector: String::new(), ..request })
}

/// Refuses `versions` of one name that differ in their selectors.
pub(super) fn check_one_to_export<'a>(
    name: &str,
    versions: impl Iterator<Item = &'a Tariff> + Clone,
) -> Result<(), Message> {
    if BTreeSet::from_iter(versions.clone().map(selector_text)).len() <= 1 {
        return Ok(());
    }
    let versions = BTreeSet::from_iter(versions.map(|it| format!("{}: {}", it.message.from, selector_text(it))));
    Err(coded!(error::TariffToExportAmbiguous { name, versions: Vec::from_iter(versions).join("; ") }))
}

impl Admin {
    /// Returns why the caller cannot use `name`: one of its versions reaches beyond the caller's area.
    pub(super) async fn taken_name(&self, store: &mut BillingStore, name: &str) -> Result<Option<Message>, Status> {
        let tariffs = store.tariffs().await.map_err(failed)?;
        let is_taken = tariffs.all.iter().any(|it| it.message.name == name && !self.covers(&it.selector.places));
        Ok(is_taken.then(|| coded!(error::TariffNameTaken { name, area: self.area_text() })))
    }

    /// Refuses `act` if the name is taken, and records that.
    pub(super) async fn check_name_is_free(
        &self,
        store: &mut BillingStore,
        name: &str,
        act: &Message,
    ) -> Result<(), Status> {
        let Some(why) = self.taken_name(store, name).await? else { return Ok(()) };
        self.cluster.refusals().note(&self.caller, act, &why);
        Err(why.permission_denied())
    }
}
