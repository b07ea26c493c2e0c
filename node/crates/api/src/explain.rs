//! What the bytes of a telegram mean, for the web console.

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use meter_protocols::profile::{Catalogue, Entry};
use meter_protocols::pushed;
use meter_protocols::telegram::broken::{Explained, explained};
use meter_protocols::telegram::explain::Part;
use meter_protocols::telegram::rules;
use metering_model::meter::Dialect;
use tonic::Status;

/// The longest telegram that is explained. The database keeps no more of a reading.
const TELEGRAM_BYTES_MAX: usize = 8_192;

pub(super) fn explain(request: &api::ExplainRequest, catalogue: &Catalogue) -> Result<api::ExplainReply, Status> {
    check_length(request.telegram.len())?;
    let dialect = dialect(&request.dialect)?;
    // What came by radio is no wired frame, and most of it is encrypted: its bytes stand alone.
    if dialect.is_some_and(|dialect| pushed::content(dialect, &request.telegram).is_some()) {
        return Ok(api::ExplainReply::default());
    }
    let profile = profile(&request.profile, dialect, catalogue)?;
    let dialect = dialect.or(profile.map(|profile| profile.about.dialect));
    let rules = profile.map(rules).unwrap_or_default();
    let Explained { parts, fault } = explained(&request.telegram, dialect, rules);
    let (fault, code) = fault.map(|fault| (fault.message, fault.code.to_owned())).unwrap_or_default();
    Ok(api::ExplainReply { parts: parts.into_iter().map(part_message).collect(), fault, code })
}

pub(super) fn check_length(length: usize) -> Result<(), Status> {
    match length {
        0 => Err(coded!(error::TelegramEmpty).invalid_argument()),
        1..=TELEGRAM_BYTES_MAX => Ok(()),
        _ => Err(coded!(error::TelegramTooLong { bytes: length, most: TELEGRAM_BYTES_MAX }).invalid_argument()),
    }
}

/// `None`: as the bytes look.
fn dialect(name: &str) -> Result<Option<Dialect>, Status> {
    let named = (!name.is_empty()).then(|| name.parse());
    named.transpose().map_err(Message::invalid_argument)
}

fn profile<'a>(name: &str, dialect: Option<Dialect>, catalogue: &'a Catalogue) -> Result<Option<&'a Entry>, Status> {
    if name.is_empty() {
        return Ok(None);
    }
    let found = catalogue.named(name).filter(|entry| dialect.is_none_or(|dialect| entry.about.dialect == dialect));
    let unknown = || match dialect {
        Some(dialect) => catalogue.unknown(name, dialect),
        None => coded!(error::ProfileNotFound { profile: name }),
    };
    found.map(Some).ok_or_else(|| unknown().invalid_argument())
}

fn part_message(part: Part) -> api::TelegramPart {
    let Message { code, parameters, text } = part.what;
    api::TelegramPart {
        begin: part.offset as u32,
        length: part.bytes.len() as u32,
        meaning: text,
        wrong: part.is_wrong,
        code,
        parameters,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A heat meter's answer as its maker published it.
    const HEAT: [u8; 59] = [
        0x68, 0x20, 0xFF, 0xFF, 0xF1, 0x30, 0x15, 0x69, 0x20, 0x81, 0x2E, 0x1F, 0x90, 0x01, 0x00, 0x00, 0x00, 0x00,
        0x05, 0x60, 0x40, 0x05, 0x00, 0x05, 0x00, 0x00, 0x00, 0x00, 0x17, 0x00, 0x00, 0x00, 0x00, 0x35, 0x83, 0x19,
        0x00, 0x00, 0x2C, 0x14, 0x19, 0x00, 0x15, 0x19, 0x00, 0x28, 0x00, 0x00, 0x03, 0x15, 0x17, 0x05, 0x03, 0x04,
        0x20, 0x00, 0x08, 0x4D, 0x16,
    ];

    fn asked(telegram: &[u8], dialect: &str, profile: &str) -> Result<api::ExplainReply, Status> {
        let (telegram, dialect, profile) = (telegram.to_vec(), dialect.to_owned(), profile.to_owned());
        explain(&api::ExplainRequest { telegram, dialect, profile }, &Catalogue::builtin())
    }

    fn refused(telegram: &[u8], dialect: &str, profile: &str) -> String {
        let status = asked(telegram, dialect, profile).expect_err("it is refused");
        assert_eq!(status.code(), tonic::Code::InvalidArgument);
        status.message().to_owned()
    }

    #[test]
    fn a_radio_telegram_is_not_explained_as_a_broken_wired_one() {
        let wireless = [0x0A, 0x44, 0x3A, 0x63, 0x17, 0x04, 0x00, 0x90, 0x01, 0x04, 0x78];
        assert_eq!(asked(&wireless, "mbus", "").expect("an answer"), api::ExplainReply::default());
    }

    #[test]
    fn a_sound_telegram_is_explained_part_by_part_without_a_gap() {
        for (dialect, profile) in [("", ""), ("cjt188", ""), ("", "cjt188-generic"), ("cjt188", "cjt188-generic")] {
            let reply = asked(&HEAT, dialect, profile).expect("it is explained");
            assert_eq!((reply.fault.as_str(), reply.code.as_str()), ("", ""));
            let end = reply.parts.iter().fold(0, |end, part| {
                assert!(part.begin == end && part.length > 0 && !part.wrong && !part.code.is_empty(), "{part:?}");
                end + part.length
            });
            assert_eq!(end as usize, HEAT.len());
            let energy = api::TelegramPart {
                begin: 19,
                length: 4,
                meaning: "energy, BCD low byte first".to_owned(),
                wrong: false,
                code: "bcd-low-first".to_owned(),
                parameters: [("quantity".to_owned(), "energy".to_owned())].into(),
            };
            assert!(reply.parts.contains(&energy), "{reply:?}");
        }
    }

    #[test]
    fn a_broken_telegram_is_explained_up_to_its_fault_which_is_marked() {
        let mut damaged = HEAT;
        damaged[57] = 0x4C;
        let reply = asked(&damaged, "cjt188", "").expect("it is explained");
        assert_eq!((reply.fault.as_str(), reply.code.as_str()), ("the checksum is 4C, not 4D", "bad-checksum"));
        let wrong: Vec<_> =
            reply.parts.iter().filter(|part| part.wrong).map(|part| (part.begin, part.length)).collect();
        assert_eq!(wrong, [(57, 1)]);
        assert!(reply.parts.iter().any(|part| part.meaning.starts_with("energy")), "{reply:?}");
    }

    #[test]
    fn what_cannot_be_explained_is_refused_by_name_with_the_remedy() {
        assert_eq!(
            refused(&HEAT, "dlms", ""),
            "dialect \"dlms\" is not understood: expected one of mbus, cjt188, modbus, lorawan, kmp, en61107"
        );
        assert!(refused(&HEAT, "", "warmth").contains("profile \"warmth\" is not known"));
        assert!(refused(&HEAT, "mbus", "cjt188-generic").contains("is one of cjt188, not of mbus"));
        assert!(refused(&[], "", "").contains("empty"));
        assert!(asked(&[0; TELEGRAM_BYTES_MAX], "", "").is_ok());
        assert!(refused(&[0; TELEGRAM_BYTES_MAX + 1], "", "").contains("8193 bytes: give at most 8192"));
    }
}
