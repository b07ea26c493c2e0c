//! Times and rates that a benchmark prints beside their aims. They depend on the machine, so a missed aim fails no run.

use std::fmt;

/// A load is carried with at least this share of what is due, percent.
pub const CARRIED_PERCENT: f64 = 99.0;

/// A measured figure and its aim, as a line of a report.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Aim {
    text: String,
    is_reached: bool,
}

impl Aim {
    pub fn at_most(what: &str, figure: f64, most: f64, unit: &str) -> Self {
        Self { text: format!("{what}: {figure:.1} {unit}, aim at most {most} {unit}"), is_reached: figure <= most }
    }

    pub fn at_least(what: &str, figure: f64, least: f64, unit: &str) -> Self {
        Self { text: format!("{what}: {figure:.1} {unit}, aim at least {least} {unit}"), is_reached: figure >= least }
    }

    /// The aim that this machine carries a load. Both rates are per second.
    pub fn carried(done: f64, due: f64) -> Self {
        let is_reached = done * 100.0 >= due * CARRIED_PERCENT;
        let verb = if is_reached { "carries" } else { "does not carry" };
        Self { text: format!("this machine {verb} the load: {done:.0} of {due:.0} a second"), is_reached }
    }
}

impl fmt::Display for Aim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:<12} {}", if self.is_reached { "reached" } else { "MISSED" }, self.text)
    }
}

/// Returns one line for each of `aims`.
pub fn lines(aims: impl IntoIterator<Item = Aim>) -> String {
    aims.into_iter().map(|aim| aim.to_string() + "\n").collect()
}
