//! Checks a profile as `hearth profile check` does, for the web console.

use api_messages::admin as api;
use base::encoding;
use base::profiles::FILE_BYTES_MAX;
use message_codes::Message;
use message_codes::coded;
use meter_protocols::check::{CheckedProfile, Difference};
use meter_protocols::decoded::Decoded;
use meter_protocols::exchange::LineFault;
use meter_protocols::profile::MOST_TEXT;
use meter_protocols::stored;
use meter_protocols::telegram::{front, hex, stored as preview};
use metering_model::meter::{Dialect, ValveState};
use tonic::Status;

use crate::explain::check_length;

pub(crate) fn check(request: &api::CheckProfileRequest) -> Result<api::CheckProfileReply, Status> {
    let refused = |text, refusal| Ok(api::CheckProfileReply { text, refusal: Some(refusal), ..Default::default() });
    let text = match text_of(&request.file) {
        Ok(text) => text,
        Err(why) => return refused(String::new(), why.into()),
    };
    let checked = match CheckedProfile::of("", &text) {
        Ok(checked) => checked,
        Err(fault) => {
            let row = fault.line.and_then(|line| line.try_into().ok()).unwrap_or_default();
            return refused(text, api::RowError { row, ..Message::uncoded(fault.text).into() });
        }
    };
    let has_telegram = !request.telegram.trim().is_empty();
    Ok(api::CheckProfileReply {
        text,
        refusal: None,
        tried: has_telegram.then(|| try_telegram(&checked, &request.telegram)).transpose()?,
        ok: checked.is_correct(),
        name: checked.name,
        dialect: checked.dialect.name().to_owned(),
        recognised_by: checked.recognised_by.unwrap_or_default(),
        generic: checked.is_generic,
        golden: checked.golden.into_iter().map(golden_message).collect(),
    })
}

pub(super) fn text_of(file: &[u8]) -> Result<String, Message> {
    let decoded = (file.len() <= FILE_BYTES_MAX).then(|| encoding::decode(file, None)).transpose()?;
    let text = decoded.map(|decoded| decoded.text.into_owned()).filter(|text| text.len() <= MOST_TEXT);
    text.ok_or_else(|| coded!(error::ProfileTooLong { most: MOST_TEXT }))
}

fn golden_message((action, differences): (&str, Vec<Difference>)) -> api::GoldenResult {
    let difference = |Difference { what, expected, got }| api::GoldenDifference { what, expected, got };
    api::GoldenResult { action: action.to_owned(), differences: differences.into_iter().map(difference).collect() }
}

fn try_telegram(profile: &CheckedProfile, digits: &str) -> Result<api::TriedTelegram, Status> {
    let refused = |raw, why: Message| api::TriedTelegram {
        reading: Some(api::Reading { raw, ..Default::default() }),
        unread: Vec::new(),
        refusal: Some(why.into()),
    };
    if profile.dialect == Dialect::Lorawan {
        return Ok(refused(Vec::new(), coded!(error::ProfileNotWired { profile: profile.name })));
    }
    let raw = match hex::digits(digits) {
        Ok(raw) => raw,
        Err(fault) => return Ok(refused(Vec::new(), Message::uncoded(fault.message))),
    };
    check_length(raw.len())?;
    Ok(match stored::account(profile.dialect, &raw, Some(&profile.name), &profile.catalogue) {
        Ok(decoded) => tried_message(decoded, raw),
        Err(why) => {
            let why = front(&raw, Some(profile.dialect)).err().map_or(why, |broken| broken.message);
            refused(raw, Message::uncoded(why))
        }
    })
}

pub(crate) fn tried_message(Decoded { mut reading, unread }: Decoded, raw: Vec<u8>) -> api::TriedTelegram {
    preview::flag_values(&mut reading);
    let value = |(quantity, value, unit): (&str, i64, &str)| api::Value {
        quantity: quantity.to_owned(),
        value,
        unit: unit.to_owned(),
    };
    let reading = api::Reading {
        values: reading.values().map(value).collect(),
        points: reading.points.iter().cloned().map(Into::into).collect(),
        due_date: reading.due.and_then(|due| due.date).map(|date| date.to_string()).unwrap_or_default(),
        meter_time: reading.meter_time.map(|time| time.to_string()).unwrap_or_default(),
        valve: reading.valve.map_or("", ValveState::name).to_owned(),
        quality: reading.quality.0,
        doubts: reading.quality.words(),
        missed: LineFault::of_reading(&reading).map_or("", LineFault::name).to_owned(),
        identity: reading.identity,
        raw,
        ..Default::default()
    };
    api::TriedTelegram { reading: Some(reading), unread, refusal: None }
}

#[cfg(test)]
mod tests {
    use super::*;

    const UNTESTED: &str = "name = 'own'\ndialect = 'mbus'\nsource = '汇中仪表'\ncolumn = []\n";

    fn checked(file: impl Into<Vec<u8>>, telegram: &str) -> api::CheckProfileReply {
        check(&api::CheckProfileRequest { file: file.into(), telegram: telegram.to_owned() }).expect("an answer")
    }

    #[test]
    fn every_listed_profile_passes_and_none_decodes_a_stray_byte() {
        for profile in meter_protocols::profile::Catalogue::builtin().summaries() {
            let reply = checked(profile.text, "E5");
            let refusal = reply.tried.and_then(|tried| tried.refusal).expect("no reading");
            assert_eq!(refusal.code == "profile-not-wired", profile.dialect == "lorawan");
            assert_eq!((reply.ok, &*reply.name, &*reply.dialect), (true, profile.name, profile.dialect));
        }
    }

    #[test]
    fn a_file_comes_back_as_text_and_does_not_pass_without_a_test() {
        let reply = checked(encoding_rs::GBK.encode(UNTESTED).0, " ");
        assert_eq!((reply.text.as_str(), reply.ok, reply.refusal, reply.tried), (UNTESTED, false, None, None));
    }

    #[test]
    fn a_broken_telegram_is_refused_with_its_fault() {
        for (telegram, fault) in [("10 7B 0B 87 16", "checksum is 87, not 86"), ("6g", "'g' is no hex digit")] {
            let refusal = checked(UNTESTED, telegram).tried.and_then(|tried| tried.refusal).expect("broken");
            assert!(refusal.message.contains(fault), "{}", refusal.message);
        }
    }

    #[test]
    fn a_long_file_or_telegram_is_refused_with_the_limit() {
        for file in [vec![b'#'; MOST_TEXT + 1], vec![0xFF; FILE_BYTES_MAX + 1]] {
            let reply = checked(file, "");
            assert!(reply.text.is_empty() && reply.refusal.expect("too long").message.contains("at most 65536"));
        }
        let request = api::CheckProfileRequest { file: UNTESTED.into(), telegram: "00".repeat(8_193) };
        assert!(check(&request).expect_err("too long").message().contains("at most 8192"));
    }
}
