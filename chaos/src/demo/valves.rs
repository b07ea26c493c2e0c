//! Moves the valves of simulated meters by way of the cluster, and sees them moved.
//!
//! ```text
//!   submit --> the cluster says `verified` --> the meter's own ledger says that the valve arrived
//! ```

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};
use metering_model::meter::Action;
use tokio::time::{sleep, timeout};

use super::client::Client;
use super::events::EventLog;
use crate::field::Field;
use crate::field::config::Config;
use crate::ledger::{Event, ValveIs};

/// From the command to the valve's arrival.
const LIMIT: Duration = Duration::from_secs(120);
/// From look to look.
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// All valves of the field; clones share what is known of them.
#[derive(Debug, Clone)]
pub(super) struct Valves {
    client: Client,
    events: EventLog,
    /// The meters that have an open valve at the beginning.
    meters: Arc<Vec<String>>,
    /// What each valve did last, as its meter wrote it down.
    states: Arc<Mutex<HashMap<String, ValveIs>>>,
}

impl Valves {
    /// Follows the ledger of `field` from now on.
    pub(super) fn watch(field: &Field, config: &Config, client: Client, events: EventLog) -> Self {
        let valves = Self { client, events, meters: Arc::new(meters_with_valve(config)), states: Arc::default() };
        let (mut entries, states) = (field.follow(), valves.states.clone());
        // Ends with the field, which closes its ledger.
        tokio::spawn(async move {
            while let Some(entry) = entries.recv().await {
                if let Event::Valve { meter, state, .. } = entry {
                    states.lock().unwrap_or_else(PoisonError::into_inner).insert(meter, state);
                }
            }
        });
        valves
    }

    pub(super) fn meters(&self) -> &[String] {
        &self.meters
    }

    /// Has the valve of a meter moved, and waits until the meter itself has done it.
    pub(super) async fn operate(&self, meter: &str, action: Action) -> Result<()> {
        let command = format!("hearth command submit {meter} {} --wait", action.name());
        self.events.add_with_command(&format!("{} for {meter} sent", action.name()), &command);
        let sent = Instant::now();
        let moved = timeout(LIMIT, self.moved(meter, &action)).await;
        moved.with_context(|| format!("{} for {meter} was not verified within {LIMIT:?}", action.name()))??;
        let took = sent.elapsed().as_secs_f64();
        self.events.add(format!(
            "{} for {meter} verified, and the meter's own ledger agrees, after {took:.1} s",
            action.name()
        ));
        Ok(())
    }

    async fn moved(&self, meter: &str, action: &Action) -> Result<()> {
        let mut command = self.client.submit(meter, action).await?;
        while matches!(command.state.as_str(), "queued" | "running") {
            sleep(LOOK_EVERY).await;
            // While a new leader is chosen nobody can say.
            if let Ok(newer) = self.client.command(command.id).await {
                command = newer;
            }
        }
        if command.state != "verified" {
            bail!("{} for {meter} ended as {}: {}", action.name(), command.state, command.detail);
        }
        while !self.has_arrived(meter, action) {
            sleep(LOOK_EVERY).await;
        }
        Ok(())
    }

    fn has_arrived(&self, meter: &str, action: &Action) -> bool {
        let wanted = match action {
            Action::ValveOpen => ValveIs::Open,
            Action::ValveClose => ValveIs::Closed,
            _ => return true,
        };
        self.states.lock().unwrap_or_else(PoisonError::into_inner).get(meter) == Some(&wanted)
    }
}

/// Those of CJ/T 188 come first: there a valve is part of the standard, elsewhere of a profile.
fn meters_with_valve(config: &Config) -> Vec<String> {
    let meters = config.lines.iter().flat_map(|line| &line.named).filter(|meter| meter.valve && !meter.is_closed());
    let mut meters: Vec<_> = meters.map(|meter| (meter.dialect != "cjt188", meter.name.clone())).collect();
    meters.sort_by_key(|(is_later, _)| *is_later);
    meters.into_iter().map(|(_, meter)| meter).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::demo::client::NodeProcesses;

    #[test]
    fn a_valve_has_arrived_only_where_its_own_meter_wrote_that_down_last() {
        let (client, events) = (Client::new(NodeProcesses::default(), "".into()), EventLog::new());
        let valves = Valves { client, events, meters: Arc::default(), states: Arc::default() };
        for (state, is_closed) in [(ValveIs::Moving, false), (ValveIs::Closed, true)] {
            valves.states.lock().expect("a lock").insert("m1".to_owned(), state);
            assert_eq!(valves.has_arrived("m1", &Action::ValveClose), is_closed);
        }
        assert!(!valves.has_arrived("m1", &Action::ValveOpen) && !valves.has_arrived("m2", &Action::ValveClose));
    }
}
