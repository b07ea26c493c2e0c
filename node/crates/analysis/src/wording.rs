//! A stored finding as a message of the API: in words, in the plant's unit and with its price.

use std::collections::BTreeMap;

use api_messages::admin as api;
use billing::{BUILDING, Decimal, Place, Tariffs, Unit};
use heat::{Finding, Indication, Measure};
use heat_store::{HeatStore, StoredFinding};
use jiff::ToSpan as _;
use message_codes::{Message, finding, indication};
use plant_state::registry::PLACES;
use reading_store::{DatabaseError, MeterPlace};

/// Of the amounts in a sentence.
const SIGNIFICANT_DIGITS: u32 = 3;

/// In the order of `findings`, without their alarms.
pub async fn messages(
    store: &mut HeatStore,
    findings: &[StoredFinding],
    unit: Unit,
) -> Result<Vec<api::Finding>, DatabaseError> {
    let meters = store.meters(&Vec::from_iter(findings.iter().map(|it| it.meter))).await?;
    let meters: BTreeMap<_, _> = meters.into_iter().map(|meter| (meter.id, meter)).collect();
    let tariffs = store.tariffs().await?;
    Ok(findings.iter().filter_map(|it| Some(message(it, meters.get(&it.meter)?, unit, &tariffs))).collect())
}

/// Joules or millilitres in `unit`.
pub fn amount(unit: Unit, value: i64) -> f64 {
    f64::try_from(unit.amount(value)).unwrap_or_default()
}

/// Of thousandths.
pub fn degrees(value: i64) -> f64 {
    value as f64 / 1_000.0
}

fn message(stored: &StoredFinding, meter: &MeterPlace, unit: Unit, tariffs: &Tariffs) -> api::Finding {
    let it = &stored.finding;
    let mut labels = meter.labels.clone();
    if it.kind.is_of_building() {
        labels.retain(|label, _| !PLACES.iter().skip(BUILDING).any(|within| within == label));
    }
    let place = Place::of(&labels);
    let Message { code, parameters, text } = sentence(stored, &meter.name, unit);
    let indicated = it.indication.map(Indication::sentence);
    let advice = match &indicated {
        Some(indicated) => indication::ALL.iter().find(|known| known.code == indicated.code),
        None => finding::ALL.iter().find(|known| known.code == code),
    };
    let advice = advice.and_then(|known| known.advice.as_ref());
    let price = tariffs.heat_cost(&place, stored.last_day, it.cost);
    let poor = billing::PoorCooling {
        cooling: Decimal::new(it.value, 3),
        target: Decimal::new(it.expected, 3),
        excess_m3: Unit::M3.amount(it.water),
    };
    let is_poor_cooling = it.kind == heat::Kind::PoorCooling;
    let customer_cost = is_poor_cooling.then(|| tariffs.cost_of_poor_cooling(&place, stored.last_day, poor)).flatten();
    let currency = tariffs.on(&place, stored.last_day).filter(|_| price.is_some() || customer_cost.is_some());
    api::Finding {
        customer_cost: customer_cost.map(|cost| cost.to_string()).unwrap_or_default(),
        id: stored.id,
        kind: code,
        parameters,
        what: indicated.as_ref().map_or_else(|| text.clone(), |indicated| format!("{text}: {}", indicated.text)),
        indication: indicated.map(|indicated| indicated.code).unwrap_or_default(),
        visits: Vec::new(),
        check: advice.map_or("", |advice| advice.remedy_en).to_owned(),
        state: if stored.closed_at.is_some() { "closed" } else { "open" }.to_owned(),
        since: it.since.to_string(),
        last_day: stored.last_day.to_string(),
        opened_at: stored.opened_at,
        closed_at: stored.closed_at.unwrap_or(0),
        meter_id: meter.id,
        meter: meter.name.clone(),
        line: meter.line.clone(),
        labels: labels.into_iter().collect(),
        path: place.path(),
        cost: amount(unit, it.cost),
        unit: unit.name().to_owned(),
        cost_amount: price.map(|(amount, _)| amount.to_string()).unwrap_or_default(),
        currency: currency.map(|tariff| tariff.message.currency.clone()).unwrap_or_default(),
        water_m3: amount(Unit::M3, it.water),
        evidence: (!it.evidence.is_empty()).then(|| evidence(it, unit)),
        alarm: None,
    }
}

fn rounded(unit: Unit, value: i64) -> Decimal {
    unit.amount(value).round_sf(SIGNIFICANT_DIGITS).unwrap_or_default().normalize()
}

fn sentence(stored: &StoredFinding, meter: &str, energy: Unit) -> Message {
    let Finding { kind, value, expected, water, cost, .. } = stored.finding;
    let [is, should] = [value, expected].map(|value| match kind.measure() {
        Measure::Energy => rounded(energy, value),
        Measure::Volume => rounded(Unit::M3, value),
        Measure::Temperature | Measure::Cooling => Decimal::new(value, 3).round_dp(1),
    });
    let day = || stored.last_day.saturating_add(value.days());
    kind.sentence(meter, [is, should, rounded(Unit::M3, water), rounded(energy, cost)], energy.name(), day)
}

fn evidence(finding: &Finding, energy: Unit) -> api::Evidence {
    let (name, unit) = match finding.kind.measure() {
        Measure::Energy => (energy.name(), Some(energy)),
        Measure::Volume => (Unit::M3.name(), Some(Unit::M3)),
        Measure::Temperature => ("°C", None),
        Measure::Cooling => ("K", None),
    };
    let shown = |value: Option<i64>| value.map(|value| unit.map_or_else(|| degrees(value), |unit| amount(unit, value)));
    let day = |it: &heat::Point| api::EvidenceDay {
        day: it.day.to_string(),
        value: shown(it.value),
        expected: shown(it.expected),
    };
    api::Evidence { unit: name.to_owned(), days: finding.evidence.iter().map(day).collect() }
}

#[cfg(test)]
mod tests {
    use heat::Kind;
    use jiff::civil::date;

    use super::*;

    fn shown(kind: Kind, [value, expected]: [i64; 2]) -> api::Finding {
        let since = date(2026, 11, 1);
        let last_day = date(2026, 11, 5);
        let finding =
            Finding { kind, indication: None, since, cost: 0, value, expected, water: 1_234_567, evidence: Vec::new() };
        let stored = StoredFinding { id: 1, meter: 1, finding, last_day, opened_at: 1, closed_at: None };
        message(&stored, &MeterPlace { name: "m1".to_owned(), ..Default::default() }, Unit::KWH, &Tariffs::default())
    }

    #[test]
    fn every_kind_has_its_code_and_says_what_to_check() {
        for kind in Kind::ALL {
            let finding = shown(kind, [1, 2]);
            assert_eq!((finding.kind.as_str(), finding.check.is_empty()), (kind.name(), false));
        }
    }

    #[test]
    fn a_sentence_has_rounded_amounts() {
        let expected = "meter m1 has a ΔT of 12.3 K, against a target of 30.0 K: 1.24 m3 of excess water a day";
        assert_eq!(shown(Kind::PoorCooling, [12_345, 30_000]).what, expected);
        assert_eq!(
            shown(Kind::StuckMeter, [0, 170_000_000]).what,
            "meter m1 counts 0 kWh a day where 47.2 kWh are usual"
        );
        assert_eq!(shown(Kind::CalibrationDue, [-5, 90]).what, "the calibration of meter m1 is valid until 2026-10-31");
    }
}
