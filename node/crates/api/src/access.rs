//! Who may use the cluster: logins, users, tokens, authorities.

mod authorities;
mod links;
mod logins;
mod openid;
mod passwords;

use api_messages::admin as api;
use api_messages::admin::access_server::Access;
use base::clock::cluster_now;
use cluster::join::{new_join_token, refuse_builtin_database};
pub use logins::Logins;
use message_codes::coded;
use message_codes::{Message, escaped};
use plant_state::access::{AccessChange, JoinToken, Role, Secret, Token};
use plant_state::expected::Expected;
use plant_state::plant::Selector;
use plant_state::{Entry, State, UnixMillis};
use security::caller::Caller;
use security::openid::is_from_provider;
use security::token;
use tonic::{Request, Response, Status};

use super::Admin;
use super::errors::not_found;
use crate::if_match::etag_of;

/// The longest name of a user, or of what a token is for.
const NAME_MAX: usize = 100;
/// How long a token for new nodes is valid if nothing else is said, ms.
const JOIN_MS: u64 = 3_600_000;
/// The most nodes that one token lets in.
const JOIN_USES_MAX: u32 = 1_000;

impl Access for Admin {
    calls! {
        login(api::LoginRequest) -> api::LoginReply = log_in_with_password;
        create_login_link(api::CreateLoginLinkRequest) -> api::CreateLoginLinkReply = create_login_link;
        login_by_link(api::LoginByLinkRequest) -> api::LoginReply = log_in_by_link;
        begin_device_login(api::BeginDeviceLoginRequest) -> api::BeginDeviceLoginReply = begin_at_provider;
        finish_device_login(api::FinishDeviceLoginRequest) -> api::FinishDeviceLoginReply = finish_device_login;
        set_user(api::SetUserRequest) -> api::User = set_user;
        remove_user(api::RemoveUserRequest) -> api::RemoveUserReply = remove_user;
        change_password(api::ChangePasswordRequest) -> api::ChangePasswordReply = change_password;
        create_token(api::CreateTokenRequest) -> api::CreateTokenReply = create_token;
        remove_token(api::RemoveTokenRequest) -> api::RemoveTokenReply = remove_token;
        create_join_token(api::CreateJoinTokenRequest) -> api::CreateJoinTokenReply = create_join_token;
        list_authorities(api::ListAuthoritiesRequest) -> api::ListAuthoritiesReply = authorities;
        get_browser_certificate(api::GetBrowserCertificateRequest) -> api::BrowserCertificate = browser_certificate;
        replace_authority(api::ReplaceAuthorityRequest) -> api::ListAuthoritiesReply = replace_authority;
        remove_old_authorities(api::RemoveOldAuthoritiesRequest) -> api::ListAuthoritiesReply = remove_old_authorities;
    }

    async fn who_am_i(&self, _: Request<api::WhoAmIRequest>) -> Result<Response<api::User>, Status> {
        let name = user_of(&self.caller)?;
        let user = user_message(&self.state(), &name);
        user.map(Response::new).ok_or_else(|| not_found("user", &name))
    }

    async fn list_users(&self, _: Request<api::ListUsersRequest>) -> Result<Response<api::ListUsersReply>, Status> {
        let state = self.read().await?.state;
        let users = state.access.users.keys().filter_map(|name| user_message(&state, name));
        Ok(Response::new(api::ListUsersReply { users: users.collect() }))
    }

    async fn list_tokens(&self, _: Request<api::ListTokensRequest>) -> Result<Response<api::ListTokensReply>, Status> {
        let caller = &self.caller;
        let state = self.read().await?.state;
        let own = |user: &String| caller.user().is_some_and(|caller| caller.name == *user);
        let users = state.access.tokens.iter().filter(|(_, token)| caller.is_admin() || own(&token.user));
        let nodes = state.access.join_tokens.iter().filter(|_| caller.is_admin());
        let tokens = users.map(|(id, token)| token_message(*id, token));
        let tokens = tokens.chain(nodes.map(|(id, token)| join_token_message(*id, token))).collect();
        Ok(Response::new(api::ListTokensReply { tokens }))
    }
}

impl Admin {
    async fn log_in_with_password(&self, request: api::LoginRequest) -> Result<api::LoginReply, Status> {
        let address = self.caller.address.map(|address| address.ip());
        let api::LoginRequest { user: name, password } = request;
        let refused = || coded!(error::PasswordWrong).unauthenticated();
        if name.len() > NAME_MAX {
            return Err(refused());
        }
        let state = self.state();
        if !self.check_password(&name, password, address).await? {
            return Err(refused());
        }
        let (token, details) = self.make_token(&name, "login", true, Some(self.login_end())).await?;
        let password = |state: &State| state.access.users.get(&name).map(|user| user.password.clone());
        if password(&self.state()) != password(&state) {
            // It was changed while this login was on its way.
            self.change_access(AccessChange::RemoveToken(token.id)).await?;
            return Err(refused());
        }
        let user = user_message(&self.state(), &name);
        Ok(api::LoginReply { token: token.reveal(), expires_at: details.expires_at, user })
    }

    async fn finish_device_login(
        &self,
        request: api::FinishDeviceLoginRequest,
    ) -> Result<api::FinishDeviceLoginReply, Status> {
        let api::FinishDeviceLoginRequest { device_code } = request;
        self.finish_at_provider(device_code).await
    }

    async fn set_user(&self, request: api::SetUserRequest) -> Result<api::User, Status> {
        let api::SetUserRequest { name, role, area, password } = request;
        check_name("user", &name)?;
        let state = self.read().await?.state;
        let before = state.access.users.get(&name);
        let role = match role.as_str() {
            "" => before.map_or(Role::Viewer, |user| user.role),
            role => role_named(role)?,
        };
        let area = match area {
            Some(text) => area_of(&text)?,
            None => before.and_then(|user| user.area.clone()),
        };
        let password = match password {
            Some(password) if password.is_empty() => Some(Secret::default()),
            Some(password) => Some(self.hash(password).await?),
            None => None,
        };
        let change = AccessChange::SetUser { name: name.clone(), role, area, password };
        self.propose_if_unchanged(Expected::user(&state, &name), Entry::ChangeAccess { at: cluster_now(), change })
            .await?;
        user_message(&self.state(), &name).ok_or_else(|| not_found("user", &name))
    }

    async fn remove_user(&self, request: api::RemoveUserRequest) -> Result<api::RemoveUserReply, Status> {
        let change = AccessChange::RemoveUser(request.name);
        self.change_access(change).await.map(|()| api::RemoveUserReply {})
    }

    async fn change_password(&self, request: api::ChangePasswordRequest) -> Result<api::ChangePasswordReply, Status> {
        let (name, address) = (user_of(&self.caller)?, self.caller.address.map(|address| address.ip()));
        let api::ChangePasswordRequest { present, new } = request;
        if !self.check_password(&name, present, address).await? {
            return Err(coded!(error::PresentPasswordWrong).unauthenticated());
        }
        let password = self.hash(new).await?;
        self.change_access(AccessChange::SetPassword { name, password }).await?;
        Ok(api::ChangePasswordReply {})
    }

    async fn create_token(&self, request: api::CreateTokenRequest) -> Result<api::CreateTokenReply, Status> {
        let caller = &self.caller;
        let api::CreateTokenRequest { user, name, valid_ms } = request;
        let own = caller.user().map(|user| user.name.as_str()).unwrap_or_default();
        let user = if user.is_empty() { own.to_owned() } else { user };
        if user != own && !caller.is_admin() {
            let why = coded!(error::TokenForOther { user });
            self.cluster.refusals().note(caller, &coded!(act::TokenAsked { user }), &why);
            return Err(why.permission_denied());
        }
        check_name("token", &name)?;
        let wanted = (valid_ms > 0).then(|| cluster_now().plus(valid_ms));
        let end = self.token_end(&self.read().await?.state, &user, wanted);
        let (token, details) = self.make_token(&user, &name, false, end).await?;
        Ok(api::CreateTokenReply { token: token.reveal(), details: Some(details) })
    }

    async fn remove_token(&self, request: api::RemoveTokenRequest) -> Result<api::RemoveTokenReply, Status> {
        let caller = &self.caller;
        let api::RemoveTokenRequest { id: text, user } = request;
        if !user.is_empty() {
            return self.remove_all_tokens(caller, &user).await.map(|()| api::RemoveTokenReply {});
        }
        let id = u64::from_str_radix(&text, 16).map_err(|_| not_found("token", &text))?;
        let state = self.read().await?.state;
        let own = caller.user().map(|user| &user.name);
        if !caller.is_admin() && state.access.tokens.get(&id).map(|token| &token.user) != own {
            return Err(not_found("token", &text));
        }
        self.change_access(AccessChange::RemoveToken(id)).await.map(|()| api::RemoveTokenReply {})
    }

    async fn create_join_token(
        &self,
        request: api::CreateJoinTokenRequest,
    ) -> Result<api::CreateJoinTokenReply, Status> {
        let made_by = self.caller.user().map(|user| user.name.clone()).unwrap_or_default();
        let api::CreateJoinTokenRequest { uses, valid_ms } = request;
        refuse_builtin_database(&self.config)?;
        if uses > JOIN_USES_MAX {
            return Err(coded!(error::JoinUsesTooMany { uses, most: JOIN_USES_MAX }).invalid_argument());
        }
        let state = self.read().await?.state;
        let at = cluster_now();
        let wanted = at.plus(if valid_ms == 0 { JOIN_MS } else { valid_ms });
        let expires_at = self.token_end(&state, &made_by, Some(wanted)).unwrap_or(wanted);
        let known = |hash| JoinToken { hash, made_by, uses_left: uses.max(1), created_at: at, expires_at };
        let (token, change) = new_join_token(&state, known).map_err(Status::unavailable)?;
        let AccessChange::AddJoinToken { id, token: known } = &change else {
            return Err(Status::internal("a new token is added in another way"));
        };
        let details = join_token_message(*id, known);
        self.change_access(change).await?;
        Ok(api::CreateJoinTokenReply {
            token: token.reveal(),
            details: Some(details),
            peers: state.membership.members.values().map(|member| member.address.clone()).collect(),
        })
    }

    async fn change_access(&self, change: AccessChange) -> Result<(), Status> {
        self.propose(Entry::ChangeAccess { at: cluster_now(), change }).await.map(|_| ())
    }

    async fn remove_all_tokens(&self, caller: &Caller, user: &str) -> Result<(), Status> {
        let is_own = caller.user().is_some_and(|caller| caller.name == *user);
        if !caller.is_admin() && !is_own || !self.read().await?.state.access.users.contains_key(user) {
            return Err(not_found("user", user));
        }
        self.remove_tokens_of(user).await
    }

    async fn remove_tokens_of(&self, user: &str) -> Result<(), Status> {
        // Again and again: with one that is still valid, somebody may make more of them meanwhile.
        loop {
            let state = self.read().await?.state;
            let tokens = state.access.tokens.iter().filter(|(_, token)| token.user == user);
            let tokens: Vec<u64> = tokens.map(|(id, _)| *id).collect();
            if tokens.is_empty() {
                return Ok(());
            }
            for id in tokens {
                self.change_access(AccessChange::RemoveToken(id)).await?;
            }
        }
    }

    /// When a login that begins now ends.
    fn login_end(&self) -> UnixMillis {
        cluster_now().plus(u64::try_from(self.config.access.login_life.as_millis()).unwrap_or(u64::MAX))
    }

    async fn make_token(
        &self,
        user: &str,
        name: &str,
        is_login: bool,
        expires_at: Option<UnixMillis>,
    ) -> Result<(token::Token, api::Token), Status> {
        let (token, at) = (new_token()?, cluster_now());
        let known = Token {
            hash: token.hash(),
            user: user.to_owned(),
            name: name.to_owned(),
            is_login,
            created_at: at,
            expires_at,
        };
        let details = token_message(token.id, &known);
        self.change_access(AccessChange::AddToken { id: token.id, token: known }).await?;
        Ok((token, details))
    }
}

fn new_token() -> Result<token::Token, Status> {
    token::Token::random().map_err(no_random_numbers)
}

fn no_random_numbers(error: impl std::fmt::Display) -> Status {
    Status::internal(format!("the system gives no random numbers: {error}"))
}

fn user_of(caller: &Caller) -> Result<String, Status> {
    let name = caller.user().map(|user| user.name.clone());
    name.ok_or_else(|| coded!(error::CallerNotUser { caller }).failed_precondition())
}

fn check_name(thing: &str, name: &str) -> Result<(), Status> {
    let is_printable = name.chars().all(|letter| !letter.is_control() && !letter.is_whitespace());
    if (thing, name) == ("user", "node") {
        return Err(coded!(error::UserNameReserved).invalid_argument());
    }
    if thing == "user" && is_from_provider(name) {
        return Err(coded!(error::UserNameOfProvider { name }).invalid_argument());
    }
    if thing == "user" && (name.is_empty() || !is_printable) || name.len() > NAME_MAX {
        return Err(
            coded!(error::AccountNameWrong { kind: thing, name: escaped(name), most: NAME_MAX }).invalid_argument()
        );
    }
    Ok(())
}

fn role_named(name: &str) -> Result<Role, Status> {
    Role::ALL.into_iter().find(|role| role.name() == name).ok_or_else(|| {
        let names = Role::ALL.map(Role::name).join(", ");
        coded!(error::ChoiceUnknown { kind: "role", text: escaped(name), choices: names }).invalid_argument()
    })
}

fn area_of(text: &str) -> Result<Option<Selector>, Status> {
    if text.is_empty() {
        return Ok(None);
    }
    text.parse()
        .map(Some)
        .map_err(|error: Message| Message { text: format!("area {text:?}: {error}"), ..error }.invalid_argument())
}

fn user_message(state: &State, name: &str) -> Option<api::User> {
    let (access, now) = (&state.access, cluster_now());
    let user = access.users.get(name)?;
    let tokens =
        access.tokens.iter().filter(|(id, token)| token.user == name && access.valid_token(**id, now).is_some());
    Some(api::User {
        name: name.to_owned(),
        role: user.role.name().to_owned(),
        area: user.area.as_ref().map(ToString::to_string).unwrap_or_default(),
        has_password: !user.password.0.is_empty(),
        created_at: user.created_at.0,
        tokens: u32::try_from(tokens.count()).unwrap_or(u32::MAX),
        is_openid: is_from_provider(name),
        etag: etag_of(&Expected::user(state, name)),
    })
}

fn token_message(id: u64, token: &Token) -> api::Token {
    api::Token {
        id: format!("{id:016x}"),
        user: token.user.clone(),
        name: token.name.clone(),
        is_login: token.is_login,
        created_at: token.created_at.0,
        expires_at: token.expires_at.map_or(0, |end| end.0),
        uses_left: 0,
    }
}

fn join_token_message(id: u64, token: &JoinToken) -> api::Token {
    api::Token {
        id: format!("{id:016x}"),
        name: token.made_by.clone(),
        created_at: token.created_at.0,
        expires_at: token.expires_at.0,
        uses_left: token.uses_left,
        ..api::Token::default()
    }
}
