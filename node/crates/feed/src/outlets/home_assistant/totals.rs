//! Turns a meter's registers into totals that never fall or leap. Home Assistant books every rise as consumption, and after a fall
//! the whole value.
//!
//! ```text
//!   register   9000  9001    12    12  9002  900000  900000  9003 | another device:  500   502
//!   total      9000  9001  9001  9001  9002    9002    9002  9003 |                 9003  9005
//! ```
//!
//! A reading's own flags compare it with the one before, which may be false itself. So each value is compared with the runs of values
//! that it may continue: the one that counts, a doubtful one, and the one that counted before.

use std::collections::BTreeMap;

use api_messages::admin::ExportRow;
use base::change_limits::ChangeLimits;
use metering_model::amount::Dimension;
use metering_model::meter::{Declaration, Quality, Role};
use serde::{Deserialize, Serialize};

/// A doubtful run that lasts this long is the register's new course.
const SETTLED_AFTER_MS: u64 = 86_400_000;

/// Of one meter. As JSON it is durable (docs/develop/formats.md).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct Totals {
    /// Of the last reading that was counted.
    pub slot: u64,
    /// By the number of their quantity.
    registers: BTreeMap<u32, Register>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Register {
    counted: Run,
    doubtful: Option<Run>,
    former: Option<Run>,
}

/// Values of one device that follow one another plausibly.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Run {
    identity: String,
    began_at: u64,
    /// The last one, and when it was read.
    value: i64,
    read_at: u64,
    /// What a value lacks of the total.
    carried: i64,
}

/// One register of a reading.
struct Sample<'a> {
    row: &'a ExportRow,
    dimension: Dimension,
    value: i64,
}

fn registers() -> impl Iterator<Item = &'static Declaration> {
    Declaration::all().filter(|quantity| quantity.role == Role::Register)
}

impl Totals {
    /// Counts `row`. To count one again changes nothing, unless it was decoded anew.
    pub(super) fn count(&mut self, row: &ExportRow, limits: &ChangeLimits) {
        self.slot = self.slot.max(row.slot);
        for quantity in registers() {
            let Some(value) = row.value(quantity.number) else { continue };
            let sample = Sample { row, dimension: quantity.measure.dimension, value };
            if let Some(register) = self.registers.get_mut(&quantity.number) {
                register.count(&sample, limits);
            } else if value > 0 && !sample.has_flag(Quality::INDEX_BACK.with(Quality::JUMP)) {
                let counted = Run::beginning_with(&sample, value);
                self.registers.insert(quantity.number, Register { counted, doubtful: None, former: None });
            }
        }
    }

    /// Makes each total equal to its register, as it is when a meter is first announced.
    pub(super) fn drop_carried(&mut self) {
        for Register { counted, doubtful, former } in self.registers.values_mut() {
            let carried = std::mem::take(&mut counted.carried);
            doubtful.iter_mut().for_each(|run| run.carried = run.carried.saturating_sub(carried));
            *former = None;
        }
    }

    /// Takes times beyond `latest` back to `now`: after a clock that was far ahead, no reading would count.
    pub(super) fn rewind(&mut self, latest: u64, now: u64) {
        for Register { counted, doubtful, former } in self.registers.values_mut() {
            for run in std::iter::once(counted).chain(doubtful).chain(former).filter(|run| run.read_at > latest) {
                run.read_at = now;
                run.began_at = run.began_at.min(now);
                self.slot = self.slot.min(now);
            }
        }
    }

    /// `row` with the totals in place of its registers.
    pub(super) fn shown_in(&self, mut row: ExportRow) -> ExportRow {
        for Declaration { number, .. } in registers() {
            let total = self.registers.get(number).map_or(0, |register| register.counted.total());
            row.set_value(*number, row.value(*number).map(|_| total));
        }
        row
    }
}

impl Register {
    fn count(&mut self, sample: &Sample<'_>, limits: &ChangeLimits) {
        let total = self.counted.total();
        let read_at = sample.row.read_at;
        if read_at <= self.doubtful.as_ref().unwrap_or(&self.counted).read_at {
            if read_at == self.counted.read_at && self.counted.is_of_device(sample) {
                // A corrected profile changes the register, and nothing was consumed.
                self.counted.carried = total.saturating_sub(sample.value);
                self.counted.value = sample.value;
            }
            return;
        }
        // Of several runs that the value may continue, it belongs to the nearest.
        let rise = |run: &Run| run.rise_to(sample, limits);
        let of_counted = rise(&self.counted).filter(|_| !sample.has_flag(Quality::UNIT_CHANGED));
        let of_former = self.former.as_ref().filter(|run| run.total_at(sample.value) >= total).and_then(rise);
        let of_doubtful = self.doubtful.as_ref().and_then(rise);
        let nearest = [of_counted, of_former, of_doubtful].into_iter().flatten().min();
        let is_nearest = |rise: Option<i128>| rise.is_some() && rise == nearest;
        let doubtful = self.doubtful.take();
        if is_nearest(of_counted) {
            self.counted.extend(sample);
        } else if let Some(mut former) = self.former.take_if(|_| is_nearest(of_former)) {
            former.extend(sample);
            self.go_on_with(former);
        } else if !self.counted.is_of_device(sample) || sample.has_flag(Quality::UNIT_CHANGED) {
            self.go_on_with(Run::beginning_with(sample, total));
        } else if let Some(mut doubtful) = doubtful.filter(|_| is_nearest(of_doubtful)) {
            doubtful.extend(sample);
            if read_at.saturating_sub(doubtful.began_at) >= SETTLED_AFTER_MS {
                self.go_on_with(doubtful);
            } else {
                self.doubtful = Some(doubtful);
            }
        } else {
            self.doubtful = Some(Run::beginning_with(sample, total));
        }
    }

    fn go_on_with(&mut self, run: Run) {
        self.former = Some(std::mem::replace(&mut self.counted, run));
    }
}

impl Run {
    fn beginning_with(sample: &Sample<'_>, total: i64) -> Self {
        Self {
            identity: sample.row.identity.clone(),
            began_at: sample.row.read_at,
            value: sample.value,
            read_at: sample.row.read_at,
            carried: total.saturating_sub(sample.value),
        }
    }

    fn extend(&mut self, sample: &Sample<'_>) {
        self.value = sample.value;
        self.read_at = sample.row.read_at;
        if self.identity.is_empty() {
            self.identity.clone_from(&sample.row.identity);
        }
    }

    const fn total(&self) -> i64 {
        self.total_at(self.value)
    }

    const fn total_at(&self, value: i64) -> i64 {
        value.saturating_add(self.carried)
    }

    fn is_of_device(&self, sample: &Sample<'_>) -> bool {
        let identity = &sample.row.identity;
        *identity == self.identity || identity.is_empty() || self.identity.is_empty()
    }

    /// `None` if `sample` cannot continue it.
    fn rise_to(&self, sample: &Sample<'_>, limits: &ChangeLimits) -> Option<i128> {
        let rise = i128::from(sample.value) - i128::from(self.value);
        let elapsed = sample.row.read_at.saturating_sub(self.read_at).into();
        let flags = match sample.dimension {
            Dimension::Energy => limits.energy_change(rise, elapsed, sample.row.power_milliwatt),
            Dimension::Volume => limits.volume_change(rise, elapsed, sample.row.flow_millilitre_per_hour),
            _ => Quality::default(),
        };
        (rise >= 0 && flags == Quality::default() && self.is_of_device(sample)).then_some(rise)
    }
}

impl Sample<'_> {
    fn has_flag(&self, flags: Quality) -> bool {
        self.row.quality.unwrap_or(0) & flags.0 != 0
    }
}

#[cfg(test)]
mod tests {
    use base::config::Sanity;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    const HOUR: u64 = 3_600_000;
    const KWH: i64 = 3_600_000;

    /// `12` is 12 kWh of the device a, `b12` of the device b, and `12!` in another unit.
    fn row(hour: u64, word: &str) -> ExportRow {
        let kwh: i64 = word.trim_matches(['b', '!']).parse().expect("a number");
        ExportRow {
            slot: hour * HOUR,
            read_at: hour * HOUR,
            energy_joule: Some(kwh * KWH),
            identity: if word.starts_with('b') { "b" } else { "a" }.to_owned(),
            quality: word.ends_with('!').then_some(Quality::UNIT_CHANGED.0),
            ..ExportRow::default()
        }
    }

    /// Counts `row`, and returns the total in kWh.
    fn count(totals: &mut Totals, row: ExportRow) -> i64 {
        totals.count(&row, &ChangeLimits::from(&Sanity::default()));
        totals.shown_in(row).energy_joule.expect("a total") / KWH
    }

    #[test]
    fn only_consumption_is_added() {
        for (hours_apart, registers, expected) in [
            (1, "0 9000 9001 12 12 0 9002", "0 9000 9001 9001 9001 9001 9002"),
            (1, "9000 9001 900000 900000 9002 9003", "9000 9001 9001 9001 9002 9003"),
            (1, "9000 9001 b500 b502 b3 b503", "9000 9001 9001 9003 9003 9004"),
            (1, "9000 b0 b2", "9000 9000 9002"),
            (1, "9000 b70000 9002", "9000 9000 9002"),
            (1, "9000 18002! 18004", "9000 9000 9002"),
            // A register that was reset or has rolled over, and one that returns after two days.
            (12, "9000 1 2 3 4", "9000 9000 9000 9002 9003"),
            (12, "9000 0 0 0 0 9040", "9000 9000 9000 9000 9000 9040"),
            // Time makes no false value plausible.
            (12, "9000 2000000 2000001 2000002 9003", "9000 9000 9000 9002 9003"),
        ] {
            let mut totals = Totals::default();
            let rows = registers.split(' ').zip(1..).map(|(word, number)| row(number * hours_apart, word));
            let shown = Vec::from_iter(rows.map(|row| count(&mut totals, row).to_string()));
            assert_eq!(shown.join(" "), expected, "{registers}");
        }
    }

    #[test]
    fn neither_a_redecode_nor_a_clock_that_was_ahead_disturbs_the_total() {
        let mut totals = Totals::default();
        let shown = [row(1, "9000"), row(1, "18000"), row(900, "18002")].map(|row| count(&mut totals, row));
        assert_eq!(shown, [9_000, 9_000, 9_002]);
        totals.rewind(3 * HOUR, 2 * HOUR);
        assert_eq!((totals.slot, count(&mut totals, row(3, "18003"))), (2 * HOUR, 9_003));
    }

    #[test]
    fn stored_totals_stay_readable() {
        let stored = r#"{"slot":3600000,"registers":{"1":{"doubtful":null,"former":null,"counted":
            {"identity":"a","began_at":0,"value":3600000,"read_at":3600000,"carried":36000000}}}}"#;
        assert_eq!(count(&mut serde_json::from_str(stored).expect("readable"), row(2, "2")), 12);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn a_total_never_falls_and_a_reading_counts_once(
            readings in prop::collection::vec((1_u64..30, "b?(1?[0-9]|900000[0-9])!?"), 0..40),
        ) {
            let mut totals = Totals::default();
            let mut hour = 0;
            let mut before = 0;
            for (hours_later, word) in readings {
                hour += hours_later;
                let total = count(&mut totals, row(hour, &word));
                let once = totals.clone();
                count(&mut totals, row(hour, &word));
                prop_assert!(total >= before && totals == once);
                before = total;
            }
        }
    }
}
