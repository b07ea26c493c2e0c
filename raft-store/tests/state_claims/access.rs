//! Who may use the cluster: users, tokens, authorities, new nodes.

use plant_state::access::{AccessChange, Authority, JoinToken, Role, Secret, Token};
use plant_state::{Entry, Reply, State, UnixMillis};

use crate::common::{is_refused, newcomer, run, small_cluster};

const AT: UnixMillis = UnixMillis(1_000_000);

fn token(user: &str, is_login: bool) -> Token {
    let (hash, name) = ([1; 32], String::new());
    Token { hash, user: user.to_owned(), name, is_login, created_at: AT, expires_at: Some(AT.plus(1_000)) }
}

fn authority(name: &str) -> Authority {
    Authority { certificate: name.to_owned(), key: Secret("key".to_owned()) }
}

fn user(name: &str, role: Role) -> AccessChange {
    AccessChange::SetUser { name: name.to_owned(), role, area: None, password: Some(Secret("hash".to_owned())) }
}

fn change(state: &mut State, change: AccessChange) -> Reply {
    run(state, &Entry::ChangeAccess { at: AT, change })
}

/// A cluster whose only user is the admin `root`, with token 1.
fn cluster() -> State {
    let mut state = small_cluster();
    let create = AccessChange::Create { authority: authority("a"), id: 1, token: token("root", false) };
    assert_eq!(change(&mut state, create.clone()), Reply::Done);
    assert!(is_refused(&change(&mut state, create)), "a second first administrator");
    state
}

#[test]
fn the_only_admin_can_neither_be_removed_nor_lose_the_role() {
    let mut state = cluster();
    assert!(is_refused(&change(&mut state, AccessChange::RemoveUser("root".to_owned()))));
    assert!(is_refused(&change(&mut state, user("root", Role::Engineer))));
    change(&mut state, user("li", Role::Admin));
    assert_eq!(change(&mut state, AccessChange::RemoveUser("root".to_owned())), Reply::Done);
    assert!(state.access.valid_token(1, AT).is_none(), "a token outlived its user");
    assert_eq!(state.check(), Ok(()));
}

#[test]
fn a_token_is_valid_until_it_expires_or_is_removed() {
    let mut state = cluster();
    assert!(state.access.valid_token(1, AT.plus(999)).is_some());
    assert!(state.access.valid_token(1, AT.plus(1_000)).is_none());
    change(&mut state, AccessChange::RemoveToken(1));
    assert!(state.access.valid_token(1, AT).is_none());
    assert!(is_refused(&change(&mut state, AccessChange::RemoveToken(1))));
}

#[test]
fn a_new_password_ends_the_logins_and_keeps_the_tokens_of_programs() {
    let mut state = cluster();
    change(&mut state, user("li", Role::Viewer));
    change(&mut state, AccessChange::AddToken { id: 2, token: token("li", true) });
    change(&mut state, AccessChange::AddToken { id: 3, token: token("li", false) });
    let password = Some(Secret("another".to_owned()));
    let name = "li".to_owned();
    change(&mut state, AccessChange::SetUser { name, role: Role::Viewer, area: None, password });
    assert!(state.access.valid_token(2, AT).is_none() && state.access.valid_token(3, AT).is_some());
}

#[test]
fn a_user_with_too_many_logins_loses_the_oldest_and_never_a_token_of_a_program() {
    let mut state = cluster();
    for id in 2..=250 {
        let token = Token { created_at: AT.plus(id), ..token("root", true) };
        assert_eq!(change(&mut state, AccessChange::AddToken { id, token }), Reply::Done);
    }
    assert_eq!(state.access.tokens.len(), 200);
    assert!(state.access.valid_token(1, AT).is_some() && state.access.valid_token(2, AT).is_none());
}

#[test]
fn an_admin_has_no_area() {
    let area = Some("station=S1".parse().unwrap());
    let restricted = AccessChange::SetUser { name: "li".to_owned(), role: Role::Admin, area, password: None };
    assert!(is_refused(&change(&mut cluster(), restricted)));
}

#[test]
fn the_authority_that_signs_cannot_be_removed_the_one_before_it_can() {
    let mut state = cluster();
    let remove = |name: &str| AccessChange::RemoveAuthorities(vec![name.to_owned()]);
    assert!(is_refused(&change(&mut state, remove("a"))));
    assert_eq!(change(&mut state, AccessChange::AddAuthority(authority("b"))), Reply::Done);
    assert!(is_refused(&change(&mut state, remove("b"))));
    assert_eq!(change(&mut state, remove("a")), Reply::Done);
    assert_eq!(state.access.authorities, [authority("b")]);
}

#[test]
fn a_new_password_brings_back_neither_a_removed_user_nor_an_old_role() {
    let mut state = cluster();
    let set = |role| AccessChange::SetUser { name: "li".to_owned(), role, area: None, password: None };
    let password = AccessChange::SetPassword { name: "li".to_owned(), password: Secret("new".to_owned()) };
    change(&mut state, set(Role::Admin));
    change(&mut state, set(Role::Viewer));
    assert_eq!(change(&mut state, password.clone()), Reply::Done);
    assert_eq!(state.access.users["li"].role, Role::Viewer);
    change(&mut state, AccessChange::RemoveUser("li".to_owned()));
    assert!(is_refused(&change(&mut state, password)));
}

fn join_token(made_by: &str) -> JoinToken {
    let made_by = made_by.to_owned();
    JoinToken { hash: [8; 32], made_by, uses_left: 1, created_at: AT, expires_at: AT.plus(1_000) }
}

#[test]
fn the_tokens_for_new_nodes_that_a_user_made_end_with_the_user() {
    let mut state = cluster();
    let boss = AccessChange::SetUser { name: "boss".to_owned(), role: Role::Admin, area: None, password: None };
    change(&mut state, boss);
    for (id, by) in [(4, "boss"), (5, "")] {
        change(&mut state, AccessChange::AddJoinToken { id, token: join_token(by) });
    }
    assert_eq!(change(&mut state, AccessChange::RemoveUser("boss".to_owned())), Reply::Done);
    assert_eq!(state.access.join_tokens.keys().copied().collect::<Vec<_>>(), [5]);
}

#[test]
fn a_token_lets_as_many_nodes_join_as_it_says_and_none_after_its_end() {
    let mut state = cluster();
    let join = join_token("");
    change(&mut state, AccessChange::AddJoinToken { id: 4, token: join.clone() });
    change(&mut state, AccessChange::AddJoinToken { id: 5, token: join });
    let admit = |name: &str, key: &str, token, at| Entry::AdmitNode {
        at,
        newcomer: newcomer(name),
        key: key.to_owned(),
        token,
    };
    assert!(is_refused(&run(&mut state, &admit("n2", "a", 4, AT))), "the name is taken");
    let joined = run(&mut state, &admit("n3", "b", 4, AT));
    assert!(matches!(joined, Reply::NodeAdded(_)), "a refused join used the token: {joined:?}");
    assert_eq!(run(&mut state, &admit("n3", "b", 4, AT)), joined, "the same join once more");
    assert!(is_refused(&run(&mut state, &admit("n4", "c", 4, AT))), "used up");
    assert!(is_refused(&run(&mut state, &admit("n4", "c", 5, AT.plus(1_000)))), "expired");
    assert!(is_refused(&run(&mut state, &admit("n4", "c", 6, AT))), "unknown");
}
