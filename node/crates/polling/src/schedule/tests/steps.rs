//! Single steps of the schedule.

use meter_protocols::MissReason;

use super::*;

#[test]
fn a_retry_goes_behind_meters_not_tried_yet() {
    let mut schedule = fresh(at_once(), &[meter(1, 900, 0), meter(2, 900, 0)], START);
    let first = polled(&schedule, START);
    assert_eq!((first.meter, first.attempt), (MeterId(1), 1));
    let lost = ReadOutcome::Lost(LineFault::BadChecksum);
    schedule.read_ended(first, lost, Duration::from_millis(300), UnixMillis(START + 300));
    let second = polled(&schedule, START + 300);
    assert_eq!((second.meter, second.attempt), (MeterId(2), 1));
    schedule.read_ended(second, ReadOutcome::Read, Duration::from_millis(300), UnixMillis(START + 600));
    let third = polled(&schedule, START + 600);
    assert_eq!((third.meter, third.slot, third.attempt), (MeterId(1), first.slot, 2));
}

#[test]
fn a_meter_behind_an_optical_head_is_asked_three_times_a_day_at_most_and_ten_minutes_apart() {
    let mut optical = scheduled(1, &table("daily 00:00"));
    Arc::make_mut(&mut optical.meter).address = Address::Kmp(0);
    let mut schedule = fresh(at_once(), &[optical], MIDNIGHT);
    for (minute, next) in [(0, 10), (10, 20), (20, 24 * 60)] {
        let now = MIDNIGHT + minute * 60_000;
        let due = polled(&schedule, now);
        schedule.read_ended(due, ReadOutcome::Lost(LineFault::BadChecksum), Duration::ZERO, UnixMillis(now));
        assert_eq!(schedule.next(UnixMillis(now)), NextRead::Wait(Some(UnixMillis(MIDNIGHT + next * 60_000))));
    }
}

#[test]
fn a_read_that_the_slot_s_end_cut_short_is_not_offered_again_in_it() {
    for (asked, missed) in [(false, ("no-time", "", 0)), (true, ("no-time", "the slot ended between two questions", 1))]
    {
        let mut schedule = fresh(at_once(), &[meter(1, 10, 0)], START);
        let due = polled(&schedule, START);
        let now = UnixMillis(due.until.0 - 3);
        schedule.read_ended(due, ReadOutcome::TooLate { asked }, Duration::from_millis(1), now);
        assert_eq!(schedule.next(now), NextRead::Wait(Some(due.until)));
        let [miss] = &schedule.close_slots(due.until)[..] else { panic!("one slot ended") };
        assert_eq!((miss.reason.name(), miss.detail.as_str(), miss.attempts), missed);
        assert_eq!(polled(&schedule, due.until.0).slot, due.until, "the next slot is offered");
    }
}

#[test]
fn the_fault_of_an_earlier_attempt_is_the_reason_even_if_a_later_one_was_cut_short() {
    let mut schedule = fresh(at_once(), &[meter(1, 10, 0)], START);
    let first = polled(&schedule, START);
    schedule.read_ended(
        first,
        ReadOutcome::Lost(LineFault::BadChecksum),
        Duration::from_millis(300),
        UnixMillis(START + 300),
    );
    let second = polled(&schedule, START + 300);
    schedule.read_ended(
        second,
        ReadOutcome::TooLate { asked: true },
        Duration::from_millis(1),
        UnixMillis(second.until.0 - 3),
    );
    let misses = schedule.close_slots(second.until);
    assert_eq!(
        misses.iter().map(|miss| (miss.reason.name(), miss.attempts)).collect::<Vec<_>>(),
        [("bad-checksum", 2)]
    );
}

#[test]
fn slots_that_passed_while_the_line_could_not_be_read_say_why() {
    let mut schedule = fresh(limits(), &[meter(1, 10, 0)], START);
    schedule.block(MissReason::NoLease, String::new());
    let reasons: Vec<_> =
        schedule.close_slots(UnixMillis(START + 30_000)).into_iter().map(|miss| miss.reason.name()).collect();
    assert_eq!(reasons, ["no-lease"; 3]);
    schedule.unblock(UnixMillis(START + 30_000));
    let reasons: Vec<_> =
        schedule.close_slots(UnixMillis(START + 40_000)).into_iter().map(|miss| miss.reason.name()).collect();
    assert_eq!(reasons, ["no-time"]);
}

#[test]
fn an_outage_that_took_most_of_a_slot_is_its_reason_even_if_it_ended_in_time() {
    let (begin, reasons) = (START / 10_000 * 10_000, |misses: Vec<MissedSlot>| {
        Vec::from_iter(misses.iter().map(|miss| miss.reason.name()))
    });
    let mut schedule = fresh(limits(), &[meter(1, 10, 0)], START);
    schedule.block(MissReason::NoOwner, String::new());
    schedule.unblock(UnixMillis(begin + 9_000));
    assert_eq!(reasons(schedule.close_slots(UnixMillis(begin + 20_000))), ["no-owner", "no-time"]);
    schedule.stalled_until(UnixMillis(begin + 44_000));
    assert_eq!(reasons(schedule.close_slots(UnixMillis(begin + 50_000))), ["node-stalled", "node-stalled", "no-time"]);
}

#[test]
fn a_slot_that_had_begun_when_a_meter_was_registered_is_missed_only_if_the_meter_did_not_answer() {
    for (outcome, missed) in [(None, &[][..]), (Some(ReadOutcome::Lost(LineFault::BadChecksum)), &["bad-checksum"])] {
        let late = ScheduledMeter { due_since: UnixMillis(START + 1), ..meter(1, 10, 0) };
        let mut schedule = fresh(at_once(), &[late], START + 1);
        let due = polled(&schedule, START + 1);
        assert!(due.slot.0 <= START, "whoever registered it wants to see it answer");
        if let Some(outcome) = outcome {
            schedule.read_ended(due, outcome, Duration::from_millis(1), UnixMillis(START + 300));
        }
        let mut reasons = |slots: u64| {
            let now = due.until.plus(10_000 * slots);
            schedule.close_slots(now).into_iter().map(|miss| miss.reason.name()).collect::<Vec<_>>()
        };
        assert_eq!(reasons(0), missed);
        assert_eq!(reasons(1), ["no-time"], "the next one was due");
    }
}

#[test]
fn the_open_slot_of_a_disabled_meter_is_missed_and_that_of_a_removed_one_is_not() {
    let mut first = meter(1, 900, 0);
    let mut schedule = fresh(limits(), &[first.clone(), meter(2, 900, 0)], START);
    std::sync::Arc::make_mut(&mut first.meter).enabled = false;
    let misses = schedule.set_meters(&[first], UnixMillis(START + 1_000));
    let told: Vec<_> = misses.iter().map(|miss| (miss.meter.0, miss.reason.name())).collect();
    assert_eq!(told, [(1, "disabled")]);
}

/// A meter that is read every hour, and from a second after midnight on every ten minutes, from 00:03.
fn rescheduled_in_an_open_slot() -> Schedule {
    let mut schedule = fresh(at_once(), &[scheduled(1, &table("every 1h"))], MIDNIGHT);
    let (since, due_since) = (UnixMillis(MIDNIGHT + 1_000), UnixMillis(MIDNIGHT + 1_000));
    let changed = ScheduledMeter { since, due_since, ..scheduled(1, &table("every 10m offset 3m")) };
    assert_eq!(schedule.set_meters(&[changed], since), []);
    schedule
}

#[test]
fn a_slot_that_is_due_when_the_schedule_changes_is_still_read_and_then_the_new_schedule_holds() {
    let (mut schedule, now) = (rescheduled_in_an_open_slot(), UnixMillis(MIDNIGHT + 2_000));
    let due = polled(&schedule, now.0);
    assert_eq!(due.slot.0, MIDNIGHT);
    schedule.read_ended(due, ReadOutcome::Read, Duration::ZERO, now);
    assert_eq!(
        (schedule.close_slots(now), schedule.next(now)),
        (vec![], NextRead::Wait(Some(UnixMillis(MIDNIGHT + 180_000))))
    );
}

#[test]
fn such_a_slot_that_cannot_be_read_leaves_the_first_new_one_half_of_its_time() {
    let (mut schedule, middle) = (rescheduled_in_an_open_slot(), MIDNIGHT + 480_000);
    schedule.block(MissReason::LINE_DOWN, String::new());
    let misses = schedule.close_slots(UnixMillis(middle));
    assert_eq!(Vec::from_iter(misses.iter().map(|miss| (miss.slot.0, miss.reason.name()))), [(MIDNIGHT, "line-down")]);
    assert_eq!(polled(&schedule, middle).slot.0, MIDNIGHT + 180_000);
}

#[test]
fn a_meter_that_waits_for_its_season_has_no_slot_to_miss() {
    let waiting = scheduled(1, &table("every 15m in season"));
    let mut schedule = fresh(at_once(), &[waiting.clone(), scheduled(2, &waiting.table)], EVE);
    assert_eq!(schedule.next(UnixMillis(EVE)), NextRead::Wait(Some(UnixMillis(MIDNIGHT))));
    assert_eq!(schedule.close_slots(UnixMillis(EVE + 119_999)), []);
    let moved = ScheduledMeter { table: table("every 1m"), ..waiting };
    assert_eq!(schedule.set_meters(&[moved], UnixMillis(EVE + 10)), []);
    assert_eq!(polled(&schedule, EVE + 10).slot.0, EVE, "what it is told to do instead begins at once");
}

#[test]
fn a_schedule_without_any_more_moments_is_waited_for_without_end() {
    let never = Calendar { yearly: None, seasons: BTreeMap::new(), ..heated() };
    let never = Timetable::new(&"every 15m off season".parse().unwrap(), &never, &Zone::utc());
    let mut schedule = fresh(limits(), &[scheduled(1, &Arc::new(never))], START);
    assert_eq!(
        (schedule.next(UnixMillis(START)), schedule.close_slots(UnixMillis(START * 2))),
        (NextRead::Wait(None), vec![])
    );
}

#[test]
fn a_slot_that_began_before_the_meter_was_due_is_not_asked_for() {
    let since = UnixMillis(EVE + 1_000);
    let meter = ScheduledMeter { since, ..scheduled(1, &table("every 1m")) };
    let mut schedule = fresh(at_once(), &[meter], EVE + 2_000);
    assert_eq!(schedule.next(UnixMillis(EVE + 2_000)), NextRead::Wait(Some(UnixMillis(EVE + 60_000))));
    assert_eq!(schedule.close_slots(UnixMillis(EVE + 60_000)), []);
    assert_eq!(polled(&schedule, EVE + 60_000).slot.0, EVE + 60_000);
}

#[test]
fn a_clock_set_back_opens_no_slot_again() {
    let mut schedule = fresh(at_once(), &[meter(1, 10, 0)], START);
    let due = polled(&schedule, START);
    schedule.read_ended(due, ReadOutcome::Read, Duration::from_millis(100), UnixMillis(START + 100));
    assert_eq!(schedule.close_slots(UnixMillis(START + 10_000)), []);
    let earlier = UnixMillis(START - 60_000);
    assert_eq!(schedule.close_slots(earlier), []);
    assert_eq!(schedule.next(earlier), NextRead::Wait(Some(UnixMillis(due.slot.0 + 10_000))));
    // Nor by another timetable.
    assert_eq!(schedule.set_meters(&[meter(1, 5, 0)], earlier), []);
    assert_eq!(schedule.next(earlier), NextRead::Wait(Some(UnixMillis(due.slot.0 + 10_000))));
}

#[test]
fn the_higher_priority_goes_first_among_equals_and_never_before_a_live_meter_if_it_is_silent() {
    let names = ["every 1h priority low", "every 1h", "every 1h priority high"];
    let meters: Vec<_> = names.iter().zip(1..).map(|(name, id)| scheduled(id, &table(name))).collect();
    let mut schedule = fresh(at_once(), &meters, START);
    let order = |schedule: &mut Schedule, begin: u64| {
        let at = |n: u64| UnixMillis(begin + n * 1_000);
        let read = |n: u64| {
            let due = polled(schedule, at(n).0);
            schedule.read_ended(due, ReadOutcome::Read, Duration::from_millis(100), at(n));
            due.meter.0
        };
        (0..3).map(read).collect::<Vec<_>>()
    };
    assert_eq!(order(&mut schedule, START), [3, 2, 1]);
    let silent = ScheduleLimits { silent_after: 1, silent_probe_slots: 1, silent_share_percent: 100, ..at_once() };
    let mut schedule = fresh(silent, &meters, START);
    let lost = polled(&schedule, START);
    assert_eq!(lost.meter, MeterId(3));
    for _ in 0..3 {
        let due = DueRead { attempt: 1, ..lost };
        schedule.read_ended(due, ReadOutcome::Lost(LineFault::Silent), Duration::from_millis(900), UnixMillis(START));
    }
    schedule.close_slots(lost.until);
    assert_eq!(order(&mut schedule, lost.until.0), [2, 1, 3]);
}

#[test]
fn a_meter_at_which_the_channel_fails_does_not_keep_the_others_from_being_read() {
    let meters = [scheduled(1, &table("every 1h priority high")), scheduled(2, &table("every 1h priority low"))];
    let mut schedule = fresh(at_once(), &meters, START);
    let due = polled(&schedule, START);
    assert_eq!(due.meter, MeterId(1));
    schedule.read_ended(due, ReadOutcome::ChannelFailed("reset".to_owned()), Duration::ZERO, UnixMillis(START));
    assert_eq!(polled(&schedule, START).meter, MeterId(2));
}

/// What a read takes at 2400 bit/s, ms.
const READ_MS: u64 = 700;

#[test]
fn every_slot_of_250_meters_at_2400_bit_s_is_met_every_15_minutes() {
    let quarter = table("every 15m");
    let meters: Vec<_> = (1..=250).map(|id| scheduled(id, &quarter)).collect();
    let begun = EVE - EVE % 3_600_000;
    let mut schedule = fresh(ScheduleLimits::from(&config::Polling::default()), &meters, begun);
    let (mut now, mut read) = (begun, 0);
    while now < begun + 3_600_000 {
        assert_eq!(schedule.close_slots(UnixMillis(now)), []);
        match schedule.next(UnixMillis(now)) {
            NextRead::Poll(due) => {
                now += READ_MS;
                assert!(now < due.until.0);
                read += 1;
                schedule.read_ended(due, ReadOutcome::Read, Duration::from_millis(READ_MS), UnixMillis(now));
            }
            NextRead::Wait(at) => now = at.unwrap().0,
        }
    }
    assert_eq!(read, 4 * 250);
}

#[test]
fn of_a_thousand_lines_no_more_than_a_few_begin_in_the_same_second() {
    let quarter = table("every 15m");
    let limits = ScheduleLimits::from(&config::Polling::default());
    for count in [1, 20, 250] {
        let meters: Vec<_> = (1..=count).map(|id| scheduled(id, &quarter)).collect();
        let mut starts = BTreeMap::<u64, u32>::new();
        for line in 1..=1_000 {
            let mut schedule = Schedule::new(LineId(line), limits.clone());
            schedule.set_meters(&meters, UnixMillis(START));
            schedule.close_slots(UnixMillis(START + 900_000));
            let begin = START + 900_000 - (START + 900_000) % 900_000;
            let NextRead::Wait(Some(first)) = schedule.next(UnixMillis(begin - 1)) else { panic!("line {line}") };
            *starts.entry((first.0 - begin) / 1_000).or_default() += 1;
        }
        let most = starts.values().max().copied().unwrap_or(u32::MAX);
        // Over five seconds at least: half of `polling.spread_max`.
        assert!(most <= 250, "lines of {count} meters: {starts:?}");
    }
}

#[test]
fn what_the_owner_before_had_read_is_passed_on_before_and_after_the_meters_are_known() {
    let read = vec![(MeterId(1), UnixMillis(START / 60_000 * 60_000))];
    let mut schedule =
        Schedule::handed_over(LineId(1), at_once(), LineProgress { read: read.clone(), unread: Vec::new() });
    assert_eq!(schedule.progress().read, read);
    assert_eq!(schedule.set_meters(&[meter(1, 60, 0), meter(2, 60, 0)], UnixMillis(START)), []);
    assert_eq!(schedule.progress().read, read);
}
