//! What spools have lost, as states have it since version 12. Frozen.

use super::layout::{List, layout_struct};
use plant_state::spools;

layout_struct!(Spools = spools::Spools { tallies: List<(u64, SpoolTally)>, losses: List<(u64, SpoolLoss)> });

layout_struct!(SpoolTally = spools::SpoolTally { mark: u64, spool: u64, lost: u64, estimates: u64 });

layout_struct!(SpoolLoss = spools::SpoolLoss { name: String, records: u64, is_estimate: bool });
