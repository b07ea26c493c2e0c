//! A letter as an e-mail: its text, and a statement's PDF file.

use std::io;

use api_messages::admin::MessagePreview;
use base::config::Config;
use billing::Mailing;
use billing_store::Queued;
use documents::{pdf, text};
use mail_builder::MessageBuilder;
use mail_builder::headers::address::Address;
use mail_builder::headers::raw::Raw;

use crate::letters::Letter;

/// `link` leads to the resident's page.
pub fn preview(mailing: Mailing, letter: &Letter, link: Option<&str>) -> MessagePreview {
    let is_attached = matches!(mailing, Mailing::Run(_));
    MessagePreview {
        email: letter.email.clone(),
        // A mail program would decode what looks like an encoded word of RFC 2047.
        subject: text::subject(&letter.document).replace(char::is_control, " ").replace("=?", "= ?"),
        text: text::body(&letter.document, is_attached, link),
        attachment: if is_attached { letter.file_name() } else { String::new() },
    }
}

/// Every attempt has the same Message-ID, so that a mail program shows a repeat once.
///
/// The inner error is a character that the attachment cannot show.
pub(crate) fn message(
    config: &Config,
    (name, from): (&str, &lettre::Address),
    to: &lettre::Address,
    queued: &Queued,
    letter: &Letter,
    link: Option<&str>,
) -> io::Result<Result<Vec<u8>, char>> {
    let Queued { mailing, key, resent, .. } = queued;
    let MessagePreview { subject, text, attachment, .. } = preview(*mailing, letter, link);
    let mut message = MessageBuilder::new()
        .from(Address::new_address(Some(name).filter(|name| !name.is_empty()), from.to_string()))
        .to(to.to_string())
        .subject(subject)
        .message_id(format!("{mailing}.{key}.{resent}.{}@{}", config.mysql.cluster.id, from.domain()))
        .header("Auto-Submitted", Raw::new("auto-generated"))
        .text_body(text);
    if !attachment.is_empty() {
        match pdf::file(&letter.document) {
            (file, None) => message = message.attachment("application/pdf", attachment, file),
            (_, Some(lacking)) => return Ok(Err(lacking)),
        }
    }
    message.write_to_vec().map(Ok)
}
