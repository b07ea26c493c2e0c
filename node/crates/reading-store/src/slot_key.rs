//! The primary key of `reading` and `missed`.

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Kind;
use mysql_async::Value;
use sql::connection::moment;

/// In the order of the columns.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SlotKey {
    pub meter: u64,
    pub slot: u64,
    pub kind: u8,
}

impl SlotKey {
    pub fn of(record: &SpoolRecord) -> Option<Self> {
        let kind = match record.kind() {
            Kind::Scheduled => 1,
            Kind::OnDemand => 2,
            Kind::Unspecified => return None,
        };
        Some(Self { meter: record.meter, slot: record.slot, kind })
    }

    pub fn values(self) -> Result<Vec<Value>, String> {
        Ok(vec![Value::UInt(self.meter), moment("slot", self.slot)?, Value::UInt(self.kind.into())])
    }

    /// A condition for the rows of `t` whose key is `>` or `<=` this one, and its values.
    pub fn condition(self, operator: &str) -> Result<(String, [Value; 5]), String> {
        // MariaDB seeks by the whole key only in this form. It does not for `(meter_id, slot, kind) > (?, ?, ?)`.
        let strictly = operator.trim_end_matches('=');
        let sql = format!(
            " AND (t.meter_id {strictly} ? OR t.meter_id = ? AND (t.slot {strictly} ? OR t.slot = ? AND t.kind {operator} ?))"
        );
        let slot = moment("slot", self.slot)?;
        Ok((sql, [self.meter.into(), self.meter.into(), slot.clone(), slot, self.kind.into()]))
    }
}
