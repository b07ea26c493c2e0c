//! One exchange with one meter, whatever dialect it speaks: a read, an action, or a question about its past.
//!
//! ```text
//!   Exchange::read --> Send --> Await --+--> Done(Reading | Refused | Lost)
//!                       ^               |
//!                       +--- repeat ----+    at most Timing::repeats times
//! ```
//!
//! Bytes may come split, merged or with noise between. An answer with a wrong checksum never becomes a reading.

pub use crate::dialogue::{Answer, LineFault, MeterDialogue, PortMode, Reach, Refusal, Step, Timing};
use crate::optical::Speed;
pub use crate::pending::REPLY_LIFETIME_MS;
use crate::profile::Catalogue;
use crate::raw::RawDialogue;
use crate::setting::{Setting, SettingDialogue};
use crate::{cjt188, en61107, kmp, mbus, modbus};
use metering_model::meter::{Action, Address, CivilTime, Dialect};

/// Which meter is asked, and what has to be known of it.
#[derive(Debug, Clone)]
pub struct Target {
    /// Where the meter is reached; decides the dialect.
    pub address: Address,
    /// How the line behaves.
    pub timing: Timing,
    /// The name of the meter's profile; `None` recognises the model by its answer.
    pub profile: Option<String>,
    /// All profiles.
    pub catalogue: Catalogue,
}

impl Target {
    /// Whether the meter's profile says that no reading shows the effect of `action`, so that reading it back is in vain.
    pub fn hides_effect(&self, action: &Action) -> bool {
        let Address::Cjt188(address) = self.address else { return false };
        let profiles = self.catalogue.cjt188(self.profile.as_deref());
        profiles.is_some_and(|profiles| profiles.pick(|profile| profile.knows(address, None)).hides_effect(action))
    }
}

/// One exchange with one meter.
#[derive(Debug, Clone)]
pub struct Exchange {
    dialogue: DialectDialogue,
}

/// The requests on one line whose replies may still arrive. Whoever drives the line carries them from exchange to exchange.
#[derive(Debug, Clone, Default)]
pub struct PendingRequests {
    mbus: mbus::attribution::PendingReplies,
    cjt188: cjt188::attribution::PendingReplies,
    modbus: modbus::attribution::PendingReplies,
}

impl PendingRequests {
    fn age(&mut self, now_ms: u64) {
        self.mbus.age(now_ms);
        self.cjt188.age(now_ms);
        self.modbus.age(now_ms);
    }
}

#[derive(Debug, Clone)]
enum DialectDialogue {
    Mbus(mbus::exchange::Dialogue),
    Cjt188(cjt188::exchange::Dialogue),
    Cjt188Past(Box<cjt188::past::Dialogue>),
    Modbus(modbus::exchange::Dialogue),
    Kmp(Box<kmp::dialogue::Dialogue>),
    En61107(Box<en61107::dialogue::Dialogue>),
    Setting(Box<SettingDialogue>),
    Raw(RawDialogue),
    /// Nothing can be asked: the profile is unknown, or the dialect has no such question.
    Impossible(Refusal),
}

/// Does `$act` with the dialogue of an exchange, whatever its dialect; `$otherwise` where nothing can be asked.
macro_rules! in_its_dialect {
    ($exchange:expr, $dialogue:ident => $act:expr, $refusal:pat => $otherwise:expr) => {
        match $exchange {
            DialectDialogue::Mbus($dialogue) => $act,
            DialectDialogue::Cjt188($dialogue) => $act,
            DialectDialogue::Cjt188Past($dialogue) => $act,
            DialectDialogue::Modbus($dialogue) => $act,
            DialectDialogue::Kmp($dialogue) => $act,
            DialectDialogue::En61107($dialogue) => $act,
            DialectDialogue::Setting($dialogue) => $act,
            DialectDialogue::Raw($dialogue) => $act,
            DialectDialogue::Impossible($refusal) => $otherwise,
        }
    };
}

impl Exchange {
    /// Reads the meter's current values.
    pub fn read(target: &Target) -> Self {
        Self::perform(target, Action::ReadNow)
    }

    /// Reads an M-Bus meter after an application reset, which rewinds its sequence of telegrams. It is meant to follow a read
    /// of the same meter at once. `None` for other dialects.
    pub fn read_after_reset(target: &Target) -> Option<Self> {
        let Target { address, timing, profile, catalogue } = target;
        let profiles = catalogue.mbus(profile.as_deref()).filter(|_| address.dialect() == Dialect::Mbus)?;
        let reach = Reach { address: *address, timing: *timing };
        Some(Self { dialogue: DialectDialogue::Mbus(mbus::exchange::Dialogue::after_reset(&reach, profiles)) })
    }

    /// Takes over the requests that earlier exchanges left unanswered, so that their late replies are not taken for its own.
    /// `now_ms` is of any monotonic clock. Call it before the first poll.
    pub fn begin(&mut self, pending: &mut PendingRequests, now_ms: u64) {
        pending.age(now_ms);
        self.swap(pending);
    }

    /// Hands back the requests that are still unanswered, however the exchange ended.
    pub fn end(&mut self, pending: &mut PendingRequests, now_ms: u64) {
        self.swap(pending);
        pending.age(now_ms);
    }

    fn swap(&mut self, pending: &mut PendingRequests) {
        match &mut self.dialogue {
            DialectDialogue::Mbus(dialogue) => std::mem::swap(&mut dialogue.pending, &mut pending.mbus),
            DialectDialogue::Cjt188(dialogue) => dialogue.swap_pending(&mut pending.cjt188),
            DialectDialogue::Modbus(dialogue) => std::mem::swap(&mut dialogue.pending, &mut pending.modbus),
            DialectDialogue::Cjt188Past(_)
            | DialectDialogue::Kmp(_)
            | DialectDialogue::En61107(_)
            | DialectDialogue::Setting(_)
            | DialectDialogue::Raw(_)
            | DialectDialogue::Impossible(_) => {}
        }
    }

    /// The same exchange with recorded replies, of which none is a duplicate.
    pub(crate) fn without_duplicates(mut self) -> Self {
        if let DialectDialogue::Modbus(dialogue) = &mut self.dialogue {
            dialogue.suspects_duplicates = false;
        }
        self
    }

    /// Asks `action` of the meter. A valve action ends when the meter accepts it; whether the valve has arrived is seen
    /// by a later [`Exchange::read`]. A clock is set by [`Exchange::set_clock`].
    pub fn perform(target: &Target, action: Action) -> Self {
        Self::or_impossible(target, DialectDialogue::new(target, action))
    }

    /// Sets the meter's clock to `time`.
    pub fn set_clock(target: &Target, time: CivilTime) -> Self {
        Self::or_impossible(target, DialectDialogue::setting(target, Setting::Clock(time)))
    }

    /// Why nothing is asked of the meter at all, if so: its profile does not say how, or its dialect has no such question.
    pub fn refusal(mut self) -> Option<Refusal> {
        match self.poll() {
            Step::Done(Answer::Refused(refusal)) => Some(refusal),
            _ => None,
        }
    }

    /// Asks for what the meter kept of `moment`, by its own clock. It ends with a reading whose `history` has it,
    /// perhaps beside other moments, or with a refusal: most models keep nothing, or do not say how to ask.
    pub fn history(target: &Target, moment: CivilTime) -> Self {
        Self::or_impossible(target, DialectDialogue::of_past(target, moment))
    }

    fn or_impossible(target: &Target, dialogue: Result<DialectDialogue, String>) -> Self {
        let dialogue = if target.address.selects_many() { Err(SELECTS_MANY.to_owned()) } else { dialogue };
        let dialogue = dialogue.unwrap_or_else(|text| DialectDialogue::Impossible(Refusal { code: 0, text }));
        Self { dialogue }
    }

    /// Tells the dialogue of an optical head who sets the speed of its port. Call it before the first poll.
    pub fn set_speed(&mut self, speed: Speed) {
        match &mut self.dialogue {
            DialectDialogue::Kmp(dialogue) => dialogue.speed = speed,
            DialectDialogue::En61107(dialogue) => dialogue.speed = speed,
            _ => {}
        }
    }

    /// The same exchange in the frames of Modbus TCP, its requests numbered from the one after `transaction`. The other
    /// dialects have the same frames everywhere.
    #[must_use]
    pub fn over_modbus_tcp(self, transaction: u16) -> Self {
        let dialogue = match self.dialogue {
            DialectDialogue::Modbus(dialogue) => DialectDialogue::Modbus(dialogue.over_tcp(transaction)),
            other @ (DialectDialogue::Mbus(_)
            | DialectDialogue::Cjt188(_)
            | DialectDialogue::Cjt188Past(_)
            | DialectDialogue::Kmp(_)
            | DialectDialogue::En61107(_)
            | DialectDialogue::Setting(_)
            | DialectDialogue::Raw(_)
            | DialectDialogue::Impossible(_)) => other,
        };
        Self { dialogue }
    }
}

impl MeterDialogue for Exchange {
    fn poll(&mut self) -> Step {
        in_its_dialect!(&mut self.dialogue, dialogue => dialogue.poll(),
            refusal => Step::Done(Answer::Refused(refusal.clone())))
    }

    fn port_mode(&self) -> Option<PortMode> {
        match &self.dialogue {
            DialectDialogue::Kmp(dialogue) => Some(dialogue.port_mode()),
            DialectDialogue::En61107(dialogue) => Some(dialogue.port_mode()),
            _ => None,
        }
    }

    fn is_listening(&self) -> bool {
        in_its_dialect!(&self.dialogue, dialogue => dialogue.is_listening(), _ => false)
    }

    fn handle_bytes(&mut self, bytes: &[u8]) {
        in_its_dialect!(&mut self.dialogue, dialogue => dialogue.handle_bytes(bytes), _ => {});
    }

    fn handle_gap(&mut self) {
        in_its_dialect!(&mut self.dialogue, dialogue => dialogue.handle_gap(), _ => {});
    }

    fn handle_timeout(&mut self) {
        in_its_dialect!(&mut self.dialogue, dialogue => dialogue.handle_timeout(), _ => {});
    }
}

const NOT_POLLED: &str = "a LoRaWAN device sends by itself, and cannot be asked";
const ONLY_READ: &str = "a meter behind an optical head is only read: it takes no command but read-now";
const SELECTS_MANY: &str =
    "on a wire, an F in a serial number selects many meters: move this radio meter to its source";

impl DialectDialogue {
    /// The dialogue about the past; or why there is none.
    fn of_past(target: &Target, moment: CivilTime) -> Result<Self, String> {
        let Target { address, timing, profile, catalogue } = target;
        let (name, reach) = (profile.as_deref(), Reach { address: *address, timing: *timing });
        let dialect = address.dialect();
        let unknown = || catalogue.unknown(name.unwrap_or_default(), dialect).text;
        match dialect {
            Dialect::Mbus => {
                let profiles = catalogue.mbus(name).ok_or_else(unknown)?;
                Ok(Self::Mbus(mbus::exchange::Dialogue::of_past(&reach, profiles)))
            }
            Dialect::Cjt188 => {
                let profiles = catalogue.cjt188(name).ok_or_else(unknown)?;
                Ok(Self::Cjt188Past(Box::new(cjt188::past::Dialogue::new(&reach, &profiles, moment))))
            }
            Dialect::Modbus | Dialect::Lorawan | Dialect::Kmp | Dialect::En61107 => {
                Err(format!("a {dialect} meter is not asked for its history"))
            }
        }
    }

    /// The dialogue that asks `action`; or why there is none.
    fn new(target: &Target, action: Action) -> Result<Self, String> {
        let Target { address, timing, profile, catalogue } = target;
        let (name, reach) = (profile.as_deref(), Reach { address: *address, timing: *timing });
        let dialect = address.dialect();
        let unknown = || catalogue.unknown(name.unwrap_or_default(), dialect).text;
        if dialect.is_optical() && action != Action::ReadNow {
            return Err(ONLY_READ.to_owned());
        }
        match action {
            Action::ReadNow | Action::ValveOpen | Action::ValveClose | Action::ValvePercent(_) => {}
            Action::SetClock => return Err("a clock is set with a time".to_owned()),
            Action::SetAddress(address) => return Self::setting(target, Setting::Address(address)),
            Action::ApplicationReset => return Self::setting(target, Setting::Reset),
            Action::Raw(bytes) => return Ok(Self::Raw(RawDialogue::new(bytes, *timing))),
        }
        Ok(match dialect {
            Dialect::Mbus => {
                let profiles = catalogue.mbus(name).ok_or_else(unknown)?;
                Self::Mbus(mbus::exchange::Dialogue::new(&reach, profiles, action))
            }
            Dialect::Cjt188 => {
                let profiles = catalogue.cjt188(name).ok_or_else(unknown)?;
                Self::Cjt188(cjt188::exchange::Dialogue::new(&reach, &profiles, action))
            }
            Dialect::Modbus => {
                let profile = catalogue.modbus(name.unwrap_or_default()).ok_or_else(unknown)?;
                Self::Modbus(modbus::exchange::Dialogue::new(&reach, profile, &action))
            }
            Dialect::Lorawan => return Err(NOT_POLLED.to_owned()),
            Dialect::Kmp => Self::Kmp(Box::new(kmp::dialogue::Dialogue::new(*timing))),
            Dialect::En61107 => Self::En61107(Box::new(en61107::dialogue::Dialogue::new(*timing))),
        })
    }

    /// The dialogue that changes a setting; or why there is none.
    fn setting(target: &Target, setting: Setting) -> Result<Self, String> {
        let Target { address, timing, profile, catalogue } = target;
        let (name, reach) = (profile.as_deref(), Reach { address: *address, timing: *timing });
        let dialect = address.dialect();
        let unknown = || catalogue.unknown(name.unwrap_or_default(), dialect).text;
        let dialogue = match dialect {
            Dialect::Mbus => SettingDialogue::mbus(&reach, &catalogue.mbus(name).ok_or_else(unknown)?, setting)?,
            Dialect::Cjt188 => SettingDialogue::cjt188(&reach, &catalogue.cjt188(name).ok_or_else(unknown)?, setting)?,
            Dialect::Modbus => {
                return Err(format!("a Modbus meter has no standard way to {}: see its manual", setting.in_words()));
            }
            Dialect::Lorawan => return Err(NOT_POLLED.to_owned()),
            Dialect::Kmp | Dialect::En61107 => return Err(ONLY_READ.to_owned()),
        };
        Ok(Self::Setting(Box::new(dialogue)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_radio_meter_with_an_f_in_its_number_is_never_selected_on_a_wire() {
        let address = Address::parse_wireless("208962F3").expect("an address");
        let timing = Timing { baud: 2400, extra: std::time::Duration::ZERO, repeats: 0 };
        let target = Target { address, timing, profile: None, catalogue: Catalogue::builtin() };
        assert_eq!(Exchange::read(&target).refusal().map(|refusal| refusal.text).as_deref(), Some(SELECTS_MANY));
    }
}
