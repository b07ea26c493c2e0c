//! What all commands share: contexts and sessions with a cluster, output formats, files, questions and failures.

pub mod bom;
pub mod confirm;
pub mod contexts;
pub mod csv;
pub mod failure;
#[cfg(any(test, feature = "testing"))]
pub mod fake_node;
pub mod format;
pub mod json;
pub mod output;
pub mod progress;
pub mod secret;
pub mod session;
pub mod table_file;
pub mod target;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod time;
pub mod verified_node;

use anyhow::Context as _;
use contexts::Login;
use failure::Failure;
use output::Format;
use session::Session;

#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Options of all commands")]
pub struct Global {
    /// Node addresses (HOST:PORT, comma-separated) instead of the context's; the first that responds and knows a leader
    /// is used
    #[arg(long, global = true, env = "HEARTH_AT", value_delimiter = ',')]
    pub at: Vec<String>,
    /// Use this context from `hearth context list` instead of the current one
    #[arg(long, global = true, env = "HEARTH_CONTEXT")]
    pub context: Option<String>,
    /// Reason for the change, recorded in the audit log
    #[arg(long, global = true, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
    /// Output format
    #[arg(short, long, global = true, value_enum, default_value_t = Format::Table)]
    pub output: Format,
    /// Refresh every two seconds, until Ctrl-C
    #[arg(long, global = true)]
    pub watch: bool,
    /// Begin CSV with a byte order mark, so that Excel reads it as UTF-8
    #[arg(long, global = true)]
    pub bom: bool,
}

impl Global {
    pub fn login(&self) -> Result<Login, Failure> {
        let mut login = Login::find(self.context.as_deref(), &self.at)?;
        login.reason.clone_from(&self.reason);
        Ok(login)
    }
}

pub fn with_session(global: &Global, work: impl AsyncFnOnce(&Session) -> Result<(), Failure>) -> Result<(), Failure> {
    let login = global.login()?;
    with_runtime(async {
        let session = Session::open(&login).await?;
        work(&session).await
    })
}

pub fn with_runtime(work: impl Future<Output = Result<(), Failure>>) -> Result<(), Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.context("the asynchronous runtime cannot start")?.block_on(work)
}

/// 16 random bytes in hexadecimal.
pub fn random_id() -> anyhow::Result<String> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).context("the system gives no random bytes")?;
    Ok(format::hex(&bytes))
}
