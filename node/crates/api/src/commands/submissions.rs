//! What was submitted, one row for each batch or single command: from the replicated state, and the older ones from the database.

use std::collections::{BTreeMap, HashMap};

use api_messages::admin as api;
use metering_model::meter::CommandId;
use plant_state::State;
use reading_store::{Columns, CommandCount, CommandQuery, DatabaseError};
use tonic::Status;

use super::history::{check_state, urgency};
use super::messages::{APPROVAL, batch_message, command_message, stored_message};
use super::reasons::Reasons;
use crate::Admin;
use crate::page::rows;
use crate::sorting::{self, Compare};

const COLUMNS: &Columns<Compare<(), api::Batch>> = &[
    ("at", |(), one, other| (one.asked_at, one.id).cmp(&(other.asked_at, other.id))),
    ("action", |(), one, other| one.action.cmp(&other.action)),
    ("meters", |(), one, other| one.meters.cmp(&other.meters)),
    ("result", |(), one, other| worst(one).cmp(&worst(other))),
    ("by", |(), one, other| one.asked_by.cmp(&other.asked_by)),
];

fn worst(batch: &api::Batch) -> Option<usize> {
    batch.states.keys().map(|state| urgency(state)).max()
}

fn is_open(batch: &api::Batch) -> bool {
    batch.states.contains_key("queued") || batch.states.contains_key("running")
}

/// By their first commands. Each has the id of one of its commands: a user with an area may not see the first.
fn of_counts(counts: Vec<CommandCount>) -> BTreeMap<u64, (api::Batch, u64)> {
    let mut all = BTreeMap::new();
    for CommandCount { first, state, count, example, action, asked_by, requested_at } in counts {
        let new = api::Batch { id: first, action, asked_by, asked_at: requested_at, ..Default::default() };
        let (batch, _) = all.entry(first).or_insert((new, example));
        batch.meters += count;
        batch.states.insert(state, count);
    }
    all
}

impl Admin {
    pub(super) async fn submissions(
        &self,
        request: api::ListSubmissionsRequest,
    ) -> Result<api::ListSubmissionsReply, Status> {
        check_state(&request.state)?;
        let limit = rows(request.limit, &self.config.admin)? as usize;
        let order = sorting::order(if request.sort.is_empty() { "-at" } else { &request.sort }, COLUMNS)?;
        let state = self.read().await?.state;
        let mut reply = api::ListSubmissionsReply::default();
        let counts = self.stored_counts(&state, &request).await;
        let mut all =
            of_counts(counts.inspect_err(|error| reply.history_error = error.to_string()).unwrap_or_default());
        for (first, batch) in state.commands.batches.iter().filter(|(first, _)| [0, first.0].contains(&request.id)) {
            let batch = batch_message(&state, *first, batch);
            let is_wanted = !request.awaiting_approval || batch.hold == APPROVAL;
            if is_wanted && (batch.asked_at >= request.from || is_open(&batch)) {
                all.insert(first.0, (batch, first.0));
            }
        }
        let newest = all.values().rev().map(|(batch, _)| batch);
        let lists_running = request.id == 0 && !request.awaiting_approval;
        let (running, mut others): (Vec<_>, Vec<_>) =
            newest.partition(|batch| lists_running && batch.meters > 1 && is_open(batch));
        others.retain(|batch| request.state.is_empty() || batch.states.contains_key(&request.state));
        reply.total = others.len() as u32;
        let (page, _) = sorting::page(&(), others, order, (request.offset, limit));
        let only_command = |batch: &api::Batch| Some(all.get(&batch.id).filter(|_| batch.meters == 1)?.1);
        let singles = self.commands_with(&state, page.iter().copied().filter_map(only_command).collect()).await;
        let singles = singles.inspect_err(|error| reply.history_error = error.to_string()).unwrap_or_default();
        let awaiting = page.iter().chain(&running).filter(|batch| batch.hold == APPROVAL);
        let asked_at = Vec::from_iter(awaiting.map(|batch| batch.asked_at));
        let reasons = self.reasons(&state, &asked_at).await;
        let reasons = reasons.inspect_err(|error| reply.history_error = error.to_string());
        let reasons = reasons.unwrap_or_else(|_| Reasons::of(&state, Vec::new()));
        let shown = |batch: &api::Batch| {
            let command = only_command(batch).and_then(|id| singles.get(&id)).cloned().unwrap_or_default();
            let reason = if batch.hold == APPROVAL { reasons.of_batch(batch.id) } else { String::new() };
            api::Submission { batch: Some(batch.clone()), meter: command.meter, detail: command.detail, reason }
        };
        (reply.submissions, reply.running) =
            (page.into_iter().map(shown).collect(), running.into_iter().map(shown).collect());
        Ok(reply)
    }

    async fn stored_counts(
        &self,
        state: &State,
        request: &api::ListSubmissionsRequest,
    ) -> Result<Vec<CommandCount>, DatabaseError> {
        if !self.has_database()
            || request.awaiting_approval
            || state.commands.batches.contains_key(&CommandId(request.id))
        {
            return Ok(Vec::new());
        }
        let meters = self.area().map(|_| state.registry.meters.keys().map(|meter| meter.0).collect());
        let query = CommandQuery { meters, from: Some(request.from), ..CommandQuery::default() };
        if request.id == 0 {
            return self.reader.command_counts(&query).await;
        }
        let mut counts = self.reader.command_counts(&CommandQuery { batch: Some(request.id), ..query.clone() }).await?;
        let alone = CommandQuery { ids: Some(vec![request.id]), batch: Some(0), ..query };
        counts.extend(self.reader.command_counts(&alone).await?);
        Ok(counts)
    }

    /// The caller may see these.
    async fn commands_with(
        &self,
        state: &State,
        mut ids: Vec<u64>,
    ) -> Result<HashMap<u64, api::Command>, DatabaseError> {
        let known = |id: &u64| Some((*id, command_message(state, state.commands.commands.get(&CommandId(*id))?)));
        let mut found: HashMap<_, _> = ids.iter().filter_map(known).collect();
        ids.retain(|id| !found.contains_key(id));
        if self.has_database() && !ids.is_empty() {
            let query = CommandQuery { limit: ids.len() as u32, ids: Some(ids), ..CommandQuery::default() };
            let stored = self.reader.commands(&query).await?;
            found.extend(stored.into_iter().map(|stored| (stored.command.id, stored_message(stored))));
        }
        Ok(found)
    }
}
