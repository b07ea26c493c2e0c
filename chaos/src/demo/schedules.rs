//! The schedules of the demo's meters: those of every second line are in words.

use api_messages::admin::MeterSpec;

/// `meters` come line by line.
pub(super) fn with_some_in_words(mut meters: Vec<MeterSpec>) -> Vec<MeterSpec> {
    let lines = meters.chunk_by_mut(|one, next| one.line == next.line);
    lines.skip(1).step_by(2).flatten().for_each(put_schedule_in_words);
    meters
}

/// The slots stay the same; the one at midnight is also that of the day.
fn put_schedule_in_words(meter: &mut MeterSpec) {
    let MeterSpec { interval_s, offset_s, .. } = *meter;
    let daily = if is_midnight(interval_s, offset_s) { "; daily 00:00" } else { "" };
    let offset = if offset_s > 0 { format!(" offset {offset_s}s") } else { String::new() };
    meter.schedule = format!("every {interval_s}s{offset}{daily}");
    (meter.interval_s, meter.offset_s) = (0, 0);
}

/// Whether a slot begins at midnight, UTC: the demo is there.
fn is_midnight(interval_s: u32, offset_s: u32) -> bool {
    offset_s == 0 && interval_s > 0 && 86_400_u32.is_multiple_of(interval_s)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn meter(line: &str, interval_s: u32, offset_s: u32) -> MeterSpec {
        MeterSpec { line: line.to_owned(), interval_s, offset_s, ..MeterSpec::default() }
    }

    #[test]
    fn meters_of_every_second_line_have_the_same_slots_in_words() {
        let meters =
            with_some_in_words(vec![meter("a", 10, 3), meter("b", 10, 0), meter("b", 7, 3), meter("c", 10, 0)]);
        let told: Vec<_> = meters.iter().map(|m| (m.interval_s, m.offset_s, m.schedule.as_str())).collect();
        let words = ["every 10s; daily 00:00", "every 7s offset 3s"];
        assert_eq!(told, [(10, 3, ""), (0, 0, words[0]), (0, 0, words[1]), (10, 0, "")]);
    }
}
