//! A node writes the same workbooks and Parquet files as the command line.

use std::io::Cursor;

use api_messages::admin as api;
use api_messages::admin::readings_client::ReadingsClient;
use api_messages::admin::workbooks_client::WorkbooksClient;
use calamine::{Data, Reader as _, Xlsx};
use futures::TryStreamExt as _;
use tonic::{Response, Status, Streaming};

use super::office::Office;

/// Each with its name and rows.
pub type Sheets = Vec<(String, Vec<Vec<Data>>)>;

pub fn sheets(file: Vec<u8>) -> Sheets {
    let all = Xlsx::new(Cursor::new(file)).expect("a workbook").worksheets();
    all.into_iter().map(|(name, cells)| (name, cells.rows().map(<[Data]>::to_vec).collect())).collect()
}

pub async fn downloaded(parts: Result<Response<Streaming<api::ListPart>>, Status>) -> Sheets {
    sheets(whole(parts).await)
}

pub async fn whole(parts: Result<Response<Streaming<api::ListPart>>, Status>) -> Vec<u8> {
    parts.expect("it begins").into_inner().map_ok(|part| part.data).try_concat().await.expect("it ends")
}

/// Four meters have a reading on each day of November 2025.
pub async fn are_those_of_the_command_line(office: &Office) {
    let written = |line: &str, file: &str| {
        office.admin.run(&format!("{line} --from 2025-11-01 --to 2025-12-01 --for community=Elm --force {file}"));
        std::fs::read(office.admin.path(file)).expect("written")
    };
    // Midnights in Berlin.
    let (from, to, selector) = (1_761_951_600_000, 1_764_543_600_000, "community=Elm".to_owned());
    let mut workbooks = WorkbooksClient::new(office.node.channel());
    let [by, unit] = ["account", "GJ"].map(str::to_owned);
    let request = api::BillRequest { from, to, selector: selector.clone(), by, unit, ..Default::default() };
    let bill = downloaded(workbooks.bill(request.clone()).await).await;
    assert_eq!((bill.len(), bill[0].1.len()), (3, 1 + 4));
    assert_eq!(bill, sheets(written("report bill --by account --unit GJ", "a.xlsx")));
    let in_language = |code: &str| api::BillRequest { workbook_language: code.to_owned(), ..request.clone() };
    let german = downloaded(workbooks.bill(in_language("de")).await).await;
    assert_eq!((german[1].0.as_str(), german[0].1[0][13].to_string().as_str()), ("Je Konto", "Verbrauch [GJ]"));
    assert_eq!(german[1].1[1..], bill[1].1[1..]);
    assert!(workbooks.bill(in_language("fr")).await.expect_err("no French").message().contains("en, zh, de"));
    let request = api::ExportReadingsRequest { from, to, selector, ..Default::default() };
    let readings = downloaded(workbooks.readings(request.clone()).await).await;
    assert_eq!((readings[0].1.len(), readings[0].1[0][3].to_string().as_str()), (1 + 4 * 30, "slot [Europe/Berlin]"));
    assert_eq!(readings, sheets(written("reading export", "a.xlsx")));
    let request = api::ExportReadingsRequest { workbook_language: "zh".to_owned(), ..request };
    let chinese = downloaded(workbooks.readings(request.clone()).await).await;
    assert_eq!([0, 1].map(|row| chinese[0].1[row][4].to_string()), ["类型", "定时抄读"]);
    let parquet = whole(ReadingsClient::new(office.node.channel()).export_parquet(request).await).await;
    assert_eq!(parquet, written("reading export", "a.parquet"));
}
