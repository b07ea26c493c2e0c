//! The values among the fields of wmbusmeters.
//!
//! A field is named `STEM_UNIT`, and the stems differ by driver. Only listed stems are read, so a value of a due date, a month
//! or a tariff is never taken for a current one. Stems of one quantity that disagree give no value.

mod dated;
mod names;
mod status;
mod unread;

use self::names::{
    COOLING, ENERGY, OF_ALLOCATOR, OF_CIRCUIT, OF_COOLING_TARIFF, OF_FLUID, OF_HEAT, OF_PURE_COOLING, OF_ROOM,
    OF_WATER, Rule, given,
};
use super::{Refusal, json, text};
use crate::decoded::Values;
use crate::found::Found;
use crate::json_text::{self, Members};
use crate::main_register::ENERGIES;
use metering_model::amount::Fixed;
use metering_model::meter::{ExtraQuantity, Quality, Quantity};

/// What a reading has as its profile.
const PROFILE: &str = "wmbusmeters";

/// The drivers whose combined meters count cooling as tariff 1.
const COOLING_AS_TARIFF: [&str; 2] = ["sharky", "sensostar"];

/// An object of wmbusmeters.
struct Fields<'j> {
    /// The name of the driver, or empty.
    driver: &'j str,
    members: Members<'j>,
}

/// What a device is, by its `media`.
#[derive(Debug, Clone, Copy)]
enum Kind {
    Heat,
    Cooling,
    Combined,
    Water,
    Allocator,
    Room,
}

impl Kind {
    /// What it may be. An adapter does not name the medium of its meter, so that the fields have to tell.
    fn of(media: &str, fields: &Fields<'_>) -> &'static [Self] {
        let is_electric = || fields.members.keys().any(|name| name.contains("_phase"));
        match media.to_ascii_lowercase().as_str() {
            "heat" | "heat volume at inlet" => &[Self::Heat],
            "cooling load volume at inlet" | "cooling load volume at outlet" => &[Self::Cooling],
            "heat/cooling load" => &[Self::Combined],
            "heat cost allocation" | "heat cost allocator" => &[Self::Allocator],
            "room sensor" => &[Self::Room],
            "radio converter (meter side)" | "bus/system component" | "other" | "unknown" if !is_electric() => {
                &[Self::Allocator, Self::Heat, Self::Water]
            }
            _ if media.ends_with("water") => &[Self::Water],
            _ => &[],
        }
    }

    /// The plain energy is heat, except in a cooling meter that has no other.
    fn rules(self, Fields { driver, members }: &Fields<'_>) -> &'static [&'static [Rule]] {
        match self {
            Self::Cooling if given(members, COOLING, ENERGY).next().is_none() => {
                &[OF_PURE_COOLING, OF_CIRCUIT, OF_FLUID]
            }
            Self::Combined if COOLING_AS_TARIFF.contains(driver) => &[OF_HEAT, OF_COOLING_TARIFF, OF_CIRCUIT, OF_FLUID],
            Self::Heat | Self::Cooling | Self::Combined => &[OF_HEAT, OF_CIRCUIT, OF_FLUID],
            Self::Water => &[OF_FLUID, OF_WATER],
            Self::Allocator => &[OF_ALLOCATOR],
            Self::Room => &[OF_ROOM],
        }
    }

    fn has_main_register(self, values: &Values) -> bool {
        let has = |quantity: &Quantity| values.decoded.reading.value(*quantity).is_some();
        match self {
            Self::Heat => has(&Quantity::Energy),
            Self::Cooling | Self::Combined => ENERGIES.iter().any(has),
            Self::Water => has(&Quantity::Volume),
            Self::Allocator => values.extra(ExtraQuantity::AllocatorUnits).is_some(),
            Self::Room => !values.decoded.reading.extras.is_empty(),
        }
    }

    /// The values of a device of this kind. One without a current register is read by its newest dated values.
    fn values(self, fields: &Fields<'_>) -> Values {
        let rules: Vec<&Rule> = self.rules(fields).iter().copied().flatten().collect();
        let mut found = Found::default();
        rules.iter().for_each(|rule| read(rule, &fields.members, &mut found));
        let sets = dated::sets(fields, &rules);
        let has_register = |(target, stems, units): &&Rule| {
            dated::due_of(*target).is_some() && given(&fields.members, stems, units).next().is_some()
        };
        let unread = unread::registers(fields, &rules);
        // An allocator starts again from zero at its due date.
        let is_read_by_date = !matches!(self, Self::Allocator) && unread.is_empty() && !rules.iter().any(has_register);
        let newest = sets.iter().filter(|set| is_read_by_date && set.moment.is_some()).max_by_key(|set| set.moment);
        for (target, fixed) in newest.iter().flat_map(|set| &set.counters) {
            found.add(*target, Some(*fixed));
        }
        let mut values = found.finish(PROFILE, |_| false);
        values.measured_at = newest.and_then(|set| set.moment);
        values.decoded.reading.lacks_main_register = !self.has_main_register(&values);
        values.decoded.unread = unread;
        let reading = &mut values.decoded.reading;
        if let Some(due) = sets.first() {
            due.add_as_due(reading);
        }
        reading.quality = reading.quality.with(status::quality(&fields.members));
        if !values.decoded.unread.is_empty() {
            reading.quality = reading.quality.with(Quality::UNREAD_REGISTER);
        }
        values
    }
}

/// The values in a JSON object of wmbusmeters, as [`Content::Fields`](super::Content::Fields) has it.
pub fn values_of_fields(json: &str) -> Result<Values, Refusal> {
    let event = json::parse(json)?;
    let members = json_text::members(json).map_err(|error| Refusal::Json(error.to_string()))?;
    let media = json::required(&event, "media")?;
    let expected = "that of a heat, cooling or water meter, an allocator or a room sensor";
    let id = format!("{:08X}", text::id("id", json::required(&event, "id")?)?);
    let driver = ["meter", "driver"].into_iter().find_map(|name| event.get(name)?.as_str()).unwrap_or_default();
    let fields = Fields { driver, members };
    let of_kinds = Kind::of(media, &fields).iter().map(|kind| kind.values(&fields));
    let rank = |values: &Values| (values.decoded.reading.lacks_main_register, values.measured_at.is_some());
    let mut values = of_kinds.min_by_key(rank).ok_or_else(|| Refusal::wrong("media", media, expected))?;
    values.decoded.reading.identity = id;
    Ok(values)
}

fn read((target, stems, units): &Rule, members: &Members<'_>, found: &mut Found) {
    let fixed = |(text, exponent, unit)| target.fixed(json_text::number(text)?.scaled(exponent, unit));
    let mut values = given(members, stems, units).map(fixed);
    if let Some(first) = values.next() {
        let agrees = |other: Option<Fixed>| other == first;
        found.add(*target, first.filter(|_| values.all(agrees)));
    }
}
