//! Makers' own layouts. Each is rewritten as standard records, so that everything behind this module knows only those.
//!
//! None of them is published by its maker. A variant that is not known is refused.

mod apator;
mod bfw;
pub(super) mod diehl;
pub(super) mod qundis;
mod techem;
mod writer;

use super::cipher::AesKey;
use super::refusal::Refusal;
use super::sender::{Sender, WireAddress};
use super::transport::Transport;
use crate::mbus::frame::ci;

/// The meter that sent `transport`, with a standard device type. `body` is plain, or empty.
pub(super) fn sender(transport: &Transport<'_>, body: &[u8]) -> Sender {
    let sender = Sender::of(transport.address);
    let behind_adapter = qundis::WalkBy::of(&sender, body).and_then(|walk_by| walk_by.meter);
    behind_adapter.map_or_else(|| techem::with_standard_medium(sender), Sender::of)
}

/// The records that the plain `body` of `transport` stands for; `None` where it is no maker's layout.
pub(super) fn records(
    link: &WireAddress,
    transport: &Transport<'_>,
    sender: &Sender,
    body: &[u8],
    key: Option<&AesKey>,
) -> Result<Option<Vec<u8>>, Refusal> {
    let transmitter = Sender::of(*link);
    let kind = transport.kind;
    let records = match kind {
        ci::NO_HEADER if apator::is_water_meter(sender, body) => apator::water_meter(body),
        ci::NO_HEADER if bfw::is_allocator(sender) => bfw::allocator(body),
        ci::NO_HEADER => {
            return qundis::WalkBy::of(&transmitter, body).map(|it| it.records(&transport.address, key)).transpose();
        }
        0xA0..=0xA2 if techem::is_maker(sender) => techem::records(&transmitter, body),
        0xA0 | 0xB6 if apator::is_allocator(sender) => apator::allocator(sender, kind, body),
        _ => return Ok(None),
    };
    records.map(Some).ok_or(Refusal::Layout)
}
