//! Which request a Modbus RTU reply belongs to. The reply names only its unit, function and length.
//!
//! ```text
//!   read 0..1 --x    read 0..1 --> reply    read 200 (barrier) --> reply    read 200..201 --> reply
//!                    one reply is pending   its reply has another length    nothing else is pending
//! ```
//!
//! A read is sent only when no pending reply could be taken for its own. Until then a barrier is sent: a read whose reply has
//! another length. Replies keep their order, so once the barrier's has come, the earlier ones have come or are lost.

use super::frame::Frame;
use super::payload::{Fit, Reply, Request};
use crate::pending::{Queue, Sent};

/// What one RTU line may still deliver.
#[derive(Debug, Clone, Default)]
pub(crate) struct PendingReplies {
    /// Unit and request.
    requests: Queue<(u8, Request)>,
    /// The last frame that came, which may come again.
    last_frame: Queue<Frame>,
}

impl PendingReplies {
    pub(crate) fn age(&mut self, now_ms: u64) {
        self.requests.age(now_ms);
        self.last_frame.age(now_ms);
    }

    pub(super) fn sent(&mut self, unit: u8, request: &Request) {
        self.requests.push((unit, request.clone()));
    }

    /// Remembers `frame`; returns whether it equals the one before it.
    pub(super) fn repeats_last(&mut self, frame: &Frame) -> bool {
        let is_same = self.last_frame.iter().any(|last| last.request == *frame);
        self.last_frame.forget(|_| true);
        self.last_frame.push(frame.clone());
        is_same
    }

    /// Returns whether a pending request fits the reply.
    pub(super) fn settle(&mut self, unit: u8, reply: &Reply) -> bool {
        let fits = |(of, request): &(u8, Request)| *of == unit && request.fit(reply) != Fit::Other;
        self.requests.settle(fits, |(of, _)| *of == unit).is_some()
    }

    /// Whether a pending reply could be taken for that of `read`.
    pub(super) fn is_ambiguous(&self, unit: u8, read: &Request) -> bool {
        self.of(unit).any(|sent| conflicts(sent, read))
    }

    /// The barrier to send before `read`: one of the profile's `reads` if that serves, else `read` with another length.
    pub(super) fn barrier(&self, unit: u8, read: &Request, reads: &[Request]) -> Option<Request> {
        let pending: Vec<_> = self.of(unit).collect();
        let to_flush = pending.iter().rposition(|sent| conflicts(sent, read)).map_or(0, |last| last + 1);
        let last_reply = self.last_frame.iter().find_map(|last| Reply::decode(&last.request.pdu));
        // Its reply must not be taken for that of an earlier request, nor for a duplicate.
        let flushes_all = |barrier: &Request| {
            !pending.iter().take(to_flush).any(|sent| shape(&sent.request.1) == shape(barrier))
                && !last_reply.as_ref().is_some_and(|reply| matches!(barrier.fit(reply), Fit::Values(_)))
        };
        let candidates = reads.iter().cloned().chain(resized(read));
        let candidates: Vec<_> = candidates.filter(|barrier| shape(barrier) != shape(read)).collect();
        candidates.iter().find(|barrier| flushes_all(barrier)).or(candidates.first()).cloned()
    }

    fn of(&self, unit: u8) -> impl Iterator<Item = &Sent<(u8, Request)>> {
        self.requests.iter().filter(move |sent| sent.request.0 == unit)
    }
}

/// A retry of `read` in the same dialogue is no conflict: either reply has its registers.
fn conflicts(sent: &Sent<(u8, Request)>, read: &Request) -> bool {
    let (_, pending) = &sent.request;
    shape(read).is_some() && shape(pending) == shape(read) && (sent.is_stale() || pending != read)
}

/// Function and length of the reply to a read. The reply to a write names its address.
fn shape(request: &Request) -> Option<(u8, u16)> {
    let Request::Read { table, count, .. } = request else { return None };
    Some((request.function(), if table.is_bits() { count.div_ceil(8) } else { *count }))
}

/// `read` with other lengths. Shorter ones come first, since their registers exist; a refusal serves as a reply, too.
fn resized(read: &Request) -> Vec<Request> {
    let &Request::Read { table, start, count } = read else { return Vec::new() };
    let step = if table.is_bits() { 8 } else { 1 };
    let counts = [count.saturating_sub(2 * step), count.saturating_sub(step), count + step, count + 2 * step];
    let is_possible = |count: &u16| (1..=table.most_at_once()).contains(count);
    counts.into_iter().filter(is_possible).map(|count| Request::Read { table, start, count }).collect()
}
