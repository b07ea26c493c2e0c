//! An account number of another area, typed by mistake.

use super::two_communities;
use crate::billing::office::pick;

const OAK_HOME: &str = "household set community=Oak building=1 household=1 --from 2025-11-15";

#[tokio::test]
async fn an_account_of_another_area_is_refused_and_an_older_mistake_ends_when_it_is_taken_back() {
    let Some(office) = two_communities().await else { return };
    let oak = office.user("oak", "--role clerk --area community=Oak");
    let elm = office.user("elm", "--role clerk --area community=Elm");
    oak.is_refused(&format!("{OAK_HOME} --account E-1"), "belongs to a home outside your area");
    oak.write("homes.csv", "community,building,household,from,account\nOak,1,2,,O-2\nOak,1,1,2025-11-15,E-1\n");
    oak.is_refused("billing import households homes.csv --dry-run", "3  household  account E-1");
    oak.is_refused("billing import households homes.csv", "belongs to a home outside your area");
    assert_eq!(office.sql("SELECT COUNT(*) FROM household_entry"), "2");

    // As release 0.3.0 let the clerk do.
    office.admin.run(&format!("{OAK_HOME} --account E-1 --same-person"));
    oak.run("billing draft --month 2025-11");
    let told = oak.run("billing export 1 letters.html");
    assert!(told.contains("postal address is left out of 1 letter"), "{told}");
    let shown = ["mail list 1 -o json", "mail preview 1 E-1", "account list -o json"].map(|command| oak.run(command));
    let shown = (shown.concat() + &oak.read("letters.html")).to_lowercase();
    assert!(shown.contains("e-1") && !shown.contains("secret"), "{shown}");
    assert_eq!(pick(&oak.json("account list secret@example.com"), "accounts"), "");
    for clerk in [&oak, &elm] {
        clerk.is_refused("account revoke E-1", "also has a home outside your area");
    }

    oak.run(&format!("{OAK_HOME} --cancel"));
    oak.is_refused("account link E-1", "no household has or had account E-1");
    elm.says("account list E-1", &["Secret Lane"]);
    elm.run("account set E-1 --address 'New Lane 2'");
    elm.run("account advance E-1 --day 2025-12-01 --amount 10 --currency EUR");
    elm.run("account revoke E-1");
}
