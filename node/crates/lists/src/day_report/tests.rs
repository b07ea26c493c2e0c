use std::future::ready;
use std::pin::pin;
use std::task::{Context, Poll, Waker};

use jiff::civil::date;

use super::*;
use crate::language::Language::{Chinese, English, German};

fn example() -> Report {
    let total =
        api::LedgerGroup { names: vec!["<b>".to_owned()], due: 1_000, on_time: 904, missed: 96, ..Default::default() };
    let unread = api::Unread { meter: "flat <1>".to_owned(), reason: "line-down".to_owned(), ..Default::default() };
    let sections = ["region", "model", "line", "reason"].map(|by| Section { by, groups: vec![total.clone()] }).into();
    let zone = TimeZone::get("Europe/Berlin").expect("known");
    Report {
        day: date(2026, 3, 29),
        zone,
        cluster: "<b>".to_owned(),
        total,
        sections,
        unread: vec![unread],
        counted_at: None,
    }
}

#[test]
fn a_day_lasts_from_midnight_to_midnight_when_the_clocks_change() {
    assert_eq!(example().span().map(|span| span.to - span.from), Some(23 * 3_600_000));
    assert_eq!([date(1969, 1, 1), Date::MAX].map(|day| Report { day, ..example() }.span()), [None, None]);
}

#[test]
fn names_are_text_and_never_markup() {
    let page = html::page(&example(), English);
    assert!(page.contains("flat &lt;1&gt;") && !page.contains("flat <1>") && !page.contains("<b>"));
    assert!(page.contains("90.40 %") && page.contains("class=\"bar bad\"") && page.contains("<h2>Not read</h2>"));
}

#[test]
fn a_workbook_begins_with_the_meters_that_were_not_read() {
    let sheets = example().sheets(English);
    assert_eq!(Vec::from_iter(sheets.iter().map(|it| &it.name)), ["not read", "by region", "by model", "by line"]);
    assert!(sheets.iter().all(|sheet| sheet.rows.iter().all(|row| row.len() == sheet.header.len())));
}

#[test]
fn headings_reasons_days_and_numbers_are_translated() {
    let mut headings = example().sheets(Chinese).into_iter().flat_map(|it| it.header.into_iter().chain([it.name]));
    assert_eq!(headings.find(|heading| heading.is_ascii()), None);
    let page = html::page(&example(), German);
    for part in ["Ablesungen vom 29.03.2026", "90,40 % von 1.000", "Je Modell", "Linie ausgefallen"] {
        assert!(page.contains(part), "{part}");
    }
}

#[test]
fn the_oldest_sums_that_were_counted_in_advance_are_noted() {
    let summary = |request: api::LedgerSummaryRequest| {
        let counted_at = match request.by.concat().as_str() {
            "model" => 60_000,
            "line" => 120_000,
            _ => 0,
        };
        ready(Ok::<_, ()>(api::LedgerSummaryReply { counted_at, ..Default::default() }))
    };
    let gathered = pin!(example().gather(summary, |_| ready(Ok(api::UnreadReply::default()))));
    let shown = gathered.poll(&mut Context::from_waker(Waker::noop())).map_ok(|report| {
        (
            html::page(&report, German).contains("Stand 01.01.1970 01:01:00."),
            report.sheets(English).pop().map(|it| it.name),
        )
    });
    assert_eq!(shown, Poll::Ready(Ok((true, Some("note".to_owned())))));
    assert_eq!(example().note(English), None);
}
