//! Commands to meters: submit, list, cancel, watch.
//!
//! ```text
//!   submit --> one entry: a batch of one meter or many --> the cluster's queue --> ended --> the table command
//!   list, get <------------------------------------------- the state <----------------------- the database
//! ```
//!
//! A submitted command is in the cluster's queue when its caller is answered. One that has ended leaves the replicated state after
//! some minutes; from then on it comes from the database.

mod batches;
mod chosen;
mod heat_loss;
mod history;
mod messages;
mod orders;
mod reasons;
mod rules;
mod submissions;

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin as api;
use api_messages::admin::commands_server::Commands;
use base::clock::cluster_now;
use base::config;
use cluster::Applied;
use imbl::ordmap::DiffItem;
use imports::fields::idempotency_key;
use message_codes::Message;
use message_codes::coded;
pub use messages::APPROVAL;
use messages::{batch_message, command_message};
use metering_model::meter::{Action, CommandId, Dialect};
use plant_state::batch::NewBatch;
use plant_state::command::Command;
use plant_state::{Entry, Reply, State, UnixMillis};
use security::caller::Caller;
use tokio::sync::watch;
use tonic::{Request, Response, Status};

use super::Admin;
use super::client_stream::{ClientStream, StreamSender};
use super::errors::{node_stopping, not_found, unexpected_reply};
use super::names::find_meter;
use super::page::rows;

/// The longest name of a person.
const PERSON_CHARS_MAX: usize = 128;

impl Commands for Admin {
    type WatchStream = ClientStream<api::Command>;

    calls! {
        submit(api::SubmitCommandRequest) -> api::Command = submit_one;
        get_valve_rules(api::GetValveRulesRequest) -> api::ValveRules = valve_rules;
        set_valve_rules(api::SetValveRulesRequest) -> api::ValveRules = set_rules;
        get(api::GetCommandRequest) -> api::Command = get_command;
        list(api::ListCommandsRequest) -> api::ListCommandsReply = commands;
        cancel(api::CancelCommandRequest) -> api::Command = cancel_command;
        submit_batch(api::SubmitBatchRequest) -> api::SubmitBatchReply = submit_batch;
        get_batch(api::GetBatchRequest) -> api::Batch = get_batch;
        list_batches(api::ListBatchesRequest) -> api::ListBatchesReply = list_batches;
        list_submissions(api::ListSubmissionsRequest) -> api::ListSubmissionsReply = submissions;
        control_batch(api::ControlBatchRequest) -> api::Batch = control;
    }

    async fn watch(&self, request: Request<api::WatchCommandRequest>) -> Result<Response<Self::WatchStream>, Status> {
        let id = request.into_inner().id;
        let start = self.read().await?;
        let admin = self.clone();
        if id == 0 {
            return self.watch_stream(move |sender| admin.stream_all_commands(sender, start)).map(Response::new);
        }
        find(&start.state, id)?;
        self.watch_stream(move |sender| admin.stream_command(sender, start, id)).map(Response::new)
    }
}

/// Who asks, for the record. A program may name somebody for whom it acts; only a node is believed.
fn person(caller: &Caller, said: &str) -> Result<String, Status> {
    let said = said.trim();
    if said.chars().count() > PERSON_CHARS_MAX || said.chars().any(char::is_control) {
        return Err(coded!(error::RequesterWrong { most: PERSON_CHARS_MAX }).invalid_argument());
    }
    Ok(match caller.user() {
        Some(user) => user.name.clone(),
        None if said.is_empty() => caller.to_string(),
        None => said.to_owned(),
    })
}

/// Whether somebody may be without heat after it.
const fn closes_valve(action: &Action) -> bool {
    matches!(action, Action::ValveClose | Action::ValvePercent(0..100) | Action::Raw(_))
}

fn find(state: &State, id: u64) -> Result<api::Command, Status> {
    let command = state.commands.commands.get(&CommandId(id)).ok_or_else(|| no_command(state, id))?;
    Ok(command_message(state, command))
}

/// A command that is not in the cluster's memory either never existed, or ended long ago.
fn no_command(state: &State, id: u64) -> Status {
    if (1..=state.commands.next_command).contains(&id) {
        return coded!(error::CommandForgotten { command: id }).not_found();
    }
    not_found("command", &id.to_string())
}

fn parse_action(dialect: Dialect, text: &str) -> Result<Action, Status> {
    Action::parse(dialect, text).map_err(Message::invalid_argument)
}

/// Applies the default deadline, with `extra` to it, and its limit.
fn deadline_ms(asked: u64, extra: Duration, limits: &config::Commands) -> Result<u64, Status> {
    let millis = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
    let most = millis(limits.deadline_max);
    if asked > most {
        return Err(coded!(error::DeadlineTooLong { ms: asked, most }).invalid_argument());
    }
    Ok(if asked == 0 { millis(limits.deadline + extra).min(most) } else { asked })
}

fn random_key() -> Result<String, Status> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).map_err(|error| Status::internal(format!("no random numbers: {error}")))?;
    Ok(data_encoding::HEXLOWER.encode(&bytes))
}

fn key_or_random(key: String) -> Result<String, Status> {
    let key = idempotency_key(key).map_err(Message::invalid_argument)?;
    if key.is_empty() { random_key() } else { Ok(key) }
}

impl Admin {
    async fn submit_one(&self, request: api::SubmitCommandRequest) -> Result<api::Command, Status> {
        let asked_by = person(&self.caller, &request.asked_by)?;
        self.submit_command(request, asked_by).await
    }

    async fn get_command(&self, request: api::GetCommandRequest) -> Result<api::Command, Status> {
        self.find_command(request.id).await
    }

    async fn commands(&self, request: api::ListCommandsRequest) -> Result<api::ListCommandsReply, Status> {
        let limit = rows(request.limit, &self.config.admin)?;
        self.list_commands(&request, limit).await
    }

    async fn cancel_command(&self, request: api::CancelCommandRequest) -> Result<api::Command, Status> {
        let id = request.id;
        find(&self.read().await?.state, id)?;
        self.propose(Entry::CancelCommand { at: cluster_now(), command: CommandId(id) }).await?;
        find(&self.state(), id)
    }

    async fn submit_batch(&self, request: api::SubmitBatchRequest) -> Result<api::SubmitBatchReply, Status> {
        let asked_by = person(&self.caller, &request.asked_by)?;
        self.submit_selected(request, asked_by).await
    }

    async fn get_batch(&self, request: api::GetBatchRequest) -> Result<api::Batch, Status> {
        batches::find(&self.read().await?.state, request.id)
    }

    async fn list_batches(&self, request: api::ListBatchesRequest) -> Result<api::ListBatchesReply, Status> {
        let limit = request.limit;
        let limit = rows(limit, &self.config.admin)?;
        Ok(batches::list(&self.read().await?.state, limit))
    }

    async fn submit_command(&self, asked: api::SubmitCommandRequest, asked_by: String) -> Result<api::Command, Status> {
        let key = key_or_random(asked.key)?;
        // Usually this node knows the meter. Only if not, the others are asked: it may be new.
        let mut state = self.state();
        if find_meter(&state, &asked.meter).is_err() {
            state = self.read().await?.state;
        }
        let audit = |status: &Status| {
            self.audit_not_found(&coded!(act::CommandSubmitted { action: asked.action, meter: asked.meter }), status);
        };
        let meter = find_meter(&state, &asked.meter).inspect_err(audit)?;
        let action = parse_action(meter.address.dialect(), &asked.action)?;
        let at = crate::cluster_time::of_submission()?;
        let deadline = at.plus(deadline_ms(asked.deadline_ms, Duration::ZERO, &self.config.commands)?);
        let (meters, selector) = (vec![meter.id], String::new());
        let batch = NewBatch { meters, action, deadline, key, asked_by, selector, interval_ms: 0 };
        let id = self.queue(&state, at, batch).await?;
        match find(&self.state(), id.0) {
            Ok(command) => Ok(command),
            // A key outlasts its command's move to the database.
            Err(_) => self.find_command(id.0).await,
        }
    }

    /// Puts the commands of a batch into the queue; the first of them.
    async fn queue(&self, state: &State, at: UnixMillis, batch: NewBatch) -> Result<CommandId, Status> {
        self.check_queue_limit(state, &batch)?;
        let closing = self.closing(&batch.action, &batch.meters).await?;
        let entry = if closing.as_ref().is_some_and(|closing| closing.needs_second_person) {
            Entry::SubmitPausedBatch { at, batch }
        } else {
            Entry::SubmitBatch { at, batch }
        };
        if let Some(refusal) = closing.and_then(|closing| closing.missing_reason) {
            return Err(self.refused(&entry, refusal));
        }
        match self.propose(entry).await? {
            Reply::Queued(id) => Ok(id),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A request that is repeated with its key adds nothing to the queue.
    fn check_queue_limit(&self, state: &State, batch: &NewBatch) -> Result<(), Status> {
        let open: usize = state.commands.open.values().map(imbl::OrdSet::len).sum();
        let most = self.config.commands.open_max;
        if open + batch.meters.len() <= most || state.commands.keys.contains_key(&batch.key) {
            return Ok(());
        }
        let message = match batch.meters.len() {
            1 => coded!(error::QueueFull { open, most }),
            new => coded!(error::QueueTooShort { open, new, most }),
        };
        Err(message.resource_exhausted())
    }

    /// Sends every change of one command until it has ended.
    async fn stream_command(
        self,
        sender: Arc<StreamSender<api::Command>>,
        start: Applied,
        id: u64,
    ) -> Result<(), Status> {
        let mut applied = self.cluster.applied();
        let mut last = None;
        let mut now = start.clone();
        loop {
            let command = now.state.commands.commands.get(&CommandId(id)).cloned();
            let command = command.ok_or_else(|| no_command(&now.state, id))?;
            let is_open = command.is_open();
            if last.as_ref() != Some(&command) {
                let sent = sender.send(command_message(&now.state, &command)).await;
                last = Some(command);
                if sent.is_err() {
                    return Ok(());
                }
            }
            if !is_open {
                return Ok(());
            }
            now = self.visible(next_state(&mut applied, start.index).await?);
        }
    }

    /// Sends every change of every command, without end.
    async fn stream_all_commands(self, sender: Arc<StreamSender<api::Command>>, start: Applied) -> Result<(), Status> {
        let mut applied = self.cluster.applied();
        let index = start.index;
        let mut before = start.state.commands.commands.clone();
        loop {
            let now = self.visible(next_state(&mut applied, index).await?);
            for command in changed_commands(&before, &now.state.commands.commands) {
                if sender.send(command_message(&now.state, command)).await.is_err() {
                    return Ok(());
                }
            }
            before = now.state.commands.commands.clone();
        }
    }
}

/// The next state that is not older than `index`.
async fn next_state(applied: &mut watch::Receiver<Applied>, index: u64) -> Result<Applied, Status> {
    loop {
        applied.changed().await.map_err(|_| node_stopping())?;
        let now = applied.borrow_and_update().clone();
        if now.index >= index {
            return Ok(now);
        }
    }
}

type CommandsById = imbl::OrdMap<CommandId, Command>;

/// The commands that are new or changed.
fn changed_commands<'a>(before: &'a CommandsById, after: &'a CommandsById) -> impl Iterator<Item = &'a Command> {
    before.diff(after).filter_map(|item| match item {
        DiffItem::Add(_, command) | DiffItem::Update { new: (_, command), .. } => Some(command),
        DiffItem::Remove(..) => None,
    })
}

#[cfg(test)]
mod tests {
    use metering_model::meter::NodeId;
    use plant_state::access::Role;
    use security::caller::{KnownUser, Who};
    use status::testing;

    use super::*;

    #[test]
    fn a_command_without_a_deadline_gets_the_configured_one_and_none_is_beyond_the_limit() {
        let limits = config::Commands::default();
        let deadline = |asked, extra| deadline_ms(asked, Duration::from_secs(extra), &limits);
        assert_eq!(deadline(0, 0).expect("the default"), 900_000);
        assert_eq!(deadline(0, 60).expect("longer for many"), 960_000);
        assert_eq!(deadline(5, 60).expect("as asked"), 5);
        assert!(deadline(604_800_001, 0).expect_err("too long").message().contains("commands.deadline_max"));
    }

    #[test]
    fn an_unknown_action_is_refused_by_name() {
        let unknown = parse_action(Dialect::Mbus, "explode").expect_err("no such action");
        assert!(unknown.message().contains("explode") && unknown.message().contains("valve-close"));
    }

    #[test]
    fn random_keys_differ_and_are_valid() {
        let (one, two) = (random_key().expect("dice"), random_key().expect("dice"));
        assert_ne!(one, two);
        assert!(idempotency_key(one).is_ok());
    }

    #[test]
    fn a_user_asks_in_his_own_name_and_a_node_in_that_of_somebody() {
        let user = KnownUser { name: "li".to_owned(), role: Role::Operator, area: None, token: 1 };
        let caller = Caller { who: Who::User(user.into()), ..Caller::default() };
        assert_eq!(person(&caller, "wang").expect("a name"), "li");
        let caller = Caller { who: Who::Node(NodeId(2)), ..Caller::default() };
        assert_eq!(person(&caller, " wang ").expect("a name"), "wang");
        assert_eq!(person(&caller, "").expect("no name"), "node 2");
        assert!(person(&caller, "a\nb").is_err() && person(&caller, &"x".repeat(129)).is_err());
    }

    #[test]
    fn a_watcher_of_all_commands_sees_new_and_changed_ones_but_no_removed_ones() {
        let before = testing::cluster_of_three();
        let mut after = before.clone();
        let at = UnixMillis(9_000);
        let cancel = Entry::CancelCommand { at, command: CommandId(2) };
        testing::applied(&mut after, vec![cancel, Entry::ForgetCommands { at, commands: vec![CommandId(1)] }]);
        let seen: Vec<_> =
            changed_commands(&before.commands.commands, &after.commands.commands).map(|c| c.id.0).collect();
        assert_eq!(seen, [2]);
        assert!(find(&after, 1).expect_err("removed").message().contains("hearth command show 1"));
    }

    #[test]
    fn a_command_that_left_the_clusters_memory_differs_from_one_that_never_existed() {
        let state = testing::cluster_of_three();
        assert!(no_command(&state, 1).message().contains("is not in the cluster's memory"));
        assert_eq!(no_command(&state, 99).message(), "command 99 does not exist");
        assert_eq!(no_command(&state, 0).message(), "command 0 does not exist");
    }
}
