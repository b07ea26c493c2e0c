//! An account is one person's, by every way in which a household is entered.

use super::delivery::{has, pdf_text, until_states};
use super::office::{Clerk, Office, pick};
use super::post::PostOffice;

const HOME: &str = "household set community=Elm building=3 household";
const OTHER_HOLDER: &str = "has or had another holder: Ada";

fn enter_ada_and_ben(clerk: &Clerk) {
    clerk.run(&format!("{HOME}=1 --account A --name Ada --area 50"));
    clerk.run(&format!("{HOME}=2 --account B --name Ben --area 50"));
    clerk.run("account set A --email ada@example.com --address 'Ada Lane 1'");
    clerk.run("account set B --email ben@example.com");
}

fn contact(clerk: &Clerk, account: &str) -> String {
    let all = clerk.list("account list", "accounts", "account name email address");
    all.into_iter().find(|it| it.starts_with(&format!("{account}|"))).expect("it is listed")
}

/// Gives a home another name from 16 November 2025 on, as release 0.5.0 did.
fn rename_unchecked(office: &Office, home: u32, name: &str) {
    let copied = "place_key, building_key, sort_key, region, station, community, building, unit, household, cancels, author, reason";
    office.sql(&format!(
        "INSERT INTO household_entry ({copied}, from_day, name, entered_at) SELECT {copied}, '2025-11-16', '{name}', UTC_TIMESTAMP(3) \
         FROM household_entry WHERE household = '{home}' LIMIT 1"
    ));
}

#[tokio::test]
async fn another_holder_is_refused_by_every_way_until_the_clerk_confirms_the_person() {
    let Some(post) = PostOffice::with_homes(3).await else { return };
    let office = &post.office;
    let clerk = &office.user("clerk", "--role clerk");
    enter_ada_and_ben(clerk);
    let link = office.link("A");
    for change in ["1 --from 2025-12-01 --name Dana", "1 --name Dana", "2 --from 2025-12-01 --account A --name Dana"] {
        clerk.is_refused(&format!("{HOME}={change}"), OTHER_HOLDER);
    }
    clerk.is_refused(&format!("{HOME}=2 --from 2025-12-01 --account A"), "no name shows");
    let heading = "community,building,household,from,account,name\n";
    clerk.write("moves.csv", &format!("{heading}Elm,3,3,,C,Cy\nElm,3,2,2025-12-01,A,Dana\n"));
    clerk.write("twice.csv", &format!("{heading}Elm,3,3,,C,Cy\nElm,3,2,2025-12-01,C,Dana\n"));
    clerk.write("flats.csv", "household,name,account\n1,Ada Miller,A\n");
    let table = "household import flats.csv community=Elm building=3";
    for command in ["billing import households moves.csv", table] {
        clerk.is_refused(&format!("{command} --dry-run"), OTHER_HOLDER);
        clerk.is_refused(&format!("{command} --same-person B"), OTHER_HOLDER);
    }
    clerk.is_refused("billing import households twice.csv", "account C has or had another holder");
    assert_eq!(office.sql("SELECT COUNT(*) FROM household_entry"), "2");

    clerk.run(&format!("{table} --same-person A"));
    clerk.run(&format!("{HOME}=1 --from 2025-12-01 --name 'Ada Smith' --same-person"));
    clerk.write("moves.csv", &format!("{heading}Elm,3,3,2025-12-01,A,A. Smith\n"));
    clerk.run("billing import households moves.csv --same-person A");
    has(&contact(clerk, "A"), &["ada@example.com|Ada Lane 1"], &[]);
    assert!(office.opens(&link).await);
    clerk.is_refused(&format!("{HOME}=1 --from 2026-01-01 --name Dana"), OTHER_HOLDER);

    let link = office.link("B");
    clerk.run(&format!("{HOME}=2 --cancel"));
    clerk.run(&format!("{HOME}=2 --account B --name Ben"));
    assert_eq!(contact(clerk, "B"), "B|Ben|ben@example.com|");
    clerk.run(&format!("{HOME}=2 --cancel"));
    clerk.run(&format!("{HOME}=2 --account B --name Dana --area 50"));
    assert_eq!(contact(clerk, "B"), "B|Dana||", "a new holder inherits no address");
    assert!(!office.opens(&link).await);

    post.issue("billing draft --month 2025-12");
    clerk.run(&format!("{HOME}=2 --cancel"));
    clerk.is_refused(&format!("{HOME}=2 --account B --name Eve"), "another holder: Dana");
    clerk.run(&format!("{HOME}=1 --from 2026-01-01 --account ''"));
    clerk.run(&format!("{HOME}=3 --from 2026-01-01 --account ''"));
    office.admin.run("account erase A --yes");
    assert_eq!(office.sql("SELECT COUNT(*) FROM account_holder WHERE names <> ''"), "0");
    clerk.is_refused(&format!("{HOME}=1 --from 2026-02-01 --account A --name Dana"), "is or was in use");
}

#[tokio::test]
async fn an_account_that_has_two_holders_already_is_reported_and_gets_nothing_until_that_is_settled() {
    let Some(post) = PostOffice::with_homes(2).await else { return };
    let office = &post.office;
    let clerk = &office.admin;
    enter_ada_and_ben(clerk);
    let [adas, bens] = ["A", "B"].map(|account| office.link(account));
    rename_unchecked(office, 1, "Dana");
    rename_unchecked(office, 2, "Ben Miller");
    post.issue("billing draft --month 2025-11");
    has(&office.problem("accounts-with-several-holders").await, &["2 accounts", "A, B"], &["Dana"]);
    clerk.says("account list --several-holders", &["Ada; Dana", "Ben; Ben Miller"]);
    clerk.run("mail send 1 --yes");
    until_states(clerk, "1", "refused refused").await;
    clerk.says("mail list 1", &["has several holders"]);
    clerk.says("mail print 1 held.pdf", &["several holders"]);
    has(&pdf_text(clerk, "held.pdf"), &["Dana"], &["Ada Lane"]);
    clerk.is_refused("account link A", "has several holders");
    assert!(!office.opens(&adas).await && !office.opens(&bens).await && post.server.all_messages().is_empty());

    clerk.run("account set B --same-person");
    assert!(office.opens(&bens).await);
    clerk.run(&format!("{HOME}=1 --from 2025-11-16 --account D --name Dana"));
    clerk.run("mail send 1 --state refused --yes");
    until_states(clerk, "1", "refused sent").await;
    post.issue("billing correct 1");
    office.until_gone("accounts-with-several-holders").await;
    clerk.run("mail send 2 --yes");
    until_states(clerk, "2", "sent no-address").await;
    has(&post.letter("2", "ada"), &["Ada Lane 1", "To be paid"], &["Dana", "Difference"]);
    assert_eq!(contact(clerk, "D"), "D|Dana||");
    assert_eq!(pick(&clerk.json("account list --several-holders"), "accounts"), "");
}
