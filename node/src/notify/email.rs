//! Notices by e-mail: several go as one message.

use std::time::Duration;

use lettre::address::Envelope;
use lettre::transport::smtp::authentication::Credentials;
use lettre::transport::smtp::client::{Certificate, CertificateStore, Tls, TlsParameters};
use lettre::{AsyncSmtpTransport, AsyncTransport as _, Tokio1Executor};
use mail_builder::MessageBuilder;
use mail_builder::headers::address::Address;

use super::{Notice, text};
use crate::config::{Email, MailEncryption, name_and_address};

/// For one step of the dialogue with the server.
const STEP_LIMIT: Duration = Duration::from_secs(10);

pub(super) async fn send(settings: &Email, notices: &[Notice]) -> Result<(), String> {
    let Some((envelope, message)) = message(settings, notices)? else { return Ok(()) };
    let sent = transport(settings)?.send_raw(&envelope, &message).await;
    sent.map(|_| ()).map_err(|error| {
        let text = last_cause(&error);
        let remedy = match error.status().map(u16::from) {
            Some(530 | 534 | 535 | 538) => ": correct alarms.email.user and password_file",
            Some(550..=553) => ": correct alarms.email.from and to",
            _ if error.is_tls() || text.contains("certificate") => {
                ": correct alarms.email.encryption, or authority_file"
            }
            _ => "",
        };
        format!("{text}{remedy}")
    })
}

/// Each error of the library has the text of its cause in its own.
fn last_cause(error: &dyn std::error::Error) -> String {
    error.source().map_or_else(|| error.to_string(), last_cause)
}

/// `None`: there is nothing to tell. The same notices give a message with the same id.
fn message(settings: &Email, notices: &[Notice]) -> Result<Option<(Envelope, Vec<u8>)>, String> {
    let (Some(first), Some(last)) = (notices.first(), notices.last()) else { return Ok(None) };
    let subject = match notices.len() {
        1 => format!("[{}] {}", first.cluster_name, text::title(first)),
        count => format!("[{}] {count} messages, the first: {}", first.cluster_name, text::title(first)),
    };
    let body = notices.iter().map(text::body).collect::<Vec<_>>().join("\n\n") + "\n";
    let address = |text| name_and_address(text).ok_or_else(|| format!("{text} is no address"));
    let shown = |(name, address): &(&str, lettre::Address)| {
        Address::new_address(Some((*name).to_owned()).filter(|name| !name.is_empty()), address.to_string())
    };
    let from = address(&settings.from)?;
    let to = settings.to.iter().map(|to| address(to)).collect::<Result<Vec<_>, _>>()?;
    let message = MessageBuilder::new()
        .from(shown(&from))
        .to(Address::new_list(to.iter().map(shown).collect()))
        .subject(subject)
        .message_id(format!("{}-{}@hearth", first.id(), last.number))
        .text_body(body)
        .write_to_vec();
    let wrong = |error: &dyn std::fmt::Display| format!("the message cannot be written: {error}");
    let receivers = to.into_iter().map(|(_, address)| address).collect();
    let envelope = Envelope::new(Some(from.1), receivers).map_err(|error| wrong(&error))?;
    Ok(Some((envelope, message.map_err(|error| wrong(&error))?)))
}

fn transport(settings: &Email) -> Result<AsyncSmtpTransport<Tokio1Executor>, String> {
    let (host, port) = settings.host_and_port().ok_or("alarms.email.server is not host:port")?;
    let tls = match settings.encryption {
        MailEncryption::None => Tls::None,
        MailEncryption::Starttls => Tls::Required(encryption(settings, host)?),
        MailEncryption::Tls => Tls::Wrapper(encryption(settings, host)?),
    };
    let mut transport =
        AsyncSmtpTransport::<Tokio1Executor>::builder_dangerous(host).port(port).tls(tls).timeout(Some(STEP_LIMIT));
    if let (Some(user), Some(password)) = (&settings.user, settings.password.get()) {
        transport = transport.credentials(Credentials::new(user.clone(), password.to_owned()));
    }
    Ok(transport.build())
}

fn encryption(settings: &Email, host: &str) -> Result<TlsParameters, String> {
    let mut parameters = TlsParameters::builder(host.to_owned());
    if let Some(path) = &settings.authority_file {
        let wrong =
            |error: &dyn std::fmt::Display| format!("{}: {error}: correct alarms.email.authority_file", path.display());
        let text = std::fs::read(path).map_err(|error| wrong(&error))?;
        parameters = parameters.certificate_store(CertificateStore::None);
        parameters = parameters.add_root_certificate(Certificate::from_pem(&text).map_err(|error| wrong(&error))?);
    }
    parameters.build_rustls().map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use raft_store::state::alarms::EventKind;

    use super::*;
    use crate::notify::testing::notice;

    fn text(notices: &[Notice]) -> String {
        let settings = Email {
            from: "hearth@example.com".to_owned(),
            to: vec!["Duty <duty@example.com>".to_owned(), "boss@example.com".to_owned()],
            ..Email::default()
        };
        let (_, message) = message(&settings, notices).expect("it can be written").expect("something to tell");
        String::from_utf8(message).expect("text")
    }

    #[test]
    fn several_alarms_go_as_one_mail_whose_id_stays_when_it_is_sent_again() {
        let notices = [notice(5, EventKind::Opened), notice(6, EventKind::Acknowledged)];
        let mail = text(&notices);
        assert!(mail.contains("Message-ID: <c0ffee-5-6@hearth>"), "{mail}");
        // As RFC 2047 encodes it.
        assert!(mail.contains("[north]_2_messages,_the_first:") && mail.contains("duty@example.com"), "{mail}");
        assert!(mail.contains("critical: 20 meters") && mail.contains("acknowledged: 20 meters"), "{mail}");
    }
}
