//! Version 1 of a whole state. Frozen.
//!
//! Maps are lists in strictly rising order of their keys, so that equal states give equal bytes. What follows from the rest
//! (names, addresses, the open commands of a line) is not stored: a reader makes it anew.

use std::sync::Arc;

use bincode::de::Decoder;
use bincode::enc::Encoder;
use bincode::error::{DecodeError, EncodeError};
use bincode::{Decode, Encode};
use imbl::{OrdMap, OrdSet};
use metering_model::meter::{CommandId, LineId, MeterId};

use super::CodecError;
use super::layout::{HasLayout, List, layout_enum, layout_struct, unique};
use super::v1_duties::SharedDuties;
use super::v1_entry::{Action, Address, LineSpec, MeterSchedule, Outcome, Request};
use super::v1_plant::{Calendar, Policy};
use plant_state::by_meter::ByMeter;
use plant_state::plant;
use plant_state::{self as state, assignment, command, membership, presence, registry};

#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct State {
    membership: Membership,
    registry: Registry,
    plant: Plant,
    assignment: Assignment,
    commands: Commands,
    presence: Presence,
}

impl HasLayout for state::State {
    type Layout = State;

    /// The other parts came with later versions: see `state_versions`.
    fn to_layout(&self) -> State {
        let Self {
            membership,
            registry,
            plant,
            assignment,
            commands,
            presence,
            access: _,
            record: _,
            alarms: _,
            fleet: _,
            level: _,
            recovery: _,
            database: _,
            servers: _,
            valve_rules: _,
            inventory: _,
            radio: _,
            restores: _,
            outlets: _,
            spools: _,
            alarm_rules: _,
            command_replay: _,
            is_zone_named: _,
            recovery_key: _,
            profiles: _,
            settings: _,
        } = self;
        State {
            membership: membership.to_layout(),
            registry: registry.to_layout(),
            plant: plant.to_layout(),
            assignment: assignment.to_layout(),
            commands: commands.to_layout(),
            presence: presence.to_layout(),
        }
    }

    fn from_layout(layout: State) -> Result<Self, CodecError> {
        Ok(Self {
            membership: HasLayout::from_layout(layout.membership)?,
            registry: HasLayout::from_layout(layout.registry)?,
            plant: HasLayout::from_layout(layout.plant)?,
            assignment: HasLayout::from_layout(layout.assignment)?,
            commands: HasLayout::from_layout(layout.commands)?,
            presence: HasLayout::from_layout(layout.presence)?,
            ..Self::default()
        })
    }
}

/// A map is the list of its pairs, by key.
impl<K: HasLayout + Ord + Clone + std::fmt::Debug, V: HasLayout + Clone> HasLayout for OrdMap<K, V> {
    type Layout = List<(K::Layout, V::Layout)>;

    fn to_layout(&self) -> Self::Layout {
        List(self.iter().map(|(key, value)| (key.to_layout(), value.to_layout())).collect())
    }

    fn from_layout(layout: Self::Layout) -> Result<Self, CodecError> {
        let pairs: Vec<(K, V)> = HasLayout::from_layout(layout)?;
        unique("key", pairs, |key| format!("{key:?}"))
    }
}

/// The same bytes as any other map.
impl<V: HasLayout + Clone> HasLayout for ByMeter<V> {
    type Layout = List<(u64, V::Layout)>;

    fn to_layout(&self) -> Self::Layout {
        List(self.iter().map(|(meter, value)| (meter.0, value.to_layout())).collect())
    }

    fn from_layout(layout: Self::Layout) -> Result<Self, CodecError> {
        let pairs: Vec<(MeterId, V)> = HasLayout::from_layout(layout)?;
        unique("key", pairs, |key| format!("{key:?}"))
    }
}

layout_struct!(Membership = membership::Membership {
    cluster_id: String,
    cluster_name: String,
    created_at: u64,
    members: List<(u64, Member)>,
    next_node: u64,
    join_keys: List<(String, u64)>,
});

layout_struct!(Member = membership::Member {
    name: String,
    address: String,
    labels: List<(String, String)>,
    draining: bool,
    added_at: u64,
});

/// The lines and meters, by id; their indexes are made anew.
#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct Registry {
    lines: List<Line>,
    meters: List<SharedMeter>,
    next_line: u64,
    next_meter: u64,
}

layout_struct!(Line = registry::Line { id: u64, spec: LineSpec });

layout_struct!(Meter = registry::Meter {
    id: u64,
    name: String,
    line: u64,
    address: Address,
    profile: Option<String>,
    schedule: MeterSchedule,
    enabled: bool,
    labels: List<(String, String)>,
    identity: Option<String>,
});

/// Has the bytes of [`Meter`], and is that only while it is written or read: a copy of all meters would double a node's memory.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct SharedMeter(Arc<registry::Meter>);

impl Encode for SharedMeter {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        registry::Meter::to_layout(&self.0).encode(encoder)
    }
}

impl<Context> Decode<Context> for SharedMeter {
    fn decode<D: Decoder<Context = Context>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let meter = registry::Meter::from_layout(Meter::decode(decoder)?);
        meter.map(|meter| Self(Arc::new(meter))).map_err(|error| DecodeError::OtherString(error.to_string()))
    }
}

impl HasLayout for Arc<registry::Meter> {
    type Layout = SharedMeter;

    fn to_layout(&self) -> SharedMeter {
        SharedMeter(Self::clone(self))
    }

    fn from_layout(layout: SharedMeter) -> Result<Self, CodecError> {
        Ok(layout.0)
    }
}

impl HasLayout for registry::Registry {
    type Layout = Registry;

    fn to_layout(&self) -> Registry {
        let Self { lines, meters, line_names: _, index: _, channels: _, next_line, next_meter } = self;
        Registry {
            lines: values(lines.values()),
            meters: values(meters.values()),
            next_line: *next_line,
            next_meter: *next_meter,
        }
    }

    fn from_layout(layout: Registry) -> Result<Self, CodecError> {
        let Registry { lines, meters, next_line, next_meter } = layout;
        let lines: OrdMap<LineId, registry::Line> = by_key("line", lines, |line: &registry::Line| line.id)?;
        let meters: registry::Meters = by_key("meter", meters, |meter: &Arc<registry::Meter>| meter.id)?;
        let line_names = index("line name", lines.values().map(|line| (line.spec.name.clone(), line.id)))?;
        let channels = registry::Channels::of(lines.values().map(|line| (&line.spec.endpoint, line.id)));
        Ok(Self { index: meter_index(&meters)?, lines, meters, line_names, channels, next_line, next_meter })
    }
}

fn meter_index(meters: &registry::Meters) -> Result<registry::MeterIndex, CodecError> {
    let mut index = registry::MeterIndex::default();
    for (count, meter) in (1..).zip(meters.values()) {
        index.add(meter);
        let (names, addresses) = index.sizes();
        if names < count {
            return Err(CodecError::impossible("meter name", format!("{:?} twice", meter.name)));
        }
        if addresses < count {
            return Err(CodecError::impossible("meter address", format!("{:?} twice", (meter.line, meter.address))));
        }
    }
    Ok(index)
}

layout_struct!(Assignment = assignment::Assignment { lines: List<(u64, Ownership)> });

layout_struct!(
    Ownership = assignment::Ownership { epoch: u64, phase: Owner, was_released: bool, since: u64, cause: String }
);

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] Owner = assignment::Phase {
    Orphan,
    Held { node: u64 },
    Revoking { node: u64, to: Option<u64> },
});

/// The command queue; the open commands of each line are made anew.
#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct Commands {
    commands: List<Command>,
    keys: List<(String, KeyUse)>,
    next_command: u64,
}

layout_struct!(Command = command::Command {
    id: u64,
    request: Request,
    line: u64,
    requested_at: u64,
    phase: Phase,
    starts: List<Start>,
});

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] Phase = command::Phase { Queued, Running, Ended { at: u64, outcome: Outcome } });

layout_struct!(Start = command::Start { at: u64, node: u64, epoch: u64 });

layout_struct!(KeyUse = command::KeyUse { command: u64, meter: u64, action: Action, at: u64 });

impl HasLayout for command::Commands {
    type Layout = Commands;

    fn to_layout(&self) -> Commands {
        // Version 2 has the batches, and version 13 the replacements.
        let Self { commands, open: _, open_valves: _, replacements: _, keys, batches: _, next_command } = self;
        Commands { commands: values(commands.values()), keys: keys.to_layout(), next_command: *next_command }
    }

    fn from_layout(layout: Commands) -> Result<Self, CodecError> {
        let Commands { commands, keys, next_command } = layout;
        let commands: OrdMap<CommandId, command::Command> =
            by_key("command", commands, |command: &command::Command| command.id)?;
        let mut open: OrdMap<LineId, OrdSet<CommandId>> = OrdMap::new();
        for command in commands.values().filter(|command| command.is_open()) {
            open.entry(command.line).or_default().insert(command.id);
        }
        let open_valves = command::open_valves(commands.values());
        Ok(Self { commands, open, open_valves, keys: HasLayout::from_layout(keys)?, next_command, ..Self::default() })
    }
}

layout_struct!(Plant = plant::Plant { calendar: Calendar, policies: List<(String, Policy)>, duties: SharedDuties });

layout_struct!(Presence = presence::Presence { units: List<(u64, ConnectedUnit)> });

layout_struct!(ConnectedUnit = presence::ConnectedUnit { node: u64, life: u64, connection: u64, since: u64 });

fn values<'a, V: HasLayout + 'a>(values: impl Iterator<Item = &'a V>) -> List<V::Layout> {
    List(values.map(HasLayout::to_layout).collect())
}

/// A map of values that carry their own key, which must rise strictly.
fn by_key<K: Ord + ToString, V: HasLayout, M: FromIterator<(K, V)>>(
    thing: &'static str,
    layout: List<V::Layout>,
    key: impl Fn(&V) -> K,
) -> Result<M, CodecError> {
    let values: Vec<V> = HasLayout::from_layout(layout)?;
    unique(thing, values.into_iter().map(|value| (key(&value), value)).collect(), K::to_string)
}

/// An index made from values; no two may claim the same place in it.
fn index<K: Ord + Clone + std::fmt::Debug, V: Clone>(
    thing: &'static str,
    pairs: impl Iterator<Item = (K, V)>,
) -> Result<OrdMap<K, V>, CodecError> {
    let mut index = OrdMap::new();
    for (key, value) in pairs {
        if index.insert(key.clone(), value).is_some() {
            return Err(CodecError::impossible(thing, format!("{key:?} twice")));
        }
    }
    Ok(index)
}
