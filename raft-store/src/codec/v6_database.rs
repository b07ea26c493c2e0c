//! What the cluster has written to its database, as states have it since version 6. Frozen: variants may be appended.

use bincode::{Decode, Encode};

use super::layout::{layout_enum, layout_struct};
use crate::state::database;

layout_struct!(Database = database::Database { checkpoint: u64 });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] DatabaseChange = database::DatabaseChange {
    Checkpoint(number: u64),
});
