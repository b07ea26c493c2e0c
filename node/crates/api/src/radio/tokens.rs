//! What lets messages in: delivery tokens, and the passwords of brokers.

use api_messages::admin as api;
use base::clock::cluster_now;
use message_codes::Message;
use message_codes::coded;
use plant_state::State;
use plant_state::radio::{DeliveryToken, Password, RadioChange};
use security::token::Token;
use status::names::line_name;
use tonic::Status;

use super::find_listening;
use crate::Admin;
use crate::errors::not_found;

const PASSWORD_BYTES_MAX: usize = 4_096;

impl Admin {
    pub(super) async fn add_delivery_token(
        &self,
        request: api::CreateDeliveryTokenRequest,
    ) -> Result<api::CreateDeliveryTokenReply, Status> {
        let state = self.read().await?.state;
        let line = find_listening(&state, &request.line)?.id;
        let name = intake::http::gateway_name(&request.name).map_err(Message::invalid_argument)?;
        let token = Token::random().map_err(|error| Status::internal(format!("no random numbers: {error}")))?;
        let stored = DeliveryToken { line, name, hash: token.hash(), created_at: cluster_now() };
        let about = Some(message(&state, token.id, &stored));
        self.change_radio(RadioChange::AddToken(token.id, stored)).await?;
        Ok(api::CreateDeliveryTokenReply { token: token.reveal_delivery(), about })
    }

    pub(super) async fn delivery_tokens(
        &self,
        request: api::ListDeliveryTokensRequest,
    ) -> Result<api::ListDeliveryTokensReply, Status> {
        let state = self.read().await?.state;
        let asked = (!request.line.is_empty()).then(|| find_listening(&state, &request.line)).transpose()?;
        let is_asked = |token: &DeliveryToken| {
            state.registry.lines.get(&token.line).is_some_and(|line| asked.is_none_or(|it| it.id == line.id))
        };
        let found = state.radio.tokens.iter().filter(|(_, token)| is_asked(token));
        let mut tokens: Vec<_> = found.map(|(id, token)| message(&state, *id, token)).collect();
        tokens.sort_by(|one, other| (&one.line, &one.name).cmp(&(&other.line, &other.name)));
        Ok(api::ListDeliveryTokensReply { tokens })
    }

    pub(super) async fn remove_delivery_token(
        &self,
        request: api::RevokeDeliveryTokenRequest,
    ) -> Result<api::RevokeDeliveryTokenReply, Status> {
        let id = Token::parse_delivery(&request.id)
            .map(|token| token.id)
            .or_else(|| u64::from_str_radix(&request.id, 16).ok());
        let id = id.ok_or_else(|| not_found("token", &request.id.chars().take(16).collect::<String>()))?;
        self.change_radio(RadioChange::RemoveToken(id)).await?;
        Ok(api::RevokeDeliveryTokenReply {})
    }

    pub(super) async fn store_broker_password(
        &self,
        request: api::SetBrokerPasswordRequest,
    ) -> Result<api::SetBrokerPasswordReply, Status> {
        let state = self.read().await?.state;
        let line = find_listening(&state, &request.line)?;
        if line.spec.endpoint.listener().and_then(|listener| listener.broker()?.user.as_ref()).is_none() {
            return Err(coded!(error::LineHasNoLogin { line: request.line }).failed_precondition());
        }
        if request.password.len() > PASSWORD_BYTES_MAX {
            return Err(coded!(error::BrokerPasswordTooLong { most: PASSWORD_BYTES_MAX }).invalid_argument());
        }
        let password = Some(request.password).filter(|text| !text.is_empty()).map(|text| Password { text });
        self.change_radio(RadioChange::SetPassword(line.id, password)).await?;
        Ok(api::SetBrokerPasswordReply {})
    }
}

fn message(state: &State, id: u64, token: &DeliveryToken) -> api::DeliveryToken {
    let (line, name) = (line_name(state, token.line), token.name.clone());
    api::DeliveryToken { id: format!("{id:016x}"), line, name, created_at: token.created_at.0 }
}
