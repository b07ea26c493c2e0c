//! A company account belongs to one person at the OpenID provider.

use plant_state::access::{AccessChange, Authority, Role, Secret, Token};
use plant_state::identity::Identity;
use proptest::prelude::*;
use raft_store::codec::{decode_state, encode_state};

use super::*;
use crate::common;

const fn change(change: AccessChange) -> Entry {
    Entry::ChangeAccess { at: AT, change }
}

fn token(user: &str) -> Token {
    Token {
        hash: [0; 32],
        user: user.to_owned(),
        name: String::new(),
        is_login: false,
        created_at: AT,
        expires_at: None,
    }
}

fn person(issuer: &str, subject: &str) -> Identity {
    Identity { issuer: issuer.to_owned(), subject: subject.to_owned() }
}

fn set(name: &str, identity: &Identity, role: Role) -> Entry {
    change(AccessChange::SetOpenIdUser { name: name.to_owned(), identity: identity.clone(), role, area: None })
}

fn set_by_name(name: &str, role: Role) -> Entry {
    change(AccessChange::SetUser { name: name.to_owned(), role, area: None, password: None })
}

fn cluster(level: FeatureLevel) -> State {
    let mut state = small_cluster();
    let authority = Authority { certificate: "first".to_owned(), key: Secret::default() };
    all(&mut state, [raise_to(level), change(AccessChange::Create { authority, id: 0, token: token("admin") })]);
    state
}

#[test]
fn a_user_from_before_identities_goes_to_the_next_login_without_its_tokens() {
    let (mut state, li) = (cluster(FeatureLevel::V3), person("a", "1"));
    let add_token = |id| change(AccessChange::AddToken { id, token: token("openid:li") });
    all(&mut state, [set_by_name("openid:li", Role::Viewer), add_token(1)]);
    assert!(is_refused(&run(&mut state, &set("openid:li", &li, Role::Admin))), "below level 4");
    all(&mut state, [raise_to(FeatureLevel::V4), set("openid:li", &li, Role::Admin), add_token(2)]);
    all(&mut state, [set("openid:li", &li, Role::Viewer)]);
    assert_eq!(state.access.tokens.keys().collect::<Vec<_>>(), [&0, &2]);
}

#[test]
fn a_user_is_changed_only_by_its_own_identity_until_it_is_removed() {
    let (mut state, li) = (cluster(FeatureLevel::V4), person("a", "1"));
    all(&mut state, [set("openid:li", &li, Role::Viewer)]);
    for other in [person("a", "2"), person("b", "1")] {
        refused(
            &mut state,
            &set("openid:li", &other, Role::Admin),
            "what the login knows of user openid:li is out of date",
        );
        assert_eq!(state.access.identities.user_for(&other, "openid:li"), "openid:li~2");
    }
    refused(
        &mut state,
        &set_by_name("openid:li", Role::Admin),
        "only a login at the OpenID provider changes user openid:li",
    );
    assert_eq!(state.access.identities.user_for(&li, "openid:renamed"), "openid:li");
    all(
        &mut state,
        [change(AccessChange::RemoveUser("openid:li".to_owned())), set("openid:li", &person("a", "2"), Role::Admin)],
    );
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..common::cases(128) })]

    #[test]
    fn a_token_always_has_the_role_of_the_last_login_of_its_own_person(
        steps in proptest::collection::vec((0..4_u8, prop::sample::select(vec!["li", "li~2", "wu"]), 0..=Role::ALL.len()), 0..30)
    ) {
        let mut state = cluster(FeatureLevel::NEWEST);
        let (mut holders, mut roles) = (std::collections::BTreeMap::new(), std::collections::BTreeMap::new());
        for (id, (subject, wanted, role)) in (1..).zip(steps) {
            let identity = person("a", &subject.to_string());
            let name = state.access.identities.user_for(&identity, wanted);
            match Role::ALL.get(role) {
                Some(role) => {
                    all(&mut state, [set(&name, &identity, *role), change(AccessChange::AddToken { id, token: token(&name) })]);
                    holders.insert(id, subject);
                    roles.insert(subject, *role);
                }
                None => drop(run(&mut state, &change(AccessChange::RemoveUser(name)))),
            }
            for (id, subject) in &holders {
                prop_assert!(state.access.valid_token(*id, AT).is_none_or(|(_, user)| user.role == roles[subject]));
            }
        }
        prop_assert_eq!(state.check(), Ok(()));
        prop_assert_eq!(decode_state(&encode_state(&state).unwrap()).unwrap(), state);
    }
}
