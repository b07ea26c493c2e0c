//! Links to the resident's page. A token is 128 random bits, and the database has only its hash.

use base::clock::cluster_now;
use base::config::Config;
use billing::Account;
use jiff::civil::Date;
use mysql::BillingStore;
use protocol::api::admin::ResidentLink;
use sha2::{Digest as _, Sha256};

pub(crate) const PATH: &str = "/resident";
const TOKEN_BYTES: usize = 16;

/// `None` for what cannot be a token.
pub(crate) fn hash(token: &str) -> Option<[u8; 32]> {
    let is_token = token.len() == 2 * TOKEN_BYTES && token.bytes().all(|digit| digit.is_ascii_hexdigit());
    is_token.then(|| Sha256::digest(token).into())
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
    config: &Config,
    account: &Account,
) -> Result<ResidentLink, mysql::DatabaseError> {
    let mut bytes = [0; TOKEN_BYTES];
    getrandom::fill(&mut bytes).expect("the system has random numbers");
    let token = format!("{:032x}", u128::from_be_bytes(bytes));
    let expires_at = cluster_now().0 + config.mail.link_life.as_millis() as u64;
    store.add_link(Sha256::digest(&token).into(), account, expires_at).await?;
    Ok(ResidentLink { url: url(config, &token), expires_at })
}
