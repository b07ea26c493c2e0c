//! Pages of a list in an order that no index has. A page token is the number of rows before the page.

use std::borrow::Borrow;
use std::cmp::Ordering;

use message_codes::Message;
use message_codes::coded;
use reading_store::{Columns, Order};
use tonic::Status;

/// Compares two rows by a column. `C` has what the rows only refer to.
pub type Compare<C, T> = fn(&C, &T, &T) -> Ordering;

pub fn order<By: Copy>(sort: &str, columns: &Columns<By>) -> Result<Order<By>, Status> {
    Order::named(sort, columns).map_err(Message::invalid_argument)
}

pub fn rows_before(token: &str) -> Result<u32, Status> {
    let wrong = |_| coded!(error::PageTokenWrong { token }).invalid_argument();
    if token.is_empty() { Ok(0) } else { token.parse().map_err(wrong) }
}

/// The page after so many rows, and the token of the next. Ties keep the order of `all`.
///
/// It holds at most twice the rows up to the end of the page. A row that comes after those is compared once, and dropped.
pub fn page<C, T, Row: Borrow<T>>(
    context: &C,
    all: impl IntoIterator<Item = Row>,
    Order { by, is_descending }: Order<Compare<C, T>>,
    (before, limit): (u32, usize),
) -> (Vec<Row>, String) {
    let compare = |(first, one): &(usize, Row), (second, other): &(usize, Row)| {
        let order = by(context, one.borrow(), other.borrow());
        if is_descending { order.reverse() } else { order }.then(first.cmp(second))
    };
    let end = (before as usize).saturating_add(limit);
    let (mut kept, mut first_dropped) = (Vec::new(), None);
    for row in all.into_iter().enumerate() {
        if first_dropped.as_ref().is_none_or(|dropped| compare(&row, dropped).is_lt()) {
            kept.push(row);
        }
        if kept.len() > end.saturating_mul(2) {
            kept.select_nth_unstable_by(end, compare);
            first_dropped = kept.drain(end..).next();
        }
    }
    let has_more = first_dropped.is_some() || kept.len() > end;
    kept.sort_unstable_by(compare);
    let page = kept.into_iter().take(end).skip(before as usize).map(|(_, row)| row).collect();
    (page, if has_more { end.to_string() } else { String::new() })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_page_is_a_part_of_the_stably_sorted_list(
            keys in proptest::collection::vec(0..8_u8, 0..60),
            is_descending: bool,
            before in 0..30_u32,
            limit in 0..10_usize,
        ) {
            let mut rows = Vec::from_iter(keys.into_iter().enumerate());
            let by: Compare<(), (usize, u8)> = |(), one, other| one.1.cmp(&other.1);
            let (page, token) = page(&(), rows.clone(), Order { by, is_descending }, (before, limit));
            rows.sort_by_key(|(_, key)| if is_descending { u8::MAX - key } else { *key });
            let end = before as usize + limit;
            assert_eq!(token, if rows.len() > end { end.to_string() } else { String::new() });
            assert_eq!(page, Vec::from_iter(rows.into_iter().take(end).skip(before as usize)));
        }
    }
}
