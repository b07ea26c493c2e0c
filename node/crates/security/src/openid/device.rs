//! Login of a person at a terminal: he opens an address on any device and enters a code there (RFC 8628).
//!
//! Keycloak can require PKCE here, too. Its verifier travels with the device code, so that any node can finish the login.

use base::config::is_protected;
use serde::Deserialize;
use url::Url;

use super::code_flow::{challenge, new_secret};
use super::provider::{Flow, Refusal};
use super::{OpenId, OpenIdError, Person};

const GRANT: &str = "urn:ietf:params:oauth:grant-type:device_code";
/// Then the verifier, a dot and the provider's code.
const WITH_VERIFIER: &str = "pkce.";
/// Between two questions whether the person has entered the code, where the provider names no time, s.
const INTERVAL: u32 = 5;

/// A login that has begun.
#[derive(Deserialize)]
pub struct DeviceLogin {
    /// By which the login is finished. Whoever has it gets the login.
    pub device_code: String,
    /// What the person enters.
    pub user_code: String,
    /// Where he enters it.
    #[serde(alias = "verification_url")]
    pub verification_uri: Url,
    /// The same address with the code in it.
    pub verification_uri_complete: Option<Url>,
    /// How long the code is valid, s.
    pub expires_in: u64,
    #[serde(default = "interval")]
    pub interval: u32,
}

const fn interval() -> u32 {
    INTERVAL
}

#[derive(Debug)]
pub enum DeviceAnswer {
    /// He has not entered it yet.
    Pending,
    /// The same, and it is asked too often.
    SlowDown,
    LoggedIn(Person),
}

impl OpenId {
    pub async fn begin_device_login(&self) -> Result<DeviceLogin, OpenIdError> {
        let _turn = self.turn()?;
        let addresses = self.provider.addresses().await?;
        let address = addresses.device_authorization_endpoint.as_ref().ok_or_else(|| {
            OpenIdError::Provider("it has no login with a code: log in with a browser or a password".to_owned())
        })?;
        let (scope, verifier) = (self.provider.settings.scopes.join(" "), new_secret()?);
        let form =
            [("scope", scope.as_str()), ("code_challenge", &challenge(&verifier)), ("code_challenge_method", "S256")];
        let login = self.provider.ask(Flow::Device, address, &form).await?;
        let mut login: DeviceLogin = login.map_err(|refusal| refusal.of_request())?;
        login.device_code = format!("{WITH_VERIFIER}{verifier}.{}", login.device_code);
        // The person opens them: they must be neither a program nor a file.
        let mut pages = std::iter::once(&login.verification_uri).chain(&login.verification_uri_complete);
        match pages.find(|page| !is_protected(page)) {
            Some(page) => Err(OpenIdError::Provider(format!("the code is entered at {page}, which is not encrypted"))),
            None => Ok(login),
        }
    }

    pub async fn finish_device_login(&self, device_code: &str) -> Result<DeviceAnswer, OpenIdError> {
        let _turn = self.turn()?;
        let parts = device_code.strip_prefix(WITH_VERIFIER).and_then(|rest| rest.split_once('.'));
        let (verifier, code) = parts.unwrap_or(("", device_code));
        let form = [("grant_type", GRANT), ("device_code", code), ("code_verifier", verifier)];
        match self.provider.tokens(Flow::Device, &form).await? {
            Ok(tokens) => self.person(&tokens, None).await.map(DeviceAnswer::LoggedIn),
            Err(Refusal { error, .. }) if error == "authorization_pending" => Ok(DeviceAnswer::Pending),
            Err(Refusal { error, .. }) if error == "slow_down" => Ok(DeviceAnswer::SlowDown),
            Err(refusal) => Err(refusal.into()),
        }
    }
}
