//! Readings: listed from the database, or watched as the leader commits them to it.
//!
//! ```text
//!   watch on the leader:       commits --> the watcher
//!   watch on another node:     commits --> the leader's watch --> this node --> the watcher
//! ```
//!
//! A watcher sees each commit once and in order. Its stream ends with an error where it missed some, or the leader changes.

use std::sync::Arc;

use api_messages::admin as api;
use api_messages::admin::readings_client::ReadingsClient;
use api_messages::admin::readings_server::Readings;
use api_messages::peer::spool_record::Content;
use api_messages::peer::{SpoolRecord, SpooledMiss, SpooledReading, SpooledValue};
use feed::rows::{kind, valve};
use message_codes::coded;
use metering_model::meter::{Declaration, MeterId, NodeId, PointValue, Quality, booked_at};
use plant_state::State;
use reading_store::{ReadingQuery, ReadingRow};
use security::caller::Caller;
use status::leader_status::WatchEnd;
use status::names::meter_name;
use tonic::{Request, Response, Status};

use super::Admin;
use super::client_stream::{ClientStream, StreamSender};
use super::errors::{check_span, cluster_error, database_error, node_stopping};
use super::explain::explain;
use super::names::find_meter;
use super::page::rows;
use super::selection::AskedMeters;

/// The most meters whose newest readings the database finds fast.
const LISTED_METERS_MAX: usize = 10_000;

impl Readings for Admin {
    type WatchStream = ClientStream<api::Reading>;
    type ExportParquetStream = ClientStream<api::ListPart>;
    type ExportStream = ClientStream<api::ExportPart>;
    type RedecodeStream = ClientStream<api::RedecodedMeter>;

    calls! {
        redecode(api::RedecodeRequest) -> Self::RedecodeStream = start_redecode;
        export(api::ExportReadingsRequest) -> Self::ExportStream = start_export;
        export_parquet(api::ExportReadingsRequest) -> Self::ExportParquetStream = start_parquet_export;
        list(api::ListReadingsRequest) -> api::ListReadingsReply = list_readings;
        feed(api::FeedRequest) -> api::FeedPage = feed_page;
        series(api::SeriesRequest) -> api::SeriesReply = meter_series;
    }

    async fn explain(&self, request: Request<api::ExplainRequest>) -> Result<Response<api::ExplainReply>, Status> {
        explain(&request.into_inner(), &self.catalogue()).map(Response::new)
    }

    async fn watch(&self, request: Request<api::WatchReadingsRequest>) -> Result<Response<Self::WatchStream>, Status> {
        let is_from_node = Caller::of(&request).is_node();
        let request = request.into_inner();
        let leadership = self.leadership();
        let admin = self.clone();
        match leadership.leader {
            _ if leadership.mine => {
                let meter = meter_id(&self.state(), &request.meter)?;
                self.watch_stream(move |sender| admin.stream_commits(sender, meter)).map(Response::new)
            }
            // A request that another node forwarded is not forwarded again.
            Some(leader) if !is_from_node => {
                self.watch_stream(move |sender| admin.stream_from_leader(sender, leader, request)).map(Response::new)
            }
            _ => Err(coded!(error::WatchWithoutLeader).unavailable()),
        }
    }
}

fn query(request: &api::ListReadingsRequest, meters: Option<Vec<u64>>, limit: u32) -> Result<ReadingQuery, Status> {
    let ((from, to), flagged) = (span(request.from, request.to)?, request.flagged);
    let marks = searched_marks(flagged, &request.flags)?;
    Ok(ReadingQuery { meters, from, to, limit, marks, missed_with_frame: flagged })
}

/// The ends of a span of slots; 0 is an open one.
pub(super) fn span(from: u64, to: u64) -> Result<(Option<u64>, Option<u64>), Status> {
    check_span(from, to)?;
    let given = |moment: u64| Some(moment).filter(|moment| *moment > 0);
    Ok((given(from), given(to)))
}

/// Readings with any of these marks are searched for; `None`: marks do not matter. `flagged` stands for all marks of doubt.
fn searched_marks(flagged: bool, flags: &[String]) -> Result<Option<Quality>, Status> {
    let doubts = if flagged { Quality(!Quality::HARMLESS.0) } else { Quality::default() };
    let named = flags.iter().map(|flag| {
        Quality::named(flag).ok_or_else(|| {
            let names = Quality::NAMED.map(|(_, name)| name).join(", ");
            coded!(error::ChoiceUnknown { kind: "flag", text: message_codes::escaped(flag), choices: names })
                .invalid_argument()
        })
    });
    let marks = named.into_iter().try_fold(doubts, |marks, mark| Ok::<_, Status>(marks.with(mark?)))?;
    Ok(Some(marks).filter(|marks| *marks != Quality::default()))
}

fn meter_id(state: &State, name: &str) -> Result<Option<MeterId>, Status> {
    if name.is_empty() {
        return Ok(None);
    }
    find_meter(state, name).map(|meter| Some(meter.id))
}

fn leader_changed() -> Status {
    coded!(error::WatchLeaderChanged).unavailable()
}

impl Admin {
    async fn list_readings(&self, request: api::ListReadingsRequest) -> Result<api::ListReadingsReply, Status> {
        let limit = rows(request.limit, &self.config.admin)?;
        let state = self.state();
        let meters = self.asked_meters(&state, &AskedMeters::from(&request)).await?;
        if let Some(many) = meters.as_ref().map(Vec::len).filter(|many| *many > LISTED_METERS_MAX) {
            return Err(coded!(error::TooManyMeters { meters: many, most: LISTED_METERS_MAX }).invalid_argument());
        }
        let query = query(&request, meters, limit)?;
        let found = self.reader.list(&query).await.map_err(database_error)?;
        Ok(api::ListReadingsReply { readings: found.into_iter().map(stored_reading).collect() })
    }

    async fn stream_commits(
        self,
        sender: Arc<StreamSender<api::Reading>>,
        meter: Option<MeterId>,
    ) -> Result<(), Status> {
        let mut commits = self.leader_status.watch_commits(meter);
        let mut leadership = self.cluster.leadership();
        loop {
            let record = tokio::select! {
                record = commits.next() => record.map_err(watch_error)?,
                _ = leadership.wait_for(|leadership| !leadership.mine) => return Err(leader_changed()),
            };
            let state = self.state();
            if self.area().is_some() && !state.registry.meters.contains_key(&MeterId(record.meter)) {
                continue;
            }
            let reading = committed_reading(&state, &record);
            if sender.send(reading).await.is_err() {
                return Ok(());
            }
        }
    }

    async fn stream_from_leader(
        self,
        sender: Arc<StreamSender<api::Reading>>,
        leader: NodeId,
        request: api::WatchReadingsRequest,
    ) -> Result<(), Status> {
        let peer = self.cluster.peer(leader).map_err(cluster_error)?;
        let mut readings = ReadingsClient::new(peer).watch(request).await?.into_inner();
        while let Some(reading) = readings.message().await? {
            if self.area().is_some() && !self.state().registry.meters.contains_key(&MeterId(reading.meter_id)) {
                continue;
            }
            if sender.send(reading).await.is_err() {
                return Ok(());
            }
        }
        Err(leader_changed())
    }
}

fn watch_error(end: WatchEnd) -> Status {
    match end {
        WatchEnd::Behind(missed) => coded!(error::WatchBehind { readings: missed }).resource_exhausted(),
        WatchEnd::Over => node_stopping(),
    }
}

/// A reading of the database.
pub(super) fn stored_reading(row: ReadingRow) -> api::Reading {
    api::Reading {
        meter_id: row.meter_id,
        meter: if row.meter.is_empty() { format!("#{}", row.meter_id) } else { row.meter },
        slot: row.slot,
        kind: kind(i32::from(row.kind)).to_owned(),
        read_at: row.at,
        booked_at: if row.missed.is_some() { row.slot } else { booked_at(Quality(row.quality), row.slot, row.at) },
        node: row.node,
        values: row
            .values
            .into_iter()
            .map(|(quantity, value)| value_message(quantity.declaration(), value))
            .chain(row.extra_values.iter().filter_map(spooled_value))
            .collect(),
        points: row.points.into_iter().map(Into::into).collect(),
        due_date: row.due_date,
        meter_time: row.meter_time,
        valve: valve(row.valve.into()).to_owned(),
        quality: row.quality,
        raw: row.raw,
        missed: row.missed.unwrap_or_default(),
        doubts: Quality(row.quality).words(),
        identity: row.identity,
    }
}

/// A spool record that was just committed to the database.
pub(super) fn committed_reading(state: &State, record: &SpoolRecord) -> api::Reading {
    let common = api::Reading {
        meter_id: record.meter,
        meter: meter_name(state, MeterId(record.meter)),
        slot: record.slot,
        kind: kind(record.kind).to_owned(),
        read_at: record.read_at(),
        booked_at: record.slot,
        node: record.node,
        ..api::Reading::default()
    };
    match &record.content {
        Some(Content::Reading(reading)) => with_values(common, reading),
        Some(Content::Miss(miss)) => {
            api::Reading { missed: missed_text(miss), raw: miss.raw.clone(), identity: miss.identity.clone(), ..common }
        }
        None => api::Reading { missed: "empty record".to_owned(), ..common },
    }
}

fn with_values(common: api::Reading, reading: &SpooledReading) -> api::Reading {
    api::Reading {
        values: reading.values.iter().filter_map(spooled_value).collect(),
        points: reading.points.iter().map(|point| PointValue::from(point.clone()).into()).collect(),
        due_date: reading.due_date.clone(),
        meter_time: reading.meter_time.clone(),
        valve: valve(reading.valve).to_owned(),
        quality: reading.quality,
        booked_at: booked_at(Quality(reading.quality), common.slot, common.read_at),
        raw: reading.raw.clone(),
        doubts: Quality(reading.quality).words(),
        identity: reading.identity.clone(),
        ..common
    }
}

fn missed_text(miss: &SpooledMiss) -> String {
    if miss.detail.is_empty() { miss.reason.clone() } else { format!("{}: {}", miss.reason, miss.detail) }
}

/// `None` for a quantity of a later release.
fn spooled_value(value: &SpooledValue) -> Option<api::Value> {
    Some(value_message(Declaration::of_number(value.quantity)?, value.value))
}

fn value_message(quantity: &Declaration, value: i64) -> api::Value {
    api::Value { quantity: quantity.name.to_owned(), value, unit: quantity.measure.fixed.to_owned() }
}

#[cfg(test)]
mod tests {
    use api_messages::peer::spool_record::Kind;
    use metering_model::meter::Quantity;
    use status::testing;

    use super::*;

    #[test]
    fn a_span_may_be_open_but_may_not_end_before_it_begins() {
        let asked = |from, to| query(&api::ListReadingsRequest { from, to, ..Default::default() }, None, 10);
        let open = ReadingQuery { from: Some(5), limit: 10, ..ReadingQuery::default() };
        assert_eq!(asked(5, 0).expect("open"), open);
        assert!(asked(5, 5).is_ok() && asked(0, 5).is_ok());
        assert_eq!(asked(6, 5).expect_err("the end is first").code(), tonic::Code::InvalidArgument);
    }

    #[test]
    fn flags_are_given_by_name_and_an_unknown_one_is_refused_with_the_known_ones() {
        let asked = |flagged, flags: &[&str]| {
            let flags = flags.iter().map(|flag| (*flag).to_owned()).collect();
            query(&api::ListReadingsRequest { flagged, flags, ..Default::default() }, None, 10)
        };
        let marks = |flagged, flags: &[&str]| asked(flagged, flags).expect("they are flags").marks;
        assert_eq!(marks(false, &[]), None);
        assert_eq!(marks(false, &["index-back", "jump"]), Some(Quality::INDEX_BACK.with(Quality::JUMP)));
        let any = marks(true, &[]).expect("any doubt");
        assert!(any.has(Quality::CLOCK_OFF) && !any.has(Quality::ROUNDED) && !any.has(Quality::BACKFILLED));
        assert!(asked(false, &["back"]).expect_err("none").message().contains("index-back, jump, unit-changed"));
    }

    #[test]
    fn watching_a_meter_that_does_not_exist_is_refused_by_its_name() {
        let state = testing::cluster_of_three();
        assert_eq!(meter_id(&state, "m2").expect("it exists"), Some(MeterId(2)));
        assert_eq!(meter_id(&state, "").expect("all"), None);
        assert_eq!(meter_id(&state, "m9").expect_err("none").message(), "meter m9 does not exist");
    }

    #[test]
    fn a_watcher_that_fell_behind_learns_how_many_readings_it_missed() {
        let status = watch_error(WatchEnd::Behind(7));
        assert_eq!(status.code(), tonic::Code::ResourceExhausted);
        assert!(status.message().contains("7 readings"));
    }

    fn record(content: Content) -> SpoolRecord {
        let kind = Kind::OnDemand.into();
        SpoolRecord {
            meter: 1,
            slot: 900_000,
            kind,
            at: 900_500,
            node: 2,
            content: Some(content),
            ..Default::default()
        }
    }

    #[test]
    fn a_committed_reading_names_quantity_and_unit_and_leaves_unknown_quantities_out() {
        let values = vec![SpooledValue { quantity: 1, value: 3_600_000 }, SpooledValue { quantity: 99, value: 1 }];
        let reading = SpooledReading { values, valve: 2, ..SpooledReading::default() };
        let shown = committed_reading(&testing::cluster_of_three(), &record(Content::Reading(reading)));
        assert_eq!((shown.meter.as_str(), shown.kind.as_str(), shown.valve.as_str()), ("m1", "on-demand", "closed"));
        let energy = api::Value { quantity: "energy".to_owned(), value: 3_600_000, unit: "J".to_owned() };
        assert_eq!(shown.values, [energy]);
    }

    #[test]
    fn a_reading_of_the_database_is_shown_like_a_committed_one() {
        let row = ReadingRow { meter_id: 9, slot: 5, kind: 1, valve: 3, ..ReadingRow::default() };
        let shown = stored_reading(ReadingRow { values: vec![(Quantity::Volume, 7)], ..row });
        assert_eq!((shown.meter.as_str(), shown.kind.as_str(), shown.valve.as_str()), ("#9", "scheduled", "fault"));
        let volume = api::Value { quantity: "volume".to_owned(), value: 7, unit: "mL".to_owned() };
        assert_eq!(shown.values, [volume]);
    }

    #[test]
    fn a_missed_slot_carries_its_reason_and_no_values() {
        let miss = SpooledMiss { reason: "no-answer".to_owned(), ..SpooledMiss::default() };
        let shown = committed_reading(&testing::cluster_of_three(), &record(Content::Miss(miss)));
        assert_eq!((shown.missed.as_str(), shown.values.len()), ("no-answer", 0));
    }
}
