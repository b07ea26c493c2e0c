//! Keeps the labels that a meter had, so that a change in the registry does not change past bills.

use std::collections::BTreeMap;

use billing::{Labels, Place, is_move};
use jiff::civil::Date;
use mysql_async::Value;

use super::registry_tables::MeterRow;
use crate::analysis::Request;
use crate::connection::{DatabaseError, Insert, OnDuplicate, Session, if_table_exists};
use crate::read::places::{list, places};

// Of several changes on one day, the first has the labels of the day before.
const HISTORY: Insert =
    Insert { table: "meter_history", columns: &["meter_id", "to_day", "labels"], on_duplicate: OnDuplicate::Keep };

/// Comes before the rows of `meters` are replaced. If that then fails, the history only repeats the present. Returns what has to be
/// analysed again once they are.
pub(super) async fn keep_former_labels(
    session: &mut Session,
    meters: &[MeterRow],
    today: Date,
) -> Result<Vec<Request>, DatabaseError> {
    let next: BTreeMap<u64, &MeterRow> = meters.iter().map(|meter| (meter.id, meter)).collect();
    let (mut rows, mut requests) = (Vec::new(), Vec::new());
    for stored in places(session, &list(next.keys())).await? {
        let changed = next.get(&stored.id).map(|meter| labels(meter)).filter(|labels| *labels != stored.labels);
        let Some(changed) = changed else { continue };
        let has_moved = is_move(&stored.labels, &changed);
        let is_past_changed = !has_moved && Place::of(&changed) != Place::of(&stored.labels);
        requests.push(Request::meter(stored.id, (!is_past_changed).then_some(today)));
        if has_moved {
            let labels = serde_json::json!(stored.labels).to_string();
            rows.push(vec![Value::from(stored.id), today.to_string().into(), labels.into()]);
        }
    }
    if_table_exists(HISTORY.insert(session, rows).await).map(|_| requests)
}

fn labels(meter: &MeterRow) -> Labels {
    let others = meter.labels.others.as_deref().and_then(|json| serde_json::from_str(json).ok());
    let mut labels: Labels = others.unwrap_or_default();
    labels.extend(Place(meter.labels.places.clone()).labels());
    labels
}
