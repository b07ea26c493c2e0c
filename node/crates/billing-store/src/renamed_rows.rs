//! What a rename changes in the tables. Keys are made from names, so every row of the place gets new ones.
//!
//! Entries keep their times, so no issued run looks outdated. Drafts are left as they are: they have to be calculated again.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use billing::{Balance, Labels, Place, PlaceKey, Run, RunRow, RunState, Statement};
use metering_model::place::Rename;
use mysql_async::{Row, Value};
use prost::Message as _;
use reading_store::extra::json_cell;
use reading_store::heat_requests::Request;
use sql::connection::{DatabaseError, cell, day_cell, only};

use crate::balances::balance_sort_key;
use crate::cells::{key_list, message_cell};
use crate::contents::{row_sort_key, statement_sort_key};
use crate::households::place;
use crate::months::use_sort_key;
use crate::renames::{StoredRename, within};
use crate::store::BillingStore;

/// The number of buildings whose rows of one run are in memory at once.
const PAGE_BUILDINGS: usize = 50;
/// The number of rows that are changed within the time that one statement may take.
const PAGE_UPDATES: usize = 500;

/// The new key of each statement and monthly use, by its old one.
type NewKeys = BTreeMap<String, String>;

/// The values of the columns that a rename sets in a row of a run, and then its old sort key. `None`: it is not in the place.
type RunUpdate = Option<Vec<Value>>;

/// Returns the assignments that give a row the new names, and their values.
fn new_names(rename: &Rename) -> (String, Vec<Value>) {
    let assignments = Vec::from_iter(rename.changes().map(|(label, ..)| format!("{label} = ?")));
    (assignments.join(", "), rename.changes().map(|(.., new)| new.into()).collect())
}

impl BillingStore {
    /// Renames a place in every table but `place_rename`.
    pub(super) async fn rename_rows(&mut self, stored: &StoredRename) -> Result<(), DatabaseError> {
        let rename = &stored.rename;
        let places = self.known_places(rename).await?.inside;
        let mut keys = NewKeys::new();
        for run in self.runs().await? {
            self.rename_run(&run, stored, &places, &mut keys).await?;
        }
        self.rename_entries(rename).await?;
        self.rename_months(rename, &places, &mut keys).await?;
        self.rename_outbox(keys).await?;
        self.reword::<api::Tariff>("tariff_entry", &stored.selectors, |tariff| &mut tariff.selector).await?;
        self.reword::<api::Issuer>("issuer_entry", &stored.selectors, |issuer| &mut issuer.selector).await?;
        // Last, because the leader's copying of meters waits for these rows, and its readings with it.
        self.rename_meters(rename).await
    }

    /// Repeats, for a run that was put back alone, the renames since it was issued.
    pub(super) async fn rename_again(&mut self, run: u64) -> Result<(), DatabaseError> {
        for stored in self.renames().await? {
            let Some(run) = self.run(run).await?.filter(|run| run.issued_at <= stored.entered_at) else { continue };
            let balances = self.balances(run.id).await?.into_iter().map(|balance| balance.place);
            let sql = "SELECT message FROM billing_statement WHERE run_id = ?";
            let statements =
                self.select(sql, vec![run.id.into()], |row| Statement::read(message_cell(row, "message")?));
            let places = statements.await?.into_iter().map(|statement| statement.place).chain(balances);
            let places = places.filter(|place| stored.rename.from.contains(place)).collect();
            self.rename_run(&run, &stored, &places, &mut NewKeys::new()).await?;
        }
        Ok(())
    }

    /// Gives `run` its new selector, and if it is issued, its rows, statements and balances in `places` their new paths.
    async fn rename_run(
        &mut self,
        run: &Run,
        stored: &StoredRename,
        places: &BTreeSet<Place>,
        keys: &mut NewKeys,
    ) -> Result<(), DatabaseError> {
        let rename = &stored.rename;
        if let Some(selector) = stored.selectors.get(&run.selector) {
            let sql = "UPDATE billing_run SET selector = ? WHERE run_id = ?";
            self.session.execute_with(sql, vec![selector.into(), run.id.into()]).await?;
        }
        if run.state == RunState::Drafting {
            // Its calculation stops at the next page.
            self.session
                .execute(&format!("UPDATE billing_run SET version = version + 1 WHERE run_id = {}", run.id))
                .await?;
        }
        if run.state != RunState::Issued {
            return Ok(());
        }
        let with_outer = places.iter().flat_map(Place::lineage).filter(|place| rename.from.contains(place));
        let buildings = Vec::from_iter(with_outer.map(|place| place.building_key()).collect::<BTreeSet<_>>());
        for page in buildings.chunks(PAGE_BUILDINGS) {
            let row = |row: &Row| renamed_row(row, rename);
            self.rename_contents("billing_row", "", run.id, page, row).await?;
            let balance = |row: &Row| renamed_balance(row, rename);
            self.rename_contents("billing_balance", "", run.id, page, balance).await?;
            for statement in self.statements_of_buildings(run.id, page).await? {
                let place = rename.of_place(&statement.place);
                keys.extend(place.map(|place| (statement.key, place.statement_key(&statement.account))));
            }
            let statement = |row: &Row| renamed_statement(row, rename);
            self.rename_contents("billing_statement", "statement_key = ?, ", run.id, page, statement).await?;
        }
        Ok(())
    }

    /// Sets `assignment` and the columns that all tables of runs have, in the rows of `buildings` for which `renamed` gives values.
    async fn rename_contents(
        &mut self,
        table: &str,
        assignment: &str,
        run: u64,
        buildings: &[PlaceKey],
        renamed: impl Fn(&Row) -> Option<RunUpdate>,
    ) -> Result<(), DatabaseError> {
        let buildings = key_list(buildings);
        let sql = format!(
            "SELECT sort_key, message FROM {table} FORCE INDEX (by_building) WHERE run_id = {run} AND building_key IN ({buildings})"
        );
        let updates = self.select(&sql, Vec::new(), renamed).await?.into_iter().flatten().collect();
        let sql = format!(
            "UPDATE {table} SET {assignment}building_key = ?, sort_key = ?, place = ?, message = ? WHERE run_id = {run} AND sort_key = ?"
        );
        self.update_each(&sql, updates).await
    }

    async fn rename_entries(&mut self, rename: &Rename) -> Result<(), DatabaseError> {
        let of_household = |place: &Place, _: &Row| Some(vec![place.key().into(), place.sort_key().into()]);
        let of_cost = |place: &Place, _: &Row| Some(vec![place.sort_key().into()]);
        let of_advance =
            |place: &Place, row: &Row| Some(vec![place.statement_key(&cell::<String>(row, "account")?).into()]);
        // The entries at the target were all taken back. They make way, or their cancellations would take back the renamed ones too.
        let making_way = Rename { from: rename.to.clone(), to: rename.from.clone() };
        let household_keys = "place_key = ?, sort_key = ?";
        for (sql, rows) in [
            self.entry_updates("household_entry", household_keys, &making_way, of_household).await?,
            self.entry_updates("household_entry", household_keys, rename, of_household).await?,
            self.entry_updates("cost_entry", "sort_key = ?", rename, of_cost).await?,
            self.entry_updates("advance_entry", "statement_key = ?", rename, of_advance).await?,
        ] {
            self.update_each(&sql, rows).await?;
        }
        Ok(())
    }

    /// Returns the statement that gives an entry its new names and building key and sets `assignments` to what `keys` gives, and its
    /// values for each entry of the place.
    async fn entry_updates(
        &mut self,
        table: &str,
        assignments: &str,
        rename: &Rename,
        keys: impl Fn(&Place, &Row) -> Option<Vec<Value>>,
    ) -> Result<(String, Vec<Vec<Value>>), DatabaseError> {
        let (is_within, values) = within(&rename.from);
        let (set_names, names) = new_names(rename);
        let update = |row: &Row| {
            let place = rename.of_place(&place(row)?)?;
            let rest = vec![place.building_key().into(), cell::<u64>(row, "entry_id")?.into()];
            Some([names.clone(), keys(&place, row)?, rest].concat())
        };
        let updates = self.select(&format!("SELECT * FROM {table} WHERE {is_within}"), values, update).await?;
        Ok((format!("UPDATE {table} SET {set_names}, {assignments}, building_key = ? WHERE entry_id = ?"), updates))
    }

    async fn rename_months(
        &mut self,
        rename: &Rename,
        places: &BTreeSet<Place>,
        keys: &mut NewKeys,
    ) -> Result<(), DatabaseError> {
        let (is_within, values) = within(&rename.from);
        let (set_names, names) = new_names(rename);
        let update = |row: &Row| {
            let place = rename.of_place(&place(row)?)?;
            let old_key: String = cell(row, "statement_key")?;
            let new_key = place.statement_key(&cell::<String>(row, "account")?);
            let sort_key = use_sort_key(&place, day_cell(row, "from_day")?);
            let month = day_cell(row, "month")?.to_string();
            let rest = vec![(&new_key).into(), sort_key.into(), place.path().into(), month.into(), (&old_key).into()];
            Some(((old_key, new_key), [names.clone(), rest].concat()))
        };
        let found = self.select(&format!("SELECT * FROM monthly_use WHERE {is_within}"), values, update).await?;
        let (new_keys, updates): (Vec<_>, Vec<_>) = found.into_iter().unzip();
        keys.extend(new_keys);
        // The target has such rows only if its meters came first. They have no account.
        let (is_at_target, target) = within(&rename.to);
        self.session.execute_with(&format!("DELETE FROM monthly_use WHERE {is_at_target}"), target).await?;
        let sql = format!(
            "UPDATE monthly_use SET {set_names}, statement_key = ?, sort_key = ?, place = ? WHERE month = ? AND statement_key = ?"
        );
        self.update_each(&sql, updates).await?;

        let groups: BTreeSet<Place> = places.iter().flat_map(Place::lineage).filter(|place| !place.is_home()).collect();
        let both_keys = |place: &Place| Some(vec![rename.of_place(place)?.key().into(), place.key().into()]);
        let sql = "UPDATE IGNORE monthly_average SET place_key = ? WHERE month IN (SELECT DISTINCT month FROM monthly_use) AND place_key = ?";
        self.update_each(sql, groups.iter().filter_map(both_keys).collect()).await
    }

    async fn rename_outbox(&mut self, keys: NewKeys) -> Result<(), DatabaseError> {
        let mailings: Vec<String> = self.select("SELECT mailing FROM mailing", Vec::new(), only).await?;
        let sql = format!(
            "UPDATE outbox SET statement_key = ? WHERE mailing IN ('{}') AND statement_key = ?",
            mailings.join("', '")
        );
        self.update_each(&sql, keys.into_iter().map(|(old, new)| vec![new.into(), old.into()]).collect()).await
    }

    /// Gives the selector in the message of each entry of `table` its new wording.
    async fn reword<M: prost::Message + Default>(
        &mut self,
        table: &str,
        wordings: &BTreeMap<String, String>,
        selector: fn(&mut M) -> &mut String,
    ) -> Result<(), DatabaseError> {
        let update = |row: &Row| {
            let mut message: M = message_cell(row, "message")?;
            let Some(wording) = wordings.get(selector(&mut message)) else { return Some(None) };
            selector(&mut message).clone_from(wording);
            Some(Some(vec![message.encode_to_vec().into(), cell::<u64>(row, "entry_id")?.into()]))
        };
        let updates = self.select(&format!("SELECT entry_id, message FROM {table}"), Vec::new(), update).await?;
        let sql = format!("UPDATE {table} SET message = ? WHERE entry_id = ?");
        self.update_each(&sql, updates.into_iter().flatten().collect()).await
    }

    /// Renames the present and the past places of meters, so that the leader's copy finds no move. Their days are analysed again.
    async fn rename_meters(&mut self, rename: &Rename) -> Result<(), DatabaseError> {
        let (is_within, values) = within(&rename.from);
        let (set_names, names) = new_names(rename);
        let sql = format!("SELECT meter_id FROM meter WHERE {is_within} FOR UPDATE");
        let mut meters: Vec<u64> = self.select(&sql, values, only).await?;
        for page in meters.chunks(PAGE_UPDATES) {
            let ids = reading_store::meter_sets::list(page);
            let sql = format!("UPDATE meter SET {set_names} WHERE meter_id IN ({ids})");
            self.session.execute_with(&sql, names.clone()).await?;
        }
        let of_history = ("meter_history", "TRUE", "to_day");
        let of_edits = ("billing_edit", "kind = 'assignment'", "edit_id");
        for (table, condition, key) in [of_history, of_edits] {
            let update = |row: &Row| {
                let mut labels: Labels = json_cell(row, "labels")?;
                let meter: u64 = cell(row, "meter_id")?;
                let is_renamed = rename.change_labels(&mut labels);
                let values = vec![serde_json::json!(labels).to_string().into(), meter.into(), cell::<Value>(row, key)?];
                Some(is_renamed.then_some((meter, values)))
            };
            let sql = format!("SELECT meter_id, {key}, labels FROM {table} WHERE {condition} FOR UPDATE");
            let (former, updates): (Vec<_>, _) =
                self.select(&sql, Vec::new(), update).await?.into_iter().flatten().unzip();
            meters.extend(former);
            self.update_each(&format!("UPDATE {table} SET labels = ? WHERE meter_id = ? AND {key} = ?"), updates)
                .await?;
        }
        self.request_analysis(meters.into_iter().map(|meter| Request::meter(meter, None)).collect()).await
    }

    async fn update_each(&mut self, sql: &str, rows: Vec<Vec<Value>>) -> Result<(), DatabaseError> {
        for page in rows.chunks(PAGE_UPDATES) {
            self.session.execute_for_each(sql, page.to_vec()).await?;
        }
        Ok(())
    }
}

/// Returns the values that [`BillingStore::rename_contents`] takes for the stored `row`, which is at `place` now.
fn run_update(row: &Row, place: &Place, sort_key: Vec<u8>, message: Vec<u8>) -> RunUpdate {
    let old_sort_key: Vec<u8> = cell(row, "sort_key")?;
    Some(vec![place.building_key().into(), sort_key.into(), place.path().into(), message.into(), old_sort_key.into()])
}

fn renamed_row(stored: &Row, rename: &Rename) -> Option<RunUpdate> {
    let mut message: api::RunRow = message_cell(stored, "message")?;
    let mut row = RunRow::read(message.clone())?.row;
    if !rename.change_labels(&mut row.labels) {
        return Some(None);
    }
    let shown = message.row.as_mut()?;
    shown.labels = row.labels.clone().into_iter().collect();
    shown.path = row.place().path();
    Some(run_update(stored, &row.place(), row_sort_key(&row), message.encode_to_vec()))
}

fn renamed_balance(stored: &Row, rename: &Rename) -> Option<RunUpdate> {
    let message: api::Balance = message_cell(stored, "message")?;
    let Some(place) = rename.of_place(&Balance::read(message.clone())?.place) else { return Some(None) };
    let sort_key = balance_sort_key(&place, &message.counter);
    let message = api::Balance { place: place.labels(), path: place.path(), ..message };
    Some(run_update(stored, &place, sort_key, message.encode_to_vec()))
}

/// A statement's message only gains its present place.
fn renamed_statement(stored: &Row, rename: &Rename) -> Option<RunUpdate> {
    let mut message: api::Statement = message_cell(stored, "message")?;
    let Some(place) = rename.of_place(&Statement::read(message.clone())?.place) else { return Some(None) };
    message.present_place = if place == Place::of(&message.place) { Default::default() } else { place.labels() };
    let statement = Statement::read(message.clone())?;
    let values = run_update(stored, &place, statement_sort_key(&statement), message.encode_to_vec())?;
    Some(Some([vec![statement.key.into()], values].concat()))
}
