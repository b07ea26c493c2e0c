//! The commands that have changed meters, each with the reason that was given for it. Only the audit log has the reasons.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};

use analysis::now::home::Order;
use protocol::api::admin as api;
use protocol::coded;
use protocol::meter::Action;
use raft_store::state::State;
use reading_store::CommandQuery;
use tonic::Status;

use super::messages::{command_message, stored_message};
use crate::Admin;
use crate::errors::database_error;

const ORDERS_MAX: usize = 200;
/// A command's entry in the audit log is dated within so many ms of it.
const ENTRY_WITHIN_MS: u64 = 60_000;

impl Admin {
    /// Returns the last commands to `meters` other than reads, the newest first.
    pub(crate) async fn orders(&self, state: &State, meters: &[u64]) -> Result<Vec<Order>, Status> {
        let query = CommandQuery {
            meters: Some(meters.to_vec()),
            is_change: true,
            limit: ORDERS_MAX as u32,
            ..CommandQuery::default()
        };
        let stored = self.reader.commands(&query).await.map_err(database_error)?;
        let recent = state.commands.commands.values();
        let recent = recent.filter(|it| it.request.action != Action::ReadNow && meters.contains(&it.request.meter.0));
        let stored = stored.into_iter().map(|it| (it.command.meter, stored_message(it)));
        let all = stored.chain(recent.map(|it| (it.request.meter.0, command_message(state, it))));
        let by_id = BTreeMap::from_iter(all.map(|(meter, command)| (Reverse(command.id), (meter, command))));
        let commands = Vec::from_iter(by_id.into_values().take(ORDERS_MAX));
        let reasons = self.reasons(state, commands.iter().map(|(_, command)| command)).await?;
        let with_reason = |(meter, command): (u64, api::Command)| {
            let first = if command.batch == 0 { command.id } else { command.batch };
            let reason = reasons.get(&coded!(result::CommandQueued { command: first }).text).cloned();
            Order { meter, command, reason: reason.unwrap_or_default() }
        };
        Ok(commands.into_iter().map(with_reason).collect())
    }

    /// Returns the reasons of what was done about when `commands` were given, by the text of its result.
    async fn reasons(
        &self,
        state: &State,
        commands: impl Iterator<Item = &api::Command>,
    ) -> Result<HashMap<String, String>, Status> {
        let around = |at: u64| at.saturating_sub(ENTRY_WITHIN_MS)..at + ENTRY_WITHIN_MS;
        let spans = Vec::from_iter(commands.map(|command| around(command.requested_at)));
        let stored = self.reader.reasons_during(&spans).await.map_err(database_error)?;
        let recent = state.record.acts.values().filter(|it| it.is_done && !it.act.reason.is_empty());
        let recent = recent.map(|it| (it.result.text.clone(), it.act.reason.clone()));
        // A request that was repeated with its key has two entries. The first counts.
        Ok(stored.into_iter().chain(recent).rev().collect())
    }
}
