//! Where a valve stands, by its last reading and the last command that may have moved it.

use api_messages::admin as api;
use heat::now::Reading;
use metering_model::meter::{Action, Dialect, Quality, ValveState};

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

/// Where a valve was seen, by a reading or by a command that was read back.
#[derive(Debug, Clone, Copy)]
struct Sighting {
    state: ValveState,
    at: u64,
    /// How far a command has throttled it, in per cent.
    throttled: Option<u8>,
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

/// Returns the commands that may have moved the valve of `meter`, each after the opening that it ordered.
fn moves(meter: u64, orders: &[Order]) -> impl Iterator<Item = (u8, &Order)> {
    orders.iter().filter(move |it| it.meter == meter).filter_map(|it| Some((it.opening()?, it)))
}

/// Returns the last command to the valve of `device`, if it opened the valve and so outdates a reading of the moment `read_at`.
/// A reading that `shows_heat` still holds unless the valve was closed in between.
pub(super) fn opening_after<'o>(
    device: &Device,
    orders: &'o [Order],
    read_at: u64,
    shows_heat: bool,
) -> Option<&'o Order> {
    let later = Vec::from_iter(moves(device.id, orders).filter(|(_, order)| order.ended_at() > read_at));
    let (opening, last) = later.iter().max_by_key(|(_, order)| order.ended_at())?;
    let was_closed = later.iter().any(|(opening, _)| *opening == 0);
    (*opening > 0 && (was_closed || !shows_heat)).then_some(last)
}

/// Returns where the valve of `meter` was seen last. `readings` are in the order of time.
fn last_sighting(meter: u64, readings: &[Reading], orders: &[Order]) -> Option<Sighting> {
    let verified = moves(meter, orders).filter(|(_, order)| order.is_verified());
    let moved = verified.map(|(opening, order)| Sighting {
        state: if opening == 0 { ValveState::Closed } else { ValveState::Open },
        at: order.ended_at(),
        throttled: (1..100).contains(&opening).then_some(opening),
    });
    let read = readings
        .iter()
        .rev()
        .find_map(|reading| Some(Sighting { state: reading.valve_state()?, at: reading.read_at, throttled: None }));
    moved.chain(read).max_by_key(|sighting| sighting.at)
}

/// Returns where the valve of `meter` stands, as far as that was seen. `readings` are its last ones, in the order of time.
pub fn valve_message(meter: u64, dialect: Dialect, readings: &[Reading], orders: &[Order]) -> api::Valve {
    let seen = last_sighting(meter, readings, orders);
    let last_answer = readings.iter().rfind(|reading| !reading.quality.has(Quality::BACKFILLED));
    let is_answer_newer = last_answer.is_some_and(|answer| seen.is_none_or(|seen| seen.at < answer.read_at));
    // Every answer of a CJ/T 188 device has the position, unless its valve is moving or it does not tell. Older ones prove nothing then.
    if dialect == Dialect::Cjt188 && is_answer_newer {
        return api::Valve { state: "unknown".to_owned(), ..Default::default() };
    }
    let Some(Sighting { state, at, throttled }) = seen else { return api::Valve::default() };
    api::Valve { state: state.name().to_owned(), seen_at: at, percent: throttled.map_or(0, u32::from) }
}

/// Returns how the valve of `device` restricts its home's heat. `None`: it has none, that is open, or it regulates by itself.
pub(super) fn position<'o>(device: &Device, orders: &'o [Order]) -> Option<Position<'o>> {
    let seen = last_sighting(device.id, device.last.as_slice(), orders);
    let last_move = moves(device.id, orders).max_by_key(|(_, order)| order.ended_at());
    let is_unconfirmed = last_move.is_some_and(|(_, order)| seen.is_none_or(|seen| seen.at < order.ended_at()));
    match (seen.map(|seen| seen.state), last_move) {
        (_, Some((0, order))) if is_unconfirmed => Some(Position::ToldToClose(order)),
        (_, Some((percent @ 1..100, order))) if is_unconfirmed => Some(Position::Throttled(percent, order)),
        (Some(ValveState::Closed), Some((_, order))) if is_unconfirmed => Some(Position::ToldToOpen(order)),
        _ if is_unconfirmed => None,
        (Some(ValveState::Fault), _) => Some(Position::Fault),
        (Some(ValveState::Closed), Some((0, order))) => Some(Position::Closed(Some(order))),
        // A thermostat closes its radiator whenever the room is warm enough.
        (Some(ValveState::Closed), _) => device.last?.is_closed().then_some(Position::Closed(None)),
        (_, Some((percent @ 1..100, order))) => Some(Position::Throttled(percent, order)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use heat::present::PresentValues;

    use super::*;

    /// Returns commands that are written as `action state end`.
    fn orders(commands: &[&str]) -> Vec<Order> {
        let order = |text: &&str| {
            let [action, state, end] = Vec::from_iter(text.split(' '))[..] else { unreachable!("{text}") };
            let history = vec![api::Transition { at: end.parse().expect("a time"), ..Default::default() }];
            let command = api::Command { action: action.into(), state: state.into(), history, ..Default::default() };
            Order { command, reason: end.to_owned(), ..Order::default() }
        };
        commands.iter().map(order).collect()
    }

    fn reading(read_at: u64, valve: Option<ValveState>) -> Reading {
        Reading { read_at, valve, ..Reading::default() }
    }

    fn seen(dialect: Dialect, readings: &[Reading], commands: &[&str]) -> String {
        valve_message(0, dialect, readings, &orders(commands)).state
    }

    fn told(last: Reading, commands: &[&str]) -> String {
        let device = Device { last: Some(last), ..Device::default() };
        match position(&device, &orders(commands)) {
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
            assert_eq!(told(reading(10, valve), commands), expected, "{valve:?} {commands:?}");
        }
    }

    #[test]
    fn a_valve_is_where_it_was_seen_last_whatever_it_was_told_since() {
        let open = [reading(10, Some(ValveState::Open))];
        assert_eq!(seen(Dialect::Cjt188, &open, &["valve-close running 15"]), "open");
        assert_eq!(seen(Dialect::Cjt188, &open, &["valve-close acknowledged 15"]), "open");
        assert_eq!(seen(Dialect::Cjt188, &open, &["valve-close verified 15"]), "closed");
        assert_eq!(seen(Dialect::Cjt188, &open, &["valve-close verified 5"]), "open");
        assert_eq!(seen(Dialect::Cjt188, &[], &["valve-close failed 15"]), "");
        let throttled = valve_message(0, Dialect::Cjt188, &open, &orders(&["valve-percent=30 verified 15"]));
        assert_eq!(throttled, api::Valve { state: "open".to_owned(), seen_at: 15, percent: 30 });
    }

    #[test]
    fn a_cjt188_device_whose_last_answer_has_no_position_is_not_shown_where_it_once_stood() {
        let readings = [reading(10, Some(ValveState::Open)), reading(20, None)];
        assert_eq!(seen(Dialect::Cjt188, &readings, &["valve-open verified 5"]), "unknown");
        assert_eq!(seen(Dialect::Cjt188, &readings, &["valve-close verified 25"]), "closed");
        assert_eq!(seen(Dialect::Lorawan, &readings, &[]), "open");
    }

    #[test]
    fn a_valve_that_reports_0_percent_is_closed_but_shuts_a_home_off_only_by_order() {
        let [shut, opened] = [0, 40_000].map(|open| {
            let sent = PresentValues { valve_percent: Some(open), ..PresentValues::default() };
            Reading { read_at: 10, ..Reading::of(&sent) }
        });
        assert_eq!(seen(Dialect::Lorawan, &[shut], &[]), "closed");
        assert_eq!(told(shut, &[]), "open");
        assert_eq!(told(shut, &["valve-close acknowledged 5"]), "closed at 5");
        assert_eq!(seen(Dialect::Lorawan, &[opened], &["valve-close verified 5"]), "open");
        assert_eq!(told(opened, &["valve-close verified 5"]), "open");
    }
}
