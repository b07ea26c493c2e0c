//! `hearth database move`: carries the built-in database to a server, beside the running node.
//!
//! ```text
//!   check the server --> copy --> pause the node's connections --> copy what has changed --> replace the settings --> the node follows
//! ```
//!
//! Up to the replacement of the settings the built-in database counts, and an interruption changes nothing for the node.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context as _;
use base::config::{Config, DatabaseMove, MoveLock, Mysql, database_url, password_variable};
use client::failure::Failure;
use client::output::Out;
use client::progress;
use message_codes::counted;
use reading_store::dump::{Contents, Mirror};
use reading_store::{DatabaseError, SessionPurpose};
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::first_config::{replace, set_setting};
use super::{builtin, config_file, database_password};

/// For the node to notice the move, and stop its own database server.
const FOLLOW_LIMIT: Duration = Duration::from_secs(30);
const LOOK_EVERY: Duration = Duration::from_millis(100);

#[derive(Debug, clap::Args)]
pub struct Args {
    /// An empty database, as mysql://USER@HOST:PORT/DATABASE. The password is taken from --password-file, HEARTH_MYSQL_PASSWORD or
    /// mysql.password_file, or else asked for
    url: String,
    /// File with the password; - is standard input
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// Configuration file of the node
    #[arg(long, value_name = "FILE", default_value = "hearth.toml")]
    config: PathBuf,
}

impl Args {
    /// As the settings will have it. The node has neither this command's files nor its environment.
    fn endpoint(&self, settings: &Mysql) -> Result<String, Failure> {
        let url = database_url(&self.url).map_err(Failure::Usage)?;
        database_password::warn_of_argument(&url);
        let variable = password_variable().filter(|_| url.password().is_none());
        let is_known = variable.is_some() || settings.password_file.is_some();
        let password = database_password::read(&url, self.password_file.as_deref(), is_known)?.or(variable);
        database_password::endpoint(url, password.as_deref())
    }
}

pub async fn run(args: &Args, out: Out) -> Result<(), Failure> {
    let config = config_file::load_of_member(&args.config)?;
    if !config.mysql.builtin {
        return moved_before(args, &config, out).await;
    }
    let endpoint = args.endpoint(&config.mysql)?;
    let source = Mysql { database_move: DatabaseMove::default(), ..config.mysql.clone() };
    let target = Mysql { endpoints: vec![endpoint.clone()], builtin: false, ..source.clone() };
    reading_store::check(&target).map_err(|error| Failure::Refused(about_the_url(&error)))?;
    check_replaceable(&config.file, &endpoint)?;
    let own_server = builtin::ensure_running(&config)?;
    let folder = config.builtin_dir().display().to_string();
    let lock = MoveLock::take(&config).with_context(|| folder.clone())?;
    let lock = lock.ok_or_else(|| Failure::Refused("another `hearth database move` is running: wait for it".into()))?;
    let mut mirror = Mirror::open(&source, &target).await.map_err(|error| failure(&error, ""))?;
    let server = mirror.target().to_owned();

    eprintln!("copying the built-in database to {server}; hearth works as usual");
    with_bar(async |progress| mirror.copy(progress).await).await?;
    eprintln!("copying what has changed; meters are read, and the database is paused");
    let mut pause = lock.pause().with_context(|| folder.clone())?;
    let contents = with_bar(async |progress| mirror.complete(progress).await).await?;
    pause.announce_new_settings().with_context(|| folder.clone())?;
    replace(&config.file, &new_settings(&config.file, &endpoint)?).context(REPEAT)?;
    drop(pause);

    if let Err(error) = mirror.release().await {
        eprintln!("warning: {error}; the move is complete, and repeating this command removes the table hearth_copy");
    }
    drop(own_server);
    if !has_stopped(&source).await {
        eprintln!("warning: the built-in database still runs: see `hearth status`, and restart the node");
    }
    warn_of_own_objects(&contents);
    let Contents { tables, rows, .. } = contents;
    let text = format!("{} in {} are moved to {server}, and verified", counted(rows, "row"), counted(tables, "table"));
    out.show(|| json!({ "database": server, "tables": tables, "rows": rows }), || text.clone())?;
    say_next(&config);
    Ok(())
}

const REPEAT: &str = "hearth goes on with its built-in database: repeat the command to continue the move";

/// The same command again, as after an interruption whose moment nobody knows.
async fn moved_before(args: &Args, config: &Config, out: Out) -> Result<(), Failure> {
    let server =
        |url: &str| database_url(url).map(|url| (url.host_str().map(str::to_owned), url.port(), url.path().to_owned()));
    let wanted = server(&args.url).map_err(Failure::Usage)?;
    if !config.mysql.endpoints.iter().any(|url| server(url).is_ok_and(|named| named == wanted)) {
        return Err(Failure::Refused(format!(
            "{} has no built-in database: to go from one server to another, see docs/operate/database.md",
            config.file.display()
        )));
    }
    let connected = reading_store::connect(&config.mysql, SessionPurpose::Write).await;
    let mut session = connected.map_err(|error| failure(&error, ""))?;
    reading_store::dump::remove_copy_marker(&mut session).await.map_err(|error| failure(&error, ""))?;
    let server = session.endpoint();
    out.show(|| json!({ "database": server }), || format!("hearth uses {server} already"))?;
    say_next(config);
    Ok(())
}

fn new_settings(file: &Path, endpoint: &str) -> anyhow::Result<String> {
    let name = || file.display().to_string();
    let text = base::encoding::read_file(file).with_context(name)?;
    let text = set_setting(&text, "mysql", "builtin", &false.into()).with_context(name)?;
    set_setting(&text, "mysql", "endpoints", &vec![endpoint].into()).with_context(name)
}

/// So that the last step does not fail after a long copy.
fn check_replaceable(file: &Path, endpoint: &str) -> anyhow::Result<()> {
    let file = file.canonicalize().with_context(|| file.display().to_string())?;
    let cannot = || format!("{} cannot be replaced: run this as the owner of its folder", file.display());
    tempfile::tempfile_in(file.parent().unwrap_or(&file)).with_context(cannot)?;
    new_settings(&file, endpoint).map(drop)
}

async fn with_bar(
    pass: impl AsyncFnOnce(reading_store::dump::Progress<'_>) -> Result<Contents, DatabaseError>,
) -> Result<Contents, Failure> {
    pass(&rows_progress()).await.map_err(|error| failure(&error, &format!("\n{REPEAT}")))
}

/// Shown on a terminal until it is dropped.
pub(super) fn rows_progress() -> impl Fn(&str, u64) + Sync {
    let bar = progress::bar(0, "{spinner} {human_pos} rows, table {msg}, {elapsed}");
    move |table, rows| {
        bar.set_message(table.to_owned());
        bar.inc(rows);
    }
}

pub(super) fn warn_of_own_objects(contents: &Contents) {
    for warning in &contents.warnings {
        eprintln!("warning: {warning}");
    }
    for view in &contents.refused_views {
        eprintln!("warning: create this view of your own again, because the server refused it: {view}");
    }
}

async fn has_stopped(builtin: &Mysql) -> bool {
    let deadline = Instant::now() + FOLLOW_LIMIT;
    while reading_store::connect(builtin, SessionPurpose::Read).await.is_ok() {
        if Instant::now() > deadline {
            return false;
        }
        sleep(LOOK_EVERY).await;
    }
    true
}

fn say_next(config: &Config) {
    if config.builtin_dir().exists() {
        eprintln!("the old files stay in {}: delete that folder when all is well", config.builtin_dir().display());
    }
    eprintln!("the cluster can have more nodes now (docs/operate/database.md#move-to-a-server)");
}

fn failure(error: &DatabaseError, more: &str) -> Failure {
    let text = about_the_url(error) + more;
    if matches!(error, DatabaseError::Lost(_)) { Failure::Unreachable(text) } else { Failure::Refused(text) }
}

/// The remedies of the database speak of the setting, which does not have the server yet.
fn about_the_url(error: &dyn std::error::Error) -> String {
    error.to_string().replace("mysql.endpoints", "the URL")
}
