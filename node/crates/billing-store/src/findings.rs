//! The open findings that hold a meter's rows of a bill.

use heat::Kind;
use jiff::civil::Date;
use reading_store::meter_sets::list;
use sql::connection::{DatabaseError, cell, day_cell};

use crate::store::BillingStore;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MeterFault {
    pub meter: u64,
    pub kind: Kind,
    /// The first day that showed it.
    pub since: Date,
}

/// A condition for a row `f` of `finding`.
pub fn holds_bill() -> String {
    let kinds = Vec::from_iter(Kind::ALL.into_iter().filter(|kind| kind.holds_bill()).map(Kind::name));
    format!("f.is_open = 1 AND f.kind IN ('{}')", kinds.join("', '"))
}

impl BillingStore {
    pub async fn meter_faults(&mut self, meters: &[u64]) -> Result<Vec<MeterFault>, DatabaseError> {
        let sql = format!(
            "SELECT meter_id, kind, since_day FROM finding f FORCE INDEX (by_meter) WHERE meter_id IN ({}) AND {}",
            list(meters),
            holds_bill()
        );
        let read = |row: &_| {
            let kind = Kind::named(&cell::<String>(row, "kind")?)?;
            Some(MeterFault { meter: cell(row, "meter_id")?, kind, since: day_cell(row, "since_day")? })
        };
        self.select_if_there(&sql, Vec::new(), read).await
    }
}
