//! Login with accounts of the company, by OpenID Connect: the provider says who somebody is, the settings say what he may do.
//!
//! ```text
//!   device      a code, which the person enters at the provider  --+
//!   code_flow   the browser goes to the provider, and comes back --+--> tokens --> id_token: for us, and signed? --> person
//! ```
//!
//! A node keeps nothing of a login that has begun: any other one can finish it.

mod code_flow;
mod device;
mod id_token;
mod person;
mod provider;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use base::config;
pub use code_flow::{AuthorizationResponse, BrowserLogin};
pub use device::{DeviceAnswer, DeviceLogin};
use message_codes::Message;
use message_codes::coded;
pub use person::{Person, is_from_provider};
use provider::{Provider, Tokens};
use tokio::sync::{Semaphore, SemaphorePermit};

use crate::http_client::HttpClient;
use crate::tls::TlsError;

/// Logins that one node works on at once; further ones are refused.
const AT_ONCE: usize = 16;

/// Clones share what is known of the provider.
#[derive(Debug, Clone)]
pub struct OpenId {
    provider: Arc<Provider>,
    turns: Arc<Semaphore>,
}

#[derive(Debug, thiserror::Error)]
pub enum OpenIdError {
    /// It cannot be reached, or answers what it should not.
    #[error("the OpenID provider: {0}")]
    Provider(String),
    /// This person, or this login, is not let in.
    #[error("{0}")]
    Refused(String),
    #[error("{}", busy())]
    Busy,
}

pub fn busy() -> Message {
    coded!(error::ProviderLoginsTooMany { most: AT_ONCE })
}

impl OpenId {
    /// `None`: no provider is set.
    pub fn new(settings: &config::OpenId) -> Result<Option<Self>, TlsError> {
        if !settings.is_on() {
            return Ok(None);
        }
        let http = HttpClient::new(settings.authority_file.as_deref())?;
        let provider = Arc::new(Provider::new(settings.clone(), http));
        Ok(Some(Self { provider, turns: Arc::new(Semaphore::new(AT_ONCE)) }))
    }

    /// Asks the provider where it does what, and for its keys.
    pub async fn check(&self) -> Result<(), OpenIdError> {
        self.provider.fetch_keys().await.map(|_| ())
    }

    fn turn(&self) -> Result<SemaphorePermit<'_>, OpenIdError> {
        self.turns.try_acquire().map_err(|_| OpenIdError::Busy)
    }

    /// Who has logged in at the provider.
    async fn person(&self, tokens: &Tokens, nonce: Option<&str>) -> Result<Person, OpenIdError> {
        let settings = &self.provider.settings;
        let key = self.provider.key(id_token::key_id(&tokens.id_token)?.as_deref()).await?;
        let mut claims = id_token::check(&tokens.id_token, &key, settings, nonce)?;
        // Many providers tell groups and names only to those who ask for them.
        if !person::has_all_claims(&claims, settings) {
            self.provider.add_user_info(&mut claims, tokens).await?;
        }
        person::from_claims(&claims, settings)
    }
}
