//! The calls about the settings of the cluster: here those that read them.

mod change;
mod deletions;
mod services;

use api_messages::admin as api;
use api_messages::admin::settings_server::Settings as SettingsService;
use api_messages::etag;
use base::config::{ClusterValues, Key, ListedSection};
pub(super) use change::act;
use message_codes::coded;
use plant_state::State;
use plant_state::settings::Settings;
use status::names::member_name;
use tonic::Status;

use crate::Admin;

impl SettingsService for Admin {
    calls! {
        list(api::ListSettingsRequest) -> api::ListSettingsReply = list_settings;
        export(api::ExportSettingsRequest) -> api::ExportSettingsReply = export_settings;
        change(api::ChangeSettingsRequest) -> api::ChangeSettingsReply = change_settings;
        test(api::TestSettingsRequest) -> api::TestSettingsReply = test_settings;
    }
}

impl Admin {
    async fn list_settings(&self, _: api::ListSettingsRequest) -> Result<api::ListSettingsReply, Status> {
        let settings = self.cluster_settings().await?;
        let values = ClusterValues::from(&settings.values);
        let sections = values.sections().into_iter().map(|section| section_message(section, &values, &settings));
        Ok(api::ListSettingsReply { sections: sections.collect(), etag: etag_of(&settings) })
    }

    async fn export_settings(&self, _: api::ExportSettingsRequest) -> Result<api::ExportSettingsReply, Status> {
        Ok(api::ExportSettingsReply { text: ClusterValues::from(&self.cluster_settings().await?.values).export() })
    }

    /// Returns the newest settings, to a caller who may see the whole plant. A new cluster gets a moment to take them over.
    async fn cluster_settings(&self) -> Result<Settings, Status> {
        self.check_whole_plant(&message_codes::Message::uncoded("settings"))?;
        self.read().await?;
        let mut applied = self.cluster.applied();
        // Without them, the error below says why.
        let _ =
            tokio::time::timeout(TAKEOVER_LIMIT, applied.wait_for(|it| it.state.settings_in_force().is_some())).await;
        let state = self.cluster.state().state;
        state.settings_in_force().cloned().ok_or_else(|| not_taken_over(&state))
    }
}

/// How long a call waits for the cluster to take over the nodes' files.
const TAKEOVER_LIMIT: std::time::Duration = std::time::Duration::from_secs(3);

fn not_taken_over(state: &State) -> Status {
    let nodes = Vec::from_iter(state.awaited_settings().map(|node| member_name(state, node))).join(", ");
    coded!(error::SettingsNotTakenOver { nodes }).failed_precondition()
}

fn etag_of(settings: &Settings) -> String {
    etag::of(&settings.revision)
}

fn section_message(section: ListedSection, values: &ClusterValues, settings: &Settings) -> api::SettingSection {
    let setting = |key: Key<'_>| api::Setting {
        key: key.text.to_owned(),
        kind: key.kind_name().to_owned(),
        choices: key.declared.kind.choices().iter().copied().map(str::to_owned).collect(),
        about: key.declared.about.trim().to_owned(),
        value: values.shown(key.text),
        default: key.default_text(),
        is_hidden: values.is_hidden(key.text),
        conflict: settings.conflicts.get(key.text).cloned().unwrap_or_default(),
    };
    api::SettingSection {
        settings: section.keys.iter().filter_map(|key| Key::parse(key).ok()).map(setting).collect(),
        name: section.name,
        about: section.about.to_owned(),
        is_testable: section.has_service,
        is_new: section.is_new,
    }
}
