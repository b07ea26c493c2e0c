//! What a resident is asked to pay follows from the letters that have reached her.

use super::delivery::{has, last_month, pdf_text, until_states};
use super::office::{Clerk, pick};
use super::post::{PostOffice, asked_cents};

const HOME: &str = "household set community=Elm building=3 household";

/// Gives the homes from 1 on these accounts, each with the user of its e-mail address, or none.
fn move_in(clerk: &Clerk, accounts: &[(&str, &str)]) {
    for (home, (account, user)) in (1..).zip(accounts) {
        clerk.run(&format!("{HOME}={home} --account {account} --name 'Tenant {account}' --area 50"));
        if !user.is_empty() {
            clerk.run(&format!("account set {account} --email {user}@example.com"));
        }
    }
}

fn advance(clerk: &Clerk, account: &str, euros: u32) {
    clerk.run(&format!("account advance {account} --day 2025-11-05 --amount {euros} --currency EUR"));
}

fn listed(clerk: &Clerk, run: u32) -> Vec<String> {
    clerk.list(&format!("mail list {run}"), "messages", "account state")
}

#[tokio::test]
async fn the_first_letter_states_the_whole_amount_and_an_account_is_listed_until_it_is_reached() {
    let Some(post) = PostOffice::with_homes(5).await else { return };
    let clerk = &post.office.admin;
    move_in(clerk, &[("A", "a"), ("B", "nobody"), ("C", ""), ("D", "later"), ("E", "")]);
    post.issue("billing draft --month 2025-11");
    advance(clerk, "A", 10);
    post.issue("billing correct 1");
    clerk.says("billing explain --run 2 --account A", &["its letter states the whole balance: 100.00 EUR"]);
    clerk.run("mail send 2 --yes");
    until_states(clerk, "2", "sent refused no-address waiting no-address").await;
    let first = post.letter("2", "a");
    has(
        &first,
        &["To be paid 100.00 EUR", "Due on", "IBAN 123"],
        &["Difference", "replaces", "Corrected", "Billed before"],
    );
    post.office.user("auditor", "--role viewer").run("mail print 2 looked-at.pdf");
    clerk.run("mail print 2 e.pdf --account E");
    let link = post.office.link("A");
    let page = post.page(&link).await;
    has(&page, &["To be paid 100.00 EUR", "2-000001.pdf"], &["Difference", "1-000001"]);

    advance(clerk, "E", 50);
    post.issue("billing correct 2");
    assert_eq!(listed(clerk, 3), ["B|unsent", "C|no-address", "D|unsent", "E|no-address"]);
    assert_eq!(post.page(&link).await, page, "another home's correction changes nothing");
    assert!(post.office.opens(&format!("{link}/2-000001.pdf")).await);
    clerk.run("billing export 2 a.pdf --account A");
    assert_eq!(pdf_text(clerk, "a.pdf"), first);
    clerk.run("account set B --email b@example.com");
    clerk.run("account set D --email d@example.com");
    clerk.run("mail send 3 --yes");
    until_states(clerk, "3", "sent no-address sent no-address").await;
    has(&post.letter("3", "b"), &["To be paid 220.00 EUR", "Due on"], &["Difference"]);
    has(&post.letter("3", "d"), &["To be paid 440.00 EUR", "Due on"], &["Difference"]);
    clerk.run("billing export 3 print-shop.pdf");
    assert_eq!(listed(clerk, 3), ["B|sent", "C|printed", "D|sent", "E|printed"]);
    let printed = ["To be paid 330.00 EUR", "Difference, in your favour 50.00 EUR", "replaces statement 2-000005"];
    has(&pdf_text(clerk, "print-shop.pdf"), &printed, &[]);

    // A correction that was not sent, and a repeat that was dropped, change nothing in what A has got.
    clerk.run("mail off");
    clerk.run("mail send 3 --account B --yes");
    advance(clerk, "A", 30);
    post.issue("billing correct 3");
    advance(clerk, "A", 5);
    post.issue("billing correct 4");
    clerk.run("mail on");
    post.until_outbox_is_empty().await;
    assert_eq!(listed(clerk, 5), ["A|unsent"]);
    clerk.run("mail send 5 --yes");
    until_states(clerk, "5", "sent").await;
    has(&post.letter("5", "a"), &["Difference, to be paid 5.00 EUR", "replaces statement 2-000001", "Due on"], &[]);
    has(&post.page(&link).await, &["5-000001.pdf", "2-000001.pdf", "since corrected"], &["4-000001"]);
    let totals = clerk.json("billing show 5");
    assert_eq!(pick(&totals, "totals/differences/EUR totals/balance_differences/EUR"), "0.00|25.00");
}

#[tokio::test]
async fn a_statement_that_is_taken_back_is_refunded_only_to_whoever_got_it() {
    let Some(post) = PostOffice::with_homes(3).await else { return };
    let clerk = &post.office.admin;
    move_in(clerk, &[("A", "a"), ("B", "b"), ("C", "c")]);
    post.issue("billing draft --month 2025-11");
    clerk.run("mail send 1 --account A --yes");
    until_states(clerk, "1", "sent unsent unsent").await;
    clerk.run(&format!("{HOME}=1 --from 2025-10-01 --account N --name Nina"));
    clerk.run(&format!("{HOME}=2 --from 2025-10-01 --account O --name Olga"));
    post.issue("billing correct 1");
    advance(clerk, "C", 10);
    post.issue("billing correct 2");
    let mut owed = listed(clerk, 3);
    owed.sort();
    assert_eq!(owed, ["A|unsent", "C|unsent", "N|no-address", "O|no-address"]);
    clerk.run("mail send 3 --yes");
    post.until_outbox_is_empty().await;
    let refund = post.letter("3", "a");
    assert_eq!([asked_cents(&post.letter("1", "a")), asked_cents(&refund)], [11_000, -11_000]);
    has(&refund, &["takes back"], &["IBAN", "Nina"]);
}

#[tokio::test]
async fn a_statement_has_one_content_alone_among_others_and_after_later_runs() {
    let Some(post) = PostOffice::with_homes(2).await else { return };
    let clerk = &post.office.admin;
    move_in(clerk, &[("A", "a"), ("B", "b")]);
    clerk.write("more.csv", "meter,day,energy [kWh]\nm1,2024-12-16,5240\nm1,2025-12-16,6440\n");
    clerk.run("billing import readings more.csv --reason 'on the day of the move'");
    clerk.run(&format!("{HOME}=1 --from 2025-12-16 --account N --name Nina"));
    post.issue("billing draft --month 2025-12");
    clerk.run("mail send 1 --yes");
    until_states(clerk, "1", "sent no-address sent").await;
    has(&post.letter("1", "a"), &["1 Dec 2024 to 15 Dec 2024"], &["16 Dec 2024", "60 kWh"]);
    post.issue("billing draft --month 2024-12");
    for account in ["A", "B"] {
        clerk.run(&format!("billing export 1 downloaded.pdf --account {account} --force"));
        clerk.run(&format!("mail print 1 printed.pdf --account {account} --force"));
        let mailed = post.letter("1", &account.to_lowercase());
        assert_eq!([pdf_text(clerk, "downloaded.pdf"), pdf_text(clerk, "printed.pdf")], [mailed.clone(), mailed]);
    }
}

#[tokio::test]
async fn the_monthly_information_goes_on_after_off_and_on_and_after_a_restore() {
    let Some(mut post) = PostOffice::with_homes(1).await else { return };
    let month = last_month().strftime("%Y-%m").to_string();
    let goes_on = format!("monthly information is sent from {month} on");
    let clerk = &post.office.admin;
    move_in(clerk, &[("A", "a")]);
    clerk.run(&format!("mail on --information-from {month}"));
    clerk.says("mail on", &[&goes_on]);
    clerk.run("mail off");
    clerk.says("mail on", &[&goes_on]);
    post.office.save("plant");
    post.office.restore_backup("plant").await;
    let clerk = &post.office.admin;
    clerk.says("mail status", &["mail is off"]);
    clerk.says("mail on", &[&goes_on]);
    post.office.until(&format!("SELECT is_queued FROM mailing WHERE mailing = '{month}'")).await;
    clerk.says("mail on --no-information", &["no monthly information"]);
}
