//! The meters' keys. They go in, and only their number comes out.

use api_messages::admin as api;
use lists::keys::KeyList;
use message_codes::coded;
use meter_protocols::mbus::header::{manufacturer, manufacturer_letters};
use meter_protocols::wmbus::Key;
use plant_state::radio::{ANY_MANUFACTURER, KeyScope, RadioChange};
use plant_state::{Reply, State};
use status::names::line_name;
use tonic::Status;

use super::find_source;
use crate::errors::{cluster_error, unexpected_reply};
use crate::{Admin, page, run_blocking};

/// Keys in one entry of the log, at most.
const KEYS_AT_ONCE: usize = 100_000;

impl Admin {
    pub(super) async fn add_meter_keys(&self, request: api::AddKeysRequest) -> Result<api::AddKeysReply, Status> {
        let (state, dry_run) = (self.read().await?.state, request.dry_run);
        self.check_whole_plant(&coded!(act::KeysAdded { keys: request.keys.len(), scopes: "" }))?;
        let _permit = (!request.file.is_empty()).then(|| self.export_permit()).transpose()?;
        let (change, reply) = run_blocking(move || plan(&state, &request)).await?;
        if dry_run || reply.added == 0 {
            return Ok(reply);
        }
        match self.change_radio(change).await? {
            Reply::Applied(added) => Ok(api::AddKeysReply {
                added,
                unchanged: (reply.added + reply.unchanged).saturating_sub(added),
                ..reply
            }),
            other => Err(unexpected_reply(&other)),
        }
    }

    pub(super) async fn count_meter_keys(&self, request: api::ListKeysRequest) -> Result<api::ListKeysReply, Status> {
        self.check_whole_plant(&message_codes::Message::uncoded("Radio/ListKeys"))?;
        let (state, limit) = (self.read().await?.state, page::rows(request.limit, &self.config.admin)? as usize);
        let token = &request.page_token;
        let offset = if token.is_empty() { Ok(0) } else { token.parse() };
        let offset: usize = offset.map_err(|_| coded!(error::PageTokenWrong { token }).invalid_argument())?;
        let asked =
            Some(request.serial_number.as_str()).filter(|text| !text.is_empty()).map(serial_number).transpose()?;
        run_blocking(move || {
            let is_asked = |scope: &KeyScope| {
                asked.is_none_or(|asked| matches!(scope, KeyScope::Meter { id, .. } if *id == asked))
            };
            let lost = state.radio.lost_keys.iter().map(|scope| (scope, 0));
            let all = lost.chain(state.radio.keys.iter().map(|(scope, keys)| (scope, keys.len() as u32)));
            let mut found = all.filter(|(scope, _)| is_asked(scope)).skip(offset);
            let count =
                |(scope, keys): (&KeyScope, u32)| api::KeyCount { scope: Some(scope_message(&state, *scope)), keys };
            let scopes = found.by_ref().take(limit).map(count).collect();
            let next_page_token = found.next().map(|_| (offset + limit).to_string()).unwrap_or_default();
            Ok(api::ListKeysReply {
                scopes,
                next_page_token,
                total: state.radio.keys.values().map(|keys| keys.len() as u64).sum(),
            })
        })
        .await
    }

    pub(super) async fn remove_meter_keys(
        &self,
        request: api::RemoveKeysRequest,
    ) -> Result<api::RemoveKeysReply, Status> {
        let scope = scope(&self.read().await?.state, &request.scope.unwrap_or_default())?;
        match self.change_radio(RadioChange::RemoveKeys(scope)).await? {
            Reply::Applied(removed) => Ok(api::RemoveKeysReply { removed }),
            other => Err(unexpected_reply(&other)),
        }
    }
}

/// The change, and what it would do.
fn plan(state: &State, request: &api::AddKeysRequest) -> Result<(RadioChange, api::AddKeysReply), Status> {
    let given = |(number, new): (usize, &api::NewKey)| {
        let key: Key = new.key.parse().map_err(|_| coded!(error::KeyWrong { number }).invalid_argument())?;
        Ok((scope(state, &new.scope.clone().unwrap_or_default())?, key))
    };
    let mut keys = (1..).zip(&request.keys).map(given).collect::<Result<Vec<_>, Status>>()?;
    let mut rows_without_key = 0;
    if !request.file.is_empty() {
        let list: KeyList =
            lists::keys::read(&request.file, &request.password).map_err(message_codes::Message::invalid_argument)?;
        let of_row = |row: lists::keys::KeyRow| {
            (KeyScope::Meter { id: row.id, manufacturer: row.manufacturer.unwrap_or(ANY_MANUFACTURER) }, row.key)
        };
        rows_without_key = list.rows_without_key;
        keys.extend(list.keys.into_iter().map(of_row));
    }
    let all = keys.len();
    match all {
        0 => return Err(coded!(error::KeysMissing).invalid_argument()),
        1..=KEYS_AT_ONCE => {}
        _ => return Err(coded!(error::KeyImportTooLong { keys: all, most: KEYS_AT_ONCE }).invalid_argument()),
    }
    let change = RadioChange::AddKeys(keys);
    let tried = state.radio.clone().change(&change, &state.registry);
    match tried.map_err(|refused| cluster_error(::cluster::ProposeError::Refused(refused)))? {
        Reply::Applied(added) => {
            Ok((change, api::AddKeysReply { added, unchanged: all as u32 - added, rows_without_key }))
        }
        other => Err(unexpected_reply(&other)),
    }
}

/// Its error repeats no text: a key may have been typed into the wrong field.
fn scope(state: &State, scope: &api::KeyScope) -> Result<KeyScope, Status> {
    let wrong = || coded!(error::KeyScopeWrong).invalid_argument();
    let maker = match scope.manufacturer.trim().to_ascii_uppercase().as_bytes() {
        [] => None,
        &[a, b, c] if [a, b, c].iter().all(u8::is_ascii_uppercase) => Some(manufacturer([a, b, c])),
        _ => return Err(wrong()),
    };
    match (scope.serial_number.trim(), maker, scope.line.as_str()) {
        ("", None, "") => Err(wrong()),
        ("", None, line) => Ok(KeyScope::Source(find_source(state, line)?.id)),
        ("", Some(maker), "") => Ok(KeyScope::Manufacturer(maker)),
        (serial, _, "") => {
            Ok(KeyScope::Meter { id: serial_number(serial)?, manufacturer: maker.unwrap_or(ANY_MANUFACTURER) })
        }
        _ => Err(wrong()),
    }
}

fn serial_number(text: &str) -> Result<u32, Status> {
    let is_number = text.len() <= 8 && text.bytes().all(|sign| sign.is_ascii_hexdigit());
    u32::from_str_radix(text, 16)
        .ok()
        .filter(|_| is_number)
        .ok_or_else(|| coded!(error::KeyScopeWrong).invalid_argument())
}

fn scope_message(state: &State, scope: KeyScope) -> api::KeyScope {
    let letters = |code| if code == ANY_MANUFACTURER { String::new() } else { manufacturer_letters(code) };
    let none = api::KeyScope::default();
    match scope {
        KeyScope::Source(line) => api::KeyScope { line: line_name(state, line), ..none },
        KeyScope::Manufacturer(code) => api::KeyScope { manufacturer: letters(code), ..none },
        KeyScope::Meter { id, manufacturer } => {
            api::KeyScope { serial_number: format!("{id:08X}"), manufacturer: letters(manufacturer), ..none }
        }
    }
}
