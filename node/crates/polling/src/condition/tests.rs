use std::io;

use api_messages::peer::conditions_server::Conditions as _;
use meter_protocols::MissReason;
use metering_model::meter::{Address, LineId, MeterId};
use plant_state::UnixMillis;
use plant_state::registry::MeterSchedule;

use super::*;

fn registered(first: u64, count: u64) -> Vec<Meter> {
    let meter = |id| Meter {
        id,
        line: LineId(1),
        name: id.to_string(),
        address: Address::MbusPrimary(1),
        profile: None,
        schedule: MeterSchedule::Interval { interval_s: 900, offset_s: 0 },
        enabled: true,
        labels: [].into(),
        identity: None,
    };
    meters(first, count).map(meter).collect()
}

fn meters(first: u64, count: u64) -> impl Iterator<Item = MeterId> {
    (first..first + count).map(MeterId)
}

fn silence_all(reporter: &Reporter, first: u64, count: u64, reason: MissReason) {
    meters(first, count).for_each(|meter| reporter.missed(meter, UnixMillis(7), reason));
}

#[test]
fn a_meter_is_neither_read_nor_silent_before_its_first_slot_has_ended() {
    let conditions = Conditions::new(Metrics::default());
    let reporter = conditions.add(LineId(1));
    reporter.set_meters(registered(1, 3).iter());
    let counts = conditions.table().counts();
    assert_eq!((counts.known, counts.read, counts.silent), (0, 0, 0));
    reporter.read(MeterId(1));
    reporter.missed(MeterId(2), UnixMillis(7), MissReason::NO_ANSWER);
    let counts = conditions.table().counts();
    assert_eq!((counts.known, counts.read, counts.silent), (2, 1, 1));
    assert_eq!((counts.today_slots, counts.today_read), (2, 1));
}

#[test]
fn a_meter_that_was_not_asked_is_unread_and_not_silent() {
    let conditions = Conditions::new(Metrics::default());
    let reporter = conditions.add(LineId(1));
    reporter.set_meters(registered(1, 1).iter());
    reporter.missed(MeterId(1), UnixMillis(7), MissReason::SpoolPressure);
    let counts = conditions.table().counts();
    assert_eq!((counts.known, counts.read, counts.silent), (1, 0, 0));
    reporter.missed(MeterId(1), UnixMillis(8), MissReason::NO_ANSWER);
    reporter.missed(MeterId(1), UnixMillis(9), MissReason::NoTime);
    assert_eq!(conditions.table().counts().silent, 1, "it stays silent");
}

#[test]
fn a_line_on_which_nobody_answers_is_down_until_one_does() {
    let conditions = Conditions::new(Metrics::default());
    let reporter = conditions.add(LineId(1));
    reporter.set_meters(registered(1, 3).iter());
    silence_all(&reporter, 1, 3, MissReason::NO_ANSWER);
    // It was not asked this time: nothing new is known.
    reporter.missed(MeterId(2), UnixMillis(8), MissReason::SilentBackoff);
    let report = conditions.reports([LineId(1)].into_iter()).remove(0);
    assert_eq!(report.condition.down.map(|down| down.code), Some("no-answer"));
    assert!(report.silent.iter().all(|silent| silent.since == 7 && silent.reason == MissReason::NO_ANSWER));
    assert_eq!(conditions.down_by_reason(), [("no-answer", 1)].into());
    reporter.read(MeterId(1));
    let report = conditions.reports([LineId(1)].into_iter()).remove(0);
    assert_eq!((report.condition.down, report.silent.len()), (None, 2));
}

#[test]
fn a_line_is_down_although_its_timeouts_leave_no_time_to_ask_all_meters() {
    let mut line = LineState::new(0);
    line.set_meters(meters(1, 4));
    meters(1, 4).for_each(|meter| line.read(meter, 15));
    meters(2, 2).for_each(|meter| line.missed(meter, 20, MissReason::NoTime));
    line.missed(MeterId(1), 20, MissReason::NO_ANSWER);
    line.missed(MeterId(4), 20, MissReason::NoTime);
    assert_eq!(line.condition().down, None, "one meter may be broken itself");
    line.missed(MeterId(2), 30, MissReason::NO_ANSWER);
    assert_eq!(line.condition().down.map(|down| down.code), Some("no-answer"));
    line.read(MeterId(3), 45);
    assert_eq!(line.condition().down, None);
}

#[test]
fn broken_meters_do_not_make_a_line_down_whose_other_meters_are_skipped() {
    let mut line = LineState::new(0);
    line.set_meters(meters(1, 4));
    meters(1, 2).for_each(|meter| line.read(meter, 15));
    meters(3, 2).for_each(|meter| line.missed(meter, 10, MissReason::NO_ANSWER));
    meters(1, 4).for_each(|meter| line.missed(meter, 20, MissReason::SpoolPressure));
    assert_eq!((line.condition().down, line.condition().silent), (None, 2));
}

#[test]
fn lines_beyond_the_limit_are_counted() {
    let conditions = Conditions::new(Metrics::default());
    let troubled_line = |line: u64| {
        let mut reporter = conditions.add(LineId(line));
        reporter.set_meters(registered(line * 10, 2).iter());
        silence_all(&reporter, line * 10, 2, MissReason::LINE_DOWN);
        reporter.down("connection-refused", "connection refused");
        reporter
    };
    let reporters: Vec<_> = (1..=3).map(troubled_line).collect();
    let (reports, lines_left, silent_left) = conditions.troubled(1);
    assert_eq!((reports.len(), lines_left, silent_left), (1, 2, 4));
    drop(reporters);
    assert_eq!(conditions.troubled(1), (Vec::new(), 0, 0), "a released line is not reported any more");
    assert_eq!(conditions.table().counts().known, 0);
}

#[test]
fn errors_of_channels_have_codes() {
    let code = |number: i32| channel_code(&io::Error::from_raw_os_error(number));
    // ECONNREFUSED, ENOENT, ENXIO, EACCES, EHOSTUNREACH of Linux.
    assert_eq!(
        [111, 2, 6, 13, 113].map(code),
        ["connection-refused", "no-such-device", "no-such-device", "permission-denied", "unreachable"]
    );
}

#[tokio::test]
async fn all_silent_meters_are_told_line_by_line_in_several_answers() {
    let conditions = Conditions::new(Metrics::default());
    let reporters: Vec<_> = (1..=5).map(|line| conditions.add(LineId(line))).collect();
    for (number, reporter) in (0..).zip(&reporters).filter(|(number, _)| *number != 2) {
        reporter.set_meters(registered(number * 10, 3).iter());
        silence_all(reporter, number * 10, 3, MissReason::NO_ANSWER);
    }
    let (service, mut after_line, mut answers) = (ConditionsService::new(conditions), Some(0), Vec::new());
    while after_line.is_some() {
        let request = ConditionsRequest { most_lines: 10, most_meters: 7, after_line, ..Default::default() };
        let reply = service.tell(Request::new(request)).await.expect("it answers").into_inner();
        after_line = reply.lines.last().filter(|_| reply.lines_left > 0).map(|last| last.line);
        answers.push(reply.lines.iter().map(|line| (line.line, line.meters.len())).collect::<Vec<_>>());
    }
    assert_eq!(answers, [[(1, 3), (2, 3)], [(4, 3), (5, 3)]]);
}
