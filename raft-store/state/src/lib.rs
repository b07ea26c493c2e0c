//! The state that every node of the cluster agrees on, and the one function that changes it.
//!
//! ```text
//!   Entry --> apply(&mut State, LogPosition, &Entry) --> Reply
//!                  |
//!                  +-- membership   the nodes
//!                  +-- settings     what decides a value, a message, a deletion or a right
//!                  +-- registry     lines and meters
//!                  +-- profiles     how the plant's own meter models are decoded
//!                  +-- plant        calendar, schedules, and since when each meter is due
//!                  +-- assignment   which node owns which line
//!                  +-- commands     what is still to be done to meters
//!                  +-- command_replay  the newest commands that have moved to the database
//!                  +-- presence     which node each dial-in unit is connected to
//!                  +-- access       who may use the cluster, and which nodes may join
//!                  +-- record       who changed what, until it is in the database
//!                  +-- alarms       what is wrong, and who was told
//!                  +-- alarm_rules  limits on the values of readings
//!                  +-- fleet        the machines of the cloud, and how many nodes there are to be
//!                  +-- servers      the cloud server of each machine
//!                  +-- valve_rules  what closing a valve needs
//!                  +-- level        the newest formats that all nodes read
//!                  +-- database     what the cluster has written to its database
//!                  +-- inventory    what has to be in the database, the archive and the spools
//!                  +-- radio        keys, formats, tokens and gateways of meters that push
//!                  +-- recovery     whether this state may be older than the database
//!                  +-- recovery_key  the key that encrypts the backups
//!                  +-- restores     what is in doubt after a restore, until a person has decided
//!                  +-- outlets      where the feed is pushed to, and how far
//!                  +-- spools       what the spools have lost, until a person has acknowledged it
//! ```
//!
//! The same entries in the same order give the same state, byte for byte, on every node and in every release. An entry that
//! cannot be carried out is answered with [`Reply::Refused`] and changes nothing; only the second start of a command that must not be
//! sent twice ends that command. Nothing here reads a clock: the time is a field of the entry, set by its proposer.
//!
//! [`planted`] is here because every other crate of a node depends on this one.

#![warn(missing_docs)]

pub mod access;
mod address_rules;
pub mod alarm_rules;
pub mod alarms;
pub mod assignment;
pub mod batch;
pub mod by_meter;
pub mod channel_text;
pub mod command;
pub mod command_replay;
pub mod database;
mod endpoint;
mod entry;
mod entry_names;
pub mod expected;
pub mod fleet;
pub mod identity;
pub mod inventory;
pub mod level;
pub mod listener;
pub mod mail;
pub mod membership;
mod meter_index;
mod meter_labels;
mod meter_places;
pub mod numbered_queue;
pub mod numbering;
pub mod outlets;
pub mod place_rename;
pub mod plant;
pub mod planted;
pub mod presence;
pub mod profiles;
pub mod radio;
pub mod record;
pub mod recovery;
pub mod recovery_key;
pub mod registry;
pub mod restores;
pub mod servers;
pub mod settings;
pub mod sources;
pub mod spools;
pub mod valve_rules;

use std::borrow::Borrow;
use std::fmt;

use access::{Access, JoinToken};
use alarm_rules::AlarmRules;
use alarms::Alarms;
use assignment::Assignment;
use batch::NewBatch;
use command::{Commands, Outcome, Request};
use command_replay::CommandReplay;
use database::Database;
pub use entry::{Entry, Refused, Reply};
use fleet::Fleet;
use inventory::Inventory;
use level::FeatureLevel;
use membership::{Membership, NewNode};
use message_codes::coded;
use metering_model::meter::{Action, CommandId, Epoch, LineId, MeterId, NodeId};
use outlets::Outlets;
use plant::Plant;
use presence::{Presence, UnitReport};
use profiles::Profiles;
use radio::Radio;
use record::{Act, Record, RecordedAct};
use recovery::Recovery;
use recovery_key::RecoveryKey;
use registry::{LineSpec, LineUpdate, Meter, MeterSpec, MeterUpdate, Registry};
use restores::Restores;
use servers::Servers;
use settings::Settings;
use spools::Spools;
use valve_rules::ValveRules;

use crate::planted::Bug;

/// A moment of the cluster's time, Unix milliseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct UnixMillis(pub u64);

impl UnixMillis {
    /// This moment and `millis` more.
    #[must_use]
    pub const fn plus(self, millis: u64) -> Self {
        Self(self.0.saturating_add(millis))
    }
}

impl fmt::Display for UnixMillis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Where in the log an entry stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct LogPosition {
    /// The leader's term.
    pub term: u64,
    /// The entry's index.
    pub index: u64,
}

/// Everything the cluster agrees on.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct State {
    /// The nodes.
    pub membership: Membership,
    /// The lines and meters.
    pub registry: Registry,
    /// The calendar, the schedules, and since when each meter is due.
    pub plant: Plant,
    /// Which node owns which line.
    pub assignment: Assignment,
    /// The command queue.
    pub commands: Commands,
    /// Which node each dial-in unit is connected to.
    pub presence: Presence,
    /// Who may use the cluster.
    pub access: Access,
    /// Who changed what, until it is in the database.
    pub record: Record,
    /// What is wrong, and who was told.
    pub alarms: Alarms,
    /// The machines of the cloud, and how many nodes there are to be.
    pub fleet: Fleet,
    /// The newest formats that all nodes read.
    pub level: FeatureLevel,
    /// Whether this state may be older than the database.
    pub recovery: Recovery,
    /// What the cluster has written to its database.
    pub database: Database,
    /// The cloud server of each machine.
    pub servers: Servers,
    /// What closing a valve needs.
    pub valve_rules: ValveRules,
    /// What has to be in the database, the archive and the spools.
    pub inventory: Inventory,
    /// Keys, formats, tokens and gateways of meters that push.
    pub radio: Radio,
    /// What is in doubt after a restore.
    pub restores: Restores,
    /// Where the feed is pushed to, and how far.
    pub outlets: Outlets,
    /// What the spools have lost.
    pub spools: Spools,
    /// Limits on the values of readings.
    pub alarm_rules: AlarmRules,
    /// The newest commands that have moved to the database.
    pub command_replay: CommandReplay,
    /// Whether a person has named the plant's zone. It tells a chosen UTC from the default.
    pub is_zone_named: bool,
    /// The key that encrypts the backups; `None` until a node has made one.
    pub recovery_key: Option<RecoveryKey>,
    /// How the plant's own meter models are decoded.
    pub profiles: Profiles,
    /// What decides a value, a message, a deletion or a right.
    pub settings: Settings,
}

/// Carries out one entry.
pub fn apply(state: &mut State, position: LogPosition, entry: &Entry) -> Reply {
    if let Some(refusal) = state.level.refusal(entry) {
        return refusal;
    }
    let State { membership, assignment, commands, .. } = state;
    match entry {
        Entry::CreateCluster { at, cluster_id, cluster_name, first } => {
            membership.create_cluster(*at, cluster_id, cluster_name, first).into()
        }
        Entry::AddNode { at, newcomer, key } => membership.add_node(*at, newcomer, key).into(),
        Entry::SetNodeAddress { node, address } => {
            membership.set_address(*node, address, state.level >= FeatureLevel::V3).into()
        }
        Entry::SetDraining { node, draining } => membership.set_draining(*node, *draining).into(),
        Entry::RemoveNode { node } => state.remove_node(*node).into(),
        Entry::ImportLines { at, lines } => state.import_lines(*at, lines),
        Entry::ImportMeters { at, meters } => state.import_meters(*at, meters),
        Entry::RemoveLine { name } => state.remove_line(name).into(),
        Entry::RemoveMeter { at, name } => state.remove_meter(*at, name).into(),
        Entry::SetMeterEnabled { at, name, enabled } => state.set_meter_enabled(*at, name, *enabled).into(),
        Entry::SetCalendar { at, calendar } => state.set_calendar(*at, calendar),
        Entry::ChooseCalendar { at, calendar } => state.choose_calendar(*at, calendar),
        Entry::SetPolicy { at, policy } => {
            state.change_schedules(*at, Some(&policy.name), |plant| plant.set_policy(policy))
        }
        Entry::RemovePolicy { at, name } => state.change_schedules(*at, Some(name), |plant| plant.remove_policy(name)),
        Entry::ForgetEndedDuties { upto } => Reply::Applied(state.plant.duties.forget_ended(*upto)),
        Entry::AssignLines { term, .. } if *term != position.term => {
            Reply::Refused(Refused::Stale(format!("assignment decided in term {term}")))
        }
        Entry::AssignLines { at, moves, cause, .. } => {
            Reply::Applied(assignment.assign(*at, moves, cause, |node| membership.may_hold(node)))
        }
        Entry::RevokeLines { at, lines, cause } => Reply::Applied(assignment.revoke(*at, lines, cause)),
        Entry::ReleaseLines { at, node, lines } => {
            Reply::Applied(assignment.release(*at, *node, lines, |node| membership.may_hold(node)))
        }
        Entry::ReportUnits { node, .. } if !membership.members.contains_key(node) => {
            Reply::Refused(Refused::missing("node", node))
        }
        Entry::ReportUnits { at, node, life, came, gone } => {
            let report = UnitReport { at: *at, node: *node, life: *life, came, gone };
            Reply::Applied(state.presence.report(report, &state.registry))
        }
        Entry::SubmitCommand { at, request } => state.submit(*at, request).into(),
        Entry::StartCommand { at, command, node, epoch } => match commands.line_of(*command) {
            Some(line) if !assignment.is_owned_by(line, *node, *epoch) && !Bug::OldEpochAccepted.is_planted() => {
                Reply::Refused(Refused::Stale(format!("epoch {epoch} of line {line}")))
            }
            _ => commands.start(*at, *command, *node, *epoch).into(),
        },
        Entry::FinishCommand { at, command, epoch, outcome } => state.finish(*at, *command, *epoch, outcome).into(),
        Entry::CancelCommand { at, command } => commands.cancel(*at, *command).into(),
        Entry::ExpireCommands { at } => Reply::Applied(commands.expire(*at)),
        Entry::ExpirePaused { at, asked_before } => Reply::Applied(commands.expire_paused(*at, *asked_before)),
        Entry::ForgetCommands { at, commands: ids } => Reply::Applied(state.forget_commands(*at, ids)),
        Entry::UpdateLines { at, lines } => state.update_lines(*at, lines),
        Entry::UpdateMeters { at, meters } => state.update_meters(*at, meters),
        Entry::SubmitBatch { at, batch } => state.submit_batch(*at, batch).into(),
        Entry::PauseBatch { at, batch, paused } => commands.pause_batch(*at, *batch, *paused).into(),
        Entry::CancelBatch { at, batch } => commands.cancel_batch(*at, *batch).into(),
        Entry::ChangeAccess { at, change } => state.access.change(*at, change).into(),
        Entry::AdmitNode { at, newcomer, key, token } => state.admit_node(*at, newcomer, key, *token).into(),
        Entry::Recorded { at, act, entry } => state.carry_out(position, *at, act, entry),
        Entry::SubmitPausedBatch { at, batch } => state.submit_paused_batch(*at, batch).into(),
        Entry::RecordActs { acts } => {
            if state.record.has_room_for_refusals() {
                acts.iter().for_each(|act| state.add_act(act.clone()));
            }
            Reply::Done
        }
        Entry::ForgetActs { upto } => Reply::Applied(state.record.forget(*upto)),
        Entry::ChangeAlarms { term: Some(term), .. } if *term != position.term => {
            Reply::Refused(Refused::Stale(format!("what was found in term {term}")))
        }
        Entry::ChangeAlarms { at, changes, .. } => state.alarms.change(*at, changes).into(),
        Entry::ChangeFleet { term: Some(term), .. } if *term != position.term => {
            Reply::Refused(Refused::Stale(format!("what was decided about the fleet in term {term}")))
        }
        Entry::ChangeFleet { at, changes, .. } => state.fleet.change(*at, changes).into(),
        Entry::RaiseLevel { level, nodes } => state.raise_level(*level, nodes).into(),
        Entry::ChangeRecovery { term, .. }
        | Entry::ChangeDatabase { term: Some(term), .. }
        | Entry::ChangeInventory { term: Some(term), .. }
        | Entry::ChangeServers { term: Some(term), .. }
            if *term != position.term =>
        {
            Reply::Refused(Refused::Stale(format!("what was found in term {term}")))
        }
        Entry::ChangeRecovery { at, change, .. } => state.change_recovery(position, *at, change),
        Entry::AdoptLines { at, lines } => state.adopt_lines(*at, lines),
        Entry::AdoptMeters { at, meters } => state.adopt_meters(*at, meters),
        Entry::ChangeDatabase { at, change, .. } => state.database.change(*at, change).into(),
        Entry::ChangeServers { at, change, .. } => state.change_servers(*at, change).into(),
        Entry::SetValveRules { node, demands } => state.set_valve_rules(*node, *demands),
        Entry::ChangeInventory { change, .. } => state.change_inventory(change).into(),
        Entry::ChangeRecoveryKey { change } => state.change_recovery_key(change).into(),
        Entry::ChangeProfiles { at, change } => state.change_profiles(*at, change).into(),
        Entry::ChangeSettings { change } => state.change_settings(change).into(),
        Entry::ChangeRadio { change } => state.radio.change(change, &state.registry).into(),
        Entry::SetAlarmRule { name, rule } => state.alarm_rules.set(name, rule.as_ref()).into(),
        Entry::IfUnchanged { expected, entry } if expected.holds(state) => apply(state, position, entry),
        Entry::IfUnchanged { expected, .. } => {
            let (kind, name) = expected.subject();
            Reply::Refused(Refused::Stale(format!("what was read of {kind} {name}").trim_end().to_owned()))
        }
        Entry::RenamePlace { at, rename, selectors, journal } => {
            state.rename_place(*at, rename, selectors, journal.as_ref()).into()
        }
        Entry::ChangeOutlet { name, change } => state.outlets.change(name, change).into(),
    }
}

/// Changes that touch several parts of the state.
impl State {
    /// Carries out what a user does, and records it.
    fn carry_out(&mut self, position: LogPosition, at: UnixMillis, act: &Act, entry: &Entry) -> Reply {
        if let Err(full) = self.record.refuse_full() {
            return Reply::Refused(full);
        }
        let reply = apply(self, position, entry);
        let (is_done, result) = record::result(&reply);
        self.add_act(RecordedAct { at, act: act.clone(), is_done, result, times: 1 });
        reply
    }

    /// A refused join uses nothing of the token, and neither does the same join once more.
    fn admit_node(&mut self, at: UnixMillis, newcomer: &NewNode, key: &str, token: u64) -> Result<Reply, Refused> {
        let mut access = self.access.clone();
        if !self.membership.join_keys.contains_key(key) {
            access.use_join_token(at, token)?;
            // A server that the cloud made too late would become a node that nobody wants.
            if let Some(machine) = self.access.join_tokens.get(&token).and_then(JoinToken::machine)
                && !(machine == newcomer.name && self.fleet.is_wanted(machine))
            {
                return Err(Refused::Conflict(coded!(error::JoinTokenOfMachine { machine })));
            }
        }
        let reply = self.membership.add_node(at, newcomer, key)?;
        self.access = access;
        Ok(reply)
    }

    fn remove_node(&mut self, node: NodeId) -> Result<Reply, Refused> {
        let held = self.assignment.held_by(node);
        if held > 0 {
            return Err(Refused::Conflict(coded!(error::NodeHoldsLines { node, lines: held })));
        }
        self.presence.forget_node(node);
        self.membership.remove(node).inspect(|_| {
            self.inventory.undelivered.remove(&node);
        })
    }

    fn import_lines(&mut self, at: UnixMillis, rows: &[LineSpec]) -> Reply {
        let before = self.clone();
        let done = match self.registry.import_lines(rows) {
            Ok(done) => done,
            Err(faults) => return Reply::Rows(faults),
        };
        done.created().for_each(|line| self.assignment.add_line(at, line));
        for line in &done.rechannelled {
            self.presence.forget_line(*line);
            self.radio.follow_line(*line, &before.registry, &self.registry);
        }
        let meters = done.rows.iter().flat_map(|(line, _)| self.registry.meters_of(*line)).map(|meter| meter.id);
        let meters: Vec<MeterId> = meters.collect();
        self.update_duties(at, &before, meters);
        done.reply()
    }

    fn import_meters(&mut self, at: UnixMillis, rows: &[impl Borrow<MeterSpec>]) -> Reply {
        let before = self.clone();
        let done = match self.registry.import_meters(rows) {
            Ok(done) => done,
            Err(faults) => return Reply::Rows(faults),
        };
        self.update_duties(at, &before, done.rows.iter().map(|(meter, _)| *meter));
        done.reply()
    }

    fn update_lines(&mut self, at: UnixMillis, rows: &[LineUpdate]) -> Reply {
        let is_stale = |row: &&LineUpdate| self.registry.line_spec(&row.after.name) != row.before.as_ref();
        if let Some(row) = rows.iter().find(is_stale) {
            return Reply::Refused(Refused::Stale(format!("what the import knows of line {}", row.after.name)));
        }
        let rows: Vec<LineSpec> = rows.iter().map(|row| row.after.clone()).collect();
        self.import_lines(at, &rows)
    }

    fn update_meters(&mut self, at: UnixMillis, rows: &[MeterUpdate]) -> Reply {
        let is_stale = |row: &&MeterUpdate| self.registry.meter_spec(&row.after.name) != row.before;
        if let Some(row) = rows.iter().find(is_stale) {
            return Reply::Refused(Refused::Stale(format!("what the import knows of meter {}", row.after.name)));
        }
        self.import_meters(at, &Vec::from_iter(rows.iter().map(|row| &row.after)))
    }

    fn remove_line(&mut self, name: &str) -> Result<Reply, Refused> {
        let line = self.registry.line_named(name).ok_or_else(|| Refused::missing("line", name))?.id;
        if let Some(node) = self.assignment.owner(line) {
            let text = coded!(error::LineHeld { line: name, node });
            return Err(Refused::Conflict(text));
        }
        if let Some(command) = self.commands.first_open_on(line) {
            let text = coded!(error::HasOpenCommand { kind: "line", name, command });
            return Err(Refused::Conflict(text));
        }
        let before = self.registry.clone();
        self.registry.remove_line(line)?;
        self.radio.follow_line(line, &before, &self.registry);
        self.assignment.remove_line(line);
        self.presence.forget_line(line);
        Ok(Reply::Done)
    }

    fn remove_meter(&mut self, at: UnixMillis, name: &str) -> Result<Reply, Refused> {
        let meter = self.registry.meter_named(name).ok_or_else(|| Refused::missing("meter", name))?.id;
        if let Some(command) = self.commands.open_on_meter(meter) {
            let text = coded!(error::HasOpenCommand { kind: "meter", name, command });
            return Err(Refused::Conflict(text));
        }
        let before = self.clone();
        self.registry.remove_meter(meter);
        self.update_duties(at, &before, [meter]);
        Ok(Reply::Done)
    }

    fn set_meter_enabled(&mut self, at: UnixMillis, name: &str, enabled: bool) -> Result<Reply, Refused> {
        let before = self.clone();
        let meter = self.registry.set_meter_enabled(name, enabled)?;
        self.update_duties(at, &before, [meter]);
        Ok(Reply::Done)
    }

    /// A change that may give another schedule to the meters that `policy` selects before or after it; without one, to any meter.
    fn change_schedules(
        &mut self,
        at: UnixMillis,
        policy: Option<&str>,
        change: impl FnOnce(&mut Plant) -> Result<Reply, Refused>,
    ) -> Reply {
        let before = self.clone();
        let reply = change(&mut self.plant);
        if reply.is_err() {
            return reply.into();
        }
        let selectors = [&before.plant, &self.plant].map(|plant| Some(plant.policies.get(policy?)?.selector.clone()));
        let is_selected = |meter: &Meter| selectors.iter().flatten().any(|by| before.registry.is_selected(meter, by));
        let concerned = before.registry.meters.values().filter(|meter| policy.is_none() || is_selected(meter));
        self.update_duties(at, &before, concerned.map(|meter| meter.id));
        reply.into()
    }

    /// Ends the duties of those `meters` that were due otherwise `before`, and begins their next ones.
    fn update_duties(&mut self, at: UnixMillis, before: &Self, meters: impl IntoIterator<Item = MeterId>) {
        let before = (&before.registry, &before.plant);
        self.plant.update_duties(at, before, &self.registry, meters.into_iter());
    }

    fn submit(&mut self, at: UnixMillis, request: &Request) -> Result<Reply, Refused> {
        let meter = self.registry.meters.get(&request.meter);
        let line = meter.ok_or_else(|| Refused::missing("meter", request.meter))?.line;
        if !self.commands.keys.contains_key(&request.key) {
            self.skip_unverified_command_ids(at);
        }
        self.commands.submit(at, request, line)
    }

    /// The same request once more does not pause what was resumed.
    fn submit_paused_batch(&mut self, at: UnixMillis, batch: &NewBatch) -> Result<Reply, Refused> {
        let is_known = self.commands.batch_by_key(batch).is_some();
        let reply = self.submit_batch(at, batch)?;
        if let (Reply::Queued(first), false) = (&reply, is_known) {
            self.commands.pause_batch(at, *first, true)?;
        }
        Ok(reply)
    }

    fn submit_batch(&mut self, at: UnixMillis, batch: &NewBatch) -> Result<Reply, Refused> {
        if let Some(answered) = self.commands.batch_by_key(batch) {
            return answered;
        }
        let line_of = |meter: &MeterId| {
            let known = self.registry.meters.get(meter);
            known.map(|meter| meter.line).ok_or_else(|| Refused::missing("meter", meter))
        };
        let lines = batch.meters.iter().map(line_of).collect::<Result<Vec<LineId>, Refused>>()?;
        let first = lines.first().ok_or_else(|| Refused::Conflict(coded!(error::BatchEmpty)))?;
        if let Action::SetAddress(address) = &batch.action {
            let other = self.registry.meter_at(*first, *address);
            if let Some(other) = other.filter(|other| !batch.meters.contains(&other.id)) {
                return Err(Refused::Conflict(coded!(error::NewAddressTaken { address, meter: other.name })));
            }
            if lines.len() > 1 {
                return Err(Refused::Conflict(coded!(error::NewAddressOfMany { address, meters: lines.len() })));
            }
        }
        self.skip_unverified_command_ids(at);
        let submitted = self.commands.submit_batch(at, batch, &lines);
        if self.level >= FeatureLevel::V9 {
            self.commands.replace_by_batch(submitted, self.recovery.last_held_command());
        }
        Ok(Reply::Queued(submitted))
    }

    /// A meter that was seen at its new address is asked there from now on.
    fn finish(
        &mut self,
        at: UnixMillis,
        command: CommandId,
        epoch: Epoch,
        outcome: &Outcome,
    ) -> Result<Reply, Refused> {
        let reply = self.commands.finish(at, command, epoch, outcome)?;
        let request = self.commands.commands.get(&command).map(|command| &command.request);
        if let (Outcome::Verified(_), Some(Request { meter, action: Action::SetAddress(address), .. })) =
            (outcome, request)
        {
            self.registry.set_address(*meter, *address);
        }
        Ok(reply)
    }

    /// Checks the rules that hold between and within the parts; the first broken one in words.
    pub fn check(&self) -> Result<(), String> {
        self.membership.check()?;
        self.access.check()?;
        self.alarms.check()?;
        self.registry.check()?;
        self.assignment.check()?;
        self.commands.check()?;
        self.presence.check(&self.registry, |node| self.membership.members.contains_key(&node))?;
        self.plant.check(&self.registry)?;
        self.radio.check(&self.registry)?;
        self.profiles.check()?;
        if !self.registry.lines.keys().eq(self.assignment.lines.keys()) {
            return Err("the registered lines and the assigned lines differ".to_owned());
        }
        match self.commands.open.keys().find(|line| !self.registry.lines.contains_key(*line)) {
            Some(line) => Err(format!("commands are open on line {line}, which does not exist")),
            None => Ok(()),
        }
    }
}
