#![allow(clippy::indexing_slicing, reason = "a test fails by panicking")]

use api_messages::admin as api;
use jiff::civil::date;

use super::*;
use crate::days::tests::days;
use crate::place::tests::place;

mod reconciliation;
mod sharing;

const KWH: i64 = 3_600_000;

/// A building in a period, whose meters use the same every day.
struct Building {
    period: Days,
    tariffs: Tariffs,
    entries: Vec<HouseholdEntry>,
    /// With joules a day.
    meters: Vec<(Place, i64)>,
    is_whole: bool,
    issued: Vec<api::Statement>,
    /// Of what all rows have.
    row: Row,
}

fn tariff() -> api::Tariff {
    api::Tariff { name: "T".into(), from: "2026-01-01".into(), currency: "eur".into(), ..Default::default() }
}

fn row() -> Row {
    let (from, to) = ("2026-11-01".to_owned(), "2026-12-01".to_owned());
    let row = api::BillRow { from, to, counter: "energy".into(), status: "measured".into(), ..Default::default() };
    RunRow::read(api::RunRow { row: Some(row), ..Default::default() }).expect("a row").row
}

fn read(statements: Vec<api::Statement>) -> Vec<Statement> {
    statements.into_iter().map(|stored| Statement::read(stored).expect("a statement")).collect()
}

/// What is stored of each is read back as the same.
fn stored(statements: &[Statement]) -> Vec<api::Statement> {
    let stored: Vec<_> = statements.iter().map(Statement::message).collect();
    assert_eq!(read(stored.clone()), statements);
    stored
}

impl Building {
    fn november(tariffs: &[api::Tariff]) -> Self {
        let tariffs = Tariffs::new(tariffs.iter().map(|tariff| Tariff::parse(tariff).expect("a tariff")).collect());
        Self {
            period: days("2026-11-01", "2026-12-01"),
            tariffs,
            entries: Vec::new(),
            meters: Vec::new(),
            is_whole: true,
            issued: Vec::new(),
            row: row(),
        }
    }

    fn home(mut self, flat: &str, area: Option<i64>, kwh_a_day: Option<i64>) -> Self {
        let (place, account) = (place("3", "1", flat), Some(format!("A{flat}")));
        self.meters.extend(kwh_a_day.map(|kwh| (place.clone(), kwh * KWH)));
        self.entries.push(HouseholdEntry { place, account, area: area.map(Into::into), ..Default::default() });
        self
    }

    fn main(mut self, unit: &str, joules_a_day: i64) -> Self {
        self.meters.push((place("3", unit, ""), joules_a_day));
        self
    }

    fn moving_in(mut self, flat: &str, day: i8, account: &str) -> Self {
        let (from, account) = (Some(date(2026, 11, day)), Some(account.to_owned()));
        self.entries.push(HouseholdEntry { place: place("3", "1", flat), from, account, ..Default::default() });
        self
    }

    fn statements(&self) -> Vec<api::Statement> {
        self.charged().0
    }

    /// Metered, billed, losses, vacant and not billed, and the meters of that.
    fn balance(&self) -> String {
        let api::Balance { metered_kwh, billed_kwh, losses_kwh, vacant_kwh, not_billed_kwh, not_billed_meters, .. } =
            self.charged().1.remove(0);
        [vec![metered_kwh, billed_kwh, losses_kwh, vacant_kwh, not_billed_kwh], not_billed_meters].concat().join(" ")
    }

    fn charged(&self) -> (Vec<api::Statement>, Vec<api::Balance>) {
        let (households, mut rows) = (households(self.entries.clone()), Vec::new());
        for (meter_id, (place, daily)) in (1..).zip(&self.meters) {
            rows.extend(self.tariffs.slices(self.period, place, households.get(place)).into_iter().map(|days| Row {
                meter_id,
                meter: format!("m{meter_id}"),
                labels: place.labels().into_iter().collect(),
                days,
                used: Some(daily * i64::from(days.count())),
                ..self.row.clone()
            }));
        }
        let (statements, balances) = statements(
            Terms { issued: &read(self.issued.clone()), ..Terms::new(self.period, &self.tariffs, self.is_whole) },
            &rows,
            &households,
        );
        (stored(&statements), balances.iter().map(Balance::message).collect())
    }

    /// Account, kWh, amount and problems.
    fn billed(&self) -> Vec<String> {
        let shown = |statement: &api::Statement| {
            let own = [&statement.account, &statement.heat_kwh, &statement.amount];
            let words = own.into_iter().chain(statement.problems.iter().map(|problem| &problem.code));
            words.filter(|word| !word.is_empty()).cloned().collect::<Vec<_>>().join(" ")
        };
        self.statements().iter().map(shown).collect()
    }
}

#[test]
fn a_two_part_tariff_for_a_heating_season_is_exact_and_capped_at_the_price_by_area() {
    let season = api::Tariff {
        from: "2026-11-15".into(),
        to: "2027-03-15".into(),
        per: "term".into(),
        area_price: "12".into(),
        heat_price: "0.16".into(),
        cap: "24".into(),
        ..tariff()
    };
    let mut building = Building::november(&[season]).home("1", Some(90), Some(50)).home("2", Some(90), Some(75));
    building.period = days("2026-11-15", "2027-03-15");
    assert_eq!(building.billed(), ["A1 6000 2040.00", "A2 9000 2160.00"]);
    let charges: Vec<_> =
        building.statements()[1].charges.iter().map(|charge| format!("{} {}", charge.item, charge.amount)).collect();
    assert_eq!(charges, ["area 1080.00", "heat 1440.00", "cap -360.00"]);
}

#[test]
fn charges_split_at_a_move_and_at_a_new_price() {
    let old = api::Tariff { fixed: "30".into(), heat_price: "100".into(), unit: "MWh".into(), ..tariff() };
    let new = api::Tariff { from: "2026-11-21".into(), heat_price: "50".into(), unit: "GJ".into(), ..old.clone() };
    let building = Building::november(&[old, new]).home("1", None, Some(100)).moving_in("1", 11, "B");
    assert_eq!(building.billed(), ["A1 1000 110.00", "B 2000 300.00"]);
}

#[test]
fn the_tariff_with_the_most_terms_applies() {
    let all = api::Tariff { from: "2026-06-01".into(), fixed: "1".into(), ..tariff() };
    let shop = api::Tariff {
        selector: "building=3,household=2".into(),
        fixed: "365".into(),
        per: "year".into(),
        currency: "JPY".into(),
        ..tariff()
    };
    let building = Building::november(&[shop, all]).home("1", None, Some(1)).home("2", None, Some(1));
    assert_eq!(building.billed(), ["A1 30 1.00", "A2 30 30"]);
}

#[test]
fn the_meter_of_a_building_is_shared_exactly_and_not_charged_itself() {
    let by = |allocation: &str| {
        let tariff = api::Tariff { heat_price: "1".into(), allocation: allocation.into(), ..tariff() };
        let homes = Building::november(&[tariff]).home("1", Some(50), Some(1)).home("2", Some(50), Some(2));
        homes.home("3", Some(50), Some(4)).main("", 1_000 * KWH / 30).main("1", 8 * KWH)
    };
    assert_eq!(by("").billed(), ["A1 30 30.00", "A2 60 60.00", "A3 120 120.00"]);
    assert_eq!(by("area").billed(), ["A1 333.334 333.33", "A2 333.333 333.33", "A3 333.333 333.33"]);
    assert_eq!(by("meters").billed(), ["A1 142.857 142.86", "A2 285.714 285.71", "A3 571.429 571.43"]);
    let moved = by("area").home("4", Some(50), None).moving_in("4", 7, "B").billed();
    assert_eq!(moved[2..], ["A3 250 250.00", "A4 50 50.00", "B 200 200.00"]);
}

#[test]
fn what_would_make_a_statement_wrong_is_a_problem() {
    let with = |tariff: api::Tariff| Building::november(&[tariff]).home("1", None, Some(1));
    let shared = |allocation: &str| api::Tariff { allocation: allocation.into(), ..tariff() };
    assert_eq!(Building::november(&[]).home("1", None, Some(1)).billed(), ["A1 30"]);
    assert_eq!(with(api::Tariff { to: "2026-11-20".into(), ..tariff() }).billed(), ["A1 30 0.00 no-tariff"]);
    assert_eq!(with(api::Tariff { area_price: "1".into(), ..tariff() }).billed(), ["A1 30 0.00 area-unknown"]);
    assert_eq!(with(shared("meters")).billed(), ["A1 30 0.00 building-meter-missing"]);
    assert_eq!(with(shared("area")).main("", KWH).billed(), ["A1 30 0.00 area-unknown nothing-to-share-by"]);
    assert_eq!(
        Building { is_whole: false, ..with(shared("meters")).main("", KWH) }.billed(),
        ["A1 30 0.00 building-incomplete"]
    );
    assert_eq!(
        with(api::Tariff { heat_price: "1".into(), ..tariff() }).home("2", None, None).billed()[1],
        "A2 0 0.00 home-meter-missing"
    );
}

#[test]
fn a_correction_takes_back_what_a_former_account_was_charged() {
    let building = || {
        Building::november(&[api::Tariff { heat_price: "0.1".into(), ..tariff() }]).home("1", None, Some(10)).home(
            "2",
            None,
            Some(10),
        )
    };
    let mut corrected = read(building().moving_in("1", 1, "B").statements());
    compare(&mut corrected, read(building().statements()));
    let shown = |new: &api::Statement| {
        format!("{} {} {} {}", new.account, new.changed, new.heat_difference_kwh, new.difference)
    };
    assert_eq!(
        stored(&corrected).iter().map(shown).collect::<Vec<_>>(),
        ["B true 300 30.00", "A2 false 0 0.00", "A1 true -300 -30.00"]
    );
    let mut again = read(building().moving_in("1", 1, "B").statements());
    compare(&mut again, corrected);
    assert_eq!(
        stored(&again).iter().map(shown).collect::<Vec<_>>(),
        ["B false 0 0.00", "A2 false 0 0.00", "A1 false 0 0.00"]
    );
}

#[test]
fn places_with_the_same_number_are_added_up_apart_and_other_labels_together() {
    let sums = |by| {
        let mut groups = Groups::new(by, Unit::KWH, Counter::Energy);
        for (building, flat, kwh) in [("10", "401", 1), ("9", "401", 2), ("9", "401", 4), ("9", "", 8)] {
            let mut labels = place(building, "", flat).labels();
            labels.insert("riser".into(), "east".into());
            groups.add(&Row { labels: labels.into_iter().collect(), used: Some(kwh * KWH), ..row() });
        }
        groups.finish().0.iter().map(|group| format!("{}: {}", group.name, group.used_in_unit)).collect::<Vec<_>>()
    };
    assert_eq!(sums("household"), [": 8", "Elm / 9 / 401: 6", "Elm / 10 / 401: 1"]);
    assert_eq!(sums("riser"), ["east: 9"], "the main meter of building 9 has counted its flat");
}

#[test]
fn a_stored_value_that_cannot_be_read_is_neither_zero_nor_a_default() {
    let tariff = api::Tariff { heat_price: "0.1".into(), ..tariff() };
    let sound = Building::november(&[tariff]).home("1", Some(50), Some(10)).statements().remove(0);
    let damages: [fn(&mut api::Statement); 7] = [
        |it| it.amount = "30,00".into(),
        |it| it.amount.clear(),
        |it| it.heat_kwh.clear(),
        |it| it.area = "large".into(),
        |it| it.from = "2026-11-31".into(),
        |it| it.status = "guessed".into(),
        |it| it.charges[0].item = "tax".into(),
    ];
    for damage in damages {
        let mut damaged = sound.clone();
        damage(&mut damaged);
        assert_eq!(Statement::read(damaged), None);
    }
    let sound = row().message(Unit::KWH);
    for row in
        [api::BillRow { status: "lost".into(), ..sound.clone() }, api::BillRow { counter: String::new(), ..sound }]
    {
        assert_eq!(RunRow::read(api::RunRow { row: Some(row), ..Default::default() }), None);
    }
}

#[test]
fn a_wide_expected_range_does_not_excuse_a_slip_beside_a_plausible_amount() {
    let far_amounts = |used: Option<i64>, range: Option<(i64, i64)>| {
        let expected = range.map(|(low, high)| (low, high, "area".to_owned()));
        let row = Row { used, expected, ..row() };
        Vec::from_iter([300, 14_800, 90_000].into_iter().filter(|amount| row.is_far_from(*amount)))
    };
    assert_eq!(far_amounts(Some(14_500), Some((0, 40_000))), [300, 90_000]);
    assert_eq!(far_amounts(Some(14_500), Some((8_000, i64::MAX))), [300, 90_000]);
    assert_eq!(far_amounts(Some(14_500), None), [300, 90_000]);
    assert_eq!(far_amounts(Some(14_500_000), Some((8_000, 23_000))), [300, 90_000]);
    assert_eq!(far_amounts(Some(0), Some((0, 40_000))), [90_000]);
    assert_eq!(far_amounts(None, Some((0, 40_000))), [90_000]);
    assert_eq!(far_amounts(None, None), [0; 0]);
}
