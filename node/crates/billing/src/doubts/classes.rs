//! A class that has no effect on its home's prices, although other classes have. It may be mistyped, or its tariff is missing.

use message_codes::Message;
use message_codes::coded;

use super::last_class;
use crate::class_names::DWELLING;
use crate::statement::Statement;
use crate::tariff_choice::Tariffs;

/// Returns a doubt for each such class of `statement`, unless the home's statement `before` ended with the same class and tariff.
pub(super) fn check(tariffs: &Tariffs, statement: &Statement, before: Option<&Statement>) -> Vec<Message> {
    if !tariffs.select_by_class() {
        return Vec::new();
    }
    let place = &statement.place;
    let billed = before.and_then(|before| {
        let last_line = before.taxed_charges().map(|(charge, _)| charge).max_by_key(|charge| charge.days.to)?;
        Some((last_class(tariffs, before), last_line.tariff.as_str()))
    });
    let parts =
        statement.period.split(tariffs.dates(place), |day| (tariffs.classes.on(place, day), tariffs.on(place, day)));
    let mut doubts = Vec::new();
    for (_, (class, tariff)) in parts {
        let Some(tariff) = tariff.filter(|tariff| class != DWELLING && tariff.selector.class.is_none()) else {
            continue;
        };
        if billed != Some((class, tariff.name())) {
            doubts.push(coded!(remark::ClassWithoutTariff { class, tariff: tariff.name() }));
        }
    }
    doubts
}
