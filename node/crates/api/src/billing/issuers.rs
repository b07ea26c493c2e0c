//! Setting and listing issuers. A user with an area sees those that may apply to it, and changes only those within it.

use std::collections::BTreeSet;

use api_messages::admin as api;
use billing::Issuer;
use billing_store::BillingStore;
use message_codes::Message;
use message_codes::coded;
use tonic::Status;

use super::households::listed;
use super::shared::failed;
use crate::Admin;

async fn in_force(store: &mut BillingStore) -> Result<Vec<Issuer>, Status> {
    Ok(store.issuers().await.map_err(failed)?.at(None).in_force)
}

impl Admin {
    pub(super) async fn add_issuer(&self, request: api::Issuer) -> Result<api::Issuer, Status> {
        let issuer = Issuer::parse(&request).map_err(Message::invalid_argument)?;
        let api::Issuer {
            name,
            selector,
            address,
            contact,
            note,
            language,
            credit_note,
            due_days,
            logo,
            notes,
            credit_notes,
            etag: _,
        } = &issuer.message;
        if !logo.is_empty() {
            documents::logo::check(logo).map_err(Message::invalid_argument)?;
        }
        let due_days = if *due_days == 0 { String::new() } else { due_days.to_string() };
        let logo = if logo.is_empty() { String::new() } else { format!("{} bytes", logo.len()) };
        let languages = BTreeSet::from_iter(notes.keys().chain(credit_notes.keys()));
        let translated = |language: &String| {
            let texts = [notes, credit_notes].into_iter().filter_map(|all| all.get(language).map(String::as_str));
            format!("{language}: {}", Vec::from_iter(texts).join("\n"))
        };
        let translations = Vec::from_iter(languages.into_iter().map(translated)).join("\n");
        let values = [
            ("for", selector),
            ("address", address),
            ("contact", contact),
            ("note", note),
            ("language", language),
            ("credit note", credit_note),
            ("translations", &translations),
            ("due days", &due_days),
            ("logo", &logo),
        ];
        let values = listed(values.map(|(name, value)| (name, Some(value.as_str()).filter(|value| !value.is_empty()))));
        let act = coded!(act::IssuerSet { name, values: values.replace('\n', " / ") });
        self.enter_issuer(&name.clone(), Some(issuer), act).await
    }

    pub(super) async fn drop_issuer(&self, request: api::RemoveIssuerRequest) -> Result<api::Issuer, Status> {
        self.enter_issuer(&request.name, None, coded!(act::IssuerRemoved { name: request.name })).await
    }

    /// Without a `new` one, it is removed.
    async fn enter_issuer(&self, name: &str, new: Option<Issuer>, act: Message) -> Result<api::Issuer, Status> {
        let mut store = self.billing_store().await?;
        store.begin_change().await.map_err(failed)?;
        let old = in_force(&mut store).await?.into_iter().find(|issuer| issuer.message.name == name);
        if old.iter().chain(&new).any(|issuer| !self.covers(&issuer.selector)) {
            return Err(self.outside_area(&act, &format!("issuer {name}")));
        }
        self.check_etag("issuer", name, old.as_ref().map(Issuer::etag))?;
        let removes = new.is_none();
        let issuer = new.or(old).ok_or_else(|| coded!(error::IssuerMissing { name }).not_found())?;
        store.add_issuer_entry(&issuer, removes, &self.author()).await.map_err(failed)?;
        self.record_and_commit(&mut store, act).await?;
        Ok(issuer.tagged_message())
    }

    pub(super) async fn issuers(&self, _: api::ListIssuersRequest) -> Result<api::ListIssuersReply, Status> {
        let all = in_force(&mut *self.billing_store().await?).await?;
        let mut issuers =
            Vec::from_iter(all.into_iter().filter(|it| !self.excludes(&it.selector)).map(|it| it.tagged_message()));
        issuers.sort_by(|one, other| one.name.cmp(&other.name));
        Ok(api::ListIssuersReply { issuers })
    }
}
