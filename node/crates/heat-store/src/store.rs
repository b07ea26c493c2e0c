//! The connection of the heat analysis, or of one call about heat.

use std::ops::{Deref, DerefMut};

use billing_store::BillingStore;

/// The analysis takes its consumption from the bills, so the tables of billing are read on the same connection.
#[derive(Debug)]
pub struct HeatStore(BillingStore);

impl From<BillingStore> for HeatStore {
    fn from(bills: BillingStore) -> Self {
        Self(bills)
    }
}

impl Deref for HeatStore {
    type Target = BillingStore;

    fn deref(&self) -> &BillingStore {
        &self.0
    }
}

impl DerefMut for HeatStore {
    fn deref_mut(&mut self) -> &mut BillingStore {
        &mut self.0
    }
}
