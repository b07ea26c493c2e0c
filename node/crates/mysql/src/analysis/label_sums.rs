//! The tables `heat_label_sum` and `heat_label_day`: the sums of the meters that share a custom label.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use billing::{Days, Labels};
use mysql_async::Row;
use sql::connection::{DatabaseError, OnDuplicate, Table, cell};
use sql::row;

use super::PlaceDay;
use super::days::{SUMS, at};
use crate::bills::BillingStore;
use crate::read::places::list;

const LABEL_SUMS: Table = Table { name: "heat_label_sum", on_duplicate: OnDuplicate::Keep };
const LABEL_DAYS: Table = Table { name: "heat_label_day", on_duplicate: OnDuplicate::Replace { key_columns: 2 } };

static COLUMNS: LazyLock<Vec<&str>> =
    LazyLock::new(|| [&["place_id", "day"], SUMS.as_slice(), &["floor_area"]].concat());

/// The ids of a place, of a label with its value, and of their sum, which has all its days.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LabelSum {
    pub place: u64,
    pub label: u64,
    pub sum: u64,
}

/// A day with the id of a sum for its place, and the floor area in 0.01 m2, also of homes without a figure.
pub type LabelDay = (PlaceDay, i64);

impl BillingStore {
    /// The tables wait for their feature level during an upgrade.
    pub async fn has_label_sums(&mut self) -> Result<bool, DatabaseError> {
        self.has_migration(23).await
    }

    /// The custom labels, the dialect and the profile of the meters that are or were at these sites.
    pub async fn summed_labels(&mut self, sites: &[u64]) -> Result<BTreeMap<u64, Labels>, DatabaseError> {
        let sql = format!(
            "SELECT h.meter_id, m.dialect, m.profile, COALESCE(CAST(m.labels AS CHAR), '{{}}') AS labels FROM heat_meter h \
             STRAIGHT_JOIN meter m ON m.meter_id = h.meter_id WHERE h.site_id IN ({})",
            list(sites)
        );
        let read = |row: &Row| {
            let mut labels: Labels = serde_json::from_str(&cell::<String>(row, "labels")?).ok()?;
            for field in ["dialect", "profile"] {
                labels.insert(field.to_owned(), cell(row, field)?);
            }
            labels.retain(|_, value| !value.is_empty());
            Some((cell(row, "meter_id")?, labels))
        };
        Ok(self.select(&sql, Vec::new(), read).await?.into_iter().collect())
    }

    /// In order.
    pub async fn label_sums(&mut self, places: &[u64]) -> Result<Vec<LabelSum>, DatabaseError> {
        let sql =
            format!("SELECT * FROM heat_label_sum WHERE place_id IN ({}) ORDER BY place_id, label_id", list(places));
        let read = |row: &Row| {
            Some(LabelSum { place: cell(row, "place_id")?, label: cell(row, "label_id")?, sum: cell(row, "sum_id")? })
        };
        self.select_if_there(&sql, Vec::new(), read).await
    }

    /// Replaces those of `places`. A sum that is not among the new ones loses its days.
    pub async fn set_label_sums(&mut self, places: &[u64], sums: &[LabelSum]) -> Result<(), DatabaseError> {
        let former = self.label_sums(places).await?;
        let gone = list(former.iter().map(|it| &it.sum).filter(|id| sums.iter().all(|it| it.sum != **id)));
        self.session.execute(&format!("DELETE FROM heat_label_day WHERE place_id IN ({gone})")).await?;
        self.session.execute(&format!("DELETE FROM heat_label_sum WHERE place_id IN ({})", list(places))).await?;
        let row = |it: &LabelSum| row! { place_id: it.place, label_id: it.label, sum_id: it.sum };
        LABEL_SUMS.insert(&mut self.session, sums.iter().map(row).collect()).await
    }

    pub async fn label_days(&mut self, sums: &[u64], period: Days) -> Result<Vec<LabelDay>, DatabaseError> {
        let columns = format!("place_id, {}, floor_area", SUMS.join(", "));
        let read = |row: &Row| PlaceDay::of(row).zip(at(row, 1 + SUMS.len()));
        self.days_of((&columns, LABEL_DAYS.name, "place_id"), sums, period, read).await
    }

    pub async fn set_label_days(&mut self, period: Days, days: &[LabelDay]) -> Result<(), DatabaseError> {
        let row = |(day, area): &LabelDay| (COLUMNS.as_slice(), [day.values(period).1, vec![area.into()]].concat());
        LABEL_DAYS.insert(&mut self.session, days.iter().map(row).collect()).await
    }
}
