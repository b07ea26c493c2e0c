//! `hearth command`: commands to meters: submit, show, list, cancel, watch; and the same for many meters at once.
//!
//! ```text
//!   submit --wait --> queued --> running --> ended --> exit code 0: verified, acknowledged, answered
//!                                                                1: refused, failed, expired, cancelled
//!                                                                4: unknown
//! ```
//!
//! Every command is sent with a key: if the answer is lost, the same command can be sent again without being done twice.

mod batch;
mod find;
mod rules;
mod submit;

use std::time::Duration;

use api_messages::admin as api;
use clap::Subcommand;
use client::contexts::Login;
use client::failure::Failure;
use client::format::utc_time;
use client::json;
use client::output::{Out, table};
use client::session::Session;
pub use find::{ExportArgs, ListArgs};
pub use submit::SubmitArgs;
use tonic::Response;

/// Before another node is asked, where the connection was lost while waiting for a command.
const RETRY_INTERVAL: Duration = Duration::from_millis(500);
/// How often in a row without anything new.
const RETRIES_MAX: u32 = 60;

/// The longest text in a cell of a table for people.
const CELL_CHARS: usize = 60;

const SUBMIT_HELP: &str = "\
Actions:
  read-now               read the meter outside its schedule
  valve-open, valve-close, valve-percent=40
                         move the valve; the command is verified when its new state is read back
  set-clock              set the meter's clock to the present time of the plant
  set-address=17         give one meter another address on its line; hearth then asks it there
  application-reset      send an M-Bus application reset
  raw=1040054516         send these bytes as they are, and show what comes back

A valve command replaces the older ones of its meter that have not started. Closing valves in more than one building needs --reason.

The last three actions are never retried. If the response is lost, hearth checks whether the meter has its new address; of the others it
says that the outcome is unknown.

Many meters:
  hearth command submit --for station=S1,building=12* valve-close --reason \"pipe repair\"

  hearth command submit --meters-from silent-meters.csv read-now

shows which meters this touches and asks before it begins. With --per-minute they start one after the other. `hearth command pause`,
`resume` and `cancel --batch` act on what has not started.";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Send a command to a meter, or to all meters of a selector or list
    #[command(allow_missing_positional = true, after_help = SUBMIT_HELP)]
    Submit(SubmitArgs),
    /// Show a command and its history
    Show {
        /// Id of the command
        id: u64,
    },
    /// Find commands, newest first; as far back as the database keeps them
    List(ListArgs),
    /// Export commands and their outcomes to a file
    Export(ExportArgs),
    /// Cancel a command that has not started, or the queued commands of a batch
    Cancel {
        /// Id of the command; with --batch, of the batch
        id: u64,
        /// Cancel the commands that were submitted together
        #[arg(long)]
        batch: bool,
    },
    /// List the commands that were submitted for many meters in the last day, with their progress
    Batches,
    /// Pause a batch; what is still paused `commands.deadline_max` after its submission expires
    Pause {
        /// Id of the batch
        batch: u64,
    },
    /// Resume a paused batch, or approve one that needs a second person
    Resume {
        /// Id of the batch
        batch: u64,
    },
    /// Show every change of a command until it has ended, or every change of all commands
    Watch {
        /// Id of the command; all commands if absent
        id: Option<u64>,
        /// Show the progress of a batch until all its commands have ended
        #[arg(long, requires = "id")]
        batch: bool,
    },
    /// Show or set what closing a valve needs, in the whole cluster: a reason, a second person
    Rules(rules::RulesArgs),
}

pub async fn run(command: Command, login: &Login, out: Out) -> Result<(), Failure> {
    let session = Session::open(login).await?;
    let mut commands = session.commands();
    match command {
        Command::Submit(args) => submit::run(args, &session, login, out).await,
        Command::Show { id } => {
            let reply = commands.get(api::GetCommandRequest { id }).await;
            show(&reply.map(Response::into_inner).map_err(Failure::of_read)?, out)
        }
        Command::List(args) => find::list(&args, &session, out).await,
        Command::Export(args) => find::export(&args, &session).await,
        Command::Cancel { id, batch: true } => batch::control(&session, id, "cancel", out).await,
        Command::Cancel { id, batch: false } => {
            let reply = commands.cancel(api::CancelCommandRequest { id }).await;
            show(&reply.map(Response::into_inner).map_err(Failure::of_change)?, out)
        }
        Command::Rules(args) => rules::run(&args, &session, out).await,
        Command::Batches => batch::list(&session, out).await,
        Command::Pause { batch } => batch::control(&session, batch, "pause", out).await,
        Command::Resume { batch } => batch::control(&session, batch, "resume", out).await,
        Command::Watch { id: Some(id), batch: true } => batch::wait_for(session, id, login, out).await,
        Command::Watch { id: Some(id), batch: false } => wait_for(session, id, login, out).await,
        Command::Watch { id: None, .. } => watch_all(&session, out).await,
    }
}

fn show(command: &api::Command, out: Out) -> Result<(), Failure> {
    out.show(|| json::message(command), || command_text(command))
}

/// Shows every change of a command until it has ended. Asks another node where the connection is lost.
async fn wait_for(first: Session, id: u64, login: &Login, out: Out) -> Result<(), Failure> {
    let mut last: Option<api::Command> = None;
    let mut session = Ok(first);
    let mut error = String::new();
    let mut retries = 0;
    while retries < RETRIES_MAX {
        retries += 1;
        if let Ok(session) = &session {
            let known = last.clone();
            let result = show_changes(session, id, &mut last, out).await;
            if last != known {
                retries = 0;
            }
            match result {
                Err(Failure::Unreachable(text)) => error = text,
                Err(failure) => return Err(failure),
                Ok(()) => error = "the node ended the stream".to_owned(),
            }
        }
        if let Some(command) = last.as_ref().filter(|command| has_ended(command)) {
            return result_of(command);
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
        session = Session::open(login).await;
    }
    Err(Failure::Unknown(format!("how command {id} ended is not known ({error}): see `hearth command show {id}`")))
}

/// Shows the changes that one node reports. `last` is what was shown last, and is not shown again.
async fn show_changes(session: &Session, id: u64, last: &mut Option<api::Command>, out: Out) -> Result<(), Failure> {
    let request = api::WatchCommandRequest { id };
    let mut stream = session.commands().watch(request).await.map_err(Failure::of_read)?.into_inner();
    while let Some(command) = stream.message().await.map_err(Failure::of_read)? {
        if last.as_ref() != Some(&command) {
            out.item(|| json::message(&command), || change_text(&command))?;
            *last = Some(command);
        }
    }
    Ok(())
}

async fn watch_all(session: &Session, out: Out) -> Result<(), Failure> {
    let request = api::WatchCommandRequest { id: 0 };
    let mut stream = session.commands().watch(request).await.map_err(Failure::of_read)?.into_inner();
    while let Some(command) = stream.message().await.map_err(Failure::of_read)? {
        out.item(|| json::message(&command), || change_text(&command))?;
    }
    Ok(())
}

pub(super) fn has_ended(command: &api::Command) -> bool {
    !matches!(command.state.as_str(), "queued" | "running")
}

/// The exit code says how a command ended.
fn result_of(command: &api::Command) -> Result<(), Failure> {
    let text = format!("command {} ended {}: {}", command.id, command.state, command.detail);
    match command.state.as_str() {
        "verified" | "acknowledged" | "answered" => Ok(()),
        "unknown" => Err(Failure::Unknown(text)),
        _ => Err(Failure::Refused(text.trim_end_matches(": ").to_owned())),
    }
}

fn commands_table(commands: &[api::Command]) -> String {
    let row = |command: &api::Command| {
        let api::Command { id, meter, action, requested_at, asked_by, state, detail, .. } = command.clone();
        [id.to_string(), meter, short(&action), utc_time(requested_at), asked_by, state, short(&detail)]
    };
    table(["ID", "METER", "ACTION", "ASKED (UTC)", "BY", "STATE", "DETAIL"], &["ID"], commands.iter().map(row))
}

/// A telegram is too long for a table.
fn short(text: &str) -> String {
    let start: String = text.chars().take(CELL_CHARS).collect();
    if start.len() < text.len() { format!("{start}..") } else { start }
}

fn command_text(command: &api::Command) -> String {
    let step = |step: &api::Transition| {
        let by = if step.node == 0 { String::new() } else { format!("node {}, epoch {}", step.node, step.epoch) };
        [format!("  {}", utc_time(step.at)), step.state.clone(), by, step.detail.clone()]
            .join("  ")
            .trim_end()
            .to_owned()
    };
    let head = [
        format!("command   {}: {} on meter {}", command.id, command.action, command.meter),
        format!("state     {} {}", command.state, command.detail).trim_end().to_owned(),
        format!("deadline  {} UTC", utc_time(command.deadline)),
        format!("asked by  {}", command.asked_by).trim_end().to_owned(),
        format!("key       {}", command.key),
    ];
    head.into_iter().chain(command.history.iter().map(step)).collect::<Vec<_>>().join("\n")
}

fn change_text(command: &api::Command) -> String {
    let at = command.history.last().map_or(command.requested_at, |step| step.at);
    let api::Command { id, meter, action, state, detail, .. } = command;
    format!("{}  command {id}  {action} on {meter}  {state}  {detail}", utc_time(at)).trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use client::fake_node;
    use client::fake_node::FakeNode;
    use client::output::Format;
    use tonic::Status;

    use super::*;

    fn ended(state: &str) -> api::Command {
        api::Command { id: 7, state: state.to_owned(), detail: "why".to_owned(), ..Default::default() }
    }

    #[test]
    fn the_exit_code_says_how_a_command_ended() {
        let code = |state: &str| result_of(&ended(state)).map_or_else(|failure| failure.exit_code(), |()| 0);
        assert_eq!([code("verified"), code("acknowledged"), code("answered"), code("unknown")], [0, 0, 0, 4]);
        assert_eq!([code("refused"), code("failed"), code("expired"), code("cancelled")], [1, 1, 1, 1]);
        assert!(!has_ended(&ended("queued")) && !has_ended(&ended("running")) && has_ended(&ended("unknown")));
    }

    fn in_state(state: &str) -> Result<api::Command, Status> {
        Ok(api::Command { id: 7, state: state.to_owned(), ..Default::default() })
    }

    #[tokio::test]
    async fn waiting_goes_on_at_another_node_when_one_is_lost() {
        let lost = vec![in_state("queued"), in_state("running"), Err(Status::unavailable("this node is stopping"))];
        let first = FakeNode { command_changes: lost, ..FakeNode::default() }.serve().await;
        let second =
            FakeNode { command_changes: vec![in_state("running"), in_state("verified")], ..FakeNode::default() }
                .serve()
                .await;
        let session = Session::open(&fake_node::login([first])).await.expect("it answers");
        let ended = wait_for(session, 7, &fake_node::login([second]), Out::new(Format::Json)).await;
        assert!(ended.is_ok(), "{ended:?}");
    }

    #[tokio::test]
    async fn waiting_ends_when_the_command_has_left_the_clusters_memory() {
        let gone = vec![in_state("queued"), Err(Status::not_found("see it in the table command"))];
        let at = FakeNode { command_changes: gone, ..FakeNode::default() }.serve().await;
        let session = Session::open(&fake_node::login([at.clone()])).await.expect("it answers");
        let failure =
            wait_for(session, 7, &fake_node::login([at]), Out::new(Format::Json)).await.expect_err("it is gone");
        assert_eq!((failure.exit_code(), failure.to_string().as_str()), (1, "see it in the table command"));
    }

    #[test]
    fn a_command_is_shown_with_its_history() {
        let step = |at, state: &str, node, epoch| api::Transition {
            at,
            state: state.to_owned(),
            detail: String::new(),
            node,
            epoch,
        };
        let command = api::Command {
            id: 7,
            meter: "m1".to_owned(),
            action: "valve-close".to_owned(),
            deadline: 1_767_225_600_000,
            key: "k".to_owned(),
            asked_by: "li".to_owned(),
            state: "running".to_owned(),
            history: vec![step(1_767_225_000_000, "queued", 0, 0), step(1_767_225_001_000, "running", 2, 5)],
            ..Default::default()
        };
        let wanted = "command   7: valve-close on meter m1\nstate     running\ndeadline  2026-01-01 00:00:00 UTC\n\
                      asked by  li\nkey       k\n  2025-12-31 23:50:00  queued\n  2025-12-31 23:50:01  running  node 2, epoch 5";
        assert_eq!(command_text(&command), wanted);
    }
}
