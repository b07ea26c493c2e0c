//! Which request an M-Bus reply belongs to. An acknowledgement names nobody, and a telegram without a long header may not.

use super::asked::Asked;
use super::frame::Frame;
use super::header::Header;
use crate::pending::Queue;
use metering_model::meter::Address;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Awaited {
    Ack,
    Data(Address),
}

/// What the M-Bus slaves of one line may still deliver. Late replies come from a gateway's queue, so they keep their order
/// across slaves.
#[derive(Debug, Clone, Default)]
pub(crate) struct PendingReplies {
    requests: Queue<Awaited>,
    /// The last reply, which may come once more.
    last_reply: Queue<(Frame, Origin)>,
    /// Whether the running dialogue has heard an acknowledgement.
    has_heard_ack: bool,
}

/// The request that a telegram may answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    ThisDialogue,
    EarlierDialogue,
    /// None that is pending.
    Unknown,
}

impl PendingReplies {
    pub(crate) fn age(&mut self, now_ms: u64) {
        self.requests.age(now_ms);
        self.last_reply.age(now_ms);
        self.has_heard_ack = false;
    }

    /// The dialogue starts over: no reply to what it has asked so far is its first telegram.
    pub(super) fn abandon(&mut self) {
        self.requests.abandon();
        self.last_reply.abandon();
    }

    /// Gives up the requests to a slave that acknowledges nothing, since no barrier would ever settle them.
    pub(super) fn forget_if_unacknowledged(&mut self, of: Asked) {
        self.requests.forget(|awaited| !self.has_heard_ack && *awaited == Awaited::Data(of.0));
    }

    pub(super) fn await_ack(&mut self) {
        self.requests.push(Awaited::Ack);
    }

    pub(super) fn await_data(&mut self, from: Asked) {
        self.requests.push(Awaited::Data(from.0));
    }

    /// The second of two acknowledgements in a row may be a duplicate, and settles nothing.
    pub(super) fn settle_ack(&mut self) {
        self.has_heard_ack = true;
        if self.take_last(&Frame::Ack).is_none() {
            self.requests.settle(|awaited| *awaited == Awaited::Ack, |_| true);
            self.last_reply.push((Frame::Ack, Origin::Unknown));
        }
    }

    /// Settles a telegram with this link address and header. A duplicate has the origin of the first, and settles nothing.
    pub(super) fn settle_data(&mut self, frame: &Frame, address: u8, header: Option<&Header>) -> Origin {
        if let Some(origin) = self.take_last(frame) {
            return origin;
        }
        let fits = |awaited: &Awaited| matches!(awaited, Awaited::Data(of) if Asked(*of).may_send(address, header));
        let origin = match self.requests.settle(fits, |_| true) {
            Some(sent) if sent.is_stale() => Origin::EarlierDialogue,
            Some(_) => Origin::ThisDialogue,
            None => Origin::Unknown,
        };
        self.last_reply.push((frame.clone(), origin));
        origin
    }

    /// Forgets the last reply; returns its origin if `frame` equals it.
    fn take_last(&mut self, frame: &Frame) -> Option<Origin> {
        let last = self.last_reply.iter().find(|last| last.request.0 == *frame);
        let origin = last.map(|last| if last.is_stale() { Origin::EarlierDialogue } else { last.request.1 });
        self.last_reply.forget(|_| true);
        origin
    }

    /// How many more acknowledgements it takes, at most, until no telegram that earlier dialogues asked this slave for can come.
    pub(super) fn barriers_needed(&self, of: Asked) -> usize {
        let last = self.requests.iter().rposition(|sent| sent.is_stale() && sent.request == Awaited::Data(of.0));
        let acks_before = |last| self.requests.iter().take(last).filter(|sent| sent.request == Awaited::Ack).count();
        // Every second one may be a duplicate.
        last.map_or(0, |last| 2 * (acks_before(last) + 1))
    }

    /// How many telegrams that earlier dialogues asked this slave for may still come.
    pub(super) fn stale_data(&self, of: Asked) -> usize {
        self.requests.iter().filter(|sent| sent.is_stale() && sent.request == Awaited::Data(of.0)).count()
    }
}
