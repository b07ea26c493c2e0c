#![allow(clippy::unwrap_used, clippy::indexing_slicing)]

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use base::identity::{Identity, IdentityError};
use plant_state::registry::MeterSchedule;
use plant_state::{Entry, LogPosition, State, apply};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;
use raft_store::codec::{self, Kind};
use raft_store::types::Payload;
use tempfile::TempDir;

use super::raft::OldStore;
use super::{folder, spool, transcode};

/// The golden examples of the release, by name.
fn examples() -> BTreeMap<&'static str, Vec<u8>> {
    let bytes =
        |hex: &str| (0..hex.len()).step_by(2).map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap()).collect();
    let lines = include_str!("fixtures/payloads.txt").lines().filter_map(|line| line.split_once(' '));
    lines.map(|(name, hex)| (name, as_in_the_log(bytes(hex)))).collect()
}

fn as_in_the_log(sealed: Vec<u8>) -> Vec<u8> {
    let Ok((_, entry)) = codec::open(Kind::Entry, &sealed) else { return sealed };
    codec::seal(Kind::Payload, 1, &[&[1], entry].concat()).unwrap()
}

fn entry(name: &str) -> Entry {
    let payload = transcode::payload(&examples()[format!("v1-entry-{name}").as_str()]).expect(name);
    let Payload::Normal(entry) = payload else { unreachable!("{name} is an entry") };
    entry
}

/// The data directories `n1` to `n3`.
fn cluster() -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    let archive = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/releases/fixtures/4dc8e1c.tar.gz");
    assert!(Command::new("tar").args(["-xzf", archive]).current_dir(&dir).status().unwrap().success());
    dir
}

#[test]
fn every_kind_of_entry_keeps_its_meaning() {
    let kinds = "found:CreateCluster admit:AddNode announce:SetNodeAddress set-draining:SetDraining remove-node:RemoveNode \
        import-lines:ImportLines import-meters:ImportMeters import-enhanced:ImportMeters remove-line:RemoveLine \
        remove-meter:RemoveMeter set-meter-enabled:SetMeterEnabled assign:AssignLines revoke:RevokeLines release:ReleaseLines \
        submit:SubmitCommand start:StartCommand finish:FinishCommand cancel:CancelCommand expire:ExpireCommands \
        retire:ForgetCommands units-seen:ReportUnits register-lines:ImportLines register-meters:ImportMeters \
        switch-meter:SetMeterEnabled forget-meter:RemoveMeter set-calendar:SetCalendar set-policy:SetPolicy \
        remove-policy:RemovePolicy settle-duties:ForgetEndedDuties";
    for name in examples().keys().filter_map(|name| name.strip_prefix("v1-entry-")) {
        let mut kinds = kinds.split(' ').filter_map(|pair| pair.split_once(':'));
        let (_, kind) = kinds.find(|(old, _)| name.starts_with(old)).expect(name);
        assert_eq!(format!("{:?}", entry(name)).split(' ').next(), Some(kind), "{name}");
    }
    let Entry::ImportMeters { meters, .. } = entry("register-meters") else { unreachable!("it imports meters") };
    assert!(matches!(meters[0].schedule, MeterSchedule::Interval { .. }));
    assert_eq!(meters[1].schedule, MeterSchedule::Rules("every 15m in season; daily 00:00".parse().unwrap()));
    assert_eq!((meters[1].identity.as_deref(), meters[1].labels["site"].as_str()), (Some("12345678"), "north"));
    assert_eq!(meters[2].schedule, MeterSchedule::Inherited);
}

#[test]
fn replayed_entries_give_the_snapshot_that_the_release_made_of_them() {
    let mut state = State::default();
    let log =
        "register-lines register-meters set-calendar set-policy switch-meter forget-meter remove-policy settle-duties";
    for name in log.split(' ') {
        apply(&mut state, LogPosition::default(), &entry(name));
    }
    assert_eq!(transcode::snapshot(&examples()["v3-snapshot"]).unwrap().state, state);
}

#[test]
fn snapshots_without_a_plant_get_the_one_that_they_imply() {
    for (name, commands, units) in [("v1-snapshot-empty", 0, 0), ("v1-snapshot", 3, 0), ("v2-snapshot", 3, 1)] {
        let state = transcode::snapshot(&examples()[name]).expect(name).state;
        assert_eq!(
            (state.check(), state.commands.commands.len(), state.presence.units.len()),
            (Ok(()), commands, units)
        );
        assert_eq!(state.plant.calendar, State::default().plant.calendar);
    }
}

async fn convert(data_dir: &Path) -> anyhow::Result<(State, u64)> {
    let new = folder::prepare(data_dir)?;
    Ok((OldStore::open(data_dir)?.convert(&new).await?, spool::convert(data_dir, &new).await?))
}

#[tokio::test]
async fn a_log_that_was_purged_behind_its_snapshot_gives_the_same_state() {
    use openraft::storage::RaftLogStorage as _;
    let dir = cluster();
    let node = dir.path().join("n2");
    let whole = convert(&node).await.unwrap();
    let mut log = raft_store::LogStore::open(&node.join("raft"), &raft_store::Limits::default()).unwrap();
    log.purge(raft_store::types::log_id(log.sealed_entries().unwrap()[10].0)).await.unwrap();
    drop(log);
    assert_eq!(convert(&node).await.unwrap(), whole);
    fs::remove_dir_all(node.join("raft/snapshots")).unwrap();
    convert(&node).await.expect_err("the first entries are nowhere");
}

#[tokio::test]
async fn an_exchange_goes_on_after_whichever_rename_it_was_interrupted() {
    for done in 1..6 {
        let dir = cluster();
        let node = dir.path().join("n1");
        let Err(IdentityError::Format1 { identity, .. }) = Identity::load(&node) else { unreachable!("it is old") };
        let converted = convert(&node).await.unwrap();
        identity.create(&node.join("converting")).unwrap();
        for (from, to) in &folder::renames(&node).unwrap()[..done] {
            fs::rename(from, to).unwrap();
        }
        assert!(matches!(Identity::refuse_taken(&node), Err(IdentityError::Converting { .. })), "after {done}");
        folder::exchange(&node).unwrap();
        assert_eq!(Identity::load(&node).unwrap(), identity);
        assert_eq!(raft_store::offline::read(&node.join("raft")).unwrap().state, converted.0);
        assert_eq!(convert(&node.join(folder::ORIGINAL)).await.unwrap(), converted, "the original is whole");
    }
}

#[test]
fn a_spool_that_was_not_converted_is_named_as_old_and_not_as_damaged() {
    let dir = cluster();
    let opened = ::spool::Spool::open(&dir.path().join("n1"), &Default::default(), Default::default());
    assert!(opened.expect_err("it is old").to_string().contains("hearth convert"));
}

fn seeded(cases: u32) -> ProptestConfig {
    ProptestConfig { cases, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() }
}

proptest! {
    #![proptest_config(seeded(4_000))]

    #[test]
    fn damaged_payloads_are_refused_and_cause_no_panic_behind_a_valid_checksum(
        sealed in select(examples().into_values().collect::<Vec<_>>()),
        at in any::<Index>(),
        bits in 1..=u8::MAX,
    ) {
        let kind = if codec::open(Kind::Snapshot, &sealed).is_ok() { Kind::Snapshot } else { Kind::Payload };
        let is_read = |bytes: &[u8]| transcode::snapshot(bytes).is_ok() || transcode::payload(bytes).is_ok();
        let flipped = |bytes: &[u8]| {
            let mut bytes = bytes.to_vec();
            *at.get_mut(&mut bytes) ^= bits;
            bytes
        };
        let (version, payload) = codec::open(kind, &sealed).unwrap();
        let reseal = |payload: &[u8]| codec::seal(kind, version, payload).unwrap();
        prop_assert!(is_read(&sealed) && !is_read(&flipped(&sealed)));
        prop_assert!(!is_read(&reseal(&payload[..at.index(payload.len())])));
        is_read(&reseal(&flipped(payload)));
    }
}

/// The records of the spool in `data_dir` after its conversion.
#[tokio::main(flavor = "current_thread")]
async fn converted_records(data_dir: &Path) -> anyhow::Result<Vec<(u64, bytes::Bytes)>> {
    let new = folder::prepare(data_dir)?;
    spool::convert(data_dir, &new).await?;
    let spool = ::spool::Spool::open(&new, &Default::default(), Default::default())?;
    Ok(spool.pull(0, 1_000, u64::MAX, std::time::Duration::ZERO).await?.records)
}

#[test]
fn a_damaged_spool_is_refused_or_gives_the_same_records() {
    let dir = cluster();
    let node = dir.path().join("n1");
    let sound = fs::read(node.join("spool.redb")).unwrap();
    let records = converted_records(&node).unwrap();
    assert!(records.len() >= 3);
    let used: Vec<usize> = (0..sound.len()).filter(|at| ![0, 0xff].contains(&sound[*at])).collect();
    proptest!(seeded(40), |(at in select(used), bit in 0..8)| {
        let mut damaged = sound.clone();
        damaged[at] ^= 1_u8 << bit;
        fs::write(node.join("spool.redb"), damaged).unwrap();
        match converted_records(&node) {
            Ok(found) => prop_assert_eq!(&found, &records),
            Err(error) => prop_assert!(error.to_string().contains("spool.redb cannot be read"), "{}", error),
        }
    });
}
