//! What the demo's billing office needs to send statements: tariffs, an issuer, and the addresses and advances of accounts.

use std::fmt::Write as _;

use anyhow::{Context as _, Result};
use api_messages::admin::Issuer;
use api_messages::admin::billing_client::BillingClient;
use api_messages::admin::delivery_client::DeliveryClient;

use super::files::import;
use super::{DAY_S, Town, date};
use crate::programs::Console;

impl Town {
    /// After [`Self::enter`]. Doing it again changes nothing.
    pub async fn open_office(&self, console: Console, from: i64) -> Result<()> {
        let mut billing = BillingClient::new(console.clone());
        self.enter_tariffs(&mut billing, from).await?;
        let [name, address, contact, note] = [
            "Town Heat Works",
            "1 Boiler Lane\nHarbour",
            "billing@example.com",
            "Please pay within 30 days, and give the number.",
        ]
        .map(str::to_owned);
        DeliveryClient::new(console)
            .set_issuer(Issuer { name, address, contact, note, ..Issuer::default() })
            .await
            .context("the issuer")?;
        let (mut accounts, mut advances) =
            ("account,email,language\n".to_owned(), "account,day,amount [EUR]\n".to_owned());
        let firsts =
            Vec::from_iter((from..=self.today).step_by(DAY_S as usize).map(date).filter(|day| day.ends_with("-01")));
        for (number, _, household) in self.homes() {
            // One in five gets letters on paper.
            let email = if number % 5 == 0 { String::new() } else { format!("a-{number}@example.com") };
            let language = match household.tenant.rsplit(' ').next() {
                Some("Chen" | "Li" | "Wang" | "Zhang") => "zh",
                Some("Bauer" | "Fischer" | "Meyer") => "de",
                _ => "en",
            };
            let _ = writeln!(accounts, "A-{number},{email},{language}");
            for day in firsts.iter().filter(|_| household.vacated.is_none()) {
                let _ = writeln!(advances, "A-{number},{day},150");
            }
        }
        import(&mut billing, "accounts", accounts).await?;
        if advances.lines().count() > 1 { import(&mut billing, "advances", advances).await } else { Ok(()) }
    }
}
