//! The forms that published price lists have, tried on plain quantities and billed: zones, days, rebates and hot water.

use super::case::{Case, YEAR, import_heat, import_months};
use super::office::{Clerk, Office, pick};

const ZONES: &str = "[[charge]]\nname = 'Base'\nbasis = 'capacity'\nper = 'year'\n\
                     zones = [{ up_to = 10, amount = 332.16 }, { price = 33.22 }]\n";
const HEAT_ZONES: &str = "[[charge]]\nname = 'Energy'\nbasis = 'heat'\nunit = 'MWh'\nper = 'year'\n\
                          zones = [{ up_to = 5, price = 80 }, { up_to = 10, price = 100 }, { price = 130 }]\n";
const DAILY: &str = "[[charge]]\nname = 'Standing'\nbasis = 'time'\nper = 'day'\nprice = 0.6012\n";
const REBATE: &str = "[[charge]]\nname = 'Rebate'\nbasis = 'time'\nper = 'year'\nprice = -36.50\n";
const HOT_WATER: &str = "[[charge]]\nname = 'Tap'\nbasis = 'hot-water'\nprice = 9.50\n";
const WATER: &str = "[[charge]]\nname = 'Water'\nbasis = 'water'\nprice = 1\n";
const COOLING: &str = "[[charge]]\nname = 'Cooling'\nbasis = 'temperature-difference'\nper = 'year'\nunit = 'MWh'\n\
                       constant = 860\nreference = 30\nsurcharge = { price = 2 }\n";
const RETURN: &str = "[[charge]]\nname = 'Return'\nbasis = 'return-temperature'\nper = 'year'\nunit = 'MWh'\n\
                      reference_by_supply = { 60 = 39, 70 = 35 }\nsurcharge = { price = 3 }\n";
const WINTER: &str = "[[charge]]\nname = 'Winter'\nbasis = 'heat'\nunit = 'MWh'\nprice = 100\nmonths = [1, 2]\n";

#[tokio::test]
async fn published_forms_are_tried_and_billed() {
    let meters = [
        "heat,Elm,1,1,",
        "tap,Elm,1,1,measures=hot-water",
        "only-heat,Elm,2,1,",
        "only-tap,Elm,2,2,measures=hot-water",
    ];
    let Some(office) = Office::open(&meters.map(str::to_owned)).await else { return };
    let clerk = &office.admin;
    examples_need_no_meter(clerk);

    import_heat(clerk, &["heat", "only-heat"]);
    import_months(clerk, "volume [m3]", &["tap", "only-tap"], |month| (100 + 4 * month).to_string());
    let case = Case { clerk, building: "1" };
    case.set("household=1 --account A --capacity 15");
    case.set_list("2025-01-01", &[ZONES, HEAT_ZONES, DAILY, REBATE, HOT_WATER, WATER].concat());
    let first = case.issue("--from 2025-01-01 --to 2025-07-01");
    clerk.run("reading correct tap 173 --of volume --time 2025-07-01 --reason photo");
    let second = case.issue("--from 2025-07-01 --to 2026-01-01");
    // 498.26 + 1,160.00 + 219.44 - 36.50, 48 m3 of hot water at 9.50, and 300 m3 through the heat meter: 2,597.20.
    assert_eq!([&first, &second].map(|run| case.statements(run, "amount").concat()), ["1335.80", "1261.40"]);
    assert_eq!(case.statements(&second, "charges/6/item charges/6/amount"), ["hot-water-difference|9.50"]);
    clerk.run(&format!("billing export {second} a.html --account A"));
    let page = clerk.read("a.html");
    let shown = ["(332.16 EUR + 5 kW × 33.22 EUR/kW)", "(900.00 EUR + 2 MWh × 130 EUR/MWh)", "0.6012 EUR × 184 days"];
    assert!(shown.iter().all(|part| page.contains(part)), "{page}");

    let lacking = Case { clerk, building: "2" };
    for home in ["1", "2"] {
        lacking.set(&format!("household={home} --account B{home}"));
    }
    lacking.set_list("2025-01-01", &[HEAT_ZONES, HOT_WATER].concat());
    assert_eq!(lacking.statements(&lacking.draft(YEAR), "problems"), ["hot-water-meter-missing", "home-meter-missing"]);
    lacking.set("household=1 --fact hot_water_area=0");
    assert_eq!(lacking.statements(&lacking.draft(YEAR), "amount problems")[0], "1160.00|");
}

fn examples_need_no_meter(clerk: &Clerk) {
    let command = |charges: &str, quantities: &str| {
        clerk.write("list.toml", &format!("name = 'example'\nfrom = 2025-01-01\ncurrency = 'EUR'\n{charges}"));
        format!("tariff import list.toml --dry-run {quantities}")
    };
    for (charges, quantities, total) in [
        (ZONES, "--capacity 8", "332.16"),
        (ZONES, "--capacity 15", "498.26"),
        (HEAT_ZONES, "--heat 7MWh", "600.00"),
        (HEAT_ZONES, "--heat '43.2 GJ'", "1160.00"),
        (DAILY, "--from 2025-02-01 --to 2025-03-01", "16.83"),
        (&[DAILY, REBATE].concat(), "--area 1", "182.94"),
        (&[HOT_WATER, WATER].concat(), "--hot-water 30 --water 200", "485.00"),
        (COOLING, "--heat 10MWh --water 344", "100.00"),
        (RETURN, "--heat 10MWh --supply 70 --return 37.5", "75.00"),
        // January and February have 32 % of a year's degree days.
        (WINTER, "--heat 10MWh", "320.00"),
        (
            "per = 'year'\narea_price = 17.5\nunit = 'MWh'\nheat_price = 600\ntax = 25",
            "--area 130 --heat 18.1MWh",
            "16418.75",
        ),
    ] {
        assert_eq!(pick(&clerk.json(&command(charges, quantities)), "homes/0/statement/total"), total, "{quantities}");
    }
    for (charges, quantities, error) in [
        (HEAT_ZONES, "--heat 18.1", "write it as 18.1kWh"),
        (COOLING, "--heat 10MWh", "give --water"),
        (ZONES, "--heat 10MWh", "give --capacity"),
        (DAILY, "--from 2024-12-01", "does not have the days"),
        (&HEAT_ZONES.replace("year", "day"), "", "month, year, term"),
    ] {
        clerk.is_refused(&command(charges, quantities), error);
    }
    clerk.is_refused("tariff import list.toml --yes --heat 1MWh", "--dry-run");
}
