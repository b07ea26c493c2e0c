//! Makes a database on another server equal to this one, partition by partition. What is equal already is not copied again, so an
//! interrupted copy continues, and the pass that needs the source at rest is short.

use std::collections::BTreeMap;

use base::config;

use super::own_tables::{self, Fit, RefusedTable};
use super::rows::{Digest, Part};
use super::target::{LAST_TABLE, Target};
use super::{Contents, Progress, remove_copy_marker, snapshot};
use crate::connection::{DatabaseError, Session, SessionPurpose, connect, disconnect_others};

#[derive(Debug)]
pub struct Mirror {
    source: Session,
    target: Target,
    /// What was read from the target, by table and part.
    held: BTreeMap<(String, String), Digest>,
}

impl Mirror {
    /// Refuses a target that cannot be used, or has other data than an earlier copy for the cluster of `source`.
    pub async fn open(source: &config::Mysql, target: &config::Mysql) -> Result<Self, DatabaseError> {
        let session = connect(source, SessionPurpose::Read).await?;
        Ok(Self {
            source: session,
            target: Target::check(target, &source.cluster.id, false).await?,
            held: BTreeMap::new(),
        })
    }

    /// `host:port/database`
    pub fn target(&self) -> &str {
        self.target.session.endpoint()
    }

    /// The first pass, while the source is written to. No cluster accepts the target after it.
    pub async fn copy(&mut self, progress: Progress<'_>) -> Result<Contents, DatabaseError> {
        self.target.claim().await?;
        self.pass(false, progress).await
    }

    /// The last pass. It ends all other connections to the source; the caller sees to it that no new one writes.
    pub async fn complete(&mut self, progress: Progress<'_>) -> Result<Contents, DatabaseError> {
        disconnect_others(&mut self.source, "TRUE").await?;
        self.pass(true, progress).await
    }

    /// Once the cluster has been told to use the target.
    pub async fn release(mut self) -> Result<(), DatabaseError> {
        remove_copy_marker(&mut self.target.session).await
    }

    async fn pass(&mut self, is_last: bool, progress: Progress<'_>) -> Result<Contents, DatabaseError> {
        let (mut layout, checkpoint) = snapshot::begin(&mut self.source, 0).await?;
        let Fit { warnings, refused } = own_tables::fit(&mut self.target.session, &mut layout).await?;
        if let Some(RefusedTable { name, error }) = refused.first() {
            let fault = self.target.session.fault(format!("it refuses your own table {name}: {}", error.fault().text));
            return Err(DatabaseError::Refused { fault, remedy: "change or drop that table in the built-in database" });
        }
        let changed = self.target.make_tables(&layout).await?;
        self.target.drop_surplus(&layout).await?;
        self.held.retain(|(table, _), _| !changed.contains(&table.as_str()));
        let refused_views = self.target.make_views(&layout).await?;
        let (last, others): (Vec<_>, Vec<_>) = layout.tables.iter().partition(|table| table.name == LAST_TABLE);
        let mut rows = 0;
        for part in others.into_iter().flat_map(Part::all_of) {
            rows += self.make_equal(part, progress).await?;
        }
        if is_last {
            self.target.continue_numbers(&layout).await?;
            self.target.announce_checkpoint(checkpoint).await?;
            for table in last {
                rows += self.make_equal(Part::whole(table), progress).await?;
            }
        }
        self.source.roll_back().await?;
        Ok(Contents { tables: layout.tables.len() as u64, rows, checkpoint, refused_views, warnings })
    }

    /// Returns the number of its rows.
    async fn make_equal(&mut self, part: Part<'_>, progress: Progress<'_>) -> Result<u64, DatabaseError> {
        let key = (part.table.name.clone(), part.sql());
        let mut held = match self.held.remove(&key) {
            Some(held) => held,
            None => part.digest(&mut self.target.session).await?,
        };
        if held.rows > 0 && part.digest(&mut self.source).await? == held {
            progress(&part.table.name, held.rows);
        } else {
            held = self.replace(part, held, progress).await?;
        }
        self.held.insert(key, held);
        Ok(held.rows)
    }

    async fn replace(&mut self, part: Part<'_>, held: Digest, progress: Progress<'_>) -> Result<Digest, DatabaseError> {
        if held.rows > 0 {
            self.target.clear(part).await?;
        }
        let (mut batches, mut written) = (part.read(&mut self.source).await?, Digest::default());
        while let Some(batch) = batches.next().await? {
            self.target.write(part.table, &batch).await?;
            written.add(part.table, &batch);
            progress(&part.table.name, batch.rows(part.table));
        }
        if held.rows + written.rows > 0 {
            self.target.verify(part, written).await?;
        }
        Ok(written)
    }
}
