//! A clerk who learns things late, mistypes readings and periods, and does what hearth asks for.

use std::cell::RefCell;
use std::collections::BTreeMap;

use jiff::ToSpan as _;
use jiff::civil::Date;
use proptest::prelude::RngExt as _;
use proptest::test_runner::TestRng;
use serde_json::Value;

use super::mailings::Mailings;
use super::truth::{
    CAPACITY_KW, COOLING_CENTS, END, FIRST_READ, NAMED_CHARGES, NEW_COOLING_KWH, SHOP_CENTS, Truth, holder, random,
};
use crate::billing::office::{Clerk, items, pick};

fn date(day: i64) -> Date {
    jiff::civil::date(2025, 1, 1) + day.days()
}

#[derive(Debug)]
enum Entry {
    /// A line of a file of readings.
    Reading(String),
    Command(String),
    /// A command that gives an account to another person.
    Mistake(String),
}

pub struct Work<'a> {
    clerk: &'a Clerk,
    mailings: &'a Mailings<'a>,
    random: TestRng,
    /// The days on which one period ends and the next begins.
    ends: Vec<i64>,
    /// By the day on which each is entered.
    entries: BTreeMap<i64, Vec<Entry>>,
    /// The homes that are billed up to a move, before the run that has its day.
    final_bills: Vec<(usize, i64)>,
    makes_mistakes: bool,
    /// The doubts and held rows that hearth has put before the clerk.
    questions: RefCell<Vec<String>>,
}

impl<'a> Work<'a> {
    pub fn new(clerk: &'a Clerk, mailings: &'a Mailings<'a>, truth: &Truth, seed: u64, makes_mistakes: bool) -> Self {
        let mut random = random(seed + 1_000);
        let mut ends = vec![0];
        while ends.last().is_some_and(|last| *last < END - 60) {
            ends.push(ends.last().unwrap_or(&0) + random.random_range(18..50));
        }
        ends.push(END);
        let mut work = Self {
            clerk,
            mailings,
            random,
            ends,
            entries: BTreeMap::new(),
            final_bills: Vec::new(),
            makes_mistakes,
            questions: RefCell::default(),
        };
        work.plan_prices(truth);
        (0..truth.homes.len()).for_each(|home| work.plan_accounts(truth, home));
        (0..truth.homes.len()).for_each(|home| work.plan_readings(truth, home));
        work
    }

    /// All is known before the last run.
    fn enter(&mut self, day: i64, entry: Entry) {
        self.entries.entry(day.min(END)).or_default().push(entry);
    }

    /// Whether something goes wrong that has this `chance`.
    fn goes_wrong(&mut self, chance: f64) -> bool {
        self.random.random_bool(chance) && self.makes_mistakes
    }

    /// `day`, or with this chance one that is some runs later.
    fn perhaps_late(&mut self, day: i64, chance: f64) -> i64 {
        day + if self.goes_wrong(chance) { self.random.random_range(20..90) } else { 0 }
    }

    fn plan_prices(&mut self, truth: &Truth) {
        for price in &truth.prices {
            let known = self.perhaps_late(price.from, if price.from == 0 { 0.0 } else { 0.3 });
            let named = NAMED_CHARGES.replace("NETWORK", &price.network_cents().to_string());
            let metered = |cents: i64| {
                let named = if truth.has_price_list { named.as_str() } else { "" };
                format!("fixed = 365\nheat_price = 0.{cents}\ncooling_price = 0.0{COOLING_CENTS}{named}")
            };
            for (name, selector, prices) in [
                ("standard", "", metered(price.cents_per_kwh)),
                ("shops", "class=shop", metered(price.cents_per_kwh + SHOP_CENTS)),
                ("suspended", "class=suspended", "fixed = 146".to_owned()),
            ] {
                let head =
                    format!("name = '{name}'\nfor = '{selector}'\nfrom = {}\ncurrency = 'EUR'", date(price.from));
                let file = format!("{name}-{}.toml", price.from);
                self.clerk.write(&file, &format!("{head}\ntax = {}\nper = 'year'\n{prices}", price.tax_percent));
                self.enter(known, Entry::Command(format!("tariff import {file} --yes")));
            }
        }
    }

    fn plan_accounts(&mut self, truth: &Truth, home: usize) {
        let place = format!("household set community=Elm building=1 household={home}");
        let first = truth.account(home, 0);
        let name = holder(&first);
        self.enter(
            0,
            Entry::Command(format!("{place} --account {first} --name {name} --area 80 --capacity {CAPACITY_KW}")),
        );
        for (day, class) in &truth.homes[home].classes {
            let known = self.perhaps_late(*day, 0.3);
            self.enter(known, Entry::Command(format!("{place} --from {} --class {class:?}", date(*day))));
        }
        let mut known_moves = vec![(0, 0)];
        for day in &truth.homes[home].moves {
            let known = self.perhaps_late(*day, 0.3).max(known_moves.last().map_or(0, |(_, known)| *known));
            let leaver_known = known_moves.last().map_or(0, |(_, known)| *known);
            known_moves.push((*day, known));
            // The leaver's standing order has an advance beyond the move.
            let leaver = truth.account(home, day - 1);
            let advance = format!("account advance {leaver} --day {} --amount 77 --currency EUR", date(day + 3));
            self.enter(leaver_known, Entry::Command(advance));
            let account = truth.account(home, *day);
            let move_in = format!("{place} --from {} --name {} --remove-advances", date(*day), holder(&account));
            if self.makes_mistakes {
                self.enter(known, Entry::Mistake(format!("{move_in} --account {leaver}")));
            }
            self.enter(known, Entry::Command(format!("{move_in} --account {account}")));
            if known == *day {
                self.final_bills.push((home, *day));
            }
        }
        for advance in truth.advances.iter().filter(|advance| advance.home == home) {
            let account_known = known_moves.iter().rfind(|(day, _)| *day <= advance.day).map_or(0, |(_, known)| *known);
            let known = self.perhaps_late(advance.day, 0.4).max(account_known);
            let command = |euros: i64| {
                let account = truth.account(home, advance.day);
                Entry::Command(format!(
                    "account advance {account} --day {} --amount {euros} --currency EUR",
                    date(advance.day)
                ))
            };
            let is_mistyped = self.goes_wrong(0.2);
            if is_mistyped {
                self.enter(known, command(advance.euros + 30));
            }
            let mended = if is_mistyped { self.perhaps_late(known, 1.0) } else { known };
            self.enter(mended, command(advance.euros));
        }
    }

    /// Around the end of a period the meter may be silent for a while, or its reading is wrong and is corrected later.
    fn plan_readings(&mut self, truth: &Truth, number: usize) {
        let home = &truth.homes[number];
        let mut arrivals: BTreeMap<i64, i64> = (FIRST_READ..=END + 5).map(|day| (day, day)).collect();
        let mut errors = BTreeMap::new();
        let is_near_exchange = |end: &i64| home.exchange.is_some_and(|exchange| (exchange - end).abs() < 15);
        for end in self.ends.clone().into_iter().filter(|end| (1..END).contains(end) && !is_near_exchange(end)) {
            let known = self.perhaps_late(end, 1.0);
            match self.random.random_range(0..5) {
                _ if !self.makes_mistakes => {}
                0 => arrivals.extend((end - self.random.random_range(2..9)..=end + 3).map(|day| (day, known))),
                1 => {
                    errors.insert(end, self.random.random_range(-15..=15));
                    let value = home.register(end);
                    self.enter(
                        known,
                        Entry::Command(format!(
                            "reading correct m{number} {value} --time {} --reason photo",
                            date(end)
                        )),
                    );
                }
                _ => {}
            }
        }
        for (day, known) in arrivals {
            let value = home.register(day) + errors.get(&day).unwrap_or(&0);
            let litres = home.volume(day);
            if home.exchange == Some(day) && truth.has_price_list {
                let values = format!("--of volume --unit L --final {litres} --first 0");
                self.enter(
                    known,
                    Entry::Command(format!("meter exchange m{number} --time {} {values} --reason due", date(day))),
                );
            }
            let cooling = home.cooling_register(day);
            if home.exchange == Some(day) {
                let values = format!("--of cooling_energy --final {cooling} --first {NEW_COOLING_KWH}");
                self.enter(
                    known,
                    Entry::Command(format!("meter exchange m{number} --time {} {values} --reason due", date(day))),
                );
            }
            let volume = if truth.has_price_list { litres.to_string() } else { String::new() };
            let entry = if home.exchange == Some(day) {
                Entry::Command(format!(
                    "meter exchange m{number} --time {} --final {value} --first 0 --reason due",
                    date(day)
                ))
            } else {
                Entry::Reading(format!("m{number},{},{value},{cooling},{volume}\n", date(day)))
            };
            self.enter(known, entry);
        }
    }

    /// Returns the questions that hearth has asked. Fails if it asks for corrections without end.
    pub fn play(mut self) -> Result<Vec<String>, String> {
        let mut issued: Vec<String> = Vec::new();
        for (from, to) in self.ends.clone().into_iter().zip(self.ends.clone().into_iter().skip(1)) {
            self.enter_until(to);
            if self.random.random_bool(0.4) {
                self.correct_any()?;
            }
            for (home, moved) in self.final_bills.iter().filter(|(_, moved)| (from + 1..to).contains(moved)) {
                self.finish(&format!(
                    "billing draft --from {} --to {} --for household={home}",
                    date(from),
                    date(*moved)
                ))?;
            }
            let slip = if issued.is_empty() || !self.makes_mistakes {
                0
            } else {
                [-1, 1, 0, 0, 0][self.random.random_range(0..5)]
            };
            let draft =
                |slip: i64| self.finish(&format!("billing draft --from {} --to {}", date(from + slip), date(to)));
            issued.push(match draft(slip)? {
                Some(run) => run,
                None => draft(0)?.expect("the right period is issued"),
            });
        }
        self.correct_any()?;
        self.correct_amended()?;
        Ok(self.questions.take())
    }

    fn enter_until(&mut self, day: i64) {
        let later = self.entries.split_off(&(day + 1));
        let mut readings = String::new();
        let mut commands = Vec::new();
        for entry in std::mem::replace(&mut self.entries, later).into_values().flatten() {
            match entry {
                Entry::Reading(line) => readings += &line,
                Entry::Command(command) => commands.push((command, false)),
                Entry::Mistake(command) => commands.push((command, true)),
            }
        }
        self.clerk
            .write("readings.csv", &format!("meter,time,energy [kWh],cooling energy [kWh],volume [L]\n{readings}"));
        self.clerk.run("billing import readings readings.csv --reason 'from the meters'");
        for (command, is_mistake) in commands {
            if is_mistake { self.clerk.is_refused(&command, "another holder") } else { drop(self.clerk.run(&command)) }
        }
    }

    /// Without being asked to.
    fn correct_any(&mut self) -> Result<(), String> {
        let runs = self.clerk.list("billing list", "runs", "state corrected_by id");
        let in_force: Vec<&str> = runs.iter().filter_map(|run| run.strip_prefix("issued|0|")).collect();
        if let Some(run) = in_force.get(self.random.random_range(0..in_force.len().max(1))) {
            self.finish(&format!("billing correct {run}"))?;
        }
        Ok(())
    }

    /// Corrects a run for whose days a later one has carried a difference. No run follows that could carry an error back.
    fn correct_amended(&self) -> Result<(), String> {
        let list = self.clerk.json("billing list");
        let in_force =
            Vec::from_iter(items(&list["runs"]).iter().filter(|run| pick(run, "state corrected_by") == "issued|0"));
        for carrier in in_force.iter().filter(|run| pick(run, "totals/carried") != "0") {
            let statements = self.clerk.json(&format!("billing statements {}", pick(carrier, "id")));
            let mut charges = items(&statements["statements"]).iter().flat_map(|it| items(&it["charges"]));
            let Some(difference) = charges.find(|charge| pick(charge, "item").ends_with("-difference")) else {
                continue;
            };
            let day = pick(difference, "from");
            if let Some(amended) = in_force.iter().find(|run| (pick(run, "from")..pick(run, "to")).contains(&day)) {
                return self.finish(&format!("billing correct {}", pick(amended, "id"))).map(drop);
            }
        }
        Ok(())
    }

    /// Drafts a run by `command` and gets it issued. `None` if hearth says that its period is wrong.
    fn finish(&self, command: &str) -> Result<Option<String>, String> {
        let clerk = self.clerk;
        let mut run = clerk.json(command);
        let id = pick(&run, "id");
        println!("{command}: run {id}, {}, {}", pick(&run, "from to"), run["totals"]["doubts"]);
        let doubts =
            items(&run["totals"]["doubts"]).iter().map(|doubt| format!("run {id}: {}", pick(doubt, "what/text")));
        self.questions.borrow_mut().extend(doubts);
        let doubt = |run: &Value, code: &str| {
            items(&run["totals"]["doubts"])
                .iter()
                .map(|doubt| doubt["what"].clone())
                .find(|what| pick(what, "code").starts_with(code))
        };
        if doubt(&run, "days-unbilled").is_some() {
            clerk.run(&format!("billing discard {id} --yes"));
            return Ok(None);
        }
        for _ in 0..2 * self.ends.len() {
            let Some(needed) = doubt(&run, "correction-needed") else { break };
            self.finish(&format!("billing correct {}", pick(&needed, "parameters/run")))?;
            run = clerk.json(&format!("billing draft {id}"));
            println!("run {id} again: {}", run["totals"]["doubts"]);
        }
        if let Some(needed) = doubt(&run, "correction-needed") {
            return Err(format!("corrections do not end: {}", pick(&needed, "text")));
        }
        if pick(&run, "totals/held") != "0" {
            for row in items(&clerk.json(&format!("billing rows {id} --status held"))["rows"]) {
                self.questions
                    .borrow_mut()
                    .push(format!("run {id}: {}", pick(row, "row/meter row/counter row/from row/remarks")));
                clerk.run(&format!(
                    "billing settle {id} {} --of {} --part {} --accept --reason seen",
                    pick(row, "row/meter"),
                    pick(row, "row/counter"),
                    pick(row, "row/part")
                ));
            }
        }
        if doubt(&run, "").is_some() {
            clerk.run(&format!("billing confirm {id} --all --reason 'as the contract says'"));
        }
        let issued = clerk.command(&format!("billing issue {id} --yes")).output().expect("hearth runs");
        if issued.status.success() {
            self.mailings.follow_issue(&id);
            return Ok(Some(id));
        }
        let why = String::from_utf8_lossy(&issued.stderr);
        assert!(why.contains("is billed already"), "{command}: {why}");
        clerk.run(&format!("billing discard {id} --yes"));
        Ok(None)
    }
}
