//! The table `finding`.

use std::collections::{BTreeMap, BTreeSet};

use billing::Place;
use heat::{Finding, Indication, Kind, Point};
use jiff::civil::Date;
use mysql_async::{Row, Value};
use plant_state::registry::PLACES;
use sql::connection::{DatabaseError, NamedRow, OnDuplicate, Table, as_ms, cell, day_cell, day_value, only};
use sql::row;

use crate::store::HeatStore;
use billing_store::place;
use reading_store::MeterCondition;
use reading_store::Page;
use reading_store::extra::json_cell;
use reading_store::meter_sets::list;
use reading_store::{Columns, Order};

const FINDINGS: Table = Table { name: "finding", on_duplicate: OnDuplicate::Replace { key_columns: 5 } };
pub(super) const WITH_METERS: &str =
    "finding f JOIN meter m ON m.meter_id = f.meter_id LEFT JOIN line l ON l.line_id = m.line_id";
pub const FINDING_COLUMNS: &Columns = &[
    ("kind", "f.kind"),
    (
        "place",
        "CONCAT_WS('\\t', m.region, m.station, m.community, LPAD(m.building, 20, ' '), LPAD(m.unit, 20, ' '), LPAD(m.household, 20, ' '))",
    ),
    ("meter", "m.name"),
    ("since", "f.since_day"),
    ("state", "(f.closed_at IS NOT NULL)"),
    ("cost", "f.cost_joule"),
];

#[derive(Debug, Clone, PartialEq)]
pub struct StoredFinding {
    /// 0: it is not stored yet.
    pub id: u64,
    pub meter: u64,
    /// Its evidence is only read where that is said.
    pub finding: Finding,
    /// The last day after which it held.
    pub last_day: Date,
    /// Unix ms.
    pub opened_at: u64,
    pub closed_at: Option<u64>,
}

#[derive(Debug, Clone, Default)]
pub struct FindingFilter {
    pub meters: Vec<MeterCondition>,
    /// `None`: both.
    pub is_open: Option<bool>,
}

impl FindingFilter {
    fn sql(&self) -> (String, Vec<Value>) {
        let (selected, values) = MeterCondition::together(&self.meters);
        let state = match self.is_open {
            Some(true) => "f.is_open = 1",
            Some(false) => "(f.is_open IS NULL OR f.is_open = 0)",
            None => "TRUE",
        };
        (format!("FROM {WITH_METERS} WHERE {state} AND {selected}"), values)
    }
}

impl StoredFinding {
    fn of(row: &Row) -> Option<Self> {
        let point = |(day, value, expected): (String, _, _)| Some(Point { day: day.parse().ok()?, value, expected });
        let finding = Finding {
            kind: Kind::named(&cell::<String>(row, "kind")?)?,
            indication: cell::<String>(row, "indication").and_then(|code| Indication::named(&code)),
            since: day_cell(row, "since_day")?,
            cost: cell(row, "cost_joule")?,
            water: cell(row, "water_millilitre")?,
            value: cell(row, "value")?,
            expected: cell(row, "expected")?,
            evidence: json_cell::<Vec<_>>(row, "evidence")?.into_iter().map(point).collect::<Option<_>>()?,
        };
        let id = cell(row, "finding_id")?;
        let meter = cell(row, "meter_id")?;
        let last_day = day_cell(row, "last_day")?;
        Some(Self {
            id,
            meter,
            finding,
            last_day,
            opened_at: cell(row, "opened_at_ms")?,
            closed_at: cell(row, "closed_at_ms")?,
        })
    }

    fn values(&self, opened_at: Value) -> NamedRow {
        let Finding { kind, indication, since, cost, water, value, expected, evidence } = &self.finding;
        let evidence: Vec<_> = evidence.iter().map(|it| (it.day.to_string(), it.value, it.expected)).collect();
        row! {
            finding_id: Some(self.id).filter(|id| *id > 0), meter_id: self.meter, kind: kind.name(), is_open: true, opened_at,
            since_day: day_value(*since), last_day: day_value(self.last_day),
            cost_joule: cost, water_millilitre: water, value, expected, evidence: serde_json::json!(evidence).to_string(),
            indication: indication.map(|it| it.sentence().code).unwrap_or_default(),
        }
    }
}

/// A later release may know further kinds.
fn known_kinds() -> String {
    Kind::ALL.map(|kind| format!("'{}'", kind.name())).join(",")
}

impl HeatStore {
    async fn findings_where(
        &mut self,
        index: &str,
        condition: &str,
        evidence: &str,
    ) -> Result<Vec<StoredFinding>, DatabaseError> {
        let [opened, closed] = ["opened_at", "closed_at"].map(as_ms);
        // IN would look each meter up once for every kind.
        let sql = format!(
            "SELECT finding_id, meter_id, kind, indication, since_day, last_day, cost_joule, water_millilitre, \
             value, expected, {opened}, {closed}, {evidence} AS evidence FROM finding FORCE INDEX ({index}) WHERE FIELD(kind, {}) > 0 AND {condition}",
            known_kinds()
        );
        self.select(&sql, Vec::new(), StoredFinding::of).await
    }

    /// With its evidence.
    pub async fn finding(&mut self, id: u64) -> Result<Option<StoredFinding>, DatabaseError> {
        Ok(self.findings_where("PRIMARY", &format!("finding_id = {id}"), "evidence").await?.pop())
    }

    /// In the order of `ids`.
    pub async fn findings(&mut self, ids: &[u64]) -> Result<Vec<StoredFinding>, DatabaseError> {
        let found = self.findings_where("PRIMARY", &format!("finding_id IN ({})", list(ids)), "'[]'").await?;
        let mut by_id: BTreeMap<_, _> = found.into_iter().map(|finding| (finding.id, finding)).collect();
        Ok(ids.iter().filter_map(|id| by_id.remove(id)).collect())
    }

    pub async fn open_findings_of(&mut self, meters: &[u64]) -> Result<Vec<StoredFinding>, DatabaseError> {
        self.findings_where("by_meter", &format!("meter_id IN ({}) AND is_open = 1", list(meters)), "'[]'").await
    }

    /// Those that held on `day` or later, and hold no more.
    pub async fn ended_findings_of(&mut self, meters: &[u64], day: Date) -> Result<Vec<StoredFinding>, DatabaseError> {
        self.findings_where(
            "by_meter",
            &format!("meter_id IN ({}) AND is_open IS NULL AND last_day >= '{day}'", list(meters)),
            "'[]'",
        )
        .await
    }

    /// With those that were dismissed, and that the readings still show.
    pub async fn holding_findings_of(&mut self, meters: &[u64]) -> Result<Vec<StoredFinding>, DatabaseError> {
        self.findings_where("by_meter", &format!("meter_id IN ({}) AND is_open IS NOT NULL", list(meters)), "'[]'")
            .await
    }

    /// Without an `order` by rank: open ones by their priority and their cost; then closed ones by the time of closing.
    pub async fn ranked_findings(
        &mut self,
        filter: &FindingFilter,
        kind: Option<Kind>,
        order: Option<Order>,
        page: Page,
    ) -> Result<Vec<StoredFinding>, DatabaseError> {
        let (from, values) = filter.sql();
        let kinds = kind.map_or_else(known_kinds, |kind| format!("'{}'", kind.name()));
        let priorities =
            Kind::ALL.map(|kind| format!("WHEN '{}' THEN {}", kind.name(), kind.priority() as u8)).join(" ");
        let closed_last = if filter.is_open == Some(true) { "" } else { "f.closed_at IS NOT NULL, f.closed_at DESC," };
        let rank = format!("{closed_last} CASE f.kind {priorities} END, f.cost_joule DESC, f.finding_id");
        let order = order.map_or_else(|| rank.clone(), |order| order.sql(&rank));
        let sql = format!(
            "SELECT f.finding_id {from} AND f.kind IN ({kinds}) ORDER BY {order} LIMIT {}, {}",
            page.offset, page.limit
        );
        let ids = self.select(&sql, values, only).await?;
        self.findings(&ids).await
    }

    /// By the name of the kind.
    pub async fn count_findings(&mut self, filter: &FindingFilter) -> Result<BTreeMap<String, u64>, DatabaseError> {
        let (from, values) = filter.sql();
        let sql = format!("SELECT f.kind, COUNT(*) AS count {from} AND f.kind IN ({}) GROUP BY f.kind", known_kinds());
        Ok(self.select(&sql, values, |row| cell(row, "kind").zip(cell(row, "count"))).await?.into_iter().collect())
    }

    /// By the first `depth` levels of the places of their meters.
    pub async fn count_findings_by_place(
        &mut self,
        filter: &FindingFilter,
        depth: usize,
    ) -> Result<Vec<(Place, u32)>, DatabaseError> {
        let (from, values) = filter.sql();
        let level =
            |(index, name): (usize, &&str)| if index < depth { format!("m.{name}") } else { format!("'' AS {name}") };
        let levels = PLACES.iter().enumerate().map(level).collect::<Vec<_>>().join(", ");
        let sql = format!("SELECT {levels}, COUNT(*) AS count {from} GROUP BY 1, 2, 3, 4, 5, 6");
        self.select(&sql, values, |row| place(row).zip(cell(row, "count"))).await
    }

    /// Opens new findings, and updates those that have an id.
    pub async fn set_open_findings(&mut self, findings: &[StoredFinding]) -> Result<(), DatabaseError> {
        // Apart, or the server would set an id aside for each row.
        for is_new in [false, true] {
            let row = |finding: &StoredFinding| Ok(finding.values(self.session.moment(finding.opened_at)?));
            let rows = findings.iter().filter(|finding| (finding.id == 0) == is_new).map(row);
            let rows = rows.collect::<Result<_, DatabaseError>>()?;
            FINDINGS.insert(&mut self.session, rows).await?;
        }
        Ok(())
    }

    pub async fn close_findings(&mut self, ids: &BTreeSet<u64>, at: u64) -> Result<(), DatabaseError> {
        if ids.is_empty() {
            return Ok(());
        }
        let sql = format!(
            "UPDATE finding SET is_open = NULL, closed_at = COALESCE(closed_at, ?) WHERE finding_id IN ({})",
            list(ids)
        );
        let at = self.session.moment(at)?;
        self.session.execute_with(&sql, vec![at]).await
    }
}
