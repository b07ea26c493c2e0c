//! What has to be analysed: the table `heat_request`.
//!
//! Rows are only added and deleted by their id. So a long import holds no lock that the analysis waits for, and a request that
//! comes while its subject is analysed stays.

use std::collections::{BTreeMap, BTreeSet};

use billing::{BUILDING, Place};
use jiff::civil::Date;
use mysql_async::Value;
use raft_store::state::UnixMillis;

use crate::bills::{BillingStore, Change, day_cell, day_value};
use crate::connection::{DatabaseError, Insert, OnDuplicate, Session, cell};
use crate::read::places::list;
use crate::rollup::PlantZone;

const REQUESTS: Insert =
    Insert { table: "heat_request", columns: &["step", "subject", "from_day"], on_duplicate: OnDuplicate::Keep };

/// Each step requests later ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    AllMeters,
    Meter,
    /// Of a place with this [`Place::depth`], at most [`BUILDING`].
    Sums(usize),
    /// Of the meters of a community.
    Findings,
}

impl Step {
    /// Stored.
    const fn number(self) -> usize {
        match self {
            Self::AllMeters => 0,
            Self::Meter => 1,
            Self::Sums(depth) => 2 + BUILDING - depth,
            Self::Findings => 3 + BUILDING,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Request {
    step: usize,
    subject: u64,
    /// `None`: from the first analysed day.
    from: Option<Date>,
}

impl Request {
    pub const fn all_meters(from: Option<Date>) -> Self {
        Self { step: Step::AllMeters.number(), subject: 0, from }
    }

    pub const fn meter(meter: u64, from: Option<Date>) -> Self {
        Self { step: Step::Meter.number(), subject: meter, from }
    }

    /// Of the building that `place` is in, or of a place above buildings.
    pub fn sums(place: &Place, from: Option<Date>) -> Self {
        let site = place.top(BUILDING);
        Self { step: Step::Sums(site.depth()).number(), subject: site.id(), from }
    }

    /// Of the community that `place` is in.
    pub fn findings(place: &Place) -> Self {
        Self { step: Step::Findings.number(), subject: place.top(BUILDING - 1).id(), from: None }
    }
}

/// All that wait for one step of some subjects.
#[derive(Debug, Clone, Default)]
pub struct Requests {
    ids: Vec<u64>,
    /// The earliest day that was requested of each.
    pub subjects: BTreeMap<u64, Option<Date>>,
}

/// Does nothing during an upgrade in which the table is not made yet: the first analysis takes all meters.
pub async fn request(session: &mut Session, requests: impl IntoIterator<Item = Request>) -> Result<(), DatabaseError> {
    let mut requests = Vec::from_iter(requests);
    requests.sort_unstable();
    requests.dedup_by_key(|request| (request.step, request.subject));
    let row = |Request { step, subject, from }| vec![Value::from(step), subject.into(), from.map(day_value).into()];
    match REQUESTS.insert(session, requests.into_iter().map(row).collect()).await {
        Err(error) if error.is_missing_table() => Ok(()),
        written => written,
    }
}

/// The readings of `day` have changed. A day that is not requested yet will be, for all meters.
pub async fn request_if_analysed(session: &mut Session, day: Date, meters: &[u64]) -> Result<(), DatabaseError> {
    match session.query("SELECT 1 FROM heat_analysis WHERE to_day > ?", vec![day_value(day)]).await {
        Ok(rows) if !rows.is_empty() => {
            request(session, meters.iter().map(|meter| Request::meter(*meter, Some(day)))).await
        }
        Err(error) if !error.is_missing_table() => Err(error),
        _ => Ok(()),
    }
}

impl BillingStore {
    pub async fn request_analysis(&mut self, requests: Vec<Request>) -> Result<(), DatabaseError> {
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
        let Some(last) = self.select(&sql, values.clone(), |row| cell::<u64>(row, 0)).await?.pop() else {
            return Ok(requests);
        };
        values.push(last.into());
        let sql = format!("SELECT request_id, subject, CAST(from_day AS CHAR) {from} AND subject <= ?");
        let read = |row: &_| Some((cell(row, 0)?, cell(row, 1)?, day_cell(row, 2)));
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
