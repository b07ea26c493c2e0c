//! Which request a CJ/T 188 reply belongs to: its SER says so, unless the meter always sends the same.
//!
//! Where a profile fixes the SER, only the order tells: a reply belongs to the oldest request that it fits. So while requests of
//! earlier dialogues are unanswered, as many replies are dropped, and the request is repeated for each.

use std::ops::Range;

use super::command::ReplyHeader;
use super::frame::Frame;
use crate::pending::Queue;

/// SER of a dialogue's first request while no earlier one to that meter is pending.
pub(super) const FIRST_SER: u8 = 1;
/// What some meters answer as SER whatever was sent.
pub(super) const CONSTANT_SERS: [u8; 3] = [0x00, FIRST_SER, 0x12];
/// Where a dialogue begins while earlier requests are pending. None of these is a constant.
const SPARE_SERS: Range<u8> = 0x20..0xE0;

/// The most requests with a fixed SER that are remembered of one meter's earlier dialogues.
pub(super) const MOST_UNNUMBERED: u8 = 8;

/// A request with a fixed SER.
#[derive(Debug, Clone)]
pub(super) struct Unnumbered {
    pub(super) request: Frame,
    pub(super) reply: ReplyHeader,
    /// Whether its reply tells of a moment, and does not just acknowledge.
    pub(super) is_read: bool,
}

impl Unnumbered {
    pub(super) fn is_answered_by(&self, frame: &Frame) -> bool {
        frame.address == self.request.address && self.reply.body(frame).is_some()
    }
}

/// What the meters of one line may still deliver.
#[derive(Debug, Clone, Default)]
pub(crate) struct PendingReplies {
    /// Address and SER.
    requests: Queue<([u8; 7], u8)>,
    /// The last reply and its SER, which may come again.
    last_reply: Queue<(Frame, u8)>,
    unnumbered: Queue<Unnumbered>,
}

impl PendingReplies {
    pub(crate) fn age(&mut self, now_ms: u64) {
        self.requests.age(now_ms);
        self.last_reply.age(now_ms);
        self.unnumbered.age(now_ms);
    }

    pub(super) fn sent_unnumbered(&mut self, sent: Unnumbered) {
        let address = sent.request.address;
        let is_to_it = |earlier: &Unnumbered| earlier.request.address == address;
        let stale = self.unnumbered.iter().filter(|it| it.is_stale() && is_to_it(&it.request)).count();
        for _ in MOST_UNNUMBERED.into()..stale {
            self.unnumbered.settle(is_to_it, |_| false);
        }
        self.unnumbered.push(sent);
    }

    /// Whether the reply to a request of an earlier dialogue could be taken for that to `own`. The acknowledgement of the same
    /// command would do as well.
    pub(super) fn has_rival(&self, own: &Unnumbered) -> bool {
        let is_rival = |earlier: &Unnumbered| {
            let is_alike = earlier.request.address == own.request.address && earlier.reply == own.reply;
            is_alike && (own.is_read || earlier.request != own.request)
        };
        self.unnumbered.iter().any(|sent| sent.is_stale() && is_rival(&sent.request))
    }

    /// Settles a reply; returns whether a request with a fixed SER waited for it.
    pub(super) fn settle_unnumbered(&mut self, frame: &Frame) -> bool {
        let is_to_sender = |sent: &Unnumbered| sent.request.address == frame.address;
        self.unnumbered.settle(|sent| sent.is_answered_by(frame), is_to_sender).is_some()
    }

    /// No further reply is expected from the sender of `frame`.
    pub(super) fn forget_unnumbered(&mut self, frame: &Frame) {
        self.unnumbered.forget(|sent| sent.request.address == frame.address);
    }

    /// A SER that no reply has which `address` may still deliver.
    pub(super) fn first_ser(&self, address: [u8; 7]) -> u8 {
        let answered = self.last_reply.iter().map(|last| (last.request.0.address, last.request.1));
        let mut used = answered.chain(self.requests.iter().map(|sent| sent.request));
        let Some((_, last)) = used.rfind(|(of, _)| *of == address) else { return FIRST_SER };
        Some(last.wrapping_add(1)).filter(|next| SPARE_SERS.contains(next)).unwrap_or(SPARE_SERS.start)
    }

    pub(super) fn sent(&mut self, address: [u8; 7], ser: u8) {
        self.requests.push((address, ser));
    }

    /// Settles a reply; returns whether an earlier dialogue asked for it.
    pub(super) fn is_late(&mut self, frame: &Frame, ser: u8) -> bool {
        let address = frame.address;
        let settled = self.requests.settle(|request| *request == (address, ser), |(to, _)| *to == address);
        let is_same = self.last_reply.iter().any(|last| last.request.0 == *frame);
        self.last_reply.forget(|_| true);
        // The one constant that requests have, too. It is doubted once, so that a retry reads a meter that always sends it.
        if settled.is_none() && is_same && ser == FIRST_SER {
            return true;
        }
        self.last_reply.push((frame.clone(), ser));
        if settled.is_none() && CONSTANT_SERS.contains(&ser) {
            self.requests.forget(|(to, _)| *to == address);
        }
        settled.is_some_and(|sent| sent.is_stale())
    }
}
