//! Completion of commands in a shell, with the names of the cluster's nodes, lines and meters, and the manual pages.
//!
//! ```text
//!   hearth meter show fla<TAB> --> the shell runs hearth --> a node of HEARTH_AT is asked for meters with "fla" in their name
//! ```

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use api_messages::admin as api;
use clap_complete::CompleteEnv;
use clap_complete::engine::{ArgValueCompleter, CompletionCandidate};
use client::contexts::Login;
use client::failure::Failure;
use client::session::Session;

/// Whoever presses the key does not wait longer.
const TIMEOUT: Duration = Duration::from_millis(1_500);
const NAMES_MAX: u32 = 50;
/// By this variable the program knows that a shell asks it.
const VARIABLE: &str = "COMPLETE";

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
pub enum Shell {
    Bash,
    Zsh,
    Fish,
}

/// Print a shell completion script
///
/// They complete commands, options, and the nodes, lines, meters, tariffs and billing runs of the cluster that HEARTH_AT names. For bash
/// add this line to ~/.bashrc: source <(hearth completions bash)
#[derive(Debug, clap::Args)]
pub struct Completions {
    shell: Shell,
}

/// Write the manual pages into a folder
#[derive(Debug, clap::Args)]
pub struct Man {
    /// The folder; it has to exist
    folder: PathBuf,
}

/// Answers a shell that asks for completions, and ends the program then.
pub fn answer_shell(program: fn() -> clap::Command) {
    CompleteEnv::with_factory(program).var(VARIABLE).complete();
}

pub fn write_completions(args: &Completions) -> Result<(), Failure> {
    let shell = match args.shell {
        Shell::Bash => "bash",
        Shell::Zsh => "zsh",
        Shell::Fish => "fish",
    };
    let program = std::env::current_exe().map_err(|error| Failure::Refused(format!("this program: {error}")))?;
    let status = Command::new(program).env(VARIABLE, shell).status();
    match status {
        Ok(status) if status.success() => Ok(()),
        Ok(_) => Err(Failure::Reported),
        Err(error) => Err(Failure::Refused(format!("the completions cannot be written: {error}"))),
    }
}

pub fn write_manual(args: &Man, program: clap::Command) -> Result<(), Failure> {
    let written = clap_mangen::generate_to(program, &args.folder);
    written.map_err(|error| Failure::Refused(format!("{}: {error}", args.folder.display())))
}

pub fn nodes() -> ArgValueCompleter {
    completer(async |session, _| {
        let status = session.status(false).await?;
        Ok(status.nodes.into_iter().map(|node| node.name).collect())
    })
}

pub fn lines() -> ArgValueCompleter {
    completer(async |session, start| {
        let request = api::ListLinesRequest { name_contains: start, limit: NAMES_MAX, ..Default::default() };
        let reply = session.lines().list(request).await.map_err(Failure::of_read)?.into_inner();
        Ok(reply.lines.into_iter().filter_map(|line| line.spec).map(|spec| spec.name).collect())
    })
}

pub fn meters() -> ArgValueCompleter {
    completer(async |session, start| {
        let request = api::ListMetersRequest { name_contains: start, limit: NAMES_MAX, ..Default::default() };
        let reply = session.meters().list(request).await.map_err(Failure::of_read)?.into_inner();
        Ok(reply.meters.into_iter().filter_map(|meter| meter.spec).map(|spec| spec.name).collect())
    })
}

pub fn runs() -> ArgValueCompleter {
    completer(async |session, _| {
        let reply = session.billing().list_runs(api::ListRunsRequest {}).await.map_err(Failure::of_read)?.into_inner();
        Ok(reply.runs.iter().filter(|run| run.state != "discarded").map(|run| run.id.to_string()).collect())
    })
}

pub fn tariffs() -> ArgValueCompleter {
    completer(async |session, _| {
        let reply = session.billing().list_tariffs(api_messages::admin::ListTariffsRequest {}).await;
        let names: BTreeSet<_> =
            reply.map_err(Failure::of_read)?.into_inner().tariffs.into_iter().map(|tariff| tariff.name).collect();
        Ok(names.into_iter().collect())
    })
}

/// Names that begin with what was typed; none if no node answers in time.
fn completer(
    ask: impl AsyncFn(Session, String) -> Result<Vec<String>, Failure> + Clone + Send + Sync + 'static,
) -> ArgValueCompleter {
    ArgValueCompleter::new(move |start: &OsStr| {
        let start = start.to_string_lossy().into_owned();
        let names = async {
            let at = std::env::var("HEARTH_AT").unwrap_or_default();
            let at: Vec<_> = at.split(',').filter(|at| !at.is_empty()).map(str::to_owned).collect();
            let context = std::env::var("HEARTH_CONTEXT").ok();
            ask(Session::open(&Login::find(context.as_deref(), &at)?).await?, start.clone()).await
        };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let names = runtime
            .ok()
            .and_then(|runtime| runtime.block_on(async { tokio::time::timeout(TIMEOUT, names).await.ok() }));
        let names = names.and_then(Result::ok).unwrap_or_default();
        names.into_iter().filter(|name| name.starts_with(&start)).map(CompletionCandidate::new).collect()
    })
}
