//! What states have since version 13.

use bincode::{Decode, Encode};

use super::CodecError;
use super::layout::HasLayout;
use super::v13_profiles::Profiles;
use super::v13_recovery_key::RecoveryKey;
use super::v13_replacements::Replacements;
use super::v13_settings::Settings;
use plant_state::State;

/// The parts that version 13 appends, in the order of their bytes.
#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct Version13 {
    replacements: Replacements,
    is_zone_named: bool,
    recovery_key: Option<RecoveryKey>,
    profiles: Profiles,
    settings: Settings,
}

impl Version13 {
    /// Takes these parts from `state`.
    pub(super) fn of(state: &State) -> Self {
        Self {
            replacements: state.commands.replacements.to_layout(),
            is_zone_named: state.is_zone_named,
            recovery_key: state.recovery_key.to_layout(),
            profiles: state.profiles.to_layout(),
            settings: state.settings.to_layout(),
        }
    }

    /// Puts these parts into `state`, which has those of all earlier versions.
    pub(super) fn complete(self, state: &mut State) -> Result<(), CodecError> {
        state.commands.replacements = HasLayout::from_layout(self.replacements)?;
        state.is_zone_named = self.is_zone_named;
        state.recovery_key = HasLayout::from_layout(self.recovery_key)?;
        state.profiles = HasLayout::from_layout(self.profiles)?;
        state.settings = HasLayout::from_layout(self.settings)?;
        Ok(())
    }
}
