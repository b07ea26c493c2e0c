//! The control plane: the admin API, the leader's duties, status and alarms.

pub mod admin;
mod analysis;
pub mod backup;
mod bills;
pub mod change_marks;
pub mod journal;
pub mod leader;
pub mod leader_status;
pub mod notify;
pub mod redecode;
pub mod status;
pub mod valve_rules;
