//! The settings of the cluster, as states have them since version 13. Frozen.

use std::sync::Arc;

use super::CodecError;
use super::layout::{HasLayout, List, layout_struct};
use plant_state::settings;

/// In the order of the keys.
type Texts = List<(String, String)>;

layout_struct!(Settings = settings::Settings { revision: u64, values: Texts, conflicts: Texts, awaited: List<u64> });

layout_struct!(SettingsChange = settings::SettingsChange {
    revision: u64,
    values: Texts,
    conflicts: Texts,
    offered_by: Option<u64>,
});

impl HasLayout for settings::Values {
    type Layout = Texts;

    fn to_layout(&self) -> Texts {
        self.0.as_ref().to_layout()
    }

    fn from_layout(layout: Texts) -> Result<Self, CodecError> {
        Ok(Self(Arc::new(HasLayout::from_layout(layout)?)))
    }
}
