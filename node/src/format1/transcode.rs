//! Rearranges payloads of format 1 into version 1 of format 2, which is frozen, and decodes them as that.
//!
//! Format 1 numbers its entries differently, and keeps labels, identity and schedule of lines and meters apart, as "details".

use std::collections::BTreeMap;

use anyhow::{Result, bail, ensure};
use raft_store::codec::{self, Kind};
use raft_store::types::{Payload, SnapshotContent};

use super::layout::Layout::{self, Number, Struct, Text};
use super::layout::{
    ASSIGNMENT_AND_COMMANDS, BYTE, CALENDAR_AND_POLICIES, IMPORTED_METER, LABELS, LINE, LINE_DETAIL, OPTIONAL_TEXT,
    PAIR, PRESENCE, REGISTERED_METER, Reader, SNAPSHOT_HEAD, list,
};

/// The variant of a log payload that carries an entry. Blanks and memberships are the same in both formats.
const ENTRY: u8 = 1;
/// Entries without a time were applied as of time 0.
const NO_TIME: u8 = 0;
/// No labels; no schedule of a line, or no identity of a meter.
const NO_DETAIL: &[u8] = &[0, 0];
/// The zone UTC, no seasons, no policies.
const NO_CALENDAR: &[u8] = b"\x03UTC\0\0\0";
const EMPTY_LIST: &[u8] = &[0];

/// What a log entry carries, from its envelope.
pub fn payload(sealed: &[u8]) -> Result<Payload> {
    let (version, old) = codec::open(Kind::Payload, sealed)?;
    ensure!(version == 1, "format 1 has no log payload of version {version}");
    let new = match old {
        [ENTRY, variant, fields @ ..] => [vec![ENTRY], entry(*variant, Reader(fields))?].concat(),
        _ => old.to_vec(),
    };
    Ok(codec::decode_payload(&codec::seal(Kind::Payload, 1, &new)?)?)
}

fn entry(variant: u8, mut old: Reader<'_>) -> Result<Vec<u8>> {
    let mut new = match variant {
        // Nodes; remove line; import lines, with their details (20) and without (5).
        0..=4 | 7 => vec![variant],
        5 => [&[5][..], old.take(Number)?, &rows(&mut old, |old| Ok([old.take(LINE)?, NO_DETAIL].concat()))?].concat(),
        20 => vec![5],
        // Import, remove and enable meters: without a time, then with one.
        6 => {
            let meter = |old: &mut Reader<'_>| Ok(Meter::read(old, IMPORTED_METER)?.with(None));
            [vec![6, NO_TIME], rows(&mut old, meter)?].concat()
        }
        8 | 9 => vec![variant, NO_TIME],
        21 => {
            let meter =
                |old: &mut Reader<'_>| Ok(Meter::read(old, IMPORTED_METER)?.with(Some(&MeterDetail::read(old)?)));
            [&[6][..], old.take(Number)?, &rows(&mut old, meter)?].concat()
        }
        22 => vec![9],
        23 => vec![8],
        // Ownership of lines; commands; units; calendar, policies and duties.
        10..=12 => vec![variant + 4],
        13..=18 => vec![variant + 5],
        19 => vec![17],
        24..=27 => vec![variant - 14],
        _ => bail!("format 1 has no entry of kind {variant}"),
    };
    new.extend(old.0);
    Ok(new)
}

fn rows<'a>(old: &mut Reader<'a>, row: impl FnMut(&mut Reader<'a>) -> Result<Vec<u8>>) -> Result<Vec<u8>> {
    Ok(list(old.list::<_, Vec<_>>(row)?.into_iter()))
}

/// The content of a snapshot file. Version 2 added the presence of units, version 3 the plant.
pub fn snapshot(sealed: &[u8]) -> Result<SnapshotContent> {
    let (version, old) = codec::open(Kind::Snapshot, sealed)?;
    ensure!((1..=3).contains(&version), "format 1 has no snapshot of version {version}");
    let mut old = Reader(old);
    let head = old.take(SNAPSHOT_HEAD)?;
    let lines: Vec<_> = old.list(|old| Ok((old.take(Number)?, old.take(LINE)?)))?;
    let meters: Vec<_> = old.list(|old| Ok((old.take(Number)?, Meter::read(old, REGISTERED_METER)?)))?;
    let (next_ids, work) = (old.take(PAIR)?, old.take(ASSIGNMENT_AND_COMMANDS)?);
    let presence = if version >= 2 { old.take(PRESENCE)? } else { EMPTY_LIST };
    let plant = if version == 3 { Plant::read(&mut old)? } else { Plant::implied_by(&meters) };

    let lines = list(lines.iter().map(|&(id, line)| [id, line, plant.lines.get(id).unwrap_or(&NO_DETAIL)].concat()));
    let meters = list(meters.iter().map(|(id, meter)| [*id, &meter.with(plant.meters.get(id))].concat()));
    let new = [head, &lines, &meters, next_ids, plant.calendar_and_policies, &plant.duties, work, presence, old.0];
    Ok(codec::decode_snapshot(&codec::seal(Kind::Snapshot, 1, &new.concat())?)?)
}

/// Details are found by the bytes of an id.
struct Plant<'a> {
    calendar_and_policies: &'a [u8],
    lines: BTreeMap<&'a [u8], &'a [u8]>,
    meters: BTreeMap<&'a [u8], MeterDetail<'a>>,
    duties: Vec<u8>,
}

impl<'a> Plant<'a> {
    fn read(old: &mut Reader<'a>) -> Result<Self> {
        Ok(Self {
            calendar_and_policies: old.take(CALENDAR_AND_POLICIES)?,
            lines: old.list(|old| Ok((old.take(Number)?, old.take(LINE_DETAIL)?)))?,
            meters: old.list(|old| Ok((old.take(Number)?, MeterDetail::read(old)?)))?,
            duties: std::mem::take(&mut old.0).to_vec(),
        })
    }

    /// Every enabled meter has always been due, and no duty has ended.
    fn implied_by(meters: &[(&[u8], Meter<'_>)]) -> Self {
        let current = list(meters.iter().map(|(id, meter)| [*id, &[NO_TIME], meter.enabled].concat()));
        let duties = [current.as_slice(), EMPTY_LIST, EMPTY_LIST, &[0]].concat();
        Self { calendar_and_policies: NO_CALENDAR, lines: BTreeMap::new(), meters: BTreeMap::new(), duties }
    }
}

struct Meter<'a> {
    head: &'a [u8],
    interval_and_offset: &'a [u8],
    enabled: &'a [u8],
}

impl<'a> Meter<'a> {
    fn read(old: &mut Reader<'a>, head: Layout) -> Result<Self> {
        Ok(Self { head: old.take(head)?, interval_and_offset: old.take(PAIR)?, enabled: old.take(BYTE)? })
    }

    fn with(&self, detail: Option<&MeterDetail<'_>>) -> Vec<u8> {
        let (variant, schedule) = match detail.map(|detail| detail.schedule) {
            Some(Schedule::Inherited) => (0, &[][..]),
            Some(Schedule::Rules(rules)) => (1, rules),
            Some(Schedule::Interval) | None => (2, self.interval_and_offset),
        };
        let labels_and_identity = detail.map_or(NO_DETAIL, |detail| detail.labels_and_identity);
        [self.head, &[variant], schedule, self.enabled, labels_and_identity].concat()
    }
}

struct MeterDetail<'a> {
    labels_and_identity: &'a [u8],
    schedule: Schedule<'a>,
}

#[derive(Clone, Copy)]
enum Schedule<'a> {
    Interval,
    Rules(&'a [u8]),
    Inherited,
}

impl<'a> MeterDetail<'a> {
    fn read(old: &mut Reader<'a>) -> Result<Self> {
        let labels_and_identity = old.take(Struct(&[LABELS, OPTIONAL_TEXT]))?;
        let schedule = match old.number()? {
            0 => Schedule::Interval,
            1 => Schedule::Rules(old.take(Text)?),
            2 => Schedule::Inherited,
            other => bail!("format 1 has no schedule of kind {other}"),
        };
        Ok(Self { labels_and_identity, schedule })
    }
}
