//! The cells of a column as decimal numbers. The other numbers of the file say whether `1,234` is more than a thousand.

use std::cell::OnceCell;

use billing::Decimal;
use message_codes::Message;
use message_codes::coded;

use super::decimal::{self, Mark, Written};
use super::grid::Kind;
use super::number_format::beside_digits;
use super::text::{Damage, fold_all, shortened};
use super::{Cell, Table, Unread, unanimous};

/// What programs and people write for a value that is not there, in lower case.
#[rustfmt::skip]
const ABSENT: [&str; 27] = [
    "", "-", "--", "---", "/", "na", "n/a", "n.a.", "n/v", "k.a.", "nan", "null", "nil", "none", "\\n", "unavailable", "unknown", "undefined",
    "missing", "no data", "no value", "kein wert", "unbekannt", "无", "无数据", "未知", "缺测",
];

/// Where the decimal mark comes from.
#[derive(Debug, Clone, Copy)]
pub enum Marks<'a> {
    /// The user has said it.
    Given(Mark),
    /// The writer of the file uses it. The column itself shows if a spreadsheet has saved it with another one.
    Usual(Mark),
    /// From the column itself, else from the `others`, else from those that are not read and whose heading `is_measured`: a version
    /// or a flat `1.2` says nothing about numbers.
    Shown { others: &'a [&'a str], is_measured: fn(&str) -> bool },
}

#[derive(Debug)]
pub struct Numbers<'a> {
    table: &'a Table,
    column: &'a str,
    marks: Marks<'a>,
    mark: OnceCell<Option<Mark>>,
    split: Split,
}

/// Takes the text of a cell apart into the number and its unit.
pub type Split = fn(&str) -> (String, String);

pub fn is_absent(text: &str) -> bool {
    ABSENT.contains(&fold_all(text).to_lowercase().as_str())
}

impl<'a> Numbers<'a> {
    pub const fn new(table: &'a Table, column: &'a str, marks: Marks<'a>) -> Self {
        Self { table, column, marks, mark: OnceCell::new(), split: split_suffix }
    }

    /// For a column whose cells are not a number with a unit behind it.
    #[must_use]
    pub fn split_by(self, split: Split) -> Self {
        Self { split, ..self }
    }

    /// The number, and what follows it, such as a unit. `None` where the cell has no value.
    pub fn read(&self, cell: Cell<'_>) -> Result<Option<(Decimal, String)>, Message> {
        let unreadable = || coded!(file::DecimalUnreadable { text: shortened(&cell.displayed()) });
        let text = match cell.kind {
            Kind::Error | Kind::Uncalculated | Kind::Date => {
                return Err(cell.unfolded().err().unwrap_or_else(unreadable));
            }
            _ => folded(cell),
        };
        let (digits, suffix) = (self.split)(&text);
        let suffix = if cell.kind == Kind::Number { beside_digits(&text) } else { suffix };
        let digits = digits.as_str();
        let number = match decimal::parse(digits) {
            _ if cell.kind == Kind::Number => cell.value.parse().ok(),
            None if is_absent(&text) => return Ok(None),
            Some(Written::Sure(_, Some(mark))) if matches!(self.marks, Marks::Given(given) if given != mark) => {
                return Err(coded!(file::DecimalMarkDiffers { text: shortened(digits) }));
            }
            Some(Written::Sure(plain, _)) => plain.parse().ok(),
            Some(Written::Ambiguous { mark, decimal, whole }) => match self.mark() {
                Some(used) => if used == mark { decimal } else { whole }.parse().ok(),
                None => {
                    let decimal = format!("{digits}0");
                    return Err(coded!(file::DecimalAmbiguous { text: digits, decimal, whole }));
                }
            },
            None => with_exponent(digits),
        };
        let damaged = || Damage::of(cell.displayed).map_or_else(unreadable, |damage| damage.message(cell.displayed));
        Ok(Some((number.ok_or_else(damaged)?, suffix)))
    }

    fn mark(&self) -> Option<Mark> {
        let marks = |column: &'a str| self.table.rows().filter_map(move |row| self.shown_mark(row.cell(column)));
        *self.mark.get_or_init(|| match self.marks {
            Marks::Given(mark) => Some(mark),
            _ if marks(self.column).next().is_some() => unanimous(marks(self.column)),
            Marks::Usual(mark) => Some(mark),
            Marks::Shown { others, .. } if others.iter().any(|column| marks(column).next().is_some()) => {
                unanimous(others.iter().flat_map(|column| marks(column)))
            }
            Marks::Shown { is_measured, .. } => {
                let measured: Vec<_> = self.table.unread().filter(|column| is_measured(column.heading)).collect();
                unanimous(measured.iter().flat_map(Unread::cells).filter_map(|cell| self.shown_mark(cell)))
            }
        })
    }

    fn shown_mark(&self, cell: Cell<'_>) -> Option<Mark> {
        match decimal::parse(&(self.split)(&folded(cell)).0)? {
            Written::Sure(_, mark) if matches!(cell.kind, Kind::Untyped | Kind::Text) => mark,
            _ => None,
        }
    }
}

fn folded(cell: Cell<'_>) -> String {
    fold_all(cell.verbatim().unwrap_or(cell.displayed))
}

/// `12,5 m3` is `12,5` and `m3`; `1e-3` has no suffix.
fn split_suffix(text: &str) -> (String, String) {
    let begins_suffix = |c: char| (c.is_alphabetic() || !c.is_ascii() || c == '%') && !matches!(c, 'e' | 'E' | '’');
    let (digits, suffix) = text.split_at(text.find(begins_suffix).unwrap_or(text.len()));
    (digits.trim_end().to_owned(), suffix.to_owned())
}

/// `None` where digits before the point were rounded away, as in `1.23457E+08`.
fn with_exponent(text: &str) -> Option<Decimal> {
    let (digits, power) = text.split_once(['e', 'E'])?;
    let (digits, power): (_, i8) = (digits.replacen(',', ".", 1), power.parse().ok()?);
    let number = Decimal::from_str_exact(&digits).ok().filter(|_| !digits.contains('_'))?;
    let scale = number.scale().checked_add_signed(-i32::from(power))?;
    Decimal::try_from_i128_with_scale(number.mantissa(), scale).ok()
}
