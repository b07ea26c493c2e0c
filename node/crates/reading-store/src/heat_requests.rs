//! What has to be analysed: the table `heat_request`.
//!
//! Rows are only added and deleted by their id. So a long import holds no lock that the analysis waits for, and a request that
//! comes while its subject is analysed stays.

use billing::{BUILDING, Place};
use jiff::civil::Date;
use sql::connection::{DatabaseError, OnDuplicate, Session, Table, day_value};
use sql::row;

const REQUESTS: Table = Table { name: "heat_request", on_duplicate: OnDuplicate::Keep };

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
    pub const fn number(self) -> usize {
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
        Self { step: Step::Findings.number(), subject: place.top(metering_model::place::COMMUNITY).id(), from: None }
    }
}

pub async fn request(session: &mut Session, requests: impl IntoIterator<Item = Request>) -> Result<(), DatabaseError> {
    let mut requests = Vec::from_iter(requests);
    requests.sort_unstable();
    requests.dedup_by_key(|request| (request.step, request.subject));
    let row = |Request { step, subject, from }| row! { step, subject, from_day: from.map(day_value) };
    REQUESTS.insert(session, requests.into_iter().map(row).collect()).await
}

/// The readings of `day` have changed. A day that is not requested yet will be, for all meters.
pub async fn request_if_analysed(session: &mut Session, day: Date, meters: &[u64]) -> Result<(), DatabaseError> {
    if session.query("SELECT 1 FROM heat_analysis WHERE to_day > ?", vec![day_value(day)]).await?.is_empty() {
        return Ok(());
    }
    request(session, meters.iter().map(|meter| Request::meter(*meter, Some(day)))).await
}
