//! What the state promises, one claim at a time.

mod access;
mod alarms;
mod assignment;
mod batches;
mod commands;
mod fleet;
mod identities;
mod level;
mod membership;
mod plant;
mod presence;
mod profiles;
mod radio;
mod record;
mod recovery;
mod registry;
mod replacements;
mod restores;
mod settings;
mod valve_rules;

use message_codes::Message;
use metering_model::meter::{Action, CommandId, Epoch, LineId, MeterId, NodeId};
use plant_state::assignment::{Move, Ownership, Phase, Revocation};
use plant_state::command::{self, KEY_WINDOW_MS, Outcome, Request};
use plant_state::level::FeatureLevel;
use plant_state::registry::{Endpoint, LineSpec, LineUpdate, MeterSchedule, MeterSpec, MeterUpdate};
use plant_state::{Entry, LogPosition, Refused, Reply, State, UnixMillis, apply};

use crate::common::{create_cluster, dial_in_spec, is_refused, line_spec, meter_spec, newcomer, run, small_cluster};

const AT: UnixMillis = UnixMillis(10);
const L1: LineId = LineId(1);
const N1: NodeId = NodeId(1);
const N2: NodeId = NodeId(2);
const C1: CommandId = CommandId(1);

fn lines(rows: Vec<LineSpec>) -> Entry {
    Entry::ImportLines { at: AT, lines: rows }
}

fn meters(rows: Vec<MeterSpec>) -> Entry {
    Entry::ImportMeters { at: AT, meters: rows }
}

fn raise_to(level: FeatureLevel) -> Entry {
    Entry::RaiseLevel { level, nodes: (1..9).map(NodeId).collect() }
}

fn assign(from: u64, to: NodeId) -> Entry {
    let moves = vec![Move { line: L1, from: Epoch(from), to }];
    Entry::AssignLines { at: AT, term: 1, moves, cause: "orphan".to_owned() }
}

fn revoke(epoch: u64, to: Option<NodeId>) -> Entry {
    let lines = vec![Revocation { line: L1, epoch: Epoch(epoch), to }];
    Entry::RevokeLines { at: AT, lines, cause: "balance".to_owned() }
}

fn release(node: NodeId, epoch: u64) -> Entry {
    Entry::ReleaseLines { at: AT, node, lines: vec![(L1, Epoch(epoch))] }
}

fn submit(at: UnixMillis, key: &str, action: Action) -> Entry {
    let request = Request { meter: MeterId(1), action, deadline: UnixMillis(1_000), key: key.to_owned() };
    Entry::SubmitCommand { at, request }
}

fn start(at: u64, node: NodeId, epoch: u64) -> Entry {
    Entry::StartCommand { at: UnixMillis(at), command: C1, node, epoch: Epoch(epoch) }
}

fn finish(epoch: u64, outcome: Outcome) -> Entry {
    Entry::FinishCommand { at: AT, command: C1, epoch: Epoch(epoch), outcome }
}

fn retire(at: u64) -> Entry {
    Entry::ForgetCommands { at: UnixMillis(at), commands: vec![C1] }
}

/// Every entry must be carried out.
fn all(state: &mut State, entries: impl IntoIterator<Item = Entry>) {
    for entry in entries {
        let reply = run(state, &entry);
        assert!(!is_refused(&reply) && reply != Reply::Applied(0), "{entry:?}: {reply:?}");
        assert_eq!(state.check(), Ok(()), "{entry:?}");
    }
}

/// The entry must be refused with these words, and change nothing.
fn refused(state: &mut State, entry: &Entry, words: &str) {
    let before = state.clone();
    match run(state, entry) {
        Reply::Refused(why) => {
            assert_eq!(why.to_string(), words);
            // The audit log keeps only the text, and shows it under the same code.
            assert_eq!(Message::recovered_result(words.to_owned(), false).code, why.message().code);
        }
        other => panic!("{entry:?} gave {other:?}"),
    }
    assert_eq!(*state, before);
}

/// The import must be refused with exactly this fault, and change nothing.
fn faulty(state: &mut State, entry: &Entry, row: u32, column: &str, message: &str) {
    let before = state.clone();
    let Reply::Rows(faults) = run(state, entry) else { panic!("{entry:?} has no faulty row") };
    let found =
        faults.iter().map(|fault| (fault.row, fault.column.as_str(), &*fault.message, fault.message.code.is_empty()));
    assert_eq!(Vec::from_iter(found), [(row, column, message, false)]);
    assert_eq!(*state, before);
}

fn ownership(state: &State) -> &Ownership {
    state.assignment.lines.get(&L1).unwrap()
}

fn phase(state: &State) -> &command::Phase {
    &state.commands.commands.get(&C1).unwrap().phase
}
