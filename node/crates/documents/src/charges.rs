//! One charge in words: its name, how it is calculated, and what it rests on.

use api_messages::admin::{BillRemark, Charge, TermCharge, TermPart};
use billing::Decimal;

use crate::language::{Language, Words};
use crate::words::{ITEMS, ONE_PERIOD, PERIODS, REMARKS};

const PRICE_DECIMALS: u32 = 4;
const BASES: &Words = &[
    (
        "registers",
        [
            "weighted by volume, from the meter's registers",
            "按水量加权，取自热表的累计寄存器",
            "nach Volumen gewichtet, aus den Registern des Zählers",
        ],
    ),
    (
        "imported",
        [
            "weighted by volume, from imported means",
            "按水量加权，取自导入的平均值",
            "nach Volumen gewichtet, aus übernommenen Mittelwerten",
        ],
    ),
    (
        "readings",
        [
            "weighted by volume, from the meter's readings",
            "按水量加权，取自热表读数",
            "nach Volumen gewichtet, aus den Ablesungen des Zählers",
        ],
    ),
];

pub(crate) fn name(charge: &Charge, language: Language) -> String {
    let item = language.word(ITEMS, &charge.item);
    match charge.name.as_str() {
        "" => item.to_owned(),
        name if charge.item.ends_with("-difference") => format!("{name}\n{item}"),
        name => name.to_owned(),
    }
}

/// `90 m² × 12 EUR/m² × 0.5 terms`; of a pool, `2,160.00 EUR × 70 m² × 450/1000 ÷ 200 m²`. Further lines are remarks.
pub(crate) fn calculation(charge: &Charge, currency: &str, language: Language) -> String {
    match &charge.term {
        Some(term) if term.due.is_empty() => return String::new(),
        Some(term) if !term.parts.is_empty() => return by_parts(term, currency, language),
        _ => {}
    }
    let unit = match charge.unit.as_str() {
        "units" => language.pick(["unit", "单位", "Einh."]),
        "homes" => language.pick(["home", "户", "Nutzeinheit"]),
        "devices" => language.pick(["device", "台", "Gerät"]),
        other => language.unit(other),
    };
    let per_unit = format!("{}{}{unit}", language.unit(currency), if unit.is_empty() { "" } else { "/" });
    let price = language.money(&charge.price, &per_unit);
    let periods = if charge.fraction.is_empty() {
        language.number(&charge.periods)
    } else {
        fraction(&charge.fraction, language)
    };
    if !charge.pool.is_empty() {
        let [own, all] = [&charge.quantity, &charge.all_quantity].map(|number| language.quantity(number, &charge.unit));
        let part = if periods.is_empty() { periods } else { format!(" × {periods}") };
        let pool = language.money(&charge.pool, currency);
        return format!(
            "{pool} × {own}{part} ÷ {all}\n{}",
            language.approximate_price(&charge.price, PRICE_DECIMALS, &per_unit)
        );
    }
    let quantity = charge.term.as_ref().map_or(&charge.quantity, |term| &term.quantity);
    let (base, quantity) =
        in_zone(charge, quantity, currency).unwrap_or((charge.band_amount.clone(), quantity.clone()));
    let mut product =
        if unit.is_empty() { price } else { format!("{} × {price}", language.quantity(&quantity, &charge.unit)) };
    if !base.is_empty() {
        let amount = language.money(&base, currency);
        product = if charge.price == "0" { amount } else { format!("({amount} + {product})") };
    }
    if let Some(term) = &charge.term {
        let product = if term.measure.is_empty() { product } else { by_temperature(charge, term, currency, language) };
        return with_billed(product, term, currency, language);
    }
    if !periods.is_empty() {
        let is_one = charge.periods == "1" || !charge.fraction.is_empty();
        product =
            format!("{product} × {periods} {}", language.word(if is_one { ONE_PERIOD } else { PERIODS }, &charge.per));
    }
    if charge.item == "cap" { language.fill(["at most #", "上限 #", "höchstens #"], &product) } else { product }
}

/// Returns what the zones below that of `charge` come to, and the part of `quantity` that is in its own. `None` unless it has zones.
fn in_zone(charge: &Charge, quantity: &str, currency: &str) -> Option<(String, String)> {
    let from: Decimal = charge.zone_from.parse().ok()?;
    let below =
        charge.band_amount.parse::<Decimal>().unwrap_or_default() + from * charge.price.parse::<Decimal>().ok()?;
    let in_cents = billing::money(below, currency);
    let below = if in_cents == below { in_cents } else { below.normalize() };
    Some((below.to_string(), (quantity.parse::<Decimal>().ok()? - from).normalize().to_string()))
}

/// Returns the calculation of a term whose price has changed: one product for the days of each price.
fn by_parts(term: &TermCharge, currency: &str, language: Language) -> String {
    let product = |part: &TermPart| {
        let TermPart { from, to, quantity, unit, price, band_amount, degrees, heat_charge, is_limited } = part.clone();
        let own = TermCharge { quantity, degrees, heat_charge, is_limited, parts: Vec::new(), ..term.clone() };
        let own = TermCharge { billed: Decimal::ZERO.to_string(), ..own };
        let charge = Charge { unit, price, band_amount, term: Some(own), ..Charge::default() };
        format!("{} ({})", calculation(&charge, currency, language), language.days(&from, &to))
    };
    with_billed(Vec::from_iter(term.parts.iter().map(product)).join("\n+ "), term, currency, language)
}

fn fraction(fraction: &str, language: Language) -> String {
    fraction
        .split_once('/')
        .map_or_else(|| fraction.to_owned(), |(part, whole)| format!("{}/{whole}", language.number(part)))
}

fn by_temperature(charge: &Charge, term: &TermCharge, currency: &str, language: Language) -> String {
    if term.degrees.is_empty() {
        return language.pick(["no bonus and no surcharge", "无奖惩", "weder Bonus noch Zuschlag"]).to_owned();
    }
    let degrees = language.quantity(&term.degrees, "K");
    let product = if term.heat_charge.is_empty() {
        let per_unit = format!("{}/({}·K)", language.unit(currency), charge.unit);
        format!(
            "{degrees} × {} × {}",
            language.money(&charge.price, &per_unit),
            language.quantity(&term.quantity, &charge.unit)
        )
    } else {
        format!(
            "{degrees} × {} × {}",
            language.quantity(&charge.price, "%/K"),
            language.money(&term.heat_charge, currency)
        )
    };
    let limited = ["\nlimited as the price list says", "\n已按价目表封顶", "\nlaut Preisliste begrenzt"];
    product + if term.is_limited { language.pick(limited) } else { "" }
}

fn with_billed(product: String, term: &TermCharge, currency: &str, language: Language) -> String {
    if term.billed.parse::<Decimal>().is_ok_and(|billed| billed.is_zero()) {
        return product;
    }
    let billed = ["less # that were billed for these days", "减去这些日期已计费的 #", "abzüglich schon berechneter #"];
    format!(
        "{product}\n= {}, {}",
        language.money(&term.due, currency),
        language.fill(billed, &language.money(&term.billed, currency))
    )
}

/// What its quantity rests on.
pub fn explanation(charge: &Charge, language: Language) -> Vec<String> {
    let mut lines = Vec::new();
    if !charge.peak_days.is_empty() {
        let day = |text: &str| text.parse().map(|day| language.day(day)).unwrap_or_default();
        let days =
            charge.peak_days.iter().map(|peak| format!("{} ({})", day(&peak.day), language.quantity(&peak.kw, "kW")));
        let texts = ["the mean of your highest days: #", "最高用热日的平均值：#", "Mittel Ihrer höchsten Tage: #"];
        lines.push(language.fill(texts, &Vec::from_iter(days).join(", ")));
    }
    if !charge.zone_from.is_empty() {
        let texts = [
            "the first amount is for the first #",
            "第一项金额为前 # 的费用",
            "der erste Betrag gilt für die ersten #",
        ];
        lines.push(language.fill(texts, &language.quantity(&charge.zone_from, &charge.unit)));
    } else if !charge.band_amount.is_empty() && charge.price == "0" {
        lines.push(language.fill(["for #", "按 # 计", "für #"], &language.quantity(&charge.quantity, &charge.unit)));
    }
    let Some(term) = charge.term.as_ref().filter(|term| !term.due.is_empty()) else { return lines };
    if term.from != charge.from || term.to != charge.to {
        lines.push(
            language.fill(["calculated for #", "按#计算", "berechnet für #"], &language.days(&term.from, &term.to)),
        );
    }
    let figure = |texts: [&str; 3], number: &str, unit: &str| {
        (!number.is_empty()).then(|| language.fill(texts, &language.quantity(number, unit)))
    };
    let is_return = term.measure == "return";
    let unit = if is_return { "°C" } else { "K" };
    let mean = if is_return {
        ["mean return #", "平均回水温度 #", "mittlerer Rücklauf #"]
    } else {
        ["mean ΔT #", "平均温差 #", "mittlere Spreizung #"]
    };
    let figures = [
        figure(mean, &term.figure, unit),
        figure(["expected #", "参考值 #", "Sollwert #"], &term.reference, unit),
        figure(["at a mean supply of #", "平均供水温度 #", "bei mittlerem Vorlauf #"], &term.supply, "°C"),
    ];
    let figures = Vec::from_iter(figures.into_iter().flatten());
    let basis = term.own.as_ref().and_then(|own| language.find(BASES, &own.temperatures.as_ref()?.basis));
    if !figures.is_empty() {
        lines.push(figures.join(", "));
        lines.extend(basis.filter(|_| is_return || !term.supply.is_empty()).map(str::to_owned));
    }
    lines
}

/// Why the quantity of a share is not what the home's devices counted, and what its part of the period is.
pub(crate) fn remarks(charge: &Charge, language: Language) -> Vec<String> {
    let mut lines = Vec::from_iter(charge.remarks.iter().map(|remark| remark_text(remark, &charge.unit, language)));
    if !charge.pool.is_empty() && !charge.periods.is_empty() {
        let texts = if charge.fraction.is_empty() && charge.item.starts_with("heating") {
            // Release 0.3.0 has not noted which.
            [
                "# is your part of the period, by days or degree days",
                "# 为本户在计费周期中所占比例（按天数或度日数）",
                "# ist Ihr Anteil am Zeitraum, nach Tagen oder Gradtagen",
            ]
        } else if charge.is_by_degree_days {
            [
                "# is your part of the period, by degree days",
                "# 为本户在计费周期中所占比例（按度日数）",
                "# ist Ihr Anteil am Zeitraum, nach Gradtagen",
            ]
        } else {
            [
                "# is your part of the period, by days",
                "# 为本户在计费周期中所占比例（按天数）",
                "# ist Ihr Anteil am Zeitraum, nach Tagen",
            ]
        };
        let part = if charge.fraction.is_empty() {
            language.number(&charge.periods)
        } else {
            fraction(&charge.fraction, language)
        };
        lines.push(language.fill(texts, &part));
    }
    lines
}

fn remark_text(remark: &BillRemark, unit: &str, language: Language) -> String {
    let text = language.word(REMARKS, &remark.code);
    let Some((quantity, factor)) = remark.parameters.get("quantity").zip(remark.parameters.get("factor")) else {
        return text.to_owned();
    };
    let quantity = language.approximately(quantity, 2);
    let unit = language.unit(unit);
    if remark.code == "by-building-mean" {
        format!("{text}: {quantity} {unit}/m² × {} m²", language.approximately(factor, 2))
    } else {
        format!("{text}: {quantity} {unit} × {}", language.approximately(factor, 3))
    }
}
