//! One connection to a mail server (RFC 5321). A recipient who is refused does not stop the mail to the others.

use std::time::Duration;

use base::config::{MailEncryption, MailServer};
use lettre::Address;
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, CertificateStore, TlsParameters};
use lettre::transport::smtp::commands::{Auth, Data, Mail, Rcpt, Rset};
use lettre::transport::smtp::extension::{ClientId, Extension, MailBodyParameter, MailParameter};

use crate::concern::{Cause, Concern, Step, concern};
use crate::oauth::TokenCache;
use crate::refusal::Refusal;
use crate::shown;

const CONNECT_LIMIT: Duration = Duration::from_secs(10);
/// The server ends the connection.
const CLOSING: u16 = 421;
const CHALLENGE: u16 = 334;
const MAILBOX_NAME_NOT_ALLOWED: u16 = 553;
const NO_SMTPUTF8: &str = "the mail server takes only ASCII before the @, since it lacks SMTPUTF8";

/// An error of its methods would be the same for any other mail, and ends it. The text has the advice.
pub struct Session<'a> {
    connection: AsyncSmtpConnection,
    settings: MailServer<'a>,
}

/// What became of one mail.
#[derive(Debug, Default)]
pub struct Delivery {
    pub accepted: Vec<Address>,
    pub refused: Vec<Refusal>,
    /// The server has refused the message itself.
    pub rejected: Option<Refusal>,
    /// The server's answer to the message.
    pub answer: String,
}

impl<'a> Session<'a> {
    /// Connects, encrypts and logs in.
    pub async fn open(settings: MailServer<'a>, from: &Address, tokens: &mut TokenCache) -> Result<Self, String> {
        let Some(url) = settings.token_url else {
            let mut session = Self::connect(settings, from).await?;
            session.log_in_with_password().await?;
            return Ok(session);
        };
        let token = tokens.take(settings, url).await?;
        let mut session = Self::connect(settings, from).await?;
        session.log_in_with_token(&token.secret).await?;
        tokens.keep(token);
        Ok(session)
    }

    async fn connect(settings: MailServer<'a>, from: &Address) -> Result<Self, String> {
        let section = settings.section;
        let (host, port) = settings.host_and_port().ok_or_else(|| format!("{section}.server is not host:port"))?;
        let hello = ClientId::Domain(settings.hello_name.clone().unwrap_or_else(|| own_name(from.domain())));
        let tls = (settings.encryption == MailEncryption::Tls).then(|| encryption(settings, host)).transpose()?;
        let connection =
            AsyncSmtpConnection::connect_tokio1((host, port), Some(CONNECT_LIMIT), &hello, tls, None).await;
        let mut connection = connection.map_err(|error| failure(settings, Step::Greeting, &error))?;
        if settings.encryption == MailEncryption::Starttls {
            let encrypted = connection.starttls(encryption(settings, host)?, &hello).await;
            encrypted.map_err(|error| failure(settings, Step::StartTls, &error))?;
        }
        Ok(Self { connection, settings })
    }

    async fn log_in_with_password(&mut self) -> Result<(), String> {
        let Some((user, password)) = self.settings.user.as_ref().zip(self.settings.password.get()) else {
            return Ok(());
        };
        if self.connection.server_info().get_auth_mechanism(DEFAULT_MECHANISMS).is_none() {
            return Err(self.login_not_offered("a password"));
        }
        let answer =
            self.connection.auth(DEFAULT_MECHANISMS, &Credentials::new(user.clone(), password.to_owned())).await;
        answer.map(drop).map_err(|error| failure(self.settings, Step::Login, &error))
    }

    async fn log_in_with_token(&mut self, token: &str) -> Result<(), String> {
        if !self.offers(Extension::Authentication(Mechanism::Xoauth2)) {
            return Err(self.login_not_offered("XOAUTH2"));
        }
        let credentials = Credentials::new(self.settings.user.clone().unwrap_or_default(), token.to_owned());
        let command = Auth::new(Mechanism::Xoauth2, credentials, None).map_err(|error| words(&error))?;
        let mut answer = self.connection.command(command).await;
        // Gmail and Dovecot refuse with a challenge, and give their answer after an empty line.
        if answer.as_ref().is_ok_and(|answer| answer.has_code(CHALLENGE)) {
            answer = self.connection.command("\r\n").await;
        }
        answer.map(drop).map_err(|error| failure(self.settings, Step::Login, &error))
    }

    fn login_not_offered(&self, way: &str) -> String {
        let section = self.settings.section;
        let advice = if self.offers(Extension::StartTls) && !self.connection.is_encrypted() {
            Cause::Encryption.advice(self.settings)
        } else if self.offers(Extension::Authentication(Mechanism::Xoauth2)) {
            Cause::PasswordsOff.advice(self.settings)
        } else {
            format!("correct {section}.server and its port, or the settings of the login")
        };
        format!("it offers no login with {way}: {advice}")
    }

    fn offers(&self, extension: Extension) -> bool {
        self.connection.server_info().supports_feature(extension)
    }

    /// Whether the address may stand in the envelope or in a header (RFC 6531, 3.2).
    pub fn takes(&self, address: &Address) -> bool {
        address.user().is_ascii() || self.offers(Extension::SmtpUtfEight)
    }

    pub async fn send(&mut self, from: &Address, to: &[Address], message: &[u8]) -> Result<Delivery, String> {
        self.begin(from, to, message).await?;
        let mut delivery = Delivery::default();
        for address in to {
            match self.add_recipient(address).await? {
                None => delivery.accepted.push(address.clone()),
                Some(refusal) => delivery.refused.push(Refusal { recipient: Some(address.clone()), ..refusal }),
            }
        }
        if !delivery.accepted.is_empty() {
            match self.transfer(message).await {
                Ok(answer) => return Ok(Delivery { answer, ..delivery }),
                Err(error) => delivery.rejected = Some(self.refusal(Step::Message, &error)?),
            }
            delivery.accepted.clear();
        }
        // A server that has hung up has said all that matters.
        let _ = self.connection.command(Rset).await;
        Ok(delivery)
    }

    async fn begin(&mut self, from: &Address, to: &[Address], message: &[u8]) -> Result<(), String> {
        if !self.takes(from) {
            return Err(format!("{NO_SMTPUTF8}: correct {}.from", self.settings.section));
        }
        let is_ascii = message.is_ascii() && to.iter().chain([from]).all(|address| address.user().is_ascii());
        let parameters = [
            (!is_ascii && self.offers(Extension::SmtpUtfEight)).then_some(MailParameter::SmtpUtfEight),
            (!message.is_ascii() && self.offers(Extension::EightBitMime))
                .then_some(MailParameter::Body(MailBodyParameter::EightBitMime)),
        ];
        let command = Mail::new(Some(from.clone()), parameters.into_iter().flatten().collect());
        let answer = self.connection.command(command).await;
        answer.map(drop).map_err(|error| failure(self.settings, Step::Mail, &error))
    }

    async fn add_recipient(&mut self, address: &Address) -> Result<Option<Refusal>, String> {
        if !self.takes(address) {
            let answer = format!("{NO_SMTPUTF8}: give another address");
            let code = MAILBOX_NAME_NOT_ALLOWED;
            return Ok(Some(Refusal { recipient: None, code, answer, concern: Concern::Recipient }));
        }
        let answer = self.connection.command(Rcpt::new(address.clone(), Vec::new())).await;
        answer.err().map(|error| self.refusal(Step::Recipient, &error)).transpose()
    }

    async fn transfer(&mut self, message: &[u8]) -> Result<String, Error> {
        self.connection.command(Data).await?;
        let answer = self.connection.message(message).await?;
        Ok(format!("{} {}", answer.code(), answer.first_line().unwrap_or_default().escape_debug()))
    }

    /// An error if the connection is lost.
    fn refusal(&self, step: Step, error: &Error) -> Result<Refusal, String> {
        let answer = failure(self.settings, step, error);
        let Some(code) = error.status().map(u16::from).filter(|code| *code != CLOSING) else { return Err(answer) };
        Ok(Refusal { recipient: None, code, answer, concern: concern(step, code, &words(error)) })
    }

    /// What was accepted stays so, whatever happens now.
    pub async fn close(mut self) {
        self.connection.abort().await;
    }
}

/// What has happened, and the advice if there is one.
fn failure(settings: MailServer<'_>, step: Step, error: &Error) -> String {
    let words = words(error);
    let code = error.status().map(u16::from);
    let is_of_encryption = error.is_tls() || words.contains("certificate") || words.contains("STARTTLS");
    let concern = match code {
        Some(code) => concern(step, code, &words),
        None if is_of_encryption => Concern::Sender(Cause::Encryption),
        // Chinese servers refuse a login in GBK, which the library cannot read.
        None if step == Step::Login && words.contains("UTF-8") => Concern::Sender(Cause::Login),
        None => Concern::Unclear,
    };
    let words = shown(if step == Step::Login { before_echo(&words) } else { &words });
    let text = code.map_or_else(|| words.clone(), |code| format!("{code} {words}"));
    if let Concern::Sender(cause) = concern { format!("{text}: {}", cause.advice(settings)) } else { text }
}

/// A server may repeat a command that it does not understand, and that of the login has the secret.
fn before_echo(words: &str) -> &str {
    ["AUTH PLAIN ", "AUTH XOAUTH2 "].into_iter().fold(words, |words, echo| words.split(echo).next().unwrap_or_default())
}

/// Each error of the library has the text of its cause in its own.
fn words(error: &Error) -> String {
    let causes = std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source());
    causes.last().map(ToString::to_string).unwrap_or_default()
}

fn encryption(settings: MailServer<'_>, host: &str) -> Result<TlsParameters, String> {
    let mut parameters = TlsParameters::builder(host.to_owned());
    if let Some(path) = settings.authority_file {
        let wrong = |error: &dyn std::fmt::Display| {
            format!("{}: {error}: correct {}.authority_file", path.display(), settings.section)
        };
        let text = base::bounded::read_file(path, base::bounded::TEXT_BYTES_MAX).map_err(|error| wrong(&error))?;
        parameters = parameters.certificate_store(CertificateStore::None);
        parameters = parameters.add_root_certificate(Certificate::from_pem(&text).map_err(|error| wrong(&error))?);
    }
    parameters.build_rustls().map_err(|error| error.to_string())
}

fn own_name(domain: &str) -> String {
    let read = |path| std::fs::read_to_string(path).unwrap_or_default();
    full_name(read("/proc/sys/kernel/hostname").trim(), &read("/etc/hosts"), domain)
}

/// Strict servers refuse a name without a domain. It is that which `hosts` gives the host, or else `domain`.
fn full_name(host: &str, hosts: &str, domain: &str) -> String {
    let names = hosts.lines().flat_map(|line| line.split('#').next().unwrap_or_default().split_whitespace().skip(1));
    let is_full = |name: &&str| name.contains('.') && !name.ends_with(".localdomain");
    let short = host.split('.').next().filter(|short| !short.is_empty()).unwrap_or("hearth");
    let full = [host].into_iter().chain(names).filter(is_full).find(|name| name.split('.').next() == Some(short));
    let name = full.map_or_else(|| format!("{short}.{domain}"), str::to_owned);
    name.replace(|letter: char| !letter.is_ascii_alphanumeric() && letter != '.', "-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_login_that_the_server_repeats_is_not_shown() {
        assert_eq!(before_echo("5.5.1 unknown: AUTH XOAUTH2 dXNlcj1h"), "5.5.1 unknown: ");
    }

    #[test]
    fn a_node_greets_with_a_name_that_has_a_domain() {
        let hosts = "127.0.0.1 localhost\n127.0.1.1 n1.plant.example n1 # n2.old.example\n";
        let name = |host| full_name(host, hosts, "mail.example");
        assert_eq!(name("n1"), "n1.plant.example");
        assert_eq!(name("n1.north.example"), "n1.north.example");
        assert_eq!([name("n2"), name("n2.localdomain")], ["n2.mail.example"; 2]);
        assert_eq!([name("my_pc"), name("")], ["my-pc.mail.example", "hearth.mail.example"]);
    }
}
