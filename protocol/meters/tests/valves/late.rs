//! Late and foreign replies of devices whose SER tells nothing.

use meter_protocols::cjt188::frame::Frame;
use meter_protocols::exchange::{Answer, Exchange, LineFault, PendingRequests};
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Action, Quantity};

use super::{ddf2_reading, frame, named};
use crate::common::converse;

#[derive(Default)]
struct Line {
    pending: PendingRequests,
    now_ms: u64,
}

impl Line {
    /// The answer and the number of requests. After each request, the next of `replies` come.
    fn ask(&mut self, action: Action, replies: &[&[&Frame]]) -> (Answer, usize) {
        let mut exchange = Exchange::perform(&named("cjt188-ddf2-seconds", Catalogue::builtin()), action);
        let mut replies = replies.iter();
        exchange.begin(&mut self.pending, self.now_ms);
        let ended = converse(&mut exchange, |_| {
            replies.next().into_iter().flat_map(|frames| frames.iter()).flat_map(|frame| frame.encode()).collect()
        });
        self.now_ms += 1_000;
        exchange.end(&mut self.pending, self.now_ms);
        ended
    }

    /// The counter and the number of requests.
    fn read(&mut self, replies: &[&[&Frame]]) -> (Option<i64>, usize) {
        match self.ask(Action::ReadNow, replies) {
            (Answer::Reading(reading), requests) => (reading.value(Quantity::OperatingTime), requests),
            (_, requests) => (None, requests),
        }
    }
}

fn acknowledgement() -> Frame {
    frame(0x81, "17A001 0011")
}

#[test]
fn the_late_replies_to_an_earlier_read_are_dropped() {
    let [first, second, own] = [1, 2, 3].map(|counter| ddf2_reading(counter, 0));
    let mut line = Line::default();
    assert_eq!(line.read(&[]), (None, 2));
    assert_eq!(line.read(&[&[&first, &second, &own]]), (Some(3), 1));
    assert_eq!(line.read(&[]), (None, 2));
    assert_eq!(line.read(&[&[&first], &[&second], &[&own]]), (Some(3), 3));
}

#[test]
fn a_device_that_was_away_is_read_in_one_dialogue_and_then_with_one_request() {
    let reply = ddf2_reading(7, 0);
    let once = [&reply];
    let always = [once.as_slice(); 20];
    for silent_dialogues in [1, 30] {
        let mut line = Line::default();
        (0..silent_dialogues).for_each(|_| assert_eq!(line.read(&[]).0, None));
        assert_eq!(line.read(&always).0, Some(7));
        assert_eq!(line.read(&always), (Some(7), 1));
    }
}

#[test]
fn the_late_acknowledgement_of_one_command_is_not_taken_for_that_of_the_other() {
    let heard = acknowledgement();
    let accepted = Answer::Accepted { valve: None };
    let mut line = Line::default();
    assert_eq!(line.ask(Action::ValveOpen, &[]).0, Answer::Lost(LineFault::Silent));
    assert_eq!(line.ask(Action::ValveClose, &[&[&heard, &heard]]).0, Answer::Lost(LineFault::Late));
    assert_eq!(line.ask(Action::ValveClose, &[&[&heard]]), (accepted, 1));
}

#[test]
fn a_reading_acknowledges_nothing_and_an_acknowledgement_is_no_reading() {
    let reading = ddf2_reading(7, 1);
    assert!(matches!(Line::default().ask(Action::ValveClose, &[&[&reading]]).0, Answer::Lost(_)));
    assert_eq!(Line::default().read(&[&[&acknowledgement()]]).0, None);
    assert_eq!(Line::default().read(&[&[&acknowledgement(), &reading]]), (Some(7), 1));
}

#[test]
fn the_replies_of_another_valve_do_not_count() {
    let foreign = |frame: Frame| Frame { address: [0x11; 7], ..frame };
    let wrong = Answer::Lost(LineFault::WrongMeter);
    assert_eq!(Line::default().ask(Action::ValveClose, &[&[&foreign(acknowledgement())]]).0, wrong);
    assert_eq!(Line::default().read(&[&[&foreign(ddf2_reading(1, 0)), &ddf2_reading(2, 0)]]), (Some(2), 1));
}
