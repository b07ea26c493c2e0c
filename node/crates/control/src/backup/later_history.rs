//! What a database that is younger than a restored state tells of the time in between. Only what takes something away is repeated: a
//! restore may be meant to undo the rest.

use message_codes::{Message, act};
use meter_protocols::MissReason;
use meter_protocols::mbus::compact::Formats;
use meter_protocols::mbus::header::manufacturer;
use meter_protocols::pushed;
use meter_protocols::wmbus::Access;
use metering_model::meter::Dialect;
use plant_state::access::{AccessChange, Role, Secret};
use plant_state::inventory::InventoryChange;
use plant_state::plant::Selector;
use plant_state::radio::{ANY_MANUFACTURER, KeyScope};
use plant_state::{Entry, LogPosition, Reply, State, UnixMillis, apply};
use reading_store::{DatabaseError, Session, recovery};

/// What the audit log has of the time since a state.
#[derive(Debug, Default)]
pub struct LaterActs {
    /// The texts of the removals that were repeated.
    pub withdrawals: Vec<String>,
    /// The additions of radio keys, which the state has lost.
    pub added_keys: Vec<Message>,
}

/// Repeats the removals of users, rights, tokens, keys and suspended links in the audit log since `state`.
pub async fn repeat_withdrawals(state: &mut State, session: &mut Session) -> Result<LaterActs, DatabaseError> {
    let mut later = LaterActs::default();
    let mut after = state.record.next;
    while let acts @ [.., (last, _)] = recovery::acts_after(session, after).await?.as_slice() {
        after = *last;
        for (_, text) in acts {
            let act = Message::recovered(text.clone(), &[act::ALL]);
            if act.code == act::KeysAdded::CODE {
                later.added_keys.push(act);
            } else if repeat(state, text) {
                later.withdrawals.push(text.clone());
            }
        }
    }
    Ok(later)
}

/// Marks the scopes that `added_keys` name as lost, unless they have an older key or are marked already.
pub fn lose_added_keys(state: &mut State, added_keys: &[Message]) {
    let texts = added_keys.iter().filter_map(|act| act.parameter("scopes")).flat_map(|scopes| scopes.split(", "));
    for text in texts {
        let Some(scope) = named_scope(state, text.trim_end_matches(" ..")) else { continue };
        let is_same_meter = |lost: &KeyScope| match (*lost, scope) {
            (KeyScope::Meter { id, .. }, KeyScope::Meter { id: added, .. }) => id == added,
            _ => false,
        };
        if !state.radio.keys.contains_key(&scope) && !state.radio.lost_keys.iter().any(is_same_meter) {
            state.radio.lose_keys(scope);
        }
    }
}

/// Reads what [`KeyScope::text`] writes.
fn named_scope(state: &State, text: &str) -> Option<KeyScope> {
    let code = |letters: &str| letters.as_bytes().try_into().ok().map(manufacturer);
    match text.split_once(' ')? {
        ("line", name) => state.registry.line_named(name).map(|line| KeyScope::Source(line.id)),
        ("manufacturer", letters) => code(letters).map(KeyScope::Manufacturer),
        ("meter", meter) => {
            let id = u32::from_str_radix(meter.get(..8)?, 16).ok()?;
            let manufacturer = meter.split_once(" of ").map_or(Some(ANY_MANUFACTURER), |(_, letters)| code(letters))?;
            Some(KeyScope::Meter { id, manufacturer })
        }
        _ => None,
    }
}

/// A meter whose last stored telegram is encrypted had a key, whether or not `state` knows of it.
pub async fn find_lost_keys(state: &mut State, session: &mut Session) -> Result<(), DatabaseError> {
    let formats = Formats::new();
    let without_keys = Access { keys: &[], formats: &formats, trusts_receiver: true };
    let mut after = 0;
    while let telegrams @ [.., last] = recovery::last_telegrams_after(session, after).await?.as_slice() {
        after = last.meter;
        for telegram in telegrams {
            let Some(content) = pushed::content(Dialect::Mbus, &telegram.raw) else { continue };
            let needs_key = pushed::open(&content, &without_keys).is_err_and(|it| it.reason == Some(MissReason::NoKey));
            let owners = pushed::key_owners(&content);
            let is_protected = owners.iter().any(|it| state.radio.protects(telegram.line, it.id, it.manufacturer));
            if let Some(meter) = owners.first().filter(|_| needs_key && !is_protected) {
                state.radio.lose_keys(KeyScope::Meter { id: meter.id, manufacturer: meter.manufacturer });
            }
        }
    }
    Ok(())
}

/// Returns whether the act with this text has taken something from `state`.
fn repeat(state: &mut State, text: &str) -> bool {
    let act = Message::recovered(text.to_owned(), &[act::ALL]);
    let parameter = |name: &str| act.parameter(name).unwrap_or_default();
    let user = parameter("user");
    let token = parameter("token").get(..16).and_then(|digits| u64::from_str_radix(digits, 16).ok());
    let before = state.clone();
    match act.code.as_str() {
        // The provider's users are added again at their next login, with the rights that they have then.
        act::UserRemoved::CODE | act::UserSetByProvider::CODE => remove_user(state, user),
        act::UserSet::CODE => narrow_rights(state, user, parameter("after")),
        act::UserSetWithPassword::CODE => {
            narrow_rights(state, user, parameter("after"));
            remove_password(state, user);
        }
        act::PasswordSet::CODE => remove_password(state, user),
        act::TokenRemoved::CODE => token.into_iter().for_each(|id| drop(state.access.tokens.remove(&id))),
        act::DeliveryTokenRevoked::CODE => token.into_iter().for_each(|id| drop(state.radio.tokens.remove(&id))),
        act::KeysRemoved::CODE => {
            let scope =
                state.radio.keys.keys().find(|scope| scope.text(&state.registry) == parameter("scope")).copied();
            scope.into_iter().for_each(|scope| state.radio.lose_keys(scope));
        }
        act::SuspendedLinksRevoked::CODE => {
            let change = InventoryChange::DecideLinks { keeps: false };
            apply(state, LogPosition::default(), &Entry::ChangeInventory { term: None, change });
        }
        _ => return false,
    }
    state.access != before.access || state.radio != before.radio || state.restores != before.restores
}

fn change_access(state: &mut State, change: AccessChange) -> Reply {
    apply(state, LogPosition::default(), &Entry::ChangeAccess { at: UnixMillis(0), change })
}

fn remove_user(state: &mut State, name: &str) {
    if matches!(change_access(state, AccessChange::RemoveUser(name.to_owned())), Reply::Refused(_)) {
        lock_out(state, name);
    }
}

/// For the last administrator, who cannot be removed or demoted. The node's certificate still gives access.
fn lock_out(state: &mut State, name: &str) {
    remove_password(state, name);
    state.access.tokens = state.access.tokens.clone().into_iter().filter(|(_, token)| token.user != name).collect();
}

/// The new password is unknown, and the old one may be in the wrong hands.
fn remove_password(state: &mut State, name: &str) {
    change_access(state, AccessChange::SetPassword { name: name.to_owned(), password: Secret::default() });
}

/// The user keeps what both the state and `rights` allow, such as `clerk for community=Elm`.
fn narrow_rights(state: &mut State, name: &str, rights: &str) {
    let Some(user) = state.access.users.get(name) else { return };
    let (role, area) = rights.split_once(" for ").unwrap_or_default();
    let role = match (user.role, Role::ALL.into_iter().find(|known| known.name() == role)) {
        (Role::Clerk, Some(Role::Operator)) | (Role::Operator, Some(Role::Clerk)) => Role::Viewer,
        (earlier, later) => earlier.min(later.unwrap_or(Role::Viewer)),
    };
    let later_area: Option<Selector> = area.parse().ok();
    let mut terms: Vec<(String, String)> = Vec::new();
    for (label, value) in user.area.iter().chain(&later_area).flat_map(Selector::terms) {
        let term = (label.to_owned(), value.to_owned());
        terms.extend((!terms.contains(&term)).then_some(term));
    }
    let joined: Option<Selector> = (!terms.is_empty()).then(|| terms.into_iter().collect());
    // An area is stored as text, and a state with too many terms in one could not be read again.
    let is_too_long = joined.as_ref().is_some_and(|area| area.to_string().parse::<Selector>().is_err());
    let area = if is_too_long { user.area.clone() } else { joined };
    let change = AccessChange::SetUser { name: name.to_owned(), role, area, password: None };
    let is_refused = matches!(change_access(state, change), Reply::Refused(_));
    if is_refused || is_too_long {
        lock_out(state, name);
    }
}

#[cfg(test)]
mod tests {
    use plant_state::access::{Token, User};
    use plant_state::level::FeatureLevel;

    use super::*;

    fn state_with(users: &[(&str, Role)]) -> State {
        let mut state = State { level: FeatureLevel::V7, ..State::default() };
        let created_at = UnixMillis(1);
        for (id, (name, role)) in (1..).zip(users) {
            let user = (*name).to_owned();
            let password = Secret("hash".to_owned());
            state.access.users.insert(user.clone(), User { role: *role, area: None, password, created_at });
            let token =
                Token { hash: [0; 32], user, name: String::new(), is_login: false, created_at, expires_at: None };
            state.access.tokens.insert(id, token);
        }
        state
    }

    #[test]
    fn the_scope_of_a_key_is_read_back_from_the_audit_log() {
        let state = State::default();
        let maker = manufacturer(*b"KAM");
        let meter = |manufacturer| KeyScope::Meter { id: 0x0012_3456, manufacturer };
        for scope in [KeyScope::Manufacturer(maker), meter(maker), meter(ANY_MANUFACTURER)] {
            assert_eq!(named_scope(&state, &scope.text(&state.registry)), Some(scope));
        }
    }

    #[test]
    fn rights_only_ever_shrink() {
        for (role, after, left, area) in [
            (Role::Engineer, "clerk for community=Elm", Role::Clerk, Some("community=Elm")),
            (Role::Viewer, "admin for everything", Role::Viewer, None),
            (Role::Clerk, "operator for everything", Role::Viewer, None),
        ] {
            let mut state = state_with(&[("root", Role::Admin), ("li", role)]);
            assert_eq!(repeat(&mut state, &format!("set user li: new -> {after}")), role != left);
            let user = state.access.users.get("li").expect("a user");
            assert_eq!(user.role, left);
            assert_eq!(user.area.as_ref().map(ToString::to_string).as_deref(), area);
        }
    }

    #[test]
    fn a_user_whose_areas_do_not_fit_into_one_selector_is_locked_out_and_the_area_stays_readable() {
        let mut state = state_with(&[("root", Role::Admin), ("li", Role::Clerk)]);
        for station in 1..=20 {
            repeat(&mut state, &format!("set user li: new -> clerk for station=S{station}"));
            let user = state.access.users.get("li").expect("a user");
            let area = user.area.as_ref().expect("an area");
            assert_eq!(area.to_string().parse::<Selector>().ok().as_ref(), Some(area));
            assert_eq!(user.password.0.is_empty(), station > 16, "after {station} areas");
        }
        assert!(state.access.tokens.values().all(|token| token.user != "li"));
    }

    #[test]
    fn removed_users_tokens_and_passwords_stay_removed_and_the_last_administrator_is_locked_out() {
        let mut state = state_with(&[("root", Role::Admin), ("li", Role::Clerk), ("wu", Role::Clerk)]);
        for act in
            ["remove user li", "remove token 0000000000000003 of wu", "set the password of wu", "remove user root"]
        {
            assert!(repeat(&mut state, act), "{act}");
        }
        assert!(!repeat(&mut state, "remove user li") && !repeat(&mut state, "remove meter m1"));
        assert_eq!(Vec::from_iter(state.access.users.keys()), ["root", "wu"]);
        assert!(state.access.tokens.is_empty() && state.access.users.values().all(|user| user.password.0.is_empty()));
    }
}
