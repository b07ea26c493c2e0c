//! The login request for the options of a cloud, as keystoneauth makes it.

use base::config::CloudOptions;
use serde_json::{Value, json};

const PASSWORD_TYPES: [&str; 2] = ["password", "v3password"];
const CREDENTIAL_TYPE: &str = "v3applicationcredential";

/// How to log in to one cloud.
pub(super) struct Credentials {
    /// The address of its identity service, which ends in `/v3`.
    pub(super) identity: String,
    /// What is sent there.
    pub(super) login: Value,
}

impl Credentials {
    /// The error follows the name of the file.
    pub(super) fn of(options: &CloudOptions) -> Result<Self, String> {
        let url = options.get("auth_url").ok_or_else(|| match options.get("profile") {
            Some(profile) => format!(
                "has no auth_url, and no clouds-public.yaml beside it has one for the profile {profile}: add it"
            ),
            None => missing("auth_url"),
        })?;
        let root = url.trim_end_matches('/').trim_end_matches("/v3").trim_end_matches("/v2.0");
        let is_credential =
            ["application_credential_secret", "application_credential_id", "application_credential_name"]
                .map(|option| options.get(option).is_some());
        let auth = match options.get("auth_type") {
            Some(CREDENTIAL_TYPE) => application_credential(options)?,
            Some(kind) if PASSWORD_TYPES.contains(&kind) && options.get("password").is_some() => password(options)?,
            _ if is_credential.contains(&true) => application_credential(options)?,
            Some(kind) if !PASSWORD_TYPES.contains(&kind) && kind != "v2password" => {
                return Err(format!("auth_type {kind} is not supported: use an application credential or a password"));
            }
            _ => password(options)?,
        };
        Ok(Self { identity: format!("{root}/v3"), login: json!({ "auth": auth }) })
    }
}

fn application_credential(options: &CloudOptions) -> Result<Value, String> {
    let secret = required(options, "application_credential_secret")?;
    let credential = match (options.get("application_credential_id"), options.get("application_credential_name")) {
        (Some(id), _) => json!({ "id": id, "secret": secret }),
        (None, Some(name)) => {
            json!({ "name": name, "secret": secret, "user": reference(options, "user", "username")? })
        }
        (None, None) => return Err(missing("application_credential_id")),
    };
    Ok(json!({ "identity": { "methods": ["application_credential"], "application_credential": credential } }))
}

fn password(options: &CloudOptions) -> Result<Value, String> {
    let mut user = reference(options, "user", "username")?;
    user.insert("password".to_owned(), required(options, "password")?.into());
    let identity = json!({ "methods": ["password"], "password": { "user": user } });
    Ok(json!({ "identity": identity, "scope": { "project": reference(options, "project", "project_name")? } }))
}

/// The `user` or the `project`: by its id, or else by its name and domain.
fn reference(options: &CloudOptions, kind: &str, name: &str) -> Result<serde_json::Map<String, Value>, String> {
    let fields = match options.get(&format!("{kind}_id")) {
        Some(id) => vec![("id", id.into())],
        None => vec![("name", required(options, name)?.into()), ("domain", domain(options, kind))],
    };
    Ok(fields.into_iter().map(|(field, value)| (field.to_owned(), value)).collect())
}

fn domain(options: &CloudOptions, kind: &str) -> Value {
    let with_prefix = |prefix: &str| match options.get(&format!("{prefix}domain_id")) {
        Some(id) => Some(json!({ "id": id })),
        // The default domain is called `Default`, and people write its id in place of that.
        None => options
            .get(&format!("{prefix}domain_name"))
            .map(|name| if name == "default" { json!({ "id": name }) } else { json!({ "name": name }) }),
    };
    let found = [&format!("{kind}_"), "", "default_"].into_iter().find_map(with_prefix);
    found.unwrap_or_else(|| json!({ "id": options.get("default_domain").unwrap_or("default") }))
}

fn required<'o>(options: &'o CloudOptions, option: &str) -> Result<&'o str, String> {
    options.get(option).ok_or_else(|| missing(option))
}

fn missing(option: &str) -> String {
    format!("has no {option}: add it under auth, there or in a secure.yaml beside it")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn credentials(cloud: &str) -> Result<Credentials, String> {
        let dir = tempfile::tempdir().expect("a folder");
        let file = dir.path().join("clouds.yaml");
        std::fs::write(&file, format!("clouds: {{a: {{{cloud}}}}}")).expect("written");
        Credentials::of(&CloudOptions::read(&file, "")?)
    }

    fn login(auth: &str) -> Value {
        credentials(&format!("auth: {{auth_url: 'https://a', {auth}}}")).expect(auth).login
    }

    #[test]
    fn a_domain_is_sent_as_the_id_or_the_name_that_it_is() {
        let [id, name] = ["id", "name"].map(|field| move |value: &str| json!({ field: value }));
        for (domains, user, project) in [
            ("user_domain_id: 7f, project_domain_id: 8e", id("7f"), id("8e")),
            ("user_domain_name: heat, project_domain_id: 8e, project_domain_name: x", name("heat"), id("8e")),
            ("domain_name: heat", name("heat"), name("heat")),
            ("domain_id: 7f, project_domain_name: heat", id("7f"), name("heat")),
            ("default_domain_name: heat", name("heat"), name("heat")),
            ("user_domain_name: default", id("default"), id("default")),
        ] {
            let identity = json!({ "methods": ["password"], "password": { "user": { "name": "u", "password": "p", "domain": user } } });
            let expected =
                json!({ "auth": { "identity": identity, "scope": { "project": { "name": "n", "domain": project } } } });
            assert_eq!(login(&format!("username: u, password: p, project_name: n, {domains}")), expected);
        }
    }

    #[test]
    fn users_projects_and_application_credentials_are_named_by_id_or_by_name() {
        let by_id = login("user_id: 1, username: u, password: p, project_id: 2, project_name: n");
        assert_eq!(by_id.pointer("/auth/identity/password/user"), Some(&json!({ "id": "1", "password": "p" })));
        assert_eq!(by_id.pointer("/auth/scope"), Some(&json!({ "project": { "id": "2" } })));
        for (auth, credential) in [
            ("application_credential_id: i, project_id: 2", json!({ "id": "i", "secret": "s" })),
            (
                "application_credential_name: n, user_id: 1",
                json!({ "name": "n", "secret": "s", "user": { "id": "1" } }),
            ),
        ] {
            let identity = json!({ "methods": ["application_credential"], "application_credential": credential });
            assert_eq!(
                login(&format!("{auth}, application_credential_secret: s")),
                json!({ "auth": { "identity": identity } })
            );
        }
    }

    #[test]
    fn the_identity_service_is_asked_in_version_3_and_what_is_missing_is_named() {
        for url in ["https://a/id", "https://a/id/v3/", "https://a/id/v2.0"] {
            let found = credentials(&format!("auth: {{auth_url: '{url}', user_id: u, password: p, project_id: n}}"));
            assert_eq!(found.map(|found| found.identity).as_deref(), Ok("https://a/id/v3"));
        }
        for (cloud, words) in [
            ("auth: {auth_url: a, username: u, project_id: n}", "has no password: add it"),
            ("auth: {auth_url: a, username: u, password: p}", "has no project_name"),
            ("auth: {auth_url: a, application_credential_id: i}", "has no application_credential_secret"),
            (
                "auth_type: v3oidcpassword, auth: {auth_url: a, password: p}",
                "auth_type v3oidcpassword is not supported",
            ),
            ("profile: ovh, auth: {username: u}", "for the profile ovh"),
        ] {
            let error = credentials(cloud).err().expect(cloud);
            assert!(error.contains(words), "{error}");
        }
    }
}
