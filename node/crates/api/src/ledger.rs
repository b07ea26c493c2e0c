//! The ledger of due slots: how many were read or missed, in groups, and which meters were not read.
//!
//! An answer with more groups than the limit is refused, not cut: its totals would be wrong.

use api_messages::admin as api;
use api_messages::admin::ledger_server::Ledger;
use base::clock::cluster_now;
use base::timetable::Zone;
use ledger::{GROUPS, Group, LedgerSummary, SlotFilter, UNREAD_COLUMNS, UnreadPage, UnreadQuery, UnreadRow};
use message_codes::coded;
use reading_store::{MeterCondition, PlantZone};
use tonic::Status;

use super::errors::{database_error, span_error};
use super::names::id_of;
use super::page::rows;
use super::selection::selector;
use super::sorting::{order, rows_before};
use super::{Admin, ledger_groups};

/// The most groups in one answer.
const GROUPS_MAX: u32 = 10_000;
const DAY_MS: u64 = 24 * 3600 * 1000;
const GROUP_LEVELS_MAX: usize = 3;

impl Ledger for Admin {
    calls! {
        summary(api::LedgerSummaryRequest) -> api::LedgerSummaryReply = ledger_summary;
        recent(api::RecentRequest) -> api::RecentReply = recent_slots;
        unread(api::UnreadRequest) -> api::UnreadReply = unread;
    }
}

impl Admin {
    pub(super) async fn ledger_summary(
        &self,
        request: api::LedgerSummaryRequest,
    ) -> Result<api::LedgerSummaryReply, Status> {
        let filter = self.slot_filter(request.span).await?;
        let by = groups(&request.by)?;
        let order = ledger_groups::order(&request.sort, &by)?;
        let plant = self.plant_zone(&request.zone)?;
        let LedgerSummary { groups: counts, counted_at, has_too_many_meters } =
            self.ledger.summary(&filter, &by, &plant, GROUPS_MAX + 1).await.map_err(database_error)?;
        if has_too_many_meters || counts.len() > GROUPS_MAX as usize {
            return Err(coded!(error::GroupsTooMany { most: GROUPS_MAX }).invalid_argument());
        }
        let (begins, horizon) = self.ledger.horizon().await.map_err(database_error)?;
        let total = Some(ledger_groups::total(&counts));
        let group_count = counts.len() as u32;
        let groups = ledger_groups::page(counts, order, (request.offset, request.limit));
        let zone = plant.name().to_owned();
        let counted_at = counted_at.unwrap_or(0);
        Ok(api::LedgerSummaryReply { groups, total, horizon, begins, zone, counted_at, group_count })
    }

    pub(super) async fn unread(&self, request: api::UnreadRequest) -> Result<api::UnreadReply, Status> {
        let filter = self.slot_filter(request.span).await?;
        let limit = rows(request.limit, &self.config.admin)?;
        let page = match request.sort.as_str() {
            "" => UnreadPage::After(page_start(&request.page_token)?),
            sort => UnreadPage::Sorted(order(sort, UNREAD_COLUMNS)?, rows_before(&request.page_token)?),
        };
        let query = UnreadQuery { filter, with_waiting: !request.only_missed, page, limit: limit.saturating_add(1) };
        let mut found = self.ledger.unread(&query).await.map_err(database_error)?;
        let is_more = found.len() > limit as usize;
        found.truncate(limit as usize);
        let token = |last: &UnreadRow| match query.page {
            UnreadPage::After(_) => format!("{}:{}", last.meter_id, last.reason),
            UnreadPage::Sorted(_, before) => before.saturating_add(limit).to_string(),
        };
        let next_page_token = found.last().filter(|_| is_more).map(token).unwrap_or_default();
        Ok(api::UnreadReply { rows: found.into_iter().map(unread_message).collect(), next_page_token, counted_at: 0 })
    }

    async fn slot_filter(&self, span: Option<api::LedgerSpan>) -> Result<SlotFilter, Status> {
        let span = span.unwrap_or_default();
        let (from, to) = bounds(&span, cluster_now().0)?;
        let state = self.state();
        let selector = selector(&state, &span.selector)?;
        let mut only = self.conditions(selector.as_ref());
        let api::LedgerSpan { meter, line, region, station, community, building, .. } = span;
        let named = [
            ("name", meter),
            ("line", line),
            ("region", region),
            ("station", station),
            ("community", community),
            ("building", building),
        ];
        for (field, value) in named.into_iter().filter(|(_, value)| !value.is_empty()) {
            only.push(match (field, id_of(&value)) {
                ("name", Some(id)) => MeterCondition::of_meter(id),
                ("line", Some(id)) => MeterCondition::of_line(id),
                _ => {
                    self.check_value(&state, field, &value).await?;
                    MeterCondition::new(field, &value)
                }
            });
        }
        Ok(SlotFilter { from, to, only })
    }

    /// The zone of this name; the plant's own where the name is empty.
    fn plant_zone(&self, zone: &str) -> Result<PlantZone, Status> {
        if zone.is_empty() {
            return Ok(PlantZone::new(&self.state().plant.calendar.zone));
        }
        Zone::named(zone).map_err(|error| error.message().invalid_argument())?;
        Ok(PlantZone::new(zone))
    }
}

/// From when to when `span` lasts. It ends now if it names no end.
fn bounds(span: &api::LedgerSpan, now: u64) -> Result<(u64, u64), Status> {
    // Slots that have not begun are not counted: an end that is far ahead would only cost time.
    let from = span.from;
    let to = if span.to == 0 { now } else { span.to.min(now.saturating_add(DAY_MS)) };
    if from == 0 {
        return Err(coded!(error::SpanWithoutBegin).invalid_argument());
    }
    if from >= to {
        return Err(span_error((from, to), |from, to| coded!(error::SpanEmpty { from, to })));
    }
    Ok((from, to))
}

fn groups(names: &[String]) -> Result<Vec<Group>, Status> {
    if names.len() > GROUP_LEVELS_MAX {
        return Err(
            coded!(error::GroupLevelsTooMany { levels: names.len(), most: GROUP_LEVELS_MAX }).invalid_argument()
        );
    }
    names.iter().map(|name| group_named(name)).collect()
}

fn group_named(name: &str) -> Result<Group, Status> {
    let known = || GROUPS.map(|group| group.name).join(", ");
    let found = GROUPS.into_iter().find(|group| group.name == name);
    found.ok_or_else(|| coded!(error::GroupUnknown { name, choices: known() }).invalid_argument())
}

/// The last row of the page before: meter and reason.
fn page_start(token: &str) -> Result<Option<(u64, String)>, Status> {
    if token.is_empty() {
        return Ok(None);
    }
    let parsed = token.split_once(':').and_then(|(meter, reason)| Some((meter.parse().ok()?, reason.to_owned())));
    let wrong = || coded!(error::PageTokenWrong { token }).invalid_argument();
    parsed.map(Some).ok_or_else(wrong)
}

fn unread_message(row: UnreadRow) -> api::Unread {
    let UnreadRow { meter_id, meter, line, reason, slots, first, last, last_read } = row;
    api::Unread { meter_id, meter, line, reason, slots, first, last, last_read }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_span_needs_a_beginning_before_its_end_and_ends_now_by_default() {
        let filter = |from, to| bounds(&api::LedgerSpan { from, to, ..Default::default() }, 100);
        assert_eq!(filter(5, 0).ok(), Some((5, 100)));
        for (from, to, word) in
            [(0, 9, "no beginning"), (9, 9, "from 1970-01-01T00:00:00.009Z"), (200, 0, "from 1970-01-01T00:00:00.2Z")]
        {
            let refused = filter(from, to).expect_err("no span");
            assert!(refused.message().contains(word), "{}", refused.message());
        }
    }

    #[test]
    fn an_unknown_group_is_refused_and_the_known_ones_are_named() {
        let refused = groups(&["colour".to_owned()]).expect_err("no group");
        assert!(refused.message().contains("\"colour\"") && refused.message().contains("region, station"));
        assert!(groups(&["line", "hour", "reason", "day"].map(str::to_owned)).is_err());
        let two = groups(&["region", "hour"].map(str::to_owned)).expect("two groups");
        assert_eq!(two.iter().map(|group| group.name).collect::<Vec<_>>(), ["region", "hour"]);
    }

    #[test]
    fn a_page_token_names_the_last_row_of_the_page_before() {
        assert_eq!(page_start("7:no-answer").expect("a token"), Some((7, "no-answer".to_owned())));
        assert_eq!(page_start("").expect("the first page"), None);
        assert!(page_start("seven").expect_err("none").message().contains("\"seven\""));
    }
}
