//! The settings of the cluster (docs/operate/settings.md).
//!
//! ```text
//!   feature level 9 --> each member merges its file into the settings --> all have: the settings count, and the files no longer do
//! ```
//!
//! A setting is only text here. Its proposer has checked the settings as a whole, and an entry replaces them as a whole.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use metering_model::meter::NodeId;

use super::level::FeatureLevel;
use super::{Refused, Reply, State};

/// The settings of the cluster, and how far it has taken them over from the nodes' files.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Settings {
    /// Counts the changes; 0 until a node has offered its file.
    pub revision: u64,
    /// The settings that are set.
    pub values: Values,
    /// The keys in which the nodes' files differed, each with what they had, until a person has decided.
    pub conflicts: BTreeMap<String, String>,
    /// The members at the rise to feature level 9 that have not offered their files yet.
    pub awaited: Vec<NodeId>,
}

/// By key, the TOML of each value. A key that names a file has that file's text, so the debug form shows only keys.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Values(pub Arc<BTreeMap<String, String>>);

impl fmt::Debug for Values {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.0.keys()).finish()
    }
}

/// New settings in place of those of one revision.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SettingsChange {
    /// The revision that they were worked out from. They are refused if it is no longer the present one.
    pub revision: u64,
    /// All settings that are set from now on.
    pub values: Values,
    /// The conflicts that are open from now on.
    pub conflicts: BTreeMap<String, String>,
    /// The node whose file was merged in; `None` for a person's change.
    pub offered_by: Option<NodeId>,
}

impl State {
    /// Returns the members whose files the cluster has yet to take over.
    pub fn awaited_settings(&self) -> impl Iterator<Item = NodeId> {
        let is_awaited = |node: &NodeId| self.settings.revision == 0 || self.settings.awaited.contains(node);
        self.membership.members.keys().copied().filter(is_awaited)
    }

    /// Whether `node` has to offer its file now.
    pub fn wants_settings_of(&self, node: NodeId) -> bool {
        self.level >= FeatureLevel::V9 && self.awaited_settings().any(|awaited| awaited == node)
    }

    /// Returns the cluster's settings once they count. Until then each node follows its own file.
    pub fn settings_in_force(&self) -> Option<&Settings> {
        let is_complete = !self.settings.awaited.iter().any(|node| self.membership.members.contains_key(node));
        (self.settings.revision > 0 && is_complete).then_some(&self.settings)
    }

    pub(super) fn change_settings(&mut self, change: &SettingsChange) -> Result<Reply, Refused> {
        let settings = &mut self.settings;
        if change.revision != settings.revision {
            return Err(Refused::Stale("what was read of the settings".to_owned()));
        }
        settings.revision += 1;
        settings.values = change.values.clone();
        settings.conflicts = change.conflicts.clone();
        settings.awaited.retain(|node| Some(*node) != change.offered_by);
        self.follow_valve_settings(change.offered_by.is_some());
        Ok(Reply::Done)
    }
}
