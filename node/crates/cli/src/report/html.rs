//! The report of a day as one HTML file that needs nothing else: for a browser, a printer, or an e-mail.

use std::fmt::Write as _;

use client::format::count;
use client::time::Zone;
use protocol::api::admin as api;

use super::day::{Report, Section, group_name, last_read, meter_name, percent, share};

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

pub(super) fn page(report: &Report, zone: &Zone) -> String {
    let title = format!("Readings of {}", report.day);
    let mut page = format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" \
         content=\"width=device-width\"><title>{title}</title>\n<style>{STYLE}</style></head><body>\n<h1>{title}</h1>\n\
         <p>{} &middot; {}</p>\n<div class=\"share {}\">{}</div>\n<p>{}</p>\n",
        escaped(&report.cluster),
        escaped(&report.zone),
        grade(&report.total),
        percent(&report.total),
        report.headline()
    );
    for section in report.success() {
        page += &section_table(section);
    }
    let reasons: Vec<_> =
        report.reasons().map(|(reason, slots)| format!("{} {}", escaped(&reason), count(slots))).collect();
    if !reasons.is_empty() {
        let _ = writeln!(page, "<h2>Why readings were missed</h2>\n<p>{}</p>", reasons.join(" &middot; "));
    }
    page += &unread_table(report, zone);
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

fn section_table(section: &Section) -> String {
    let mut rows = String::new();
    for group in section.groups.iter().take(ROWS) {
        let width = share(group).unwrap_or(0) / 100;
        let _ = writeln!(
            rows,
            "<tr><td>{}</td><td class=\"n\">{}</td><td class=\"n\">{}</td><td class=\"n\">{}</td><td class=\"n\">{}</td>\
             <td class=\"bar {}\"><i style=\"width:{width}%\"></i></td></tr>",
            escaped(&group_name(group)),
            count(group.due),
            count(group.late),
            count(group.missed + group.unaccounted),
            percent(group),
            grade(group)
        );
    }
    let head = "<th class=\"n\">due</th><th class=\"n\">late</th><th class=\"n\">missed</th><th class=\"n\">read</th><th></th>";
    let by = section.by;
    format!("<h2>By {by}</h2>\n<table><tr><th>{by}</th>{head}</tr>\n{rows}</table>\n{}", more(section.groups.len()))
}

fn unread_table(report: &Report, zone: &Zone) -> String {
    if report.unread.is_empty() {
        return "<h2>Every meter was read</h2>\n".to_owned();
    }
    let mut rows = String::new();
    for row in report.unread.iter().take(ROWS) {
        let cells =
            [meter_name(row), row.line.clone(), row.reason.clone()].map(|text| format!("<td>{}</td>", escaped(&text)));
        let (slots, last_read) = (count(row.slots), escaped(&last_read(row, zone)));
        let _ = writeln!(rows, "<tr>{}<td class=\"n\">{slots}</td><td>{last_read}</td></tr>", cells.concat());
    }
    let head = "<th>meter</th><th>line</th><th>reason</th><th class=\"n\">slots</th><th>last read</th>";
    format!("<h2>Not read</h2>\n<table><tr>{head}</tr>\n{rows}</table>\n{}", more(report.unread.len()))
}

fn more(all: usize) -> String {
    match all.saturating_sub(ROWS) {
        0 => String::new(),
        more => format!("<p>and {} more: see the workbook</p>\n", count(more as u64)),
    }
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::day::example;

    #[test]
    fn names_are_text_and_never_markup() {
        let page = page(&example(), &Zone::named("UTC").expect("a zone"));
        assert!(page.contains("flat &lt;1&gt;") && !page.contains("flat <1>"));
        assert!(page.contains("99.04 %") && page.contains("class=\"bar bad\"") && page.contains("<h2>Not read</h2>"));
    }
}
