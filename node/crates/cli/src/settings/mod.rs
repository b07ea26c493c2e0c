//! `hearth config`: the settings of the cluster.

mod change;

use std::path::PathBuf;

use api_messages::admin as api;
use clap::Subcommand;
use client::failure::Failure;
use client::json;
use client::output::{List, Out, table};
use client::session::Session;
use serde_json::json;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the cluster's settings that are set
    List {
        /// Only the settings of this section, such as mysql or alarms
        section: Option<String>,
        /// List the settings that have their defaults, too
        #[arg(long)]
        all: bool,
    },
    /// Print the value of one setting of the cluster, or its default
    Get {
        /// Such as mysql.retention
        key: String,
    },
    /// Change settings on every node, without a restart; all or none of them
    #[command(after_help = "Examples:\n  hearth config set mysql.retention=10y\n  \
                            hearth config set mail.server=mail.example.com:587 mail.user=hearth mail.password_file=password.txt")]
    Set {
        /// A list is written a,b. A key that ends in _file takes the path of a file here, whose content is sent.
        /// The value - is read from standard input
        #[arg(required = true, value_name = "KEY=VALUE")]
        pairs: Vec<String>,
        #[command(flatten)]
        options: change::Options,
    },
    /// Return settings, or whole sections, to their defaults
    Unset {
        /// Such as mysql.retention, alarms.webhook or dialin.2
        #[arg(required = true)]
        keys: Vec<String>,
        #[command(flatten)]
        options: change::Options,
    },
    /// Print the cluster's settings as TOML, without secrets and files
    Export,
    /// Make the cluster's settings those of a TOML file; secrets and files that it does not name are kept
    Apply {
        /// A file as `hearth config export` writes it
        file: PathBuf,
        #[command(flatten)]
        options: change::Options,
    },
    /// Keep the present values of the settings in which the nodes' files differed
    Confirm,
    /// Try the outside service that a section names; exit code 1 if that fails
    Test {
        /// mail, archive, cloud, access.openid, alarms.webhook, alarms.email or alarms.mqtt
        section: String,
    },
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::List { section, all } => list(section.as_deref(), all, session, out).await,
        Command::Get { key } => get(&key, session, out).await,
        Command::Set { pairs, options } => change::set(&pairs, options, session, out).await,
        Command::Unset { keys, options } => change::unset(keys, options, session, out).await,
        Command::Apply { file, options } => change::apply(&file, options, session, out).await,
        Command::Confirm => change::confirm_conflicts(session, out).await,
        Command::Export => {
            let reply = session.settings().export(api::ExportSettingsRequest {}).await.map_err(Failure::of_read)?;
            out.show(|| json::message(reply.get_ref()), || reply.get_ref().text.clone())
        }
        Command::Test { section } => test(section, session, out).await,
    }
}

/// Returns every setting, but for those of a port that does not exist.
async fn settings(session: &Session) -> Result<Vec<api::Setting>, Failure> {
    let reply = session.settings().list(api::ListSettingsRequest {}).await.map_err(Failure::of_read)?.into_inner();
    Ok(reply.sections.into_iter().filter(|section| !section.is_new).flat_map(|section| section.settings).collect())
}

async fn list(section: Option<&str>, all: bool, session: &Session, out: Out) -> Result<(), Failure> {
    let mut settings = settings(session).await?;
    settings.retain(|setting| section.is_none_or(|section| setting.key.starts_with(&format!("{section}."))));
    settings.retain(|setting| all || !setting.value.is_empty() || !setting.conflict.is_empty());
    let row = |setting: &api::Setting| [setting.key.clone(), setting.value.clone(), setting.default.clone()];
    let conflicts = settings.iter().filter(|setting| !setting.conflict.is_empty());
    let conflicts =
        String::from_iter(conflicts.map(|setting| format!("\nconflict in {}: {}", setting.key, setting.conflict)));
    out.list(&List::of("settings", &settings), || {
        table(["KEY", "VALUE", "DEFAULT"], &[], settings.iter().map(row)) + &conflicts
    })
}

async fn get(key: &str, session: &Session, out: Out) -> Result<(), Failure> {
    base::config::Key::parse(key).map_err(|why| Failure::Refused(why.text))?;
    let found = settings(session).await?.into_iter().find(|setting| setting.key == key);
    let setting = found.ok_or_else(|| {
        Failure::Refused(format!("{key} is of a port or a certificate that does not exist: see `hearth config list`"))
    })?;
    let value = if setting.value.is_empty() { &setting.default } else { &setting.value };
    out.item(|| json::message(&setting), || value.clone())
}

async fn test(section: String, session: &Session, out: Out) -> Result<(), Failure> {
    let reply = session.settings().test(api::TestSettingsRequest { section: section.clone() }).await;
    match reply.map_err(Failure::of_read)?.into_inner().error {
        error if error.is_empty() => {
            out.show(|| json!({ "section": section, "ok": true }), || format!("[{section}] works"))
        }
        error => Err(Failure::Refused(format!("[{section}]: {error}"))),
    }
}
