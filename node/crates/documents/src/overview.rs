//! The resident's page: for one home, its last months and its room temperatures; and the account's statements.

use api_messages::admin::{Run, Statement};
use billing::{Averages, Decimal, MonthlyUse, Place};
use jiff::ToSpan as _;
use jiff::civil::DateTime;

use crate::document::{Block, Document, Envelope, Table};
use crate::information::{self, Informed, period};
use crate::language::Language;
use crate::statement::{result, title};
use crate::words::{ACCOUNT, HOME, PARTS};

const MONTHS_LISTED: usize = 13;

#[derive(Debug, Clone, Default)]
pub struct Home {
    pub place: Place,
    /// The newest first, and only those with figures.
    pub months: Vec<MonthlyUse>,
    /// Of the newest month.
    pub averages: Averages,
    pub rooms: Vec<Room>,
}

#[derive(Debug, Clone)]
pub struct Room {
    /// Empty: it has none.
    pub name: String,
    pub celsius: Decimal,
    pub at: DateTime,
}

/// A statement with its run, both as its letter has them, and the address of its file.
pub type Offered = (Run, Statement, String);

pub fn document(account: &str, homes: &[Home], statements: &[Offered], envelope: &Envelope) -> Document {
    let language = envelope.language;
    let mut document = Document::letter(envelope, language.pick(["Your heat", "我的用热", "Ihre Wärme"]), "", "");
    document.addressee.clear();
    document.fact(ACCOUNT, account);
    for home in homes {
        match homes.len() {
            1 => document.fact(HOME, &home.place.path()),
            _ => document.blocks.push(Block::Result([language.pick(HOME).to_owned(), home.place.path()])),
        }
        document.blocks.extend(rooms(&home.rooms, language).map(Block::Table));
        document.blocks.extend(months(home, language));
    }
    let link = |(run, statement, address): &Offered| {
        let result = result(run, statement, language).map(|result| result.join(" ")).unwrap_or_default();
        let replaced = language.pick([" (since corrected)", "（已更正）", " (inzwischen berichtigt)"]);
        let days = language.days(&statement.from, &statement.to) + if run.corrected_by > 0 { replaced } else { "" };
        [format!("{} {}\n{days}\n{result}", title(run, statement, language), statement.number), address.clone()]
    };
    let heading = language.pick(["Statements", "账单", "Abrechnungen"]).to_owned();
    document
        .blocks
        .extend((!statements.is_empty()).then(|| Block::Links(heading, statements.iter().map(link).collect())));
    let private = [
        "Whoever has the link to this page can read it. Do not pass it on.",
        "任何持有本页链接的人都能查看本页，请勿转发。",
        "Wer den Link zu dieser Seite hat, kann sie lesen. Geben Sie ihn nicht weiter.",
    ];
    language.pick(private).clone_into(&mut document.footer);
    document
}

/// For whoever has no valid link. Nothing is known of his language.
pub fn notice(is_temporary: bool) -> Document {
    let texts = if is_temporary {
        [
            "This page cannot be shown now. Try again in some minutes.",
            "暂时无法显示本页，请稍后再试。",
            "Diese Seite kann gerade nicht angezeigt werden. Versuchen Sie es in einigen Minuten wieder.",
        ]
    } else {
        [
            "This link is not valid, or not any more. Use that of your latest message, or ask its sender.",
            "此链接无效或已失效。请使用最新邮件中的链接，或联系发件单位。",
            "Dieser Link ist nicht oder nicht mehr gültig. Nehmen Sie den aus Ihrer neuesten Nachricht, oder fragen Sie deren Absender.",
        ]
    };
    let blocks = texts.map(|text| Block::Text(text.to_owned())).into();
    Document { title: "Your heat · 我的用热 · Ihre Wärme".to_owned(), blocks, ..Document::default() }
}

fn rooms(rooms: &[Room], language: Language) -> Option<Table> {
    let headings = [["Room", "房间", "Raum"], ["Measured", "测量时间", "Gemessen"], ["°C"; 3]];
    let mut table = Table::new(language, ["Room temperature", "室温", "Raumtemperatur"], headings, &[2]);
    for Room { name, celsius, at } in rooms {
        let name = if name.is_empty() { language.pick(HOME) } else { name };
        let at = format!("{} {}", language.day(at.date()), at.strftime("%H:%M"));
        table.add([name, &at, &language.number(&format!("{:.1}", celsius.round_dp(1)))]);
    }
    (!rooms.is_empty()).then_some(table)
}

fn months(Home { months, averages, .. }: &Home, language: Language) -> Vec<Block> {
    let Some(used) = months.first() else {
        let none = [
            "There is no monthly information yet.",
            "尚无每月用热信息。",
            "Es gibt noch keine monatliche Verbrauchsinformation.",
        ];
        return vec![Block::Text(language.pick(none).to_owned())];
    };
    let earlier = |by: i8| {
        let month = used.days.from.first_of_month().saturating_sub(by.months());
        months.iter().find(|other| other.days.from.first_of_month() == month)
    };
    let informed = Informed { used, month_before: earlier(1), year_before: earlier(12), averages };
    let mut blocks = information::blocks(informed, language);
    let [heating, hot_water] = ["heating", "hot-water"].map(|part| [language.word(PARTS, part); 3]);
    let title = ["Month by month", "每月用热量", "Monat für Monat"];
    let mut table = Table::new(language, title, [["Month", "月份", "Monat"], heating, hot_water], &[1, 2]);
    for used in months.iter().take(MONTHS_LISTED) {
        let [heating, hot_water] =
            [used.heating_kwh, used.hot_water_kwh].map(|kwh| language.kwh(kwh, used.is_estimated));
        table.add([&period(used, language), &heating, &hot_water]);
    }
    if months.iter().all(|used| used.hot_water_kwh.is_none()) {
        table.columns.pop();
    }
    blocks.extend((months.len() > 1).then_some(Block::Table(table)));
    blocks
}
