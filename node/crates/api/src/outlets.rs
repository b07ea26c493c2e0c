//! Outlets, for administrators. No reply and no audit entry has a secret, but the reply that has generated it.

use ::feed::Start;
use ::feed::outlets::settings;
use api_messages::admin as api;
use api_messages::admin::outlets_server::Outlets;
use message_codes::Message;
use message_codes::coded;
use plant_state::expected::Expected;
use plant_state::outlets::{Outlet, OutletChange, OutletSettings};
use plant_state::{Entry, State};
use std::sync::Arc;
use tonic::Status;

use super::errors::not_found;
use super::feed::{feed_error, start};
use super::selection::selector;
use super::{Admin, run_blocking};
use crate::if_match::etag_of;

impl Outlets for Admin {
    calls! {
        list(api::ListOutletsRequest) -> api::ListOutletsReply = list_outlets;
        add(api::AddOutletRequest) -> api::AddOutletReply = add_outlet;
        change(api::ChangeOutletRequest) -> api::Outlet = change_outlet;
        remove(api::RemoveOutletRequest) -> api::RemoveOutletReply = remove_outlet;
    }
}

impl Admin {
    async fn list_outlets(&self, _: api::ListOutletsRequest) -> Result<api::ListOutletsReply, Status> {
        let state = self.read().await?.state;
        // A leader that was just elected has no view yet.
        let mut progress = self.cluster.leader_view().await.map(|view| view.outlets).unwrap_or_default();
        let outlet = |(name, outlet): (&String, &Outlet)| api::Outlet {
            progress: progress.remove(name),
            ..message(name, &outlet.settings)
        };
        Ok(api::ListOutletsReply { outlets: state.outlets.all.iter().map(outlet).collect() })
    }

    async fn add_outlet(&self, request: api::AddOutletRequest) -> Result<api::AddOutletReply, Status> {
        let api::AddOutletRequest { name, settings: given, start: first } = request;
        settings::check_name(&name).map_err(Message::invalid_argument)?;
        let first = start(&first, Start::Now)?;
        let mut given = given.unwrap_or_default();
        let mut generated = String::new();
        let is_webhook = settings::kind(given.url.as_deref().unwrap_or_default()) == "webhook";
        if is_webhook && given.secret.as_ref().is_none_or(String::is_empty) {
            generated =
                settings::random_secret().map_err(|error| Status::internal(format!("no random numbers: {error}")))?;
            given.secret = Some(generated.clone());
        }
        let state = self.read().await?.state;
        let is_restored = state.restores.unacknowledged().is_some();
        let settings = self.checked_outlet(state, None, given).await?;
        let outlet = Some(message(&name, &settings));
        let cursor = self.feed.cursor_at(first).await.map_err(feed_error)?;
        let mut added = Outlet { settings, cursor };
        // The restore may have lost an outlet to this receiver.
        if is_restored {
            ::feed::outlets::begin_with_gap(&mut added);
        }
        self.propose(Entry::ChangeOutlet { name, change: OutletChange::Add(added) }).await?;
        Ok(api::AddOutletReply { outlet, secret: generated })
    }

    async fn change_outlet(&self, request: api::ChangeOutletRequest) -> Result<api::Outlet, Status> {
        let name = request.name;
        let state = self.read().await?.state;
        let before = state.outlets.all.get(&name).ok_or_else(|| not_found("outlet", &name))?.settings.clone();
        let read = Expected::outlet(&state, &name);
        let settings = self.checked_outlet(state, Some(before), request.settings.unwrap_or_default()).await?;
        let outlet = message(&name, &settings);
        self.propose_if_unchanged(read, Entry::ChangeOutlet { name, change: OutletChange::Configure(settings) })
            .await?;
        Ok(outlet)
    }

    async fn remove_outlet(&self, request: api::RemoveOutletRequest) -> Result<api::RemoveOutletReply, Status> {
        if !self.read().await?.state.outlets.all.contains_key(&request.name) {
            return Err(not_found("outlet", &request.name));
        }
        self.propose(Entry::ChangeOutlet { name: request.name, change: OutletChange::Remove }).await?;
        Ok(api::RemoveOutletReply {})
    }

    /// Checks the settings of an outlet, which looks at files and at every meter.
    async fn checked_outlet(
        &self,
        state: Arc<State>,
        before: Option<OutletSettings>,
        given: api::OutletSettings,
    ) -> Result<OutletSettings, Status> {
        let config = self.cluster.settings().of(&state).await;
        run_blocking(move || {
            let selector = selector(&state, given.selector.as_deref().unwrap_or_default())?;
            settings::changed(before.as_ref(), given, selector, &state.registry, &config)
                .map_err(Message::invalid_argument)
        })
        .await
    }
}

fn message(name: &str, settings: &OutletSettings) -> api::Outlet {
    api::Outlet {
        name: name.to_owned(),
        kind: settings::kind(&settings.receiver).to_owned(),
        receiver: settings.receiver.clone(),
        selector: settings.selector.as_ref().map(ToString::to_string).unwrap_or_default(),
        authority_file: settings.authority_file.clone(),
        interval_s: settings.interval_s,
        home_assistant: settings.home_assistant,
        progress: None,
        etag: etag_of(&Expected::Outlet(name.to_owned(), Some(settings.clone()))),
        has_secret: settings.secrets.as_ref().is_some_and(|secrets| secrets.secret.is_some()),
        header_names: settings::header_names(settings),
    }
}

/// For the audit log; `None` for what the leader does.
pub(super) fn act(state: &State, outlet: &str, change: &OutletChange) -> Option<Message> {
    match change {
        OutletChange::Add(added) => Some(coded!(act::OutletAdded { outlet, after: audit_text(&added.settings) })),
        OutletChange::Configure(settings) => {
            let before = state.outlets.all.get(outlet).map(|outlet| outlet.settings.clone()).unwrap_or_default();
            let secret = if before.secrets == settings.secrets { "" } else { " (new URL or secret)" };
            Some(coded!(act::OutletChanged {
                outlet,
                before: audit_text(&before),
                after: audit_text(settings) + secret
            }))
        }
        OutletChange::Remove => Some(coded!(act::OutletRemoved { outlet })),
        OutletChange::Advance { .. } => None,
    }
}

fn audit_text(settings: &OutletSettings) -> String {
    let options = [
        settings.selector.as_ref().map(|selector| format!(" --for {selector}")),
        (settings.interval_s > 0).then(|| format!(" --every {}s", settings.interval_s)),
        (!settings.authority_file.is_empty()).then(|| format!(" --authority-file {}", settings.authority_file)),
        settings.home_assistant.then(|| " --home-assistant".to_owned()),
    ];
    settings.receiver.clone() + &String::from_iter(options.into_iter().flatten())
}
