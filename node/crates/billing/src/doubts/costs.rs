//! The costs of a building: fuel covers each day once, and no kind is far from that of the run before.

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use super::{differ, invoices};
use crate::costs::{Cost, CostKind};
use crate::days::Days;
use crate::place::BUILDING;
use crate::slice::Terms;
use crate::statement::{Issued, Statement};
use crate::tariffs::money;

const CHANGE: Decimal = Decimal::TWO;
/// The inverse of the share of all costs from which a kind is compared.
const MATERIAL_DIVISOR: i64 = 10;

pub(super) fn check(terms: Terms<'_>, statements: &[Statement], before: &[Issued]) -> Vec<Message> {
    let Some((statement, sharing)) = statements.iter().find_map(|it| Some((it, it.sharing.as_ref()?))) else {
        return Vec::new();
    };
    let building = statement.place.top(BUILDING).path();
    let has_stock = sharing.costs.iter().any(|cost| cost.kind == CostKind::Stock.name());
    let mut doubts = if has_stock { Vec::new() } else { fuel(terms, &building) };
    doubts.extend(invoices::check(statement, sharing));
    let remainders = sharing.groups.iter().filter(|group| group.is_remainder);
    doubts.extend(remainders.map(|_| coded!(remark::GroupByRemainder { building })));
    let earlier = before.iter().find_map(|it| Some((it.period, it.statement.sharing.as_ref()?)));
    if let Some(((period, earlier), total)) = earlier.zip(statement.amount.as_ref()) {
        let currency = &total.currency;
        let by_days = Decimal::from(terms.period.count()) / Decimal::from(period.count());
        let by_heat = number(&sharing.heat_kwh).checked_div(number(&earlier.heat_kwh)).filter(|ratio| !ratio.is_zero());
        let is_alike = !differ(by_days, Decimal::ONE, Decimal::new(12, 1)) && period.count() > 300;
        for kind in CostKind::ALL {
            // Without a main meter, only years have the same need of fuel.
            let scale = if kind == CostKind::Fuel { by_heat.or(is_alike.then_some(by_days)) } else { Some(by_days) };
            let Some(before) = scale.map(|scale| money(sum(earlier, kind) * scale, currency)) else { continue };
            let now = money(sum(sharing, kind), currency);
            let is_material = before.max(now) * Decimal::from(MATERIAL_DIVISOR) >= number(&sharing.total);
            if is_material && differ(before, now, CHANGE) {
                doubts.push(coded!(remark::CostsChanged { building, kind: kind.name(), before, now, currency }));
            }
        }
    }
    doubts
}

fn number(text: &str) -> Decimal {
    text.parse().unwrap_or_default()
}

fn sum(sharing: &api::CostSharing, kind: CostKind) -> Decimal {
    let with_stock = |own: CostKind| if own == CostKind::Stock { CostKind::Fuel } else { own };
    let costs = sharing.costs.iter().filter(|cost| CostKind::of(&cost.kind, &cost.name).map(with_stock) == Ok(kind));
    costs.map(|cost| number(&cost.amount)).sum()
}

/// Returns a doubt for each span of the period that has no invoice for fuel, or two. A credit and a standing charge do not count as
/// invoices.
fn fuel(terms: Terms<'_>, building: &str) -> Vec<Message> {
    let is_invoice =
        |cost: &&Cost| cost.kind == CostKind::Fuel && cost.amount > Decimal::ZERO && cost.days.meets(terms.period);
    let mut invoices: Vec<&Cost> = terms.costs.iter().filter(is_invoice).collect();
    invoices.retain(|cost| !cost.is_standing_charge(terms.costs));
    invoices.sort_by_key(|cost| cost.days);
    let gap = |days: Days| coded!(remark::FuelMissing { building, from: days.from, to: days.to });
    let mut doubts = Vec::new();
    let mut last: Option<&Cost> = None;
    for cost in invoices {
        let covered = last.map_or(terms.period.from, |last| last.days.to);
        doubts.extend(Days::new(covered, cost.days.from).ok().map(gap));
        if let Some((other, twice)) = last.zip(Days::new(cost.days.from, covered.min(cost.days.to)).ok()) {
            doubts.push(coded!(remark::FuelTwice {
                building,
                name: cost.name,
                other: other.name,
                from: twice.from,
                to: twice.to
            }));
        }
        last = last.filter(|last| last.days.to > cost.days.to).or(Some(cost));
    }
    doubts.extend(last.and_then(|last| Days::new(last.days.to, terms.period.to).ok()).map(gap));
    doubts
}
