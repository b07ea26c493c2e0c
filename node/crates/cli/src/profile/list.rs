//! `hearth profile list`, `show` and `versions`. The first two also work without a cluster.

use api_messages::admin as api;
use base::profiles;
use client::Global;
use client::failure::Failure;
use client::format::{count, utc_time};
use client::json;
use client::output::{Out, table};
use client::session::Session;
use message_codes::counted;
use meter_protocols::profile::Catalogue;
use serde_json::{Value, json};

use super::{Folder, recognised_by};

/// Where the profiles come from.
enum Source {
    Cluster(Box<Session>),
    Local(Catalogue),
}

impl Source {
    /// The cluster, unless files are named, nobody is logged in, or no node answers.
    async fn of(folder: &Folder, global: &Global) -> Result<Self, Failure> {
        let names_cluster = global.context.is_some() || !global.at.is_empty();
        if folder.profiles.is_none() && (names_cluster || global.login().is_ok()) {
            match Session::open(&global.login()?).await {
                Ok(session) => return Ok(Self::Cluster(Box::new(session))),
                Err(failure) if names_cluster => return Err(failure),
                Err(failure) => eprintln!("warning: only the built-in profiles are shown: {failure}"),
            }
        }
        let catalogue = profiles::load(folder.profiles.as_deref());
        Ok(Self::Local(catalogue.map_err(|error| Failure::Refused(error.to_string()))?))
    }

    async fn profiles(&self) -> Result<Vec<api::MeterProfile>, Failure> {
        match self {
            Self::Local(catalogue) => Ok(catalogue.summaries().map(profiles::listed).collect()),
            Self::Cluster(session) => {
                let reply = session.meters().list_profiles(api::ListProfilesRequest {}).await;
                Ok(reply.map_err(Failure::of_read)?.into_inner().profiles)
            }
        }
    }
}

pub(super) async fn list(folder: &Folder, global: &Global, out: Out) -> Result<(), Failure> {
    let profiles = Source::of(folder, global).await?.profiles().await?;
    let header = ["NAME", "DIALECT", "MAKER", "MODEL", "RECOGNISED BY", "ORIGIN", "SOURCE"];
    out.show(
        || json!({"profiles": Vec::from_iter(profiles.iter().map(profile_json))}),
        || table(header, &[], profiles.iter().map(profile_row)),
    )
}

fn detection(profile: &api::MeterProfile) -> Option<&str> {
    Some(profile.recognised_by.as_str()).filter(|words| !words.is_empty())
}

fn profile_json(profile: &api::MeterProfile) -> Value {
    json!({
        "name": profile.name, "dialect": profile.dialect, "maker": profile.maker, "model": profile.model,
        "source": profile.source, "recognised_by": detection(profile), "golden": profile.golden,
        "origin": profile.origin, "version": profile.version,
    })
}

fn profile_row(profile: &api::MeterProfile) -> [String; 7] {
    let api::MeterProfile { name, dialect, maker, model, source, origin, version, .. } = profile;
    let origin = if *version > 0 { format!("{origin}, version {version}") } else { origin.clone() };
    let known_by = recognised_by(detection(profile), profile.generic);
    [name.as_str(), dialect, maker, model, known_by, &origin, source].map(str::to_owned)
}

pub(super) async fn show(
    name: &str,
    number: Option<u32>,
    folder: &Folder,
    global: &Global,
    out: Out,
) -> Result<(), Failure> {
    let source = match number {
        Some(_) => Source::Cluster(Box::new(Session::open(&global.login()?).await?)),
        None => Source::of(folder, global).await?,
    };
    let text = match &source {
        Source::Cluster(session) => text_of(name, number.unwrap_or_default(), session).await?,
        Source::Local(catalogue) => {
            let unknown = || Failure::Refused(format!("profile {name} does not exist: see `hearth profile list`"));
            catalogue.summaries().find(|profile| profile.name == name).ok_or_else(unknown)?.text.to_owned()
        }
    };
    let listed = source.profiles().await?.into_iter().find(|profile| profile.name == name && number.is_none());
    let origin = listed.map_or_else(|| "cluster".to_owned(), |profile| profile.origin);
    out.show(|| json!({"name": name, "origin": origin, "text": text}), || text.clone())
}

/// `version` 0 is the one in force.
pub(super) async fn text_of(name: &str, version: u32, session: &Session) -> Result<String, Failure> {
    let reply = session.meters().get_profile(api::GetProfileRequest { name: name.to_owned(), version }).await;
    Ok(reply.map_err(Failure::of_read)?.into_inner().text)
}

pub(super) async fn versions(name: &str, session: &Session, out: Out) -> Result<(), Failure> {
    let reply = session.profiles().list_versions(api::ListProfileVersionsRequest { profile: name.to_owned() }).await;
    let reply = reply.map_err(Failure::of_read)?.into_inner();
    out.show(|| json::message(&reply), || versions_text(name, &reply))
}

fn versions_text(name: &str, reply: &api::ListProfileVersionsReply) -> String {
    let row = |version: &api::ProfileVersion| {
        let used_by = if version.is_in_force { "all nodes".to_owned() } else { version.nodes.join(", ") };
        [version.version.to_string(), utc_time(version.added_at), version.added_by.clone(), used_by]
    };
    let mut lines =
        vec![table(["VERSION", "ADDED (UTC)", "BY", "USED BY"], &["VERSION"], reply.versions.iter().map(row))];
    if !reply.nodes_without.is_empty() {
        lines.push(format!("without this profile: {}", reply.nodes_without.join(", ")));
    }
    if let Some(doubtful) = &reply.doubtful {
        let mut names = doubtful.meter_names.clone();
        if let more @ 1.. = doubtful.meters.saturating_sub(names.len() as u64) {
            names.push(format!("and {} more", count(more)));
        }
        lines.push(format!("readings may be wrong for {}: {}", counted(doubtful.meters, "meter"), names.join(", ")));
        lines.extend(super::change::unexamined_text(doubtful));
        lines.push(format!("choose with `hearth profile restore {name} VERSION`, or `hearth profile remove {name}`"));
    }
    lines.join("\n")
}
