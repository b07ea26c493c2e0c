//! Notices by e-mail: several go as one message.
//!
//! A recipient who is refused for good (5xx) is named, and the others get the mail. One who is deferred (4xx, or a quota) makes the sending fail,
//! so that it is repeated for a while: the others then get only what is new to them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use base::config::{Email, name_and_address};
use mail_builder::MessageBuilder;
use mail_builder::headers::address::Address;
use smtp::{Concern, Refusal, Session, TokenCache};
use tokio::time::Instant;

use super::{Notice, Receipt, text};

/// Notices in one mail.
pub(super) const AT_ONCE: usize = 50;
/// How long a deferred recipient is retried after others have got the mail. Greylisting ends sooner.
const DEFERRED_MAX: Duration = Duration::from_secs(15 * 60);

/// What the channel keeps from one attempt to the next.
#[derive(Debug, Default)]
pub(super) struct Mailer {
    progress: Progress,
    tokens: TokenCache,
}

/// Who has got which of the notices that are being sent.
#[derive(Debug, Default)]
struct Progress {
    delivered: BTreeSet<(lettre::Address, String)>,
    /// When the first of them got one.
    since: Option<Instant>,
}

pub(super) async fn send(settings: &Email, notices: &[Notice], mailer: &mut Mailer) -> Result<Receipt, String> {
    let Mailer { progress, tokens } = mailer;
    let (_, from) = address(&settings.from)?;
    // By the first notice that they lack.
    let mut groups: BTreeMap<usize, Vec<lettre::Address>> = BTreeMap::new();
    for to in &settings.to {
        let (_, to) = address(to)?;
        if let Some(first) = notices.iter().position(|notice| !progress.delivered.contains(&(to.clone(), notice.id())))
        {
            groups.entry(first).or_default().push(to);
        }
    }
    let mut session = Session::open(settings.mail_server(), &from, tokens).await?;
    let mut refused = Vec::new();
    let mut answer = String::new();
    for (first, to) in groups {
        let notices = notices.get(first..).unwrap_or_default();
        let message = message(settings, notices, |address| session.takes(address))?;
        let delivery = session.send(&from, &to, &message).await?;
        if let Some(refusal) = delivery.rejected {
            return Err(format!("the server refuses the message: {refusal}"));
        }
        for to in delivery.accepted {
            progress.delivered.extend(notices.iter().map(|notice| (to.clone(), notice.id())));
            progress.since.get_or_insert_with(Instant::now);
            answer.clone_from(&delivery.answer);
        }
        refused.extend(delivery.refused);
    }
    session.close().await;
    let refused = progress.settle(&refused, notices.len(), Instant::now())?;
    Ok(Receipt { answer, refused })
}

impl Progress {
    /// Whom the notices did not reach; an error if they have to be sent again.
    fn settle(&mut self, refused: &[Refusal], notices: usize, now: Instant) -> Result<String, String> {
        let names = refused.iter().map(Refusal::to_string).collect::<Vec<_>>().join(", ");
        let Some(since) = self.since else {
            return Err(match refused.iter().find(|refusal| matches!(refusal.concern, Concern::Sender(_))) {
                Some(refusal) => format!("the server refuses the sender: {}", refusal.answer),
                None => format!("the server refuses {names}: correct alarms.email.to, from or hello_name"),
            });
        };
        // With a full mail, later notices could not reach the others.
        if refused.iter().any(Refusal::is_temporary) && now < since + DEFERRED_MAX && notices < AT_ONCE {
            return Err(format!("the server refuses {names} for now; the others have got the mail"));
        }
        *self = Self::default();
        Ok(names)
    }
}

fn address(text: &str) -> Result<(&str, lettre::Address), String> {
    name_and_address(text).ok_or_else(|| format!("{text} is no address"))
}

/// The same notices give a message with the same id. Its header has those recipients that `is_named` allows.
fn message(
    settings: &Email,
    notices: &[Notice],
    is_named: impl Fn(&lettre::Address) -> bool,
) -> Result<Vec<u8>, String> {
    let (first, last) = notices.first().zip(notices.last()).ok_or("there is nothing to tell")?;
    let subject = match notices.len() {
        1 => format!("[{}] {}", first.cluster_name, text::title(first)),
        count => format!("[{}] {count} messages, the first: {}", first.cluster_name, text::title(first)),
    };
    let body = notices.iter().map(text::body).collect::<Vec<_>>().join("\n\n") + "\n";
    let shown = |text: &String| {
        let (name, address) = address(text)?;
        Ok(Address::new_address(Some(name.to_owned()).filter(|name| !name.is_empty()), address.to_string()))
    };
    let named = settings.to.iter().filter(|to| address(to).is_ok_and(|(_, address)| is_named(&address)));
    let message = MessageBuilder::new()
        .from(shown(&settings.from)?)
        .to(Address::new_list(named.map(shown).collect::<Result<_, String>>()?))
        .subject(subject.replace(char::is_control, " "))
        .message_id(format!("{}-{}@hearth", first.id(), last.number))
        .text_body(body)
        .write_to_vec();
    message.map_err(|error| format!("the message cannot be written: {error}"))
}

#[cfg(test)]
mod tests {
    use plant_state::alarms::EventKind;

    use super::*;
    use crate::notify::testing::notice;

    fn text(notices: &[Notice]) -> String {
        let settings = Email {
            from: "hearth@example.com".to_owned(),
            to: vec!["Duty <duty@example.com>".to_owned(), "boss@example.com".to_owned()],
            ..Email::default()
        };
        String::from_utf8(message(&settings, notices, |_| true).expect("it can be written")).expect("text")
    }

    #[test]
    fn a_deferred_recipient_is_retried_until_that_would_hold_up_the_others() {
        let now = Instant::now();
        let settle = |since, is_temporary, notices, now| {
            let code = if is_temporary { 450 } else { 550 };
            let refused = [Refusal { recipient: None, code, answer: "wu".to_owned(), concern: Concern::Recipient }];
            Progress { since, ..Progress::default() }.settle(&refused, notices, now).ok()
        };
        let given_up = Some("wu".to_owned());
        assert_eq!(settle(None, false, AT_ONCE, now), None, "nobody has got it");
        assert_eq!(settle(Some(now), true, 1, now), None);
        assert_eq!(settle(Some(now), false, 1, now), given_up);
        assert_eq!(settle(Some(now), true, AT_ONCE, now), given_up);
        assert_eq!(settle(Some(now), true, 1, now + DEFERRED_MAX), given_up);
    }

    #[test]
    fn several_alarms_go_as_one_mail_whose_id_stays_when_it_is_sent_again() {
        let notices = [notice(5, EventKind::Opened), notice(6, EventKind::Acknowledged)];
        let mail = text(&notices);
        assert!(mail.contains("Message-ID: <c0ffee-5-6@hearth>"), "{mail}");
        assert!(
            mail.contains("Subject: [north] 2 messages, the first:") && mail.contains("duty@example.com"),
            "{mail}"
        );
        assert!(mail.contains("critical: 20 meters") && mail.contains("acknowledged: 20 meters"), "{mail}");
    }
}
