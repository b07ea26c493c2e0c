//! Where a valve stands, by its last reading and the last command that may have moved it.

use protocol::api::admin as api;
use protocol::meter::{Action, Dialect, ValveState};

use super::building::Device;

/// The states of a command after which its valve may have moved.
const CARRIED_OUT: [&str; 3] = ["verified", "acknowledged", "unknown"];

/// A command, with the reason that was given for it.
#[derive(Debug, Clone, Default)]
pub struct Order {
    pub meter: u64,
    pub command: api::Command,
    pub reason: String,
}

/// The position of a valve that is not simply open.
#[derive(Debug)]
pub(super) enum Position<'o> {
    /// With the command that closed it, if one did.
    Closed(Option<&'o Order>),
    /// Nothing has confirmed that.
    ToldToClose(&'o Order),
    /// It was last read as closed, and nothing has confirmed that it opened.
    ToldToOpen(&'o Order),
    Throttled(u8, &'o Order),
    Fault,
}

impl Order {
    /// Returns how far it opens its valve, in per cent, if it was carried out.
    fn opening(&self) -> Option<u8> {
        let opening = match Action::parse(Dialect::Cjt188, &self.command.action).ok()? {
            Action::ValveOpen => 100,
            Action::ValveClose => 0,
            Action::ValvePercent(percent) => percent,
            _ => return None,
        };
        CARRIED_OUT.contains(&self.command.state.as_str()).then_some(opening)
    }

    pub(super) fn is_verified(&self) -> bool {
        self.command.state == "verified"
    }

    pub(super) fn ended_at(&self) -> u64 {
        self.command.history.last().map_or(self.command.requested_at, |end| end.at)
    }
}

/// Returns the commands that may have moved the valve of `device`, each after the opening that it ordered.
fn moves<'o>(device: &Device, orders: &'o [Order]) -> impl Iterator<Item = (u8, &'o Order)> {
    orders.iter().filter(|it| it.meter == device.id).filter_map(|it| Some((it.opening()?, it)))
}

/// Returns the last command to the valve of `device`, if it opened the valve and so outdates a reading of the moment `read_at`.
/// A reading that `shows_heat` still holds unless the valve was closed in between.
pub(super) fn opening_after<'o>(
    device: &Device,
    orders: &'o [Order],
    read_at: u64,
    shows_heat: bool,
) -> Option<&'o Order> {
    let later = Vec::from_iter(moves(device, orders).filter(|(_, order)| order.ended_at() > read_at));
    let (opening, last) = later.iter().max_by_key(|(_, order)| order.ended_at())?;
    let was_closed = later.iter().any(|(opening, _)| *opening == 0);
    (*opening > 0 && (was_closed || !shows_heat)).then_some(last)
}

/// Returns the position of the valve of `device`. `None`: it has none, or that is open.
pub(super) fn position<'o>(device: &Device, orders: &'o [Order]) -> Option<Position<'o>> {
    let last_move = moves(device, orders).max_by_key(|(_, order)| order.ended_at());
    let is_verified = last_move.is_some_and(|(_, order)| order.is_verified());
    let is_newer = |read_at: u64| last_move.is_none_or(|(_, order)| read_at >= order.ended_at());
    let reported = device.last.filter(|last| is_newer(last.read_at)).and_then(|last| last.valve);
    match (reported, last_move) {
        (Some(ValveState::Fault), _) => Some(Position::Fault),
        (Some(ValveState::Closed), Some((0, order))) => Some(Position::Closed(Some(order))),
        (Some(ValveState::Closed), _) => Some(Position::Closed(None)),
        (None, Some((0, order))) if is_verified => Some(Position::Closed(Some(order))),
        (None, Some((0, order))) => Some(Position::ToldToClose(order)),
        (_, Some((percent @ 1..100, order))) => Some(Position::Throttled(percent, order)),
        (None, Some((_, order))) if !is_verified && device.last.is_some_and(|last| last.is_closed()) => {
            Some(Position::ToldToOpen(order))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use heat::now::Reading;

    use super::*;

    /// The position by a reading at the moment 10, and by commands that are written as `action state end`.
    fn told(valve: Option<ValveState>, commands: &[&str]) -> String {
        let order = |text: &&str| {
            let [action, state, end] = Vec::from_iter(text.split(' '))[..] else { unreachable!("{text}") };
            let history = vec![api::Transition { at: end.parse().expect("a time"), ..Default::default() }];
            let command = api::Command { action: action.into(), state: state.into(), history, ..Default::default() };
            Order { command, reason: end.to_owned(), ..Order::default() }
        };
        let device = Device { last: Some(Reading { read_at: 10, valve, ..Reading::default() }), ..Device::default() };
        match position(&device, &Vec::from_iter(commands.iter().map(order))) {
            Some(Position::Closed(Some(order))) => format!("closed at {}", order.reason),
            Some(Position::Closed(None)) => "closed on site".to_owned(),
            Some(Position::ToldToClose(_)) => "told to close".to_owned(),
            Some(Position::ToldToOpen(_)) => "told to open".to_owned(),
            Some(Position::Throttled(percent, _)) => format!("{percent} %"),
            Some(Position::Fault) => "fault".to_owned(),
            None => "open".to_owned(),
        }
    }

    #[test]
    fn the_newer_of_a_reading_and_a_command_counts_and_only_a_verified_command_is_believed() {
        let open = Some(ValveState::Open);
        let closed = Some(ValveState::Closed);
        let cases: [(_, &[&str], _); 13] = [
            (closed, &["valve-close verified 5", "set-clock verified 6", "valve-open failed 7"], "closed at 5"),
            (closed, &["valve-percent=0 acknowledged 5"], "closed at 5"),
            (closed, &["valve-close verified 4", "valve-open verified 5"], "closed on site"),
            (closed, &["valve-close cancelled 5"], "closed on site"),
            (closed, &["valve-open verified 15"], "open"),
            (closed, &["valve-open unknown 15"], "told to open"),
            (open, &["valve-close verified 5"], "open"),
            (open, &["valve-close verified 15"], "closed at 15"),
            (open, &["valve-close unknown 15"], "told to close"),
            (None, &["valve-close acknowledged 5"], "told to close"),
            (None, &["valve-close acknowledged 5", "valve-open acknowledged 6"], "open"),
            (open, &["valve-percent=30 verified 5"], "30 %"),
            (Some(ValveState::Fault), &["valve-close verified 5"], "fault"),
        ];
        for (valve, commands, expected) in cases {
            assert_eq!(told(valve, commands), expected, "{valve:?} {commands:?}");
        }
    }
}
