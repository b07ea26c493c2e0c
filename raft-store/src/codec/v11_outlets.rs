//! Outlets, as states have them since version 11. Frozen: variants may be appended.

use bincode::{Decode, Encode};

use super::layout::{List, layout_enum, layout_struct};
use super::v9_radio::Password;
use plant_state::outlets;

layout_struct!(Outlets = outlets::Outlets { all: List<(String, Outlet)> });

layout_struct!(Outlet = outlets::Outlet { settings: OutletSettings, cursor: String });

layout_struct!(
    OutletSettings = outlets::OutletSettings {
        receiver: String,
        secrets: Option<OutletSecrets>,
        selector: Option<String>,
        authority_file: String,
        interval_s: u32,
        home_assistant: bool,
    }
);

layout_struct!(OutletSecrets = outlets::OutletSecrets { url: Password, secret: Option<Password> });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] OutletChange = outlets::OutletChange {
    Add(outlet: Outlet),
    Configure(settings: OutletSettings),
    Remove,
    Advance { from: String, to: String },
});
