//! Who somebody is in hearth, from what the provider says about him.

use base::config;
use plant_state::access::Role;
use plant_state::identity::Identity;
use plant_state::plant::Selector;
use serde_json::Value;

use super::OpenIdError;
use super::id_token::Claims;

/// The names of users from the provider begin with it, and those of no others: nobody from there can become a user of hearth's own.
const PREFIX: &str = "openid:";
/// The longest name.
const NAME_MAX: usize = 90;
/// The longest `sub`, bytes (OpenID Connect Core 1.0, 2).
const SUBJECT_MAX: usize = 255;
/// So many values of a claim are named in a refusal, and so many characters of each.
const VALUES_SHOWN: usize = 20;
const VALUE_CHARS: usize = 60;
/// Counts where the claim with the name is missing.
const EMAIL: &str = "email";

/// A user as the provider describes him at this login.
#[derive(Debug, PartialEq, Eq)]
pub struct Person {
    pub identity: Identity,
    /// What the provider calls him now, with the prefix. His user may have another name.
    pub name: String,
    pub role: Role,
    /// Only these lines and meters; none: all.
    pub area: Option<Selector>,
}

/// Whether the user called `name` logs in with an account of the company.
pub fn is_from_provider(name: &str) -> bool {
    name.starts_with(PREFIX)
}

/// Whether nothing is missing that the settings name.
pub(super) fn has_all_claims(claims: &Claims, settings: &config::OpenId) -> bool {
    let needed = [Some(&settings.name_claim), Some(&settings.roles_claim), settings.area_claim.as_ref()];
    needed.into_iter().flatten().all(|name| claim(claims, name).is_some())
}

/// A name with dots that is no claim itself leads into objects: Keycloak has roles in `realm_access.roles`.
fn claim<'a>(claims: &'a Claims, name: &str) -> Option<&'a Value> {
    claims.get(name).or_else(|| {
        let (outer, inner) = name.split_once('.')?;
        claim(claims.get(outer)?.as_object()?, inner)
    })
}

pub(super) fn from_claims(claims: &Claims, settings: &config::OpenId) -> Result<Person, OpenIdError> {
    let name = name(claims, settings)?;
    let role = role(claims, settings, &name)?;
    // An admin can change every area, also his own.
    let area = if role == Role::Admin { None } else { area(claims, settings, &name)? };
    let subject =
        claims.get("sub").and_then(Value::as_str).filter(|subject| (1..=SUBJECT_MAX).contains(&subject.len()));
    let subject = subject.ok_or_else(|| {
        OpenIdError::Refused(format!(
            "the OpenID provider does not say who you are: the claim sub is no text of 1 to {SUBJECT_MAX} bytes"
        ))
    })?;
    let identity = Identity { issuer: settings.issuer.clone(), subject: subject.to_owned() };
    Ok(Person { identity, name: format!("{PREFIX}{name}"), role, area })
}

fn name(claims: &Claims, settings: &config::OpenId) -> Result<String, OpenIdError> {
    let text = |name: &str| claim(claims, name).and_then(Value::as_str).filter(|text| !text.is_empty());
    let wanted = &settings.name_claim;
    // Where the provider has not checked the address, somebody may have written that of another.
    let is_checked = claims.get("email_verified").is_none_or(|checked| *checked == Value::Bool(true));
    let is_sure = |claim: &str| claim != EMAIL || is_checked;
    let found = [wanted.as_str(), EMAIL].into_iter().filter(|claim| is_sure(claim)).find_map(text);
    let found = found.ok_or_else(|| {
        OpenIdError::Refused(format!("the OpenID provider does not say who you are: the claim {wanted} is missing"))
    })?;
    let is_name = found.len() <= NAME_MAX && !found.chars().any(|letter| letter.is_control() || letter.is_whitespace());
    is_name.then(|| found.to_owned()).ok_or_else(|| {
        let shown = shown(found);
        OpenIdError::Refused(format!(
            "the claim {wanted} is {shown:?}: a name has at most {NAME_MAX} bytes and no spaces; an administrator can \
             choose another claim with access.openid.name_claim"
        ))
    })
}

fn role(claims: &Claims, settings: &config::OpenId, name: &str) -> Result<Role, OpenIdError> {
    let (found, claim) = (claim(claims, &settings.roles_claim), &settings.roles_claim);
    let values: Vec<&str> = match found {
        Some(Value::String(value)) => vec![value],
        Some(Value::Array(values)) => values.iter().filter_map(Value::as_str).collect(),
        _ => Vec::new(),
    };
    let is_left_out = claims.get("_claim_names").is_some_and(|names| names.get(claim).is_some())
        || claim == "groups" && claims.contains_key("hasgroups");
    if values.is_empty() && is_left_out {
        return Err(OpenIdError::Refused(format!(
            "{name} has no role in hearth: the provider leaves out the claim {claim} because it has too many values; an administrator \
             can use app roles instead, or send only the groups that are assigned to hearth"
        )));
    }
    let role_of = |value: &&str| {
        // Keycloak writes a group as its path.
        let role = settings.roles.get(*value).or_else(|| settings.roles.get(value.strip_prefix('/')?))?;
        Role::ALL.into_iter().find(|known| known.name() == role)
    };
    values.iter().filter_map(role_of).max().ok_or_else(|| {
        let mut seen = values.iter().take(VALUES_SHOWN).map(|value| shown(value)).collect::<Vec<_>>().join(", ");
        if values.len() > VALUES_SHOWN {
            seen += " ..";
        }
        let seen = if seen.is_empty() { "has no value".to_owned() } else { format!("is {seen}") };
        OpenIdError::Refused(format!(
            "{name} has no role in hearth: the claim {claim} {seen}, and access.openid.roles gives no role for that"
        ))
    })
}

/// Without an area a user sees everything: a claim that is missing must not have this effect.
fn area(claims: &Claims, settings: &config::OpenId, name: &str) -> Result<Option<Selector>, OpenIdError> {
    let Some(claim) = &settings.area_claim else { return Ok(None) };
    let text = self::claim(claims, claim).and_then(Value::as_str).unwrap_or_default();
    text.parse().map(Some).map_err(|_| {
        let shown = shown(text);
        OpenIdError::Refused(format!(
            "{name} has no area in hearth: the claim {claim} is {shown:?}, and has to be a selector such as station=S1, or name=* \
             for everything"
        ))
    })
}

fn shown(text: &str) -> String {
    text.chars().filter(|letter| !letter.is_control()).take(VALUE_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn settings() -> config::OpenId {
        let roles = [("heating", "operator"), ("staff", "viewer"), ("heating-admins", "admin")];
        let roles = roles.map(|(value, role)| (value.to_owned(), role.to_owned())).into();
        config::OpenId { roles, ..config::OpenId::default() }
    }

    fn person(claims: &Value, settings: &config::OpenId) -> Result<Person, String> {
        let mut claims = claims.as_object().expect("claims").clone();
        claims.entry("sub").or_insert(json!("7"));
        from_claims(&claims, settings).map_err(|error| error.to_string())
    }

    #[test]
    fn a_person_is_known_by_issuer_and_subject() {
        let settings = config::OpenId { issuer: "https://login.example".to_owned(), ..settings() };
        let identity = |sub: Value| {
            person(&json!({ "sub": sub, "preferred_username": "li", "groups": "staff" }), &settings)
                .map(|person| person.identity)
        };
        assert_eq!(identity(json!("A1")), Ok(Identity { issuer: settings.issuer.clone(), subject: "A1".to_owned() }));
        for wrong in [json!(""), json!(7), json!("x".repeat(256))] {
            assert!(identity(wrong).expect_err("nobody").contains("the claim sub"));
        }
    }

    #[test]
    fn keycloaks_group_paths_and_realm_roles_give_roles() {
        let role =
            |group: &str| person(&json!({ "email": "a@b", "groups": [group] }), &settings()).map(|person| person.role);
        assert_eq!(role("/heating"), Ok(Role::Operator));
        assert!(role("/guests/heating-admins").is_err(), "a subgroup is not the group of its name");
        let settings = config::OpenId { roles_claim: "realm_access.roles".to_owned(), ..settings() };
        let claims = json!({ "email": "a@b", "realm_access": { "roles": ["offline_access", "staff"] } });
        assert_eq!(person(&claims, &settings).map(|person| person.role), Ok(Role::Viewer));
    }

    #[test]
    fn groups_that_entra_id_leaves_out_are_named_with_the_remedy() {
        for claims in [
            json!({ "email": "a@b", "_claim_names": { "groups": "src1" } }),
            json!({ "email": "a@b", "hasgroups": true }),
        ] {
            let text = person(&claims, &settings()).expect_err("no role");
            assert!(text.contains("too many values") && text.contains("app roles"), "{text}");
        }
    }

    #[test]
    fn the_highest_role_that_a_value_gives_counts() {
        let role = |groups: Value| {
            person(&json!({ "preferred_username": "li", "groups": groups }), &settings()).map(|person| person.role)
        };
        assert_eq!(role(json!(["staff", "heating", "golf"])), Ok(Role::Operator));
        assert_eq!(role(json!("staff")), Ok(Role::Viewer));
        assert_eq!(role(json!(["heating-admins", "staff"])), Ok(Role::Admin));
    }

    #[test]
    fn who_has_no_role_is_told_the_claim_and_what_was_in_it() {
        let refused = |claims: Value| person(&claims, &settings()).expect_err("no role");
        let text = refused(json!({ "preferred_username": "li", "groups": ["golf", "chess", 7] }));
        assert!(text.contains("the claim groups is golf, chess,"), "{text}");
        for none in [json!({ "preferred_username": "li" }), json!({ "preferred_username": "li", "groups": {} })] {
            assert!(refused(none).contains("the claim groups has no value"));
        }
    }

    #[test]
    fn the_name_comes_from_its_claim_or_else_from_an_address_that_was_checked() {
        let name = |mut claims: Value| {
            claims.as_object_mut().expect("claims").insert("groups".to_owned(), json!("staff"));
            person(&claims, &settings()).map(|person| person.name)
        };
        assert_eq!(name(json!({ "preferred_username": "li", "email": "a@b" })), Ok("openid:li".to_owned()));
        assert_eq!(name(json!({ "email": "a@b" })), Ok("openid:a@b".to_owned()));
        assert!(name(json!({ "email": "a@b", "email_verified": false })).is_err());
        for wrong in ["", "li wang", "li\n", &"x".repeat(NAME_MAX + 1)] {
            assert!(name(json!({ "preferred_username": wrong })).is_err(), "{wrong:?}");
        }
    }

    #[test]
    fn a_missing_area_does_not_open_the_whole_plant() {
        let settings = config::OpenId { area_claim: Some("area".to_owned()), ..settings() };
        let area = |groups: &str, area: Value| {
            let claims = json!({ "preferred_username": "li", "groups": groups, "area": area });
            person(&claims, &settings).map(|person| person.area.map(|area| area.to_string()))
        };
        assert_eq!(area("staff", json!("station=S1")), Ok(Some("station=S1".to_owned())));
        assert_eq!(area("heating-admins", json!("station=S1")), Ok(None));
        for wrong in [Value::Null, json!(""), json!("S1"), json!(["station=S1"])] {
            assert!(area("staff", wrong).expect_err("no area").contains("the claim area"));
        }
    }
}
