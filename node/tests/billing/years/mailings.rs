//! The mailings of a year: some are never sent, some addresses are refused or missing, and some letters are printed.

use std::cell::RefCell;
use std::collections::BTreeMap;

use proptest::prelude::RngExt as _;
use proptest::test_runner::TestRng;

use super::truth::{holder, random};
use crate::billing::delivery::pdf_text;
use crate::billing::office::{Clerk, pick};
use crate::billing::post::{PostOffice, asked_cents};

pub struct Mailings<'a> {
    clerk: &'a Clerk,
    random: RefCell<TestRng>,
    /// The letters that were printed and posted, each after its account.
    posted: RefCell<Vec<(String, String)>>,
}

impl<'a> Mailings<'a> {
    pub fn new(clerk: &'a Clerk, seed: u64) -> Self {
        Self { clerk, random: RefCell::new(random(seed + 2_000)), posted: RefCell::default() }
    }

    fn happens(&self, chance: f64) -> bool {
        self.random.borrow_mut().random_bool(chance)
    }

    /// Returns the accounts of the messages of `run`, each with its state.
    fn messages(&self, run: &str) -> Vec<(String, String)> {
        let listed = self.clerk.list(&format!("mail list {run}"), "messages", "account state");
        listed
            .iter()
            .filter_map(|it| it.split_once('|'))
            .map(|(account, state)| (account.into(), state.into()))
            .collect()
    }

    /// Perhaps sends a run that was just issued, and does not wait for the mail server.
    pub fn follow_issue(&self, run: &str) {
        if self.happens(0.3) {
            return;
        }
        for (account, state) in self.messages(run) {
            if state == "no-address" && self.happens(0.3) {
                self.clerk.run(&format!("mail print {run} letter.pdf --account {account} --force"));
                self.posted.borrow_mut().push((account, pdf_text(self.clerk, "letter.pdf")));
            } else if self.happens(0.5) {
                let user = if self.happens(0.3) { "nobody" } else { &account };
                self.clerk.run(&format!("account set {account} --email {user}@example.com"));
            }
        }
        self.clerk.run(&format!("mail send {run} --yes"));
    }

    /// Mends all addresses, and sends what the runs in force still list. Returns all letters of the year, by account.
    pub async fn finish(self, post: &PostOffice) -> BTreeMap<String, Vec<String>> {
        post.until_outbox_is_empty().await;
        let accounts = self.clerk.list("account list", "accounts", "account");
        let rows = String::from_iter(accounts.iter().map(|account| format!("{account},{account}@example.com\n")));
        self.clerk.write("accounts.csv", &format!("account,email\n{rows}"));
        self.clerk.run("billing import accounts accounts.csv");
        let runs = self.clerk.list("billing list", "runs", "state corrected_by id");
        for run in runs.iter().filter_map(|run| run.strip_prefix("issued|0|")) {
            self.clerk.run(&format!("mail send {run} --state unsent --state refused --yes"));
        }
        post.until_outbox_is_empty().await;
        let mut letters = BTreeMap::<String, Vec<String>>::new();
        for message in post.server.all_messages() {
            let account = pick(&message, "recipients").replace("@example.com", "");
            letters.entry(account).or_default().push(pdf_text(self.clerk, &pick(&message, "attachment")));
        }
        for (account, letter) in self.posted.take() {
            letters.entry(account).or_default().push(letter);
        }
        letters
    }
}

/// Returns what is wrong with the `letters` of `account`, whose statements in force leave these cents to pay.
pub fn faults(account: &str, letters: &[String], balance: i64) -> Vec<String> {
    let mut faults = Vec::new();
    let asked = Vec::from_iter(letters.iter().map(|letter| asked_cents(letter)));
    if asked.iter().sum::<i64>() != balance {
        faults.push(format!("the letters to {account} ask for {asked:?}, and its balance is {balance}"));
    }
    for (letter, cents) in letters.iter().zip(asked) {
        let holders = letter.matches(&holder("")).count();
        if holders == 0 || holders != letter.matches(&holder(account)).count() {
            faults.push(format!("a letter to {account} is not of its holder: {letter}"));
        }
        if cents > 0 && !letter.contains("Due on") {
            faults.push(format!("a letter to {account} has no due date: {letter}"));
        }
        let replaced = letter.split_once("replaces statement ").and_then(|(_, rest)| rest.split(' ').next());
        if replaced.is_some_and(|number| !letters.iter().any(|other| other.contains(&format!("Number {number}")))) {
            faults.push(format!("a letter to {account} replaces one that it has not got: {letter}"));
        }
    }
    faults
}
