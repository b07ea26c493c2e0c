//! `hearth database dump` and `restore`: the whole database in one file, with the rights that a node has.

use std::fs::File;
use std::io::{BufReader, BufWriter};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context as _;
use base::config::Config;
use base::identity::Identity;
use client::confirm::confirm;
use client::failure::Failure;
use client::output::Out;
use protocol::codes::counted;
use reading_store::dump::{self, Contents, Dump, DumpError};
use serde_json::json;
use tokio::time::{Instant, sleep};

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
        let mut config = config_file::load(&self.config)?;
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

    fn open(&self) -> Result<BufReader<File>, Failure> {
        Ok(BufReader::new(File::open(&self.file).with_context(|| self.file.display().to_string())?))
    }

    fn show(&self, Contents { tables, rows, .. }: &Contents, what: &str, out: Out) -> Result<(), Failure> {
        let text =
            format!("{} in {} are {what} {}", counted(*rows, "row"), counted(*tables, "table"), self.file.display());
        out.show(|| json!({ "file": self.file, "tables": tables, "rows": rows }), || text.clone())
    }
}

pub async fn dump(args: Args, out: Out) -> Result<(), Failure> {
    let config = config_file::load_of_member(&args.config)?;
    if args.file.exists() && !dump::is_dump(&mut args.open()?) {
        return Err(Failure::Refused(format!(
            "{} exists, and is no dump of hearth: name another file",
            args.file.display()
        )));
    }
    if let Err(error) = flush(&config).await {
        eprintln!("warning: the dump may lack the newest readings and audit entries: {error}");
    }
    let _database = builtin::ensure_running(&config)?;
    let mut attempts = 1..ATTEMPTS;
    let written = loop {
        let (dump, path) = (Dump::start(config.mysql.clone(), 0), args.file.clone());
        match tokio::task::spawn_blocking(move || write(dump, &path)).await.map_err(anyhow::Error::from)? {
            Err(error) if is_transient(&error) && attempts.next().is_some() => eprintln!("{error}: beginning again"),
            written => break written,
        }
    };
    let contents = written.with_context(|| format!("{} is left as it was", args.file.display()))?;
    args.show(&contents, "dumped to", out)
}

/// Has this machine's node flush the cluster. A node that is just starting is waited for.
async fn flush(config: &Config) -> Result<(), Failure> {
    let is_running = || serve::lock_identity(&config.node.data_dir).is_ok_and(|lock| lock.is_none());
    let began = Instant::now();
    loop {
        match cli::login::node_session(config, &config.local_address()).await {
            Ok(session) => return cli::database_flush::once(&session).await,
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
fn write(dump: Dump, path: &Path) -> anyhow::Result<Contents> {
    let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let draft = tempfile::NamedTempFile::with_prefix_in(".hearth-dump", dir)
        .with_context(|| format!("no file can be created in the folder {}", dir.display()))?;
    let mut out = BufWriter::new(draft.as_file());
    dump.write_to(&mut out)?;
    out.into_inner().map_err(std::io::IntoInnerError::into_error)?.sync_all()?;
    let contents = dump::verify(&mut BufReader::new(draft.reopen()?))?;
    draft.persist(path)?;
    File::open(dir)?.sync_all()?;
    Ok(contents)
}

pub async fn restore(Restore { args, yes }: Restore, out: Out) -> Result<(), Failure> {
    let config = args.settings()?;
    dump::verify(&mut args.open()?).map_err(|error| args.failure(error))?;
    confirm("hearth's tables", &format!("be replaced by those of {}", args.file.display()), yes)?;
    let _database = builtin::ensure_running(&config)?;
    let restored = dump::restore(&mut args.open()?, &config.mysql, &rows_progress()).await;
    let contents = restored.map_err(|error| args.failure(error))?;
    warn_of_own_objects(&contents);
    args.show(&contents, "restored from", out)?;
    eprintln!("the nodes now put back what is newer: see `hearth status`");
    Ok(())
}
