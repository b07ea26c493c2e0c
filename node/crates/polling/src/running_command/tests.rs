use metering_model::meter::{CivilTime, LineId, NodeId, Quality, Shape, ValveState};
use plant_state::command::{Phase, Request, Start};

use super::*;

fn command(action: Action, starts: usize) -> RunningCommand {
    let start = Start { at: UnixMillis(1), node: NodeId(1), epoch: metering_model::meter::Epoch(1) };
    let request = Request { meter: MeterId(1), action, deadline: UnixMillis(u64::MAX), key: "k".to_owned() };
    let command = Command {
        id: CommandId(1),
        request,
        line: LineId(1),
        requested_at: UnixMillis(1),
        phase: Phase::Queued,
        starts: vec![start; starts],
    };
    let mut running = RunningCommand::new(&command, false);
    running.started(&config::Commands::default());
    running
}

fn reading(valve: Option<ValveState>, valve_percent: Option<u8>, meter_time: Option<CivilTime>) -> Answer {
    Answer::Reading(Reading {
        identity: String::new(),
        profile: String::new(),
        measurements: Vec::new(),
        extras: Vec::new(),
        points: Vec::new(),
        due: None,
        meter_time,
        valve,
        valve_percent,
        quality: Quality::default(),
        shape: Shape::default(),
        history: Vec::new(),
        raw: Vec::new(),
        lacks_main_register: false,
    })
}

fn outcome(running: &RunningCommand) -> Option<&Outcome> {
    match &running.stage {
        CommandStage::ToFinish { outcome, .. } => Some(outcome),
        _ => None,
    }
}

const ACCEPTED: Answer = Answer::Accepted { valve: None };

#[test]
fn a_valve_that_opens_by_degrees_is_verified_when_it_is_near_enough() {
    let settings = config::Commands::default();
    let mut running = command(Action::ValvePercent(40), 0);
    running.action_answered(ACCEPTED, &settings);
    running.read_back_answered(Some(reading(None, Some(55), None)), None, &settings);
    assert_eq!(outcome(&running), None, "still on its way");
    running.read_back_answered(Some(reading(None, Some(41), None)), None, &settings);
    assert_eq!(outcome(&running), Some(&Outcome::Verified("41 % open".to_owned())));
}

#[test]
fn a_clock_is_verified_when_it_shows_the_time() {
    let settings = config::Commands::default();
    let noon = CivilTime { year: 2026, month: 1, day: 1, hour: 12, minute: 0, second: 0 };
    let mut running = command(Action::SetClock, 0);
    running.action_answered(ACCEPTED, &settings);
    let answer = || Some(reading(None, None, Some(noon)));
    running.read_back_answered(answer(), Some(Duration::from_secs(3_600)), &settings);
    assert_eq!(outcome(&running), None);
    running.read_back_answered(answer(), Some(Duration::from_secs(59)), &settings);
    assert_eq!(outcome(&running), Some(&Outcome::Verified("its clock shows 2026-01-01T12:00:00".to_owned())));
}

#[test]
fn a_new_address_is_looked_for_also_where_the_answer_was_lost() {
    let settings = config::Commands::default();
    let address = Address::MbusPrimary(17);
    let silent = || Some(Answer::Lost(LineFault::Silent));
    let mut running = command(Action::SetAddress(address), 0);
    running.action_answered(Answer::Lost(LineFault::Silent), &settings);
    assert_eq!(running.task(CommandId(1)).read_back_at, Some(address));
    running.read_back_answered(silent(), None, &settings);
    assert_eq!(running.task(CommandId(1)).read_back_at, None, "now at its old address");
    running.read_back_answered(silent(), None, &settings);
    running.read_back_answered(Some(reading(None, None, None)), None, &settings);
    assert_eq!(outcome(&running), Some(&Outcome::Verified("answers at 17".to_owned())));
}

#[test]
fn a_meter_that_answers_at_its_old_address_did_not_get_the_new_one() {
    let settings = config::Commands::default();
    let mut running = command(Action::SetAddress(Address::MbusPrimary(17)), 0);
    running.action_answered(Answer::Lost(LineFault::Silent), &settings);
    running.read_back_answered(Some(Answer::Lost(LineFault::Silent)), None, &settings);
    running.read_back_answered(Some(reading(None, None, None)), None, &settings);
    assert_eq!(outcome(&running), Some(&Outcome::Failed("it still answers at its old address".to_owned())));
}

#[test]
fn what_an_earlier_owner_may_have_sent_is_only_read_back() {
    let again = command(Action::SetAddress(Address::MbusPrimary(17)), 1);
    assert!(matches!(again.stage, CommandStage::ReadingBack { .. }));
    assert!(matches!(command(Action::ValveClose, 1).stage, CommandStage::Ready { .. }), "safe to repeat");
}

#[test]
fn a_valve_that_may_have_moved_unseen_has_not_failed() {
    let settings = config::Commands { attempts: 1, valve_travel: Duration::ZERO, ..config::Commands::default() };
    let is_unknown = |running: &RunningCommand| matches!(outcome(running).expect("an end"), Outcome::Unknown(_));
    for (action, starts, may_have_acted) in
        [(Action::ValveClose, 0, false), (Action::ValveClose, 1, true), (Action::ReadNow, 1, false)]
    {
        let mut late = command(action, starts);
        late.deadline = UnixMillis(2);
        late.give_up_if_late(Instant::now(), UnixMillis(3));
        assert_eq!(is_unknown(&late), may_have_acted, "{late:?}");
    }
    let mut unanswered = command(Action::ValveClose, 0);
    unanswered.action_answered(Answer::Lost(LineFault::Silent), &settings);
    assert!(is_unknown(&unanswered), "{unanswered:?}");
    let mut unseen = command(Action::ValveClose, 0);
    unseen.action_answered(ACCEPTED, &settings);
    unseen.read_back_answered(Some(Answer::Lost(LineFault::Silent)), None, &settings);
    assert!(is_unknown(&unseen), "{unseen:?}");
}

#[test]
fn a_telegram_ends_with_what_came_back_or_unknown() {
    let settings = config::Commands::default();
    let mut running = command(Action::Raw(vec![0x10]), 0);
    running.action_answered(Answer::Heard(vec![0xE5, 0x01]), &settings);
    assert_eq!(outcome(&running), Some(&Outcome::Answered("E501".to_owned())));
    let mut running = command(Action::Raw(vec![0x10]), 0);
    running.action_answered(Answer::Lost(LineFault::Silent), &settings);
    assert!(matches!(outcome(&running), Some(Outcome::Unknown(_))));
}

#[test]
fn a_command_whose_deadline_comes_during_its_exchange_ends_as_that_exchange_does() {
    let mut running = command(Action::ValveClose, 0);
    (running.deadline, running.stage) = (UnixMillis(2), CommandStage::Sending);
    running.give_up_if_late(Instant::now(), UnixMillis(3));
    assert_eq!(outcome(&running), None);
    running.action_answered(ACCEPTED, &config::Commands::default());
    running.give_up_if_late(Instant::now(), UnixMillis(3));
    assert!(matches!(outcome(&running), Some(Outcome::Unknown(text)) if text.starts_with("sent")));
}

#[test]
fn an_action_that_is_not_safe_to_repeat_is_not_sent_again_after_the_lease_ended_in_its_exchange() {
    for (asked, is_sent_again) in [(false, true), (true, false)] {
        let mut running = command(Action::SetAddress(Address::MbusPrimary(7)), 0);
        running.action_failed(&TaskFailure::Denied { asked }, &config::Commands::default());
        assert_eq!(matches!(running.stage, CommandStage::Ready { .. }), is_sent_again);
    }
}
