//! No text of any kind of letter overlaps another, leaves its page, or is cut.

use api_messages::admin::{
    BillRow, Charge, Co2Division, Cost, CostSharing, Issuer, PeakDay, Run, SharedPart, Statement, StatementInformation,
    Tax, TermCharge, UserGroup, YearChange,
};
use billing::{Averages, Days, MonthlyUse};
use jiff::tz::TimeZone;

use super::layout::{Mark, PAGE, pages};
use crate::document::{Block, Document, Envelope};
use crate::information::Informed;
use crate::printed::{Corrected, Printed};
use crate::tests::{printed, run, with};
use crate::{Language, information, logo, statement};

/// A printer leaves so much of each edge blank, pt.
const MARGIN: f32 = 20.0;
/// Sums of widths differ by their order, pt.
const SLACK: f32 = 0.05;

fn shared() -> Statement {
    let part = |name: &str| {
        let part = with!(SharedPart::default(), part: name, joint: "1234567.89", kwh: "1234567", own: "12345.67", of_joint: "617283.95");
        with!(part, amount: "629629.62", by_use: "440740.73", by_area: "188888.89", use_percent: "70", group: "allocators")
    };
    let cost = with!(Cost::default(), name: "Wartung der Heizungsanlage", from: "2026-01-01", to: "2027-01-01", part: "hot-water");
    let cost = with!(cost, amount: "123456.78", quantity: "123456.789", unit: "m3", kwh_per_unit: "11.1234");
    let co2 = with!(Co2Division { step: 10, ..Co2Division::default() }, kg: "181390", area: "3000", kg_per_m2: "60.5", step_from: "52");
    let group = with!(UserGroup::default(), devices: "allocators", kwh: "1234567", area: "12345.67", use_percent: "50", amount: "1.00");
    let sharing = CostSharing {
        costs: vec![cost; 30],
        parts: vec![part("heating"), part("hot-water")],
        groups: vec![group],
        co2: Some(
            with!(co2, landlord_percent: "95", cost: "12951.20", landlord: "12303.64", tenants: "647.56", exception: "restrictions"),
        ),
        ..CostSharing::default()
    };
    let sharing = with!(sharing, total: "1246871.53", fuel_kwh: "2469134", hot_water_kwh: "1234567", hot_water_formula: "2.5 × 9876.5 m³ × 50 K × 1.11");
    let charge = with!(Charge::default(), item: "hot-water-area", from: "2026-11-01", to: "2026-12-01", quantity: "123.45", unit: "m2");
    let charge = with!(charge, pool: "188888.89", all_quantity: "12345.67", price: "15.300012", periods: "0.287671", fraction: "105/365", amount: "543.35");
    let texts = [
        ("building_address", "Friedrich-Ebert-Straße 123a\n12345 Frankfurt"),
        ("contacts", "www.verbraucherzentrale-energieberatung.de"),
    ];
    let information = StatementInformation {
        texts: texts.map(|(name, text)| (name.to_owned(), text.to_owned())).into(),
        ..StatementInformation::default()
    };
    let information =
        with!(information, heated_by: "wood-chips", building_metering: "1234.56", labour: "57.20", co2_cost: "50.77");
    let information = with!(information, heating_kwh: "123456", hot_water_kwh: "2000", weather_factor: "1.12", average_by: "building");
    let statement = Statement {
        sharing: Some(sharing),
        information: Some(information),
        charges: vec![charge],
        days: 365,
        ..printed().statement
    };
    with!(statement, advances: "1200.00", currency: "EUR")
}

fn by_price_list() -> Statement {
    let term = with!(TermCharge::default(), from: "2026-01-01", to: "2027-01-01", quantity: "12345.678", due: "123456.78", billed: "696.00");
    let term = with!(term, measure: "return", degrees: "5.25", figure: "45.25", reference: "40", supply: "75.5");
    let charge = with!(Charge::default(), name: "Rücklauftemperaturzuschlag", from: "2026-11-01", to: "2026-11-15", unit: "MWh", price: "2.1234");
    let peak = with!(PeakDay::default(), day: "2026-01-15", kw: "1234.5");
    let capacity = with!(charge.clone(), quantity: "1234.5", unit: "kW", band_amount: "33216.00", periods: "0.5", per: "term", amount: "12345.67");
    let charges = vec![Charge { term: Some(term), ..charge }, Charge { peak_days: vec![peak; 3], ..capacity }];
    let tax =
        with!(Tax::default(), percent: "19", net: "123456.78", tax: "23456.79", from: "2026-11-01", to: "2026-11-15");
    Statement { charges, taxes: vec![tax], ..printed().statement }
}

/// Returns each kind of statement and a monthly information, as `envelope` sends them.
fn letters(envelope: &Envelope) -> Vec<Document> {
    let change = with!(YearChange::default(), from: "2025-11-01", to: "2025-12-01", earlier_total: "123456.78", by_use: "-1.00", by_price: "2.00");
    let mut rows = printed().rows;
    let allocator = with!(rows.first().cloned().unwrap_or_default(), counter: "allocator_units", rating_factor: "1.234", rated_units: "6787.6");
    rows.extend(std::iter::repeat_n::<BillRow>(allocator, 20));
    let first = Run { corrects: 0, ..run("issued") };
    let runs =
        [with!(first.clone(), from: "2026-01-01"), first, run("draft"), Run { corrected_by: 9, ..run("issued") }];
    let mut letters = Vec::new();
    for statement in [printed().statement, by_price_list(), shared(), with!(shared(), account: "", name: "")] {
        let corrected = Corrected { number: "7-000001".to_owned(), issued_at: 1_796_166_000_000 };
        let printed = Printed {
            statement,
            rows: rows.clone(),
            year_change: Some(change.clone()),
            corrected: Some(corrected),
            ..printed()
        };
        letters.extend(runs.iter().map(|run| statement::document(run, &TimeZone::UTC, &printed, envelope)));
    }
    let used = MonthlyUse {
        place: billing::Place::of(&printed().statement.place),
        account: "A-1001".to_owned(),
        name: "Ada".to_owned(),
        days: Days::parse("2026-09-10", "2026-10-01").expect("a period"),
        heating_kwh: Some(123_456.into()),
        hot_water_kwh: Some(1_234.into()),
        area: None,
        is_shared: true,
        is_estimated: true,
        problem: String::new(),
    };
    let informed =
        Informed { used: &used, month_before: Some(&used), year_before: None, averages: &Averages::default() };
    letters.push(information::document(informed, envelope));
    letters
}

/// Returns an envelope with ordinary texts, and one with the longest that can be entered.
fn envelopes(language: Language) -> [Envelope; 2] {
    let long = "Wohnungsbau Nord ".repeat(8).get(..128).expect("ASCII").to_owned();
    [("Stadtwerke Ulm", 1), (long.as_str(), 4)].map(|(line, lines)| {
        let text = vec![line; lines].join("\n");
        let issuer = Issuer { due_days: 30, logo: logo::tests::png(), ..Issuer::default() };
        Envelope {
            language,
            issuer: Some(with!(issuer, name: line, address: &text, contact: &text, note: &text)),
            address: text,
        }
    })
}

/// Returns the text of a mark that no other may cover, with its left, top, right and bottom.
fn bounds(mark: &Mark) -> Option<(String, [f32; 4])> {
    match mark {
        Mark::Text([left, top], line) => {
            let text = line.glyphs.iter().map(|glyph| glyph.character).collect();
            Some((text, [*left, *top, left + line.width(), top + line.height()]))
        }
        Mark::Logo([left, top, width, height]) => Some(("logo".to_owned(), [*left, *top, left + width, top + height])),
        Mark::Box(..) => None,
    }
}

fn texts(document: &Document) -> Vec<&String> {
    let mut texts = Vec::from_iter(document.facts.iter().flatten().chain(&document.addressee).chain([&document.title]));
    for block in &document.blocks {
        match block {
            Block::Result(pair) => texts.extend(pair),
            Block::Text(text) | Block::Warning(text) => texts.push(text),
            Block::Table(table) => {
                texts.extend(table.columns.iter().map(|column| &column.heading));
                texts.extend(table.lines.iter().flat_map(|line| &line.cells));
            }
            Block::Chart(chart) => texts.extend(chart.bars.iter().flat_map(|bar| [&bar.name, &bar.value])),
            Block::Links(..) => {}
        }
    }
    texts
}

fn faults(document: &Document) -> Vec<String> {
    let mut faults = Vec::new();
    let mut lines = String::new();
    for page in pages(document) {
        let marks = Vec::from_iter(page.iter().filter_map(bounds));
        for (nth, (text, [left, top, right, bottom])) in marks.iter().enumerate() {
            lines.extend([text, "\n"]);
            if left.min(*top) < MARGIN || *right > PAGE[0] - MARGIN || *bottom > PAGE[1] - MARGIN {
                faults.push(format!("{text} leaves the page"));
            }
            for (other, [other_left, other_top, other_right, other_bottom]) in marks.iter().take(nth) {
                let width = right.min(*other_right) - left.max(*other_left);
                let height = bottom.min(*other_bottom) - top.max(*other_top);
                faults.extend((width > SLACK && height > SLACK).then(|| format!("{text} overlaps {other}")));
            }
        }
    }
    // A line may end after a hyphen, and between Chinese characters.
    let may_break = |c: char| c.is_whitespace() || c == '-' || c > '\u{2E80}';
    let words = texts(document).into_iter().flat_map(|text| text.split(may_break));
    faults.extend(words.filter(|word| !lines.contains(word)).map(|word| format!("{word} is cut")));
    faults
}

#[test]
fn no_text_of_any_letter_overlaps_or_is_cut_in_any_language() {
    for envelope in Language::ALL.into_iter().flat_map(|(_, language)| envelopes(language)) {
        for (nth, letter) in letters(&envelope).iter().enumerate() {
            assert_eq!(faults(letter), [""; 0], "letter {nth} in {:?}", envelope.language);
        }
    }
}

#[test]
fn a_vacancy_goes_to_the_owner_and_the_sum_of_allocators_stands_below_them() {
    let [envelope, _] = envelopes(Language::German);
    let letters = letters(&envelope);
    let vacancy = letters.iter().find(|it| it.addressee.contains(&"An den Eigentümer".to_owned())).expect("one");
    let texts = texts(vacancy);
    let position = |text: &str| texts.iter().position(|it| it.starts_with(text));
    assert!(position("Leerstand").is_some());
    assert_eq!(["Nachzahlung", "Fällig am"].map(position), [None; 2]);
    assert!(position("Summe der bewerteten").is_some_and(|sum| Some(sum) < position("B3")));
}
