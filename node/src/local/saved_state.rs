//! How a saved state is shown, and how an operator approves that a cluster continues from it.

use base::clock::wall_now;
use base::config::Config;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::utc_time;
use client::output::Out;
use control::backup::file::Backup;
use control::backup::restore;
use message_codes::{Message, counted};
use metering_model::meter::NodeId;
use plant_state::UnixMillis;
use plant_state::record::Act;
use reading_store::dump::Contents;
use serde_json::json;

pub const FORMER_MEMBERS: &str = "keep former members off until they join again (docs/operate/recovery.md)";

#[derive(Debug, clap::Args)]
pub struct Approval {
    /// Show what would be done, and change nothing
    #[arg(long, conflicts_with = "yes")]
    dry_run: bool,
    /// Do it without asking
    #[arg(long)]
    yes: bool,
    /// Go on although this machine's clock is behind the saved state, because the cluster's time was wrong when it was saved
    #[arg(long)]
    accept_clock: bool,
}

impl Approval {
    /// Refuses a clock that is behind `saved_at`, since ids continue from the clock.
    pub fn check_clock(&self, saved_at: UnixMillis) -> Result<(), Failure> {
        let now = wall_now();
        if now >= saved_at || self.accept_clock {
            return Ok(());
        }
        Err(Failure::Refused(format!(
            "this machine's clock shows {} UTC, but the state was saved later, at {} UTC. Ids continue from the clock, and could be \
             given twice: set the clock, and run the command again. If the clock is right and the cluster's time was ahead, add \
             --accept-clock",
            utc_time(now.0),
            utc_time(saved_at.0)
        )))
    }

    /// Returns whether to go on.
    pub fn confirm(&self, subject: &str, effect: &str) -> Result<bool, Failure> {
        if self.dry_run {
            eprintln!("{subject} would {effect}; nothing was changed");
            return Ok(false);
        }
        confirm(subject, effect, self.yes).map(|()| true)
    }

    /// Shows `saved` and what becomes of it. Returns whether to go on.
    pub async fn ask(
        &self,
        saved: &Backup,
        database: Option<&Contents>,
        config: &Config,
        survivor: Option<NodeId>,
        out: Out,
    ) -> Result<bool, Failure> {
        show(saved, database, out)?;
        restore::refuse_running_members(&saved.state, config).await.map_err(anyhow::Error::from)?;
        let former = saved.state.membership.members.keys().filter(|node| Some(**node) != survivor).count();
        if former > 0 {
            eprintln!("{FORMER_MEMBERS}");
        }
        let effect = format!(
            "become the only node of this cluster, refuse {} for good, and end {} as unknown",
            counted(former as u64, "former member"),
            counted(open_commands(saved), "open command")
        );
        self.confirm(&format!("{} at {}", config.node.name, config.advertise()), &effect)
    }
}

fn open_commands(saved: &Backup) -> u64 {
    saved.state.commands.open.values().map(|open| open.len() as u64).sum()
}

/// `database` is the dump in the backup.
pub fn show(saved: &Backup, database: Option<&Contents>, out: Out) -> Result<(), Failure> {
    let Backup { created_at, position, state } = saved;
    let (cluster, commands) = (&state.membership, open_commands(saved));
    let [lines, meters, users] =
        [state.registry.lines.len(), state.registry.meters.len(), state.access.users.len()].map(|n| n as u64);
    let meter_keys = state.radio.keys.values().map(|keys| keys.len() as u64).sum::<u64>();
    let json = || {
        let nodes =
            cluster.members.iter().map(|(id, node)| json!({ "id": id.0, "name": node.name, "address": node.address }));
        json!({
            "cluster_id": cluster.cluster_id, "cluster_name": cluster.cluster_name, "at": created_at.0,
            "term": position.term, "applied_index": position.index, "feature_level": state.level.0,
            "nodes": nodes.collect::<Vec<_>>(), "lines": lines, "meters": meters, "users": users, "open_commands": commands,
            "database_tables": database.map(|it| it.tables), "database_rows": database.map(|it| it.rows),
            "meter_keys": meter_keys,
        })
    };
    let text = || {
        let contents = [(lines, "line"), (meters, "meter"), (users, "user"), (commands, "open command")];
        let mut rows = vec![
            format!("cluster   {} ({}), feature level {}", cluster.cluster_name, cluster.cluster_id, state.level),
            format!(
                "state     term {}, entry {}, read at {} UTC",
                position.term,
                position.index,
                utc_time(created_at.0)
            ),
            format!("contents  {}", contents.map(|(number, noun)| counted(number, noun)).join(", ")),
        ];
        rows.extend((meter_keys > 0).then(|| format!("secrets   {} of meters", counted(meter_keys, "key"))));
        rows.extend(
            database.map(|it| format!("database  {} in {}", counted(it.rows, "row"), counted(it.tables, "table"))),
        );
        rows.extend(
            cluster.members.iter().map(|(id, node)| format!("node {:<4} {} at {}", id.0, node.name, node.address)),
        );
        rows.join("\n")
    };
    out.show(json, text)
}

/// The audit entry of something that is done on the node's machine, where nobody logs in.
pub fn act(config: &Config, what: Message, reason: &str) -> Act {
    let account = ["SUDO_USER", "USER"].into_iter().find_map(|variable| std::env::var(variable).ok());
    let account = account.unwrap_or_else(|| format!("uid {}", rustix::process::getuid().as_raw()));
    Act { by: format!("{account} on {}", config.node.name), from: String::new(), what, reason: reason.to_owned() }
}

pub fn say_next(node: u64, config: &Config) {
    eprintln!("{} is node {node}, the only voter", config.node.name);
    if config.mysql.builtin {
        return eprintln!("next: hearth up --config {}, or start the service", config.file.display());
    }
    eprintln!(
        "next: hearth serve --config {}; then add nodes with `hearth token create --for node`",
        config.file.display()
    );
}
