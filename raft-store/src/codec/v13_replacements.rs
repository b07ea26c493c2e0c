//! What newer valve commands have replaced, as states have it since version 13. Frozen.

use super::layout::{List, layout_struct};
use plant_state::command;

layout_struct!(Replacements = command::Replacements { running: List<(u64, u64)>, counts: List<(u64, u32)> });
