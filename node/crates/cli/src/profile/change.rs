//! `hearth profile add`, `restore` and `remove`: a preview, the change, and the offer to decode the past again.

use api_messages::admin as api;
use client::confirm::{ask, can_ask, confirm};
use client::failure::Failure;
use client::format::{count, utc_time};
use client::json;
use client::output::Out;
use client::session::{Session, if_match};
use message_codes::counted;
use tonic::Status;

use crate::reading_text::content;
use crate::redecode;

#[derive(Debug, Clone, Copy, clap::Args)]
pub struct Options {
    /// Only show what would change
    #[arg(long, conflicts_with = "yes")]
    dry_run: bool,
    /// Do not ask; stored readings stay as they are
    #[arg(long, short)]
    yes: bool,
}

enum Change {
    Add(String),
    Remove(String),
}

pub(super) async fn add(text: String, options: Options, session: &Session, out: Out) -> Result<(), Failure> {
    carry_out(&Change::Add(text), options, session, out).await
}

pub(super) async fn remove(name: &str, options: Options, session: &Session, out: Out) -> Result<(), Failure> {
    carry_out(&Change::Remove(name.to_owned()), options, session, out).await
}

async fn carry_out(change: &Change, options: Options, session: &Session, out: Out) -> Result<(), Failure> {
    out.refuse_csv("a preview")?;
    let preview = change.send(None, session).await.map_err(Failure::of_read)?;
    let effect = preview.effect.clone().unwrap_or_default();
    let name = &preview.name;
    if preview.is_unchanged {
        return out
            .show(|| json::message(&preview), || format!("profile {name} is unchanged: version {}", preview.version));
    }
    if options.dry_run {
        let text = || format!("{}\nprofile {name} would {}", effect_text(&effect), outcome(&preview));
        return out.show(|| json::message(&preview), text);
    }
    eprintln!("{}", effect_text(&effect));
    // A new profile that no meter uses yet can do no harm.
    if effect.meters + effect.unexamined > 0 || preview.version == 0 {
        confirm(&format!("profile {name}"), &outcome(&preview), options.yes)?;
    }
    let done = change.send(Some(&preview.etag), session).await.map_err(Failure::of_change)?;
    let done = api::ProfileChange { effect: preview.effect.clone(), ..done };
    out.show(|| json::message(&done), || done_text(&done))?;
    if effect.meters > 0 {
        offer_redecode(&done, !options.yes && !out.is_for_programs(), session, out).await?;
    }
    Ok(())
}

impl Change {
    /// Sends the change. With the `etag` of its preview it is made; without one, this is a dry run.
    async fn send(&self, etag: Option<&str>, session: &Session) -> Result<api::ProfileChange, Status> {
        let dry_run = etag.is_none();
        let reply = match self {
            Self::Add(text) => {
                let request = api::AddProfileRequest { file: text.clone().into_bytes(), dry_run };
                session.profiles().add(if_match(request, etag)).await
            }
            Self::Remove(name) => {
                let request = api::RemoveProfileRequest { profile: name.clone(), dry_run };
                session.profiles().remove(if_match(request, etag)).await
            }
        };
        Ok(reply?.into_inner())
    }
}

fn outcome(change: &api::ProfileChange) -> String {
    match (change.version, change.version_before, change.has_builtin) {
        (0, _, true) => "be the built-in one again".to_owned(),
        (0, _, false) => "be removed".to_owned(),
        (version, 0, true) => format!("get version {version} on every node, in place of the built-in one"),
        (version, 0, false) => format!("get version {version} on every node"),
        (version, before, _) => format!("get version {version} on every node, in place of version {before}"),
    }
}

fn done_text(change: &api::ProfileChange) -> String {
    match change.version {
        0 => format!("profile {} is removed; its versions are kept", change.name),
        version => format!("profile {}: version {version} is in force", change.name),
    }
}

fn effect_text(effect: &api::ProfileEffect) -> String {
    let mut lines = Vec::from_iter(effect.examples.iter().filter_map(example_text));
    lines.push(format!(
        "{} with this profile; newest stored telegrams: {} with other values or flags, {} no longer decodable",
        counted(effect.meters, "meter"),
        count(effect.changed),
        count(effect.undecodable)
    ));
    lines.extend(unexamined_text(effect));
    lines.join("\n")
}

pub(super) fn unexamined_text(effect: &api::ProfileEffect) -> Option<String> {
    let meters = counted(effect.unexamined, "meter");
    (effect.unexamined > 0)
        .then(|| format!("the telegrams of {meters} were not examined: {}", effect.unexamined_reason))
}

fn example_text(example: &api::ProfileExample) -> Option<String> {
    let before = example.before.as_ref()?;
    let after = example.after.as_ref().map_or_else(|| format!("no reading: {}", example.error), content);
    Some(format!("{} at {}\n  before  {}\n  after   {after}", example.meter, utc_time(before.slot), content(before)))
}

async fn offer_redecode(
    change: &api::ProfileChange,
    may_ask: bool,
    session: &Session,
    out: Out,
) -> Result<(), Failure> {
    if change.dialect == "modbus" {
        eprintln!(
            "Modbus responses have no register addresses: if the profile reads other registers now, do not decode older ones again."
        );
    }
    if may_ask && can_ask() && ask("Show what it would change in the stored readings").is_ok() {
        return redecode::run(redecode::Args::of_profile(&change.name), session, out).await;
    }
    eprintln!(
        "stored readings are unchanged: `hearth reading redecode --of-profile {}` decodes them again",
        change.name
    );
    Ok(())
}
