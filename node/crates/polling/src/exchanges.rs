//! What the exchanges of one line share, and how a read ends.
//!
//! A reply without the main register is no reading. An M-Bus meter may stand in the middle of its sequence of telegrams, so it
//! is read once more after an application reset.

use meter_protocols::exchange::{Answer, Exchange, LineFault, PendingRequests, Target};
use meter_protocols::modbus::Framing;
use metering_model::meter::{Quality, Reading};
use plant_state::planted::Bug;
use plant_state::registry::Endpoint;
use tokio::time::Instant;

use crate::millis;
use crate::miss_evidence::HeardInstead;

/// The most requests of one dialogue over Modbus TCP: so far apart are the numbers of two dialogues' first requests.
const MAX_TRANSACTIONS: u16 = 1_024;

/// With a lost answer comes what was heard instead.
pub(super) type Answered = (Answer, HeardInstead);

/// What is carried from one exchange of a line to the next.
#[derive(Debug)]
pub(super) struct Exchanges {
    pub(super) framing: Framing,
    /// The Modbus TCP transaction before that of the last dialogue's first request.
    transaction: u16,
    /// Requests whose replies may still come, dated from `started_at`.
    pending: PendingRequests,
    started_at: Instant,
}

impl Exchanges {
    pub(super) fn new(endpoint: &Endpoint) -> Self {
        let framing = if matches!(endpoint, Endpoint::ModbusTcp { .. }) { Framing::Tcp } else { Framing::Rtu };
        Self { framing, transaction: 0, pending: PendingRequests::default(), started_at: Instant::now() }
    }

    /// The exchange in the frames that the line's channel carries, aware of the replies that may still come.
    pub(super) fn begin(&mut self, mut exchange: Exchange) -> Exchange {
        if self.framing == Framing::Tcp {
            self.transaction = self.transaction.wrapping_add(MAX_TRANSACTIONS);
            exchange = exchange.over_modbus_tcp(self.transaction);
        }
        if Bug::LateResponseAccepted.is_planted() {
            self.pending = PendingRequests::default();
        }
        exchange.begin(&mut self.pending, millis(self.started_at.elapsed()));
        exchange
    }

    /// To be called however the exchange ended.
    pub(super) fn end(&mut self, mut exchange: Exchange) {
        exchange.end(&mut self.pending, millis(self.started_at.elapsed()));
    }
}

/// The read that follows one whose reply lacks the main register, if another one can help.
pub(super) fn second_read(first: &Reading, target: &Target) -> Option<Exchange> {
    // A meter that marks a value as invalid has sent its current values.
    Exchange::read_after_reset(target).filter(|_| !first.quality.has(Quality::INVALID_VALUE))
}

/// How a read ends whose `first` reply lacks the main register.
pub(super) fn after_second_read(first: Reading, second: Option<Answered>) -> Answered {
    let last = match second {
        Some((Answer::Reading(second), heard)) if !second.lacks_main_register => {
            return (Answer::Reading(second), heard);
        }
        Some((Answer::Reading(second), _)) => second,
        _ => first,
    };
    let fault = LineFault::of_reading(&last).unwrap_or(LineFault::NoMainRegister);
    (Answer::Lost(fault), HeardInstead::without_main_register(last))
}
