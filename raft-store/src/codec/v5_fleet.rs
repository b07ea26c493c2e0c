//! The machines of the cloud, as states have them since version 5. Frozen: variants may be appended, nothing else changes.

use bincode::{Decode, Encode};

use super::layout::{List, layout_enum, layout_struct};
use plant_state::fleet;

layout_struct!(Fleet = fleet::Fleet {
    rules: Option<FleetRules>,
    machines: List<(String, Machine)>,
    last_number: u64,
    changed_at: u64,
});

layout_struct!(FleetRules = fleet::FleetRules { min: u32, max: u32, target_percent: u32, lines_at_once: u32 });

layout_struct!(Machine = fleet::Machine {
    wanted_by: String,
    wanted_at: u64,
    retiring_since: Option<u64>,
    failures: u32,
    fault: Option<MachineFault>,
});

layout_struct!(MachineFault = fleet::MachineFault { code: String, detail: String, since: u64 });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] FleetChange = fleet::FleetChange {
    SetRules(rules: Option<FleetRules>),
    Launch { name: String, number: u64, by: String },
    Retire { name: String, by: String },
    Report { name: String, failures: u32, fault: Option<(String, String)> },
    Forget(name: String),
});
