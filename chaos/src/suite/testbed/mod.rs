//! What a run is played on: servers, a database, a broker, simulated meters, and the network between them.

mod api;
mod database;
mod server;

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result};
use tokio::sync::Mutex;

pub use api::Api;
pub use database::Database;
pub use server::{Machine, Server};

use super::fault::{Fault, Need};
use super::history::Recorder;
use super::schedule::{Role, Schedule};
use super::{acceptance_log, plant, radio_plant};
use crate::field::config::Config;
use crate::field::{Field, import};
use crate::programs::network::{self, Network};
use crate::programs::{
    Cluster, Disk, Host, Mosquitto, Node, PROFILES, WallClock, find, free_address, has_faketime, run_tool,
};
use crate::webhook::AlarmReceiver;

/// For something that a healthy cluster does in a few seconds.
pub const PATIENCE: Duration = Duration::from_secs(90);
/// Where DTUs call a node that has an address for itself.
const DTU_PORT: u16 = 7500;

/// The programs that are tested.
#[derive(Debug, Clone)]
pub struct Programs {
    pub hearth: PathBuf,
    /// The last release, for mixed versions.
    pub released: Option<PathBuf>,
}

/// Whether this program may make network and mount namespaces, and has the tools for them.
pub fn can_isolate() -> bool {
    let has_tools = ["ip", "tc", "ss", "nft", "nsenter"].into_iter().all(|tool| find(tool).is_some());
    let tried = || Command::new("unshare").args(["--net", "--mount", "true"]).stderr(Stdio::null()).status();
    rustix::process::geteuid().is_root() && has_tools && tried().is_ok_and(|status| status.success())
}

impl Programs {
    /// Whether a run in this process has what a fault needs.
    pub fn can_meet(&self, need: Need) -> bool {
        match need {
            Need::Network => network::is_own(),
            Need::Disks => network::is_own() && find("mkfs.ext4").is_some() && Path::new("/dev/loop-control").exists(),
            Need::Faketime => has_faketime(),
            Need::Strace => find("strace").is_some(),
            Need::Release => self.released.is_some(),
        }
    }
}

pub struct Testbed {
    pub dir: PathBuf,
    pub programs: Programs,
    pub seed: u64,
    /// The founders, and then one that is free to join.
    pub servers: Vec<Server>,
    pub database: Database,
    /// At the address of the meters. Held by the fault that has it.
    pub broker: Mutex<Mosquitto>,
    pub config: Config,
    pub api: Api,
    pub recorder: Recorder,
    /// At the address of the meters.
    pub alarms: AlarmReceiver,
    network: Option<Network>,
    /// Hearth promises nothing if a majority of the clocks is wrong.
    pub one_wrong_clock: Mutex<()>,
    /// A link has one queue.
    pub one_slow_link: Mutex<()>,
    /// An operator changes the members one at a time.
    pub one_operator: Mutex<()>,
    /// The folder of the archive. Held by the fault that has it.
    pub archive: Mutex<PathBuf>,
}

impl Testbed {
    /// Starts everything, and imports the plant.
    pub async fn start(schedule: &Schedule, programs: &Programs, dir: &Path) -> Result<(Self, Field)> {
        let count = schedule.nodes + 1;
        let network = if network::is_own() { Some(Network::make(count).await?) } else { None };
        let (volatile, archive) = (dir.join("volatile"), std::path::absolute(dir.join("archive"))?);
        let profiles = dir.join(PROFILES);
        for folder in [&volatile, &archive, &profiles] {
            std::fs::create_dir_all(folder).with_context(|| folder.display().to_string())?;
        }
        std::fs::write(profiles.join("double.toml"), include_str!("../double.toml"))?;
        std::fs::write(profiles.join("scaled.toml"), radio_plant::scaled_profile(1))?;
        if network.is_some() {
            // In memory, the speed of the machine's disk plays no part. libfaketime leaves files in /dev/shm when it is killed.
            for folder in [&volatile, Path::new("/dev/shm")] {
                run_tool("mount", &[Path::new("-ttmpfs"), Path::new("tmpfs"), folder]).await?;
            }
        }
        let own = |address| if network.is_some() { address } else { Ipv4Addr::LOCALHOST };
        let database = Database::start(&volatile, own(network::DATABASE)).await?;
        let mut broker = Mosquitto::new(dir, own(network::METERS))?;
        broker.start()?;
        let alarms = AlarmReceiver::listen(own(network::METERS).into()).await?;
        let mut hosts = match &network {
            Some(network) => network.hosts.clone(),
            None => (1..=count).map(Host::here).collect::<Result<_>>()?,
        };
        let listener = |host: &Host| match host.address {
            SocketAddr::V4(address) if network.is_none() => free_address(*address.ip()),
            address => Ok(SocketAddr::new(address.ip(), DTU_PORT)),
        };
        let listeners: Vec<_> = hosts.iter().map(listener).collect::<Result<_>>()?;
        let settings: Vec<_> =
            listeners.iter().map(|listener| settings(&database, &archive, *listener, &alarms)).collect();

        let has_clocks = schedule.steps().any(|step| step.fault == Fault::ClockJump);
        let (mut disks, mut clocks) = (Vec::new(), Vec::new());
        for (number, host) in (1..).zip(&mut hosts) {
            let (image, data) = (volatile.join(format!("disk-{number}")), dir.join(format!("node-{number}/data")));
            disks.push(if programs.can_meet(Need::Disks) { Some(Disk::new(&image, &data).await?) } else { None });
            let clock = has_clocks.then(|| WallClock::new(volatile.join(format!("clock-{number}")))).transpose()?;
            host.enter.extend(clock.iter().flat_map(WallClock::enter));
            host.enter.extend(acceptance_log::enter(dir, number));
            clocks.push(clock);
        }
        let (spare_host, spare_settings) = hosts.pop().zip(settings.last()).context("a server that is free")?;
        let founder = programs.released.as_ref().filter(|_| schedule.mixed_versions).unwrap_or(&programs.hearth);
        let cluster = Cluster::start_on(founder, dir, hosts, &settings).await?;
        cluster.until_all_vote(PATIENCE).await?;

        let called = listeners.get(..usize::from(schedule.nodes)).unwrap_or_default();
        let config = plant::config(&dir.join("field"), schedule.seed, called)?;
        let field = Field::open_at(&config, own(network::METERS)).await?;
        // At the feature level of the last release, "UTC" counts as no choice.
        cluster.choose_zone("Etc/UTC").await?;
        cluster.import_lines(import::lines(&config, field.endpoints())).await?;
        cluster.import_meters(plant::meter_specs(&config).0).await?;

        let contexts = cluster.contexts();
        let spare = Node::new(&programs.hearth, dir, count, spare_host, spare_settings)?;
        let nodes = cluster.into_nodes().into_iter().chain([spare]);
        let parts = (1..).zip(nodes).zip(disks.into_iter().zip(clocks));
        let servers: Vec<_> =
            parts.map(|((number, node), (disk, clock))| Server::new(number, node, disk, clock)).collect();
        let api = Api::new(contexts, &programs.hearth, &servers);
        let recorder = Recorder::default();
        let names = servers.iter().map(|server| (server.address.ip().to_string(), server.name.clone()));
        recorder.with(|history| history.nodes = names.collect());
        let testbed = Self {
            dir: dir.to_owned(),
            programs: programs.clone(),
            seed: schedule.seed,
            servers,
            database,
            broker: Mutex::new(broker),
            config,
            api,
            recorder,
            alarms,
            network,
            one_wrong_clock: Mutex::default(),
            one_slow_link: Mutex::default(),
            one_operator: Mutex::default(),
            archive: Mutex::new(archive),
        };
        Ok((testbed, field))
    }

    pub fn network(&self) -> Result<&Network> {
        self.network.as_ref().context("this run has no network of its own")
    }

    pub fn founders(&self) -> &[Server] {
        self.servers.split_last().map_or(&[], |(_, founders)| founders)
    }

    /// The founder that has this role, going by the last leader that was seen.
    pub fn server(&self, role: Role) -> Result<&Server> {
        let founders = self.founders();
        let leader = self.recorder.with(|history| {
            let mut leaders = history.statuses.iter().rev().map(|status| &status.leader);
            leaders.find_map(|leader| founders.iter().position(|server| server.name == *leader))
        });
        let further = match role {
            Role::Leader => 0,
            Role::Follower => 1,
            Role::OtherFollower => founders.len() - 1,
        };
        founders.iter().cycle().nth(leader.unwrap_or(0) + further).context("a cluster without nodes")
    }

    pub fn founder_names(&self) -> BTreeSet<&str> {
        self.founders().iter().map(|server| server.name.as_str()).collect()
    }
}

/// Leases and elections have their default times. What takes minutes by default takes seconds here: closing slots, giving up on
/// a valve, moving an ended command to the database, sealing a segment of the replay window, asking a silent meter again, and
/// rolling up a day that has got a late reading, and then its month.
/// Slots are listed only minutes ahead: two days of them would be nearly all of a dump.
/// Open hours are counted ahead, as in a plant of thousands of meters. The last release has to know every key.
fn settings(database: &Database, archive: &Path, dtu_listener: SocketAddr, alarms: &AlarmReceiver) -> String {
    format!(
        "silent_probe_slots = 4\n\n\
         [mysql]\nendpoints = {:?}\nconnect_timeout = \"1s\"\nrollup_settle = \"2s\"\n\n\
         [lease]\nclock_limit = \"5s\"\n\n[raft]\npropose_timeout = \"5s\"\n\n\
         [ledger]\nevery = \"1s\"\ngrace = \"10s\"\nahead = \"10m\"\ncount_ahead_meters = 0\n\n\
         [commands]\nvalve_travel = \"6s\"\nkeep_ended = \"3s\"\n\n[spool]\nsegment_records = 50\n\n\
         [archive]\nurl = \"{}\"\nafter = \"7days\"\nevery = \"2s\"\n\n\
         [alarms]\nretry_max = \"2s\"\n\n[alarms.webhook]\nurl = \"{}\"\n\n\
         [[dialin]]\nlisten = \"{dtu_listener}\"\nregister = [\"{{id:8d}}{{phone:11d}}\"]\nheartbeat = [\"FE\"]\n",
        database.urls,
        archive.display(),
        alarms.url()
    )
}
