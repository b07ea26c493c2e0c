//! What lies between two runs, and what a run holds against the one before. Each case has a building of its own, whose home uses
//! 28 kWh a day unless the case says otherwise.

use jiff::ToSpan as _;

use super::office::{Clerk, Office, Reading, daily, items, pick};

/// What a register shows so many days after 1 November 2025; `None`: it was not read.
type Register = fn(i64) -> Option<i64>;

const fn steady(day: i64) -> i64 {
    20_000 + 28 * day
}

/// From 25 to 30 November it used only 4 kWh a day.
fn with_cold_week(day: i64) -> i64 {
    steady(day) - 24 * (day - 24).clamp(0, 6)
}

/// The name, building and home of each meter.
const METERS: [(&str, &str, Register); 25] = [
    ("cents", "cents,1", |day| Some(steady(day))),
    ("dropped", "dropped,1", |day| Some(steady(day))),
    ("estimate", "estimate,1", |day| (day <= 24).then(|| steady(day))),
    ("corrected", "corrected,1", |day| Some(steady(day))),
    ("gap", "gap,1", |day| Some(steady(day))),
    ("advance", "advance,1", |day| Some(steady(day))),
    ("ended", "ended,1", |day| Some(steady(day))),
    ("weak", "weak,1", |day| (day != -12).then_some(if day < -12 { steady(day) } else { 18 * (day + 12) })),
    ("megawatt", "megawatt,1", |day| (day != 25).then_some(if day < 25 { steady(day) } else { 0 })),
    ("sound", "sound,1", |day| (day != 10).then_some(if day < 10 { steady(day) } else { 28 * (day - 10) })),
    ("old", "successor,1", |day| (day <= 11).then(|| steady(day))),
    ("new", "successor,1", |day| (day >= 11).then(|| 28 * (day - 11) + 1)),
    ("twin-a", "twins,1", |day| Some(steady(day))),
    ("twin-b", "twins,1", |day| Some(steady(day))),
    ("moved", "moved,1", |day| {
        [-92, -61, -31, 0, 9, 30, 61].contains(&day).then(|| steady(day) - 16 * (day - 9).max(0))
    }),
    ("main", "losses,", |day| Some(60_000 + 63 * day + 25 * (day + 7).max(0))),
    ("below-1", "losses,1", |day| Some(steady(day))),
    ("below-2", "losses,2", |day| Some(steady(day) + 7)),
    ("early", "early,1", |day| Some(steady(day))),
    ("area", "area,1", |day| Some(steady(day))),
    ("copy-a", "copy-a,1", |_| None),
    ("copy-b", "copy-b,1", |_| None),
    ("placed", "unplaced,1", |day| Some(steady(day))),
    ("unplaced", "unplaced,", |day| Some(9_000 + 30 * day)),
    ("other", "other,1", |day| Some(steady(day))),
];

fn import(clerk: &Clerk, readings: impl Iterator<Item = (&'static str, i64, i64)>) {
    let line = |(meter, day, kwh): (&str, i64, i64)| {
        format!("{meter},{},{kwh}\n", jiff::civil::date(2025, 11, 1) + day.days())
    };
    clerk.write("readings.csv", &format!("meter,time,energy [kWh]\n{}", readings.map(line).collect::<String>()));
    clerk.run("billing import readings readings.csv --reason 'the former system'");
}

/// One building.
struct Case<'a> {
    clerk: &'a Clerk,
    building: &'static str,
}

impl Case<'_> {
    fn draft(&self, period: &str) -> String {
        pick(&self.clerk.json(&format!("billing draft {period} --for building={}", self.building)), "id")
    }

    #[track_caller]
    fn issue(&self, month: &str) -> String {
        let run = self.draft(&format!("--month {month}"));
        self.clerk.run(&format!("billing issue {run} --yes"));
        run
    }

    fn doubts(&self, run: &str) -> Vec<String> {
        let shown = self.clerk.json(&format!("billing show {run}"));
        items(&shown["totals"]["doubts"]).iter().map(|doubt| pick(doubt, "what/code")).collect()
    }

    fn statement(&self, run: &str, fields: &str) -> String {
        self.clerk.list(&format!("billing statements {run}"), "statements", fields).join(" ")
    }

    fn set_tariff(&self, values: &str) -> String {
        self.clerk.run(&format!("tariff set {0} --for building={0} {values}", self.building))
    }

    #[track_caller]
    fn is_stopped(&self, period: &str, why: &str) {
        self.clerk.is_refused(&format!("billing issue {} --yes", self.draft(period)), why);
    }

    fn november_rows(&self) -> Vec<String> {
        self.clerk.list(&format!("report bill --month 2025-11 --for building={}", self.building), "rows", "status")
    }
}

#[tokio::test]
async fn a_run_goes_on_from_the_issued_ones() {
    let Some(office) = Office::open(&METERS.map(|(name, place, _)| format!("{name},Elm,{place},"))).await else {
        return;
    };
    let clerk = &office.admin;
    let history = |(name, place, register): (&'static str, &'static str, Register)| {
        let first = if place.starts_with("losses") { -400 } else { -92 };
        (first..=95).filter_map(move |day| Some((name, day, register(day)?)))
    };
    import(clerk, METERS.into_iter().flat_map(history));
    for (meter, day, last) in
        [("weak", "10-20", steady(-12)), ("megawatt", "11-26", steady(25)), ("sound", "11-11", steady(10))]
    {
        clerk.run(&format!(
            "meter exchange {meter} --time 2025-{day} --final {last} --first 0 --reason 'its time was up'"
        ));
    }
    let homes = std::collections::BTreeSet::from_iter(
        METERS.iter().map(|(_, place, _)| *place).filter(|it| !it.ends_with(',')),
    );
    let homes: String = homes.iter().map(|place| format!("Elm,{place},{},80\n", place.replace(',', "-"))).collect();
    clerk.write("homes.csv", &format!("community,building,household,account,area\n{homes}"));
    clerk.run("billing import households homes.csv");
    clerk.run("tariff set standard --from 2025-01-01 --currency EUR --fixed 9.50 --heat-price 0.14 --tax 19");
    let case = |building| Case { clerk, building };

    a_price_in_cents_is_stopped_and_an_ordinary_rise_passes(&case("cents"));
    a_tariff_that_drops_charges_is_confirmed_once(&case("dropped"));
    the_next_run_carries_what_an_estimate_missed(&case("estimate"));
    a_corrected_boundary_is_billed_once(&case("corrected"));
    case("gap").issue("2025-10");
    case("gap").is_stopped("--from 2025-11-02 --to 2025-12-01", "the days from 2025-11-01 until 2025-11-02");
    a_late_advance_is_deducted_once(&case("advance"));
    an_advance_before_the_first_run_is_not_lost(&case("early"));
    an_account_that_has_ended_needs_a_correction(&case("ended"));
    a_first_price_and_a_new_area_are_compared(&case("area"));

    assert_eq!(case("weak").november_rows(), ["held"]);
    assert_eq!(case("megawatt").november_rows(), ["manual", "held"]);
    assert_eq!(case("sound").november_rows(), ["manual", "manual"]);
    let successor = case("successor");
    assert_eq!(successor.doubts(&successor.draft("--month 2025-11")), ["beside-successor"]);
    case("twins").is_stopped("--month 2025-11", "twin-a and twin-b are one device");
    clerk.run("household set community=Elm building=moved household=1 --from 2025-11-10 --account N-1");
    assert_eq!(case("moved").november_rows(), ["measured", "measured"]);
    case("losses").set_tariff("--from 2025-01-01 --currency EUR --heat-price 0.14 --allocation meters");
    case("losses").is_stopped("--month 2025-11", "main counted 157 % of the heat of the homes, after 112 %");
    a_draft_is_stale_only_by_what_concerns_it(&case("other"));
    one_device_is_not_billed_by_two_runs(&office, &case("copy-a"), &case("copy-b"));
    an_added_label_outdates_an_issued_run(&office, &case("unplaced")).await;
}

fn a_price_in_cents_is_stopped_and_an_ordinary_rise_passes(case: &Case<'_>) {
    case.set_tariff("--from 2025-01-01 --currency EUR --fixed 9.50 --heat-price 0.14 --tax 19");
    let october = case.draft("--month 2025-10");
    case.clerk.says(&format!("billing issue {october} --yes"), &["first bill 1 statement"]);
    case.set_tariff("--from 2025-11-01 --heat-price 15.2 --keep");
    case.is_stopped("--month 2025-11", "charges 15.2 EUR per kWh, after 0.14");
    assert!(
        case.set_tariff("--from 2025-11-01 --heat-price 0.152 --keep").contains("heat-price was 15.2, and is 0.152")
    );
    assert_eq!(case.statement(&case.issue("2025-11"), "total"), "163.24");
    case.clerk.is_refused("tariff set none --from 2025-11-01 --heat-price 1 --keep", "nothing to keep");
}

fn a_tariff_that_drops_charges_is_confirmed_once(case: &Case<'_>) {
    case.issue("2025-10");
    case.set_tariff("--from 2025-11-01 --currency EUR --heat-price 0.152");
    let run = case.draft("--month 2025-11");
    assert_eq!(case.doubts(&run), ["charge-dropped", "tax-changed"]);
    case.clerk.is_refused(&format!("billing confirm {run} --all"), "reason");
    case.clerk.is_refused(&format!("billing confirm {run} abcdef --reason agreed"), "has no doubt abcdef");
    case.clerk.run(&format!("billing confirm {run} --all --reason 'a new contract'"));
    case.clerk.says(&format!("billing draft {run}"), &["confirmed by admin: a new contract", "make it final"]);
    case.clerk.run(&format!("billing issue {run} --yes"));
    case.issue("2025-12");
}

fn the_next_run_carries_what_an_estimate_missed(case: &Case<'_>) {
    let november = case.issue("2025-11");
    assert_eq!(case.statement(&november, "status total"), "estimated|151.25");
    import(case.clerk, (25..=95).map(|day| ("estimate", day, with_cold_week(day))));
    case.clerk.says("billing list", &["out of date (1 statement, 23.99 EUR too much)"]);
    let december = case.issue("2025-12");
    let carried = "charges/2/item charges/2/from charges/2/quantity charges/2/remarks total";
    assert_eq!(case.statement(&december, carried), "heat-difference|2025-11-01|-144|estimate-replaced|131.92");
    assert!(!case.clerk.run("billing list").contains("out of date"));
    // November is calculated whole, so it takes back what December has.
    let correction = pick(&case.clerk.json(&format!("billing correct {november}")), "id");
    assert_eq!(case.statement(&correction, "heat_kwh total difference"), "696|151.25|0.00");
}

fn a_corrected_boundary_is_billed_once(case: &Case<'_>) {
    let [november, december] = ["2025-11", "2025-12"].map(|month| case.issue(month));
    case.clerk.run(&format!("reading correct corrected {} --time 2025-12-01 --reason photo", steady(30) + 20));
    let correction = pick(&case.clerk.json(&format!("billing correct {november}")), "id");
    case.clerk.run(&format!("billing issue {correction} --yes"));
    case.clerk.says(&format!("billing show {december}"), &["out of date (1 statement, 3.33 EUR too much)"]);
    let january = case.issue("2026-01");
    let amounts = [correction, december, january].map(|run| case.statement(&run, "amount"));
    assert_eq!(amounts, ["129.90", "131.02", "128.22"]);
}

fn a_late_advance_is_deducted_once(case: &Case<'_>) {
    case.issue("2025-11");
    case.clerk.run("account advance advance-1 --day 2025-11-28 --amount 140 --currency EUR --months 2");
    assert_eq!(case.statement(&case.issue("2025-12"), "advances late_advances balance"), "280.00|140.00|-124.09");
    assert_eq!(case.statement(&case.issue("2026-01"), "advances late_advances"), "|");
}

fn an_advance_before_the_first_run_is_not_lost(case: &Case<'_>) {
    case.clerk.run("account advance early-1 --day 2025-10-05 --amount 70 --currency EUR");
    case.is_stopped("--month 2025-11", "account early-1 from 2025-10-05 until 2025-11-01 (70.00 EUR)");
    assert_eq!(case.statement(&case.issue("2025-10"), "advances"), "70.00");
    assert_eq!(case.statement(&case.issue("2025-11"), "advances"), "");
    case.clerk.run("account advance early-1 --day 2025-09-05 --amount 60 --currency EUR");
    case.is_stopped("--month 2025-12", "account early-1 from 2025-09-05 until 2025-10-01 (60.00 EUR)");
}

fn a_first_price_and_a_new_area_are_compared(case: &Case<'_>) {
    case.set_tariff("--from 2025-01-01 --currency EUR --area-price 0.5 --heat-price 14");
    assert_eq!(case.doubts(&case.draft("--month 2025-10")), ["price-unusual"]);
    case.set_tariff("--from 2025-01-01 --currency EUR --area-price 0.5 --heat-price 0.14");
    case.issue("2025-10");
    case.clerk.run("household set community=Elm building=area household=1 --from 2025-11-01 --area 800");
    assert_eq!(case.doubts(&case.draft("--month 2025-11")), ["area-changed"]);
}

fn an_account_that_has_ended_needs_a_correction(case: &Case<'_>) {
    case.clerk.run("household set community=Elm building=ended household=1 --from 2025-12-01 --account E-2");
    let november = case.issue("2025-11");
    case.clerk.run("account advance ended-1 --day 2025-11-28 --amount 140 --currency EUR");
    case.is_stopped("--month 2025-12", &format!("issued run {november} is wrong by 140.00 EUR"));
    let correction = pick(&case.clerk.json(&format!("billing correct {november}")), "id");
    case.clerk.run(&format!("billing issue {correction} --yes"));
    assert_eq!(case.statement(&correction, "advances"), "140.00");
    assert_eq!(case.statement(&case.issue("2025-12"), "account advances"), "E-2|");
}

fn a_draft_is_stale_only_by_what_concerns_it(case: &Case<'_>) {
    let run = case.draft("--month 2025-11");
    case.set_tariff("--from 2025-11-01 --currency EUR --heat-price 0.14");
    case.clerk.is_refused(&format!("billing issue {run} --yes"), "(tariff other)");
    case.clerk.run(&format!("billing draft {run}"));
    case.clerk.run("tariff set elsewhere --for building=gap --from 2025-11-01 --currency EUR --heat-price 0.15");
    case.clerk.run("account advance gap-1 --day 2025-11-05 --amount 10 --currency EUR");
    case.set_tariff("--from 2026-01-01 --per year --fixed 114 --unit MWh --heat-price 150 --keep");
    let kept = case.set_tariff("--from 2026-02-01 --heat-price 160 --keep");
    assert!(kept.contains("114 EUR/year") && kept.contains("160 EUR/MWh"), "{kept}");
    case.clerk.run(&format!("billing issue {run} --yes"));
}

fn one_device_is_not_billed_by_two_runs(office: &Office, first: &Case<'_>, second: &Case<'_>) {
    let readings = Vec::from_iter(daily(-30..=35, steady).into_iter().map(|it| Reading { device: "71234567", ..it }));
    office.store(&[("copy-a", readings.clone()), ("copy-b", readings)]);
    let run = second.draft("--month 2025-11");
    let issued = first.issue("2025-11");
    second.clerk.is_refused(&format!("billing issue {run} --yes"), &format!("(issue of run {issued})"));
    second.clerk.run(&format!("billing draft {run}"));
    second.clerk.is_refused(&format!("billing issue {run} --yes"), "copy-a and copy-b are one device");
    second.clerk.run(&format!("billing settle {run} copy-b --amount 0 --reason 'it is copy-a'"));
    second.clerk.run(&format!("billing issue {run} --yes"));
}

async fn an_added_label_outdates_an_issued_run(office: &Office, case: &Case<'_>) {
    let run = case.issue("2025-11");
    case.clerk.run("meter set unplaced household=1 --yes");
    office.node.flush().await;
    case.clerk.says(&format!("billing show {run}"), &["out of date (1 statement, 149.94 EUR too little)"]);
}
