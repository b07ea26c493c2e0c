//! The open commands of one line: those that were asked for one by one, and those of batches of many.
//!
//! They follow the replicated state by what has changed there. So a line with thousands of open commands costs no more than one with
//! a few.

use std::collections::{BTreeMap, BTreeSet};

use imbl::OrdSet;
use imbl::ordset::DiffItem;
use metering_model::meter::{CommandId, LineId, MeterId};
use plant_state::command::Commands;

#[derive(Debug, Default)]
pub(super) struct OpenCommands {
    /// The open commands when the state was last looked at.
    seen: OrdSet<CommandId>,
    /// By meter: one that does not answer must not hold up the others, however many commands wait for it.
    pub(super) single: BTreeMap<MeterId, BTreeSet<CommandId>>,
    pub(super) of_batches: BTreeSet<CommandId>,
}

impl OpenCommands {
    pub(super) fn follow(&mut self, commands: &Commands, line: LineId) {
        let Self { seen, single, of_batches } = self;
        let now = commands.open.get(&line).cloned().unwrap_or_default();
        for change in seen.diff(&now) {
            match change {
                DiffItem::Add(id) if is_one_of_many(commands, *id) => of_batches.insert(*id),
                DiffItem::Add(id) => {
                    let meter = commands.commands.get(id).map_or(MeterId(0), |command| command.request.meter);
                    single.entry(meter).or_default().insert(*id)
                }
                DiffItem::Remove(id) => of_batches.remove(id) || single.values_mut().any(|waiting| waiting.remove(id)),
            };
        }
        single.retain(|_, waiting| !waiting.is_empty());
        *seen = now;
    }

    pub(super) fn contains(&self, id: CommandId) -> bool {
        self.seen.contains(&id)
    }
}

fn is_one_of_many(commands: &Commands, id: CommandId) -> bool {
    commands.batch_of(id).is_some_and(|(_, batch)| batch.count > 1)
}
