//! The first meters of a stored list in the order of their last readings, which the list does not have.
//!
//! The server would look up each of them. Here both tables are read in the order of their keys.

use std::collections::{BTreeSet, HashMap};

use mysql_async::Row;
use sql::connection::{DatabaseError, Session, millis, only};

use super::miss_list::MissList;
use crate::meter_sets::around;

/// Meters that were never read come last.
const NEVER: i64 = i64::MAX;

/// Among equals, lower ids come first.
pub async fn first_meters(
    session: &mut Session,
    list: MissList,
    is_descending: bool,
    count: usize,
) -> Result<Vec<u64>, DatabaseError> {
    let (sign, precedes) = if is_descending { (-1, ">") } else { (1, "<") };
    let (mut first, mut next) = (BTreeSet::<(i64, u64)>::new(), 0);
    let page = format!("SELECT meter_id {} ORDER BY meter_id LIMIT {}", list.rows(">= ?"), session.settings.batch_rows);
    loop {
        let meters: Vec<u64> = session.select(&page, vec![next.into()], only).await?;
        let Some(last) = meters.last() else { return Ok(first.into_iter().map(|(_, meter)| meter).collect()) };
        next = last + 1;
        let mut sql =
            format!("SELECT meter_id, {} FROM reading_latest WHERE meter_id {}", millis("slot"), around(&meters));
        // A meter that cannot displace another may as well count as never read.
        let bound = first.last().map(|(key, _)| *key).filter(|_| first.len() == count);
        let slot = bound.filter(|key| *key != NEVER).map(|key| session.moment(key.unsigned_abs())).transpose()?;
        sql.extend(slot.iter().map(|_| format!(" AND slot {precedes} ?")));
        let read = |row: &Row| Some((row.get_opt::<u64, _>(0)?.ok()?, sign * row.get_opt::<i64, _>(1)?.ok()?));
        let keys: HashMap<_, _> = session.select(&sql, Vec::from_iter(slot), read).await?.into_iter().collect();
        let keyed = meters.into_iter().map(|meter| (keys.get(&meter).copied().unwrap_or(NEVER), meter));
        first.extend(keyed.filter(|(key, _)| bound.is_none_or(|bound| *key < bound)));
        while first.len() > count {
            first.pop_last();
        }
    }
}
