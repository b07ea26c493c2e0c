//! Three nodes, a database and a field at work, and the check of every row once the field has ended.

use std::collections::HashMap;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use api_messages::admin::{NodeReport, StatusReply};
use futures::future::try_join_all;
use tokio::sync::mpsc::unbounded_channel;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep};

use super::check::{Book, Counts};
use super::field::FieldProcess;
use super::notes;
use super::plant::{CITY_SPREAD_PERCENT, Plant};
use super::report::Latency;
use super::sampler::{self, Seen};
use super::tables::Database;
use super::usage::Watched;
use crate::clock::{Stamp, micros};
use crate::drain::tables::Tables;
use crate::programs::{Cluster, MariaDb};
use crate::scale;

const NODES: usize = 3;
/// For anything that is waited for.
const LIMIT: Duration = Duration::from_secs(15 * 60);
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// Nothing more arrives when nothing did for this long: longer than the writer's longest pause.
const QUIET: Duration = Duration::from_secs(6);

#[derive(Debug)]
pub struct Rig {
    pub plant: Plant,
    pub cluster: Cluster,
    pub database: Database,
    /// Those of each node.
    pub settings: String,
    /// When all meters were registered.
    pub imported: Stamp,
    server: MariaDb,
    fields: Vec<FieldProcess>,
    /// Hearth's numbers of the meters.
    ids: Arc<[u64]>,
    sampler: JoinHandle<Result<Seen>>,
}

/// What became of the readings.
#[derive(Debug)]
pub struct Outcome {
    book: Book,
    seen: Seen,
    pub counts: Counts,
}

impl Rig {
    /// Returns once all lines are held, and the database knows all meters. `dir` must be empty.
    pub async fn start(hearth: &Path, plant: Plant, settings: &str, pool_mib: u32, dir: &Path) -> Result<Self> {
        let server = MariaDb::running(&dir.join("database"), pool_mib).await?;
        let mut tables = Tables::create(&server.root_url()).await?;
        let settings = format!("{}\n[mysql]\nendpoints = [\"{}\"]\n{settings}", plant.settings(), tables.url());
        let cluster = Cluster::start_with(hearth, dir, &vec![settings.clone(); NODES]).await?;
        cluster.until_all_vote(LIMIT).await?;
        tables.until_made(LIMIT).await?;
        let (announce, announced) = unbounded_channel();
        let (mut fields, mut names) = (Vec::new(), Vec::new());
        for part in 0..plant.parts() {
            let field = FieldProcess::start(&plant, part, dir, announce.clone()).await?;
            names.extend(plant.import(&cluster, part, &field.endpoints).await?);
            fields.push(field);
        }
        let imported = Stamp::now();
        scale::until_held(&cluster, &scale::Plant { lines: plant.lines(), meters: plant.meters() }).await?;
        let mut database = Database::connect(tables.url()).await?;
        let known = database.meters(names.len(), LIMIT).await?;
        let id =
            |name: &String| known.get(name).copied().with_context(|| format!("meter {name} is not in the database"));
        let ids: Arc<[u64]> = names.iter().map(id).collect::<Result<_>>()?;
        let sampler = tokio::spawn(sampler::run(plant, Arc::clone(&ids), tables.url().to_owned(), announced));
        Ok(Self { plant, cluster, database, settings, imported, server, fields, ids, sampler })
    }

    pub async fn status(&self) -> Result<StatusReply> {
        scale::status(&self.cluster).await
    }

    /// The name of the node that leads.
    pub async fn leader(&self) -> Result<String> {
        scale::leader(&self.status().await?)
    }

    /// The nodes that run, and everything beside them.
    pub fn watched(&self) -> Result<Vec<Watched>> {
        let nodes = self.cluster.up().map(|node| (node.name.as_str(), node.pid()));
        let fields = self.fields.iter().map(|field| ("field", field.pid()));
        let others = [("mariadb", self.server.pid()), ("this", Some(std::process::id()))];
        let watched = |(name, pid): (&str, Option<u32>)| {
            Ok(Watched { name: name.to_owned(), pid: pid.with_context(|| format!("{name} does not run"))? })
        };
        nodes.chain(fields).chain(others).map(watched).collect()
    }

    /// Waits until the nodes of a city have caught up: they read no faster than their slots ask, and their spools are short.
    pub async fn until_calm(&self) -> Result<()> {
        let usual = self.plant.due() * 100.0 / f64::from(CITY_SPREAD_PERCENT);
        let (began, mut last) = (Instant::now(), None);
        loop {
            let reports: Vec<NodeReport> =
                self.status().await?.nodes.into_iter().filter_map(|node| node.report).collect();
            let accepted: u64 = reports.iter().map(|report| report.readings_accepted).sum();
            let spooled: u64 = reports.iter().map(|report| report.spool_records).sum();
            let rate = last.replace(accepted).map(|last| accepted.abs_diff(last) as f64 / QUIET.as_secs_f64());
            if rate.is_some_and(|rate| rate.max(spooled as f64) <= 1.5 * usual + 50.0) {
                return Ok(());
            }
            ensure!(began.elapsed() < LIMIT, "the nodes have not caught up after {LIMIT:?}");
            sleep(QUIET).await;
        }
    }

    /// Ends the field, and holds every row against its notes. Missed slots count if they began within `slots`, Unix ms.
    pub async fn finish(&mut self, slots: Range<i64>) -> Result<Outcome> {
        try_join_all(self.fields.iter_mut().map(FieldProcess::stop)).await?;
        let seen = (&mut self.sampler).await.context("the sampler")?.context("looking at the database")?;
        self.until_quiet().await?;
        let mut book = Book::new(self.plant);
        self.fields.iter().try_for_each(|field| notes::read(&field.dir, |note| book.note(note)))?;
        let numbers: HashMap<u64, u32> = self.ids.iter().copied().zip(0..).collect();
        self.database.rows(|row| book.row(numbers.get(&row.meter_id).copied(), &row)).await?;
        let marks = self.database.marks().await?.into_iter();
        let marks: Vec<_> = marks.filter_map(|mark| Some((*numbers.get(&mark.meter_id)?, mark))).collect();
        let counts = book.close(&marks, slots.start, slots.end).clone();
        Ok(Outcome { book, seen, counts })
    }

    /// Waits until no row arrives any more.
    async fn until_quiet(&mut self) -> Result<()> {
        let began = Instant::now();
        let (mut rows, mut since) = (self.database.count().await?, Instant::now());
        while since.elapsed() < QUIET {
            ensure!(began.elapsed() < LIMIT, "rows still arrive {LIMIT:?} after the last answer");
            sleep(LOOK_EVERY).await;
            let count = self.database.count().await?;
            if count != rows {
                (rows, since) = (count, Instant::now());
            }
        }
        Ok(())
    }
}

impl Outcome {
    /// How many readings were given in these spans.
    pub fn given(&self, spans: &[Range<Stamp>]) -> u64 {
        spans.iter().map(|span| self.book.given(span.start.mono, span.end.mono)).sum()
    }

    /// Of the readings given in these spans. One that nobody saw took as long as was looked for it, or more.
    pub fn latency(&self, spans: &[Range<Stamp>]) -> Latency {
        // A slot that is read again has its row seen again: the first sight counts.
        let sights = self.seen.sights.iter().rev();
        let seen: HashMap<_, _> = sights.map(|sight| ((sight.meter, sight.volume), sight.seen)).collect();
        let sampled = spans.iter().flat_map(|span| self.book.sampled(span.start.mono, span.end.mono));
        let took: Vec<_> = sampled.map(|given| Some(seen.get(&(given.meter, given.volume))? - given.at.mono)).collect();
        let unseen = took.iter().filter(|took| took.is_none()).count();
        Latency::of(took.iter().map(|took| took.unwrap_or(micros(sampler::GIVE_UP))).collect(), unseen, self.seen.looks)
    }
}
