//! Which serial numbers meters have had, and which meters have taken the place of others.

use std::collections::BTreeSet;

use jiff::civil::Date;
use metering_model::meter::Quality;
use mysql_async::Row;
use reading_store::meter_sets::list;
use reading_store::{PlantZone, RollupSpan};
use sql::connection::{DatabaseError, cell};
use sql::schema::progress;

use crate::store::BillingStore;

/// The fewest characters of an address that is a serial number, and no position on a bus.
const ADDRESS_CHARACTERS: usize = 8;

/// A meter and a serial number as it was written.
pub type MeterSerial = (u64, String);

fn meter_serial(row: &Row) -> Option<MeterSerial> {
    cell(row, "meter_id").zip(cell(row, "identity"))
}

impl BillingStore {
    /// Returns the serial numbers in the readings and recorded exchanges of `meters`, at least those from `since` on. An empty one stands
    /// for readings without a number. Voided readings and withdrawn imports count, too.
    pub async fn serials(
        &mut self,
        meters: &[u64],
        since: Date,
        zone: &PlantZone,
    ) -> Result<BTreeSet<MeterSerial>, DatabaseError> {
        let meters = list(meters);
        let month = since.first_of_month();
        let rolled = progress(&mut self.session, "rolled").await?.filter(|rolled| rolled.zone == zone.name());
        let open = rolled.map_or(since, |rolled| rolled.day.max(since));
        let begin = self.session.moment(zone.bounds(since).0)?.as_sql(false);
        let open = self.session.moment(zone.bounds(open).0)?.as_sql(false);
        let due = |span: RollupSpan| {
            format!("(SELECT meter_id, day FROM rollup_due WHERE span = {} AND meter_id IN ({meters})) m", span as u8)
        };
        let of_days = "STRAIGHT_JOIN reading_day d ON d.meter_id = m.meter_id AND d.day >= m.day AND d.day < m.day + INTERVAL 1 MONTH";
        // A month names only its last device.
        let changed_months = format!(
            "(SELECT meter_id, month AS day FROM reading_month WHERE meter_id IN ({meters}) AND month >= '{month}' \
             AND (doubts & {} <> 0 OR steps_back > 0 OR identity_before NOT IN ('', identity_last))) m",
            Quality::METER_CHANGED.0
        );
        // In this order no reading is missed that is summed up meanwhile. Of the last day, the latest reading is enough.
        let sources = [
            format!(
                "meter_id, identity FROM reading WHERE meter_id IN ({meters}) AND slot >= {open} \
                 AND slot < UTC_TIMESTAMP() - INTERVAL 1 DAY"
            ),
            format!(
                "t.meter_id, r.identity FROM reading_latest t STRAIGHT_JOIN reading r \
                 ON r.meter_id = t.meter_id AND r.slot = t.slot AND r.kind = t.kind WHERE t.meter_id IN ({meters})"
            ),
            format!(
                "r.meter_id, r.identity FROM {} STRAIGHT_JOIN reading r ON r.meter_id = m.meter_id \
                 AND r.slot >= m.day - INTERVAL 1 DAY AND r.slot < m.day + INTERVAL 2 DAY",
                due(RollupSpan::Day)
            ),
            format!("d.meter_id, d.identity_last AS identity FROM {} {of_days}", due(RollupSpan::Month)),
            format!("d.meter_id, d.identity_last AS identity FROM {changed_months} {of_days}"),
            format!(
                "meter_id, identity_last AS identity FROM reading_month WHERE meter_id IN ({meters}) AND month >= '{month}'"
            ),
            format!("meter_id, identity FROM counter_month WHERE meter_id IN ({meters}) AND month >= '{month}'"),
            format!(
                "d.meter_id, d.identity FROM counter_month m STRAIGHT_JOIN counter_day d ON d.meter_id = m.meter_id \
                 AND d.counter = m.counter AND d.day >= m.month AND d.day < m.month + INTERVAL 1 MONTH \
                 WHERE m.meter_id IN ({meters}) AND m.month >= '{month}' AND m.steepest IS NULL"
            ),
            format!("meter_id, identity FROM imported_reading WHERE meter_id IN ({meters}) AND at >= {begin}"),
            format!(
                "meter_id, COALESCE(JSON_UNQUOTE(JSON_EXTRACT(what_parameters, '$.serial')), '') AS identity FROM billing_edit \
                 WHERE meter_id IN ({meters}) AND kind = 'exchange' AND withdrawn_at IS NULL"
            ),
        ];
        let mut serials = BTreeSet::new();
        for source in sources {
            serials.extend(self.select_if_there(&format!("SELECT DISTINCT {source}"), Vec::new(), meter_serial).await?);
        }
        Ok(serials)
    }

    /// Returns the serial numbers that `meters` are registered with, as their identity or their address. Removed meters have none.
    pub async fn registered_serials(&mut self, meters: &[u64]) -> Result<Vec<MeterSerial>, DatabaseError> {
        let sql = format!(
            "SELECT meter_id, IF(identity = '', address, identity) AS identity FROM meter WHERE meter_id IN ({}) \
             AND removed_at IS NULL AND (identity <> '' OR CHAR_LENGTH(address) >= {ADDRESS_CHARACTERS})",
            list(meters)
        );
        self.select(&sql, Vec::new(), meter_serial).await
    }

    /// Returns each of `meters` with each removed or disabled meter of the same place.
    pub async fn former_meters(&mut self, meters: &[u64]) -> Result<Vec<(u64, u64)>, DatabaseError> {
        let sql = format!(
            "SELECT n.meter_id, o.meter_id AS former FROM meter n STRAIGHT_JOIN meter o \
             ON o.community = n.community AND o.building = n.building AND o.station = n.station AND o.region = n.region \
             AND o.unit = n.unit AND o.household = n.household AND o.meter_id <> n.meter_id \
             WHERE n.meter_id IN ({}) AND n.building <> '' AND (o.removed_at IS NOT NULL OR o.enabled = 0)",
            list(meters)
        );
        self.select(&sql, Vec::new(), |row| cell(row, "meter_id").zip(cell(row, "former"))).await
    }
}
