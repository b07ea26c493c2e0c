//! Login of a browser: it goes to the provider and comes back with a code, which this node exchanges for tokens (OpenID Connect Core
//! 1.0, 3.1, with PKCE, RFC 7636).
//!
//! ```text
//!   secret, in a cookie --> state      comes back with the code: it was this browser that went there
//!                       --> nonce      comes back in the ID token: the token is of this login
//!                       --> verifier   is shown with the code: whoever has only the code can do nothing
//! ```

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;
use url::Url;

use super::provider::{Flow, Refusal};
use super::{OpenId, OpenIdError, Person};

/// A login that has begun.
pub struct BrowserLogin {
    /// Where the browser goes.
    pub address: Url,
    /// What it keeps meanwhile, and shows to nobody but a node.
    pub secret: String,
}

/// What the browser brings back.
#[derive(Debug, Default)]
pub struct AuthorizationResponse {
    pub code: String,
    pub state: String,
    /// Not empty: there is no code.
    pub error: String,
    pub error_description: String,
}

/// Nobody can tell the secret from it, or one use from another.
fn derived(secret: &str, usage: &str) -> String {
    URL_SAFE_NO_PAD.encode(Sha256::digest(format!("{usage} {secret}")))
}

/// 43 letters, digits, `-` and `_`.
pub(super) fn new_secret() -> Result<String, OpenIdError> {
    let mut random = [0; 32];
    getrandom::fill(&mut random)
        .map_err(|error| OpenIdError::Refused(format!("the system gives no random numbers: {error}")))?;
    Ok(URL_SAFE_NO_PAD.encode(random))
}

/// By the method S256.
pub(super) fn challenge(verifier: &str) -> String {
    URL_SAFE_NO_PAD.encode(Sha256::digest(verifier))
}

impl OpenId {
    /// `back` is where the browser comes back to; the provider has to know this address.
    pub async fn begin_browser_login(&self, back: &str) -> Result<BrowserLogin, OpenIdError> {
        let _turn = self.turn()?;
        let (secret, settings) = (new_secret()?, &self.provider.settings);
        let challenge = challenge(&derived(&secret, "verifier"));
        let mut address = self.provider.addresses().await?.authorization_endpoint.clone();
        address
            .query_pairs_mut()
            .append_pair("response_type", "code")
            .append_pair("client_id", &settings.client_id)
            .append_pair("redirect_uri", back)
            .append_pair("scope", &settings.scopes.join(" "))
            .append_pair("state", &derived(&secret, "state"))
            .append_pair("nonce", &derived(&secret, "nonce"))
            .append_pair("code_challenge", &challenge)
            .append_pair("code_challenge_method", "S256");
        Ok(BrowserLogin { address, secret })
    }

    /// `back` and `secret` are those with which the login began.
    pub async fn finish_browser_login(
        &self,
        back: &str,
        secret: &str,
        returned: &AuthorizationResponse,
    ) -> Result<Person, OpenIdError> {
        if !bool::from(derived(secret, "state").as_bytes().ct_eq(returned.state.as_bytes())) {
            let text = "this browser has not begun this login, or more than 10 minutes ago: begin it again";
            return Err(OpenIdError::Refused(text.to_owned()));
        }
        if !returned.error.is_empty() {
            return Err(Refusal::new(&returned.error, &returned.error_description).into());
        }
        let _turn = self.turn()?;
        let verifier = derived(secret, "verifier");
        let form = [
            ("grant_type", "authorization_code"),
            ("code", &returned.code),
            ("redirect_uri", back),
            ("code_verifier", &verifier),
        ];
        let tokens = self.provider.tokens(Flow::Browser, &form).await??;
        self.person(&tokens, Some(&derived(secret, "nonce"))).await
    }
}
