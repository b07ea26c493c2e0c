//! A change of schedule together with moves of the line.

use std::collections::BTreeSet;

use meter_protocols::MissReason;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::line_update::first_slot;

const TICK_MS: u64 = 500;

fn due_since(moment: u64, schedule: &str) -> ScheduledMeter {
    let (table, due_since) = (table(schedule), UnixMillis(moment));
    ScheduledMeter { since: first_slot(due_since, &table), due_since, ..scheduled(1, &table) }
}

fn moved(schedule: &Schedule) -> Schedule {
    Schedule::handed_over(LineId(1), schedule.limits.clone(), schedule.progress())
}

/// Reads what is due, without taking time. No slot may be missed.
fn read_due(schedule: &mut Schedule, meter: &ScheduledMeter, now: u64) -> Vec<u64> {
    let (now, mut read) = (UnixMillis(now), Vec::new());
    assert_eq!(schedule.set_meters(std::slice::from_ref(meter), now), []);
    loop {
        assert_eq!(schedule.close_slots(now), []);
        let NextRead::Poll(due) = schedule.next(now) else { return read };
        schedule.read_ended(due, ReadOutcome::Read, Duration::ZERO, now);
        read.push(due.slot.0);
    }
}

#[test]
fn the_next_owner_reads_the_slot_that_was_due_by_the_former_schedule() {
    let schedule = fresh(at_once(), &[due_since(EVE, "every 10s")], EVE + 10_000);
    let changed = due_since(EVE + 12_000, "every 20s");
    assert_eq!(read_due(&mut moved(&schedule), &changed, EVE + 13_000), [EVE + 10_000]);
    assert_eq!(read_due(&mut moved(&schedule), &changed, EVE + 20_000), [EVE + 20_000], "not once it is over");
    let earlier = due_since(EVE + 9_000, "every 20s");
    assert_eq!(read_due(&mut moved(&schedule), &earlier, EVE + 13_000), [EVE], "nor if it began after the change");
}

#[test]
fn a_slot_that_began_while_the_line_was_busy_is_read_although_the_schedule_has_changed_since() {
    let mut schedule = Schedule::new(LineId(1), at_once());
    assert_eq!(read_due(&mut schedule, &due_since(EVE, "every 10s"), EVE), [EVE]);
    assert_eq!(read_due(&mut schedule, &due_since(EVE + 10_100, "every 20s"), EVE + 10_300), [EVE + 10_000]);
}

#[test]
fn a_slot_that_ended_unread_just_before_a_change_does_not_cost_the_next_one() {
    let mut schedule = fresh(at_once(), &[due_since(EVE, "every 10s")], EVE);
    schedule.block(MissReason::LineBusy, String::new());
    let (changed, now) = (due_since(EVE + 10_100, "every 20s"), UnixMillis(EVE + 10_300));
    let missed = schedule.set_meters(std::slice::from_ref(&changed), now);
    assert_eq!(missed.iter().map(|miss| (miss.slot.0, miss.reason.name())).collect::<Vec<_>>(), [(EVE, "line-busy")]);
    schedule.unblock(now);
    assert_eq!(read_due(&mut schedule, &changed, now.0), [EVE + 10_000]);
}

#[test]
fn a_due_slot_does_not_end_with_a_shorter_one_that_began_at_the_same_moment() {
    let mut schedule = fresh(at_once(), &[due_since(MIDNIGHT, "every 1h")], MIDNIGHT);
    let changed = due_since(MIDNIGHT + 59_900, "every 1m");
    assert_eq!(schedule.set_meters(std::slice::from_ref(&changed), changed.due_since), []);
    assert_eq!(read_due(&mut schedule, &changed, MIDNIGHT + 61_000), [MIDNIGHT, MIDNIGHT + 60_000]);
}

#[test]
fn the_read_of_a_shortened_slot_is_not_spread_beyond_its_end() {
    let wide = ScheduleLimits { spread_percent: 80, spread_max_ms: u64::MAX, ..limits() };
    let mut schedule = fresh(wide, &[due_since(MIDNIGHT, "every 1h")], MIDNIGHT);
    let changed = due_since(MIDNIGHT + 61_000, "every 1m");
    let mut read = (61..150).flat_map(|second| read_due(&mut schedule, &changed, MIDNIGHT + second * 1_000));
    assert_eq!(read.next(), Some(MIDNIGHT));
}

#[test]
fn a_slot_that_was_read_before_the_change_arrived_hides_no_slot_of_the_new_schedule() {
    let mut schedule = Schedule::new(LineId(1), at_once());
    for slot in [EVE, EVE + 10_000] {
        assert_eq!(read_due(&mut schedule, &due_since(EVE, "every 10s"), slot), [slot]);
    }
    let changed = due_since(EVE + 8_500, "every 20s offset 9s");
    for mut schedule in [moved(&schedule), schedule] {
        assert_eq!(read_due(&mut schedule, &changed, EVE + 10_500), [EVE + 9_000]);
    }
}

fn any_schedule() -> impl Strategy<Value = String> {
    (1..=3_u32, 0..10_u32).prop_map(|(tens, offset)| format!("every {tens}0s offset {offset}s"))
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn every_due_slot_is_read_whenever_the_schedule_changes_and_the_line_moves(
        (before, after) in (any_schedule(), any_schedule()),
        change_ms in 30_000..40_000_u64,
        lag_ms in 0..2_000_u64,
        moves in prop::collection::btree_set(55..85_u64, 0..4),
        spread_percent in 0..50_u32,
    ) {
        let (change, end) = (EVE + change_ms, EVE + 80_000);
        let (before, after) = (due_since(EVE, &before), due_since(change, &after));
        let mut schedule = Schedule::new(LineId(1), ScheduleLimits { spread_percent, ..limits() });
        let mut read = BTreeSet::new();
        for tick in 0..200 {
            let now = EVE + tick * TICK_MS;
            if moves.contains(&tick) {
                schedule = moved(&schedule);
            } else {
                read.extend(read_due(&mut schedule, if now < change + lag_ms { &before } else { &after }, now));
            }
        }
        for slot in before.table.between(EVE, change).chain(after.table.between(change, end)) {
            prop_assert!(read.contains(&slot.begin), "the slot at {} ms", slot.begin - EVE);
        }
    }
}
