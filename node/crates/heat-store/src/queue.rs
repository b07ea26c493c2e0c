//! Takes the requests of the analysis from `heat_request`.

use std::collections::BTreeMap;

use jiff::civil::Date;
use mysql_async::Value;
use reading_store::heat_requests::{Request, Step};
use reading_store::meter_sets::list;
use sql::connection::{DatabaseError, cell, only, optional_day};

use crate::store::HeatStore;

/// All that wait for one step of some subjects.
#[derive(Debug, Clone, Default)]
pub struct Requests {
    ids: Vec<u64>,
    /// The earliest day that was requested of each.
    pub subjects: BTreeMap<u64, Option<Date>>,
}

impl HeatStore {
    pub async fn waiting_requests(&mut self) -> Result<u64, DatabaseError> {
        // The table can hold requests of 0.3.0 for a further step.
        self.number("SELECT COUNT(*) FROM heat_request WHERE step <= ?", vec![Step::Findings.number().into()]).await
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
    pub async fn finish_requests(&mut self, done: &Requests, next: Vec<Request>) -> Result<(), DatabaseError> {
        if self.begin_results(done).await? {
            self.request_analysis(next).await?;
            self.session
                .execute(&format!("DELETE FROM heat_request WHERE request_id IN ({})", list(&done.ids)))
                .await?;
            self.commit().await?;
        }
        Ok(())
    }
}
