//! What states have since version 13.

use bincode::{Decode, Encode};

use super::CodecError;
use crate::state::State;

/// The parts that version 13 appends, in the order of their bytes.
#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct Version13 {}

impl Version13 {
    /// Takes these parts from `state`.
    pub(super) fn of(_state: &State) -> Self {
        Self {}
    }

    /// Puts these parts into `state`, which has those of all earlier versions.
    pub(super) fn complete(self, _state: &mut State) -> Result<(), CodecError> {
        Ok(())
    }
}
