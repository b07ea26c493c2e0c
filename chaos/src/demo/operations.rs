//! The running demo: everything it has started, and what can be done to it.
//!
//! ```text
//!   open:    database | (field, first node --> others join) --> lines and meters imported --> see `past`
//!   perform: add, kill and restart nodes, stop and start the database, move a valve, let a supply fail or a network leak
//!   close:   see `ending`
//! ```

use std::cell::RefCell;
use std::net::SocketAddr;
use std::ops::Range;
use std::path::PathBuf;
use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};
use metering_model::meter::Action;
use tokio::time::{sleep, timeout};
use tokio_util::sync::{CancellationToken, DropGuard};

use super::client::{Client, NodeProcesses};
use super::controllers::{self, Controllers};
use super::directory::Directory;
use super::events::EventLog;
use super::gateways::Gateways;
use super::past::{Findings, Past};
use super::valves::Valves;
use super::view::{ClusterView, View, Watcher};
use super::{schedules, spare, supply};
use crate::clock::{MICROS_PER_SECOND, Stamp};
use crate::field::Field;
use crate::field::generate::{self, Numbers};
use crate::programs::{Cluster, Host, MariaDb, node_address};
use crate::radio::Record;
use crate::random::secret;
use crate::town::{Climate, Town};

/// For the first node to lead.
const LEAD_LIMIT: Duration = Duration::from_secs(30);
/// From look to look while waiting for a leader.
const LOOK_AGAIN: Duration = Duration::from_millis(50);
/// What the person's `hearth` calls the cluster while the demo runs.
pub(super) const CONTEXT: &str = "demo";
/// Whoever opens the web console in a browser logs in by this name.
pub(super) const BROWSER_USER: &str = "demo";
/// Opens the web console, and logs in.
pub(super) fn browser_address(node: &str, password: &str) -> String {
    format!("https://{node}/#{BROWSER_USER}:{password}")
}

/// Letters of the password. Only this machine reaches the demo, and each run has a new one.
const PASSWORD_LETTERS: usize = 10;
/// Memory of the database server for its pages, MiB.
const BUFFER_POOL_MIB: u32 = 64;

/// When the faults of the town began.
const FAULTS_DAYS_AGO: Range<f64> = 5.0..14.0;

/// Stands for a meter that has a valve, or for a station.
pub(super) const ANY: &str = "any";

/// Something to be done to the cluster, by a script or by a key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Operation {
    /// One node more.
    AddNode,
    /// `kill -9` of a node that does not lead.
    KillFollower,
    /// `kill -9` of the node that leads.
    KillLeader,
    /// `kill -9` of a node by name.
    KillNode(String),
    /// Every node that does not run is started again.
    RestartAll,
    /// The database goes away.
    StopDatabase,
    /// The database comes back.
    StartDatabase,
    /// A valve is moved.
    Valve {
        /// Of this meter, or of [`ANY`].
        meter: String,
        /// Where to.
        action: Action,
    },
    /// A station's supply fails, or comes back.
    Supply {
        /// Its name, or [`ANY`].
        station: String,
        change: supply::Change,
    },
    /// The network of a station begins to leak, or is repaired.
    Leak {
        /// Its name, or [`ANY`].
        station: String,
    },
}

/// What a demo is made of.
#[derive(Debug, Clone)]
pub(super) struct Plan {
    /// The `hearth` program.
    pub(super) hearth: PathBuf,
    /// Nodes at the beginning.
    pub(super) nodes: u8,
    /// The simulated field; its directory and whom its units call are added here.
    pub(super) field: Numbers,
    pub(super) radio_buildings: usize,
    /// How many stations have a controller, at most.
    pub(super) controllers: usize,
    pub(super) climate: Climate,
    pub(super) history_days: u32,
    /// More settings for every node.
    pub(super) settings: String,
}

/// The running demo. Dropping it leaves no process and, unless it is to be kept, no file: the directory goes last.
#[derive(Debug)]
pub(super) struct Demo {
    pub(super) cluster: Cluster,
    pub(super) processes: NodeProcesses,
    /// None once the meters are silent.
    pub(super) field: Option<Field>,
    pub(super) spare: Field,
    pub(super) controllers: Controllers,
    pub(super) town: Arc<Town>,
    pub(super) findings: Findings,
    /// What the radio district has sent.
    pub(super) radio: Rc<RefCell<Record>>,
    /// Ends the loading of the past, the gateways and the controllers.
    pub(super) stop_loading: CancellationToken,
    pub(super) database: MariaDb,
    pub(super) client: Client,
    pub(super) events: EventLog,
    pub(super) view: View,
    pub(super) valves: Valves,
    /// What ended badly though nobody asked it to end.
    pub(super) failures: Vec<String>,
    /// Of [`BROWSER_USER`].
    pub(super) password: String,
    /// More settings for every node.
    settings: String,
    _watching: DropGuard,
    pub(super) directory: Directory,
}

/// What a node is told beside its own address. Units say eight digits and a phone number first, then FE from time to time.
fn settings(database: &MariaDb, units: SocketAddr, more: &str) -> String {
    format!(
        "\n[mysql]\nendpoints = [\"{}\"]\n\n\
         [[dialin]]\nlisten = \"{units}\"\nregister = [\"{{id:8d}}{{phone:11d}}\"]\nheartbeat = [\"FE\"]\n\n{more}",
        database.url()
    )
}

impl Demo {
    /// Starts everything.
    pub(super) async fn open(plan: &Plan, directory: Directory, events: EventLog) -> Result<Self> {
        let mut database = MariaDb::plan(&directory.path().join("database"), BUFFER_POOL_MIB)?;
        let called: Vec<_> = (1..=plan.nodes).map(node_address).collect::<Result<_>>()?;
        let more = plan.settings.clone();
        let node_settings: Vec<_> = called.iter().map(|units| settings(&database, *units, &more)).collect();
        let numbers = Numbers { dir: directory.path().join("field"), call: called, ..plan.field.clone() };
        let began = Stamp::now();
        let town = Town::settle(generate::config(&numbers)?, plan.climate, began, plan.history_days, FAULTS_DAYS_AGO);
        let town = Arc::new(town.with_district(plan.radio_buildings));
        if plan.controllers > 0 {
            controllers::write_profile(directory.path())?;
        }
        let mut cluster = Cluster::new(&plan.hearth, directory.path());
        let processes = NodeProcesses::default();
        let client = Client::new(processes.clone(), cluster.contexts());
        let password: String = secret()?.chars().take(PASSWORD_LETTERS).collect();
        let stop = CancellationToken::new();
        let view = Watcher::new(client.clone(), events.clone()).start(stop.clone());
        let _watching = stop.clone().drop_guard();
        let ((), field) = tokio::try_join!(
            async {
                database.install().await?;
                database.start().await?;
                events.add(format!("a private MariaDB greets, {}", database.url()));
                anyhow::Ok(())
            },
            async {
                let founded = found(&mut cluster, &node_settings, &processes, &client, &events, &password);
                let (field, ()) = tokio::try_join!(Field::open(&town.config), founded)?;
                let Numbers { lines, meters, .. } = numbers;
                events.add(format!("the simulated field is ready: {lines} lines, {meters} meters"));
                cluster.choose_zone("UTC").await?;
                cluster.import_lines(town.lines(field.endpoints())).await?;
                cluster.import_meters(schedules::with_some_in_words(town.meters())).await?;
                events.add(format!("{lines} lines and {meters} meters registered"));
                anyhow::Ok(field)
            },
        )?;
        let spare = spare::open(directory.path(), &events).await?;
        let stop_loading = stop.child_token();
        let controllers = Controllers::start(&town, plan.controllers, &stop_loading).await?;
        controllers.register(&cluster, &client, numbers.interval_s, &events).await?;
        let valves = Valves::watch(&field, &town.config, client.clone(), events.clone());
        let past = Past {
            town: Arc::clone(&town),
            days: plan.history_days,
            until: began.wall / MICROS_PER_SECOND - i64::from(numbers.interval_s),
            url: database.url(),
            client: client.clone(),
            events: events.clone(),
        };
        let findings = past.start(view.clone(), stop_loading.clone());
        let gateways = Gateways {
            town: Arc::clone(&town),
            client: client.clone(),
            processes: processes.clone(),
            contexts: cluster.contexts(),
            events: events.clone(),
            record: Rc::default(),
        };
        let radio = Rc::clone(&gateways.record);
        gateways.start(stop_loading.clone());
        let (field, failures) = (Some(field), Vec::new());
        Ok(Self {
            cluster,
            processes,
            field,
            spare,
            controllers,
            town,
            findings,
            radio,
            stop_loading,
            database,
            client,
            events,
            view,
            valves,
            failures,
            password,
            settings: more,
            _watching,
            directory,
        })
    }

    /// Whether the database runs.
    pub(super) fn has_database(&self) -> bool {
        self.database.pid().is_some()
    }

    /// An error where something ended that nobody asked to end.
    pub(super) fn check(&mut self) -> Result<()> {
        let failed =
            self.cluster.ended().or_else(|| self.field.as_ref()?.check().err().map(|error| format!("{error:#}")));
        let Some(text) = failed else { return Ok(()) };
        self.processes.update(self.cluster.nodes());
        self.events.add(text.clone());
        self.failures.push(text.clone());
        bail!(text)
    }

    /// Does something to the cluster.
    pub(super) async fn perform(&mut self, operation: Operation) -> Result<()> {
        let done = match operation {
            Operation::AddNode => self.add_node().await,
            Operation::KillFollower => self.kill_follower().await,
            Operation::KillLeader => self.kill_leader().await,
            Operation::KillNode(name) => self.kill(&name, "").await,
            Operation::RestartAll => self.restart_all(),
            Operation::StopDatabase => self.stop_database().await,
            Operation::StartDatabase => self.start_database().await,
            Operation::Valve { meter, action } => {
                let first = || self.valves.meters().first().cloned().context("no simulated meter has a valve");
                let meter = if meter == ANY { first()? } else { meter };
                self.valves.operate(&meter, action).await
            }
            Operation::Supply { station, change } => {
                supply::change(&self.town, Some(station.as_str()).filter(|name| *name != ANY), change, &self.events)
            }
            Operation::Leak { station } => {
                self.controllers.toggle_leak(Some(station.as_str()).filter(|name| *name != ANY), &self.events)
            }
        };
        self.processes.update(self.cluster.nodes());
        done
    }

    async fn add_node(&mut self) -> Result<()> {
        let number = u8::try_from(self.cluster.nodes().len() + 1).context("there are too many nodes")?;
        let settings = settings(&self.database, node_address(number)?, &self.settings);
        let command = self.cluster.add(Host::here(number)?, &settings).await?;
        let node = self.cluster.node(&format!("node-{number}"))?;
        self.events.add_with_command(&format!("{} was let in", node.name), &command);
        self.events.add_with_command(&format!("{} started", node.name), &node.start()?);
        Ok(())
    }

    async fn kill(&mut self, name: &str, what: &str) -> Result<()> {
        let node = self.cluster.node(name)?;
        let pid = node.pid().with_context(|| format!("{name} does not run: `restart` starts it"))?;
        node.kill().await?;
        self.events.add_with_command(&format!("{name} killed{what}"), &format!("kill -9 {pid}"));
        Ok(())
    }

    async fn kill_leader(&mut self) -> Result<()> {
        let name = self.leader().await?.context("no leader is known: try again in a second")?;
        self.kill(&name, ", the leader").await
    }

    async fn kill_follower(&mut self) -> Result<()> {
        let leader = self.leader().await?;
        let follower = self.cluster.up().find(|node| Some(&node.name) != leader.as_ref());
        let name = follower.map(|node| node.name.clone()).context("no follower runs: add a node, or restart them")?;
        self.kill(&name, ", a follower").await
    }

    async fn leader(&self) -> Result<Option<String>> {
        let status = self.client.status().await?;
        Ok(status.nodes.iter().find(|node| node.id == status.leader).map(|node| node.name.clone()))
    }

    pub(super) fn restart_all(&mut self) -> Result<()> {
        for (name, command) in self.cluster.start_all()? {
            self.events.add_with_command(&format!("{name} started again"), &command);
        }
        self.processes.update(self.cluster.nodes());
        Ok(())
    }

    async fn stop_database(&mut self) -> Result<()> {
        let pid = self.database.pid().context("the database does not run")?;
        self.database.stop().await?;
        self.events.add_with_command("the database is stopped", &format!("kill -TERM {pid}"));
        Ok(())
    }

    pub(super) async fn start_database(&mut self) -> Result<()> {
        self.database.start().await?;
        self.events.add_with_command("the database greets again", &self.database.command_line()?);
        Ok(())
    }

    /// Waits until the cluster is so in a view that is newer than this call; how long that took.
    pub(super) async fn wait_until(
        &mut self,
        limit: Duration,
        is_so: impl Fn(&ClusterView) -> bool,
    ) -> Result<Duration> {
        let began = Instant::now();
        let mut view = self.view.clone();
        loop {
            self.check()?;
            let newest: Option<Arc<ClusterView>> = view.borrow_and_update().clone();
            if newest.as_ref().is_some_and(|newest| newest.asked >= began && is_so(newest)) {
                return Ok(began.elapsed());
            }
            let left = limit.checked_sub(began.elapsed());
            let left = left.with_context(|| format!("not within {limit:?}; {}", describe(newest.as_deref())))?;
            // Where no view comes for a second, a process may have ended.
            let _ = timeout(left.min(Duration::from_secs(1)), view.changed()).await;
        }
    }
}

/// Starts the first node, which founds the cluster, and once it leads the others, which join it.
async fn found(
    cluster: &mut Cluster,
    settings: &[String],
    processes: &NodeProcesses,
    client: &Client,
    events: &EventLog,
    password: &str,
) -> Result<()> {
    for (number, settings) in (1..).zip(settings) {
        let command = cluster.add(Host::here(number)?, settings).await?;
        let node = cluster.node(&format!("node-{number}"))?;
        let what = if number == 1 { "founds the cluster" } else { "was let in" };
        events.add_with_command(&format!("{} {what}", node.name), &command);
        events.add_with_command(&format!("{} started", node.name), &node.start()?);
        processes.update(cluster.nodes());
        if number == 1 {
            until_led(cluster, client).await?;
            let node = cluster.node("node-1")?;
            match node.log_in_person(CONTEXT).await {
                Ok(()) => events.add_with_command("you are logged in, also in other terminals", "hearth status"),
                Err(error) => events.add(format!("you are not logged in: {error:#}")),
            }
            node.add_administrator(BROWSER_USER, password).await?;
            client.confirm_recovery_key().await?;
            let link = format!("in a browser: {}", browser_address(&node.address.to_string(), password));
            events.add(link.clone());
            events.keep_essential(link);
        }
    }
    Ok(())
}

async fn until_led(cluster: &mut Cluster, client: &Client) -> Result<()> {
    let leads = async {
        loop {
            if let Some(text) = cluster.ended() {
                bail!(text);
            }
            // A leader alone is not yet a cluster: its founding is the first thing it commits.
            if client.status().await.is_ok_and(|status| status.leader != 0 && !status.nodes.is_empty()) {
                return Ok(());
            }
            sleep(LOOK_AGAIN).await;
        }
    };
    timeout(LEAD_LIMIT, leads).await.with_context(|| format!("node-1 does not lead within {LEAD_LIMIT:?}"))?
}

fn describe(view: Option<&ClusterView>) -> String {
    let Some(view) = view else { return "no node said how the cluster is".to_owned() };
    let lines = view.status.lines.unwrap_or_default();
    format!(
        "leader {}, {} of {} lines held, {} moving, {} orphaned ({}), backlog {}, {} stored, asked {:.1} s ago",
        view.leader().map_or("unknown", |node| node.name.as_str()),
        lines.held,
        lines.total,
        lines.moving,
        lines.orphaned,
        view.lines_by_node(),
        view.backlog(),
        view.stored,
        view.asked.elapsed().as_secs_f64(),
    )
}
