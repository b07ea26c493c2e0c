//! The rules for closing valves, as states have them since version 8. Frozen.

use super::layout::{List, layout_struct};
use plant_state::valve_rules;

layout_struct!(ValveRules = valve_rules::ValveRules { cluster: Demands, nodes: List<(u64, Demands)> });

layout_struct!(Demands = valve_rules::Demands { reason: bool, second_person: bool });
