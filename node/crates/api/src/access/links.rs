//! Login links: whoever has the code of one chooses its user's password, once and within minutes.
//!
//! The state keeps a link among the user's logins, so whatever ends those ends it too.

use api_messages::admin as api;
use base::clock::cluster_now;
use message_codes::coded;
use plant_state::State;
use plant_state::access::{AccessChange, Token};
use security::caller::{Caller, KnownUser, Who};
use security::openid::is_from_provider;
use security::token::LinkCode;
use tonic::{Code, Status};

use super::{no_random_numbers, user_message};
use crate::Admin;

const LINK_LIFE_MS: u64 = 10 * 60_000;

impl Admin {
    pub(super) async fn create_login_link(
        &self,
        request: api::CreateLoginLinkRequest,
    ) -> Result<api::CreateLoginLinkReply, Status> {
        let api::CreateLoginLinkRequest { user } = request;
        if is_from_provider(&user) {
            return Err(coded!(error::UserOfProvider { user }).failed_precondition());
        }
        let state = self.read().await?.state;
        for (id, _) in state.access.tokens.iter().filter(|(_, token)| token.user == user && token.is_link()) {
            self.remove_link(*id).await?;
        }
        let code = LinkCode::random().map_err(no_random_numbers)?;
        let created_at = cluster_now();
        let end = created_at.plus(LINK_LIFE_MS);
        let name = Token::LINK.to_owned();
        let token = Token { hash: code.hash(), user, name, is_login: true, created_at, expires_at: Some(end) };
        self.change_access(AccessChange::AddToken { id: code.id(), token }).await?;
        Ok(api::CreateLoginLinkReply { code: code.reveal(), expires_at: end.0 })
    }

    pub(super) async fn log_in_by_link(&self, request: api::LoginByLinkRequest) -> Result<api::LoginReply, Status> {
        let api::LoginByLinkRequest { code, password } = request;
        let _turn = self.logins.begin(Token::LINK, self.caller.address.map(|address| address.ip())).await?;
        let code = LinkCode::parse(&code).ok_or_else(|| self.link_refused())?;
        let state = self.read().await?.state;
        let link = state.access.valid_token(code.id(), cluster_now()).map(|(link, _)| link);
        let link =
            link.filter(|link| link.is_link() && code.has_hash(&link.hash)).ok_or_else(|| self.link_refused())?;
        // A password that is too short does not use the link up.
        let password = self.hash(password).await?;
        let user = self.as_user(&state, &link.user, code.id()).ok_or_else(|| self.link_refused())?;
        // Of two who use the link at once, the log lets only one remove it.
        if !user.remove_link(code.id()).await? {
            return Err(self.link_refused());
        }
        user.change_access(AccessChange::SetPassword { name: link.user.clone(), password }).await?;
        let (token, details) = user.make_token(&link.user, "login", true, Some(self.login_end())).await?;
        let user = user_message(&self.state(), &link.user);
        Ok(api::LoginReply { token: token.reveal(), expires_at: details.expires_at, user })
    }

    /// The same, asked by the user `name`, so that the audit log has that name.
    fn as_user(&self, state: &State, name: &str, token: u64) -> Option<Self> {
        let user = state.access.users.get(name)?;
        let known = KnownUser { name: name.to_owned(), role: user.role, area: user.area.clone(), token };
        Some(self.for_caller(Caller { who: Who::User(known.into()), ..self.caller.clone() }))
    }

    /// Returns whether the link was still there.
    async fn remove_link(&self, id: u64) -> Result<bool, Status> {
        match self.change_access(AccessChange::RemoveToken(id)).await {
            Err(status) if status.code() == Code::NotFound => Ok(false),
            removed => removed.map(|()| true),
        }
    }

    fn link_refused(&self) -> Status {
        self.logins.failed(Token::LINK, self.caller.address.map(|address| address.ip()));
        self.metrics.login_refused();
        let why = coded!(error::LoginLinkInvalid);
        self.cluster.refusals().note(&self.caller, &coded!(act::LoginLinkTried), &why);
        why.unauthenticated()
    }
}
