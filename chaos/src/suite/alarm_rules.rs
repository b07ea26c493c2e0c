//! The alarm rules of every run. Valves that clients move open and end alarms, and each meter's first readings open one.

use super::history::Ms;
use super::plant::{HOMES, HOMES_LINE};
use crate::ledger::Values;

/// A limit on a value that is no register. Values are in the fixed units of the tables.
#[derive(Debug, Clone, Copy)]
pub struct Rule {
    pub name: &'static str,
    /// The options of `hearth alarm rule set` that say the same as the other fields.
    pub options: [&'static str; 6],
    /// The names of its meters begin so.
    pub meters: &'static str,
    /// The place that has all its meters; `None`: each is alone in its place, or has none.
    pub place: Option<&'static str>,
    pub value: fn(&Values) -> Option<i64>,
    pub breaks: fn(i64) -> bool,
    pub clears: fn(i64) -> bool,
    pub duration: Ms,
}

pub const RULES: [Rule; 3] = [
    Rule {
        name: "flowing",
        options: ["--for", "line=m*", "--quantity=flow", "--above=0.002", "--clears-at=0.001", "--duration=20s"],
        meters: "m",
        place: None,
        value: |values| values.flow_millilitre_per_hour,
        breaks: |flow| flow > 2_000,
        clears: |flow| flow <= 1_000,
        duration: 20_000,
    },
    Rule {
        name: "closed",
        options: ["--for", "line=cjt188-dtu", "--quantity=flow", "--below=0.001", "--clears-at=0.002", "--duration=4s"],
        meters: "cjt188-dtu",
        place: None,
        value: |values| values.flow_millilitre_per_hour,
        breaks: |flow| flow < 1_000,
        clears: |flow| flow >= 2_000,
        duration: 4_000,
    },
    Rule {
        name: "warm-homes",
        options: ["--for", HOMES, "--quantity=supply_temp", "--above=20", "--clears-at=15", "--duration=4s"],
        meters: HOMES_LINE,
        place: Some("building 1"),
        value: |values| values.supply_milli_celsius,
        breaks: |supply| supply > 20_000,
        clears: |supply| supply <= 15_000,
        duration: 4_000,
    },
];
