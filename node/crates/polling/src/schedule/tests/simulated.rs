//! A line with simulated meters, driven through simulated time.

use base::timetable::Slot;
use proptest::prelude::*;

use super::*;

#[derive(Debug, Clone, Copy, PartialEq)]
enum Behaviour {
    Alive,
    Dead,
    Noisy,
    Refusing,
    Flaky,
}

/// What a simulated meter answers, and how long that takes, ms.
fn answer(behaviour: Behaviour, tries: u64) -> (ReadOutcome, u64) {
    match behaviour {
        Behaviour::Alive => (ReadOutcome::Read, 150),
        Behaviour::Dead => (ReadOutcome::Lost(LineFault::Silent), 900),
        Behaviour::Noisy => (ReadOutcome::Lost(LineFault::BadChecksum), 300),
        Behaviour::Refusing => (ReadOutcome::Refused("8: busy".to_owned()), 120),
        Behaviour::Flaky if tries.is_multiple_of(3) => (ReadOutcome::ChannelFailed("reset".to_owned()), 20),
        Behaviour::Flaky if tries.is_multiple_of(2) => (ReadOutcome::Read, 150),
        Behaviour::Flaky => (ReadOutcome::Lost(LineFault::Silent), 900),
    }
}

/// A line with simulated meters, and what became of each slot.
struct Line {
    schedule: Schedule,
    meters: Vec<ScheduledMeter>,
    behaviours: BTreeMap<MeterId, Behaviour>,
    begun: u64,
    now: u64,
    tries: u64,
    ends: BTreeMap<(MeterId, u64), Vec<String>>,
    /// How long after its slot began each reading came.
    delays: BTreeMap<(MeterId, u64), u64>,
    /// Time spent on meters known as silent.
    on_silent: u64,
}

impl Line {
    fn new(meters: Vec<(ScheduledMeter, Behaviour)>) -> Self {
        Self::at(START, limits(), meters)
    }

    fn at(begun: u64, limits: ScheduleLimits, meters: Vec<(ScheduledMeter, Behaviour)>) -> Self {
        let behaviours = meters.iter().map(|(scheduled, behaviour)| (scheduled.meter.id, *behaviour)).collect();
        let meters: Vec<_> = meters.into_iter().map(|(scheduled, _)| scheduled).collect();
        let schedule = fresh(limits, &meters, begun);
        let (ends, delays) = (BTreeMap::new(), BTreeMap::new());
        Self { schedule, meters, behaviours, begun, now: begun, tries: 0, ends, delays, on_silent: 0 }
    }

    fn close(&mut self) {
        for miss in self.schedule.close_slots(UnixMillis(self.now)) {
            self.ends.entry((miss.meter, miss.slot.0)).or_default().push(miss.reason.name().to_owned());
        }
    }

    fn run_until(&mut self, end: u64) {
        while self.now < end {
            self.close();
            match self.schedule.next(UnixMillis(self.now)) {
                NextRead::Poll(due) => self.poll(due),
                NextRead::Wait(Some(at)) => {
                    assert!(at.0 > self.now, "the schedule waits for a moment that has passed");
                    self.now = at.0;
                }
                NextRead::Wait(None) => self.now = end,
            }
        }
        self.close();
    }

    fn poll(&mut self, due: DueRead) {
        assert!(self.now < due.until.0, "meter {} is asked after its slot's end", due.meter);
        self.tries += 1;
        let silent = self.schedule.plans[&due.meter].is_silent(&self.schedule.limits);
        let (outcome, spent) = answer(self.behaviours[&due.meter], self.tries);
        self.now += spent;
        self.on_silent += if silent { spent } else { 0 };
        if matches!(outcome, ReadOutcome::Read | ReadOutcome::Refused(_)) {
            self.schedule.answered(due.meter, UnixMillis(self.now));
        }
        if outcome == ReadOutcome::Read {
            self.ends.entry((due.meter, due.slot.0)).or_default().push("read".to_owned());
            self.delays.insert((due.meter, due.slot.0), self.now - due.slot.0);
        }
        self.schedule.read_ended(due, outcome, Duration::from_millis(spent), UnixMillis(self.now));
    }

    /// Every slot of `scheduled` that ended, with what became of it.
    fn slots(&self, scheduled: &ScheduledMeter) -> Vec<(u64, Vec<String>)> {
        let open = scheduled.table.at(self.begun).map_or(self.begun, |slot| slot.begin);
        let ended = scheduled.table.between(open, self.now).filter(|slot| slot.end <= self.now);
        ended
            .map(|Slot { begin, .. }| (begin, self.ends.get(&(scheduled.meter.id, begin)).cloned().unwrap_or_default()))
            .collect()
    }
}

fn behaviours() -> impl Strategy<Value = Behaviour> {
    use Behaviour::{Alive, Dead, Flaky, Noisy, Refusing};
    prop_oneof![4 => Just(Alive), 2 => Just(Dead), 1 => Just(Noisy), 1 => Just(Refusing), 1 => Just(Flaky)]
}

const JOINED_SCHEDULES: [&str; 7] = [
    "every 20s; cron */3 * * * *",
    "every 90s in season",
    "every 45s off season",
    "every 10s off season; every 1m in season; daily 00:00",
    "cron */2 * * * *; monthly 15 00:01 priority high",
    "daily 23:59; daily 00:00 within 1m",
    "monthly 15 00:00; cron 5-9 0 * * *",
];

proptest! {
    #[test]
    fn every_slot_ends_exactly_once_as_read_or_missed(
        meters in prop::collection::vec((1_u32..40, 0_u32..40, behaviours()), 1..30),
        seconds in 1_u64..600,
    ) {
        let numbered = meters.into_iter().zip(1..);
        let mut line = Line::new(numbered.map(|((interval, offset, behaviour), id)| {
            (meter(id, interval, offset % interval), behaviour)
        }).collect());
        line.run_until(START + seconds * 1_000);
        for scheduled in &line.meters {
            for (slot, ends) in line.slots(scheduled) {
                prop_assert_eq!(ends.len(), 1, "meter {} slot {}: {:?}", scheduled.meter.id, slot, ends);
            }
        }
    }

    #[test]
    fn silent_meters_together_stay_within_their_share_and_one_exchange(
        dead in 1_u64..60, live in 0_u64..10, interval in 5_u32..60,
    ) {
        let all = (1..=dead).map(|id| (meter(id, interval, 0), Behaviour::Dead))
            .chain((dead + 1..=dead + live).map(|id| (meter(id, interval, 0), Behaviour::Alive)));
        let mut line = Line::new(all.collect());
        line.run_until(START + 3_600_000);
        let elapsed = line.now - START;
        prop_assert!(line.on_silent * 100 <= elapsed * 20 + 900 * 100, "{} of {elapsed} ms", line.on_silent);
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn every_slot_of_joined_and_seasonal_schedules_ends_exactly_once_and_no_other(
        meters in prop::collection::vec((prop::sample::select(&JOINED_SCHEDULES[..]), behaviours()), 1..12),
        seconds in 1_u64..1_200,
    ) {
        let numbered = meters.into_iter().zip(1..);
        let meters = numbered.map(|((schedule, behaviour), id)| (scheduled(id, &table(schedule)), behaviour));
        let mut line = Line::at(EVE, limits(), meters.collect());
        line.run_until(EVE + seconds * 1_000);
        let mut told = 0;
        for scheduled in &line.meters {
            for (slot, ends) in line.slots(scheduled) {
                prop_assert_eq!(ends.len(), 1, "meter {} slot {}: {:?}", scheduled.meter.id, slot, ends);
                told += 1;
            }
        }
        let open = |slot: &&(MeterId, u64)| line.schedule.plans[&slot.0].begin() == slot.1;
        prop_assert_eq!(line.ends.len(), told + line.ends.keys().filter(open).count());
    }
}

#[test]
fn live_meters_wait_for_at_most_one_exchange_of_a_silent_one() {
    let dead = (1..=40).map(|id| (meter(id, 10, 0), Behaviour::Dead));
    let live = (41..=45).map(|id| (meter(id, 10, 0), Behaviour::Alive));
    let mut line = Line::new(dead.chain(live).collect());
    line.run_until(START + 1_800_000);
    let live: Vec<_> = line.meters.iter().filter(|scheduled| scheduled.meter.id.0 > 40).cloned().collect();
    for meter in &live {
        // Every meter has to be asked once before anyone can know who is silent.
        let known = line.slots(meter).into_iter().filter(|(slot, _)| *slot > START + 60_000);
        known.for_each(|(slot, ends)| assert_eq!(ends, ["read"], "meter {} slot {slot}", meter.meter.id));
    }
    let late = line.delays.iter().filter(|((_, slot), _)| *slot > START + 60_000);
    let worst = late.map(|(_, delay)| *delay).max().unwrap_or(u64::MAX);
    // The spread of 10 %, one exchange, and the live ones themselves.
    assert!(worst <= 1_000 + 900 + 5 * 150, "a live meter waited {worst} ms");
}

/// In which of its slots a meter was asked.
fn asked_in(line: &Line, id: u64) -> Vec<usize> {
    let scheduled = line.meters.iter().find(|scheduled| scheduled.meter.id == MeterId(id)).unwrap();
    let ends = line.slots(scheduled).into_iter().enumerate();
    ends.filter(|(_, (_, ends))| ends[0] == "no-answer" || ends[0] == "read").map(|(n, _)| n).collect()
}

#[test]
fn a_silent_meter_beside_a_live_one_is_probed_with_growing_pauses_and_found_when_it_answers_again() {
    let mut line = Line::new(vec![(meter(1, 10, 0), Behaviour::Dead), (meter(2, 10, 0), Behaviour::Alive)]);
    line.run_until(START + 1_000_000);
    assert_eq!(asked_in(&line, 1), [0, 1, 2, 4, 8, 16, 32, 48, 64, 80, 96]);
    line.behaviours.insert(MeterId(1), Behaviour::Alive);
    line.run_until(START + 1_400_000);
    let last = line.slots(&line.meters[0]).pop().expect("slots ended");
    assert_eq!(last.1, ["read"]);
}

#[test]
fn where_nobody_answers_the_back_off_does_not_grow() {
    let mut line = Line::new(vec![(meter(1, 10, 0), Behaviour::Dead)]);
    line.run_until(START + 1_000_000);
    assert_eq!(asked_in(&line, 1), (0..100).collect::<Vec<_>>());
}

#[test]
fn after_a_repair_all_live_meters_are_read_in_the_next_slot_and_dead_ones_keep_to_their_share() {
    let behaviour = |id: u64| if id % 10 == 3 { Behaviour::Dead } else { Behaviour::Alive };
    let mut line = Line::new((1..=40).map(|id| (meter(id, 60, 0), behaviour(id))).collect());
    line.run_until(START + 3_600_000);
    line.behaviours.extend((1..=40).map(|id| (MeterId(id), Behaviour::Dead)));
    line.run_until(START + 7_200_000);
    line.behaviours.extend((1..=40).map(|id| (MeterId(id), behaviour(id))));
    let repaired = line.now;
    line.run_until(repaired + 180_000);
    for scheduled in line.meters.iter().filter(|scheduled| behaviour(scheduled.meter.id.0) == Behaviour::Alive) {
        let after = line.slots(scheduled).into_iter().filter(|(slot, _)| *slot > repaired);
        after.for_each(|(slot, ends)| assert_eq!(ends, ["read"], "meter {} slot {slot}", scheduled.meter.id));
    }
    let before = line.on_silent;
    line.run_until(repaired + 3_600_000);
    assert!(line.on_silent - before < 4 * 900 * 8, "{} ms", line.on_silent - before);
}

#[test]
fn one_answer_of_a_silent_meter_ends_the_back_off_of_the_others_on_its_line() {
    // A branch of the bus is cut off: half of the meters still answer.
    let mut line = Line::new((1..=20).map(|id| (meter(id, 60, 0), Behaviour::Alive)).collect());
    line.run_until(START + 600_000);
    line.behaviours.extend((1..=10).map(|id| (MeterId(id), Behaviour::Dead)));
    line.run_until(START + 7_200_000);
    line.behaviours.extend((1..=10).map(|id| (MeterId(id), Behaviour::Alive)));
    let is_first =
        |line: &Line| (1..=10).any(|id| line.delays.contains_key(&(MeterId(id), line.now - line.now % 60_000)));
    while !is_first(&line) {
        line.run_until(line.now + 1_000);
    }
    let found = line.now;
    line.run_until(found + 180_000);
    for scheduled in &line.meters {
        let after = line.slots(scheduled).into_iter().filter(|(slot, _)| *slot > found);
        after.for_each(|(slot, ends)| assert_eq!(ends, ["read"], "meter {} slot {slot}", scheduled.meter.id));
    }
}

#[test]
fn a_channel_that_opens_again_ends_the_back_off() {
    let mut line = Line::new(vec![(meter(1, 10, 0), Behaviour::Dead), (meter(2, 10, 0), Behaviour::Alive)]);
    line.run_until(START + 500_000);
    line.behaviours.insert(MeterId(1), Behaviour::Alive);
    line.schedule.end_back_off();
    line.run_until(START + 530_000);
    assert_eq!(asked_in(&line, 1).into_iter().rev().take(2).collect::<Vec<_>>(), [52, 51]);
}

#[test]
fn a_freeze_is_read_within_seconds_where_a_line_has_few_meters_and_as_fast_as_the_line_can_where_many() {
    for (meters, most) in [(1, 10_000 + 150), (250, 10_000 + 250 * 150)] {
        let freeze = table("daily 00:00; monthly 15 00:00 within 4h");
        let all = (1..=meters).map(|id| (scheduled(id, &freeze), Behaviour::Alive));
        let mut line = Line::at(EVE, ScheduleLimits::from(&config::Polling::default()), all.collect());
        line.run_until(MIDNIGHT + 3_600_000);
        let delays: Vec<_> = line.delays.iter().filter(|((_, slot), _)| *slot == MIDNIGHT).map(|(_, ms)| *ms).collect();
        assert_eq!(delays.len() as u64, meters);
        let worst = delays.into_iter().max().unwrap();
        assert!(worst <= most, "{meters} meters: the last is read after {worst} ms");
    }
}

#[test]
fn a_silent_meter_is_asked_at_every_freeze_whatever_its_back_off() {
    let union = table("every 1m; daily 00:00");
    let mut line = Line::at(EVE - 86_400_000 * 3, limits(), vec![(scheduled(1, &union), Behaviour::Dead)]);
    line.run_until(MIDNIGHT + 3_600_000);
    let midnights = line.slots(&line.meters[0]).into_iter().filter(|(slot, _)| slot % 86_400_000 == 0);
    let told: Vec<_> = midnights.map(|(_, ends)| ends[0].clone()).collect();
    assert_eq!(told, ["no-answer"; 4]);
}

#[test]
fn while_the_spool_fills_up_each_meter_is_read_in_one_of_n_slots_and_at_every_freeze() {
    let every_minute = (0..6).map(|id| (scheduled(id, &table("every 1m")), Behaviour::Alive));
    let daily = (scheduled(6, &table("daily 00:00")), Behaviour::Alive);
    let mut line = Line::at(EVE, at_once(), every_minute.chain([daily]).collect());
    line.schedule.set_throttle(Some(Throttle { every: 3, percent: 90 }));
    line.run_until(EVE + 13 * 60_000);
    for id in 0..6 {
        let ends: Vec<_> = line.ends.iter().filter(|((meter, _), _)| meter.0 == id).map(|(_, end)| &end[0]).collect();
        let expected = (id..).take(ends.len()).map(|turn| if turn % 3 == 0 { "read" } else { "spool-pressure" });
        assert_eq!(ends, expected.collect::<Vec<_>>(), "meter {id}");
        assert!(ends.len() >= 12);
    }
    assert!(line.delays.contains_key(&(MeterId(6), MIDNIGHT)), "a freeze is not passed over");
    line.schedule.set_throttle(None);
    let due = line.now;
    line.run_until(due + 3 * 60_000);
    let late = line.ends.iter().filter(|((_, slot), _)| *slot > due && *slot < due + 2 * 60_000);
    assert!(late.clone().count() > 0 && late.into_iter().all(|(_, end)| end[0] != "spool-pressure"));
}
