//! What a reader of the feed keeps between two pages: its position, and what it would have to replace after a restore.
//!
//! A page has its rows as they are now, so they can stem from any batch up to the newest. Each page therefore leaves a mark with the
//! newest batch and the page's oldest slot. The marks that a restored database lacks tell from which slot on the reader may differ.

mod text;

use std::collections::BTreeSet;

use plant_state::plant::Selector;
use reading_store::feed::FeedPosition;

/// More are merged. With so many, a cursor has at most 255 characters.
const MARKS_MAX: usize = 8;
/// Added to each age when marks are merged, so that the last minutes do not take all of them.
const AGE_OFFSET_S: u64 = 600;
/// A token that no batch is taken to have.
const UNKNOWN_TOKEN: u64 = u64::MAX;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cursor {
    pub position: FeedPosition,
    /// By batch. The first is where the reader began. Empty if it is not known what the reader has got.
    marks: Vec<Mark>,
    /// The selector whose pages have led here. Cursors of earlier releases, and those before a first page, have none.
    pub selection: Option<Selection>,
}

/// A checksum that tells one selector from another, whatever the order of their terms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Selection(u32);

impl Selection {
    pub fn of(selector: Option<&Selector>) -> Self {
        let terms = BTreeSet::from_iter(selector.into_iter().flat_map(Selector::terms));
        let text = String::from_iter(terms.into_iter().map(|(name, value)| format!("{name}={value},")));
        Self(crc32c::crc32c(text.as_bytes()))
    }
}

/// Stands for the pages that were read while the newest batch was behind that of the mark before, and not behind `batch`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Mark {
    batch: u64,
    /// The low half of the batch's token.
    token: u32,
    /// When the batch was committed, Unix seconds.
    at_s: u64,
    /// The oldest slot of those pages, Unix seconds; at most `at_s`.
    oldest_slot_s: u64,
}

/// How a cursor relates to a database that lacks a batch of it.
#[derive(Debug, PartialEq, Eq)]
pub struct Fork {
    /// The end of the last marked batch that the database has.
    pub common: Option<FeedPosition>,
    /// The reader's readings may differ from the database's from this slot on.
    pub from_slot: u64,
}

impl Mark {
    fn new(batch: FeedPosition, oldest_slot: u64) -> Self {
        Self {
            batch: batch.batch,
            token: batch.token as u32,
            at_s: batch.at / 1_000,
            oldest_slot_s: oldest_slot.min(batch.at) / 1_000,
        }
    }

    fn among(self, batches: &[FeedPosition]) -> Option<FeedPosition> {
        batches.iter().copied().find(|batch| batch.batch == self.batch && batch.token as u32 == self.token)
    }

    /// Returns the number and time of the mark's batch, without its token.
    fn position(self) -> FeedPosition {
        FeedPosition { batch: self.batch, at: self.at_s.saturating_mul(1_000), ..FeedPosition::default() }
    }
}

impl Cursor {
    /// That of a reader that has got nothing yet.
    pub fn beginning_at(position: FeedPosition) -> Self {
        Self { position, marks: vec![Mark::new(position, u64::MAX)], selection: None }
    }

    /// One that does not know what its reader has got.
    pub const fn unmarked(position: FeedPosition) -> Self {
        Self { position, marks: Vec::new(), selection: None }
    }

    /// One that fits no database, so that its reader is told to replace all that it has.
    pub const fn in_doubt(&self) -> Self {
        Self::unmarked(FeedPosition { token: UNKNOWN_TOKEN, ..self.position })
    }

    pub fn at(&self, position: FeedPosition) -> Self {
        Self { position, ..self.clone() }
    }

    /// The numbers of the batches that [`Self::fork`] asks for.
    pub fn marked_batches(&self) -> Vec<u64> {
        self.marks.iter().map(|mark| mark.batch).collect()
    }

    /// The number and time of the batch at which the reader began, as far as that is known.
    pub fn first_batch(&self) -> FeedPosition {
        self.marks.first().map_or(self.position, |mark| mark.position())
    }

    /// The same of the newest batch that the reader's rows can stem from.
    pub fn last_batch(&self) -> FeedPosition {
        self.marks.last().map_or(self.position, |mark| mark.position())
    }

    /// Whether a database with the batches `found` has all that the reader's rows stem from, as far as the marks tell.
    pub fn fits(&self, found: &[FeedPosition]) -> bool {
        self.marks.last().is_none_or(|mark| mark.among(found).is_some())
    }

    /// Drops the marks behind the last one that is among the batches `found`.
    pub fn fork(&mut self, found: &[FeedPosition]) -> Fork {
        let kept = self.marks.iter().rposition(|mark| mark.among(found).is_some()).map_or(0, |last| last + 1);
        let from_slot_s = self.marks.drain(kept..).map(|mark| mark.oldest_slot_s).min().unwrap_or(0);
        let common = self.marks.last().and_then(|mark| mark.among(found));
        Fork { common, from_slot: from_slot_s.saturating_mul(1_000) }
    }

    /// Notes that the reader gets readings from `oldest_slot` on, of a database whose last batch is `newest`.
    pub fn mark(&mut self, newest: FeedPosition, oldest_slot: u64) {
        let mut mark = Mark::new(newest, oldest_slot);
        if self.marks.is_empty() {
            // It may have got anything, up to this moment.
            self.marks.push(Mark::new(self.position, 0));
            mark.oldest_slot_s = 0;
        }
        while let Some(covered) = self.marks.pop_if(|last| last.batch >= mark.batch) {
            mark.oldest_slot_s = mark.oldest_slot_s.min(covered.oldest_slot_s);
        }
        self.marks.push(mark);
        if self.marks.len() > MARKS_MAX {
            self.merge_closest_marks();
        }
    }

    /// Merges a mark into its successor where its neighbours' ages have the lowest ratio. So the ages grow about geometrically, and a
    /// restore names a few times as much as it has taken back.
    fn merge_closest_marks(&mut self) {
        let now_s = self.marks.last().map_or(0, |mark| mark.at_s);
        let age = |mark: &Mark| u128::from(now_s.saturating_sub(mark.at_s)) + u128::from(AGE_OFFSET_S);
        let neighbours = self.marks.iter().zip(self.marks.iter().skip(2));
        let ratios = neighbours.map(|(older, newer)| (age(older) << 32) / age(newer));
        let Some((_, place)) = ratios.zip(1..).min() else { return };
        let merged = self.marks.remove(place);
        if let Some(successor) = self.marks.get_mut(place) {
            successor.oldest_slot_s = successor.oldest_slot_s.min(merged.oldest_slot_s);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    const BEGIN: u64 = 1_798_761_600_000;
    const MINUTE: u64 = 60_000;

    /// A database as the batches that it has, each of which gives one slot a value: its token.
    #[derive(Debug, Clone, Default)]
    struct Database(Vec<(FeedPosition, u64)>);

    impl Database {
        fn ends(&self) -> Vec<FeedPosition> {
            std::iter::once(FeedPosition::default()).chain(self.0.iter().map(|(end, _)| *end)).collect()
        }

        fn newest(&self) -> FeedPosition {
            self.0.last().map(|(end, _)| *end).unwrap_or_default()
        }

        fn rows(&self) -> BTreeMap<u64, u64> {
            self.0.iter().map(|(end, slot)| (*slot, end.token)).collect()
        }
    }

    /// It does what docs/guide/connect.md says.
    struct Reader {
        cursor: Cursor,
        rows: BTreeMap<u64, u64>,
    }

    impl Reader {
        /// Passes a gap, or else takes one batch. Returns whether there was either.
        fn step(&mut self, database: &Database) -> bool {
            let ends = database.ends();
            let has_position = ends.contains(&self.cursor.position);
            if !has_position || !self.cursor.fits(&ends) {
                let Fork { common, from_slot } = self.cursor.fork(&ends);
                if !has_position {
                    self.cursor.position = common.unwrap_or_default();
                }
                self.cursor.mark(database.newest(), from_slot);
                self.rows.retain(|slot, _| *slot < from_slot);
                self.rows.extend(database.rows().split_off(&from_slot));
                return true;
            }
            let Some((end, slot)) = database.0.get(self.cursor.position.batch as usize) else { return false };
            self.rows.extend(database.rows().remove_entry(slot));
            self.cursor.mark(database.newest(), *slot);
            self.cursor.position = *end;
            true
        }
    }

    #[test]
    fn a_restore_names_a_bounded_multiple_of_what_it_took_back() {
        let batch = |minute: u64| FeedPosition { batch: minute, token: minute, offset: 1, at: BEGIN + minute * MINUTE };
        let mut cursor = Cursor::beginning_at(batch(1));
        for now in 2..200_000 {
            cursor.mark(batch(now), batch(now).at);
            for lost in [10, 60, 1_440, 10_080].into_iter().filter(|lost| now % 997 == 0 && *lost < now) {
                let found = cursor.marked_batches().into_iter().filter(|number| *number <= now - lost).map(batch);
                let named = (batch(now).at - cursor.clone().fork(&Vec::from_iter(found)).from_slot) / MINUTE;
                assert!((lost - 1..=30 * lost).contains(&named), "{named} minutes for {lost}, after {now}");
            }
        }
    }

    #[test]
    fn a_cursor_without_marks_names_everything_until_a_restore_keeps_its_first_page() {
        let batch = |number: u64| FeedPosition { batch: number, token: number, offset: 1, at: BEGIN };
        let mut cursor = Cursor::unmarked(batch(1));
        assert_eq!(cursor.clone().fork(&[]), Fork { common: None, from_slot: 0 });
        cursor.mark(batch(5), BEGIN - MINUTE);
        cursor.mark(batch(9), BEGIN - 2 * MINUTE);
        assert_eq!(cursor.clone().fork(&[batch(1)]), Fork { common: Some(batch(1)), from_slot: 0 });
        assert_eq!(cursor.fork(&[batch(1), batch(5)]), Fork { common: Some(batch(5)), from_slot: BEGIN - 2 * MINUTE });
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn a_reader_ends_with_the_rows_of_the_database_whichever_dumps_are_restored(
            steps in prop::collection::vec((0_u8..10, 0_u64..30, any::<prop::sample::Index>()), 0..150),
        ) {
            let mut database = Database::default();
            let mut dumps = vec![database.clone()];
            let mut reader = Reader { cursor: Cursor::beginning_at(FeedPosition::default()), rows: BTreeMap::new() };
            for ((action, minutes_ago, dump), token) in steps.into_iter().zip(1_u64..) {
                let at = BEGIN + token * MINUTE;
                let end = FeedPosition { batch: database.newest().batch + 1, token, offset: 1, at };
                match action {
                    0..4 => database.0.push((end, at - minutes_ago * MINUTE)),
                    4..8 => drop(reader.step(&database)),
                    8 => dumps.push(database.clone()),
                    _ => database = dump.get(&dumps).clone(),
                }
                prop_assert_eq!(Cursor::parse(&reader.cursor.text()), Some(reader.cursor.clone()));
            }
            while reader.step(&database) {}
            prop_assert_eq!(reader.rows, database.rows());
        }
    }
}
