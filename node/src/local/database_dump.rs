//! `hearth database dump` and `restore`: the whole database in one encrypted file, with the rights that a node has.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context as _;
use base::config::Config;
use base::identity::Identity;
use client::confirm::confirm;
use client::failure::Failure;
use client::output::Out;
use client::session::Session;
use control::backup::draft::Draft;
use control::backup::encryption;
use control::backup::recovery_key;
use message_codes::counted;
use reading_store::dump::{self, Contents, Dump, DumpError};
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::backup::{KeyFile, fetch_key};
use super::database_failure::refused;
use super::database_move::{rows_progress, warn_of_own_objects};
use super::{builtin, config_file, serve};

const ATTEMPTS: u32 = 5;
/// For a node's process to open its port.
const START_LIMIT: Duration = Duration::from_secs(30);
const START_LOOK_EVERY: Duration = Duration::from_millis(100);

#[derive(Debug, clap::Args)]
pub struct Args {
    /// The dump
    file: PathBuf,
    /// Configuration file of a node
    #[arg(long, value_name = "FILE", default_value = "hearth.toml")]
    config: PathBuf,
    #[command(flatten)]
    key: KeyFile,
}

#[derive(Debug, clap::Args)]
pub struct Restore {
    #[command(flatten)]
    args: Args,
    /// Restore it without asking
    #[arg(long, short)]
    yes: bool,
}

impl Args {
    /// A machine without a data directory belongs to no cluster: it restores before `hearth recover --from-database`.
    fn settings(&self) -> Result<Config, Failure> {
        let mut config = Config::load(&self.config).map_err(anyhow::Error::from)?;
        config.mysql.cluster = Identity::load(&config.node.data_dir).map(|own| own.cluster()).unwrap_or_default();
        if config.mysql.endpoints.is_empty() {
            return Err(Failure::Refused(format!("{} names no database: set mysql.endpoints", self.config.display())));
        }
        Ok(config)
    }

    fn failure(&self, error: DumpError) -> Failure {
        match error {
            DumpError::Database(error) => refused(error),
            error => Failure::Refused(format!("{}: {error}", self.file.display())),
        }
    }

    /// Returns what encrypts a new dump: the given passphrase, the configured one, or the recovery key.
    async fn passphrase(&self, config: &Config, node: Option<&Session>) -> Result<String, Failure> {
        if let Some(own) = self.key.for_writing()?.or_else(|| config.backup.passphrase.get().map(str::to_owned)) {
            return Ok(own);
        }
        // A node that has just started may not have written its key file yet.
        match (recovery_key::kept(&config.node.data_dir).into_iter().next(), node) {
            (Some(key), _) => Ok(key),
            (None, Some(session)) => fetch_key(session).await,
            (None, None) => Err(Failure::Refused(
                "this machine has no recovery key to encrypt the dump with: start its node, or give --passphrase-file"
                    .to_owned(),
            )),
        }
    }

    fn show(&self, Contents { tables, rows, .. }: &Contents, what: &str, out: Out) -> Result<(), Failure> {
        let text =
            format!("{} in {} are {what} {}", counted(*rows, "row"), counted(*tables, "table"), self.file.display());
        out.show(|| json!({ "file": self.file, "tables": tables, "rows": rows }), || text.clone())
    }
}

pub async fn dump(args: Args, out: Out) -> Result<(), Failure> {
    let config = config_file::load_of_member(&args.config)?;
    let node = node_session(&config).await;
    let passphrase = args.passphrase(&config, node.as_ref().ok()).await?;
    if args.file.exists() && !is_dump(&args.file, &passphrase, &config) {
        return Err(Failure::Refused(format!(
            "{} exists, and is no dump of this plant: name another file",
            args.file.display()
        )));
    }
    if let Err(error) = async { cli::database_flush::once(&node?).await }.await {
        eprintln!("warning: the dump may lack the newest readings and audit entries: {error}");
    }
    let _database = builtin::ensure_running(&config)?;
    let mut attempts = 1..ATTEMPTS;
    let written = loop {
        let dump = Dump::start(config.mysql.clone(), 0);
        let path = args.file.clone();
        let passphrase = passphrase.clone();
        match tokio::task::spawn_blocking(move || write(dump, &path, passphrase)).await.map_err(anyhow::Error::from)? {
            Err(error) if is_transient(&error) && attempts.next().is_some() => eprintln!("{error}: beginning again"),
            written => break written,
        }
    };
    let contents = written.with_context(|| format!("{} is left as it was", args.file.display()))?;
    args.show(&contents, "dumped to", out)
}

fn is_dump(file: &Path, passphrase: &str, config: &Config) -> bool {
    let mut passphrases = recovery_key::on_this_machine(Some(config), file);
    passphrases.insert(0, passphrase.to_owned());
    encryption::open(file, &passphrases).is_ok_and(|mut opened| dump::is_dump(&mut opened.plain))
}

/// Connects to this machine's node. A node that is just starting is waited for.
async fn node_session(config: &Config) -> Result<Session, Failure> {
    let is_running = || serve::lock_identity(&config.node.data_dir).is_ok_and(|lock| lock.is_none());
    let began = Instant::now();
    loop {
        match cli::login::node_session(config, &config.local_address()).await {
            Ok(session) => return Ok(session),
            Err(Failure::Unreachable(_)) if !is_running() => {
                return Err(Failure::Unreachable("this machine's node does not run".to_owned()));
            }
            Err(Failure::Unreachable(_)) if began.elapsed() < START_LIMIT => sleep(START_LOOK_EVERY).await,
            Err(failure) => return Err(failure),
        }
    }
}

/// As when the leader has changed the partitions of a table meanwhile.
fn is_transient(error: &anyhow::Error) -> bool {
    let cause = error.downcast_ref::<std::io::Error>().and_then(std::io::Error::get_ref);
    matches!(cause.and_then(|cause| cause.downcast_ref()), Some(reading_store::DatabaseError::Retry(_)))
}

/// The file takes the place of an earlier one only when it is on the disk, and has been read back.
fn write(dump: Dump, path: &Path, passphrase: String) -> anyhow::Result<Contents> {
    let (draft, ()) = Draft::encrypted(path, &passphrase, |out| dump.write_to(out))?;
    let contents = dump::verify(&mut encryption::open(draft.path(), &[passphrase])?.plain)?;
    draft.replace()?;
    Ok(contents)
}

pub async fn restore(Restore { args, yes }: Restore, out: Out) -> Result<(), Failure> {
    let config = args.settings()?;
    let file = args.key.unlock(&args.file, Some(&config))?;
    dump::verify(&mut file.open()?).map_err(|error| args.failure(error))?;
    confirm("hearth's tables", &format!("be replaced by those of {}", args.file.display()), yes)?;
    let _database = builtin::ensure_running(&config)?;
    let restored = dump::restore(&mut file.open()?, &config.mysql, &rows_progress()).await;
    let contents = restored.map_err(|error| args.failure(error))?;
    warn_of_own_objects(&contents);
    args.show(&contents, "restored from", out)?;
    eprintln!("the nodes now put back what is newer: see `hearth status`");
    Ok(())
}
