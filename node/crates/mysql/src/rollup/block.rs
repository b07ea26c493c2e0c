//! Ranges of meter ids whose slots are counted together.

/// Meter ids in a block. A late record has one block counted again.
pub const BLOCK: u64 = 10_000;

/// A condition for the id of a meter.
pub fn is_in_block(block: u64) -> String {
    format!("BETWEEN {} AND {}", block * BLOCK, (block + 1) * BLOCK - 1)
}
