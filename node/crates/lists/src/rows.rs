//! The cells of one row as a line or a meter. This checks their form; the cluster checks what they mean.

use std::collections::HashMap;

use api_messages::admin::{LineSpec, MeterSpec};
use message_codes::Message;
use message_codes::coded;
use plant_state::registry::PLACES;

use crate::table::{Cell, Table, fold, heading_unit, key, shortened, unit_key, unknown_unit};

/// Each value with its spellings, as [`key`] writes them.
type Spellings = [(&'static str, &'static [&'static str])];

const DIALECTS: &Spellings = &[
    ("mbus", &["mbus", "meterbus", "en13757"]),
    ("cjt188", &["cjt188", "cj188", "cjt1882004", "cjt1882018", "188", "188协议"]),
    ("modbus", &["modbus", "modbusrtu", "modbustcp"]),
    ("wmbus", &["wmbus", "wirelessmbus", "oms", "无线mbus"]),
    ("lorawan", &["lorawan", "lora"]),
];
const PARITIES: &Spellings = &[
    ("even", &["even", "e", "8e1", "偶", "偶校验", "gerade"]),
    ("odd", &["odd", "o", "8o1", "奇", "奇校验", "ungerade"]),
    ("none", &["none", "n", "8n1", "无", "无校验", "keine"]),
];
/// The columns of whole numbers, each with the spellings of its only unit.
const UNITS: [(&str, &[&str]); 6] = [
    ("baud", &["bit/s", "bps", "Bd", "baud"]),
    ("stop_bits", &["位", "bits", "bit"]),
    ("extra_answer_ms", &["ms", "毫秒"]),
    ("repeats", &["次"]),
    ("interval_s", SECONDS),
    ("offset_s", SECONDS),
];
const SECONDS: &[&str] = &["s", "秒", "sec", "seconds", "Sek", "Sekunden"];
/// Units that these columns may be mistaken for.
const OTHER_UNITS: &str = "s sec seconds sekunden ms min minutes minuten h hours std stunden d days tage 秒 毫秒 分钟 小时 天 kbit/s kbps kbd";

/// Refuses a heading that gives a column of whole numbers another unit than its own.
pub fn check_units(table: &Table) -> Result<(), Message> {
    for (column, units) in UNITS {
        let is_own = |text: &str| units.iter().any(|unit| unit_key(unit) == unit_key(text));
        let is_unit = |text: &str| is_own(text) || OTHER_UNITS.split(' ').any(|unit| unit == unit_key(text));
        let mut headings = table.heading_rows().filter_map(|row| row.heading(column));
        if let Some(heading) = headings.find(|heading| heading_unit(heading, is_unit).is_some_and(|unit| !is_own(unit)))
        {
            return Err(unknown_unit(heading, column, units.first().copied().unwrap_or_default()));
        }
    }
    Ok(())
}

pub(super) fn read_line(row: &mut Row<'_>) -> LineSpec {
    LineSpec {
        name: row.name("name"),
        endpoint: endpoint(&row.take("endpoint", Cell::code)),
        baud: row.whole_number("baud").unwrap_or_default(),
        parity: row.word("parity", PARITIES),
        stop_bits: row.whole_number("stop_bits").unwrap_or_default(),
        extra_answer_ms: row.whole_number("extra_answer_ms").unwrap_or_default(),
        repeats: row.whole_number("repeats"),
        requires: row.take("requires", pairs),
        schedule: row.take("schedule", Cell::code).to_ascii_lowercase(),
        labels: row.labels(),
    }
}

pub(super) fn read_meter(row: &mut Row<'_>) -> MeterSpec {
    MeterSpec {
        name: row.name("name"),
        line: row.name("line"),
        dialect: row.word("dialect", DIALECTS),
        address: address(row.take("address", Cell::code)),
        profile: row.take("profile", Cell::text),
        interval_s: row.whole_number("interval_s").unwrap_or_default(),
        offset_s: row.whole_number("offset_s").unwrap_or_default(),
        disabled: row.take("disabled", Cell::flag),
        schedule: row.take("schedule", Cell::code).to_ascii_lowercase(),
        labels: row.labels(),
        identity: row.take("identity", Cell::code),
    }
}

fn endpoint(text: &str) -> String {
    text.split_once("://")
        .map_or_else(|| text.to_owned(), |(scheme, rest)| format!("{}://{rest}", scheme.to_ascii_lowercase()))
}

/// A long address is often written in groups. Two short ones in a cell are not joined.
fn address(text: String) -> String {
    const LONG: usize = 14;
    let joined = if text.split([',', '.']).skip(1).all(|group| group.len() == 3) {
        text.replace([' ', ',', '.'], "")
    } else {
        String::new()
    };
    if joined.len() >= LONG { joined } else { text }
}

/// One row while it is read. Its methods note what is wrong with a cell, and go on with the type's default.
pub struct Row<'a> {
    pub(super) cell: &'a dyn Fn(&str) -> Cell<'a>,
    /// Column and message.
    pub(super) faults: Vec<(String, Message)>,
}

impl<'a> Row<'a> {
    fn take<T: Default>(&mut self, column: &str, read: impl Fn(Cell<'a>) -> Result<T, Message>) -> T {
        read((self.cell)(column)).unwrap_or_else(|message| {
            self.faults.push((column.to_owned(), message));
            T::default()
        })
    }

    fn whole_number(&mut self, column: &str) -> Option<u32> {
        let units = UNITS.iter().find(|(name, _)| *name == column).map(|(_, units)| *units);
        self.take(column, |cell| cell.whole_number(units.unwrap_or_default()))
    }

    /// The cluster folds it, unless something has exactly this name.
    fn name(&mut self, column: &str) -> String {
        self.take(column, Cell::unfolded).to_owned()
    }

    /// An unknown word stays as it is written.
    fn word(&mut self, column: &str, words: &Spellings) -> String {
        let text = self.take(column, Cell::code);
        let spelling = key(&text);
        let known = words.iter().find(|(_, spellings)| spellings.contains(&spelling.as_str()));
        known.map_or(text, |(word, _)| (*word).to_owned())
    }

    /// Those of the column labels, and those that have a column of their own, such as station.
    fn labels(&mut self) -> HashMap<String, String> {
        let mut labels = self.take("labels", pairs);
        for name in PLACES {
            let cell = self.take(name, Cell::text);
            if cell.is_empty() {
                continue;
            }
            if let Some(other) = labels.insert(name.to_owned(), cell.clone()) {
                let [cell, other] = [cell, other].map(|text| shortened(&text));
                self.faults.push((name.to_owned(), coded!(file::PlaceTwice { text: cell, other })));
            }
        }
        labels
    }
}

/// `name=value;name=value`
fn pairs(cell: Cell<'_>) -> Result<HashMap<String, String>, Message> {
    let text = match cell.verbatim() {
        Some(text) => text.to_owned(),
        None => with_ascii_separators(&fold(cell.unfolded()?)),
    };
    let mut pairs = HashMap::new();
    for word in text.split(';').map(str::trim).filter(|word| !word.is_empty()) {
        let pair = word.split_once('=');
        let (name, value) = pair.ok_or_else(|| coded!(file::LabelWrong { text: shortened(word) }))?;
        if pairs.insert(name.trim().to_owned(), value.trim().to_owned()).is_some_and(|other| other != value.trim()) {
            return Err(coded!(file::LabelTwice { label: shortened(name.trim()) }));
        }
    }
    Ok(pairs)
}

/// A line break separates labels, too. So do `；` and `，` at the end or before another `name=`; elsewhere they are part of a value.
fn with_ascii_separators(text: &str) -> String {
    let text = text.replace('＝', "=").replace(['\r', '\n'], ";");
    let mut pieces = text.split_inclusive(['；', '，']).peekable();
    let mut joined = String::new();
    while let Some(piece) = pieces.next() {
        let begins_label = |next: &&str| next.split(';').next().is_some_and(|next| next.contains('='));
        match piece.strip_suffix(['；', '，']).filter(|_| pieces.peek().is_none_or(begins_label)) {
            Some(label) => joined.extend([label, ";"]),
            None => joined.push_str(piece),
        }
    }
    joined
}
