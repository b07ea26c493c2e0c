//! The table `place_rename`, and what has to be known before a place is renamed.

use std::collections::BTreeMap;

use billing::{Labels, Place, Run};
use metering_model::labels::PLACES;
use metering_model::place::{KnownPlaces, Rename};
use mysql_async::{Row, Value};
use reading_store::extra::json_cell;
use sql::connection::{DatabaseError, as_ms, cell};

use crate::cells::key_list;
use crate::households::{IN_EFFECT, place};
use crate::store::{Author, BillingStore};

/// The tables with a column for each level of a place, but for `line`.
const PLACE_TABLES: [&str; 5] = ["meter", "household_entry", "cost_entry", "advance_entry", "monthly_use"];

/// A rename with all that is needed to repeat it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredRename {
    pub rename: Rename,
    /// The new wording of the selectors of tariffs, issuers and runs, by the old one.
    pub selectors: BTreeMap<String, String>,
    /// Unix ms.
    pub entered_at: u64,
}

/// Returns the condition that a row is at `place` or within it, and its values.
pub(super) fn within(place: &Place) -> (String, Vec<Value>) {
    let levels = PLACES.iter().take(place.depth()).map(|label| format!("{label} = ?"));
    (Vec::from_iter(levels).join(" AND "), place.0.iter().take(place.depth()).map(Value::from).collect())
}

fn stored_rename(row: &Row) -> Option<StoredRename> {
    let place = |column| Some(Place::of(&json_cell::<Labels>(row, column)?));
    Some(StoredRename {
        rename: Rename { from: place("from_labels")?, to: place("to_labels")? },
        selectors: json_cell(row, "selectors")?,
        entered_at: cell(row, "entered_at_ms")?,
    })
}

impl BillingStore {
    /// Renames a place in every table, and has the journal keep that. All runs and the last change have to be locked.
    pub async fn add_rename(
        &mut self,
        rename: &Rename,
        selectors: BTreeMap<String, String>,
        author: &Author,
    ) -> Result<(), DatabaseError> {
        let json = |place: &Place| serde_json::json!(place.labels()).to_string();
        let wordings = serde_json::json!(selectors).to_string();
        self.rename_rows(&StoredRename { rename: rename.clone(), selectors, entered_at: 0 }).await?;
        let sql = "INSERT INTO place_rename (from_labels, to_labels, selectors, author, reason, entered_at) \
                   VALUES (?, ?, ?, ?, ?, UTC_TIMESTAMP(3))";
        let values = [&json(&rename.from), &json(&rename.to), &wordings, &author.name, &author.reason];
        self.session.execute_with(sql, values.map(Value::from).into()).await?;
        let id = self.last_id().await?;
        self.keep("place_rename", format!("rename_id = {id}"));
        Ok(())
    }

    /// Returns all renames, the oldest first.
    pub async fn renames(&mut self) -> Result<Vec<StoredRename>, DatabaseError> {
        let entered_at = as_ms("entered_at");
        let sql =
            format!("SELECT from_labels, to_labels, selectors, {entered_at} FROM place_rename ORDER BY rename_id");
        self.select_if_there(&sql, Vec::new(), stored_rename).await
    }

    /// Returns the old path of a place that was renamed after `run` was calculated.
    pub async fn renamed_since(&mut self, run: &Run) -> Result<Option<Place>, DatabaseError> {
        let last = self.renames().await?.pop();
        Ok(last.filter(|it| it.entered_at >= run.drafted_at).map(|it| it.rename.from))
    }

    /// Returns the path of `place`, and every path that it had before.
    pub(super) async fn paths_of(&mut self, place: &Place) -> Result<Vec<Place>, DatabaseError> {
        let mut paths = vec![place.clone()];
        for StoredRename { rename: Rename { from, to }, .. } in self.renames().await?.into_iter().rev() {
            let undone = Rename { from: to, to: from };
            paths.extend(paths.last().and_then(|path| undone.of_place(path)));
        }
        Ok(paths)
    }

    /// Returns the places that `rename` bears on and at which anything is or was.
    pub async fn known_places(&mut self, rename: &Rename) -> Result<KnownPlaces, DatabaseError> {
        let has_name = Vec::from_iter(rename.changes().map(|(label, ..)| format!("{label} IN (?, ?)"))).join(" OR ");
        let names = Vec::from_iter(rename.changes().flat_map(|(_, old, new)| [old, new].map(Value::from)));
        let mut known = KnownPlaces::default();
        for table in PLACE_TABLES {
            let is_entered = if table == "household_entry" { IN_EFFECT } else { "TRUE" };
            let sql =
                format!("SELECT DISTINCT {} FROM {table} m WHERE ({has_name}) AND {is_entered}", PLACES.join(", "));
            self.select(&sql, names.clone(), place).await?.iter().for_each(|place| known.add(rename, place));
        }
        let sql =
            "SELECT labels FROM meter_history UNION ALL SELECT labels FROM billing_edit WHERE kind = 'assignment'";
        let former = self.select(sql, Vec::new(), |row| Some(Place::of(&json_cell::<Labels>(row, "labels")?))).await?;
        former.iter().for_each(|place| known.add(rename, place));
        Ok(known)
    }

    /// Returns the number of households that are entered at `place` or within it.
    pub async fn count_entered(&mut self, place: &Place) -> Result<u64, DatabaseError> {
        let (is_within, values) = within(place);
        let sql = format!("SELECT COUNT(DISTINCT place_key) FROM household_entry m WHERE {is_within} AND {IN_EFFECT}");
        self.number(&sql, values).await
    }

    /// Whether anything was entered or issued for the target of `rename`, whose places are among `known`.
    pub async fn has_billing_data(&mut self, rename: &Rename, known: &KnownPlaces) -> Result<bool, DatabaseError> {
        let (is_within, values) = within(&rename.to);
        let mut rows = self.count_entered(&rename.to).await?;
        for table in ["cost_entry", "advance_entry"] {
            rows += self.number(&format!("SELECT 1 FROM {table} WHERE {is_within} LIMIT 1"), values.clone()).await?;
        }
        let buildings = key_list(known.at_target.iter().map(Place::building_key));
        let path = rename.to.path();
        for table in ["billing_row", "billing_statement"] {
            let sql = format!(
                "SELECT STRAIGHT_JOIN 1 FROM billing_run r JOIN {table} t FORCE INDEX (by_building) ON t.run_id = r.run_id \
                 WHERE r.state = 'issued' AND t.building_key IN ({buildings}) AND LOCATE(?, CONCAT(t.place, ' / ')) = 1 LIMIT 1"
            );
            rows += self.number(&sql, vec![format!("{path} / ").into()]).await?;
        }
        Ok(rows > 0)
    }
}
