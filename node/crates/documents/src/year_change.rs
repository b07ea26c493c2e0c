//! The table that says why a statement's total differs from that of a year earlier.

use api_messages::admin::{Statement, YearChange};

use crate::document::Table;
use crate::language::Language;

pub(crate) fn table(change: &YearChange, statement: &Statement, language: Language) -> Table {
    let title = ["Costs against last year", "费用与去年相比", "Ihre Kosten gegenüber dem Vorjahr"];
    let headings = [["Item", "项目", "Posten"], [language.unit(&statement.currency); 3]];
    let mut table = Table::new(language, title, headings, &[1]);
    let earlier = language.pick(["Total last year", "去年合计", "Gesamtbetrag im Vorjahr"]);
    table.add([
        &format!("{earlier}\n{}", language.days(&change.from, &change.to)),
        &language.number(&change.earlier_total),
    ]);
    let parts = [
        (
            [
                "Change of your use\nat last year's prices",
                "用量变化\n按去年价格",
                "Geänderter Verbrauch\nzu den Preisen des Vorjahres",
            ],
            &change.by_use,
        ),
        (["Change of prices", "价格变化", "Geänderte Preise"], &change.by_price),
        (
            [
                "The rest\ntax, floor area and other charges",
                "其他\n税额、面积及其他费用",
                "Übriges\nSteuer, Fläche und weitere Posten",
            ],
            &change.rest,
        ),
    ];
    for (name, amount) in parts {
        let sign = if amount.starts_with('-') { "" } else { "+" };
        table.add_part([language.pick(name), &format!("{sign}{}", language.number(amount))]);
    }
    let total = language.money(&statement.total, &statement.currency);
    table.add_total([language.pick(["Total this year", "今年合计", "Gesamtbetrag in diesem Jahr"]), &total]);
    table
}
