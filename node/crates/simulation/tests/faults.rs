//! The faults of a run. Each begins at a random moment, lasts for a random time and then ends, so they overlap.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::future::join_all;
use metering_model::meter::NodeId;
use plant_state::Entry;
use raft_store::runtime::{sleep, timeout};

use crate::executor::{self, chance, pick, random, random_ms, spawn_on};
use crate::node::{self, Node};
use crate::world::World;

/// Faults begin within this time, ms.
const BEGIN_WITHIN_MS: u64 = 7_000;
/// Shorter than an election, shorter than the lease, and around the moment at which lines are given away.
const SPANS_MS: [Range<u64>; 3] = [0..300, 300..4_000, 4_000..7_000];
/// The only node that is ever drained, so that some node may always hold lines.
const DRAINED: NodeId = NodeId(2);

#[derive(Debug, Clone, Copy)]
enum Fault {
    /// The process dies, and the kernel keeps what it has written.
    Kill,
    PowerLoss,
    PowerLossOfAll,
    Pause,
    /// Cuts the node off from all others.
    Isolate,
    /// Cuts a random set of links, each in one direction.
    CutLinks,
    /// The node sends, and receives nothing.
    Deafen,
    /// The node receives, and nothing that it sends arrives.
    Mute,
    UnreliableNetwork,
    SlowDisk,
    TransferLeadership,
    Drain,
    /// The node loses its vote for a while.
    Demote,
}

impl Fault {
    const ALL: [Self; 13] = [
        Self::Kill,
        Self::PowerLoss,
        Self::PowerLossOfAll,
        Self::Pause,
        Self::Isolate,
        Self::CutLinks,
        Self::Deafen,
        Self::Mute,
        Self::UnreliableNetwork,
        Self::SlowDisk,
        Self::TransferLeadership,
        Self::Drain,
        Self::Demote,
    ];
}

/// Returns when every fault has ended.
pub async fn inject(world: &Arc<World>) {
    let injector = Injector { world, down: Mutex::default() };
    // A run that draws from few kinds repeats them, which finds what an even mix does not.
    let kinds: Vec<Fault> = (0..random(2..7)).map(|_| pick(&Fault::ALL)).collect();
    let mut faults: Vec<_> = (0..random(2..9)).map(|_| (pick(&kinds), random_ms(pick(&SPANS_MS)))).collect();
    // Few random faults last until a node's lines are given away.
    faults.push((pick(&[Fault::Isolate, Fault::Deafen, Fault::Mute, Fault::Pause]), random_ms(4_500..8_000)));
    join_all(faults.into_iter().map(|(fault, span)| injector.inject(fault, span))).await;
}

struct Injector<'a> {
    world: &'a Arc<World>,
    down: Mutex<BTreeSet<NodeId>>,
}

impl Injector<'_> {
    async fn inject(&self, fault: Fault, span: Duration) {
        let world = self.world;
        sleep(random_ms(0..BEGIN_WITHIN_MS)).await;
        let node = world.leader().filter(|_| chance(40)).unwrap_or_else(|| world.random_member());
        if matches!(fault, Fault::Kill | Fault::PowerLoss | Fault::PowerLossOfAll) && chance(70) {
            // A random moment seldom has a write under way.
            let syncing = Arc::clone(&world.disk(node).lock().unwrap().syncing);
            let _ = timeout(Duration::from_secs(1), syncing.notified()).await;
        }
        world.count("faults");
        world.event(format_args!("{fault:?}, node {node}, for {span:?}"));
        let others = || world.members().into_iter().filter(move |other| *other != node);
        let (incoming, outgoing) = (others().map(|other| (other, node)), others().map(|other| (node, other)));
        match fault {
            Fault::Kill => self.crash(node, false, span).await,
            Fault::PowerLoss => self.crash(node, true, span).await,
            Fault::PowerLossOfAll => {
                join_all(world.members().into_iter().map(|node| self.crash(node, true, span / node.0 as u32))).await;
            }
            Fault::Pause => {
                executor::pause(node);
                sleep(span).await;
                executor::resume(node);
            }
            Fault::Isolate => self.cut(incoming.chain(outgoing).collect(), span).await,
            Fault::Deafen => self.cut(incoming.collect(), span).await,
            Fault::Mute => self.cut(outgoing.collect(), span).await,
            Fault::CutLinks => {
                let links =
                    world.members().into_iter().flat_map(|from| world.members().into_iter().map(move |to| (from, to)));
                self.cut(links.filter(|(from, to)| from != to && chance(35)).collect(), span).await;
            }
            Fault::UnreliableNetwork => {
                world.links().unreliable.push(node);
                sleep(span).await;
                remove_one(&mut world.links().unreliable, &node);
            }
            Fault::SlowDisk => {
                world.disk(node).lock().unwrap().slowdowns += 1;
                sleep(span).await;
                world.disk(node).lock().unwrap().slowdowns -= 1;
            }
            Fault::TransferLeadership => {
                self.on_leader(
                    move |leader| async move { drop(leader.cluster.hand_over_leadership(Some(node)).await) },
                );
            }
            Fault::Drain => {
                for (draining, span) in [(true, span), (false, Duration::ZERO)] {
                    let entry = Entry::SetDraining { node: DRAINED, draining };
                    self.on_leader(|leader| async move { drop(leader.propose(entry).await) });
                    sleep(span).await;
                }
            }
            Fault::Demote => {
                for (voters, span) in
                    [(others().collect(), span), (BTreeSet::from_iter(world.members()), Duration::ZERO)]
                {
                    self.on_leader(|leader| async move { drop(leader.cluster.consensus().set_voters(voters).await) });
                    sleep(span).await;
                }
            }
        }
    }

    /// A node that is down already stays so, and may still lose its power.
    async fn crash(&self, node: NodeId, loses_power: bool, span: Duration) {
        let world = self.world;
        let was_up = self.down.lock().unwrap().insert(node);
        world.set_node(node, None);
        executor::kill(node);
        if loses_power && world.disk(node).lock().unwrap().lose_power() > 0 {
            world.count("power losses with unsynced data");
        }
        if was_up {
            world.count("crashes");
            sleep(span).await;
            self.down.lock().unwrap().remove(&node);
            spawn_on(node, node::boot(Arc::clone(world), node));
        }
    }

    async fn cut(&self, links: Vec<(NodeId, NodeId)>, span: Duration) {
        self.world.count("partitions");
        self.world.links().cut.extend(&links);
        sleep(span).await;
        links.iter().for_each(|link| remove_one(&mut self.world.links().cut, link));
    }

    fn on_leader<F: Future<Output = ()> + Send + 'static>(&self, task: impl FnOnce(Arc<Node>) -> F) {
        if let Some(leader) = self.world.leader().and_then(|leader| self.world.node(leader)) {
            spawn_on(leader.cluster.node(), task(leader));
        }
    }
}

fn remove_one<T: PartialEq>(list: &mut Vec<T>, item: &T) {
    list.remove(list.iter().position(|listed| listed == item).unwrap());
}
