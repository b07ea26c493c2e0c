//! A compact load profile of months (EN 13757-3 annex F): the use of each month since a stored value.
//!
//! ```text
//!   84 04 06  value     82 04 6C  a month's end     8D 04 86 1F length | 72 FE | use of the next month | of the one after ..
//! ```
//!
//! 7 means increments and a spacing in days, 2 their bytes; FE is the spacing of a month. Other profiles are not read.

use super::history::at;
use super::occurrence;
use super::record::Record;
use super::value::Value;
use super::vif::{Extension, Meaning};
use metering_model::amount::Amount;
use metering_model::meter::CivilTime;

/// The VIFE of a profile that goes on from its base value.
const FORWARD: Extension = Extension::NONE.with(0x1F);
const MONTHLY: u8 = 0xFE;

/// The last moment of the profile under `storage`, whose base value was true at `base_time`, and the record of its register then.
pub(super) fn end<'a>(records: &[&Record<'a>], storage: u64, base_time: CivilTime) -> Option<(CivilTime, Record<'a>)> {
    let profile = records.iter().find(|record| record.place == at(storage) && record.extension == FORWARD)?;
    let mut bases = records.iter().copied().filter(|record| record.is(profile.meaning, at(storage)));
    if occurrence::differ(bases.clone()) {
        return None;
    }
    let base = bases.next()?;
    let (Meaning::Energy | Meaning::Volume, Value::Number(start), Value::Text(data)) =
        (base.meaning, base.value, profile.value)
    else {
        return None;
    };
    let [control @ 0x71..=0x74, MONTHLY, increments @ ..] = data.wire() else { return None };
    let increments = increments.chunks_exact(usize::from(control & 0x0F));
    let known: Vec<i64> = increments.map_while(increment).collect();
    let total = start.plus(Amount::decimal(known.iter().sum(), start.exponent(), start.unit()))?;
    Some((months_later(base_time, known.len())?, Record { value: Value::Number(total), ..*base }))
}

/// All bits set mean that the month is not known.
fn increment(bytes: &[u8]) -> Option<i64> {
    let number = bytes.iter().rfold(0, |number, byte| number << 8 | i64::from(*byte));
    bytes.iter().any(|byte| *byte != 0xFF).then_some(number)
}

/// `None` unless `time` begins a month.
fn months_later(time: CivilTime, count: usize) -> Option<CivilTime> {
    let months = usize::from(time.month) + count - 1;
    let year = time.year.checked_add(u16::try_from(months / 12).ok()?)?;
    (time.day == 1).then_some(CivilTime { year, month: (months % 12 + 1) as u8, ..time })
}
