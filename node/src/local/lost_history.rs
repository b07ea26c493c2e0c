//! Prepares a saved state for the time that it does not know, and tells the operator what to redo.

use std::fmt::Display;

use base::clock::wall_now;
use base::config::Config;
use client::format::utc_time;
use control::backup::later_history::{self, LaterActs};
use message_codes::counted;
use plant_state::{State, UnixMillis};
use reading_store::{DatabaseError, SessionPurpose};

use super::builtin;

/// Acts of one kind that are printed.
const NAMED: usize = 20;

/// What a person has to do after a restore, one sentence each.
#[must_use]
pub struct RedoList {
    saved_at: UnixMillis,
    steps: Vec<String>,
}

/// `state` is of the moment `saved_at`; 0: unknown.
pub async fn assume(config: &Config, state: &mut State, saved_at: UnixMillis) -> RedoList {
    // The only member would raise it at its start, and by then a link or a number could have been used.
    state.level = state.level.max(config.feature_level());
    state.assume_lost_history(saved_at, wall_now());
    let mut steps = Vec::new();
    match ask_database(config, state).await {
        Ok(later) => say_later_acts(&later),
        Err(error) => eprintln!("warning: removals since then are not repeated from the audit log: {error:#}"),
    }
    steps.push("Remove users and tokens, and change passwords, as was done since.".to_owned());
    steps.push(
        "Repeat later changes of settings and meter profiles, and decode the meters of those profiles again."
            .to_owned(),
    );
    if let lost @ 1.. = state.radio.lost_keys.len() as u64 {
        let scopes = counted(lost, "key");
        steps.push(format!("Import at least {scopes} of radio meters again. Until then their clear text is refused."));
    }
    if state.registry.sources().next().is_some() {
        steps.push("Add newer keys of radio meters, and set the brokers' passwords that are missing.".to_owned());
    }
    if state.outlets.all.values().any(|outlet| outlet.settings.secrets.is_none()) {
        steps.push("Run `hearth outlet list`, and give each outlet that asks for them its URL and secret.".to_owned());
    }
    steps.extend(
        [
            "If the database went back too, repeat erasures, revocations of links and move-outs, and enter billing data again.",
            "In that case, also repeat each `hearth reading redecode`. In any case, add the outlets that are missing.",
            "Find out which runs were issued and mailed since. Hearth cannot tell, so it asks before the next issue and mailing.",
            "Mail is off, and residents' links are suspended. Run `hearth database acknowledge` with --keep-links or --revoke-links.",
        ]
        .map(str::to_owned),
    );
    RedoList { saved_at, steps }
}

async fn ask_database(config: &Config, state: &mut State) -> anyhow::Result<LaterActs> {
    if config.mysql.endpoints.is_empty() || config.mysql.builtin && !config.builtin_dir().exists() {
        return Ok(LaterActs::default());
    }
    let _server = builtin::ensure_running(config)?;
    let mut session = reading_store::connect(&config.mysql, SessionPurpose::Write).await?;
    if reading_store::owner(&mut session).await?.is_none_or(|owner| owner.cluster != state.membership.cluster_id) {
        return Ok(LaterActs::default());
    }
    let asked: Result<_, DatabaseError> = async {
        let later = later_history::repeat_withdrawals(state, &mut session).await?;
        later_history::find_lost_keys(state, &mut session).await?;
        later_history::lose_added_keys(state, &later.added_keys);
        Ok(later)
    }
    .await;
    Ok(asked?)
}

fn say_later_acts(later: &LaterActs) {
    say_acts(
        "what these later changes took away stays removed; a changed password has to be set again",
        &later.withdrawals,
    );
    say_acts("these later radio keys are lost, and have to be added again", &later.added_keys);
}

fn say_acts(heading: &str, acts: &[impl Display]) {
    if !acts.is_empty() {
        eprintln!("{heading}:");
    }
    acts.iter().take(NAMED).for_each(|act| eprintln!("  {act}"));
    if let more @ 1.. = acts.len().saturating_sub(NAMED) {
        eprintln!("  and {more} more: see `hearth audit`");
    }
}

impl RedoList {
    pub fn print(self) {
        match self.saved_at.0 {
            0 => eprintln!("once the node runs:"),
            at => eprintln!("changes after {} UTC may be lost. Once the node runs:", utc_time(at)),
        }
        (1..).zip(self.steps).for_each(|(number, step): (u32, String)| eprintln!("  {number}. {step}"));
    }
}
