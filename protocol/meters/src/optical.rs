//! What the two dialects of optical heads, [`crate::kmp`] and [`crate::en61107`], have in common. A head sees one meter, whose
//! battery pays for every answer.

use crate::ambiguity::{self, Moments};
use crate::decoded::Decoded;
use crate::dialogue::Timing;
use crate::gather::{Gathering, dimension};
use crate::main_register;
use crate::target::Target;
use metering_model::amount::Amount;
use metering_model::meter::{CivilTime, Dialect, Quality, Quantity, Reading};

/// The speed of a line for which nobody has named one, bit/s. It stands for the speeds of the dialect.
pub const UNNAMED_BAUD: u32 = 2_400;
/// How often a request is repeated at most, whatever its line allows.
const REPEATS_MAX: u8 = 1;

/// Who sets the speed of the port that the head is on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Speed {
    /// The dialogue, beginning as the dialect says.
    OfDialect,
    /// The dialogue, beginning at so many bit/s.
    Named(u32),
    /// A gateway: it cannot be changed.
    Fixed,
}

impl Speed {
    /// Of a port that can be set, on a line with `baud`.
    pub const fn of_line(baud: u32) -> Self {
        if baud == UNNAMED_BAUD { Self::OfDialect } else { Self::Named(baud) }
    }
}

/// How often an unanswered request is repeated on a line with this timing.
pub(crate) fn repeats(timing: &Timing) -> u8 {
    timing.repeats.min(REPEATS_MAX)
}

/// Bytes that are neither the echo of `request` nor zeros, which wake-up sequences and changes of light leave behind.
pub(crate) fn has_more_than_echo(heard: &[u8], request: &[u8]) -> bool {
    let without_zeros = |bytes: &[u8]| bytes.iter().copied().filter(|byte| *byte != 0).collect::<Vec<_>>();
    let heard = without_zeros(heard);
    !without_zeros(request).ends_with(&heard)
}

/// One register of an answer.
#[derive(Debug, Clone, Copy)]
struct Sent {
    quantity: Quantity,
    amount: Option<Amount>,
    reply: usize,
}

impl Sent {
    /// Whether it has another value than the `first` register of its quantity.
    fn contradicts(&self, first: &Self) -> bool {
        let moments = if self.reply == first.reply { Moments::Same } else { Moments::Successive };
        ambiguity::contradict(Target::Meter(self.quantity), [first.amount, self.amount], moments)
    }
}

/// The registers of an answer, on their way into a reading.
#[derive(Debug, Default)]
pub(crate) struct Registers {
    gathering: Gathering,
    unread: Vec<String>,
    /// The first register of each quantity.
    firsts: Vec<Sent>,
    ambiguous: Vec<Quantity>,
    /// The number of the reply whose registers are being stored.
    pub(crate) reply: usize,
    pub(crate) identity: String,
    pub(crate) meter_time: Option<CivilTime>,
}

impl Registers {
    /// Stores an amount. One that is missing, or in a unit of something else, is invalid.
    pub(crate) fn put(&mut self, quantity: Quantity, amount: Option<Amount>) {
        let amount = amount.filter(|amount| amount.unit().dimension() == dimension(quantity));
        let sent = Sent { quantity, amount, reply: self.reply };
        match self.firsts.iter().find(|first| first.quantity == quantity) {
            Some(first) => self.ambiguous.extend(sent.contradicts(first).then_some(quantity)),
            None => self.firsts.push(sent),
        }
        self.gathering.put(quantity, amount);
    }

    pub(crate) fn doubt(&mut self, doubt: Quality) {
        self.gathering.doubt(doubt);
    }

    /// Notes a register that is neither stored nor skipped.
    pub(crate) fn leave_unread(&mut self, register: String) {
        self.doubt(Quality::UNREAD_REGISTER);
        self.unread.push(register);
    }

    /// The reading in `raw` of a meter that is read for one of the `main` quantities. Its profile is the name of its dialect.
    pub(crate) fn finish(self, dialect: Dialect, main: &[Quantity], raw: &[u8]) -> Decoded {
        let shape = self.gathering.shape(dialect.name());
        let (measurements, quality) = self.gathering.finish();
        let mut reading = Reading {
            identity: self.identity,
            profile: dialect.name().to_owned(),
            lacks_main_register: main_register::is_missing(main, |_| true, &measurements),
            measurements,
            extras: Vec::new(),
            points: Vec::new(),
            due: None,
            meter_time: self.meter_time,
            valve: None,
            valve_percent: None,
            quality,
            shape,
            history: Vec::new(),
            raw: raw.to_vec(),
        };
        self.ambiguous.into_iter().for_each(|quantity| ambiguity::flag(&mut reading, Target::Meter(quantity)));
        Decoded { reading, unread: self.unread }
    }
}
