//! The report of a day as a file for the console.

use api_messages::admin as api;
use base::clock::cluster_now;
use jiff::civil::Date;
use lists::day_report::{Report, html};
use lists::language::Language;
use lists::sheet::XlsxWriter;
use message_codes::coded;
use message_codes::{Message, escaped};
use tonic::Status;

use crate::client_stream::ClientStream;
use crate::download::{PARTS_QUEUED, send, send_workbook, unwritten};
use crate::workbooks::{ROWS_MAX, add_table};
use crate::{Admin, run_blocking};

impl Admin {
    pub(super) async fn day_report(
        &self,
        request: api::DayReportRequest,
    ) -> Result<ClientStream<api::ListPart>, Status> {
        let language =
            billing::choice("language", &request.language, &Language::ALL).map_err(Message::invalid_argument)?;
        let is_html = billing::choice("format", &request.format, &[("xlsx", false), ("html", true)])
            .map_err(Message::invalid_argument)?;
        let report = self.empty_report(&request.day).map_err(Message::invalid_argument)?;
        let (permit, admin, dir) = (self.export_permit()?, self.clone(), self.config.node.data_dir.clone());
        Ok(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            let (_permit, report) = (permit, admin.gather_report(report).await?);
            if is_html {
                let data = html::page(&report, language).into_bytes();
                return send(&sender, api::ListPart { data, ..Default::default() }).await;
            }
            let mut xlsx = XlsxWriter::on_disk(&dir).map_err(unwritten)?;
            let write = move || {
                report.sheets(language).into_iter().try_for_each(|table| add_table(&mut xlsx, table)).map(|()| xlsx)
            };
            let xlsx = run_blocking(write).await?;
            send_workbook(dir, |file| xlsx.finish(file), &sender).await
        }))
    }

    fn empty_report(&self, day: &str) -> Result<Report, Message> {
        let wrong = |_| coded!(error::TextWrong { kind: "day", text: escaped(day), expected: "YYYY-MM-DD" });
        let date = Date::strptime("%F", day).map_err(wrong)?;
        let report = Report::empty(date, self.time_zone(), self.state().membership.cluster_name.clone());
        let has_begun = report.span().is_some_and(|span| (1..=cluster_now().0).contains(&span.from));
        has_begun.then_some(report).ok_or_else(|| coded!(error::ReportDayWrong { day }))
    }

    async fn gather_report(&self, report: Report) -> Result<Report, Status> {
        let (day, limit, mut rows) = (report.day, self.config.admin.page_rows_max, 0);
        let unread = move |request: api::UnreadRequest| {
            let is_full = rows >= ROWS_MAX;
            rows += limit as usize;
            async move {
                if is_full {
                    return Err(
                        coded!(error::ReportTooLong { day: day.to_string(), most: ROWS_MAX }).invalid_argument()
                    );
                }
                self.unread(api::UnreadRequest { limit, ..request }).await
            }
        };
        report.gather(|request| self.ledger_summary(request), unread).await
    }
}
