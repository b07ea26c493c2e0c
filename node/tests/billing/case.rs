//! One building among several in a test, whose homes use 12,000 kWh a year: 6,960 by 30 June, and 5,040 after.

use std::fmt::Write as _;

use jiff::ToSpan as _;

use super::office::{Clerk, items, pick};

pub const YEAR: &str = "--from 2025-01-01 --to 2026-01-01";
/// The kWh of each month.
const MONTHS: [i64; 12] = [2_040, 1_800, 1_560, 960, 480, 120, 120, 120, 360, 960, 1_560, 1_920];

/// Returns what a home has used in so many months from 1 January 2024 on.
pub fn used(months: usize) -> i64 {
    MONTHS.iter().cycle().take(months).sum()
}

/// Imports a reading for each of `meters` and each month up to February 2026. `cells` gives its values under `headings`.
pub fn import_months(clerk: &Clerk, headings: &str, meters: &[&str], cells: impl Fn(usize) -> String) {
    let mut text = format!("meter,day,{headings}\n");
    for meter in meters {
        for month in 0..=25 {
            let _ =
                writeln!(text, "{meter},{},{}", jiff::civil::date(2024, 1, 1) + (month as i64).months(), cells(month));
        }
    }
    clerk.write("file.csv", &text);
    clerk.run("billing import readings file.csv --reason 'reading cards'");
}

/// Imports the heat of `meters`, with water that returns at 45 °C.
pub fn import_heat(clerk: &Clerk, meters: &[&str]) {
    let cells = |month| format!("{},{},45", 50_000 + used(month), 900 + used(month) / 40);
    import_months(clerk, "energy [kWh],volume [m3],mean return temperature", meters, cells);
}

#[derive(Clone, Copy)]
pub struct Case<'a> {
    pub clerk: &'a Clerk,
    pub building: &'a str,
}

impl Case<'_> {
    /// Returns the number of a new draft whose selector has further `terms`, such as `,household=1`.
    pub fn draft_of(self, period: &str, terms: &str) -> String {
        pick(&self.clerk.json(&format!("billing draft {period} --for building={}{terms}", self.building)), "id")
    }

    pub fn draft(self, period: &str) -> String {
        self.draft_of(period, "")
    }

    #[track_caller]
    pub fn issue_draft(self, run: String) -> String {
        self.clerk.run(&format!("billing issue {run} --yes"));
        run
    }

    #[track_caller]
    pub fn issue(self, period: &str) -> String {
        self.issue_draft(self.draft(period))
    }

    /// Returns the texts of the doubts of `run`.
    pub fn doubts(self, run: &str) -> Vec<String> {
        let shown = self.clerk.json(&format!("billing show {run}"));
        items(&shown["totals"]["doubts"]).iter().map(|doubt| pick(doubt, "what/text")).collect()
    }

    pub fn statements(self, run: &str, fields: &str) -> Vec<String> {
        self.clerk.list(&format!("billing statements {run}"), "statements", fields)
    }

    pub fn set_tariff(self, values: &str) -> String {
        self.clerk.run(&self.tariff_command(values))
    }

    pub fn tariff_command(self, values: &str) -> String {
        format!("tariff set {0} --for building={0} {values}", self.building)
    }

    /// Imports a price list in EUR with these `charges`.
    pub fn set_list(self, from: &str, charges: &str) {
        let head = format!("name = '{0}'\nfor = 'building={0}'\nfrom = {from}\ncurrency = 'EUR'", self.building);
        self.clerk.write("list.toml", &format!("{head}\n{charges}"));
        self.clerk.run("tariff import list.toml --yes");
    }

    /// Sets `values` of the building, or with `household=1` among them of a home.
    pub fn set(self, values: &str) -> String {
        self.clerk.run(&format!("household set community=Elm building={} {values}", self.building))
    }

    /// Sets a cost of 2025.
    pub fn set_cost(self, name: &str, values: &str) -> String {
        self.clerk
            .run(&format!("cost set '{name}' community=Elm building={} {YEAR} --currency EUR {values}", self.building))
    }
}

/// Returns a price list's charge for heat whose first band, up to 50 MWh a year, has this `price`.
pub fn bands(price: u32) -> String {
    let bands = format!("[{{ up_to = 50, price = {price} }}, {{ price = 80 }}]");
    format!("[[charge]]\nname = 'Energy'\nbasis = 'heat'\nunit = 'MWh'\nper = 'year'\nbands = {bands}\n")
}

/// Returns a price list's surcharge of this `price` for each MWh and each K that the return has above 40 °C.
pub fn surcharge(price: u32) -> String {
    let rule = format!("reference = 40\nsurcharge = {{ price = {price} }}");
    format!("[[charge]]\nname = 'Return'\nbasis = 'return-temperature'\nunit = 'MWh'\nper = 'year'\n{rule}\n")
}
