//! Decodes pasted telegrams. Their key is neither kept nor repeated in an answer.

use api_messages::admin as api;
use message_codes::coded;
use message_codes::{Message, escaped};
use meter_protocols::heard::{self, Source};
use meter_protocols::profile::Catalogue;
use meter_protocols::telegram::pushed::{Outcome, Reader};
use meter_protocols::telegram::{Fault, hex};
use meter_protocols::wmbus::Key;
use tonic::Status;

use crate::profiles::tried_message;
use crate::{Admin, run_blocking};

const TELEGRAMS_MAX: usize = 20;
const TEXT_BYTES_MAX: usize = 65_536;

impl Admin {
    pub(super) async fn decode_pasted(
        &self,
        request: api::DecodeRadioRequest,
    ) -> Result<api::DecodeRadioReply, Status> {
        let catalogue = self.catalogue();
        let telegrams = run_blocking(move || decode(&request, &catalogue).map_err(Message::invalid_argument));
        Ok(api::DecodeRadioReply { telegrams: telegrams.await? })
    }
}

fn decode(request: &api::DecodeRadioRequest, catalogue: &Catalogue) -> Result<Vec<api::DecodedTelegram>, Message> {
    let key = (!request.key.trim().is_empty()).then(|| request.key.parse::<Key>());
    let key = key.transpose().map_err(|_| coded!(error::KeyWrong { number: 1_usize }))?;
    let profile = Some(request.profile.as_str()).filter(|name| !name.is_empty());
    let is_lorawan = catalogue.lorawan(&request.profile).is_some();
    if profile.is_some_and(|name| !is_lorawan && catalogue.named(name).is_none()) {
        return Err(coded!(error::ProfileNotFound { profile: escaped(&request.profile) }));
    }
    let port = u8::try_from(request.port).ok().filter(|port| *port > 0);
    let (mut reader, mut telegrams) = (Reader::new(catalogue, profile, key.as_slice()), Vec::new());
    for line in split(&request.text)? {
        let bytes = || hex::digits(line.trim().trim_start_matches("0x"));
        telegrams.push(telegram_message(match Source::of(line) {
            Some(source) => reader.message(source, line),
            None if is_lorawan => {
                let port = port.ok_or_else(|| coded!(error::UplinkPortWrong { port: request.port }))?;
                bytes().and_then(|bytes| reader.lorawan(port, None, &bytes))
            }
            None => bytes().and_then(|bytes| reader.wmbus(&bytes, None)),
        }));
    }
    Ok(telegrams)
}

fn split(text: &str) -> Result<Vec<&str>, Message> {
    if text.len() > TEXT_BYTES_MAX {
        return Err(coded!(error::TelegramTooLong { bytes: text.len(), most: TEXT_BYTES_MAX }));
    }
    let lines = heard::split(text);
    match lines.len() {
        0 => Err(coded!(error::TelegramEmpty)),
        1..=TELEGRAMS_MAX => Ok(lines),
        telegrams => Err(coded!(error::TelegramsTooMany { telegrams, most: TELEGRAMS_MAX })),
    }
}

fn telegram_message(outcome: Outcome) -> api::DecodedTelegram {
    let (tried, profile, details) = match outcome {
        Ok(((_, details), Some(values))) => {
            let profile = values.decoded.reading.profile.clone();
            (tried_message(values.decoded, Vec::new()), profile, details)
        }
        Ok(((_, details), None)) => (api::TriedTelegram::default(), String::new(), details),
        Err(fault) => {
            let refusal = Some(refusal(&fault).into());
            (api::TriedTelegram { refusal, ..Default::default() }, String::new(), fault.to_string())
        }
    };
    api::DecodedTelegram { tried: Some(tried), profile, details }
}

/// What the user can put right has a code, and so a translation.
fn refusal(fault: &Fault) -> Message {
    match fault.code {
        "bad-hex" => coded!(error::TelegramNotHex),
        "truncated" => coded!(error::TelegramCutOff),
        "wired-frame" => coded!(error::TelegramWired),
        "bad-checksum" => coded!(error::TelegramDamaged { offset: fault.offset }),
        "no-key" => coded!(error::TelegramEncrypted),
        "wrong-key" => coded!(error::TelegramKeyWrong),
        "format-unknown" => coded!(error::TelegramCompact),
        "no-profile" => coded!(error::TelegramNeedsProfile),
        _ => Message::uncoded(fault.message.clone()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An invented meter and key.
    const FULL: &str = "2D443A630100009001048D202A01020320BA9E14A9952C340E91911463B16406C8242F54335FFAACC562B595CC97";
    const COMPACT: &str = "27443A630100009001048D202A010203206BD01537C397576983950763B16406B574B0677759D5BA";
    const KEY: &str = "616E20696E76656E746564206B65792E";
    const LORAWAN: &str = "lorawan-milesight-am100";

    #[test]
    fn a_telegram_gives_its_values_or_the_remedy_and_never_the_key() {
        let catalogue = Catalogue::builtin();
        for (text, key, profile, port, expected) in [
            (FULL, KEY, "", 0, r#""due_energy", value: 14400000000"#),
            (&format!("{FULL}\nnoise\n{COMPACT}"), KEY, "", 0, "value: 14400000000"),
            ("b0F443A63010000900104A46A780306A647001B9680F8", "", "", 0, r#""energy", value"#),
            ("0367D700", "", LORAWAN, 85, r#""room_temp", value: 21500"#),
            ("0367D700", "", LORAWAN, 256, "256 is none"),
            (COMPACT, KEY, "", 0, "telegram-compact"),
            (FULL, " ", "", 0, "telegram-encrypted"),
            (FULL, &KEY.replace("2E", "2F"), "", 0, "telegram-key-wrong"),
            (FULL, "616E20696E", "", 0, "not 32 hex digits"),
            (FULL, KEY, "warmth", 0, "profile-not-found"),
            (FULL, KEY, "cjt188-generic", 0, "telegram-needs-profile"),
            ("2D443A", "", "", 0, "telegram-cut-off"),
            ("2g", "", "", 0, "telegram-not-hex"),
            (" \n", "", "", 0, "telegram-empty"),
            (&"00\n".repeat(21), "", "", 0, "21 telegrams at once"),
            (&"0".repeat(65_537), "", "", 0, "at most 65536"),
        ] {
            let request = api::DecodeRadioRequest { text: text.into(), key: key.into(), profile: profile.into(), port };
            let last = format!("{:?}", decode(&request, &catalogue).map(|mut all| all.pop()));
            assert!(last.contains(expected) && !last.to_uppercase().contains("616E2069"), "{expected}: {last}");
        }
    }
}
