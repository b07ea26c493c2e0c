//! The feature level and the progress of a recovery, as states have them since version 6. Frozen: variants may be appended.

use bincode::{Decode, Encode};

use super::CodecError;
use super::layout::{HasLayout, List, layout_enum, layout_struct};
use plant_state::level::FeatureLevel;
use plant_state::recovery;

impl HasLayout for FeatureLevel {
    type Layout = u32;

    fn to_layout(&self) -> u32 {
        self.0
    }

    fn from_layout(layout: u32) -> Result<Self, CodecError> {
        Ok(Self(layout))
    }
}

layout_struct!(Recovery = recovery::Recovery { generation: u64, was_verified: bool, unverified: Option<Unverified> });

layout_struct!(Unverified = recovery::Unverified { from_index: u64, last_command: u64, is_restored: bool });

layout_struct!(
    LastIds =
        recovery::LastIds { node: u64, line: u64, meter: u64, command: u64, act: u64, alarm: u64, alarm_event: u64 }
);

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] RecoveryChange = recovery::RecoveryChange {
    ColdStart,
    RestartDuties(meters: List<u64>),
    Advance { ids: LastIds, renumber_acts_from: u64 },
    Verified { generation: u64 },
    RewindDuties,
});
