//! Changes of billing data outlast the loss of the database together with a node.

use super::office::{Clerk, Office, daily, items, pick};
use crate::harness::{Node, complaint, eventually, voting};

const HOME: &str = "household set community=Elm,building=1,household";

/// Ada has left flat 1 to B, and C has flat 2.
async fn office() -> Option<Office> {
    let office = Office::open(&["flat,Elm,1,1,".to_owned()]).await?;
    office.store(&[("flat", daily(-20..=40, |day| 5_000 + 10 * day))]);
    for command in [
        &format!("{HOME}=1 --account A --name Ada"),
        &format!("{HOME}=1 --account B --name Bo --from 2025-12-01"),
        &format!("{HOME}=2 --account C"),
        "account set A --address 'Mill Lane'",
        "account set C --email wrong@example.com",
        "tariff set all --from 2025-10-01 --currency EUR --heat-price 0.1",
    ] {
        office.admin.run(command);
    }
    Some(office)
}

fn account(clerk: &Clerk, number: &str, fields: &str) -> String {
    let accounts = clerk.json("account list");
    pick(items(&accounts["accounts"]).iter().find(|it| it["account"] == number).expect("the account"), fields)
}

fn withdraw(clerk: &Clerk) {
    clerk.run("account erase A --yes");
    clerk.run("account revoke B");
    clerk.run("account set C --email right@example.com");
}

#[tokio::test]
async fn a_change_is_on_a_second_node_before_it_is_answered() {
    let Some(office) = office().await else { return };
    let join = |name: &str| {
        let mut node = Node::new(&office.admin.path(""), name, "");
        let output = node.join_and_take_settings(&office.node);
        assert!(output.status.success(), "{}", complaint(&output));
        node.start();
        node
    };
    let mut second = join("n2");
    second.ready().await;
    second.kill();
    let alone = office.admin.command("account revoke B").output().expect("hearth runs");
    assert!(!alone.status.success() && complaint(&alone).contains("no second node has taken a copy"), "{alone:?}");
    second.start();
    let mut third = join("n3");
    eventually("all nodes vote", || voting(&office.node, 3)).await;
    let files = |node: &Node| node.data_dir.join("journal").read_dir().map_or(0, Iterator::count);
    eventually("a new node fetches the earlier changes", async || (files(&third) >= 6).then_some(())).await;

    let links = ["B", "C"].map(|account| office.link(account));
    let dump = office.dump("old.dump");
    let clerk = Clerk::admin(&office.admin.path(""), &third);
    clerk.run("billing draft --month 2025-11 --for household=1");
    clerk.run("billing issue 1 --yes");
    withdraw(&clerk);
    third.kill();
    std::fs::remove_dir_all(&third.data_dir).expect("it is there");

    office.roll_back(&dump).await;
    let remove = async || {
        office.admin.command("node remove n3 --accept-loss --yes").output().ok()?.status.success().then_some(())
    };
    eventually("the lost node is removed", remove).await;
    office.problem("database-rolled-back").await;
    office.until_gone("data-missing").await;
    assert_eq!(office.admin.list("billing statements 1", "statements", "account name"), ["A|"]);
    assert_eq!(account(&office.admin, "C", "email"), "right@example.com");
    assert_eq!([office.opens(&links[0]).await, office.opens(&links[1]).await], [false, false]);
}

#[tokio::test]
async fn what_a_change_took_away_is_taken_again_if_no_node_has_its_file() {
    let Some(office) = office().await else { return };
    let clerk = &office.admin;
    clerk.run(&format!("{HOME}=3 --account D"));
    let [revoked, misdirected, moved_out] = ["B", "C", "D"].map(|account| office.link(account));
    let dump = office.dump("old.dump");
    withdraw(clerk);
    clerk.run(&format!("{HOME}=3 --account E --name Eve --from 2026-01-01"));
    std::fs::remove_dir_all(office.node.data_dir.join("journal")).expect("it is there");

    office.roll_back(&dump).await;
    office.problem("database-rolled-back").await;
    let missing = office.problem("data-missing").await;
    assert!(missing.contains("account C") && missing.contains("account=E"), "{missing}");
    assert!(["account A", "account B", "Eve"].iter().all(|repeated| !missing.contains(repeated)), "{missing}");
    clerk.run("database accept-loss --yes");
    assert_eq!(account(clerk, "A", "name address is_erased"), "||true");
    assert_eq!(account(clerk, "C", "email"), "");
    assert!(!office.opens(&moved_out).await);
    office.problem("links-suspended").await;
    clerk.run("database acknowledge --keep-links");
    assert_eq!(
        [office.opens(&revoked).await, office.opens(&misdirected).await, office.opens(&moved_out).await],
        [false, false, true]
    );
}

#[tokio::test]
async fn what_was_taken_away_after_a_backup_stays_so_when_the_database_goes_back_after_the_cluster() {
    let Some(mut office) = office().await else { return };
    let [revoked, kept] = ["C", "B"].map(|account| office.link(account));
    let telegram = "6831316808017245585703B40534049E0027B60306F934150315C6004D052E00000000053D00000000055B22F32642055FC7DA0D42FA16";
    office.sql(&format!("UPDATE reading SET raw = x'{telegram}' ORDER BY slot DESC LIMIT 1"));
    office.admin.run("backup create old.backup");
    let old = office.dump("old.dump");
    office.admin.run("reading redecode flat --yes");
    office.node.flush().await;
    office.admin.run("account erase A --yes");
    office.admin.run("account revoke C");
    let renewed = office.link("C");
    let new = office.dump("new.dump");
    office.restore_backup("old").await;
    office.admin.run("database acknowledge --keep-links");

    // This dump lacks nothing, so no link is suspended or revoked.
    office.roll_back(&new).await;
    office.problem("database-rolled-back").await;
    assert_eq!([office.opens(&revoked).await, office.opens(&renewed).await], [false, true]);
    office.admin.run("database acknowledge");

    office.roll_back(&old).await;
    office.problem("links-suspended").await;
    let is_named = async || Some(office.problem("data-missing").await).filter(|what| !what.contains("put back"));
    let missing = eventually("the loss is named", is_named).await;
    assert!(
        missing.contains("cluster does not know") && missing.contains("redecode readings of meter flat"),
        "{missing}"
    );
    office.admin.run("database accept-loss --yes");
    office.admin.run("database acknowledge --keep-links");
    assert_eq!(account(&office.admin, "A", "name address is_erased"), "||true");
    assert_eq!([office.opens(&revoked).await, office.opens(&kept).await], [false, true]);
}

#[tokio::test]
async fn a_dump_from_before_the_restore_of_a_whole_plant_does_not_pass_for_one_with_the_later_changes() {
    let Some(mut office) = office().await else { return };
    let link = office.link("B");
    office.save("old");
    for address in ["One", "Two", "Three"] {
        office.admin.run(&format!("account set C --address {address}"));
    }
    let new = office.dump("new.dump");
    office.node.kill();
    office.on_its_machine("database restore old.dump --yes").expect("it is restored");
    office.restore_backup("old").await;
    office.admin.run("account erase A --yes");
    office.admin.run("database acknowledge --keep-links");
    assert!(office.opens(&link).await);

    office.roll_back(&new).await;
    office.problem("links-suspended").await;
    assert!(!office.opens(&link).await);
    assert_eq!(account(&office.admin, "A", "name address is_erased"), "||true");

    // The database survives the next restore, and knows that the links were revoked.
    office.admin.run("database acknowledge --revoke-links");
    office.node.flush().await;
    office.restore_backup("old").await;
    office.admin.run("database acknowledge --keep-links");
    assert!(!office.opens(&link).await);
}
