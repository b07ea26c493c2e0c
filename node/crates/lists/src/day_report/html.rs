//! The report of a day as one HTML file that needs nothing else: for a browser, a printer, or an e-mail.

use std::fmt::Write as _;

use api_messages::admin as api;

use super::{MISSED, Report, Section, UNREAD_COLUMNS, group_name, meter_name, percent, share};
use crate::language::Language;

/// Rows of a table, at most: who needs all takes the XLSX file.
const ROWS: usize = 200;

const STYLE: &str = "\
:root{color-scheme:light dark;--text:#1c2126;--soft:#66707a;--rule:#dfe3e7;--page:#fff;--good:#2e7d4f;--fair:#b7791f;--bad:#c0392b}
@media(prefers-color-scheme:dark){:root{--text:#e6e9ec;--soft:#98a2ac;--rule:#333a41;--page:#16191c;--good:#5fbf87;--fair:#e0a84a;--bad:#ee7a6b}}
body{font:15px/1.5 system-ui,sans-serif;color:var(--text);background:var(--page);max-width:60rem;margin:2.5rem auto;padding:0 1.25rem}
h1{font-size:1.5rem;margin:0}h2{font-size:1.05rem;margin:2.25rem 0 .5rem}p{margin:.25rem 0;color:var(--soft)}
.share{font-size:3rem;font-weight:600;line-height:1.1;margin:1.25rem 0 .25rem;color:var(--good)}
.fair{color:var(--fair)}.bad{color:var(--bad)}
table{border-collapse:collapse;width:100%}th,td{padding:.35rem .75rem .35rem 0;text-align:left;border-bottom:1px solid var(--rule)}
th{font-weight:600;color:var(--soft);font-size:.85rem}.n{text-align:right;font-variant-numeric:tabular-nums}
.bar{width:9rem}.bar i{display:block;height:.5rem;border-radius:.25rem;background:var(--good)}.bar.fair i{background:var(--fair)}.bar.bad i{background:var(--bad)}
@media print{body{margin:0;max-width:none}}";

pub fn page(report: &Report, language: Language) -> String {
    let title = language.pick(["Readings of ", "抄表日报 ", "Ablesungen vom "]).to_owned() + &language.day(report.day);
    let code = language.pick(["en", "zh", "de"]);
    let mut page = format!(
        "<!doctype html>\n<html lang=\"{code}\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" \
         content=\"width=device-width\"><title>{title}</title>\n<style>{STYLE}</style></head><body>\n<h1>{title}</h1>\n\
         <p>{} &middot; {}</p>\n<div class=\"share {}\">{}</div>\n<p>{}</p>\n",
        escaped(&report.cluster),
        escaped(report.zone_name()),
        grade(&report.total),
        percent(&report.total, language),
        report.headline(language)
    );
    page.extend(report.note(language).map(|note| format!("<p>{note}</p>\n")));
    for section in report.success() {
        page += &section_table(section, language);
    }
    let reasons: Vec<_> = report
        .reasons()
        .map(|(reason, slots)| format!("{} {}", escaped(&language.reason(&reason)), language.count(slots)))
        .collect();
    if !reasons.is_empty() {
        let why = language.pick(["Why readings were missed", "缺抄原因", "Warum Ablesungen fehlen"]);
        let _ = writeln!(page, "<h2>{why}</h2>\n<p>{}</p>", reasons.join(" &middot; "));
    }
    page += &unread_table(report, language);
    page + "</body></html>\n"
}

/// The class that colours a share.
fn grade(group: &api::LedgerGroup) -> &'static str {
    match share(group) {
        None | Some(9_900..) => "good",
        Some(9_500..) => "fair",
        Some(_) => "bad",
    }
}

fn section_table(section: &Section, language: Language) -> String {
    let mut rows = String::new();
    for group in section.groups.iter().take(ROWS) {
        let width = share(group).unwrap_or(0) / 100;
        let _ = writeln!(
            rows,
            "<tr><td>{}</td><td class=\"n\">{}</td><td class=\"n\">{}</td><td class=\"n\">{}</td><td class=\"n\">{}</td>\
             <td class=\"bar {}\"><i style=\"width:{width}%\"></i></td></tr>",
            escaped(&group_name(group)),
            language.count(group.due),
            language.count(group.late),
            language.count(group.missed + group.unaccounted),
            percent(group, language),
            grade(group)
        );
    }
    let [by, due, late, read] = [section.by, "due", "late", "read"].map(|name| language.heading(name));
    let head =
        [due, late, language.pick(MISSED).to_owned(), read].map(|name| format!("<th class=\"n\">{name}</th>")).concat();
    let (each, more) = (language.pick(["By ", "按", "Je "]), more(section.groups.len(), language));
    format!("<h2>{each}{by}</h2>\n<table><tr><th>{by}</th>{head}<th></th></tr>\n{rows}</table>\n{more}")
}

fn unread_table(report: &Report, language: Language) -> String {
    if report.unread.is_empty() {
        return format!(
            "<h2>{}</h2>\n",
            language.pick(["Every meter was read", "所有表均已抄到", "Alle Zähler wurden abgelesen"])
        );
    }
    let mut rows = String::new();
    for row in report.unread.iter().take(ROWS) {
        let cells = [meter_name(row), row.line.clone(), language.reason(&row.reason)]
            .map(|text| format!("<td>{}</td>", escaped(&text)));
        let (slots, last_read) = (language.count(row.slots), escaped(&report.last_read(row, language)));
        let _ = writeln!(rows, "<tr>{}<td class=\"n\">{slots}</td><td>{last_read}</td></tr>", cells.concat());
    }
    let [meter, line, reason, slots, last] = UNREAD_COLUMNS.map(|name| language.heading(name));
    let head = format!("<th>{meter}</th><th>{line}</th><th>{reason}</th><th class=\"n\">{slots}</th><th>{last}</th>");
    let title = language.pick(["Not read", "未抄到", "Nicht abgelesen"]);
    format!("<h2>{title}</h2>\n<table><tr>{head}</tr>\n{rows}</table>\n{}", more(report.unread.len(), language))
}

fn more(all: usize, language: Language) -> String {
    let text = language.pick([
        "and # more: see the workbook",
        "另有 # 行：见 XLSX 文件",
        "und # weitere: siehe die XLSX-Datei",
    ]);
    match all.saturating_sub(ROWS) {
        0 => String::new(),
        more => format!("<p>{}</p>\n", text.replace('#', &language.count(more as u64))),
    }
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
