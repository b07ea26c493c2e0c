//! The monthly information: heating and hot water in kWh, beside the month before, the year before and a comparable home.

use billing::{Averages, CostPart, Days, MonthlyUse};

use crate::document::{Block, Chart, Document, Envelope};
use crate::language::Language;
use crate::words::{ACCOUNT, HOME, PARTS};

/// All of one account in one home.
#[derive(Debug, Clone, Copy)]
pub struct Informed<'a> {
    pub used: &'a MonthlyUse,
    pub month_before: Option<&'a MonthlyUse>,
    pub year_before: Option<&'a MonthlyUse>,
    pub averages: &'a Averages,
}

pub fn document(informed: Informed<'_>, envelope: &Envelope) -> Document {
    let (used, language) = (informed.used, envelope.language);
    let title =
        language.fill(["Your heat in #", "#用热信息", "Ihr Wärmeverbrauch im #"], &language.month(used.days.from));
    let home = language.home(&used.place.labels(), &used.place.path());
    let mut document = Document::letter(envelope, &title, &used.name, &home);
    document.fact(ACCOUNT, &used.account);
    document.fact(HOME, &home);
    document.blocks = blocks(informed, language);
    document.footer = title;
    document
}

/// The month, or the days of it that the account had.
pub(crate) fn period(used: &MonthlyUse, language: Language) -> String {
    let Days { from, to } = used.days;
    if used.days == Days::month(from) {
        language.month(from)
    } else {
        language.days(&from.to_string(), &to.to_string())
    }
}

pub(crate) fn blocks(informed: Informed<'_>, language: Language) -> Vec<Block> {
    let Informed { used, month_before, year_before, averages } = informed;
    let chart = |part: CostPart| {
        used.kwh(part)?;
        let earlier = |name: [&str; 3], other: Option<&MonthlyUse>| {
            let days = other.map(|other| period(other, language)).unwrap_or_default();
            (
                format!("{}\n{days}", language.pick(name)),
                other.and_then(|it| it.kwh(part)),
                other.is_some_and(|it| it.is_estimated),
            )
        };
        let average = language.pick(["Comparable home", "同类住户平均", "Vergleichbare Wohnung"]);
        let bars = vec![
            (period(used, language), used.kwh(part), used.is_estimated),
            earlier(["Month before", "上月", "Vormonat"], month_before),
            earlier(["Same month last year", "去年同月", "Vorjahresmonat"], year_before),
            (average.to_owned(), used.average(part, averages), false),
        ];
        Some(Block::Chart(Chart::of_heat(language, language.word(PARTS, part.name()), bars)))
    };
    let shared = [
        "These kWh are your share of the heat that your building took.",
        "以上 kWh 为本户分摊的楼栋用热量。",
        "Diese kWh sind Ihr Anteil an der Wärme, die Ihr Gebäude bezogen hat.",
    ];
    let compared = [
        "The comparable home is the average of nearby homes, for your floor area. This is no bill.",
        "同类住户平均为附近住户的平均值，已按本户面积折算。本信息不是账单。",
        "Die vergleichbare Wohnung ist der Durchschnitt benachbarter Wohnungen, umgerechnet auf Ihre Fläche. Dies ist keine Rechnung.",
    ];
    let notes = used.is_shared.then_some(shared).into_iter().chain([compared]);
    let charts = [CostPart::Heating, CostPart::HotWater].into_iter().filter_map(chart);
    charts.chain(notes.map(|note| Block::Text(language.pick(note).to_owned()))).collect()
}
