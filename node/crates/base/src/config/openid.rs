//! Settings of the login with accounts of the company.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use url::{Host, Url};

use super::check::WrongSetting;
use super::storage::Password;

/// What the values of `access.openid.roles` can be, from the least to the most.
const ROLES: [&str; 5] = ["viewer", "clerk", "operator", "engineer", "admin"];

settings! {
    /// Single sign-on by OpenID Connect (docs/operate/sso.md).
    pub struct OpenId {
        /// The identity provider's issuer URL, exactly as it publishes it. Without one, single sign-on is off.
        issuer: String = String::new(),
        /// The name under which hearth is registered at the provider.
        client_id: String = String::new(),
        /// A file with the secret that the provider gave to hearth; absent: it gave none.
        client_secret_file: Option<PathBuf> = None,
        /// What the provider is asked for. Some providers tell the groups only if `groups` is here, too.
        scopes: Vec<String> = ["openid", "profile", "email"].map(str::to_owned).to_vec(),
        /// The claim that names a user at the first login. Where it is missing, `email` counts.
        name_claim: String = "preferred_username".to_owned(),
        /// The claim whose values give the role. Dots lead into objects, as in `realm_access.roles`.
        roles_claim: String = "groups".to_owned(),
        /// Which value gives which role: viewer, clerk, operator, engineer or admin. Of several, the highest counts.
        roles: BTreeMap<String, String> = BTreeMap::new(),
        /// The claim with the user's area, a selector such as `station=S1`; absent: everybody may see everything.
        area_claim: Option<String> = None,
        /// A PEM file with the certificate authorities that may have signed the provider's certificate; absent: the public
        /// ones.
        authority_file: Option<PathBuf> = None,
    }
    fixed {
        /// From `client_secret_file`.
        client_secret: Password = Password::default(),
    }
}

impl OpenId {
    /// Whether people can log in with accounts of the company.
    pub fn is_on(&self) -> bool {
        !self.issuer.is_empty()
    }

    pub fn read_secret(&mut self) -> Result<(), WrongSetting> {
        if let Some(path) = &self.client_secret_file {
            self.client_secret = Password::read("access.openid.client_secret_file", path)?;
        }
        Ok(())
    }

    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        if !self.is_on() {
            return Ok(());
        }
        if !Url::parse(&self.issuer).is_ok_and(|issuer| is_protected(&issuer)) {
            let remedy = "has to be an address that begins with https://";
            return Err(WrongSetting::new("access.openid.issuer", &self.issuer, remedy));
        }
        if self.client_id.is_empty() {
            let remedy = "has to be the name under which hearth is registered at the provider";
            return Err(WrongSetting::new("access.openid.client_id", "\"\"", remedy));
        }
        if !self.scopes.iter().any(|scope| scope == "openid") {
            let remedy = "has to contain \"openid\"";
            return Err(WrongSetting::new("access.openid.scopes", format!("{:?}", self.scopes), remedy));
        }
        if self.roles.is_empty() {
            let remedy = "has to give a role to at least one value, such as { \"heating\" = \"operator\" }";
            return Err(WrongSetting::new("access.openid.roles", "{}", remedy));
        }
        match self.roles.iter().find(|(_, role)| !ROLES.contains(&role.as_str())) {
            Some((value, role)) => {
                let remedy = format!("has to give one of the roles {}", ROLES.join(", "));
                Err(WrongSetting::new("access.openid.roles", format!("{value:?} = {role:?}"), remedy))
            }
            None => Ok(()),
        }
    }
}

/// Whether nobody can read what is sent there: it is encrypted, or does not leave this machine.
pub fn is_protected(address: &Url) -> bool {
    let is_here = match address.host() {
        Some(Host::Domain(name)) => name == "localhost",
        Some(Host::Ipv4(ip)) => IpAddr::from(ip).is_loopback(),
        Some(Host::Ipv6(ip)) => IpAddr::from(ip).is_loopback(),
        None => false,
    };
    address.has_host() && (address.scheme() == "https" || address.scheme() == "http" && is_here)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sound() -> OpenId {
        OpenId {
            issuer: "https://login.example.com/heat".to_owned(),
            client_id: "hearth".to_owned(),
            roles: [("heating".to_owned(), "operator".to_owned())].into(),
            ..OpenId::default()
        }
    }

    fn wrong(change: impl FnOnce(&mut OpenId)) -> String {
        let mut settings = sound();
        change(&mut settings);
        settings.check().expect_err("a wrong setting").key
    }

    #[test]
    fn a_setting_that_cannot_be_used_is_named() {
        assert_eq!((sound().check(), OpenId::default().check()), (Ok(()), Ok(())));
        assert_eq!(wrong(|settings| settings.client_id.clear()), "access.openid.client_id");
        assert_eq!(wrong(|settings| settings.scopes = vec!["groups".to_owned()]), "access.openid.scopes");
        assert_eq!(wrong(|settings| settings.roles.clear()), "access.openid.roles");
        let boss = |settings: &mut OpenId| settings.roles = [("a".to_owned(), "boss".to_owned())].into();
        assert_eq!(wrong(boss), "access.openid.roles");
    }

    #[test]
    fn without_encryption_the_provider_has_to_be_on_this_machine() {
        let issuer = |address: &str| OpenId { issuer: address.to_owned(), ..sound() }.check();
        for sound in ["https://a.example", "http://localhost:1", "http://127.0.0.1:1/x", "http://[::1]:1"] {
            assert_eq!(issuer(sound), Ok(()));
        }
        for wrong in ["http://a.example", "http://localhost.a.example", "login.example.com", "ftp://localhost"] {
            assert_eq!(issuer(wrong).expect_err(wrong).key, "access.openid.issuer");
        }
    }
}
