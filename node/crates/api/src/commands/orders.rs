//! The commands that have changed meters, each with the reason that was given for it.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use analysis::now::home::Order;
use api_messages::admin as api;
use metering_model::meter::Action;
use plant_state::State;
use reading_store::CommandQuery;
use tonic::Status;

use super::messages::{command_message, stored_message};
use crate::Admin;
use crate::errors::database_error;

const ORDERS_MAX: usize = 200;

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
        let asked_at = Vec::from_iter(commands.iter().map(|(_, command)| command.requested_at));
        let reasons = self.reasons(state, &asked_at).await.map_err(database_error)?;
        let with_reason = |(meter, command): (u64, api::Command)| {
            let first = if command.batch == 0 { command.id } else { command.batch };
            Order { meter, command, reason: reasons.of_batch(first) }
        };
        Ok(commands.into_iter().map(with_reason).collect())
    }
}
