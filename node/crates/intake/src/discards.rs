//! Accounts for the messages of one delivery: in its receipt, and in the counts of its line.

use std::borrow::Cow;

use meter_protocols::heard::Refusal;
use meter_protocols::pushed::Unread;
use metering_model::meter::Address;

use crate::counts::{self, Discarded, MessageCounts, Outcome};
use crate::receipt::Receipt;

/// Why a message is not stored.
#[derive(Debug, Clone)]
pub(crate) struct Discard {
    pub(crate) outcome: Outcome,
    pub(crate) code: &'static str,
    /// What is wrong, and the remedy.
    pub(crate) why: Cow<'static, str>,
}

impl Discard {
    pub(crate) const SLOT_READ: Self = Self::fixed(Outcome::Skipped, "slot-read", "its slot has a reading already");
    pub(crate) const NO_READING: Self = Self::fixed(
        Outcome::Skipped,
        "no-reading",
        "it is whole, and has no reading: a frame without data, a format frame, an alarm, a setting or a sign of life",
    );
    const NO_PAYLOAD: Self = Self::fixed(Outcome::Skipped, "no-payload", "it is an event that carries no reading");
    pub(crate) const UNREGISTERED: Self = Self::fixed(
        Outcome::Unregistered,
        "unregistered",
        "its sender is not registered: if it is your meter, run `hearth radio register`",
    );
    pub(crate) const DISABLED: Self =
        Self::fixed(Outcome::Refused, "disabled", "its meter is disabled: enable it to store its readings");
    pub(crate) const NOT_DUE: Self = Self::fixed(
        Outcome::Refused,
        "not-due",
        "the meter's schedule has no slot at its time: change the schedule to store such readings",
    );
    pub(crate) const REPLAYED: Self = Self::fixed(
        Outcome::Refused,
        "replayed",
        "its message counter was used before: if the meter has reset it, remove its key and add it again",
    );
    pub(crate) const TIME_CONTRADICTED: Self = Self::fixed(
        Outcome::Refused,
        "time-contradicted",
        "it is dated before the reading of its slot, but has a higher register: check the gateway's clock",
    );

    const fn fixed(outcome: Outcome, code: &'static str, why: &'static str) -> Self {
        Self { outcome, code, why: Cow::Borrowed(why) }
    }

    /// Of a message from the `meter` of another `source`.
    pub(crate) fn of_other_source(meter: &str, source: &str) -> Self {
        let why = format!(
            "its sender is meter {meter} of source {source}: to store its messages, add the option source={source} to the endpoint of this line"
        );
        Self { outcome: Outcome::Unregistered, code: "other-source", why: Cow::Owned(why) }
    }

    pub(crate) const fn refused(code: &'static str, why: String) -> Self {
        Self { outcome: Outcome::Refused, code, why: Cow::Owned(why) }
    }
}

impl From<&Refusal> for Discard {
    fn from(refusal: &Refusal) -> Self {
        if *refusal == Refusal::NoPayload {
            Self::NO_PAYLOAD
        } else {
            Self::refused(refusal.code(), refusal.to_string())
        }
    }
}

impl From<Unread> for Discard {
    fn from(Unread { reason, code, detail }: Unread) -> Self {
        let outcome = if reason.is_some() { Outcome::Undecoded } else { Outcome::Refused };
        Self { outcome, code, why: Cow::Owned(detail) }
    }
}

/// Which message is meant.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Origin<'a> {
    /// Its place in the delivery.
    pub(crate) index: usize,
    /// Empty where it must not be shown.
    pub(crate) text: &'a str,
    pub(crate) sender: Option<Address>,
    pub(crate) gateway: &'a str,
}

/// Most messages are copies, so only the last of each reason is made into an example.
#[derive(Debug, Default)]
pub(crate) struct Discards<'a> {
    reasons: Vec<Reason<'a>>,
}

#[derive(Debug)]
struct Reason<'a> {
    count: u64,
    last: Discard,
    origin: Origin<'a>,
}

impl<'a> Discards<'a> {
    pub(crate) fn add(&mut self, receipt: &mut Receipt, origin: Origin<'a>, discard: Discard) {
        receipt.add(origin.index, discard.outcome, discard.code, &discard.why);
        let is_same =
            |reason: &&mut Reason<'_>| reason.last.code == discard.code && reason.last.outcome == discard.outcome;
        match self.reasons.iter_mut().find(is_same) {
            Some(reason) => *reason = Reason { count: reason.count + 1, last: discard, origin },
            None => self.reasons.push(Reason { count: 1, last: discard, origin }),
        }
    }

    pub(crate) fn into_counts(self, receipt: &Receipt, arrived_at: u64) -> MessageCounts {
        let mut counts = MessageCounts::default();
        counts.stored = receipt.stored.into();
        for Reason { count, last, origin } in self.reasons {
            let is_copy = last.code == Discard::SLOT_READ.code;
            let discarded = Discarded {
                count,
                last_at: arrived_at,
                why: last.why.into_owned(),
                example: if is_copy { String::new() } else { counts::example(origin.text) },
                sender: origin.sender.map(|sender| sender.to_string()).unwrap_or_default(),
                gateway: origin.gateway.to_owned(),
            };
            counts.add(last.outcome, last.code, discarded);
        }
        counts
    }
}
