//! A register stands still, a clerk settles its November, and then it shows all that was used meanwhile. Whenever that happens, the
//! account pays for what the register has counted.

use std::collections::{BTreeMap, BTreeSet};

use metering_model::meter::Quality;

use super::office::{Office, Reading, daily, items, pick};

const MONTHS: [&str; 3] = ["--month 2025-11", "--month 2025-12", "--month 2026-01"];
/// The day on which each of them is billed, from 1 November.
const BILLED_ON: [i64; 3] = [31, 62, 95];
/// The homes whose meters work. They have to be most, since they show the season.
const NEIGHBOURS: usize = 36;

#[derive(Debug, Clone, Copy)]
struct Standstill {
    /// The day of the last true reading, and that of the next.
    from: i64,
    until: i64,
    has_error: bool,
    /// With the same heat on every day, the register catches up with exactly the estimate.
    is_steady: bool,
}

/// Returns the kWh of the days before `day`. They differ by a third, unless the use `is_steady`.
fn used(day: i64, is_steady: bool) -> i64 {
    (-70..day).map(|day| if is_steady { 40 } else { 34 + (day * day * 7 + day * 3).rem_euclid(13) }).sum()
}

impl Standstill {
    fn all() -> Vec<Self> {
        let mut all = Vec::new();
        for (from, until) in [(10, 34), (10, 44), (14, 70), (18, 41), (5, 62)] {
            for (has_error, is_steady) in [(true, true), (true, false), (false, false)] {
                all.push(Self { from, until, has_error, is_steady });
            }
        }
        all
    }

    /// Whether it ends with a rise that may as well be a jump: the meter has reported no error, and stood still for months.
    const fn ends_like_a_jump(self) -> bool {
        !self.has_error && self.until - self.from > 50
    }

    fn name(self) -> String {
        format!("m{}-{}-{}-{}", self.from, self.until, self.has_error, self.is_steady)
    }

    fn readings(self, days: impl Iterator<Item = i64>) -> Vec<Reading> {
        let is_stale = |day: i64| self.from < day && day < self.until;
        let shown = daily(days, |day| 20_000 + used(if is_stale(day) { self.from } else { day }, self.is_steady));
        let flagged = |it: Reading| {
            if self.has_error && is_stale(it.day) { Reading { quality: Quality::METER_ERROR, ..it } } else { it }
        };
        shown.into_iter().map(flagged).collect()
    }
}

#[tokio::test]
async fn an_account_pays_what_its_register_has_counted_once_that_has_caught_up() {
    let cases = Standstill::all();
    let names = Vec::from_iter(cases.iter().map(|case| case.name()));
    let neighbours = Vec::from_iter((0..NEIGHBOURS).map(|nth| format!("n{nth}")));
    let homes = || neighbours.iter().chain(&names);
    let meters = homes().map(|name| format!("{name},Elm,{name},1,"));
    let Some(office) = Office::open(&Vec::from_iter(meters)).await else { return };
    let clerk = &office.admin;
    let households = String::from_iter(homes().map(|name| format!("Elm,{name},1,{name},90\n")));
    clerk.write("file.csv", &format!("community,building,household,account,area\n{households}"));
    clerk.run("billing import households file.csv");
    clerk.run("tariff set all --from 2025-01-01 --currency EUR --heat-price 0.10");

    let mut paid_cents = BTreeMap::<String, i64>::new();
    let mut read_from = -70;
    for (month, today) in MONTHS.into_iter().zip(BILLED_ON) {
        let steady = daily(read_from..=today, |day| 9_000 + used(day, true));
        office.store(&Vec::from_iter(neighbours.iter().map(|name| (name.as_str(), steady.clone()))));
        let readings = names.iter().zip(&cases).map(|(name, case)| (name.as_str(), case.readings(read_from..=today)));
        office.store(&Vec::from_iter(readings));
        read_from = today + 1;
        let run = pick(&clerk.json(&format!("billing draft {month}")), "id");
        let held = clerk.list(&format!("billing rows {run} --status held"), "rows", "row/meter");
        if month == MONTHS[2] {
            let jumped = cases.iter().filter(|case| case.ends_like_a_jump()).map(|case| case.name());
            assert_eq!(BTreeSet::from_iter(held.clone()), jumped.collect());
        }
        let settled = if month == MONTHS[0] { &names } else { &held };
        for meter in settled {
            clerk.run(&format!("billing settle {run} {meter} --amount 1150 --reason 'as agreed'"));
        }
        let left = clerk.list(&format!("billing rows {run} --status held"), "rows", "row/meter row/remarks");
        assert_eq!(left, [""; 0], "{month}");
        clerk.run(&format!("billing issue {run} --yes"));
        for statement in items(&clerk.json(&format!("billing statements {run}"))["statements"]) {
            let cents: i64 = pick(statement, "amount").replace('.', "").parse().expect("an amount");
            *paid_cents.entry(pick(statement, "account")).or_default() += cents;
        }
    }

    // Each of the three months is rounded to a cent.
    let excess =
        |case: &Standstill| paid_cents[&case.name()] - 10 * (used(92, case.is_steady) - used(0, case.is_steady));
    let caught_up = cases.iter().filter(|case| !case.ends_like_a_jump());
    let wrong = Vec::from_iter(caught_up.map(|case| (case.name(), excess(case))).filter(|(_, cents)| cents.abs() > 1));
    assert_eq!(wrong, []);
}
