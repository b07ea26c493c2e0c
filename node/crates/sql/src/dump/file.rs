//! A dump as bytes. Numbers are little-endian. A reader takes nothing behind the last frame, so a dump can be part of another file.
//!
//! ```text
//!   "HRTHDUMP" | version u32 | head | rows | rows | .. | end
//!   frame      kind u8 | table u32 | length u32 | payload, deflated | crc32c u32 of the frame before it
//!   1 head     JSON: the cluster's id, the checkpoint's number, the layout
//!   2 rows     a batch of the table with this index in the layout
//!   3 end      the number of all rows, u64
//! ```

use std::io::{self, Read, Write};

use base::config;
use flate2::Compression;
use flate2::read::{DeflateDecoder, DeflateEncoder};
use serde::{Deserialize, Serialize};
use tokio::sync::mpsc;

use super::layout::{Layout, Table};
use super::own_tables::{self, Fit, RefusedTable, Schema};
use super::rows::{Batch, Digest, Part};
use super::target::{LAST_TABLE, Target};
use super::{Contents, Progress, remove_copy_marker, snapshot};
use crate::connection::{DatabaseError, SessionPurpose, connect};

const MAGIC: &[u8; 8] = b"HRTHDUMP";
const VERSION: u32 = 1;
const HEAD: u8 = 1;
const ROWS: u8 = 2;
const END: u8 = 3;
/// Of a payload: a batch, and the longest row that a server sends.
const PAYLOAD_LIMIT: u64 = (1 << 30) + (1 << 20);
const FRAMES_QUEUED: usize = 4;

#[derive(Debug, thiserror::Error)]
pub enum DumpError {
    #[error(transparent)]
    Database(#[from] DatabaseError),
    #[error("the dump of the database is damaged or incomplete ({0}): use another one")]
    Damaged(String),
    #[error(
        "the dump has version {0}, and this release reads {VERSION}: use the release that wrote it, or a later one"
    )]
    Version(u32),
    #[error("the dump is of cluster {0}, and this node is of another: use a dump of this cluster")]
    OtherCluster(String),
}

impl From<io::Error> for DumpError {
    fn from(error: io::Error) -> Self {
        Self::Damaged(error.to_string())
    }
}

fn damaged(what: &str) -> DumpError {
    DumpError::Damaged(what.to_owned())
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Head {
    pub cluster: String,
    pub checkpoint: u64,
    pub layout: Layout,
}

#[derive(Debug)]
pub(super) struct Frame {
    kind: u8,
    table: u32,
    payload: Vec<u8>,
}

impl Frame {
    pub fn head(head: &Head) -> Self {
        Self {
            kind: HEAD,
            table: 0,
            payload: serde_json::to_vec(head).expect("names and numbers can be written as JSON"),
        }
    }

    pub fn rows(table: u32, batch: Batch) -> Self {
        Self { kind: ROWS, table, payload: batch.into_bytes() }
    }

    pub fn end(rows: u64) -> Self {
        Self { kind: END, table: 0, payload: rows.to_le_bytes().to_vec() }
    }

    pub fn write_to(&self, out: &mut dyn Write) -> io::Result<()> {
        let mut deflated = Vec::new();
        DeflateEncoder::new(self.payload.as_slice(), Compression::new(3)).read_to_end(&mut deflated)?;
        let length = u32::try_from(deflated.len()).map_err(io::Error::other)?;
        let mut bytes = [&[self.kind][..], &self.table.to_le_bytes(), &length.to_le_bytes(), &deflated].concat();
        bytes.extend(crc32c::crc32c(&bytes).to_le_bytes());
        out.write_all(&bytes)
    }

    fn read(input: &mut dyn Read) -> Result<Self, DumpError> {
        let ([kind], table, length) = (array(input)?, array(input)?, array(input)?);
        let mut deflated = Vec::new();
        input.take(u32::from_le_bytes(length).into()).read_to_end(&mut deflated)?;
        let sum = [&[kind][..], &table, &length, &deflated].into_iter().fold(0, crc32c::crc32c_append);
        if u32::from_le_bytes(array(input)?) != sum {
            return Err(damaged("the checksum of a frame does not match"));
        }
        let mut payload = Vec::new();
        DeflateDecoder::new(deflated.as_slice()).take(PAYLOAD_LIMIT).read_to_end(&mut payload)?;
        Ok(Self { kind, table: u32::from_le_bytes(table), payload })
    }
}

/// What comes before the first frame.
pub(super) fn start() -> Vec<u8> {
    [&MAGIC[..], &VERSION.to_le_bytes()].concat()
}

fn array<const N: usize>(input: &mut dyn Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    input.read_exact(&mut bytes).map(|()| bytes)
}

type Frames = mpsc::Sender<Result<Frame, DatabaseError>>;

/// A dump that is being read from its database. That ends when this is dropped.
#[derive(Debug)]
pub struct Dump(mpsc::Receiver<Result<Frame, DatabaseError>>);

impl Dump {
    /// Of the database as it is now. It fails unless that has at least `checkpoint`.
    pub fn start(settings: config::Mysql, checkpoint: u64) -> Self {
        let (frames, receiver) = mpsc::channel(FRAMES_QUEUED);
        tokio::spawn(async move {
            let end = tokio::select! {
                end = send_frames(&settings, checkpoint, &frames) => end,
                () = frames.closed() => return,
            };
            let _ = frames.send(end).await;
        });
        Self(receiver)
    }

    /// Blocks its thread. An error of the database is the cause of the returned one.
    pub fn write_to(mut self, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(&start())?;
        loop {
            let frame = self.0.blocking_recv().ok_or_else(|| io::Error::other("the dump was interrupted"))?;
            let frame = frame.map_err(io::Error::other)?;
            frame.write_to(out)?;
            if frame.kind == END {
                return Ok(());
            }
        }
    }
}

/// Returns the last one.
async fn send_frames(settings: &config::Mysql, expected: u64, frames: &Frames) -> Result<Frame, DatabaseError> {
    let mut session = connect(settings, SessionPurpose::Read).await?;
    let (layout, checkpoint) = snapshot::begin(&mut session, expected).await?;
    let (head, mut rows) = (Head { cluster: settings.cluster.id.clone(), checkpoint, layout }, 0);
    // The caller notices that nobody receives any more.
    let _ = frames.send(Ok(Frame::head(&head))).await;
    for (index, table) in (0..).zip(&head.layout.tables) {
        for part in Part::all_of(table) {
            let mut batches = part.read(&mut session).await?;
            while let Some(batch) = batches.next().await? {
                rows += batch.rows(table);
                let _ = frames.send(Ok(Frame::rows(index, batch))).await;
            }
        }
    }
    session.roll_back().await?;
    Ok(Frame::end(rows))
}

pub(super) fn read_head(input: &mut dyn Read) -> Result<Head, DumpError> {
    if array(input)? != *MAGIC {
        return Err(damaged("it does not begin like a dump"));
    }
    match u32::from_le_bytes(array(input)?) {
        VERSION => {}
        other => return Err(DumpError::Version(other)),
    }
    let head = Some(Frame::read(input)?).filter(|frame| frame.kind == HEAD);
    head.and_then(|head| serde_json::from_slice(&head.payload).ok()).ok_or_else(|| damaged("it has no list of tables"))
}

/// The next batch, whose rows are added to `rows`; `None` at the end.
pub(super) fn read_batch<'l>(
    input: &mut dyn Read,
    layout: &'l Layout,
    rows: &mut u64,
) -> Result<Option<(&'l Table, Batch)>, DumpError> {
    let Frame { kind, table, payload } = Frame::read(input)?;
    if kind == END {
        return if payload == rows.to_le_bytes() { Ok(None) } else { Err(damaged("rows are missing")) };
    }
    let table = layout.tables.get(table as usize).filter(|_| kind == ROWS);
    let found = table.and_then(|table| Some((table, Batch::parse(payload, table)?)));
    let (table, batch) = found.ok_or_else(|| damaged("a frame has no rows of a known table"))?;
    *rows += batch.rows(table);
    Ok(Some((table, batch)))
}

/// By its beginning.
pub fn is_dump(input: &mut dyn Read) -> bool {
    array(input).is_ok_and(|magic| magic == *MAGIC)
}

/// Reads a whole dump, and needs no database.
pub fn verify(input: &mut dyn Read) -> Result<Contents, DumpError> {
    let Head { layout, checkpoint, .. } = read_head(input)?;
    let mut rows = 0;
    while read_batch(input, &layout, &mut rows)?.is_some() {}
    Ok(Contents { tables: layout.tables.len() as u64, rows, checkpoint, ..Contents::default() })
}

/// Loads a dump into a database that is empty, or has a load that was interrupted, and reads all rows back. It blocks its thread
/// while it reads `input`.
pub async fn load(
    input: &mut dyn Read,
    settings: &config::Mysql,
    progress: Progress<'_>,
) -> Result<Contents, DumpError> {
    let head = read_head(input)?;
    let target = Target::check(settings, &head.cluster, false).await?;
    fill(target, head, input, progress).await
}

/// The same, in place of all that the database has of the dump's cluster, whose nodes may run meanwhile. Tables and views that neither
/// the dump nor a migration names stay.
pub async fn restore(
    input: &mut dyn Read,
    settings: &config::Mysql,
    progress: Progress<'_>,
) -> Result<Contents, DumpError> {
    let head = read_head(input)?;
    if ![head.cluster.as_str(), ""].contains(&settings.cluster.id.as_str()) {
        return Err(DumpError::OtherCluster(head.cluster));
    }
    if head.checkpoint == 0 {
        return Err(damaged("it has no checkpoint"));
    }
    let target = Target::check(settings, &head.cluster, true).await?;
    fill(target, head, input, progress).await
}

/// The tables of the user's own that are not restored. They must not keep hearth's from it.
struct Skipped {
    schema: Schema,
    tables: Vec<RefusedTable>,
}

impl Skipped {
    fn has(&self, table: &Table) -> bool {
        self.tables.iter().any(|skipped| skipped.name == table.name)
    }

    /// Takes note of an error in such a table, and returns any other.
    fn absorb(&mut self, table: &Table, outcome: Result<(), DatabaseError>) -> Result<(), DatabaseError> {
        match outcome {
            Err(error) if !error.ends_connection() && !self.schema.has_table(&table.name) => {
                self.tables.push(RefusedTable { name: table.name.clone(), error });
                Ok(())
            }
            outcome => outcome,
        }
    }
}

/// Changes nothing before it has checked the whole layout against the target.
async fn fill(
    mut target: Target,
    Head { checkpoint, mut layout, .. }: Head,
    input: &mut dyn Read,
    progress: Progress<'_>,
) -> Result<Contents, DumpError> {
    target.migrations(&layout)?;
    let Fit { mut warnings, refused } = own_tables::fit(&mut target.session, &mut layout).await?;
    let mut skipped = Skipped { schema: Schema::of_migrations(), tables: refused };
    let mut taken = layout.clone();
    taken.tables.retain(|table| !skipped.has(table));
    target.claim().await?;
    target.drop_tables(&taken).await?;
    target.make_tables(&taken).await?;
    let refused_views = target.make_views(&taken).await?;
    let mut written = std::collections::BTreeMap::<&str, Digest>::new();
    for table in &taken.tables {
        target.clear(Part::whole(table)).await?;
    }
    let (mut rows, mut last) = (0, Vec::new());
    while let Some((table, batch)) = read_batch(input, &layout, &mut rows)? {
        if table.name == LAST_TABLE {
            last.push((table, batch));
        } else if !skipped.has(table) {
            skipped.absorb(table, target.write(table, &batch).await)?;
            written.entry(&table.name).or_default().add(table, &batch);
            progress(&table.name, batch.rows(table));
        }
    }
    for table in &taken.tables {
        if !skipped.has(table) {
            let digest = written.get(table.name.as_str()).copied().unwrap_or_default();
            skipped.absorb(table, target.verify(Part::whole(table), digest).await)?;
        }
    }
    target.continue_numbers(&taken).await?;
    target.announce_checkpoint(checkpoint).await?;
    for (table, batch) in last {
        target.write(table, &batch).await?;
    }
    remove_copy_marker(&mut target.session).await?;
    warnings.extend(skipped.tables.iter().map(|RefusedTable { name, error }| {
        format!("your own table {name} is not restored, or only in part; keep the dump: {}", error.fault().text)
    }));
    Ok(Contents { tables: taken.tables.len() as u64, rows, checkpoint, refused_views, warnings })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::dump::rows::tests::{batch, table};

    fn head() -> Frame {
        let layout = Layout { migrations: 10, tables: vec![table()], views: Vec::new() };
        Frame::head(&Head { cluster: "8c0e".to_owned(), checkpoint: 7, layout })
    }

    fn rows() -> Frame {
        Frame { kind: ROWS, table: 0, payload: batch(&[Some("a"), None, Some("{}")]).into_bytes() }
    }

    fn bytes(frames: &[Frame]) -> Vec<u8> {
        let mut bytes = b"HRTHDUMP\x01\0\0\0".to_vec();
        for frame in frames {
            frame.write_to(&mut bytes).expect("written");
        }
        bytes
    }

    #[test]
    fn version_1_stays_readable() {
        let contents = verify(&mut include_bytes!("version-1.dump").as_slice()).expect("sound");
        assert_eq!((contents.tables, contents.rows), (1, 2));
    }

    #[test]
    fn every_changed_byte_every_truncation_and_a_missing_frame_are_refused() {
        let sound = bytes(&[head(), rows(), rows(), Frame::end(2)]);
        assert_eq!(verify(&mut sound.as_slice()).expect("sound").rows, 2);
        for at in 0..sound.len() {
            let changed: Vec<u8> = sound.iter().enumerate().map(|(n, byte)| byte ^ u8::from(n == at)).collect();
            assert!(
                verify(&mut changed.as_slice()).is_err() && verify(&mut sound.split_at(at).0).is_err(),
                "byte {at}"
            );
        }
        assert!(verify(&mut bytes(&[head(), rows(), Frame::end(2)]).as_slice()).is_err());
    }

    proptest! {
        #[test]
        fn noise_under_a_right_checksum_is_refused(kind in 0..4_u8, payload in proptest::collection::vec(any::<u8>(), 0..40)) {
            let dump = bytes(&[head(), Frame { kind, table: 0, payload }, Frame::end(99)]);
            prop_assert!(verify(&mut dump.as_slice()).is_err());
        }
    }
}
