use api_messages::admin::{Flat, RowError, SetBuildingRequest};
use billing::{HouseholdEntry, Place};
use jiff::civil::date;
use meter_protocols::profile::Catalogue;
use plant_state::level::FeatureLevel;
use plant_state::registry::LineSpec;
use plant_state::{Entry, State, UnixMillis};
use status::testing;

use super::{BuildingPlan, Known, shown};

const AT: UnixMillis = UnixMillis(9);

/// The meters m1, m2 and l1-01234567, and `far` on a line of station S.
struct Plant {
    state: State,
    entries: Vec<HouseholdEntry>,
}

fn elm() -> Place {
    Place::of([("building", "Elm")])
}

/// `number|area|name|account|meter`, and `|hand` if that is read by hand.
fn flat(row: &str) -> Flat {
    let mut cells = row.split('|').map(str::to_owned);
    let [household, area, name, account, meter, hand] = [(); 6].map(|()| cells.next().unwrap_or_default());
    Flat {
        household,
        area,
        name: Some(name),
        account: Some(account),
        meter,
        by_hand: hand == "hand",
        ..Flat::default()
    }
}

fn told(faults: &[RowError]) -> Vec<String> {
    faults.iter().map(|fault| format!("{} {} {}", fault.row, fault.column, fault.code)).collect()
}

impl Plant {
    fn new() -> Self {
        let mut state = testing::cluster_of_three();
        state.level = FeatureLevel::NEWEST;
        let labels = [("station".to_owned(), "S".to_owned())].into();
        let lines = vec![LineSpec { labels, ..testing::line("of-s", [].into()) }];
        let meters = vec![testing::meter("l1-01234567", "l1", 9), testing::meter("far", "of-s", 1)];
        testing::applied(
            &mut state,
            vec![Entry::ImportLines { at: AT, lines }, Entry::ImportMeters { at: AT, meters }],
        );
        Self { state, entries: Vec::new() }
    }

    fn with_known<T>(&self, work: impl FnOnce(&Known<'_>) -> T) -> T {
        work(&Known {
            serials: &[],
            state: &self.state,
            catalogue: &Catalogue::builtin(),
            households: &billing::households(self.entries.clone()),
            today: date(2026, 11, 20),
            has_area: false,
        })
    }

    fn plan(&self, flats: Vec<Flat>, from: &str) -> BuildingPlan {
        let request = SetBuildingRequest { flats, from: from.to_owned(), ..SetBuildingRequest::default() };
        self.with_known(|known| BuildingPlan::new(&elm(), &request, None, known)).expect("a sound request")
    }

    fn check(&self, rows: &[&str], from: &str) -> BuildingPlan {
        self.plan(rows.iter().copied().map(flat).collect(), from)
    }

    fn save(&mut self, rows: &[&str], from: &str) -> BuildingPlan {
        let plan = self.check(rows, from);
        assert_eq!(told(&plan.faults.errors), [""; 0]);
        let meters = Entry::UpdateMeters { at: AT, meters: plan.meters.updates.clone() };
        testing::applied(&mut self.state, plan.meters.line_entry(AT).into_iter().chain([meters]).collect());
        self.entries.extend(plan.entries.iter().map(|(_, entry)| entry.clone()));
        plan
    }

    fn table(&self) -> Vec<Flat> {
        self.with_known(|known| shown(Some(&elm()), "", known)).flats
    }
}

fn changes_nothing(plan: &BuildingPlan) -> bool {
    plan.entries.is_empty() && plan.meters.updates.is_empty() && plan.faults.errors.is_empty()
}

#[test]
fn a_saved_table_is_shown_again_and_saving_either_once_more_changes_nothing() {
    let mut plant = Plant::new();
    let rows = ["10|72,5 m²|Ada|A|1234567", "", "9|60|Ben|B|m1", "9||||m2", "11|50|||W-7|hand"];
    plant.save(&rows, "");
    let further = Flat { name: None, account: None, ..flat("9||||m2") };
    let expected = [flat("9|60|Ben|B|m1"), further, flat("10|72.5|Ada|A|l1-01234567"), flat("11|50|||W-7|hand")];
    assert_eq!(plant.table(), expected);
    assert!(changes_nothing(&plant.check(&rows, "")) && changes_nothing(&plant.plan(plant.table(), "")));
}

#[test]
fn every_fault_is_told_by_its_row_and_column() {
    let rows = [
        "1|70|Ada|A|m1",
        "|70|||",
        "1|71|Ada|A|",
        "2|big|||m1",
        "3||Cem||nobody",
        "4|1,234|||m2|hand",
        "5|||||hand",
        "6||||far",
        "7,8||||",
        "9|-3|||",
        "as of May",
    ];
    let mut errors = told(&Plant::new().check(&rows, "").faults.errors);
    errors.sort();
    #[rustfmt::skip]
    let expected = [
        "10 area decimal-wrong", "11 account billing-field-missing",
        "2 household flat-number-missing", "3 household flat-twice", "4 area decimal-unreadable",
        "4 meter flat-meter-twice", "5 account flat-account-missing", "5 meter flat-meter-unknown", "6 area decimal-ambiguous",
        "6 meter flat-meter-on-line", "7 meter flat-meter-unnamed", "8 meter flat-meter-inherits", "9 household label-signs",
    ];
    assert_eq!(errors, expected);
}

#[test]
fn another_account_needs_its_day_and_leaves_the_past_alone() {
    let mut plant = Plant::new();
    plant.save(&["01|70|Ada|A|m1"], "");
    let errors = |plant: &Plant, row, from| told(&plant.check(&[row], from).faults.errors);
    assert_eq!(errors(&plant, "01|70|Ben|B|m1", ""), ["1 account flat-move-undated"]);
    assert_eq!(errors(&plant, "1|70|Ada|A|", ""), ["1 household zeros-lost"]);
    plant.save(&["01|70|Ben|B|m1"], "2026-11-10");
    assert_eq!(errors(&plant, "01|70|Ada|A|m1", "2026-11-01"), ["1 account flat-entered-later"]);
    plant.save(&["01|70|Benno|B|m1"], "");
    plant.save(&["01|70|Cem|C|m1"], "2026-12-01");
    assert!(changes_nothing(&plant.check(&["01|70|Cem|C|m1"], "2026-12-01")));
    let homes = billing::households(plant.entries);
    let tenancies = homes.iter().flat_map(|(place, home)| home.message(place).tenancies);
    let tenancies = Vec::from_iter(tenancies.map(|it| format!("{} {}", it.from, it.name)));
    assert_eq!(tenancies, [" Ada", "2026-11-10 Benno", "2026-12-01 Cem"]);
}

#[test]
fn a_meter_that_moves_or_is_left_out_is_warned_of() {
    let mut plant = Plant::new();
    plant.save(&["1||||m1", "2||||m2"], "");
    let warnings = told(&plant.check(&["1||||m2"], "").faults.warnings);
    assert_eq!(warnings, ["1 meter flat-meter-moves", "1 meter flat-meter-stays"]);
}

#[test]
fn a_new_floor_area_that_is_far_from_the_others_is_warned_of_once() {
    let mut plant = Plant::new();
    let rows = ["1|72|||", "2|650|||", "3|58|||", "4|140|||", "5|60|||"];
    assert_eq!(told(&plant.save(&rows, "").faults.warnings), ["2 area flat-area-unusual"]);
    assert_eq!(told(&plant.check(&rows, "").faults.warnings), [""; 0]);
    assert_eq!(told(&plant.check(&["3|5,8|||"], "").faults.warnings), ["1 area flat-area-unusual"]);
}

#[test]
fn new_meters_that_are_read_by_hand_get_the_lowest_free_addresses_unless_their_names_are_serial_numbers() {
    let mut plant = Plant::new();
    plant.save(&["1|50|||2|hand"], "");
    let plan = plant.check(&["2|50|||kitchen|hand", "3|50|||4|hand", "4|50|||bath|hand", "5|50|||attic|hand"], "");
    let numbers = plan.meters.updates.iter().map(|update| update.after.address.to_string()[..8].to_owned());
    assert_eq!(Vec::from_iter(numbers), ["00000001", "00000004", "00000003", "00000005"]);
}
