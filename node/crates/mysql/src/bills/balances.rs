//! The table `billing_balance`.

use billing::{Place, PlaceKey};
use mysql_async::Value;
use prost::Message as _;
use protocol::api::admin as api;

use super::{BillingStore, Page, message_cell};
use crate::connection::{DatabaseError, Insert, OnDuplicate};

pub(super) const BALANCES: Insert = Insert {
    table: "billing_balance",
    columns: &[
        "run_id",
        "sort_key",
        "building_key",
        "place",
        "counter",
        "metered_kwh",
        "billed_kwh",
        "losses_kwh",
        "vacant_kwh",
        "not_billed_kwh",
        "message",
    ],
    on_duplicate: OnDuplicate::Replace { key_columns: 2 },
};

impl BillingStore {
    pub async fn add_balances(&mut self, run: u64, balances: &[api::Balance]) -> Result<(), DatabaseError> {
        let values = |balance: &api::Balance| {
            let api::Balance { path, counter, metered_kwh, billed_kwh, losses_kwh, vacant_kwh, not_billed_kwh, .. } =
                balance;
            let place = Place::of(&balance.place);
            let (sort_key, building): (_, PlaceKey) =
                ([place.sort_key(), counter.bytes().take(1).collect()].concat(), place.building_key());
            let mut values: Vec<Value> = vec![run.into(), sort_key.into(), building.into()];
            values.extend(
                [path, counter, metered_kwh, billed_kwh, losses_kwh, vacant_kwh, not_billed_kwh].map(Value::from),
            );
            values.push(balance.encode_to_vec().into());
            values
        };
        BALANCES.insert(&mut self.session, balances.iter().map(values).collect()).await
    }

    /// In the order of places.
    pub async fn balances(&mut self, run: u64) -> Result<Vec<api::Balance>, DatabaseError> {
        let sql = "SELECT message FROM billing_balance FORCE INDEX (PRIMARY) WHERE run_id = ? ORDER BY sort_key";
        self.select(sql, vec![run.into()], |row| message_cell(row, 0)).await
    }

    /// A page in the order of places, and the number of all.
    pub async fn find_balances(
        &mut self,
        run: u64,
        search: &str,
        page: Page,
    ) -> Result<(Vec<api::Balance>, u64), DatabaseError> {
        self.find((BALANCES.table, "place"), run, ("TRUE", search), page).await
    }
}
