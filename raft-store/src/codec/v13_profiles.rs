//! Meter profiles, as states have them since version 13. Frozen.

use bincode::{Decode, Encode};

use super::layout::{List, layout_enum, layout_struct};
use plant_state::profiles;

layout_struct!(Version = profiles::Version { number: u32, at: u64, by: String, text: String });

layout_struct!(Profile = profiles::Profile {
    versions: List<Version>,
    last_number: u32,
    in_force: Option<u32>,
    is_chosen: bool,
    exceptions: List<(u64, Option<u32>)>,
});

layout_struct!(Profiles = profiles::Profiles { all: List<(String, Profile)>, is_taken_over: bool, awaited: List<u64> });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] ProfileChange = profiles::ProfileChange {
    Offer { node: u64, texts: List<(String, String)> },
    Add { name: String, text: String, by: String },
    Remove { name: String, has_builtin: bool },
});
