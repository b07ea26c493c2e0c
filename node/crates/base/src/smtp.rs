//! One connection to a mail server (RFC 5321). A recipient who is refused does not stop the mail to the others.

use std::time::Duration;

use lettre::Address;
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, CertificateStore, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt, Rset};
use lettre::transport::smtp::extension::{ClientId, Extension, MailBodyParameter, MailParameter};

use crate::config::{MailEncryption, MailServer};

const CONNECT_LIMIT: Duration = Duration::from_secs(10);

pub struct Session {
    connection: AsyncSmtpConnection,
    /// Of the settings.
    section: &'static str,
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

#[derive(Debug)]
pub struct Refusal {
    /// The server's words, after the recipient if they are about one.
    pub text: String,
    /// A code 4xx: the server may take it later.
    pub is_temporary: bool,
}

impl Session {
    /// Connects, encrypts and logs in.
    pub async fn open(settings: MailServer<'_>, from: &Address) -> Result<Self, String> {
        let (section, failed) = (settings.section, |error: Error| failed(settings.section, &error));
        let (host, port) = settings.host_and_port().ok_or_else(|| format!("{section}.server is not host:port"))?;
        let hello = ClientId::Domain(settings.hello_name.clone().unwrap_or_else(|| own_name(from.domain())));
        let tls = (settings.encryption == MailEncryption::Tls).then(|| encryption(settings, host)).transpose()?;
        let connection =
            AsyncSmtpConnection::connect_tokio1((host, port), Some(CONNECT_LIMIT), &hello, tls, None).await;
        let mut connection = connection.map_err(failed)?;
        if settings.encryption == MailEncryption::Starttls {
            connection.starttls(encryption(settings, host)?, &hello).await.map_err(failed)?;
        }
        if let (Some(user), Some(password)) = (settings.user, settings.password.get()) {
            connection
                .auth(DEFAULT_MECHANISMS, &Credentials::new(user.clone(), password.to_owned()))
                .await
                .map_err(failed)?;
        }
        Ok(Self { connection, section })
    }

    pub async fn send(&mut self, from: &Address, to: &[Address], message: &[u8]) -> Result<Delivery, String> {
        let section = self.section;
        let failed = |error: Error| failed(section, &error);
        let offers = |extension| self.connection.server_info().supports_feature(extension);
        let is_ascii = to.iter().chain([from]).all(|address| address.to_string().is_ascii());
        let parameters = [
            (!is_ascii && offers(Extension::SmtpUtfEight)).then_some(MailParameter::SmtpUtfEight),
            (!message.is_ascii() && offers(Extension::EightBitMime))
                .then_some(MailParameter::Body(MailBodyParameter::EightBitMime)),
        ];
        self.connection
            .command(Mail::new(Some(from.clone()), parameters.into_iter().flatten().collect()))
            .await
            .map_err(failed)?;
        let mut delivery = Delivery::default();
        for address in to {
            match self.connection.command(Rcpt::new(address.clone(), Vec::new())).await {
                Ok(_) => delivery.accepted.push(address.clone()),
                Err(error) if is_of_session(&error) => return Err(failed(error)),
                Err(error) => {
                    let text = format!("{address} ({})", words(&error));
                    delivery.refused.push(Refusal { text, is_temporary: error.is_transient() });
                }
            }
        }
        if delivery.accepted.is_empty() {
            // A server that has hung up has said all that matters.
            let _ = self.connection.command(Rset).await;
            return Ok(delivery);
        }
        self.connection.command(Data).await.map_err(failed)?;
        match self.connection.message(message).await {
            Ok(answer) => {
                delivery.answer =
                    format!("{} {}", answer.code(), answer.first_line().unwrap_or_default().escape_debug());
            }
            Err(error) if is_of_session(&error) => return Err(failed(error)),
            Err(error) => {
                delivery.accepted.clear();
                delivery.rejected = Some(Refusal { is_temporary: error.is_transient(), text: words(&error) });
            }
        }
        Ok(delivery)
    }

    /// What was accepted stays so, whatever happens now.
    pub async fn close(mut self) {
        self.connection.abort().await;
    }
}

/// Whether it would be the same for any recipient and message.
fn is_of_session(error: &Error) -> bool {
    matches!(error.status().map(u16::from), None | Some(421 | 530))
}

fn failed(section: &str, error: &Error) -> String {
    let text = words(error);
    let settings = match error.status().map(u16::from) {
        Some(530 | 534 | 535 | 538) => "user and password_file",
        Some(550..=553) => "from, or hello_name",
        _ if error.is_tls() || text.contains("certificate") => "encryption, or authority_file",
        _ => return text,
    };
    format!("{text}: correct {section}.{settings}")
}

/// Each error of the library has the text of its cause in its own.
fn words(error: &Error) -> String {
    let causes = std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source());
    let cause = causes.last().map(ToString::to_string).unwrap_or_default().replace(char::is_control, " ");
    error.status().map_or_else(|| cause.clone(), |code| format!("{code} {cause}"))
}

fn encryption(settings: MailServer<'_>, host: &str) -> Result<TlsParameters, String> {
    let mut parameters = TlsParameters::builder(host.to_owned());
    if let Some(path) = settings.authority_file {
        let wrong = |error: &dyn std::fmt::Display| {
            format!("{}: {error}: correct {}.authority_file", path.display(), settings.section)
        };
        let text = std::fs::read(path).map_err(|error| wrong(&error))?;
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
    fn a_node_greets_with_a_name_that_has_a_domain() {
        let hosts = "127.0.0.1 localhost\n127.0.1.1 n1.plant.example n1 # n2.old.example\n";
        let name = |host| full_name(host, hosts, "mail.example");
        assert_eq!(name("n1"), "n1.plant.example");
        assert_eq!(name("n1.north.example"), "n1.north.example");
        assert_eq!([name("n2"), name("n2.localdomain")], ["n2.mail.example"; 2]);
        assert_eq!([name("my_pc"), name("")], ["my-pc.mail.example", "hearth.mail.example"]);
    }
}
