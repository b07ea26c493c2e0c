//! The table `finding_visit`.

use std::collections::HashMap;

use api_messages::admin as api;
use mysql_async::Row;
use sql::connection::{DatabaseError, as_ms, cell};

use super::findings::{FindingFilter, WITH_METERS};
use crate::store::HeatStore;
use reading_store::MeterCondition;
use reading_store::meter_sets::list;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VisitResult {
    Confirmed,
    Dismissed,
    Open,
}

impl VisitResult {
    pub const ALL: [Self; 3] = [Self::Confirmed, Self::Dismissed, Self::Open];

    /// Stored.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Confirmed => "confirmed",
            Self::Dismissed => "dismissed",
            Self::Open => "open",
        }
    }
}

impl HeatStore {
    /// A dismissal closes an open finding, and any other result takes that back while the readings still show it.
    pub async fn add_visit(
        &mut self,
        finding: u64,
        result: VisitResult,
        visit: &api::Visit,
    ) -> Result<(), DatabaseError> {
        let at = self.session.moment(visit.at)?;
        let sql = "INSERT INTO finding_visit (finding_id, result, note, author, entered_at) VALUES (?, ?, ?, ?, ?)";
        let values = vec![finding.into(), result.name().into(), (&visit.note).into(), (&visit.by).into(), at.clone()];
        self.session.execute_with(sql, values).await?;
        let is_open = result != VisitResult::Dismissed;
        let sql = "UPDATE finding SET is_open = ?, closed_at = ? WHERE finding_id = ? AND is_open = ?";
        let values = vec![is_open.into(), (!is_open).then_some(at).into(), finding.into(), (!is_open).into()];
        self.session.execute_with(sql, values).await
    }

    /// Each with its finding, the oldest first.
    pub async fn visits(&mut self, findings: &[u64]) -> Result<Vec<(u64, api::Visit)>, DatabaseError> {
        let at = as_ms("entered_at");
        let findings = list(findings);
        let sql = format!("SELECT v.*, {at} FROM finding_visit v WHERE finding_id IN ({findings}) ORDER BY visit_id");
        let read = |row: &Row| {
            let result = cell(row, "result")?;
            let note = cell(row, "note")?;
            let by = cell(row, "author")?;
            Some((cell(row, "finding_id")?, api::Visit { result, note, by, at: cell(row, "entered_at_ms")? }))
        };
        self.select_if_there(&sql, Vec::new(), read).await
    }

    /// By the name of the kind, whatever the state.
    pub async fn count_visits(
        &mut self,
        filter: &FindingFilter,
    ) -> Result<HashMap<String, api::VisitCounts>, DatabaseError> {
        let (selected, values) = MeterCondition::together(&filter.meters);
        let sql = format!(
            "SELECT f.kind, COUNT(NULLIF(v.result = 'confirmed', 0)) AS confirmed, COUNT(NULLIF(v.result = 'dismissed', 0)) AS dismissed \
             FROM {WITH_METERS} JOIN finding_visit v ON v.finding_id = f.finding_id WHERE {selected} \
             AND NOT EXISTS (SELECT 1 FROM finding_visit n WHERE n.finding_id = v.finding_id AND n.visit_id > v.visit_id) GROUP BY f.kind"
        );
        let read = |row: &Row| {
            let counts = api::VisitCounts { confirmed: cell(row, "confirmed")?, dismissed: cell(row, "dismissed")? };
            Some((cell(row, "kind")?, counts))
        };
        Ok(self.select_if_there(&sql, values, read).await?.into_iter().collect())
    }
}
