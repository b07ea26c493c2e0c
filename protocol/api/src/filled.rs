//! Messages with all their inner messages, which show every field that such a message can have.

use super::admin;

pub trait Filled {
    /// The default value, but with each inner message present.
    fn filled() -> Self;
}

/// Has no fields of its own.
impl Filled for serde_json::Value {
    fn filled() -> Self {
        Self::Null
    }
}

#[allow(unused_mut)]
mod generated {
    use super::{Filled, admin};

    include!(concat!(env!("OUT_DIR"), "/filled.rs"));
}
