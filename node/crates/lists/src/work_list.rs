//! Findings as a table for those who go on site. Programs may rely on the order of its columns: add at the end.

use std::io::{self, Cursor};

use api_messages::admin::Finding;
use message_codes::{Definition, finding, indication};

use crate::csv_writer::{BYTE_ORDER_MARK, CsvWriter};
use crate::language::Language;
use crate::sheet::{Cell, XlsxWriter};

/// In English, Chinese and German.
const HEADINGS: [[&str; 3]; 18] = [
    ["finding", "编号", "Befund"],
    ["kind", "类型", "Art"],
    ["state", "状态", "Status"],
    ["place", "位置", "Ort"],
    ["name", "户名", "Name"],
    ["meter", "热表", "Zähler"],
    ["line", "线路", "Linie"],
    ["since", "开始日期", "seit"],
    ["what", "问题", "Feststellung"],
    ["check", "现场检查", "Prüfung vor Ort"],
    ["heat_per_day", "每日影响热量", "Wärme pro Tag"],
    ["unit", "单位", "Einheit"],
    ["amount_per_day", "每日金额", "Betrag pro Tag"],
    ["currency", "币种", "Währung"],
    ["water_m3_per_day", "每日多用水量（m3）", "Wasser pro Tag (m³)"],
    ["alarm", "告警", "Alarm"],
    ["acknowledged_by", "确认人", "quittiert von"],
    ["note", "备注", "Notiz"],
];

pub type Row = [Cell; HEADINGS.len()];

#[derive(Debug, Clone, Copy)]
pub enum Format {
    Xlsx,
    Csv { has_byte_order_mark: bool },
}

/// What was found, and what to check.
fn sentences(it: &Finding, language: Language) -> (String, &str) {
    let all = [(finding::ALL, &it.kind), (indication::ALL, &it.indication)].into_iter();
    let translated = |(all, code): (&'static [Definition], &String)| {
        let advice = all.iter().find(|known| known.code == code)?.advice.as_ref()?;
        let check = language.pick([advice.remedy_en, advice.remedy_zh, advice.remedy_de]);
        Some((language.sentence(all, code, &it.parameters)?, check))
    };
    let joined = |(what, _): (String, _), (more, check)| {
        (what + language.pick([": ", "：", ": "]) + String::as_str(&more), check)
    };
    all.filter_map(translated).reduce(joined).unwrap_or_else(|| (it.what.clone(), &it.check))
}

/// `name` is that of the household.
pub fn row(it: &Finding, name: &str, language: Language) -> Row {
    let (what, check) = sentences(it, language);
    let (text, alarm) = (|text: &str| Cell::Text(text.to_owned()), it.alarm.clone().unwrap_or_default());
    [
        Cell::Number(it.id.to_string()),
        text(&it.kind),
        text(language.pick(if it.closed_at == 0 {
            ["open", "未关闭", "offen"]
        } else {
            ["closed", "已关闭", "geschlossen"]
        })),
        text(&it.path),
        text(name),
        text(&it.meter),
        text(&it.line),
        Cell::day(&it.since),
        Cell::Text(what),
        text(check),
        Cell::Number(it.cost.to_string()),
        text(&it.unit),
        Cell::Number(it.cost_amount.clone()),
        text(&it.currency),
        Cell::Number(it.water_m3.to_string()),
        Cell::Number(it.alarm.as_ref().map(|alarm| alarm.number.to_string()).unwrap_or_default()),
        Cell::Text(alarm.acknowledged_by),
        Cell::Text(alarm.note),
    ]
}

pub fn file(rows: &[Row], language: Language, format: Format) -> io::Result<Vec<u8>> {
    let header = HEADINGS.map(|heading| language.pick(heading).to_owned());
    if let Format::Csv { has_byte_order_mark } = format {
        let mut csv = CsvWriter::new(Vec::from(if has_byte_order_mark { BYTE_ORDER_MARK } else { "" }));
        csv.row(header)?;
        rows.iter().try_for_each(|row| csv.cells(row))?;
        return csv.finish();
    }
    let (mut xlsx, mut file) = (XlsxWriter::in_memory(), Cursor::new(Vec::new()));
    xlsx.sheet(language.pick(["findings", "工单", "Befunde"]), header.into()).map_err(io::Error::other)?;
    rows.iter().try_for_each(|row| xlsx.row(row)).map_err(io::Error::other)?;
    xlsx.finish(&mut file).map_err(io::Error::other)?;
    Ok(file.into_inner())
}

#[cfg(test)]
mod tests {
    use calamine::{Data, Reader as _, Xlsx};

    use super::*;

    fn written(language: Language, format: Format) -> Vec<u8> {
        let parameters = [("meter", "m1"), ("water", "0.4")].map(|(name, value)| (name.to_owned(), value.to_owned()));
        let (kind, since) = ("valve-leak".to_owned(), "2026-11-01".to_owned());
        let finding = Finding { id: 7, kind, since, cost: 12.5, parameters: parameters.into(), ..Finding::default() };
        file(&[row(&finding, "=Ada", language)], language, format).expect("written")
    }

    #[test]
    fn a_chinese_list_has_chinese_sentences_and_no_name_is_a_formula() {
        let csv =
            String::from_utf8(written(Language::Chinese, Format::Csv { has_byte_order_mark: true })).expect("text");
        assert!(csv.starts_with("\u{FEFF}编号,类型,"), "{csv}");
        assert!(
            csv.contains("7,valve-leak,未关闭,,'=Ada,,,2026-11-01,热表 m1 在阀门关闭时每天仍有 0.4 m3 流量,"),
            "{csv}"
        );
    }

    #[test]
    fn a_workbook_has_the_cost_as_a_number() {
        let mut book = Xlsx::new(Cursor::new(written(Language::English, Format::Xlsx))).expect("a workbook");
        let sheet = book.worksheet_range("findings").expect("its sheet");
        assert_eq!(
            [sheet.get((0, 10)), sheet.get((1, 10))],
            [Some(&Data::from("heat_per_day")), Some(&Data::Float(12.5))]
        );
    }
}
