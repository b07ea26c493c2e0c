//! Who sent a message, as far as one that is refused tells.

use super::{
    Paths, Refusal, Sender, Source, chirpstack, cul, elvaco, fhem, hex, json, located, rtl_wmbus, telegram_log,
    things_stack, wmbusmeters,
};

/// Who sent `message`, even if it is refused. Nobody is named for one that failed a check, is simulated or has no radio header.
pub fn sender_of(message: &str, paths: Option<&Paths>) -> Option<Sender> {
    let source = Source::by(message, paths).or_else(|| hex::has_form(message.trim()).then_some(Source::Hex))?;
    match source.parse_each(message, paths).next()? {
        Ok(heard) => Some(heard.sender),
        Err(Refusal::Simulated | Refusal::TooLong(_)) => None,
        Err(refusal) if ["bad-checksum", "wired-frame"].contains(&refusal.code()) => None,
        Err(_) => named(source, message.trim(), paths),
    }
}

fn named(source: Source, message: &str, paths: Option<&Paths>) -> Option<Sender> {
    let event = || json::parse(message).ok();
    let of_telegram = |name| hex::sender(event()?.get(name)?.as_str()?);
    match source {
        Source::RtlWmbus => rtl_wmbus::sender(message),
        Source::Rtl433 => of_telegram("data"),
        Source::EspHome => of_telegram("frame"),
        Source::Cul => hex::sender(cul::parts(message)?.1),
        Source::Fhem => fhem::sender(message),
        Source::Elvaco => elvaco::sender(message),
        Source::ChirpStack => chirpstack::sender(&event()?).ok(),
        Source::ThingsStack => things_stack::sender(message).ok(),
        Source::Wmbusmeters => wmbusmeters::sender(&event()?).ok(),
        Source::TelegramLog => telegram_log::sender(message),
        Source::Generic => of_telegram("wmbus"),
        Source::Paths => located::sender(&event()?, paths?),
        Source::Hex | Source::Im871a | Source::Iu891a | Source::Amber => hex::sender(message),
        // Only a sound frame names the meter.
        Source::CtWing | Source::OneNet => None,
    }
}
