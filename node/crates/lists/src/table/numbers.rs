//! The cells of a column as decimal numbers. The other numbers of the file say whether `1,234` is more than a thousand.

use std::cell::OnceCell;

use billing::Decimal;
use protocol::coded;
use protocol::codes::Message;

use super::decimal::{self, Mark, Written};
use super::grid::Kind;
use super::text::{Damage, fold_all, shortened};
use super::{Cell, Table, unanimous};

/// What programs and people write for a value that is not there, in lower case.
const ABSENT: [&str; 11] = ["", "-", "--", "/", "na", "n/a", "nan", "null", "none", "\\n", "无"];

#[derive(Debug)]
pub struct Numbers<'a> {
    table: &'a Table,
    column: &'a str,
    /// Asked where the column itself does not show its decimal mark.
    others: &'a [&'a str],
    mark: OnceCell<Option<Mark>>,
}

impl<'a> Numbers<'a> {
    pub const fn new(table: &'a Table, column: &'a str, others: &'a [&'a str]) -> Self {
        Self { table, column, others, mark: OnceCell::new() }
    }

    /// For a file whose writer is known.
    pub fn with_decimal_point(self) -> Self {
        Self { mark: Some(Mark::Point).into(), ..self }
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
        let (digits, suffix) = split_suffix(&text);
        let number = match decimal::parse(digits) {
            _ if cell.kind == Kind::Number => cell.value.parse().ok(),
            _ if ABSENT.contains(&text.to_lowercase().as_str()) => return Ok(None),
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
        Ok(Some((number.ok_or_else(damaged)?, suffix.to_owned())))
    }

    fn mark(&self) -> Option<Mark> {
        let marks = |column: &'a str| {
            let cells = self.table.rows().map(move |row| row.cell(column));
            cells.filter(|cell| matches!(cell.kind, Kind::Untyped | Kind::Text)).filter_map(
                |cell| match decimal::parse(split_suffix(&folded(cell)).0)? {
                    Written::Sure(_, mark) => mark,
                    Written::Ambiguous { .. } => None,
                },
            )
        };
        *self.mark.get_or_init(|| match marks(self.column).next() {
            Some(_) => unanimous(marks(self.column)),
            None => unanimous(self.others.iter().flat_map(|column| marks(column))),
        })
    }
}

fn folded(cell: Cell<'_>) -> String {
    fold_all(cell.verbatim().unwrap_or(cell.displayed))
}

/// `12,5 m3` is `12,5` and `m3`; `1e-3` has no suffix.
fn split_suffix(text: &str) -> (&str, &str) {
    let begins_suffix = |c: char| (c.is_alphabetic() || !c.is_ascii()) && !matches!(c, 'e' | 'E' | '’');
    let (digits, suffix) = text.split_at(text.find(begins_suffix).unwrap_or(text.len()));
    (digits.trim_end(), suffix)
}

/// `None` where digits before the point were rounded away, as in `1.23457E+08`.
fn with_exponent(text: &str) -> Option<Decimal> {
    let (digits, power) = text.split_once(['e', 'E'])?;
    let (digits, power): (_, i8) = (digits.replacen(',', ".", 1), power.parse().ok()?);
    let number = Decimal::from_str_exact(&digits).ok().filter(|_| !digits.contains('_'))?;
    let scale = number.scale().checked_add_signed(-i32::from(power))?;
    Decimal::try_from_i128_with_scale(number.mantissa(), scale).ok()
}
