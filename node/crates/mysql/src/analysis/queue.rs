//! Takes the requests of the analysis from `heat_request`, and makes them for what people enter.

use std::collections::BTreeSet;

use jiff::civil::Date;
use mysql_async::Value;
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, cell, only, optional_day};

use super::requests::{Request, Requests, Step, request};
use crate::bills::{BillingStore, Change};
use crate::read::places::list;
use crate::rollup::PlantZone;

impl BillingStore {
    pub async fn request_analysis(&mut self, mut requests: Vec<Request>) -> Result<(), DatabaseError> {
        // A leader of an earlier release would never take them.
        if requests.iter().any(|request| request.part().is_some()) && !self.has_names().await? {
            requests.retain(|request| request.part().is_none());
        }
        request(&mut self.session, requests).await
    }

    /// For an edit of `meter` that is made or withdrawn. `edit` is its id.
    pub async fn request_analysis_of_edit(
        &mut self,
        (edit, meter): (u64, u64),
        change: &Change,
        zone: &PlantZone,
    ) -> Result<(), DatabaseError> {
        let (meters, from) = match *change {
            Change::Reading { at, .. }
            | Change::Correction { at, .. }
            | Change::Exchange { at, .. }
            | Change::Void { from: at, .. } => (vec![meter], Some(zone.day_of(UnixMillis(at)))),
            Change::Assignment { .. } => (vec![meter], None),
            Change::Import => (self.imported_meters(edit).await?, None),
            // It is about a row of a bill, and says nothing of single days.
            Change::Settlement { .. } => (Vec::new(), None),
        };
        self.request_analysis(meters.into_iter().map(|meter| Request::meter(meter, from)).collect()).await
    }

    /// Before these outdoor temperatures are stored. Those of days that are not analysed do not matter.
    pub async fn request_analysis_of_weather(&mut self, days: &[(Date, i32)]) -> Result<(), DatabaseError> {
        let analysed = match self.analysed_days().await {
            Err(error) if error.is_missing_table() => None,
            analysed => analysed?,
        };
        let stored = BTreeSet::from_iter(self.outdoor_days().await?);
        let changed = days.iter().filter(|day| !stored.contains(day)).map(|(day, _)| *day);
        let first = changed.filter(|day| analysed.as_ref().is_some_and(|days| days.requested.contains(*day))).min();
        self.request_analysis(Vec::from_iter(first.map(|first| Request::all_meters(Some(first))))).await
    }

    pub async fn waiting_requests(&mut self) -> Result<u64, DatabaseError> {
        self.number("SELECT COUNT(*) FROM heat_request", Vec::new()).await
    }

    pub async fn has_requests_before(&mut self, step: Step) -> Result<bool, DatabaseError> {
        let sql = "SELECT 1 FROM heat_request WHERE step < ? LIMIT 1";
        Ok(self.number(sql, vec![step.number().into()]).await? > 0)
    }

    /// Those of the `most` lowest subjects from `first` on.
    pub async fn next_requests(&mut self, step: Step, first: u64, most: usize) -> Result<Requests, DatabaseError> {
        let from = "FROM heat_request WHERE step = ? AND subject >= ?";
        let mut values = vec![Value::from(step.number()), first.into()];
        let sql = format!("SELECT DISTINCT subject {from} ORDER BY subject LIMIT {most}");
        let mut requests = Requests::default();
        let Some(last) = self.select(&sql, values.clone(), only::<u64>).await?.pop() else {
            return Ok(requests);
        };
        values.push(last.into());
        let sql = format!("SELECT request_id, subject, from_day {from} AND subject <= ?");
        let read = |row: &_| Some((cell(row, "request_id")?, cell(row, "subject")?, optional_day(row, "from_day")?));
        for (id, subject, day) in self.select(&sql, values, read).await? {
            requests.ids.push(id);
            requests.subjects.entry(subject).and_modify(|earliest| *earliest = day.min(*earliest)).or_insert(day);
        }
        Ok(requests)
    }

    /// Begins the transaction that stores results of `requests`. False, and no transaction: another leader has done them, and
    /// its results may be newer.
    pub async fn begin_results(&mut self, requests: &Requests) -> Result<bool, DatabaseError> {
        self.session.begin().await?;
        let sql = format!("SELECT 1 FROM heat_request WHERE request_id IN ({}) FOR UPDATE", list(requests.ids.first()));
        let is_waiting = !self.session.query_text(sql).await?.is_empty();
        if !is_waiting {
            self.session.roll_back().await?;
        }
        Ok(is_waiting)
    }

    /// Replaces `done` by the requests that follow from them.
    pub async fn finish_requests(&mut self, done: &Requests, mut next: Vec<Request>) -> Result<(), DatabaseError> {
        if self.begin_results(done).await? {
            // Most homes may have a name of their own. A part that is stored later is added up whole.
            if next.iter().any(|request| request.part().is_some()) {
                let stored = self.stored_parts().await?;
                next.retain(|request| request.part().is_none_or(|part| stored.contains(&part)));
            }
            self.request_analysis(next).await?;
            self.session
                .execute(&format!("DELETE FROM heat_request WHERE request_id IN ({})", list(&done.ids)))
                .await?;
            self.commit().await?;
        }
        Ok(())
    }
}
