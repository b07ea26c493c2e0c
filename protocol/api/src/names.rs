//! What requests name, as `proto/names.toml` declares it.

use std::collections::HashMap;

use super::admin;

/// Something that a request names, and that is checked against the caller's area before the call runs. It may be empty, or 0.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Name {
    Meter(String),
    MeterId(u64),
    Line(String),
    Account(String),
    Run(u64),
    /// The number of a run, or a month.
    Mailing(String),
    Issuer(String),
    Tariff(String),
    /// By its labels.
    Place(HashMap<String, String>),
}

/// A field of a request that names something which belongs to an area.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NamingField {
    /// `/package.Service/Method`
    pub call: &'static str,
    /// From the request, such as `span.meter`.
    pub path: &'static str,
    /// Its key in `proto/names.toml`.
    pub kind: &'static str,
    /// Otherwise the call checks it.
    pub is_checked_before: bool,
}

include!(concat!(env!("OUT_DIR"), "/names.rs"));

/// Those of all calls that a user with an area may make.
pub const fn naming_fields() -> &'static [NamingField] {
    NAMING_FIELDS
}

/// Whether a request of `call` can have a [`Name`].
pub fn has_names(call: &str) -> bool {
    NAMING_FIELDS.iter().any(|field| field.is_checked_before && field.call == call)
}

/// Those in `message`, a request of `call`.
pub fn names_in(call: &str, message: &[u8]) -> Result<Vec<Name>, prost::DecodeError> {
    let mut names = Vec::new();
    collect(call, message, &mut names)?;
    Ok(names)
}
