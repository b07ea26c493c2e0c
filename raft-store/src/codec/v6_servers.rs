//! The servers of the fleet, as states have them since version 6. Frozen: variants may be appended.

use bincode::{Decode, Encode};

use super::layout::{List, layout_enum, layout_struct};
use plant_state::servers;

layout_struct!(Servers = servers::Servers { ids: List<(String, String)> });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] ServerChange = servers::ServerChange {
    Record { machine: String, id: String },
    Forget { machine: String, id: String },
});
