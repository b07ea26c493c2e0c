//! Decoding stored telegrams again, for the meters and slots of a request.
//!
//! The audit log gets one entry before the first row changes, and one with the counts after the last. So does the journal, by
//! which a restore names the redecode, whether its dump was taken before or meanwhile.

use std::sync::Arc;

use api_messages::admin as api;
use base::change_limits::ChangeLimits;
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::MeterId;
use plant_state::State;
use plant_state::registry::Meter;
use reading_store::{SlotSpan, TelegramStore};
use tonic::Status;

use writer::redecode::{Outcome, Redecode};

use super::Admin;
use super::client_stream::{ClientStream, StreamSender};
use super::errors::database_error;
use super::readings::{committed_reading, span};
use super::selection::AskedMeters;

/// Results that wait for the client.
const QUEUE: usize = 64;

impl Admin {
    pub(super) async fn start_redecode(
        &self,
        request: api::RedecodeRequest,
    ) -> Result<ClientStream<api::RedecodedMeter>, Status> {
        let permit = self.export_permit()?;
        let state = self.read().await?.state;
        self.require_whole_database()?;
        let (from, to) = span(request.from, request.to)?;
        let meters = self.redecoded_meters(&state, &request).await?;
        let redecode = Redecode {
            catalogue: self.catalogue(),
            radio: state.radio.clone(),
            limits: ChangeLimits::from(&self.config.sanity),
            span: SlotSpan { from, to },
            profile: Some(request.profile.clone()).filter(|name| !name.is_empty()),
            apply: request.apply,
        };
        let (checkpoint, zone) = (state.database.checkpoint.number, &state.plant.calendar.zone);
        let store = TelegramStore::connect(&self.config.mysql, checkpoint, zone).await.map_err(database_error)?;
        let act = request.apply.then(|| act(&request));
        if let Some(act) = &act {
            self.note_in_journal(act).await?;
            self.record(act.clone(), Some(coded!(result::RedecodingStarted { meters: meters.len() }))).await?;
        }
        let admin = self.clone();
        let task = move |sender| async move {
            let _permit = permit;
            admin.stream_redecode(sender, (redecode, store), &state, meters, act).await
        };
        Ok(self.stream(None, QUEUE, self.config.admin.export_patience, task))
    }

    /// A removed meter has no profile any more, and is left out.
    async fn redecoded_meters(
        &self,
        state: &Arc<State>,
        request: &api::RedecodeRequest,
    ) -> Result<Vec<Arc<Meter>>, Status> {
        let registered = &state.registry.meters;
        let meters: Vec<Arc<Meter>> =
            match self.asked_meters(state, &AskedMeters::new(&request.meter, &request.selector)).await? {
                Some(ids) => ids.into_iter().filter_map(|id| registered.get(&MeterId(id))).cloned().collect(),
                None => registered.values().cloned().collect(),
            };
        let meters = match request.of_profile.as_str() {
            "" => meters,
            name => self.meters_of_profile(state, name, meters).await?,
        };
        if meters.is_empty() {
            return Err(coded!(error::NoRegisteredMeter).not_found());
        }
        let dialect = self.catalogue().dialect_of(&request.profile);
        match meters.iter().find(|meter| !request.profile.is_empty() && Some(meter.address.dialect()) != dialect) {
            Some(unfit) => Err(self.catalogue().unknown(&request.profile, unfit.address.dialect()).invalid_argument()),
            None => Ok(meters),
        }
    }

    async fn stream_redecode(
        self,
        sender: Arc<StreamSender<api::RedecodedMeter>>,
        (redecode, mut store): (Redecode, TelegramStore),
        state: &State,
        meters: Vec<Arc<Meter>>,
        act: Option<Message>,
    ) -> Result<(), Status> {
        let (mut changed, mut recovered, mut skipped) = (0, 0, 0);
        for (meters_left, meter) in (0..meters.len() as u64).rev().zip(&meters) {
            let outcome = redecode.run(&mut store, meter).await.map_err(database_error)?;
            (changed, recovered, skipped) =
                (changed + outcome.changed, recovered + outcome.recovered, skipped + outcome.skipped);
            if let Some(act) = act.as_ref().filter(|_| meters_left == 0) {
                self.note_in_journal(act).await?;
                self.record(act.clone(), Some(coded!(result::ReadingsRedecoded { changed, recovered, skipped })))
                    .await?;
            }
            if sender.send(api::RedecodedMeter { meters_left, ..message(state, meter, outcome) }).await.is_err() {
                break;
            }
        }
        Ok(())
    }
}

fn act(request: &api::RedecodeRequest) -> Message {
    let time = |ms: u64| {
        let moment =
            i64::try_from(ms).ok().filter(|ms| *ms > 0).and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
        moment.map(|moment| moment.to_string()).unwrap_or_default()
    };
    let terms = [
        ("of meter", request.meter.clone()),
        ("for", request.selector.clone()),
        ("of profile", request.of_profile.clone()),
        ("from", time(request.from)),
        ("to", time(request.to)),
        ("by profile", request.profile.clone()),
    ];
    let given = terms.into_iter().filter(|(_, value)| !value.is_empty());
    let selection: String = given.map(|(word, value)| format!(" {word} {value}")).collect();
    coded!(act::ReadingsRedecoded { selection })
}

fn message(state: &State, meter: &Meter, outcome: Outcome) -> api::RedecodedMeter {
    let Outcome { profile, unchanged, changed, recovered, skipped, skip_reason, example } = outcome;
    let shown = |record| api::Reading { raw: Vec::new(), ..committed_reading(state, record) };
    let (before, after) =
        example.as_ref().map(|example| (shown(&example.before.record), shown(&example.after))).unzip();
    let meter = meter.name.clone();
    api::RedecodedMeter {
        meter,
        profile,
        unchanged,
        changed,
        recovered,
        skipped,
        skip_reason,
        before,
        after,
        meters_left: 0,
    }
}
