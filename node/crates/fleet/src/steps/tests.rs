//! A cloud and a cluster in memory, in which every call may fail, also after it was carried out.

use cloud::Port;
use plant_state::fleet::Fleet;
use plant_state::servers::Servers;
use proptest::prelude::*;

use super::*;
use crate::inventory::{Inventory, Orphan};

const NAME: &str = "north-1";
const ID: NodeId = NodeId(4);
/// From one look to the next.
const LOOK_MS: u64 = 5_000;

/// What becomes of a call to the cloud.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Luck {
    Done,
    /// It was carried out, but the answer was lost.
    DoneUnheard,
    /// It is carried out at the next look, after the cloud did not answer.
    DoneLate,
    Refused,
}

struct World {
    now: UnixMillis,
    machine: Option<Machine>,
    seen: Seen,
    records: Servers,
    /// Whether a node may join.
    has_token: bool,
    node: Option<NodeFacts>,
    /// Steps that the cloud carries out late.
    late: Vec<Step>,
    made: u32,
    /// So many of the first servers end with an error.
    failing: u32,
}

fn settings() -> config::Cloud {
    config::Cloud::default()
}

fn node() -> NodeFacts {
    NodeFacts {
        id: ID,
        is_alive: true,
        is_lost: false,
        leads: false,
        votes: true,
        is_draining: false,
        lines: 7,
        is_empty: false,
        busy_permille: 900,
    }
}

impl World {
    fn new(failing: u32) -> Self {
        let machine = Machine {
            wanted_by: "li".into(),
            wanted_at: UnixMillis(1),
            retiring_since: None,
            failures: 0,
            fault: None,
        };
        let (seen, now) = (Seen::default(), UnixMillis(1));
        Self {
            now,
            machine: Some(machine),
            seen,
            records: Servers::default(),
            has_token: false,
            node: None,
            late: Vec::new(),
            made: 0,
            failing,
        }
    }

    /// One look of a leader, who knows nothing of earlier ones.
    fn look(&mut self, luck: Luck) {
        let (step, orphans) = self.decide();
        if matches!(step, Step::DeleteServer(_) | Step::GiveUpServer { .. }) {
            assert!(self.node.is_none(), "the server of a node is deleted");
            self.has_token = false;
        }
        self.has_token |= matches!(step, Step::CreateServer(_));
        orphans.into_iter().for_each(|orphan| self.carry_out(orphan));
        for late in std::mem::take(&mut self.late) {
            self.carry_out(late);
        }
        match luck {
            Luck::Done | Luck::DoneUnheard => self.carry_out(step),
            Luck::DoneLate => self.late.push(step),
            Luck::Refused => {}
        }
        self.live();
    }

    /// The step of the machine, and the deletions of orphans.
    fn decide(&self) -> (Step, Vec<Step>) {
        let machines = self.machine.iter().map(|machine| (NAME.to_owned(), machine.clone())).collect();
        let fleet = Fleet { machines, ..Fleet::default() };
        let Inventory { machines, orphans, .. } = Inventory::new(&fleet, &self.records, &self.seen);
        let step = machines.get(NAME).map(|has| next_step(NAME, has, self.node.as_ref(), self.now, &settings()).1);
        let orphans = orphans.into_iter().map(|orphan| match orphan {
            Orphan::Server { id, .. } => Step::DeleteServer(id),
            Orphan::Port { id, .. } => Step::DeletePort(id),
        });
        (step.unwrap_or(Step::Wait), orphans.collect())
    }

    fn carry_out(&mut self, step: Step) {
        let World { seen, node, .. } = self;
        match step {
            Step::Wait | Step::Report { .. } | Step::HandOverLeadership => {}
            Step::ChangeRecord(change) => self.records.change(&change),
            Step::CreatePort => {
                self.made += 1;
                let id = format!("port {}", self.made);
                seen.ports.push(Port { id, name: NAME.into(), address: String::new(), server: String::new() });
            }
            Step::CreateServer(port) => {
                self.made += 1;
                let id = format!("server {}", self.made);
                let port = seen.ports.iter_mut().find(|known| known.id == port);
                // The cloud takes a second server for the same port, and then finds that it is in use.
                let is_free = port.as_ref().is_some_and(|port| port.server.is_empty());
                if let Some(port) = port.filter(|_| is_free) {
                    port.server.clone_from(&id);
                }
                let status = if is_free { ServerStatus::Building } else { ServerStatus::Failed };
                let (fault, zone, host) = Default::default();
                let (created_at, changed_at) = (self.now, self.now);
                seen.servers.push(Server {
                    id,
                    name: NAME.into(),
                    is_ours: true,
                    unjoined: Some(UnixMillis(1)),
                    has_run: false,
                    status,
                    fault,
                    zone,
                    host,
                    created_at,
                    changed_at,
                });
            }
            Step::StartServer(id) => self.set(&id, ServerStatus::Active),
            Step::StopServer(id) | Step::RestartServer(id) => {
                let is_needed = |node: &NodeFacts| node.is_alive && (node.lines > 0 || node.votes);
                assert!(!node.as_ref().is_some_and(is_needed), "a node that has lines or votes is switched off");
                self.set(&id, ServerStatus::Stopping);
            }
            Step::DeleteServer(id) | Step::GiveUpServer { id, .. } => self.set(&id, ServerStatus::Deleting),
            Step::DeletePort(id) => seen.ports.retain(|port| port.id != id || !port.server.is_empty()),
            Step::Drain(_) => node.iter_mut().for_each(|node| node.is_draining = true),
            Step::RemoveNode(_) => self.node = None,
            Step::Forget => self.machine = None,
        }
    }

    fn set(&mut self, id: &str, status: ServerStatus) {
        for server in self.seen.servers.iter_mut().filter(|server| server.id == id) {
            (server.status, server.changed_at) = (status, self.now);
        }
    }

    /// What happens by itself until the next look.
    fn live(&mut self) {
        self.now = self.now.plus(LOOK_MS);
        for port in &mut self.seen.ports {
            let is_gone = |server: &Server| server.id == port.server && server.status == ServerStatus::Deleting;
            if self.seen.servers.iter().any(is_gone) {
                port.server.clear();
            }
        }
        let deleted = self.seen.servers.extract_if(.., |server| server.status == ServerStatus::Deleting);
        self.seen.gone.extend(deleted.map(|server| server.id));
        let is_wanted = self.machine.as_ref().is_some_and(|machine| machine.retiring_since.is_none());
        for server in &mut self.seen.servers {
            let is_main = self.seen.ports.iter().any(|port| port.server == server.id);
            match server.status {
                ServerStatus::Building if self.failing > 0 => {
                    self.failing -= 1;
                    server.status = ServerStatus::Failed;
                }
                ServerStatus::Building => (server.status, server.has_run) = (ServerStatus::Active, true),
                // Its token is valid only as long as the machine is to stay.
                ServerStatus::Active if is_main && is_wanted && self.has_token && self.node.is_none() => {
                    (self.node, server.unjoined) = (Some(node()), None);
                }
                ServerStatus::Stopping => {
                    server.status = ServerStatus::Off;
                    self.node.iter_mut().for_each(|node| node.is_alive = false);
                }
                _ => {}
            }
        }
        let Some(node) = &mut self.node else { return };
        let runs = |server: &Server| matches!(server.status, ServerStatus::Active | ServerStatus::Stopping);
        if !self.seen.servers.iter().any(runs) {
            (node.is_lost, node.is_alive) = (true, false);
        }
        if node.is_draining || !node.is_alive {
            node.votes &= node.lines > 0;
            node.is_empty |= node.is_alive && node.lines == 0;
            node.lines = 0;
        }
    }
}

fn luck() -> impl Strategy<Value = Luck> {
    prop_oneof![4 => Just(Luck::Done), 1 => Just(Luck::DoneUnheard), 2 => Just(Luck::DoneLate), 2 => Just(Luck::Refused)]
}

/// Far more looks than any way takes.
const LOOKS: usize = 250;

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

    /// Whatever fails, is heard of late or not at all, and whoever leads: the leader of the next look goes on.
    #[test]
    fn a_machine_ends_as_one_server_with_one_port_and_goes_without_a_trace(
        lucks in proptest::collection::vec(luck(), 0..40),
        retired_at in 0..40_usize,
        failing in 0..3_u32,
    ) {
        let mut world = World::new(failing);
        lucks.iter().for_each(|luck| world.look(*luck));
        (0..LOOKS).for_each(|_| world.look(Luck::Done));
        assert_eq!((world.seen.servers.len(), world.seen.ports.len()), (1, 1), "{:?}", world.seen);
        assert!(world.node.as_ref().is_some_and(|node| node.is_alive));

        let mut world = World::new(failing);
        for (look, luck) in lucks.iter().enumerate() {
            if look == retired_at {
                world.machine.iter_mut().for_each(|machine| machine.retiring_since = Some(world.now));
            }
            world.look(*luck);
        }
        world.machine.iter_mut().for_each(|machine| machine.retiring_since = Some(world.now));
        (0..LOOKS).for_each(|_| world.look(Luck::Done));
        assert!(world.machine.is_none() && world.node.is_none(), "{:?} {:?} {:?}", world.machine, world.node, world.seen);
        assert_eq!((world.seen.servers, world.seen.ports, world.records), Default::default());
    }
}

#[test]
fn servers_are_spread_over_zones_and_go_elsewhere_after_a_failure() {
    let (zones, mut world) = (["a", "b"].map(str::to_owned), World::new(0));
    let machine = |failures| Machine { failures, ..World::new(0).machine.expect("it is wanted") };
    assert_eq!(next_zone(&[], &machine(1), &world.seen), None);
    assert_eq!(next_zone(&zones, &machine(0), &world.seen), Some("a"));
    world.carry_out(Step::CreateServer("port 1".to_owned()));
    world.seen.servers.iter_mut().for_each(|server| "a".clone_into(&mut server.zone));
    let chosen = [0, 1, 2].map(|failures| next_zone(&zones, &machine(failures), &world.seen));
    assert_eq!(chosen, [Some("b"), Some("a"), Some("b")]);
}

fn with_server(status: ServerStatus, fault: &str) -> (Machine, Seen) {
    let mut world = World::new(0);
    world.carry_out(Step::CreatePort);
    world.carry_out(Step::CreateServer("port 1".to_owned()));
    for server in &mut world.seen.servers {
        (server.status, server.fault) = (status, fault.to_owned());
    }
    (world.machine.expect("it is wanted"), world.seen)
}

fn recorded_step(machine: &Machine, seen: &Seen, age: UnixMillis, node: Option<&NodeFacts>) -> Step {
    let records = Servers { ids: node.iter().map(|_| (NAME.to_owned(), "server 2".to_owned())).collect() };
    next_step(NAME, &Resources::new(NAME, machine, &records, seen), node, age, &settings()).1
}

fn step_of(status: ServerStatus, fault: &str, age: UnixMillis, node: Option<&NodeFacts>) -> Step {
    let (machine, seen) = with_server(status, fault);
    recorded_step(&machine, &seen, age, node)
}

fn retiring_step(status: ServerStatus, age: UnixMillis, node: Option<&NodeFacts>) -> Step {
    let (machine, seen) = with_server(status, "");
    let machine = Machine { retiring_since: Some(UnixMillis(1)), ..machine };
    recorded_step(&machine, &seen, age, node)
}

#[test]
fn each_failure_of_a_server_has_its_code() {
    let (soon, late) = (UnixMillis(10_000), UnixMillis(3_600_000));
    let code = |status, fault: &str, age| match step_of(status, fault, age, None) {
        Step::GiveUpServer { code, .. } => code,
        Step::Wait => "",
        _ => "another step",
    };
    assert_eq!(code(ServerStatus::Failed, "No valid host was found. ", soon), "cloud-no-room");
    assert_eq!(code(ServerStatus::Failed, "", soon), "cloud-server-failed");
    assert_eq!((code(ServerStatus::Building, "", soon), code(ServerStatus::Building, "", late)), ("", "cloud-stuck"));
    assert_eq!((code(ServerStatus::Active, "", soon), code(ServerStatus::Active, "", late)), ("", "cloud-not-joined"));
    assert_eq!(code(ServerStatus::Off, "", soon), "cloud-not-joined");
}

#[test]
fn a_server_that_has_lost_its_mark_and_has_no_node_is_awaited_and_then_kept() {
    let (machine, mut seen) = with_server(ServerStatus::Active, "");
    seen.servers.iter_mut().for_each(|server| (server.has_run, server.unjoined) = (true, None));
    assert_eq!([SOON, NEXT_WEEK].map(|age| recorded_step(&machine, &seen, age, None)), [Step::Wait, KEPT]);
}

#[test]
fn a_server_that_was_switched_off_is_started_again_since_its_disk_has_readings() {
    let dead = NodeFacts { is_alive: false, ..node() };
    let step = step_of(ServerStatus::Off, "", UnixMillis(3_600_000), Some(&dead));
    assert_eq!(step, Step::StartServer("server 2".to_owned()));
    assert_eq!(step_of(ServerStatus::Active, "", UnixMillis(3_600_000), Some(&dead)), Step::Wait);
}

const SOON: UnixMillis = UnixMillis(10_000);
const NEXT_WEEK: UnixMillis = UnixMillis(7 * 86_400_000);

fn drained() -> NodeFacts {
    NodeFacts { is_draining: true, votes: false, lines: 0, ..node() }
}

#[test]
fn a_node_that_may_have_readings_is_not_given_up_however_long_that_lasts() {
    let step = |status, node: &NodeFacts| retiring_step(status, NEXT_WEEK, Some(node));
    let dead = NodeFacts { is_alive: false, ..drained() };
    assert!(matches!(step(ServerStatus::Active, &drained()), Step::Report { code: "cloud-readings-left", .. }));
    assert!(matches!(step(ServerStatus::Active, &dead), Step::Report { code: "cloud-readings-left", .. }));
    assert_eq!(step(ServerStatus::Off, &dead), Step::StartServer("server 2".to_owned()));
    let lost = NodeFacts { is_lost: true, ..dead };
    assert!(matches!(step(ServerStatus::Failed, &lost), Step::Report { code: "cloud-node-dead", .. }));
}

#[test]
fn a_node_is_removed_only_when_its_server_is_off_and_a_slow_cloud_is_named() {
    let stopped = NodeFacts { is_alive: false, is_empty: true, ..drained() };
    assert_eq!(retiring_step(ServerStatus::Off, SOON, Some(&stopped)), Step::RemoveNode(ID));
    for (status, node) in [(ServerStatus::Stopping, Some(&stopped)), (ServerStatus::Deleting, None)] {
        assert_eq!(retiring_step(status, SOON, node), Step::Wait);
        assert!(matches!(retiring_step(status, NEXT_WEEK, node), Step::Report { code: "cloud-slow", .. }));
    }
}

#[test]
fn the_server_of_a_node_that_stays_dead_is_restarted_unless_it_has_just_started_or_somebody_drained_it() {
    let step = |age, node: &NodeFacts| step_of(ServerStatus::Active, "", age, Some(node));
    let lost = NodeFacts { is_alive: false, is_lost: true, ..node() };
    assert_eq!(step(NEXT_WEEK, &lost), Step::RestartServer("server 2".to_owned()));
    assert!(matches!(step(SOON, &lost), Step::Report { code: "cloud-node-dead", .. }));
    assert_eq!(step(NEXT_WEEK, &NodeFacts { is_draining: true, ..lost }), Step::Wait);
}

/// A machine whose node has readings, and has been silent for a week.
fn with_lost_node() -> World {
    let mut world = World::new(0);
    (0..10).for_each(|_| world.look(Luck::Done));
    assert_eq!(world.records.ids.len(), 1);
    World { now: NEXT_WEEK, node: Some(NodeFacts { is_alive: false, is_lost: true, ..drained() }), ..world }
}

type Mishap = (&'static str, fn(&mut World));

/// None of them shows that a disk is gone, or has no readings.
const MISHAPS: [Mishap; 13] = [
    ("renamed", |world| world.seen.servers.iter_mut().for_each(|server| server.name.push('x'))),
    ("untagged", |world| world.seen.servers.iter_mut().for_each(|server| server.is_ours = false)),
    ("off", |world| world.set("server 2", ServerStatus::Off)),
    ("failed", |world| world.set("server 2", ServerStatus::Failed)),
    ("tag of another launch", |world| world.seen.servers.iter_mut().for_each(|server| server.unjoined = Some(SOON))),
    ("cell down", |world| world.seen.servers.clear()),
    ("port renamed", |world| world.seen.ports.iter_mut().for_each(|port| port.name.push('x'))),
    ("port detached", |world| world.seen.ports.iter_mut().for_each(|port| port.server.clear())),
    ("other project", |world| world.seen = Seen { gone: ["server 2".to_owned()].into(), ..Seen::default() }),
    ("retired", |world| world.machine.iter_mut().for_each(|machine| machine.retiring_since = Some(SOON))),
    ("id not recorded", |world| world.records = Servers::default()),
    ("restored to before the join", |world| (world.node, world.records) = Default::default()),
    ("restored to before the launch", |world| (world.machine, world.node, world.records) = Default::default()),
];

#[test]
fn no_combination_of_mishaps_deletes_a_server_with_readings_or_its_port_or_node() {
    for chosen in 0..1 << MISHAPS.len() {
        let (mut world, mut names) = (with_lost_node(), Vec::new());
        for (_, (name, happen)) in MISHAPS.iter().enumerate().filter(|(bit, _)| chosen >> bit & 1 == 1) {
            happen(&mut world);
            names.push(*name);
        }
        for _ in 0..4 {
            let (step, orphans) = world.decide();
            for step in orphans.into_iter().chain([step]) {
                let harms = match &step {
                    Step::DeleteServer(id) | Step::GiveUpServer { id, .. } => id == "server 2",
                    Step::DeletePort(id) => id == "port 1" && !names.contains(&"port detached"),
                    step => matches!(step, Step::RemoveNode(_)),
                };
                assert!(!harms, "{step:?} after {names:?}");
                world.carry_out(step);
            }
        }
    }
}

#[test]
fn a_node_is_replaced_once_its_server_is_not_found_and_its_port_is_free() {
    let mut world = with_lost_node();
    world.seen.gone.extend(world.seen.servers.drain(..).map(|server| server.id));
    assert_eq!(world.decide().0, MISSING);
    world.seen.ports.iter_mut().for_each(|port| port.server.clear());
    assert_eq!(world.decide().0, Step::RemoveNode(ID));
    (0..10).for_each(|_| world.look(Luck::Done));
    assert_eq!(world.records.ids.get(NAME).map(String::as_str), Some("server 3"));
}
