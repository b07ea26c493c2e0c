//! The command line. Each file is one command, such as `hearth line`, or something that several commands use.
//!
//! Answers go to stdout, everything else to stderr. Commands reach a cluster only through its console service.

pub mod alarm;
pub mod audit;
pub mod authority;
pub mod billing;
pub mod bom;
pub mod calendar;
pub mod client;
pub mod command;
pub mod completion;
pub mod confirm;
pub mod context;
mod context_add;
pub mod contexts;
pub mod csv;
pub mod database;
pub mod decode;
pub mod demo;
mod device_login;
mod export;
pub mod failure;
#[cfg(test)]
mod fake_node;
pub mod finding;
mod first_reading;
pub mod fleet;
pub mod format;
pub mod heat;
pub mod household;
mod import;
mod json;
pub mod ledger;
pub mod line;
pub mod login;
mod machines;
pub mod meter;
pub mod node;
pub mod output;
pub mod profile;
pub mod progress;
pub mod read;
pub mod reading;
mod redecode;
pub mod report;
pub mod scan;
pub mod schedule;
pub mod secret;
mod series;
pub mod status;
mod table_file;
mod target;
pub mod tariff;
#[cfg(test)]
mod testing;
mod time;
pub mod token;
pub mod top;
mod trace;
pub mod user;
mod verified_node;

use anyhow::Context as _;
use client::Session;
use contexts::Login;
use failure::Failure;
use output::Format;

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
