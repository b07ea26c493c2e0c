//! The control plane: the leader starts its tasks and decides about lines and nodes, and every node keeps backups and its journal.

pub mod backup;
pub mod journal;
pub mod leader;
pub mod valve_rules;
