//! Imports a file of billing: all of it in one transaction, or nothing.

use std::cell::{Cell, OnceCell};
use std::collections::BTreeMap;

use api_messages::admin as api;
use base::clock::cluster_now;
use billing::{Cost, HouseholdEntry, Households, Place};
use billing_store::{Change, ImportedReading};
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use lists::billing_import::readings::{Defaults, History};
use lists::billing_import::weather::Scale;
use lists::billing_import::{
    Import, Options, accounts, advances, costs, decimal_mark, flats, households, readings, weather,
};
use lists::table::{Choices, shortened};
use message_codes::Message;
use message_codes::coded;
use plant_state::UnixMillis;
use reading_store::heat_requests::Request;
use tokio::runtime::Handle;
use tokio::sync::SemaphorePermit;
use tonic::{Code, Status};

use super::holders::SamePerson;
use super::replacements;
use super::shared::failed;
use crate::errors::node_stopping;
use crate::lists::{READER, choices};
use crate::names::{find_meter, id_of};
use crate::{Admin, run_blocking};

/// Rows that are handed to the database at once.
const BATCH_ROWS: usize = 10_000;
/// Names of a file that are looked up in the database, since no present meter has them.
const REMOVED_METERS_MAX: u32 = 1_000;

#[derive(Debug, Clone, Copy)]
enum Kind {
    Readings,
    Households,
    Accounts,
    Costs,
    Advances,
    Weather,
}

const KINDS: [(&str, Kind); 6] = [
    ("readings", Kind::Readings),
    ("households", Kind::Households),
    ("accounts", Kind::Accounts),
    ("costs", Kind::Costs),
    ("advances", Kind::Advances),
    ("weather", Kind::Weather),
];

/// A file that is yet to be read.
struct Upload {
    bytes: Vec<u8>,
    options: Options,
}

impl Upload {
    /// The permit stays with the thread, which goes on when the caller has gone.
    async fn read<T: Send + 'static>(
        self,
        read: impl FnOnce(&[u8], &Options) -> Result<Import<T>, Status> + Send + 'static,
    ) -> Result<(Import<T>, SemaphorePermit<'static>), Status> {
        let permit = READER.acquire().await.map_err(|_| node_stopping())?;
        run_blocking(move || Ok((read(&self.bytes, &self.options)?, permit))).await
    }
}

fn act(request: &api::ImportFileRequest, rows: u64) -> Message {
    coded!(act::BillingFileImported {
        kind: request.kind.to_ascii_lowercase(),
        file: shortened(&request.file_name),
        rows
    })
}

impl Admin {
    pub(crate) fn time_zone(&self) -> TimeZone {
        TimeZone::get(self.zone().name()).unwrap_or(TimeZone::UTC)
    }

    pub(super) async fn import_billing_file(
        &self,
        mut request: api::ImportFileRequest,
    ) -> Result<api::ImportFileReply, Status> {
        if request.kind.is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "kind" }).invalid_argument());
        }
        let kind = billing::choice("kind", &request.kind, &KINDS).map_err(Message::invalid_argument)?;
        let choices = choices(&request.encoding, &request.sheets, &request.columns)?;
        let upload = Upload { options: self.options(choices, &request)?, bytes: std::mem::take(&mut request.file) };
        match kind {
            Kind::Readings => self.import_readings(upload, &request).await,
            Kind::Households => self.import_households(upload, &request).await,
            Kind::Costs => self.import_costs(upload, &request).await,
            Kind::Accounts => self.import_accounts(upload, &request).await,
            Kind::Advances => self.import_advances(upload, &request).await,
            Kind::Weather => self.import_weather(upload, &request).await,
        }
    }

    pub(super) async fn flats_of_file(&self, request: api::ReadFlatsRequest) -> Result<api::ReadFlatsReply, Status> {
        let choices = choices(&request.encoding, &request.sheets, &request.columns)?;
        let upload = Upload { options: self.options(choices, &Default::default())?, bytes: request.file };
        let (Import { items, report }, _permit) = upload.read(|bytes, options| Ok(flats::read(bytes, options))).await?;
        let api::ImportFileReply { errors, notes, headings, .. } = report.reply(items.len());
        Ok(api::ReadFlatsReply { flats: items, errors, notes, headings })
    }

    fn options(&self, choices: Choices, request: &api::ImportFileRequest) -> Result<Options, Status> {
        let zone = &request.zone;
        let expected = "an IANA name, such as Europe/Berlin or UTC";
        let unknown = |_| coded!(error::TextWrong { kind: "time zone", text: zone, expected }).invalid_argument();
        let zone = if zone.is_empty() { self.time_zone() } else { TimeZone::get(zone).map_err(unknown)? };
        let now = Timestamp::from_millisecond(cluster_now().0 as i64).unwrap_or(Timestamp::MAX);
        Ok(Options {
            choices,
            zone,
            now,
            decimal_mark: decimal_mark(&request.decimal_mark).map_err(Message::invalid_argument)?,
        })
    }

    async fn import_readings(
        &self,
        upload: Upload,
        request: &api::ImportFileRequest,
    ) -> Result<api::ImportFileReply, Status> {
        let author = if request.dry_run { self.author() } else { self.author_with_reason()? };
        let defaults = Defaults::new(&request.meter, &request.energy_unit, &request.volume_unit)
            .map_err(Message::invalid_argument)?;
        let (admin, state, runtime) = (self.clone(), self.read().await?.state, Handle::current());
        let read = move |bytes: &[u8], options: &Options| {
            let (lookups, failure) = (Cell::new(0), OnceCell::new());
            let removed = |name: &str| {
                let may_ask = lookups.replace(lookups.get() + 1) < REMOVED_METERS_MAX && failure.get().is_none();
                match (may_ask && id_of(name).is_none()).then(|| runtime.block_on(admin.edited_meter(name)))? {
                    Err(error) if error.code() != Code::NotFound => failure.set(error).ok().and(None),
                    found => found.ok(),
                }
            };
            let find = |name: &str| {
                let found = find_meter(&state, name).ok().map(|meter| meter.id.0).or_else(|| removed(name));
                found.ok_or_else(|| coded!(error::NotFound { kind: "meter", name: shortened(name) }))
            };
            let import = readings::read(bytes, options, &defaults, &find);
            failure.into_inner().map_or(Ok(import), Err)
        };
        let (Import { items, report }, _permit) = upload.read(read).await?;
        let mut reply = report.reply(items.iter().map(|history| history.values.len()).sum());
        if request.dry_run || reply.error_count > 0 {
            return Ok(reply);
        }
        let (mut store, act) = (self.billing_store().await?, act(request, reply.rows));
        store.begin().await.map_err(failed)?;
        reply.edit = store.add_edit(0, None, &Change::Import, &act, &author).await.map_err(failed)?.id;
        let zone = self.zone();
        let first_day = |history: &History| {
            history.values.iter().map(|value| value.at.unsigned_abs()).min().map(|at| zone.day_of(UnixMillis(at)))
        };
        let requests = items.iter().map(|history| Request::meter(history.meter_id, first_day(history))).collect();
        store.request_analysis(requests).await.map_err(failed)?;
        let mut all = items.into_iter().flat_map(stored_readings).peekable();
        while all.peek().is_some() {
            let batch: Vec<_> = all.by_ref().take(BATCH_ROWS).collect();
            store.add_imported(reply.edit, &batch).await.map_err(failed)?;
        }
        self.record_and_commit(&mut store, act).await?;
        Ok(reply)
    }

    async fn import_households(
        &self,
        upload: Upload,
        request: &api::ImportFileRequest,
    ) -> Result<api::ImportFileReply, Status> {
        let known = self.known_buildings(&mut *self.billing_store().await?).await?;
        let metered = (!request.new_buildings).then_some(known);
        let (admin, runtime) = (self.clone(), Handle::current());
        let confirmed = request.same_person_accounts.clone();
        let read = move |bytes: &[u8], options: &Options| {
            let failure = OnceCell::new();
            let stored = |places: &[&Place]| {
                runtime
                    .block_on(admin.stored_households(places))
                    .map_err(|error| failure.set(error))
                    .unwrap_or_default()
            };
            let plant =
                households::Plant { fault: &|entry| admin.household_fault(entry, metered.as_ref()), stored: &stored };
            let mut import = households::read(bytes, options, &plant);
            let accounts = async { admin.accounts_of_entries(&mut *admin.billing_store().await?, &import.items).await };
            let accounts = runtime.block_on(accounts)?;
            let conflicts = runtime.block_on(admin.holder_faults_of_file(&import.items, &confirmed))?;
            let fault = |entry: &HouseholdEntry| {
                let conflict = || conflicts.get(&(entry.place.clone(), entry.from)).cloned();
                (plant.fault)(entry).or_else(|| admin.account_fault(entry, &accounts)).or_else(conflict)
            };
            // Only the reader knows the rows of the entries.
            if !conflicts.is_empty() || import.items.iter().any(|entry| admin.account_fault(entry, &accounts).is_some())
            {
                import = households::read(bytes, options, &households::Plant { fault: &fault, stored: &stored });
            }
            failure.into_inner().map_or(Ok(import), Err)
        };
        let (Import { items, report }, _permit) = upload.read(read).await?;
        let mut reply = report.reply(items.len());
        if reply.error_count == 0 {
            replacements::note_households(&mut *self.billing_store().await?, &items, &mut reply).await?;
        }
        if request.dry_run || reply.error_count > 0 {
            return Ok(reply);
        }
        let mut store = self.billing_store().await?;
        let act = act(request, reply.rows);
        store.begin_change().await.map_err(failed)?;
        self.enter_households(&mut store, &items, SamePerson::Of(&request.same_person_accounts), &act).await?;
        self.record_and_commit(&mut store, act).await?;
        Ok(reply)
    }

    /// Returns why `entries` would give accounts another holder, by the home and the day of each entry that would.
    async fn holder_faults_of_file(
        &self,
        entries: &[HouseholdEntry],
        confirmed: &[String],
    ) -> Result<BTreeMap<(Place, Option<Date>), Message>, Status> {
        let faults = self.holder_faults(&mut *self.billing_store().await?, entries, SamePerson::Of(confirmed)).await?;
        let with_key =
            |(position, fault): (usize, Message)| entries.get(position).map(|it| ((it.place.clone(), it.from), fault));
        Ok(faults.into_iter().filter_map(with_key).collect())
    }

    async fn stored_households(&self, places: &[&Place]) -> Result<Households, Status> {
        let (mut store, mut households) = (self.billing_store().await?, Households::new());
        for batch in places.chunks(BATCH_ROWS) {
            let keys: Vec<_> = batch.iter().map(|place| place.key()).collect();
            households.extend(store.households_at(&keys).await.map_err(failed)?);
        }
        Ok(households)
    }

    async fn import_costs(
        &self,
        upload: Upload,
        request: &api::ImportFileRequest,
    ) -> Result<api::ImportFileReply, Status> {
        let (admin, metered) = (self.clone(), self.known_buildings(&mut *self.billing_store().await?).await?);
        let fault = move |cost: &Cost| admin.place_fault(&cost.building, Some(&metered));
        let (Import { items, report }, _permit) =
            upload.read(move |bytes, options| Ok(costs::read(bytes, options, &fault))).await?;
        let mut reply = report.reply(items.len());
        if reply.error_count == 0 {
            replacements::note(&mut reply, &replacements::of_costs(&mut *self.billing_store().await?, &items).await?);
        }
        if request.dry_run || reply.error_count > 0 {
            return Ok(reply);
        }
        let mut store = self.billing_store().await?;
        store.begin().await.map_err(failed)?;
        for batch in items.chunks(BATCH_ROWS) {
            store.add_cost_entries(batch, false, &self.author()).await.map_err(failed)?;
        }
        self.record_and_commit(&mut store, act(request, reply.rows)).await?;
        Ok(reply)
    }

    /// For a file whose rows name accounts.
    async fn read_of_accounts<T: Send + 'static>(
        &self,
        upload: Upload,
        read: fn(&[u8], &Options, accounts::Lookup<'_>) -> Import<T>,
    ) -> Result<(Import<T>, SemaphorePermit<'static>), Status> {
        let (admin, runtime) = (self.clone(), Handle::current());
        let read = move |bytes: &[u8], options: &Options| {
            let failure = OnceCell::new();
            let lookup = |numbers: &[&str]| {
                let found = async { admin.visible_accounts(&mut *admin.billing_store().await?, numbers).await };
                runtime.block_on(found).map_err(|error| failure.set(error)).unwrap_or_default()
            };
            let import = read(bytes, options, &lookup);
            failure.into_inner().map_or(Ok(import), Err)
        };
        upload.read(read).await
    }

    async fn import_accounts(
        &self,
        upload: Upload,
        request: &api::ImportFileRequest,
    ) -> Result<api::ImportFileReply, Status> {
        let (Import { items, report }, _permit) = self.read_of_accounts(upload, accounts::read).await?;
        let reply = report.reply(items.len());
        if request.dry_run || reply.error_count > 0 {
            return Ok(reply);
        }
        let mut store = self.billing_store().await?;
        store.begin_change().await.map_err(failed)?;
        for batch in items.chunks(BATCH_ROWS) {
            let numbers = Vec::from_iter(batch.iter().map(|item| item.account.as_str()));
            let (mut stored, mut contacts) = (store.contacts(&numbers).await.map_err(failed)?, Vec::new());
            for (number, item) in numbers.into_iter().zip(batch) {
                contacts.push((
                    number,
                    stored.remove(number).unwrap_or_default().changed(item).map_err(Message::invalid_argument)?,
                ));
            }
            store.set_contacts(&contacts).await.map_err(failed)?;
        }
        self.record_and_commit(&mut store, act(request, reply.rows)).await?;
        Ok(reply)
    }

    async fn import_advances(
        &self,
        upload: Upload,
        request: &api::ImportFileRequest,
    ) -> Result<api::ImportFileReply, Status> {
        let (Import { items, report }, _permit) = self.read_of_accounts(upload, advances::read).await?;
        let mut reply = report.reply(items.len());
        replacements::note(&mut reply, &replacements::of_advances(&mut *self.billing_store().await?, &items).await?);
        if request.dry_run || reply.error_count > 0 {
            return Ok(reply);
        }
        let mut store = self.billing_store().await?;
        store.begin().await.map_err(failed)?;
        for batch in items.chunks(BATCH_ROWS) {
            store.add_advances(batch, &self.author()).await.map_err(failed)?;
        }
        self.record_and_commit(&mut store, act(request, reply.rows)).await?;
        Ok(reply)
    }

    async fn import_weather(
        &self,
        upload: Upload,
        request: &api::ImportFileRequest,
    ) -> Result<api::ImportFileReply, Status> {
        self.check_whole_plant(&act(request, 0))?;
        let (plant, unit) =
            (self.time_zone(), Scale::given(&request.temperature_unit).map_err(Message::invalid_argument)?);
        let (Import { items, report }, _permit) =
            upload.read(move |bytes, options| Ok(weather::read(bytes, options, unit, &plant))).await?;
        let reply = report.reply(items.len());
        if request.dry_run || reply.error_count > 0 {
            return Ok(reply);
        }
        let days: Vec<_> = items.iter().map(|mean| (mean.day, mean.milli_celsius)).collect();
        let mut store = self.billing_store().await?;
        store.begin().await.map_err(failed)?;
        store.request_analysis_of_weather(&days).await.map_err(failed)?;
        store.set_outdoor_days(&days).await.map_err(failed)?;
        self.record_and_commit(&mut store, act(request, reply.rows)).await?;
        Ok(reply)
    }
}

fn stored_readings(History { meter_id, values, temperatures }: History) -> impl Iterator<Item = ImportedReading> {
    let registers = values.into_iter().map(move |readings::Value { counter, at, value, serial }| ImportedReading {
        meter: meter_id,
        counter: counter.name(),
        at: at.unsigned_abs(),
        value,
        identity: serial.as_deref().cloned().unwrap_or_default(),
    });
    registers.chain(temperatures.into_iter().map(move |readings::Temperature { series, at, value }| ImportedReading {
        meter: meter_id,
        counter: series.name,
        at: at.unsigned_abs(),
        value,
        identity: String::new(),
    }))
}
