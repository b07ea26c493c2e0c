//! Settings of mail to residents, and what they have in common with those of alarms by e-mail.

use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::endpoints::{http_address, unprotected};
use super::storage::Password;
use super::{WrongSetting, days, is_protected};

/// How a mail server is spoken to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MailEncryption {
    /// From the first byte on; mostly port 465.
    Tls,
    /// After a first greeting; mostly port 587.
    Starttls,
    None,
}

settings! {
    /// Statements and monthly information by e-mail, and the resident's page (docs/guide/delivery.md). Nothing is sent before
    /// `hearth mail on`.
    pub struct Mail {
        /// The mail server, `host:port`.
        server: Option<String> = None,
        /// `starttls` (mostly port 587), `tls` (mostly port 465), or `none`.
        encryption: MailEncryption = MailEncryption::Starttls,
        /// The user that logs in to the server; absent: it wants no login.
        user: Option<String> = None,
        /// A file with the user's password.
        password_file: Option<PathBuf> = None,
        /// The token endpoint, for a login by OAuth (XOAUTH2 with client credentials) in place of a password.
        token_url: Option<String> = None,
        /// The identifier of the application that asks for the token.
        client_id: Option<String> = None,
        /// A file with the secret of that application.
        client_secret_file: Option<PathBuf> = None,
        /// The scope of the token; absent: that of Microsoft 365, `https://outlook.office365.com/.default`.
        scope: Option<String> = None,
        /// The sender address. Replies and bounces go there.
        from: String = String::new(),
        /// The name by which a node greets the server (EHLO); absent: the full name of its host.
        hello_name: Option<String> = None,
        /// A PEM file with the certificate authorities that may have signed the certificates of the server and the token endpoint; absent: the public ones.
        authority_file: Option<PathBuf> = None,
        /// The most messages that the server is given in any minute. Microsoft 365 takes 30.
        messages_per_minute: usize = 30,
        /// The address at which residents reach a node, or the proxy before it. Without one, messages have no link.
        page_url: Option<String> = None,
        /// How long a link to the resident's page is valid.
        link_life: Duration as "crate::durations" = days(90),
        /// How long after the end of a month its information is sent, so that late readings are in it.
        information_delay: Duration as "crate::durations" = days(2),
    }
    unlisted {
        /// After the mail server has failed.
        retry_pause: Duration as "crate::durations" = Duration::from_secs(30),
    }
    fixed {
        /// From `password_file`.
        password: Password = Password::default(),
        /// From `client_secret_file`.
        client_secret: Password = Password::default(),
    }
}

/// How a mail server is reached, from either section.
#[derive(Debug, Clone, Copy)]
pub struct MailServer<'a> {
    pub section: &'static str,
    pub server: &'a Option<String>,
    pub encryption: MailEncryption,
    pub user: &'a Option<String>,
    pub password_file: &'a Option<PathBuf>,
    pub password: &'a Password,
    pub token_url: &'a Option<String>,
    pub client_id: &'a Option<String>,
    pub client_secret_file: &'a Option<PathBuf>,
    pub client_secret: &'a Password,
    pub scope: &'a Option<String>,
    pub from: &'a str,
    pub hello_name: &'a Option<String>,
    pub authority_file: &'a Option<PathBuf>,
    pub(super) keys: &'static Keys,
}

/// The full names of the settings that may be wrong.
#[derive(Debug)]
pub(super) struct Keys {
    pub(super) server: &'static str,
    pub(super) from: &'static str,
    pub(super) hello_name: &'static str,
    pub(super) user: &'static str,
    pub(super) password_file: &'static str,
    pub(super) token_url: &'static str,
    pub(super) client_secret_file: &'static str,
}

macro_rules! mail_server {
    ($settings:ty, $section:literal) => {
        impl $settings {
            pub fn mail_server(&self) -> MailServer<'_> {
                MailServer {
                    section: $section,
                    server: &self.server,
                    encryption: self.encryption,
                    user: &self.user,
                    password_file: &self.password_file,
                    password: &self.password,
                    token_url: &self.token_url,
                    client_id: &self.client_id,
                    client_secret_file: &self.client_secret_file,
                    client_secret: &self.client_secret,
                    scope: &self.scope,
                    from: &self.from,
                    hello_name: &self.hello_name,
                    authority_file: &self.authority_file,
                    keys: &Keys {
                        server: concat!($section, ".server"),
                        from: concat!($section, ".from"),
                        hello_name: concat!($section, ".hello_name"),
                        user: concat!($section, ".user"),
                        password_file: concat!($section, ".password_file"),
                        token_url: concat!($section, ".token_url"),
                        client_secret_file: concat!($section, ".client_secret_file"),
                    },
                }
            }

            pub(super) fn read_secrets(&mut self) -> Result<(), WrongSetting> {
                let keys = self.mail_server().keys;
                if let Some(path) = &self.password_file {
                    self.password = Password::read(keys.password_file, path)?;
                }
                if let Some(path) = &self.client_secret_file {
                    self.client_secret = Password::read(keys.client_secret_file, path)?;
                }
                Ok(())
            }
        }
    };
}
pub(super) use mail_server;

mail_server!(Mail, "mail");

pub(super) const ADDRESS_REMEDY: &str = "has to be an address such as hearth@example.com";

/// The name, which may be empty, and the address of `Duty <duty@example.com>`.
pub fn name_and_address(text: &str) -> Option<(&str, lettre::Address)> {
    let (name, address) = match text.trim().strip_suffix('>') {
        Some(text) => text.rsplit_once('<')?,
        None => ("", text.trim()),
    };
    Some((name.trim().trim_matches('"'), mail_address(address)?))
}

/// With its domain in ASCII (RFC 5890), which every mail server takes.
pub fn mail_address(text: &str) -> Option<lettre::Address> {
    let address: lettre::Address = text.parse().ok()?;
    if address.domain().is_ascii() {
        return Some(address);
    }
    lettre::Address::new(address.user(), url::Host::parse(address.domain()).ok()?.to_string()).ok()
}

impl<'a> MailServer<'a> {
    pub fn host_and_port(self) -> Option<(&'a str, u16)> {
        let (host, port) = self.server.as_ref()?.rsplit_once(':')?;
        (!host.is_empty()).then_some((host.trim_matches(['[', ']']), port.parse().ok()?))
    }

    pub(super) fn check(self) -> Result<(), WrongSetting> {
        let Some(given) = self.server else { return Ok(()) };
        let Keys { server, from, hello_name, .. } = *self.keys;
        let Some((host, _)) = self.host_and_port() else {
            return Err(WrongSetting::new(server, given, "has to be host:port, such as mail.example.com:587"));
        };
        if name_and_address(self.from).is_none() {
            return Err(WrongSetting::new(from, format!("\"{}\"", self.from), ADDRESS_REMEDY));
        }
        let is_name = |name: &String| {
            !name.is_empty() && name.bytes().all(|c| c.is_ascii_alphanumeric() || b".-[]:".contains(&c))
        };
        if let Some(name) = self.hello_name.as_ref().filter(|name| !is_name(name)) {
            let remedy = "has to be a host name such as hearth.example.com";
            return Err(WrongSetting::new(hello_name, format!("{name:?}"), remedy));
        }
        let (key, secret_file) = self.check_login()?;
        let is_here = ["localhost", "127.0.0.1", "::1"].contains(&host);
        if self.user.is_some() && self.encryption == MailEncryption::None && !is_here {
            let remedy = format!("let {}.encryption be \"starttls\" or \"tls\"", self.section);
            return Err(unprotected(key, secret_file, &remedy));
        }
        Ok(())
    }

    /// Returns the key and the value of the setting that has the secret.
    fn check_login(self) -> Result<(&'static str, &'a Option<PathBuf>), WrongSetting> {
        let Keys { user, password_file, token_url, client_secret_file, .. } = *self.keys;
        let Some(url) = self.token_url else {
            if self.client_id.is_some() || self.client_secret_file.is_some() || self.scope.is_some() {
                let remedy = "has to be set where client_id, client_secret_file or scope is";
                return Err(WrongSetting::new(token_url, "nothing", remedy));
            }
            if self.user.is_some() != self.password_file.is_some() {
                let name = self.user.as_deref().unwrap_or("nobody");
                return Err(WrongSetting::new(user, name, format!("and {password_file} need one another")));
            }
            return Ok((password_file, self.password_file));
        };
        if self.user.is_none() || self.client_id.is_none() || self.client_secret_file.is_none() {
            let remedy = "needs client_id, client_secret_file, and the mailbox as user";
            return Err(WrongSetting::new(token_url, url, remedy));
        }
        if self.password_file.is_some() {
            return Err(WrongSetting::new(token_url, url, format!("takes the place of {password_file}: remove one")));
        }
        if !is_protected(&http_address(token_url, url)?) {
            let remedy = format!("let {token_url} begin with https://");
            return Err(unprotected(client_secret_file, self.client_secret_file, &remedy));
        }
        Ok((client_secret_file, self.client_secret_file))
    }
}

impl Mail {
    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        if let Some(given) = &self.page_url {
            let url = http_address("mail.page_url", given)?;
            if !is_protected(&url) || url.query().or(url.fragment()).is_some() {
                let remedy = "has to begin with https://, and to have no ? and no #: a link is a secret";
                return Err(WrongSetting::new("mail.page_url", given, remedy));
            }
        }
        if self.link_life.is_zero() || self.link_life > days(3_650) {
            return Err(WrongSetting::span(
                "mail.link_life",
                self.link_life,
                "has to be above 0, and at most 10 years",
            ));
        }
        if self.information_delay > days(27) {
            let delay = self.information_delay;
            return Err(WrongSetting::span("mail.information_delay", delay, "has to be at most 27 days"));
        }
        self.mail_server().check()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_international_domain_becomes_ascii_and_the_rest_stays() {
        let ascii = |text| name_and_address(text).map(|(_, address)| address.to_string());
        assert_eq!(ascii("Wärme <Post@Müller.example>").as_deref(), Some("Post@xn--mller-kva.example"));
        assert_eq!(ascii("jörg@straße.example").as_deref(), Some("jörg@xn--strae-oqa.example"));
        assert_eq!(ascii("Ada@Home.example").as_deref(), Some("Ada@Home.example"));
    }

    #[test]
    fn a_login_by_oauth_is_whole_and_encrypted() {
        let wrong = |change: fn(&mut Mail)| {
            let mut mail = Mail {
                server: Some("mail.example:587".to_owned()),
                from: "heat@elm.example".to_owned(),
                user: Some("heat@elm.example".to_owned()),
                token_url: Some("https://login.example/token".to_owned()),
                client_id: Some("hearth".to_owned()),
                client_secret_file: Some("/secret".into()),
                ..Mail::default()
            };
            change(&mut mail);
            mail.check().err().map(|wrong| wrong.key)
        };
        assert_eq!(wrong(|_| {}), None);
        assert_eq!(wrong(|mail| mail.token_url = None), Some("mail.token_url".to_owned()));
        assert_eq!(wrong(|mail| mail.user = None), Some("mail.token_url".to_owned()));
        assert_eq!(wrong(|mail| mail.password_file = Some("/password".into())), Some("mail.token_url".to_owned()));
        assert_eq!(
            wrong(|mail| mail.token_url = Some("http://login.example".to_owned())),
            Some("mail.client_secret_file".to_owned())
        );
        assert_eq!(wrong(|mail| mail.encryption = MailEncryption::None), Some("mail.client_secret_file".to_owned()));
    }
}
