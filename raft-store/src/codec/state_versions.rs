//! The versions of a state, and of a snapshot with it. Frozen.
//!
//! ```text
//!   version 1   the state
//!   version 2   the state, batches of commands
//!   version 3   the state, batches of commands, who may use the cluster, the record
//!   version 4   the state, batches of commands, who may use the cluster, the record, alarms
//!   version 5   the same, and the machines of the cloud
//!   version 6   the same, the feature level, recovery, database checkpoints and cloud servers
//!   version 7   the same, and the OpenID identities of users
//!   version 8   the same, and the rules for closing valves
//!   version 9   the same, the inventory, the codes of the record, and what meters that push need; a line may listen,
//!               or have two stop bits
//!   version 10  the same, what is in doubt after a restore, and the scopes of lost keys
//!   version 11  the same, and the outlets
//!   version 12  the same, what the spools have lost, alarm rules, reminders among the events of alarms, and the commands
//!               that are kept for a replay
//!   version 13  the same, and the parts that `v13_state.rs` lists
//! ```
//!
//! A state is written in the first version that has everything it has: one state has one sequence of bytes, and an older
//! release can read what it knows.

use std::io::Write;

use bincode::error::EncodeError;
use imbl::OrdMap;
use metering_model::meter::CommandId;

use super::layout::{HasLayout, List, layout_struct, unique};
use super::v1_entry::Action;
use super::v3_access::{Access, Record};
use super::v4_alarms::Alarms;
use super::v5_fleet::Fleet;
use super::v6_database::Database;
use super::v6_recovery::Recovery;
use super::v6_servers::Servers;
use super::v7_identities::Identities;
use super::v8_valve_rules::ValveRules;
use super::v9_codes::{Codes, codes_of, give_codes};
use super::v9_inventory::Inventory;
use super::v9_radio::{KeyScope, Radio};
use super::v10_restores::Restores;
use super::v11_outlets::Outlets;
use super::v12_alarm_rules::AlarmRules;
use super::v12_command_replay::CommandReplay;
use super::v12_spools::Spools;
use super::v13_state::Version13;
use super::{CodecError, Kind, Versioned, from_bytes, v1_raft, v1_state, write_layout};
use crate::types::SnapshotContent;
use plant_state::level::FeatureLevel;
use plant_state::{State, access, alarms, batch, fleet, radio, record, restores, spools};

layout_struct!(Batch = batch::Batch {
    count: u32,
    action: Action,
    asked_at: u64,
    asked_by: String,
    selector: String,
    interval_ms: u32,
    paused_at: Option<u64>,
    paused_ms: u64,
    archived: List<(String, u32)>,
});

type Batches = List<(u64, Batch)>;
/// What version 6 adds; the number is the feature level.
type Version6 = (u32, Recovery, Database, Servers);

type Version9 = (Inventory, Codes, Radio);
type Version10 = (Restores, List<KeyScope>);
type Version12 = (Spools, AlarmRules, CommandReplay);

/// What version 6 and each later one add.
type Added = (Version6, Option<Identities>, Option<ValveRules>, Option<Version9>);

fn version_6(state: &State) -> Version6 {
    (state.level.to_layout(), state.recovery.to_layout(), state.database.to_layout(), state.servers.to_layout())
}

fn version_9(state: &State) -> Version9 {
    let codes = codes_of(state.record.acts.values().flat_map(record::RecordedAct::texts));
    (state.inventory.to_layout(), codes, state.radio.to_layout())
}

fn version_10(state: &State) -> Version10 {
    (state.restores.to_layout(), List(state.radio.lost_keys.iter().map(HasLayout::to_layout).collect()))
}

fn version_12(state: &State) -> Version12 {
    (state.spools.to_layout(), state.alarm_rules.to_layout(), state.command_replay.to_layout())
}

/// Comes after [`complete`].
fn complete_version_10(state: &mut State, (restores, lost_keys): Version10) -> Result<(), CodecError> {
    state.restores = HasLayout::from_layout(restores)?;
    let scopes: Vec<radio::KeyScope> = HasLayout::from_layout(lost_keys)?;
    let scopes = scopes.into_iter().map(|scope| (scope, ())).collect();
    let scopes: Vec<_> = unique("lost key", scopes, |scope| format!("{scope:?}"))?;
    state.radio.lost_keys = scopes.into_iter().map(|(scope, ())| scope).collect();
    Ok(())
}

fn check_version(state: &State, written: u16) -> Result<(), CodecError> {
    if version(state) == written {
        return Ok(());
    }
    Err(CodecError::impossible("state", format!("of version {written} that has nothing of that version")))
}

fn version(state: &State) -> u16 {
    let has_doubts = state.restores != restores::Restores::default() || !state.radio.lost_keys.is_empty();
    let has_reminders = || state.alarms.events.values().any(|event| event.kind == alarms::EventKind::Reminder);
    match () {
        () if state.level >= FeatureLevel::V9 => 13,
        () if state.level >= FeatureLevel::V8 && (!state.alarm_rules.all.is_empty() || has_reminders()) => 12,
        () if state.level >= FeatureLevel::V8 && state.spools != spools::Spools::default() => 12,
        () if state.level >= FeatureLevel::V8 && !state.command_replay.commands.is_empty() => 12,
        () if state.level >= FeatureLevel::V7 && !state.outlets.all.is_empty() => 11,
        () if state.level >= FeatureLevel::V7 && has_doubts => 10,
        () if state.level >= FeatureLevel::V6 => 9,
        () if state.level >= FeatureLevel::V5 => 8,
        () if state.level >= FeatureLevel::V4 => 7,
        () if state.level >= FeatureLevel::V3 => 6,
        () if state.fleet != fleet::Fleet::default() => 5,
        () if state.alarms != alarms::Alarms::default() => 4,
        () if state.access != access::Access::default() || state.record != record::Record::default() => 3,
        () if !state.commands.batches.is_empty() => 2,
        () => 1,
    }
}

/// Puts into `state` what came after version 1.
fn complete(
    state: &mut State,
    batches: Batches,
    access: Option<(Access, Record)>,
    alarms: Option<Alarms>,
    fleet: Option<Fleet>,
    added: Option<Added>,
) -> Result<(), CodecError> {
    let batches: OrdMap<CommandId, batch::Batch> = HasLayout::from_layout(batches)?;
    state.commands.batches = batches;
    if let Some((access, record)) = access {
        (state.access, state.record) = (HasLayout::from_layout(access)?, HasLayout::from_layout(record)?);
    }
    if let Some(alarms) = alarms {
        state.alarms = HasLayout::from_layout(alarms)?;
    }
    if let Some(fleet) = fleet {
        state.fleet = HasLayout::from_layout(fleet)?;
    }
    if let Some(((level, recovery, database, servers), identities, valve_rules, inventory)) = added {
        (state.level, state.recovery) = HasLayout::from_layout((level, recovery))?;
        (state.database, state.servers) = HasLayout::from_layout((database, servers))?;
        state.access.identities = identities.map(HasLayout::from_layout).transpose()?.unwrap_or_default();
        state.valve_rules = valve_rules.map(HasLayout::from_layout).transpose()?.unwrap_or_default();
        if let Some((inventory, codes, radio)) = inventory {
            (state.inventory, state.radio) = HasLayout::from_layout((inventory, radio))?;
            let mut acts: Vec<_> = std::mem::take(&mut state.record.acts).into_iter().collect();
            give_codes(acts.iter_mut().flat_map(|(_, act)| act.texts_mut()).collect(), codes)?;
            state.record.acts = acts.into_iter().collect();
        }
    }
    Ok(())
}

/// Writes the part of `state` that `version` appends to the version before it.
fn write_addition(out: &mut impl Write, state: &State, version: u16) -> Result<(), EncodeError> {
    match version {
        2 => write_layout(out, state.commands.batches.to_layout()),
        3 => write_layout(out, (state.access.to_layout(), state.record.to_layout())),
        4 => write_layout(out, state.alarms.to_layout()),
        5 => write_layout(out, state.fleet.to_layout()),
        6 => write_layout(out, version_6(state)),
        7 => write_layout(out, state.access.identities.to_layout()),
        8 => write_layout(out, state.valve_rules.to_layout()),
        9 => write_layout(out, version_9(state)),
        10 => write_layout(out, version_10(state)),
        11 => write_layout(out, state.outlets.to_layout()),
        12 => write_layout(out, version_12(state)),
        _ => write_layout(out, Version13::of(state)),
    }
}

macro_rules! versions {
    ($($kind:ident: $type:ty = $layout:ty, $value:ident => $state:expr;)+) => {$(
        impl Versioned for $type {
            const KIND: Kind = Kind::$kind;
            const NEWEST: u16 = 13;

            fn version(&self) -> u16 {
                let $value = self;
                version(&$state)
            }

            fn write_payload(&self, out: &mut impl Write) -> Result<(), EncodeError> {
                let $value = self;
                write_layout(out, self.to_layout())?;
                (2..=self.version()).try_for_each(|added_by| write_addition(out, &$state, added_by))
            }

            fn from_payload(version: u16, payload: &[u8]) -> Result<Self, CodecError> {
                type Version5 = ($layout, Batches, (Access, Record), Alarms, Fleet);
                type Version7 = (Version5, Version6, Identities);
                let mut of_version_10 = None;
                let mut of_version_11 = None;
                let mut of_version_12 = None;
                let mut of_version_13 = None;
                let (first, batches, access, alarms, fleet, added) = match version {
                    1 => return HasLayout::from_layout(from_bytes::<$layout>(Self::KIND, payload)?),
                    2 => {
                        let (first, batches) = from_bytes::<($layout, Batches)>(Self::KIND, payload)?;
                        (first, batches, None, None, None, None)
                    }
                    3 => {
                        let read = from_bytes::<($layout, Batches, (Access, Record))>(Self::KIND, payload)?;
                        (read.0, read.1, Some(read.2), None, None, None)
                    }
                    4 => {
                        let read = from_bytes::<($layout, Batches, (Access, Record), Alarms)>(Self::KIND, payload)?;
                        (read.0, read.1, Some(read.2), Some(read.3), None, None)
                    }
                    5 => {
                        let read = from_bytes::<Version5>(Self::KIND, payload)?;
                        (read.0, read.1, Some(read.2), Some(read.3), Some(read.4), None)
                    }
                    6 => {
                        let (read, added) = from_bytes::<(Version5, Version6)>(Self::KIND, payload)?;
                        (read.0, read.1, Some(read.2), Some(read.3), Some(read.4), Some((added, None, None, None)))
                    }
                    7 => {
                        let (read, added, last) = from_bytes::<Version7>(Self::KIND, payload)?;
                        (read.0, read.1, Some(read.2), Some(read.3), Some(read.4), Some((added, Some(last), None, None)))
                    }
                    8 => {
                        let ((read, added, users), rules) = from_bytes::<(Version7, ValveRules)>(Self::KIND, payload)?;
                        let added = (added, Some(users), Some(rules), None);
                        (read.0, read.1, Some(read.2), Some(read.3), Some(read.4), Some(added))
                    }
                    _ => {
                        type Whole9 = (Version7, ValveRules, Version9);
                        let ((read, added, users), rules, inventory) = if version == 9 {
                            from_bytes::<Whole9>(Self::KIND, payload)?
                        } else if version == 10 {
                            let (earlier, later) = from_bytes::<(Whole9, Version10)>(Self::KIND, payload)?;
                            of_version_10 = Some(later);
                            earlier
                        } else {
                            type Whole11 = (Whole9, Version10, Outlets);
                            let (earlier, later, outlets) = if version == 11 {
                                from_bytes::<Whole11>(Self::KIND, payload)?
                            } else if version == 12 {
                                let (earlier, newest) = from_bytes::<(Whole11, Version12)>(Self::KIND, payload)?;
                                of_version_12 = Some(newest);
                                earlier
                            } else {
                                let read = from_bytes::<(Whole11, Version12, Version13)>(Self::KIND, payload)?;
                                of_version_12 = Some(read.1);
                                of_version_13 = Some(read.2);
                                read.0
                            };
                            of_version_10 = Some(later);
                            of_version_11 = Some(outlets);
                            earlier
                        };
                        let added = (added, Some(users), Some(rules), Some(inventory));
                        (read.0, read.1, Some(read.2), Some(read.3), Some(read.4), Some(added))
                    }
                };
                let mut $value = Self::from_layout(first)?;
                complete(&mut $state, batches, access, alarms, fleet, added)?;
                if let Some(later) = of_version_10 {
                    complete_version_10(&mut $state, later)?;
                }
                if let Some(outlets) = of_version_11 {
                    $state.outlets = HasLayout::from_layout(outlets)?;
                }
                if let Some((spools, alarm_rules, command_replay)) = of_version_12 {
                    $state.command_replay = HasLayout::from_layout(command_replay)?;
                    $state.alarm_rules = HasLayout::from_layout(alarm_rules)?;
                    $state.spools = HasLayout::from_layout(spools)?;
                }
                if let Some(newest) = of_version_13 {
                    newest.complete(&mut $state)?;
                }
                check_version(&$state, version)?;
                Ok($value)
            }
        }
    )+};
}

versions! {
    State: State = v1_state::State, value => value;
    Snapshot: SnapshotContent = v1_raft::SnapshotContent, value => value.state;
}
