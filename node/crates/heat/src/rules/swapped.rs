//! Swapped sensors: while water flows, the return is warmer than the supply. In standing water that is common, and means nothing.

use super::check::{Check, DayGrade};
use super::window::Window;
use crate::finding::Kind;
use crate::physics::{self, KELVIN, ROOM};
use crate::statistics::median;

const FLOW_MINUTES_MIN: u16 = 3 * 60;
/// A meter whose supply is usually warmer by so many mK has turned if its return is, and has this share of the usual supply's warmth.
const FAR: f64 = 5.0 * KELVIN;
const HOT_SHARE: f64 = 0.6;

pub(super) fn checks(window: &Window<'_>) -> Vec<Check> {
    if !window.is_suspect(Kind::SwappedSensors, |_, day| day.difference().is_some_and(|it| it < -KELVIN)) {
        return Vec::new();
    }
    let usual = window
        .reference(Kind::SwappedSensors, &window.series(|_, day| day.difference()), |it, middle| it * middle < 0.0);
    let is_usually_right =
        usual.and_then(median).is_some_and(|usual| usual > FAR) || window.open(Kind::SwappedSensors).is_some();
    let hot = median(window.series(|_, day| Some(f64::from(day.supply?.max(day.return_?)))).into_iter().flatten());
    let is_hot = |return_: i32| hot.is_some_and(|hot| f64::from(return_) - ROOM > (HOT_SHARE * (hot - ROOM)).max(FAR));
    window.checks(|number, day| {
        // In summer a meter for hot water mostly has standing water.
        let is_chance = window.is_mild(number) && day.counted_volume.is_some();
        let difference = day.difference()?;
        // One reading without its flow may be of standing water, but then it would always be.
        let has_turned = is_usually_right && difference < -FAR && !is_chance && day.return_.is_some_and(is_hot);
        let is_bad = (day.reversed_minutes >= FLOW_MINUTES_MIN || has_turned) && difference < -KELVIN;
        let grade = DayGrade::of(is_bad, difference > KELVIN || day.reversed_minutes == 0);
        // Most calculators count nothing then, so all of the heat is at stake.
        let heat = day.counted_volume.map(|volume| physics::energy(volume as f64, difference.abs()));
        let check = Check::new(
            (day.flow_minutes >= FLOW_MINUTES_MIN).then_some(grade),
            day.supply?.into(),
            day.return_.map(f64::from),
            heat.unwrap_or(day.counted_energy.unwrap_or(0) as f64),
        );
        Some(check.urgent_if_costly())
    })
}
