//! Erases the names and addresses of an account from every table. The journal repeats that after a restore.

use std::collections::{BTreeMap, BTreeSet};

use billing::{Account, Days, Names, Place, RunState, Statement};
use jiff::civil::Date;
use mysql_async::{Row, Value};
use prost::Message as _;
use sql::connection::{DatabaseError, cell, only, optional_day};

use crate::cells::key_list;
use crate::store::BillingStore;
use reading_store::extra::json_cell;
use reading_store::meter_sets::list;

/// `values` are those of an audit entry that sets a household: `account=A, name=Ada, area=90`.
fn without_names(values: &str, names: &BTreeSet<String>) -> String {
    let erased = |name: &String| {
        let (before, after) = values.rsplit_once(&format!("name={name}"))?;
        (after.is_empty() || after.starts_with(", area=")).then(|| format!("{before}name=(erased){after}"))
    };
    names.iter().find_map(erased).unwrap_or_else(|| values.to_owned())
}

impl BillingStore {
    /// After [`Self::begin_change`].
    pub async fn erase(&mut self, account: &Account) -> Result<(), DatabaseError> {
        for home in &account.entered {
            let names = self.erase_entries(account, home).await?;
            for path in self.paths_of(home).await? {
                self.erase_audit(&path, &names).await?;
            }
        }
        let keys = Vec::from_iter(account.entered.iter().map(|home| home.statement_key(&account.number)));
        self.erase_statements(&keys).await?;
        let of_keys = format!("statement_key IN ('{}')", keys.join("', '"));
        let of_outbox = format!("mailing IN (SELECT mailing FROM mailing) AND {of_keys}");
        self.erase_columns("monthly_use", "name = ''", of_keys).await?;
        self.erase_columns("outbox", "email = '', answer = ''", of_outbox).await?;
        self.confirm_holder(&account.number, &Names::default()).await?;
        self.set_contacts(&[(&account.number, account.contact.erased())]).await
    }

    /// Erases the names of erased accounts from the statements of `run`.
    pub(super) async fn erase_again(&mut self, run: u64) -> Result<(), DatabaseError> {
        let sql = "SELECT s.statement_key FROM billing_statement s JOIN account_contact c ON c.account = s.account \
                   WHERE s.run_id = ? AND c.is_erased";
        let keys: Vec<String> = self.select(sql, vec![run.into()], only).await?;
        if keys.is_empty() { Ok(()) } else { self.erase_statements(&keys).await }
    }

    async fn erase_columns(
        &mut self,
        table: &'static str,
        assignments: &str,
        condition: String,
    ) -> Result<(), DatabaseError> {
        self.session.execute(&format!("UPDATE {table} SET {assignments} WHERE {condition}")).await?;
        self.keep(table, condition);
        Ok(())
    }

    /// Returns the names that they had, also those that were overwritten or cancelled.
    async fn erase_entries(&mut self, account: &Account, home: &Place) -> Result<BTreeSet<String>, DatabaseError> {
        let sql = format!(
            "SELECT entry_id, from_day, account, name FROM household_entry WHERE place_key IN ({}) AND name <> ''",
            key_list([home.key()])
        );
        let read = |row: &Row| {
            let from = optional_day(row, "from_day")?.unwrap_or(Date::MIN);
            let name = cell::<String>(row, "name")?;
            let is_own = match cell::<Option<String>>(row, "account")?.filter(|number| !number.is_empty()) {
                Some(number) => number == account.number,
                None => {
                    account.had(home, Days { from, to: from.tomorrow().ok()? })
                        || account.residences.iter().any(|it| it.name == name)
                }
            };
            Some(is_own.then_some((cell::<u64>(row, "entry_id")?, name)))
        };
        let (entries, names): (Vec<_>, _) = self.select(&sql, Vec::new(), read).await?.into_iter().flatten().unzip();
        self.erase_columns("household_entry", "name = ''", format!("entry_id IN ({})", list(&entries))).await?;
        Ok(names)
    }

    async fn erase_audit(&mut self, home: &Place, names: &BTreeSet<String>) -> Result<(), DatabaseError> {
        let sql = "SELECT act_id, what, what_parameters FROM audit WHERE LOCATE(?, what) = 1";
        let read = |row: &Row| {
            let parameters = json_cell::<BTreeMap<String, String>>(row, "what_parameters");
            Some((cell::<u64>(row, "act_id")?, cell::<String>(row, "what")?, parameters))
        };
        let mut erased = Vec::new();
        for (act, what, mut parameters) in
            self.select(sql, vec![format!("set household {} from ", home.path()).into()], read).await?
        {
            parameters.iter_mut().flat_map(BTreeMap::values_mut).for_each(|value| *value = without_names(value, names));
            let parameters = parameters.and_then(|parameters| serde_json::to_string(&parameters).ok());
            let values = vec![without_names(&what, names).into(), parameters.into(), act.into()];
            self.session
                .execute_with("UPDATE audit SET what = ?, what_parameters = ? WHERE act_id = ?", values)
                .await?;
            erased.push(act);
        }
        self.keep("audit", format!("act_id IN ({})", list(&erased)));
        Ok(())
    }

    async fn erase_statements(&mut self, keys: &[String]) -> Result<(), DatabaseError> {
        let runs = self.runs().await?;
        for (run, statement) in self.statements_in_runs(&Vec::from_iter(runs.iter().map(|run| run.id)), keys).await? {
            let condition = format!("run_id = {run} AND statement_key = '{}'", statement.key);
            let message = Value::from(Statement { name: String::new(), ..statement }.message().encode_to_vec());
            let sql = format!("UPDATE billing_statement SET name = '', message = ? WHERE {condition}");
            self.session.execute_with(&sql, vec![message]).await?;
            // A restored draft may be another version.
            if runs.iter().any(|other| other.id == run && other.state == RunState::Issued) {
                self.keep("billing_statement", condition);
            }
        }
        Ok(())
    }
}
