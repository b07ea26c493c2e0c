//! Fills the report from the ledger, whose calls the command line makes over the network, and a node directly.

use std::cmp::Reverse;

use api_messages::admin as api;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::{Report, Section, not_read};

impl Report {
    pub fn empty(day: Date, zone: TimeZone, cluster: String) -> Self {
        Self {
            day,
            zone,
            cluster,
            total: api::LedgerGroup::default(),
            sections: Vec::new(),
            unread: Vec::new(),
            counted_at: None,
        }
    }

    /// From midnight to midnight; `None` before 1970, and at the end of the calendar.
    pub fn span(&self) -> Option<api::LedgerSpan> {
        let midnight = |day: Date| u64::try_from(self.zone.to_timestamp(day.into()).ok()?.as_millisecond()).ok();
        let (from, to) = (midnight(self.day)?, midnight(self.day.tomorrow().ok()?)?);
        Some(api::LedgerSpan { from, to, ..Default::default() })
    }

    /// `unread` chooses the size of its pages.
    pub async fn gather<E, S, U>(
        mut self,
        mut summary: impl FnMut(api::LedgerSummaryRequest) -> S,
        mut unread: impl FnMut(api::UnreadRequest) -> U,
    ) -> Result<Self, E>
    where
        S: Future<Output = Result<api::LedgerSummaryReply, E>>,
        U: Future<Output = Result<api::UnreadReply, E>>,
    {
        let whole =
            api::LedgerSummaryRequest { span: self.span(), zone: self.zone_name().to_owned(), ..Default::default() };
        let mut counted = Vec::new();
        for by in ["region", "model", "line", "reason"] {
            let api::LedgerSummaryReply { mut groups, counted_at, .. } =
                summary(api::LedgerSummaryRequest { by: vec![by.to_owned()], ..whole.clone() }).await?;
            counted.push(counted_at);
            groups.sort_by_key(|group| (Reverse(not_read(group)), group.names.clone()));
            self.sections.push(Section { by, groups });
        }
        let api::LedgerSummaryReply { total, counted_at, .. } = summary(whole).await?;
        self.total = total.unwrap_or_default();
        self.counted_at = counted.into_iter().chain([counted_at]).filter(|at| *at > 0).min();
        let mut next = Some(String::new());
        while let Some(page_token) = next {
            let page = unread(api::UnreadRequest { span: self.span(), page_token, ..Default::default() }).await?;
            self.unread.extend(page.rows);
            next = Some(page.next_page_token).filter(|token| !token.is_empty());
        }
        self.unread.sort_by(|one, other| other.slots.cmp(&one.slots).then_with(|| one.meter.cmp(&other.meter)));
        Ok(self)
    }
}
