//! What radio meters truly sent, and what became of it on the way to hearth. Times are Unix ms.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::ledger::Values;

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Record {
    /// In the order in which they were sent. A telegram's number is its place here.
    pub telegrams: Vec<Telegram>,
    pub deliveries: Vec<Delivery>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Telegram {
    pub meter: String,
    pub at: i64,
    pub values: Values,
    /// What belongs into the column `extra`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub extra: BTreeMap<String, Value>,
}

/// A body that was posted until it was answered, or a message that a broker queued for hearth.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    pub gateway: String,
    /// The numbers of those that hearth has to store.
    pub telegrams: Vec<usize>,
    /// It can have reached hearth only between these two.
    pub began: i64,
    pub ended: i64,
    /// The node that acknowledged it; empty if it is not known which one did.
    pub acknowledged_by: Option<String>,
}

impl Record {
    /// The telegrams of one of its deliveries.
    pub fn contents<'a>(&'a self, delivery: &'a Delivery) -> impl Iterator<Item = &'a Telegram> {
        delivery.telegrams.iter().filter_map(|number| self.telegrams.get(*number))
    }
}
