//! Random years of a clerk's work. In the end every account has been charged what one run over the whole time would charge, and
//! its letters add up to that.
//!
//! ```text
//!   truth: what really happened, and what that costs --> entries, each on time or late --> clerk: drafts, mends, corrects, issues
//!                                                                                          `--> mailings: sends, prints, or forgets
//! ```

mod clerk;
mod mailings;
mod truth;

use std::collections::BTreeMap;

use self::clerk::Work;
use self::mailings::Mailings;
use self::truth::{HOMES, Truth};
use super::office::{Clerk, items, pick};
use super::post::PostOffice;
use crate::harness::hearth_with_bug;

/// In cents.
#[derive(Debug, Default)]
struct Billed {
    statements: i64,
    total: i64,
    advances: i64,
    /// For whoever has to find a fault.
    charges: Vec<String>,
}

fn cents(text: &str) -> i64 {
    text.replace('.', "").parse().unwrap_or_default()
}

/// By account, of the runs in force.
fn billed(clerk: &Clerk) -> BTreeMap<String, Billed> {
    let mut accounts = BTreeMap::<String, Billed>::new();
    for run in
        items(&clerk.json("billing list")["runs"]).iter().filter(|run| pick(run, "state corrected_by") == "issued|0")
    {
        for statement in items(&clerk.json(&format!("billing statements {}", pick(run, "id")))["statements"]) {
            let account = accounts.entry(pick(statement, "account")).or_default();
            account.statements += 1;
            let charge =
                |charge| format!("{}:{}", pick(run, "id"), pick(charge, "item from to quantity amount remarks"));
            account.charges.extend(items(&statement["charges"]).iter().map(charge));
            account.total += cents(&pick(statement, "total"));
            account.advances += cents(&pick(statement, "advances"));
        }
    }
    accounts
}

/// What is wrong after the year of `seed`, on a node with this planted `bug`. `None` without a database server.
async fn play(seed: u64, bug: &str) -> Option<Vec<String>> {
    play_with(seed, bug, true).await
}

/// The same for a year in which nothing is late or mistyped. There, every question is wrong too.
async fn play_without_faults(seed: u64) -> Option<Vec<String>> {
    play_with(seed, "", false).await
}

async fn play_with(seed: u64, bug: &str, has_faults: bool) -> Option<Vec<String>> {
    let meters: Vec<String> = (0..HOMES).map(|home| format!("m{home},Elm,1,{home},")).collect();
    let mut post = PostOffice::open(&meters).await?;
    let office = &mut post.office;
    if !bug.is_empty() {
        office.node.kill();
        let mut serve = hearth_with_bug(bug);
        serve.args(["serve", "--config"]).arg(&office.node.config);
        office.node.spawn(&mut serve);
        office.until_writing().await;
    }
    println!("seed {seed} {bug}");
    let truth = if has_faults { Truth::of(seed) } else { Truth::with_steady_tax(seed) };
    let office = &post.office;
    let mailings = Mailings::new(&office.admin, seed);
    let mut wrong = match Work::new(&office.admin, &mailings, &truth, seed, has_faults).play() {
        Err(unfinished) => return Some(vec![format!("seed {seed}: {unfinished}")]),
        Ok(_) if has_faults => Vec::new(),
        Ok(questions) => questions,
    };
    let billed = billed(&office.admin);
    for (account, due) in truth.accounts() {
        let found = billed.get(&account);
        // `due.total` is in hundredths of a cent.
        let is_right =
            |it: &Billed| (100 * it.total - due.total).abs() <= 100 * it.statements && it.advances == due.advances;
        wrong.extend(
            (!found.is_some_and(is_right)).then(|| format!("seed {seed}: {account} has {found:?}, and owes {due:?}")),
        );
    }
    let mut letters = mailings.finish(&post).await;
    for account in truth.accounts().into_keys() {
        let balance = billed.get(&account).map_or(0, |it| it.total - it.advances);
        wrong.extend(mailings::faults(&account, &letters.remove(&account).unwrap_or_default(), balance));
    }
    wrong.extend(letters.keys().map(|recipient| format!("{recipient} has got letters, and is no account")));
    let listed = office.admin.run("billing list");
    wrong.extend(listed.contains("out of date").then_some(listed));
    Some(wrong)
}

#[tokio::test]
async fn all_runs_of_a_year_charge_what_one_would() {
    let Some(wrong) = play(1, "").await else { return };
    assert_eq!(wrong, [""; 0]);
}

#[tokio::test]
async fn all_runs_of_a_year_charge_what_one_would_under_a_price_list() {
    let Some(wrong) = play(100, "").await else { return };
    assert_eq!(wrong, [""; 0]);
}

#[tokio::test]
async fn a_year_without_a_fault_asks_nothing() {
    let Some(wrong) = play_without_faults(101).await else { return };
    assert_eq!(wrong, [""; 0]);
}

/// A late move ends an account for which a later run has carried a difference. Both runs are corrected.
#[tokio::test]
async fn the_corrections_after_a_late_move_come_to_an_end() {
    let Some(wrong) = play(9, "").await else { return };
    assert_eq!(wrong, [""; 0]);
}

#[tokio::test]
#[ignore = "takes minutes: make test-years"]
async fn further_years() {
    let number = |name: &str| std::env::var(name).ok().and_then(|text| text.parse::<u64>().ok());
    let first = number("FIRST_SEED").unwrap_or(2);
    for seed in first..first + number("SEEDS").unwrap_or(10) {
        assert_eq!(play(seed, "").await.expect("a database server"), [""; 0]);
        assert_eq!(play_without_faults(seed).await.expect("a database server"), [""; 0], "seed {seed}");
    }
}

/// Only a wrong account counts. A bug that hearth notices keeps the year from being finished, and the next seed is tried.
#[tokio::test]
#[ignore = "takes minutes: make test-years"]
async fn each_law_finds_its_planted_bug() {
    for bug in ["difference-dropped", "difference-twice", "late-advance-lost", "gap-unnoticed", "bill-overlap"] {
        let mut is_found = false;
        for seed in 1..=5 {
            is_found = is_found
                || play(seed, bug).await.expect("a database server").iter().any(|wrong| wrong.contains("owes"));
        }
        assert!(is_found, "{bug}");
    }
}
