//! Keeps the labels that a meter had, so that a change in the registry does not change past bills.

use std::collections::BTreeMap;

use billing::{Device, Labels, Place, is_move};
use jiff::civil::Date;
use sql::connection::{DatabaseError, OnDuplicate, Session, Table};
use sql::row;

use crate::heat_requests::Request;
use crate::meter_sets::list;
use crate::read::places::places;

// Of several changes on one day, the first has the labels of the day before.
const HISTORY: Table = Table { name: "meter_history", on_duplicate: OnDuplicate::Keep };

/// Keeps the labels that meters have before they get their `next` ones. Returns what has to be analysed again.
pub(super) async fn keep_former_labels(
    session: &mut Session,
    next: &BTreeMap<u64, Labels>,
    today: Date,
) -> Result<Vec<Request>, DatabaseError> {
    let mut rows = Vec::new();
    let mut requests = Vec::new();
    let mut additions = Vec::new();
    for stored in places(session, &list(next.keys())).await? {
        let changed = next.get(&stored.id).filter(|labels| **labels != stored.labels);
        let Some(changed) = changed else { continue };
        let has_moved = is_move(&stored.labels, changed);
        let is_past_changed = !has_moved && Place::of(changed) != Place::of(&stored.labels);
        requests.push(Request::meter(stored.id, (!is_past_changed).then_some(today)));
        if has_moved {
            let labels = serde_json::json!(stored.labels).to_string();
            rows.push(row! { meter_id: stored.id, to_day: today.to_string(), labels });
        } else if is_past_changed || Device::LABELS.iter().any(|it| changed.get(*it) != stored.labels.get(*it)) {
            additions.push(format!("({}, UTC_TIMESTAMP(3))", stored.id));
        }
    }
    if !additions.is_empty() {
        let sql = format!("REPLACE INTO label_addition (meter_id, added_at) VALUES {}", additions.join(", "));
        session.execute(&sql).await?;
    }
    HISTORY.insert(session, rows).await.map(|()| requests)
}
