//! Links to the resident's page. A token is 128 random bits, and the database has only its hash.

use api_messages::admin::ResidentLink;
use base::clock::cluster_now;
use base::config::Config;
use billing::Account;
use billing_store::BillingStore;
use jiff::civil::Date;
use plant_state::restores::Links;
use sha2::{Digest as _, Sha256};

use crate::plant::Plant;

pub(crate) const PATH: &str = "/resident";
const TOKEN_BYTES: usize = 16;

/// The series is part of the hash, so the cluster's state alone suspends or revokes all links of one.
fn hash(token: &str, series: u64) -> [u8; 32] {
    let hash = Sha256::new_with_prefix(token);
    if series == 0 { hash } else { hash.chain_update(series.to_be_bytes()) }.finalize().into()
}

pub(crate) fn is_token(text: &str) -> bool {
    text.len() == 2 * TOKEN_BYTES && text.bytes().all(|digit| digit.is_ascii_hexdigit())
}

/// Those that the link with `token` may have if it works.
pub(crate) fn hashes(token: &str, links: &Links) -> Vec<[u8; 32]> {
    links.valid().map(|series| hash(token, series)).collect()
}

/// Without `mail.page_url`, at the address of this node.
pub fn url(config: &Config, token: &str) -> String {
    let base = config.mail.page_url.clone().unwrap_or_else(|| format!("https://{}", config.advertise()));
    format!("{}{PATH}/{token}", base.trim_end_matches('/'))
}

/// Whether a message to `account` has a link. A former tenant has no page.
pub fn is_mailed(config: &Config, account: &Account, today: Date) -> bool {
    config.mail.page_url.is_some() && account.homes_on(today).next().is_some()
}

pub async fn create(
    store: &mut BillingStore,
    plant: &Plant,
    account: &Account,
) -> Result<ResidentLink, reading_store::DatabaseError> {
    let config = &plant.config;
    let mut bytes = [0; TOKEN_BYTES];
    getrandom::fill(&mut bytes).expect("the system has random numbers");
    let token = format!("{:032x}", u128::from_be_bytes(bytes));
    let expires_at = cluster_now().0 + config.mail.link_life.as_millis() as u64;
    store.add_link(hash(&token, plant.state().restores.links.series), account, expires_at).await?;
    Ok(ResidentLink { url: url(config, &token), expires_at })
}
