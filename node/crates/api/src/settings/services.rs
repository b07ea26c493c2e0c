//! Tries the outside service that a section of the settings names.

use std::sync::Arc;

use ::alarms::notify::Channel;
use api_messages::admin as api;
use archive::Store;
use base::config::Config;
use cloud::OpenStack;
use message_codes::{Message, coded};
use security::openid::OpenId;
use tonic::Status;

use crate::Admin;
use crate::alarms::test_channel;

impl Admin {
    pub(super) async fn test_settings(
        &self,
        request: api::TestSettingsRequest,
    ) -> Result<api::TestSettingsReply, Status> {
        self.cluster_settings().await?;
        let config = self.cluster.current_settings().await;
        let section = &request.section;
        if !config.sources.cluster.sections().iter().any(|listed| listed.name == *section && listed.has_service) {
            return Err(coded!(error::SettingsServiceUnset { section }).failed_precondition());
        }
        let error = self.try_service(section, &config).await.err();
        self.record(coded!(act::SettingsTested { section }), error.clone().map(Message::uncoded)).await?;
        Ok(api::TestSettingsReply { error: error.unwrap_or_default() })
    }

    async fn try_service(&self, section: &str, config: &Arc<Config>) -> Result<(), String> {
        match section {
            "mail" => delivery::try_mail_server(config).await.map_err(|error| format!("{error:#}")),
            "archive" => try_archive(config).await.map_err(|error| error.to_string()),
            "access.openid" => try_provider(config).await,
            "cloud" => try_cloud(config).await,
            _ => self.try_channel(section, config).await,
        }
    }

    async fn try_channel(&self, section: &str, config: &Arc<Config>) -> Result<(), String> {
        let channel =
            Channel::all(config).into_iter().find(|channel| Some(channel.name()) == section.strip_prefix("alarms."));
        let error = test_channel(&channel.ok_or("it has no test")?, &self.test_notice()).await.error;
        if error.is_empty() { Ok(()) } else { Err(error) }
    }
}

/// The leader marks a new archive when its tasks start, and only if it can write there.
async fn try_archive(config: &Config) -> Result<(), archive::StoreError> {
    Store::open(&config.archive, &config.mysql.cluster.id)?.require_mark().await
}

async fn try_provider(config: &Config) -> Result<(), String> {
    let provider = OpenId::new(&config.access.openid).map_err(|error| error.to_string())?;
    provider.ok_or("there is no provider")?.check().await.map_err(|error| error.to_string())
}

async fn try_cloud(config: &Config) -> Result<(), String> {
    let cloud = OpenStack::new(&config.cloud, &config.mysql.cluster.id).ok_or("there is no cloud")?;
    let fault = cloud.check().await.findings.into_iter().find_map(|finding| finding.result.err());
    fault.map_or(Ok(()), |fault| Err(fault.to_string()))
}
