//! Many meter ids on their way to and from the server.

use mysql_async::Row;

pub const WORD: u64 = u64::BITS as u64;
/// Looking up a row takes about as long as reading so many in their order.
const ROWS_PER_LOOKUP: u64 = 5;

/// Some of the ids from `word * WORD` on. The server makes a bitmap as fast as it sends a row for each, and the node decodes far less.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct MeterBits {
    pub word: u64,
    pub bits: u64,
}

impl MeterBits {
    /// The first two columns of a query that groups the rows of `table` by `word`.
    pub fn columns(table: &str) -> String {
        format!("{table}.meter_id >> 6 AS word, BIT_OR(1 << ({table}.meter_id & 63)) AS bits")
    }

    pub fn of(row: &Row) -> Option<Self> {
        Some(Self { word: row.get_opt(0)?.ok()?, bits: row.get_opt(1)?.ok()? })
    }

    pub const fn single(id: u64) -> Self {
        Self { word: id / WORD, bits: 1 << (id % WORD) }
    }

    /// In order.
    pub fn ids(mut self) -> impl Iterator<Item = u64> {
        std::iter::from_fn(move || {
            let lowest = u64::from(self.bits.trailing_zeros());
            self.bits &= self.bits.checked_sub(1)?;
            Some(self.word * WORD + lowest)
        })
    }
}

/// A condition for these ids. It admits those between them if that is faster.
pub fn around(ids: &[u64]) -> String {
    match ids.iter().min().zip(ids.iter().max()) {
        Some((first, last)) if last - first < ROWS_PER_LOOKUP * ids.len() as u64 => {
            format!("BETWEEN {first} AND {last}")
        }
        _ => format!("IN ({})", list(ids)),
    }
}

/// A condition for these ids alone.
pub fn among<'a>(ids: impl IntoIterator<Item = &'a u64>) -> String {
    format!("IN ({})", list(ids))
}

/// Numbers, and as text: a statement has at most 65,535 places for values.
pub fn list<'a>(ids: impl IntoIterator<Item = &'a u64>) -> String {
    let ids: Vec<_> = ids.into_iter().map(u64::to_string).collect();
    if ids.is_empty() { "NULL".to_owned() } else { ids.join(",") }
}
