//! The serial number that a person gives for an exchange, against the one that the meter reports.

use message_codes::Message;
use message_codes::coded;
use reading_store::rollup::counter_days::Register;

/// The time of an exchange may be wrong by a day, so the old device may be read that much later.
const DAY_MS: u64 = 86_400_000;

/// Returns the span of the readings that [`doubt`] needs for an exchange at `at`.
pub(super) const fn span(at: u64) -> (u64, u64) {
    (at.saturating_sub(DAY_MS), at + 7 * DAY_MS)
}

/// Returns a remark if the new device has been read, and has another number than `serial`. `readings` are in the order of time.
pub(super) fn doubt(serial: &str, at: u64, readings: &[Register]) -> Option<Message> {
    let named = || readings.iter().filter(|reading| !reading.identity.is_empty());
    let first = named().next()?;
    let of_new_device = named().find(|reading| reading.identity != first.identity || reading.at > at + DAY_MS)?;
    let digits = serial.trim().trim_start_matches('0').to_lowercase();
    let is_reported = named().any(|reading| reading.identity.to_lowercase().contains(&digits));
    let reported = &of_new_device.identity;
    (!is_reported).then(|| coded!(remark::ExchangeSerialDiffers { serial, reported }))
}

#[cfg(test)]
mod tests {
    use super::*;

    const AT: u64 = 100 * DAY_MS;

    /// Returns the number that the remark names, for readings so many hours after the day before the exchange.
    fn reported(serial: &str, readings: &[(u64, &str)]) -> Option<String> {
        let register = |(hours, identity): &(u64, &str)| Register {
            at: span(AT).0 + hours * 3_600_000,
            identity: (*identity).to_owned(),
            ..Register::default()
        };
        let readings = Vec::from_iter(readings.iter().map(register));
        doubt(serial, AT, &readings).and_then(|remark| remark.parameter("reported").map(str::to_owned))
    }

    #[test]
    fn a_serial_number_is_doubted_only_once_the_new_device_has_reported_another() {
        let both = [(20, "60000001"), (26, "00712345")];
        assert_eq!(reported("712354", &both).as_deref(), Some("00712345"));
        assert_eq!(reported("712354", &[(72, "00712345")]).as_deref(), Some("00712345"));
        assert_eq!(reported("712345", &both), None);
        assert_eq!(reported("", &both), None);
        assert_eq!(reported("712354", &[(20, "60000001"), (30, "60000001")]), None);
        assert_eq!(reported("712354", &[(20, ""), (72, "")]), None);
    }
}
