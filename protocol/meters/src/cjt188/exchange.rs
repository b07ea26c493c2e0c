//! The master's dialogue with one CJ/T 188 meter: a reading, or a move of its valve.
//!
//! ```text
//!   read          01 DI 901F      -> 81 current data      C1 refused      the repeat asks with DI the other way round:
//!   valve         04 DI A017 55|99 -> 84 status           C4 refused      makers differ, and stay silent if not theirs
//! ```
//!
//! An answer counts only from the address asked, with our SER, or with 00, 01 or 12h, which some meters always send; its T is not
//! looked at. 84 says that a valve's move was accepted, not that the valve has moved. A profile may give other requests and replies.

use std::sync::Arc;

use super::attribution::{FIRST_SER, PendingReplies};
use super::command::{Command, Reply};
use super::frame::{ANYONE, Frame};
use super::identifier::{Order, di};
use super::payload::{PayloadFault, Plain};
use super::profile::Profile;
use super::reply::{CLOSE, OPEN};
use super::status::Status;
use super::transaction::{Heard, OwnRequest, Request, Transaction, Turn};
use super::{control, reading};
use crate::bytes::Cursor;
use crate::choice::Choice;
use crate::dialogue::{Answer, LineFault, Reach, Refusal, Step};
use metering_model::meter::{Action, Address, ValveState};

/// One dialogue.
#[derive(Debug, Clone)]
pub struct Dialogue {
    stage: Stage,
    action: Action,
    profiles: Choice<Profile>,
    /// The profile that the request is made by.
    asked_by: Arc<Profile>,
    /// Why the last reply could not be read.
    unread: Option<PayloadFault>,
    /// The line's pending requests while no transaction has them.
    pending: PendingReplies,
}

#[derive(Debug, Clone)]
#[expect(clippy::large_enum_variant, reason = "each running dialogue has only one: a box would save little")]
enum Stage {
    Asking(Box<Transaction>),
    Over(Answer),
}

impl Dialogue {
    /// A dialogue that asks `action` of `target` by one of `profiles`: its address may tell the model, and T of its answer.
    pub fn new(target: &Reach, profiles: &Choice<Profile>, action: Action) -> Self {
        let address = address(target);
        let profile = profiles.pick(|profile| profile.knows(address, None));
        let stage = match request(profile, profile.turned(address), &action) {
            Some(request) => Stage::Asking(Box::new(Transaction::new(request, target.timing))),
            None => Stage::Over(refused(format!("profile \"{}\" cannot be asked to {action}", profile.name))),
        };
        Self {
            stage,
            action,
            profiles: profiles.clone(),
            asked_by: Arc::clone(profile),
            unread: None,
            pending: PendingReplies::default(),
        }
    }

    /// Exchanges its pending requests for those of the line.
    pub(crate) fn swap_pending(&mut self, pending: &mut PendingReplies) {
        match &mut self.stage {
            Stage::Asking(current) => current.swap_pending(pending),
            Stage::Over(_) => std::mem::swap(&mut self.pending, pending),
        }
    }

    /// What to do next.
    pub fn poll(&mut self) -> Step {
        loop {
            let current = match &mut self.stage {
                Stage::Asking(current) => current,
                Stage::Over(answer) => return Step::Done(answer.clone()),
            };
            let heard = match current.poll() {
                Turn::Send(bytes) => return Step::Send(bytes),
                Turn::Await(time) => return Step::Await(time),
                Turn::Done(heard) => heard,
            };
            match self.answer(heard) {
                Some(answer) => {
                    if let Stage::Asking(mut ended) = std::mem::replace(&mut self.stage, Stage::Over(answer)) {
                        ended.swap_pending(&mut self.pending);
                    }
                }
                None => current_of(&mut self.stage).into_iter().for_each(Transaction::turn_down),
            }
        }
    }

    /// Whether the last question still waits for bytes of its answer.
    pub const fn is_listening(&self) -> bool {
        match &self.stage {
            Stage::Asking(current) => current.is_listening(),
            Stage::Over(_) => false,
        }
    }

    /// Bytes came.
    pub fn handle_bytes(&mut self, bytes: &[u8]) {
        current_of(&mut self.stage).into_iter().for_each(|current| current.handle_bytes(bytes));
    }

    /// The line was quiet for longer than it may be inside a frame: what comes now is not joined with what came.
    pub fn handle_gap(&mut self) {
        current_of(&mut self.stage).into_iter().for_each(Transaction::handle_gap);
    }

    /// The time of the last [`Step::Await`] passed.
    pub fn handle_timeout(&mut self) {
        current_of(&mut self.stage).into_iter().for_each(Transaction::handle_timeout);
    }

    /// How it ends; `None` where another reply may be better.
    fn answer(&mut self, heard: Heard) -> Option<Answer> {
        match heard {
            Heard::Reply(frame, plain) => self.reply(&frame, &plain),
            Heard::Refused(refusal) => Some(Answer::Refused(refusal)),
            Heard::Lost(LineFault::Undecodable) => {
                Some(self.unread.map_or(Answer::Lost(LineFault::Undecodable), |fault| refused(fault.to_string())))
            }
            Heard::Lost(fault) => Some(Answer::Lost(fault)),
        }
    }

    fn reply(&mut self, frame: &Frame, plain: &Plain) -> Option<Answer> {
        let own = own_command(&self.asked_by, &self.action);
        if let Some(Err(fault)) = own.as_ref().map(|(_, reply)| reply.check(&plain.rest)) {
            self.unread = Some(fault);
            return None;
        }
        if self.action == Action::ReadNow {
            return self.read(frame);
        }
        let has_position = own.is_none() && self.asked_by.rules().has_valve_in_status();
        Some(Answer::Accepted { valve: valve(plain).filter(|_| has_position) })
    }

    fn read(&mut self, frame: &Frame) -> Option<Answer> {
        match reading::of_frame(frame, &self.profiles) {
            Ok(decoded) => Some(Answer::Reading(decoded.reading)),
            // The next answer may be clearer: a clock moves on.
            Err(fault @ PayloadFault::Ambiguous(_)) => {
                self.unread = Some(fault);
                None
            }
            Err(fault) => Some(refused(fault.to_string())),
        }
    }
}

fn current_of(stage: &mut Stage) -> Option<&mut Transaction> {
    match stage {
        Stage::Asking(current) => Some(current),
        Stage::Over(_) => None,
    }
}

/// The valve in the status that answers a write.
pub(super) fn valve(plain: &Plain) -> Option<ValveState> {
    Cursor::new(&plain.rest).array().and_then(|status| Status(status).valve())
}

pub(super) const fn refused(text: String) -> Answer {
    Answer::Refused(Refusal { code: 0, text })
}

/// What asks for it; `None` where the profile has no such request.
pub(super) fn request(profile: &Profile, address: [u8; 7], action: &Action) -> Option<Request> {
    if let Some((command, reply)) = own_command(profile, action) {
        let percent = if let Action::ValvePercent(percent) = action { Some(*percent) } else { None };
        let own = OwnRequest { ser: command.ser, reply: reply.header(command), is_read: *action == Action::ReadNow };
        return Some(Request {
            control: command.control,
            order: Order::HighFirst,
            has_one_order: true,
            tail: command.tail(percent),
            own: Some(own),
            ..standard(profile, address, command.code(), command.di)
        });
    }
    let valve = |order| {
        let request = standard(profile, address, di::VALVE, profile.standard_valve()?);
        Some(Request { control: control::WRITE, tail: vec![order], ..request })
    };
    match action {
        Action::ReadNow => Some(standard(profile, address, di::CURRENT, profile.standard_read()?)),
        Action::ValveOpen => valve(OPEN),
        Action::ValveClose => valve(CLOSE),
        _ => None,
    }
}

/// The command and the reply that the profile gives for `action`, if it does.
fn own_command<'p>(profile: &'p Profile, action: &Action) -> Option<(&'p Command, Reply)> {
    match action {
        Action::ReadNow => profile.read.as_ref().map(|read| (&read.request, read.reply.clone())),
        _ => Some((profile.command(action)?, profile.valve.as_ref()?.reply())),
    }
}

/// The standard's read of `code`, whose bytes are first tried as in `wire`.
fn standard(profile: &Profile, address: [u8; 7], code: u16, wire: [u8; 2]) -> Request {
    Request {
        meter_type: profile.meter_type,
        address,
        or_from: None,
        control: control::READ,
        code,
        order: profile.di_order.unwrap_or(Order::of(wire, code)),
        has_one_order: profile.di_order.is_some(),
        layout: profile.layout,
        tail: Vec::new(),
        first_ser: FIRST_SER,
        own: None,
    }
}

pub(crate) const fn address(target: &Reach) -> [u8; 7] {
    match target.address {
        Address::Cjt188(address) => address,
        Address::MbusPrimary(_)
        | Address::MbusSecondary { .. }
        | Address::MbusEnhanced { .. }
        | Address::ModbusUnit(_)
        | Address::Kmp(_)
        | Address::En61107(_)
        | Address::DevEui(_) => ANYONE,
    }
}

#[cfg(test)]
mod tests;
