//! Classes of homes, and costs that go by the number of homes or devices.

use super::case::{Case, YEAR, import_heat, import_months, used};
use super::office::{Office, pick};

const TERM: &str = "--from 2025-01-01 --to 2025-04-01";

#[tokio::test]
async fn three_tariffs_bill_every_class_of_a_company() {
    let homes = ["home", "shop", "off", "cheat", "later", "own"];
    let Some(office) = Office::open(&homes.map(|home| format!("{home},Elm,1,{home},"))).await else { return };
    let clerk = &office.admin;
    let case = Case { clerk, building: "1" };
    import_heat(clerk, &["home", "shop", "cheat", "own"]);
    // One stands still for the whole term, and one from 1 February until its end.
    import_months(clerk, "energy [kWh]", &["off"], |month| {
        (used(month.min(12)) + used(month.max(15)) - used(15)).to_string()
    });
    import_months(clerk, "energy [kWh]", &["later"], |month| {
        (used(month.min(13)) + used(month.max(15)) - used(15)).to_string()
    });
    let classes = ["", "商铺", "停暖", "suspended", "Residential", "shop"];
    let rows = homes.iter().zip(classes).map(|(home, class)| format!("Elm,1,{home},{home},90,{class}\n"));
    clerk.write("file.csv", &format!("community,building,household,account,area,class\n{}", String::from_iter(rows)));
    clerk.says("billing import households file.csv --dry-run", &["suspended", "dwelling"]);
    clerk.run("billing import households file.csv");
    case.set("household=later --from 2025-02-01 --class suspended");
    clerk.is_refused("household set community=Elm building=1 --class shop", "set the class of each home");

    let set = |values: &str| clerk.json(&format!("tariff set {values} {TERM} --currency CNY --per term"));
    set("homes --for community=Elm,building=1 --area-price 12 --heat-price 0.16");
    assert_eq!(
        pick(&set("shops --for class=Shop --area-price 18 --heat-price 0.25"), "selector homes"),
        "class=shop|2"
    );
    set("contract --for household=own --area-price 1");
    set("contract --for building=1,community=Elm,household=own --area-price 15 --heat-price 0.2");
    let doubts = case.doubts(&case.draft(TERM)).join("; ");
    assert!(doubts.contains("homes of the class suspended are billed by tariff homes"), "{doubts}");
    assert_eq!(set("suspended --for class=停暖 --area-price 4.5")["homes"], 3);
    let run = case.draft(TERM);
    // The term has 5,400 kWh, of which January has 2,040. Its 31 of 90 days cost 372.00 by area, and the other days 265.50.
    let expected = ["cheat|405.00", "home|1944.00", "later|963.90", "off|405.00", "own|2430.00", "shop|2970.00"];
    assert_eq!(case.statements(&run, "account amount"), expected);
    assert_eq!(pick(&clerk.json(&format!("billing show {run}")), "totals/held"), "0");
    let mut doubts = case.doubts(&run);
    doubts.sort();
    assert_eq!(doubts.len(), 2, "{doubts:?}");
    assert!(doubts[0].starts_with("Elm / 1 / cheat has used 5400 kWh in the 90 days"), "{doubts:?}");
    assert!(doubts[1].starts_with("homes of the class shop are billed by tariff contract"), "{doubts:?}");
    clerk.run(&format!("billing confirm {run} --all --reason seen"));
    let run = case.issue_draft(run);
    case.set("household=cheat --class dwelling");
    clerk.says("billing list", &["out of date (1 statement, 1539.00 CNY too little)"]);
    let correction = pick(&clerk.json(&format!("billing correct {run}")), "id");
    assert_eq!(case.statements(&correction, "account amount")[0], "cheat|1944.00");

    // A building without any meter pays by area.
    clerk.write("file.csv", "community,building,household,account,area,class\nElm,old,1,old-1,60,unmetered\n");
    clerk.is_refused("billing import households file.csv", "--new-building");
    clerk.run("billing import households file.csv --new-building");
    set("by-area --for class=unmetered --area-price 24");
    let old = Case { clerk, building: "old" };
    assert_eq!(old.statements(&old.issue(TERM), "account amount"), ["old-1|1440.00"]);
}

#[tokio::test]
async fn costs_are_shared_per_home_or_per_device() {
    let allocators = ["a1,Elm,3,A", "a2,Elm,3,A", "a3,Elm,3,A", "b1,Elm,3,B"]
        .map(|it| format!("{it},rating_factor=1;due_date=none"));
    let water = ["wa,Elm,3,A", "wb,Elm,3,B"].map(|it| format!("{it},measures=hot-water"));
    let Some(office) = Office::open(&[allocators.as_slice(), &water].concat()).await else { return };
    let clerk = &office.admin;
    let case = Case { clerk, building: "3" };
    import_months(clerk, "allocator units", &["a1", "a2", "a3", "b1"], |month| (500 + used(month) / 10).to_string());
    import_months(clerk, "volume [m3]", &["wa", "wb"], |month| (100 + 4 * month).to_string());
    case.set("household=A --account A --area 150");
    case.set("household=B --account B1 --area 50");
    case.set("household=B --from 2025-05-01 --account B2");
    case.set_tariff("--from 2025-01-01 --currency EUR --preset germany");
    case.set_cost("Heizung", "--amount 2000 --part heating");
    case.set_cost("Abrechnung", "--amount 73 --shared-by home --labour 73");
    let file = "community,building,name,from,last day,amount,currency,part,Umlageschlüssel\n\
                Elm,3,Miete Verteiler,2025-01-01,2025-12-31,146,EUR,Heizung,Geräte\n\
                Elm,3,Miete Wasserzähler,2025-01-01,2025-12-31,14.60,EUR,Warmwasser,per device\n";
    clerk.write("file.csv", file);
    clerk.run("billing import costs file.csv");
    clerk.is_refused(
        &format!("cost set Gas community=Elm building=3 {YEAR} --amount 9 --currency EUR --shared-by home"),
        "is fuel",
    );
    let run = case.draft(YEAR);
    let fields = "charges/2/name charges/2/amount charges/3/amount charges/4/amount information/labour";
    let expected = [
        "Abrechnung|36.50|109.50|7.30|36.50",
        "Abrechnung|12.00|12.00|2.40|12.00",
        "Abrechnung|24.50|24.50|4.90|24.50",
    ];
    assert_eq!(case.statements(&run, fields), expected);
    assert_eq!(pick(&clerk.json(&format!("billing show {run}")), "totals/amounts/EUR"), "2233.60");
    clerk.run(&format!("billing export {run} b.html --account B1"));
    let page = clerk.read("b.html");
    let shown = ["146.00 EUR × 1 device × 120/365 ÷ 4 devices", "Costs to be shared", "2,000.00 EUR"];
    assert!(shown.iter().all(|part| page.contains(part)), "{page}");
}
