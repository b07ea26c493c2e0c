//! A building in one table: saved as a whole or not at all, with a meter that is read by hand.

use super::office::{NOVEMBER, Office};
use crate::harness::complaint;

const IMPORT: &str = "household import flats.csv community=Elm building=3";
const FLATS: &str = "Flat;Area;Resident;Account;Meter;Read by hand\n1;72,5;Ada;A-1;one;\n2;60;Ben;A-2;87654321;yes\n";

#[tokio::test]
async fn a_building_is_saved_as_a_whole_or_not_at_all_and_its_meter_that_is_read_by_hand_is_billed() {
    let Some(mut office) = Office::open(&["one,,,,".to_owned()]).await else { return };
    let admin = &office.admin;
    let meters = admin.run("meter export -");
    admin.write("flats.csv", &format!("{FLATS}\n3;50;Cem;A-3;nobody;\n"));
    admin.is_refused(IMPORT, "5  meter   no meter has the name or serial number nobody");
    admin.write("flats.csv", FLATS);
    office.user("clerk", "--role clerk").is_refused(IMPORT, "adding or moving meter one needs the role engineer");

    // The journal fails, when the database has been given the households already.
    let journal = office.node.data_dir.join("journal");
    std::fs::remove_dir_all(&journal).ok();
    std::fs::write(&journal, "").expect("a file in place of the folder");
    admin.is_refused(IMPORT, "this node cannot keep a copy of it");
    std::fs::remove_file(&journal).expect("it is there");
    assert_eq!(admin.run("meter export -"), meters);
    assert_eq!(admin.list("household list", "households", "path"), [""; 0]);

    admin.says(IMPORT, &["2 households and 2 meters changed"]);
    admin.says(IMPORT, &["0 households and 0 meters changed"]);
    let shown = admin.list("household flats community=Elm building=3", "flats", "household area account meter by_hand");
    assert_eq!(shown, ["1|72.5|A-1|one|false", "2|60|A-2|87654321|true"]);

    // Its last reading does not end it, as that of a meter out of service would.
    office.node.flush().await;
    admin.run("reading enter 87654321 1000 --time '2025-11-01 00:00' --reason card");
    admin.run("reading enter 87654321 1100 --time '2025-11-06 00:00' --reason card");
    admin.run(&format!("billing draft {NOVEMBER} --for household=2"));
    assert_eq!(admin.list("billing rows 1", "rows", "row/status row/used_in_unit"), ["estimated|600"]);
    admin.run("reading enter 87654321 1650 --time '2025-12-01 00:00' --reason card");
    admin.run("billing draft 1");
    assert_eq!(admin.list("billing rows 1", "rows", "row/status row/used_in_unit"), ["manual|650"]);
    assert_eq!(office.sql("SELECT COUNT(*) FROM duty JOIN meter USING (meter_id) WHERE name = '87654321'"), "0");

    admin.write("more.csv", "flat,meter,by_hand\n3,attic,yes\n");
    let oak = office.user("oak", "--role engineer --area community=Oak");
    oak.is_refused("household import more.csv community=Oak building=1", "have somebody without an area enter");
    let elm = office.user("elm", "--role engineer --area community=Elm");
    elm.says("household import more.csv community=Elm building=3", &["0 households and 1 meter changed"]);

    admin.is_refused(
        "household set building=New household=1 --account N-1",
        "For a new building, enter its flats first",
    );
    admin.run("household set building=New household=1 --account N-1 --new-building");
    admin.run("cost set Repair building=New --from 2025-01-01 --last-day 2025-12-31 --amount 6 --currency EUR");

    let meters = admin.run("meter export -");
    office.server.kill();
    let moved = office.admin.command("household import flats.csv community=Elm building=4").output().expect("it runs");
    assert!(!moved.status.success() && complaint(&moved).contains("cannot be reached"), "{}", complaint(&moved));
    assert_eq!(office.admin.run("meter export -"), meters);
}
