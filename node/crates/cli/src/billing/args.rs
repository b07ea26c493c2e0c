//! Arguments that several billing commands have.

use std::collections::HashMap;

use clap::builder::RangedU64ValueParser;
use client::failure::Failure;
use jiff::civil::Date;

use crate::completion;

pub const COUNTERS: [&str; 5] = ["energy", "cooling_energy", "volume", "allocator_units", "open_time"];
/// In which energy is shown and priced.
pub const UNITS: [&str; 4] = ["kWh", "MWh", "GJ", "Gcal"];
/// Of letters.
pub const LANGUAGES: [&str; 3] = ["en", "zh", "de"];

/// Of a run or an edit. In a request, 0 would mean none.
pub fn number() -> RangedU64ValueParser {
    RangedU64ValueParser::new().range(1..)
}

#[derive(Debug, clap::Args)]
pub struct Run {
    /// Number of the run
    #[arg(value_parser = number(), add = completion::runs())]
    pub run: u64,
}

#[derive(Debug, clap::Args)]
pub struct Period {
    /// The month, such as 2026-11; short for --from and --to
    #[arg(long, value_name = "MONTH", value_parser = month, conflicts_with_all = ["from", "to"])]
    month: Option<(Date, Date)>,
    /// First day, such as 2026-11-01
    #[arg(long, value_name = "DATE", requires = "to")]
    from: Option<String>,
    /// The day after the last one
    #[arg(long, value_name = "DATE", requires = "from")]
    to: Option<String>,
}

impl Period {
    /// The first day and the one after the last; empty where no period was given.
    pub fn days(self) -> (String, String) {
        match self.month {
            Some((from, to)) => (from.to_string(), to.to_string()),
            None => (self.from.unwrap_or_default(), self.to.unwrap_or_default()),
        }
    }
}

pub fn month(text: &str) -> Result<(Date, Date), String> {
    let days = |first: Date| Some((first, first.last_of_month().tomorrow().ok()?));
    format!("{text}-01").parse().ok().and_then(days).ok_or_else(|| "write year and month, such as 2026-11".to_owned())
}

/// The labels of words such as `building=3`. One word may have several, with commas as in a selector.
pub fn labels(words: &[String]) -> Result<HashMap<String, String>, Failure> {
    let pairs = words.iter().flat_map(|word| {
        let is_list = word.split(',').all(|pair| pair.contains('='));
        word.split(move |c| is_list && c == ',')
    });
    let mut labels = HashMap::new();
    for pair in pairs {
        let wrong = || Failure::Usage(format!("\"{pair}\" is not a label: write LABEL=VALUE, such as building=3"));
        let (name, value) = pair.split_once('=').ok_or_else(wrong)?;
        if labels.insert(name.trim().to_owned(), value.trim().to_owned()).is_some() {
            return Err(Failure::Usage(format!("label {name} is given twice: give it once")));
        }
    }
    Ok(labels)
}

pub fn named_value(text: &str) -> Result<(String, String), &'static str> {
    let (name, value) = text.split_once('=').ok_or("write NAME=VALUE")?;
    Ok((name.trim().to_owned(), value.to_owned()))
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    #[test]
    fn a_month_ends_on_the_first_of_the_next() {
        assert_eq!(month("2026-12"), Ok((date(2026, 12, 1), date(2027, 1, 1))));
        assert_eq!(month("2028-02"), Ok((date(2028, 2, 1), date(2028, 3, 1))));
        for wrong in ["2026-13", "2026-11-01", "11", "9999-12", ""] {
            assert!(month(wrong).is_err_and(|text| text.contains("2026-11")), "{wrong:?}");
        }
    }

    #[test]
    fn labels_are_separate_words_or_a_list_and_a_value_may_have_a_comma() {
        let parsed = |words: &[&str]| labels(&words.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>());
        let found = parsed(&["community=Elm, north", "building=3,unit=1", "tenant="]).expect("labels");
        assert_eq!(client::format::labels_text(&found), "building=3 community=Elm, north tenant= unit=1");
        assert!(parsed(&["401"]).is_err_and(|failure| failure.to_string().contains("LABEL=VALUE")));
        assert!(parsed(&["unit=1", "unit=2"]).is_err_and(|failure| failure.to_string().contains("twice")));
    }
}
