//! Meters that push: what is heard, and the secrets that it takes.

mod decode;
mod heard;
mod keys;
mod tokens;

use api_messages::admin as api;
use api_messages::admin::radio_server::Radio;
use message_codes::Message;
use message_codes::coded;
use plant_state::radio::RadioChange;
use plant_state::registry::Line;
use plant_state::{Entry, Reply, State};
use status::names::line_name;
use tonic::Status;

use super::Admin;
use super::names::find_line;

/// So many scopes are named in the audit log.
const SCOPES_NAMED: usize = 100;

impl Radio for Admin {
    calls! {
        list_heard(api::ListHeardRequest) -> api::ListHeardReply = heard_senders;
        list_gateways(api::ListGatewaysRequest) -> api::ListGatewaysReply = radio_gateways;
        forget_gateway(api::ForgetGatewayRequest) -> api::ForgetGatewayReply = forget_radio_gateway;
        decode(api::DecodeRadioRequest) -> api::DecodeRadioReply = decode_pasted;
        add_keys(api::AddKeysRequest) -> api::AddKeysReply = add_meter_keys;
        list_keys(api::ListKeysRequest) -> api::ListKeysReply = count_meter_keys;
        remove_keys(api::RemoveKeysRequest) -> api::RemoveKeysReply = remove_meter_keys;
        create_delivery_token(api::CreateDeliveryTokenRequest) -> api::CreateDeliveryTokenReply = add_delivery_token;
        list_delivery_tokens(api::ListDeliveryTokensRequest) -> api::ListDeliveryTokensReply = delivery_tokens;
        revoke_delivery_token(api::RevokeDeliveryTokenRequest) -> api::RevokeDeliveryTokenReply = remove_delivery_token;
        set_broker_password(api::SetBrokerPasswordRequest) -> api::SetBrokerPasswordReply = store_broker_password;
    }
}

impl Admin {
    async fn change_radio(&self, change: RadioChange) -> Result<Reply, Status> {
        self.propose(Entry::ChangeRadio { change }).await
    }
}

fn find_listening<'a>(state: &'a State, name: &str) -> Result<&'a Line, Status> {
    let line = find_line(state, name)?;
    let is_listening = line.spec.endpoint.listener().is_some();
    is_listening.then_some(line).ok_or_else(|| coded!(error::LineDoesNotListen { line: name }).failed_precondition())
}

/// The source that the line `name` is, or delivers to.
fn find_source<'a>(state: &'a State, name: &str) -> Result<&'a Line, Status> {
    let line = find_listening(state, name)?;
    Ok(state.registry.source_of(line.id).unwrap_or(line))
}

/// For the audit log, without any secret; `None`: only nodes make such a change.
pub(super) fn act(state: &State, change: &RadioChange) -> Option<Message> {
    Some(match change {
        RadioChange::AddKeys(keys) => {
            let named: Vec<_> = keys.iter().take(SCOPES_NAMED).map(|(scope, _)| scope.text(&state.registry)).collect();
            let more = if keys.len() > SCOPES_NAMED { " .." } else { "" };
            coded!(act::KeysAdded { keys: keys.len(), scopes: named.join(", ") + more })
        }
        RadioChange::RemoveKeys(scope) => coded!(act::KeysRemoved { scope: scope.text(&state.registry) }),
        RadioChange::AddToken(id, token) => {
            coded!(act::DeliveryTokenMade {
                token: format!("{id:016x}"),
                name: token.name,
                line: line_name(state, token.line)
            })
        }
        RadioChange::RemoveToken(id) => coded!(act::DeliveryTokenRevoked { token: format!("{id:016x}") }),
        RadioChange::SetPassword(line, _) => coded!(act::BrokerPasswordSet { line: line_name(state, *line) }),
        RadioChange::ForgetGateway(line, gateway) => {
            coded!(act::GatewayForgotten { gateway, line: line_name(state, *line) })
        }
        RadioChange::LearnFormat(_) | RadioChange::SetGateways(_) => return None,
    })
}
