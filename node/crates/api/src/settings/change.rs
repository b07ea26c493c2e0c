//! Checks a change of the cluster's settings as a whole, and makes it.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use api_messages::admin as api;
use base::config::{Change, Changed, CloudOptions, ClusterValues, Config, KeyChange, certificate_key, changes_between};
use control::settings::changes_text;
use message_codes::{Message, coded};
use plant_state::settings::SettingsChange;
use plant_state::{Entry, State};
use security::tls::service::Encryption;
use tonic::{Code, Status};

use super::etag_of;
use crate::if_match::changed_meanwhile;
use crate::{Admin, run_blocking};

const KIND: &str = "settings";

impl Admin {
    pub(super) async fn change_settings(
        &self,
        request: api::ChangeSettingsRequest,
    ) -> Result<api::ChangeSettingsReply, Status> {
        let settings = self.cluster_settings().await?;
        let etag = etag_of(&settings);
        self.check_etag(KIND, "", Some(etag.clone()))?;
        let before = ClusterValues::from(&settings.values);
        let change = requested(&request)?;
        let changed = Arc::new(change.apply_to(&before).map_err(Message::invalid_argument)?);
        let present = self.cluster.current_settings().await;
        let config = {
            let present = Arc::clone(&present);
            let changed = Arc::clone(&changed);
            run_blocking(move || checked(&present, &changed)).await?
        };
        let mut conflicts = settings.conflicts.clone();
        let is_settled = |key: &String, _: &mut String| request.ends_conflicts || change.names(key);
        let reply = api::ChangeSettingsReply {
            changes: changes_between(&before, &changed.values)
                .into_iter()
                .map(|it| change_message(it, &changed))
                .collect(),
            deletions: self.deletions(&present, &config).await,
            settled: conflicts.extract_if(.., is_settled).map(|(key, _)| key).collect(),
            etag,
        };
        if request.dry_run || reply.changes.is_empty() && reply.settled.is_empty() {
            return Ok(reply);
        }
        if !reply.deletions.is_empty() && !request.confirms_deletion {
            let settings = Vec::from_iter(reply.deletions.iter().map(|deletion| deletion.key.as_str())).join(", ");
            return Err(coded!(error::SettingsDeletionUnconfirmed { settings }).failed_precondition());
        }
        let change = SettingsChange {
            revision: settings.revision,
            values: changed.values.clone().into(),
            conflicts,
            offered_by: None,
        };
        let proposed = self.propose(Entry::ChangeSettings { change }).await;
        proposed.map_err(|status| if status.code() == Code::Aborted { changed_meanwhile(KIND, "") } else { status })?;
        self.approve_deletions(&reply.deletions).await?;
        Ok(reply)
    }
}

fn requested(request: &api::ChangeSettingsRequest) -> Result<Change, Status> {
    let mut files = BTreeMap::new();
    for (key, bytes) in &request.files {
        let text = base::encoding::decode(bytes, None)
            .map_err(|why| wrong(&format!("the file for {key} {}", why.text), &[]))?;
        files.insert(key.clone(), text.text.into_owned());
    }
    Ok(Change { values: request.values.clone().into_iter().collect(), files, unsets_others: request.unsets_others })
}

/// Returns the settings that this node would have. Their files exist only during the check.
fn checked(present: &Config, changed: &Changed) -> Result<Config, Status> {
    let folder = tempfile::tempdir_in(&present.node.data_dir);
    let folder = folder.map_err(|error| Status::internal(format!("the settings cannot be checked: {error}")))?;
    let config = present.with_cluster(&changed.values, folder.path()).map_err(|wrong| wrong.to_string());
    let config = config.and_then(|config| check_files(&config).map(|()| config));
    config.map_err(|fault| wrong(&without_paths(&fault, folder.path()), &changed.forgotten))
}

/// Checks that the files have what their settings need.
fn check_files(config: &Config) -> Result<(), String> {
    let Config { alarms, archive, mail, access, cloud, .. } = config;
    for (section, authorities, certificate) in [
        ("archive", &archive.authority_file, &None),
        ("access.openid", &access.openid.authority_file, &None),
        ("alarms.webhook", &alarms.webhook.authority_file, &None),
        ("alarms.email", &alarms.email.authority_file, &None),
        ("alarms.mqtt", &alarms.mqtt.authority_file, &alarms.mqtt.certificate_file),
        ("mail", &mail.authority_file, &None),
        ("cloud", &cloud.authority_file, &None),
    ] {
        if authorities.is_some() || certificate.is_some() {
            Encryption::new(authorities.as_deref(), certificate.as_deref())
                .map_err(|error| format!("[{section}]: {error}"))?;
        }
    }
    for path in config.certificate_paths() {
        let readable = security::tls::to_services(Some(&config.certificate_file(path)));
        readable.map_err(|error| format!("{}: {error}", certificate_key(path)))?;
    }
    let Some(file) = &cloud.clouds_file else { return Ok(()) };
    let options = CloudOptions::read(file, &cloud.name).map_err(|fault| format!("cloud.clouds_file {fault}"))?;
    if options.get("cacert").is_some() && cloud.authority_file.is_none() {
        return Err(
            "cloud.clouds_file names a cacert, which the nodes lack: give that file as cloud.authority_file".to_owned()
        );
    }
    Ok(())
}

/// Replaces the paths of the files in `folder`, which say nothing to a person.
fn without_paths(fault: &str, folder: &Path) -> String {
    let files = std::fs::read_dir(folder).into_iter().flatten().flatten();
    files.fold(fault.to_owned(), |fault, file| fault.replace(&*file.path().to_string_lossy(), "(the given file)"))
}

fn wrong(fault: &str, forgotten: &[String]) -> Status {
    if forgotten.is_empty() {
        return coded!(error::SettingWrong { fault }).invalid_argument();
    }
    coded!(error::SettingNeedsSecret { fault, secrets: forgotten.join(", ") }).invalid_argument()
}

fn change_message(KeyChange { key, before, after }: KeyChange, changed: &Changed) -> api::SettingChange {
    api::SettingChange { is_forgotten: changed.forgotten.contains(&key), key, before, after }
}

/// Returns what the audit log says of a person's change.
pub(crate) fn act(state: &State, change: &SettingsChange) -> Message {
    let changes = changes_between(&(&state.settings.values).into(), &(&change.values).into());
    if !changes.is_empty() {
        return coded!(act::SettingsChanged { changes: changes_text(&changes) });
    }
    let settled = state.settings.conflicts.keys().filter(|key| !change.conflicts.contains_key(*key));
    coded!(act::SettingsConfirmed { keys: Vec::from_iter(settled.map(String::as_str)).join(", ") })
}
