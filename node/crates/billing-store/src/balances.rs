//! The table `billing_balance`.

use billing::{Balance, Place};
use prost::Message as _;
use sql::connection::{DatabaseError, OnDuplicate, Table};
use sql::row;

use super::stored::Stored;
use crate::store::BillingStore;

pub(super) const BALANCES: Table =
    Table { name: "billing_balance", on_duplicate: OnDuplicate::Replace { key_columns: 2 } };

pub(super) fn balance_sort_key(place: &Place, counter: &str) -> Vec<u8> {
    [place.sort_key(), counter.bytes().take(1).collect()].concat()
}

impl BillingStore {
    pub async fn add_balances(&mut self, run_id: u64, balances: &[Balance]) -> Result<(), DatabaseError> {
        let values = |balance: &Balance| {
            let place = &balance.place;
            let it = balance.message();
            row! {
                run_id, sort_key: balance_sort_key(place, &it.counter),
                building_key: place.building_key(), place: &it.path, counter: &it.counter,
                metered_kwh: &it.metered_kwh, billed_kwh: &it.billed_kwh, losses_kwh: &it.losses_kwh,
                vacant_kwh: &it.vacant_kwh, not_billed_kwh: &it.not_billed_kwh, message: it.encode_to_vec(),
            }
        };
        BALANCES.insert(&mut self.session, balances.iter().map(values).collect()).await
    }

    /// In the order of places.
    pub async fn balances(&mut self, run: u64) -> Result<Vec<Balance>, DatabaseError> {
        let sql = "SELECT message FROM billing_balance FORCE INDEX (PRIMARY) WHERE run_id = ? ORDER BY sort_key";
        self.select(sql, vec![run.into()], Balance::of).await
    }
}
