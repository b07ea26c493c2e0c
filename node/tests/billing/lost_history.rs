//! After a restore of the whole plant, nothing that has left the house is used again, and nothing that was taken away returns unasked.

use super::office::{Office, daily, pick};

const ELM: &str = "billing draft --month 2025-11 --for community=Elm";

async fn office() -> Option<Office> {
    let office = Office::open(&["flat,Elm,1,1,".to_owned(), "shop,Oak,1,1,".to_owned()]).await?;
    office.store(&["flat", "shop"].map(|meter| (meter, daily(-20..=40, |day| 5_000 + 10 * day))));
    for command in [
        "household set community=Elm,building=1,household=1 --account A",
        "household set community=Oak,building=1,household=1 --account B",
        "account set A --email a@example.com",
        "tariff set all --from 2025-10-01 --currency EUR --heat-price 0.1",
        "issuer set Works --address 'Mill Lane'",
    ] {
        office.admin.run(command);
    }
    Some(office)
}

async fn restore_plant(office: &mut Office) -> String {
    office.node.kill();
    office.on_its_machine("database restore old.dump --yes").expect("it is restored");
    office.restore_backup("old").await
}

#[tokio::test]
async fn a_restored_plant_gives_no_number_again_and_asks_before_it_issues_mails_or_opens_old_links() {
    let Some(mut office) = office().await else { return };
    let [revoked, kept] = ["A", "B"].map(|account| office.link(account));
    office.admin.run(ELM);
    office.save("old");
    office.admin.run("billing issue 1 --yes");
    office.admin.run("billing draft --month 2025-11 --for community=Oak");
    office.admin.run("account revoke A");

    let said = restore_plant(&mut office).await;
    assert!(["erasures", "issued and mailed", "--keep-links"].iter().all(|step| said.contains(step)), "{said}");
    let clerk = &office.admin;
    office.problem("cluster-restored").await;
    assert_eq!([office.opens(&revoked).await, office.opens(&kept).await], [false, false]);
    clerk.is_refused("billing issue 1 --yes --bill-again", "drafted before the restore");
    clerk.is_refused("billing draft 1", "drafted before the restore");
    let first = pick(&clerk.json(ELM), "id");
    assert!(first.parse::<u64>().expect("a number") > 1_000_000, "{first}");
    clerk.is_refused(&format!("billing issue {first} --yes"), "runs may have been issued");
    clerk.run(&format!("billing issue {first} --yes --bill-again"));
    clerk.is_refused(&format!("mail send {first} --yes"), "messages may have been sent");
    clerk.says(&format!("mail send {first} --yes --send-again"), &["1 message"]);

    clerk.says("database acknowledge", &["stay suspended"]);
    office.problem("links-suspended").await;
    clerk.is_refused("database acknowledge", "--keep-links or --revoke-links");
    clerk.run("account revoke A");
    let new = office.link("A");
    clerk.run("database acknowledge --keep-links");
    office.until_gone("links-suspended").await;
    assert_eq!(
        [office.opens(&revoked).await, office.opens(&kept).await, office.opens(&new).await],
        [false, true, true]
    );
    let oak = pick(&clerk.json("billing draft --month 2025-11 --for community=Oak"), "id");
    clerk.run(&format!("billing issue {oak} --yes"));
    // A script drafts more than one run a second.
    let [.., last] = [ELM; 5].map(|draft| pick(&clerk.json(draft), "id"));

    restore_plant(&mut office).await;
    let again = pick(&office.admin.json(ELM), "id");
    assert!(again.parse::<u64>().expect("a number") > last.parse().expect("a number"), "{again} after {last}");
    office.admin.run("database acknowledge --revoke-links");
    assert_eq!([office.opens(&revoked).await, office.opens(&kept).await], [false, false]);
}

#[tokio::test]
async fn users_rights_and_tokens_that_were_removed_after_a_backup_stay_removed_if_the_database_knows() {
    let Some(mut office) = office().await else { return };
    let [gone, demoted, robbed] = ["gone", "demoted", "robbed"].map(|name| office.user(name, "--role engineer"));
    office.save("old");
    office.admin.run("user remove gone --yes");
    office.admin.run("user set demoted --role viewer");
    office.admin.run(&format!("token remove {}", pick(&robbed.json("token list"), "tokens/0/id")));
    office.node.flush().await;

    let said = office.restore_backup("old").await;
    assert!(said.contains("remove user gone"), "{said}");
    for user in [gone, robbed] {
        assert!(!user.command("meter list").output().expect("it runs").status.success());
    }
    demoted.is_refused("account set A --email x@example.com", "needs the role clerk");
    // Nobody has a link, so there is nothing to decide.
    office.admin.run("database acknowledge");
    office.until_gone("cluster-restored").await;
    office.until_gone("links-suspended").await;
}
