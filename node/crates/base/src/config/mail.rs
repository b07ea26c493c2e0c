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
        /// The sender address. Replies and bounces go there.
        from: String = String::new(),
        /// The name by which a node greets the server (EHLO); absent: the full name of its host.
        hello_name: Option<String> = None,
        /// A PEM file with the certificate authorities that may have signed the server's certificate; absent: the public ones.
        authority_file: Option<PathBuf> = None,
        /// The address at which residents reach a node, or the proxy before it. Without one, messages have no link.
        page_url: Option<String> = None,
        /// How long a link to the resident's page is valid.
        link_life: Duration as "humantime_serde" = days(90),
        /// How long after the end of a month its information is sent, so that late readings are in it.
        information_delay: Duration as "humantime_serde" = days(2),
    }
    unlisted {
        /// After the mail server has failed.
        retry_pause: Duration as "humantime_serde" = Duration::from_secs(30),
    }
    fixed {
        /// From `password_file`.
        password: Password = Password::default(),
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
    pub from: &'a str,
    pub hello_name: &'a Option<String>,
    pub authority_file: &'a Option<PathBuf>,
    /// Those of `server`, `from`, `hello_name`, `user` and `password_file`.
    pub(super) keys: [&'static str; 5],
}

macro_rules! mail_server {
    ($settings:ty, $section:literal) => {
        impl $settings {
            pub fn mail_server(&self) -> MailServer<'_> {
                let Self {
                    server, encryption, user, password_file, password, from, hello_name, authority_file, ..
                } = self;
                let keys = [
                    concat!($section, ".server"),
                    concat!($section, ".from"),
                    concat!($section, ".hello_name"),
                    concat!($section, ".user"),
                    concat!($section, ".password_file"),
                ];
                let (section, encryption) = ($section, *encryption);
                MailServer {
                    section,
                    server,
                    encryption,
                    user,
                    password_file,
                    password,
                    from,
                    hello_name,
                    authority_file,
                    keys,
                }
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
    Some((name.trim().trim_matches('"'), address.parse().ok()?))
}

impl<'a> MailServer<'a> {
    pub fn host_and_port(self) -> Option<(&'a str, u16)> {
        let (host, port) = self.server.as_ref()?.rsplit_once(':')?;
        (!host.is_empty()).then_some((host.trim_matches(['[', ']']), port.parse().ok()?))
    }

    pub(super) fn check(self) -> Result<(), WrongSetting> {
        let (Some(given), [server, from, hello_name, user, password_file]) = (self.server, self.keys) else {
            return Ok(());
        };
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
        if self.user.is_some() != self.password_file.is_some() {
            let name = self.user.as_deref().unwrap_or("nobody");
            return Err(WrongSetting::new(user, name, format!("and {password_file} need one another")));
        }
        let is_here = ["localhost", "127.0.0.1", "::1"].contains(&host);
        if self.user.is_some() && self.encryption == MailEncryption::None && !is_here {
            let remedy = format!("let {}.encryption be \"starttls\" or \"tls\"", self.section);
            return Err(unprotected(password_file, self.password_file, &remedy));
        }
        Ok(())
    }
}

impl Mail {
    pub(super) fn read_password(&mut self) -> Result<(), WrongSetting> {
        if let Some(path) = &self.password_file {
            self.password = Password::read("mail.password_file", path)?;
        }
        Ok(())
    }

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
