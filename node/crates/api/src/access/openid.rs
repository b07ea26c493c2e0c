//! Logins with accounts of the company, and what is different for these users: role and area come from the provider at each login, and
//! they have no password.

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use plant_state::access::AccessChange;
use plant_state::{State, UnixMillis};
use security::openid::{
    AuthorizationResponse, BrowserLogin, DeviceAnswer, DeviceLogin, OpenId, OpenIdError, Person, is_from_provider,
};
use tonic::Status;

use super::user_message;
use crate::Admin;

impl Admin {
    /// Whether people can log in with accounts of the company.
    pub fn has_openid(&self) -> bool {
        self.cluster.settings().get().access.openid.is_on()
    }

    /// The provider, for a caller who does not have to wait because of logins that came to nothing.
    fn provider(&self) -> Result<&OpenId, Status> {
        self.logins.begin_at_provider(self.caller.address.map(|address| address.ip()))?;
        self.openid.as_ref().ok_or_else(|| coded!(error::NoProvider).status(tonic::Code::Unimplemented))
    }

    pub(super) async fn begin_at_provider(
        &self,
        _: api::BeginDeviceLoginRequest,
    ) -> Result<api::BeginDeviceLoginReply, Status> {
        let provider = self.provider()?;
        // It counts until it succeeds, also when the request is given up.
        self.logins.failed_at_provider(self.caller.address.map(|address| address.ip()));
        let login = provider.begin_device_login().await.map_err(|error| self.refused_login(&error))?;
        let DeviceLogin { device_code, user_code, interval, expires_in, .. } = login;
        Ok(api::BeginDeviceLoginReply {
            address: login.verification_uri.into(),
            user_code,
            address_with_code: login.verification_uri_complete.map(String::from).unwrap_or_default(),
            device_code,
            interval_s: interval,
            expires_in_s: expires_in,
        })
    }

    pub(super) async fn finish_at_provider(&self, device_code: String) -> Result<api::FinishDeviceLoginReply, Status> {
        let admin = self.clone();
        to_the_end(async move {
            let answer = admin.provider()?.finish_device_login(&device_code).await;
            match answer.map_err(|error| admin.refused_login(&error))? {
                DeviceAnswer::Pending => Ok(api::FinishDeviceLoginReply::default()),
                DeviceAnswer::SlowDown => {
                    admin.logins.failed_at_provider(admin.caller.address.map(|address| address.ip()));
                    Ok(api::FinishDeviceLoginReply { login: None, slow_down: true })
                }
                DeviceAnswer::LoggedIn(person) => {
                    let login = Some(admin.log_in(person).await?);
                    Ok(api::FinishDeviceLoginReply { login, slow_down: false })
                }
            }
        })
        .await
    }

    /// Sends a browser to the provider, which sends it `back`.
    pub async fn begin_browser_login(&self, back: &str) -> Result<BrowserLogin, Status> {
        let login = self.provider()?.begin_browser_login(back).await;
        login.map_err(|error| self.refused_login(&error))
    }

    /// `back` and `secret` are those with which the login began.
    pub async fn finish_browser_login(
        &self,
        back: String,
        secret: String,
        returned: AuthorizationResponse,
    ) -> Result<api::LoginReply, Status> {
        let admin = self.clone();
        let login = to_the_end(async move {
            let person = admin.provider()?.finish_browser_login(&back, &secret, &returned).await;
            admin.log_in(person.map_err(|error| admin.refused_login(&error))?).await
        });
        self.with_timeout(login).await.map(tonic::Response::into_inner)
    }

    /// Brings the user up to date, and gives him a token.
    async fn log_in(&self, person: Person) -> Result<api::LoginReply, Status> {
        let state = self.read().await?.state;
        let name = state.access.identities.user_for(&person.identity, &person.name);
        if !is_up_to_date(&state, &name, &person) {
            let Person { identity, role, area, .. } = &person;
            self.change_access(AccessChange::SetOpenIdUser {
                name: name.clone(),
                identity: identity.clone(),
                role: *role,
                area: area.clone(),
            })
            .await?;
        }
        let (token, details) = self.make_token(&name, "login", true, Some(self.login_end())).await?;
        let state = self.state();
        if !is_up_to_date(&state, &name, &person) {
            // Nobody has seen the token: it does no harm if it stays.
            let _ = self.change_access(AccessChange::RemoveToken(token.id)).await;
            return Err(coded!(error::UserChangedMeanwhile { user: name }).aborted());
        }
        self.logins.succeeded_at_provider(self.caller.address.map(|address| address.ip()));
        Ok(api::LoginReply { token: token.reveal(), expires_at: details.expires_at, user: user_message(&state, &name) })
    }

    fn refused_login(&self, error: &OpenIdError) -> Status {
        let text = error.to_string();
        match error {
            OpenIdError::Busy => security::openid::busy().resource_exhausted(),
            OpenIdError::Provider(_) => {
                // Also somebody who has made up what the provider refuses.
                self.logins.failed_at_provider(self.caller.address.map(|address| address.ip()));
                tracing::warn!("a login with an account of the company failed: {text}");
                coded!(error::ProviderUnavailable { error: text }).unavailable()
            }
            OpenIdError::Refused(_) => {
                self.logins.failed_at_provider(self.caller.address.map(|address| address.ip()));
                self.metrics.login_refused();
                self.cluster.refusals().note(&self.caller, &coded!(act::ProviderLoginTried), &Message::uncoded(&text));
                Status::permission_denied(text)
            }
        }
    }

    /// When a token for `user`, or one that he makes for new nodes, ends; `None`: never. A user from the provider has to come back to it:
    /// his tokens end at the latest with the login with which he makes them, so that nobody who has left the company keeps a way in.
    pub(super) fn token_end(&self, state: &State, user: &str, wanted: Option<UnixMillis>) -> Option<UnixMillis> {
        if !is_from_provider(user) {
            return wanted;
        }
        let own = self.caller.user().filter(|caller| caller.name == user);
        let of_login = own.and_then(|caller| state.access.tokens.get(&caller.token)?.expires_at);
        [wanted, of_login, Some(self.login_end())].into_iter().flatten().min()
    }
}

/// Whether the user `name` is `person`, and has his rights.
fn is_up_to_date(state: &State, name: &str, person: &Person) -> bool {
    let is_his = state.access.identities.users.get(&person.identity).is_some_and(|user| user == name);
    let user = state.access.users.get(name);
    is_his
        && user.is_some_and(|user| user.role == person.role && user.area == person.area && user.password.0.is_empty())
}

/// Goes on when the request is given up: otherwise somebody could keep the provider busy, and never have to wait.
async fn to_the_end<T: Send + 'static>(
    login: impl Future<Output = Result<T, Status>> + Send + 'static,
) -> Result<T, Status> {
    let done = tokio::spawn(login).await;
    done.map_err(|error| Status::internal(format!("the login was not finished: {error}")))?
}
