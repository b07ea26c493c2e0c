//! `hearth config set`, `unset`, `apply` and `confirm`: a dry run, a question if data would be deleted, and the change.

use std::collections::HashMap;
use std::path::Path;

use api_messages::admin as api;
use base::config::{ClusterValues, Key};
use client::confirm::confirm;
use client::failure::Failure;
use client::format::{count, utc_time};
use client::json;
use client::output::{Out, table};
use client::session::{Session, if_match};

#[derive(Debug, Clone, Copy, Default, clap::Args)]
pub struct Options {
    /// Only show what would change
    #[arg(long, conflicts_with = "yes")]
    dry_run: bool,
    /// Do not ask before data is deleted
    #[arg(long, short)]
    yes: bool,
}

pub(super) async fn set(pairs: &[String], options: Options, session: &Session, out: Out) -> Result<(), Failure> {
    let mut values = HashMap::new();
    for pair in pairs {
        let (key, value) =
            pair.split_once('=').ok_or_else(|| Failure::Usage(format!("{pair} has no value: write KEY=VALUE")))?;
        if values.insert(key.trim().to_owned(), value.to_owned()).is_some() {
            return Err(Failure::Usage(format!("{key} is given twice: write a list as a,b")));
        }
    }
    let is_file = |key: &String, path: &mut String| !path.is_empty() && Key::parse(key).is_ok_and(Key::is_file);
    let mut paths = Vec::from_iter(values.extract_if(is_file));
    // A CA file that is given counts before the one that a clouds file names.
    paths.sort();
    let cloud = match values.get("cloud.name") {
        None if paths.iter().any(|(key, _)| key == "cloud.clouds_file") => present_cloud(session).await?,
        given => given.cloned().unwrap_or_default(),
    };
    let mut files = ClusterValues::default();
    for (key, path) in &paths {
        let path = Path::new(if path == "-" { "/dev/stdin" } else { path });
        files.read_file(key, path, &cloud).map_err(anyhow::Error::from)?;
    }
    for value in values.values_mut().filter(|value| *value == "-") {
        *value = base::encoding::read(std::io::stdin()).map_err(anyhow::Error::from)?;
        if value.trim().is_empty() {
            return Err(Failure::Usage("standard input is empty: give the value there".to_owned()));
        }
    }
    carry_out(
        api::ChangeSettingsRequest { values, files: contents(&files), ..Default::default() },
        options,
        session,
        out,
    )
    .await
}

async fn present_cloud(session: &Session) -> Result<String, Failure> {
    let name = super::settings(session).await?.into_iter().find(|setting| setting.key == "cloud.name");
    Ok(name.map(|setting| setting.value).unwrap_or_default())
}

fn contents(values: &ClusterValues) -> HashMap<String, Vec<u8>> {
    values.files().map(|(key, text)| (key.clone(), text.clone().into_bytes())).collect()
}

pub(super) async fn unset(keys: Vec<String>, options: Options, session: &Session, out: Out) -> Result<(), Failure> {
    let values = keys.into_iter().map(|key| (key, String::new())).collect();
    carry_out(api::ChangeSettingsRequest { values, ..Default::default() }, options, session, out).await
}

pub(super) async fn apply(file: &Path, options: Options, session: &Session, out: Out) -> Result<(), Failure> {
    let (values, has_node_keys) = ClusterValues::read(file).map_err(anyhow::Error::from)?;
    if has_node_keys {
        eprintln!(
            "{} also has settings of a machine, which count only in a node's own file: they are left out",
            file.display()
        );
    }
    let request = api::ChangeSettingsRequest {
        values: values.plain_values().map(|(key, text)| (key.clone(), text)).collect(),
        files: contents(&values),
        unsets_others: true,
        ends_conflicts: true,
        ..Default::default()
    };
    carry_out(request, options, session, out).await
}

pub(super) async fn confirm_conflicts(session: &Session, out: Out) -> Result<(), Failure> {
    let request = api::ChangeSettingsRequest { ends_conflicts: true, ..Default::default() };
    carry_out(request, Options::default(), session, out).await
}

async fn carry_out(
    request: api::ChangeSettingsRequest,
    options: Options,
    session: &Session,
    out: Out,
) -> Result<(), Failure> {
    out.refuse_csv("a change of settings")?;
    let dry_run = api::ChangeSettingsRequest { dry_run: true, ..request.clone() };
    let preview = session.settings().change(dry_run).await.map_err(Failure::of_read)?.into_inner();
    let deleted = Vec::from_iter(preview.deletions.iter().map(deletion_text)).join(", and ");
    if options.dry_run {
        let deleted = if deleted.is_empty() { deleted } else { format!("\nit would delete {deleted}") };
        return out.show(|| json::message(&preview), || changes_text(&preview) + &deleted);
    }
    // A file unsets whatever it lacks, which may be the only way to a person on duty.
    let unset = preview.changes.iter().filter(|change| request.unsets_others && change.after.is_empty());
    let unset = Vec::from_iter(unset.map(|change| change.key.as_str())).join(", ");
    let effects = [("delete", &deleted), ("unset", &unset)].into_iter().filter(|(_, what)| !what.is_empty());
    let effects = Vec::from_iter(effects.map(|(verb, what)| format!("{verb} {what}"))).join(", and ");
    if !effects.is_empty() {
        confirm("the change", &effects, options.yes)?;
    }
    let request = api::ChangeSettingsRequest { confirms_deletion: !deleted.is_empty(), ..request };
    let done = session.settings().change(if_match(request, Some(&preview.etag))).await.map_err(Failure::of_change)?;
    out.show(|| json::message(done.get_ref()), || changes_text(done.get_ref()))
}

fn changes_text(reply: &api::ChangeSettingsReply) -> String {
    let row = |change: &api::SettingChange| {
        let after = if change.is_forgotten { "(forgotten: its destination has changed)" } else { &change.after };
        [change.key.clone(), change.before.clone(), after.to_owned()]
    };
    let changes =
        (!reply.changes.is_empty()).then(|| table(["KEY", "BEFORE", "AFTER"], &[], reply.changes.iter().map(row)));
    let settled = (!reply.settled.is_empty()).then(|| format!("no longer in conflict: {}", reply.settled.join(", ")));
    let lines = Vec::from_iter(changes.into_iter().chain(settled));
    if lines.is_empty() { "no setting changes".to_owned() } else { lines.join("\n") }
}

fn deletion_text(deletion: &api::SettingDeletion) -> String {
    let api::SettingDeletion { key, before, is_more, .. } = deletion;
    let amount = deletion.count.map_or_else(|| "an unknown number of".to_owned(), count);
    let more = if *is_more { "more than " } else { "" };
    match before {
        0 => format!("up to {amount} older backups ({key})"),
        _ => format!("{more}{amount} rows from before {} UTC ({key})", utc_time(*before)),
    }
}
