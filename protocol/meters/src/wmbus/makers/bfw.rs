//! The allocator BFW 240, whose header announces records that are none.
//!
//! ```text
//!   2F 2F | ?(2) | due units(2) | units(2) | ?(2) | 18 months(27) | today(3, BCD)   most significant byte first
//! ```

use super::writer::{DUE, NOW, Writer, vif};
use crate::mbus::encryption::DECRYPTED;
use crate::wmbus::sender::{Sender, medium};

pub(super) fn is_allocator(sender: &Sender) -> bool {
    (sender.version, sender.medium) == (0x02, medium::ALLOCATOR) && sender.is_by(&[b"BFW"])
}

pub(super) fn allocator(body: &[u8]) -> Option<Vec<u8>> {
    let [_, _, d0, d1, n0, n1, .., day, month, _]: [u8; 38] = body.strip_prefix(&DECRYPTED)?.try_into().ok()?;
    if day > 0x31 || month > 0x12 {
        return None;
    }
    let writer = Writer::default().number(NOW, vif::ALLOCATOR_UNITS, u16::from_be_bytes([n0, n1]));
    Some(writer.number(DUE, vif::ALLOCATOR_UNITS, u16::from_be_bytes([d0, d1])).finish())
}
