//! The replay window: acknowledged records, the newest in the spool's file and the others in segments.
//!
//! `kept` counts those in the file. They lie right before the first record that waits, and the segments right before them.

use std::io;

use redb::{Error, ReadableTable};

use super::file_format::{Records, ReplayWindow, accepted_at, record_bytes};
use super::segments::Segments;

/// Records that one commit acknowledges, rewinds or expires, at most: appends wait meanwhile.
pub(super) const RECORDS_PER_STEP: u64 = 20_000;

/// The window within one transaction.
pub(super) struct Window<'a, 't> {
    pub(super) records: &'a mut Records<'t>,
    pub(super) kept: &'a mut ReplayWindow,
    pub(super) segments: &'a mut Segments,
}

impl Window<'_, '_> {
    /// Deletes the oldest records until the others take at most `room` bytes.
    pub(super) fn fit(&mut self, room: u64) -> Result<(), Error> {
        let in_file = *self.kept;
        self.segments.drop_oldest_while(|sealed, _| sealed.plus(in_file).bytes > room);
        self.shrink_file(|kept, _| kept.bytes > room)
    }

    /// Deletes records that are `window_ms` old at `now`.
    pub(super) fn expire(&mut self, now: u64, window_ms: u64) -> Result<(), Error> {
        // A record that a wrong clock dated into the future must not keep those behind it for years.
        let is_expired = |at: u64| at.abs_diff(now) >= window_ms;
        self.segments.drop_oldest_while(|_, sealed_at| is_expired(sealed_at));
        let least = self.kept.records.saturating_sub(RECORDS_PER_STEP);
        self.shrink_file(|kept, at| kept.records > least && at.is_none_or(is_expired))
    }

    /// Deletes the oldest records of the file while `goes` says so of what is left, and of when the oldest was accepted.
    fn shrink_file(&mut self, goes: impl Fn(ReplayWindow, Option<u64>) -> bool) -> Result<(), Error> {
        if self.kept.records == 0 || self.segments.size().records > 0 {
            return Ok(());
        }
        let mut last = None;
        for row in self.records.iter()? {
            let (sequence, value) = row?;
            if self.kept.records == 0 || !goes(*self.kept, accepted_at(sequence.value(), value.value())) {
                break;
            }
            *self.kept = self.kept.minus(ReplayWindow { records: 1, bytes: record_bytes(value.value()) });
            last = Some(sequence.value());
        }
        last.map_or(Ok(()), |last| self.delete_upto(last))
    }

    /// Moves the oldest records of the file into a segment, once they are at least `least`.
    pub(super) fn seal(&mut self, least: u64, now: u64) -> Result<(), Error> {
        let first = self.records.first()?.map(|(first, _)| first.value());
        let Some(first) = first.filter(|_| self.kept.records >= least.max(1)) else { return Ok(()) };
        let last = first + self.kept.records.min(RECORDS_PER_STEP) - 1;
        // A segment that cannot be written does no harm, but a record that cannot be read ends the transaction.
        let mut read = Ok(());
        let values = self.records.range(first..=last)?.map(|row| {
            row.map(|(_, value)| value.value().to_vec()).map_err(|error| {
                read = Err(error.into());
                io::Error::other("a record cannot be read")
            })
        });
        let Some(sealed) = self.segments.seal(first, values, now) else { return read };
        *self.kept = self.kept.minus(sealed);
        self.delete_upto(last)
    }

    /// Moves the newest segment back into the file.
    pub(super) fn unseal(&mut self) -> Result<(), Error> {
        let Some((first, values)) = self.segments.take_newest() else { return Ok(()) };
        for (sequence, value) in (first..).zip(&values) {
            self.records.insert(sequence, &**value)?;
            *self.kept = self.kept.plus(ReplayWindow { records: 1, bytes: record_bytes(value) });
        }
        Ok(())
    }

    fn delete_upto(&mut self, last: u64) -> Result<(), Error> {
        Ok(self.records.extract_if(..=last, |_, _| true)?.try_for_each(|deleted| deleted.map(drop))?)
    }
}
