//! Pages of a list in an order that no index has. A page token is the number of rows before the page.

use std::cmp::Ordering;

use mysql::{Columns, Order};
use protocol::coded;
use protocol::codes::Message;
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
pub fn page<'a, C, T>(
    context: &C,
    all: impl IntoIterator<Item = &'a T>,
    Order { by, is_descending }: Order<Compare<C, T>>,
    (before, limit): (u32, usize),
) -> (Vec<&'a T>, String) {
    let compare = |(first, one): &(usize, &T), (second, other): &(usize, &T)| {
        let order = by(context, one, other);
        if is_descending { order.reverse() } else { order }.then(first.cmp(second))
    };
    let (mut all, end) = (Vec::from_iter(all.into_iter().enumerate()), (before as usize).saturating_add(limit));
    let has_more = all.len() > end;
    if has_more {
        all.select_nth_unstable_by(end, compare);
        all.truncate(end);
    }
    all.sort_unstable_by(compare);
    let page = all.into_iter().skip(before as usize).map(|(_, item)| item).collect();
    (page, if has_more { end.to_string() } else { String::new() })
}
