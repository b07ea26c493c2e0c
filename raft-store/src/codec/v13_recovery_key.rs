//! The recovery key, as states have it since version 13. Frozen.

use bincode::{Decode, Encode};

use super::layout::{layout_enum, layout_struct};
use plant_state::recovery_key;

layout_struct!(RecoveryKey = recovery_key::RecoveryKey { key: String, is_confirmed: bool });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] RecoveryKeyChange = recovery_key::RecoveryKeyChange {
    Create(key: String),
    Confirm,
});
