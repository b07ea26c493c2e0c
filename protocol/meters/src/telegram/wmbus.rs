//! A wireless M-Bus telegram as JSON and as a table. Its records are shown as those of a wired reply.

use super::fault::Fault;
use super::json::Json;
use super::{Told, mbus, words};
use crate::choice::Choice;
use crate::decoded::Values;
use crate::mbus::compact::Formats;
use crate::mbus::frame::ci;
use crate::mbus::profile::Profile;
use crate::wmbus::{Access, Framing, Key, Message, Refusal, Sender, Telegram};
use metering_model::meter::DueDate;

/// What the telegram in `bytes` says, and its values unless it is a format frame. The format that it tells is learned.
/// Telegrams that a receiver has decrypted are accepted, and shown as such.
pub fn told(
    bytes: &[u8],
    framing: Framing,
    keys: &[Key],
    formats: &mut Formats,
    profiles: &Choice<Profile>,
) -> Result<(Told, Option<Values>), Fault> {
    let telegram = Telegram::parse(bytes, framing).map_err(|refusal| unparsed(refusal, bytes.len()))?;
    let message = telegram.open(&Access { keys, formats, trusts_receiver: true }).map_err(|refusal| {
        let (sender, security) = (in_words(&telegram.sender()), telegram.security().name());
        Fault::new(refusal.code(), format!("{sender}, security {security}: {refusal}"), 0)
    })?;
    let (format, values) = (message.format(), message.values(profiles));
    let signature = format.as_ref().map(|format| format!("{:04X}", format.signature()));
    if let Some(format) = format {
        formats.insert(format);
    }
    let crcs = match framing {
        Framing::A => Some("A"),
        Framing::B => Some("B"),
        Framing::Stripped => None,
    };
    let due = values.as_ref().and_then(|values| values.decoded.reading.due);
    let mut fields = vec![
        ("protocol", Json::text("wmbus")),
        ("frame", Json::maybe(crcs, Json::text)),
        ("header", header(&message)),
        ("security", Json::text(telegram.security().name())),
        ("protection", Json::text(message.protection.name())),
        ("counter", Json::maybe(message.counter, Json::number)),
        ("format", Json::maybe(signature.as_deref(), Json::text)),
        ("due", Json::maybe(due, due_json)),
    ];
    let mut rows = vec![format!("wmbus {}, {}", in_words(&message.sender), message.protection.name())];
    if let Some((payload, data)) = message.payload().zip(message.records()) {
        fields.push(("records", mbus::records(ci::NO_HEADER, data, &payload)));
        rows.extend(mbus::rows(&payload));
    } else {
        rows.push(
            signature.map_or_else(|| "  has no data".to_owned(), |signature| format!("  tells format {signature}")),
        );
    }
    rows.extend(due.map(|DueDate { storage, date }| match date {
        Some(date) => format!("due:     storage {storage}, {date}"),
        None => format!("due:     storage {storage}, without a date"),
    }));
    Ok(((fields, rows.join("\n")), values))
}

fn unparsed(refusal: Refusal, length: usize) -> Fault {
    let offset = match refusal {
        Refusal::Truncated => length,
        Refusal::TooLong(more) => length - more,
        Refusal::BadCrc(offset) => offset,
        _ => 0,
    };
    Fault::new(refusal.code(), refusal.to_string(), offset)
}

fn in_words(sender: &Sender) -> String {
    format!("{:08X} {} {}", sender.id, words::manufacturer(sender.manufacturer), medium(sender.medium))
}

/// The device types that only radio has, besides those of wired M-Bus.
pub fn medium(code: u8) -> String {
    match code {
        0x1B => "room_sensor".to_owned(),
        0x32 => "repeater".to_owned(),
        0x37 => "radio_adapter".to_owned(),
        _ => words::medium(code),
    }
}

fn header(message: &Message) -> Json {
    let Sender { id, manufacturer, version, medium: code } = message.sender;
    Json::Object(vec![
        ("id", Json::text(format!("{id:08X}"))),
        ("manufacturer", Json::text(words::manufacturer(manufacturer))),
        ("version", Json::number(version)),
        ("medium", Json::text(medium(code))),
        ("access_no", Json::maybe(message.access, Json::number)),
        ("status", Json::maybe(message.access, |_| Json::text(format!("{:02X}", message.status.0)))),
    ])
}

/// The storage number and the date of the due values.
pub fn due_json(DueDate { storage, date }: DueDate) -> Json {
    let date = Json::maybe(date, |date| Json::text(date.to_string()));
    Json::Object(vec![("storage", Json::number(storage)), ("date", date)])
}
