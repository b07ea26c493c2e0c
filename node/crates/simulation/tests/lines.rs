//! A model of what `polling` does with the replicated state: it holds a permit for each of the node's lines, releases the lines
//! that are revoked, and starts and finishes commands.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use base::clock::cluster_now;
use metering_model::meter::CommandId;
use plant_state::assignment::Phase;
use plant_state::command::Outcome;
use plant_state::{Entry, Reply};
use polling::HeldLine;
use polling::permit::{Denied, Permit};
use raft_store::runtime::{sleep, spawn};

use crate::executor::random_ms;
use crate::node::Node;

const RETRY_PAUSE: Duration = Duration::from_millis(400);

/// Follows the applied state, and shows each one to the checker.
pub async fn follow(node: Arc<Node>) {
    let (me, world, mut applied) = (node.cluster.node(), &node.network.world, node.cluster.applied());
    let (mut started, mut revoked, mut taken) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    loop {
        let now = applied.borrow_and_update().clone();
        world.saw_state(me, &now);
        for (line, ownership) in now.state.assignment.lines.iter().filter(|(_, line)| line.phase.owner() == Some(me)) {
            let held = HeldLine { node: me, line: *line, epoch: ownership.epoch };
            let permit = Permit { lease: node.cluster.lease(), applied: applied.clone(), held, margin: Duration::ZERO };
            if matches!(ownership.phase, Phase::Revoking { .. }) {
                if revoked.insert((*line, held.epoch)) {
                    spawn(release(Arc::clone(&node), held));
                }
                continue;
            }
            for command in
                now.state.commands.open_on_line(*line).filter(|command| taken.insert((command.id, held.epoch)))
            {
                spawn(run_command(Arc::clone(&node), permit.clone(), command.id));
            }
            if started.insert((*line, held.epoch)) {
                node.permits.lock().unwrap().insert(*line, permit);
                world.check_transmitters();
            }
        }
        applied.changed().await.unwrap();
    }
}

async fn release(node: Arc<Node>, held: HeldLine) {
    // The exchange that is under way.
    sleep(random_ms(0..500)).await;
    node.permits.lock().unwrap().retain(|line, permit| (*line, permit.held.epoch) != (held.line, held.epoch));
    let lines = vec![(held.line, held.epoch)];
    propose_until_answered(&node, Entry::ReleaseLines { at: cluster_now(), node: held.node, lines }).await;
}

async fn run_command(node: Arc<Node>, permit: Permit, command: CommandId) {
    while let Err(denied) = permit.check(Duration::ZERO, None) {
        if denied == Denied::NotOwner {
            return;
        }
        sleep(RETRY_PAUSE).await;
    }
    let epoch = permit.held.epoch;
    let start = Entry::StartCommand { at: cluster_now(), command, node: permit.held.node, epoch };
    if propose_until_answered(&node, start).await == Reply::Done {
        // The valve travels.
        sleep(random_ms(0..3_000)).await;
        let outcome = Outcome::Verified("closed".to_owned());
        propose_until_answered(&node, Entry::FinishCommand { at: cluster_now(), command, epoch, outcome }).await;
    }
}

/// Unlike `polling`, it goes on after the line has moved: the state machine has to refuse that by itself.
async fn propose_until_answered(node: &Node, entry: Entry) -> Reply {
    loop {
        if let Some((reply, _)) = node.propose(entry.clone()).await {
            return reply;
        }
        sleep(RETRY_PAUSE).await;
    }
}
