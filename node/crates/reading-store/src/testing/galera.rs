//! A Galera cluster for tests: three servers on the loopback that are one database.
//!
//! ```text
//!   first server   install -> start the cluster -> stop cleanly -> start the cluster again
//!   the others                                          `-> copies of its files -> join
//! ```
//!
//! With the same files a server that joins needs only later changes. So nothing has to be installed but `galera-4`, and no
//! user is needed. A server that was killed cannot join again: it would have to be sent all of the data.
#![allow(clippy::indexing_slicing)]

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use test_support::ports::free_port;

use super::{Kind, NAMED_SERVER, OwnServer, Server, TestDatabase};

const NODES: usize = 3;
const START_LIMIT: Duration = Duration::from_secs(60);
const PROVIDERS: [&str; 2] = ["/usr/lib/galera/libgalera_smm.so", "/usr/lib64/galera-4/libgalera_smm.so"];
/// The configured way to send all data to a server that joins. None has to be sent.
const TRANSFER_METHOD: &str = "in_place";

/// The servers, each with the same empty database.
pub struct Galera {
    pub nodes: Vec<TestDatabase>,
}

/// The ports on which the others reach one server.
struct Ports {
    group: u16,
    increments: u16,
    transfer: u16,
}

impl Galera {
    /// Three servers in step; `None` where Galera is not installed.
    pub async fn start() -> Option<Self> {
        let mut servers = start().await?.into_iter();
        let first = TestDatabase::on(Arc::new(servers.next()?)).await;
        let name = first.name.clone();
        let others = servers.map(|server| TestDatabase { server: Arc::new(server), name: name.clone() });
        let nodes: Vec<_> = std::iter::once(first).chain(others).collect();
        for node in &nodes {
            node.server.until("", &format!("SHOW DATABASES LIKE '{name}'"), &name).await;
        }
        Some(Self { nodes })
    }

    /// The URL of each server, beginning with number `first`.
    pub fn endpoints(&self, first: usize) -> Vec<String> {
        (0..NODES).map(|number| self.nodes[(first + number) % NODES].url("root")).collect()
    }

    /// Cuts server `node` off from the others, or lets it find them again.
    pub async fn isolate(&self, node: usize, isolated: bool) {
        let isolate = format!("SET GLOBAL wsrep_provider_options='gmcast.isolate={}'", u8::from(isolated));
        self.nodes[node].sql(&isolate).await;
    }

    /// Waits until server `node` has all data and is part of the cluster.
    pub async fn until_in_step(&self, node: usize) {
        self.nodes[node].server.until_in_step().await;
    }
}

async fn start() -> Option<Vec<Server>> {
    let provider = provider()?;
    let ports: Vec<_> = std::iter::repeat_with(Ports::free).take(NODES).collect();
    let args = |node: usize| args(provider, &ports, node);
    Kind::MariaDb.require()?;
    let first = OwnServer::plan([args(0), vec!["--wsrep-new-cluster".to_owned()]].concat());
    let programs = first.dir.path().join("programs");
    std::fs::create_dir(&programs).unwrap();
    first.server().programs = Some(programs);
    first.server().install().unwrap();
    first.resume().await;
    let mut first = Server::of(first);
    first.until_in_step().await;
    let own = first.own.as_mut().unwrap();
    Arc::get_mut(&mut own.server).unwrap().get_mut().unwrap().stop().await.unwrap();
    own.write_method();
    let others: Vec<_> = (1..NODES).map(|node| own.copy(args(node))).collect();
    own.resume().await;
    own.server().options.pop();
    first.until_in_step().await;
    let mut servers = vec![first];
    for other in others {
        other.resume().await;
        let server = Server::of(other);
        server.until_in_step().await;
        servers.push(server);
    }
    Some(servers)
}

fn provider() -> Option<&'static str> {
    if std::env::var_os(NAMED_SERVER).is_some() {
        super::skip::not_applicable("the named server is no Galera cluster to be broken");
        return None;
    }
    if Kind::chosen() == Kind::MySql {
        super::skip::not_applicable("Galera is tested with MariaDB");
        return None;
    }
    let provider = PROVIDERS.into_iter().find(|path| Path::new(path).exists());
    super::skip::require("galera", provider.is_some())?;
    provider
}

impl Ports {
    fn free() -> Self {
        Self { group: free_port(), increments: free_port(), transfer: free_port() }
    }
}

impl OwnServer {
    /// Another server with the same files.
    fn copy(&self, args: Vec<String>) -> Self {
        let copy = Self::plan(args);
        copy.server().copy_from(&self.server()).unwrap();
        copy.server().programs.clone_from(&self.server().programs);
        copy
    }

    /// Writes the program that a server calls to send all data, or to receive it. It only says that this was done.
    fn write_method(&self) {
        let state = std::fs::read_to_string(self.server().data().join("grastate.dat")).unwrap();
        let value = |name: &str| state.lines().find_map(|line| line.strip_prefix(name)).unwrap().trim();
        let position = format!("{}:{}", value("uuid:"), value("seqno:"));
        let script = format!(
            "#!/bin/sh\ncase \"$*\" in\n*joiner*) echo \"ready $4\"; echo \"{position} 0\" ;;\n\
             *donor*) echo \"done {position}\" ;;\nesac\n"
        );
        let path = self.server().programs.as_ref().unwrap().join(format!("wsrep_sst_{TRANSFER_METHOD}"));
        std::fs::write(&path, script).unwrap();
        std::fs::set_permissions(&path, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
    }
}

impl TestDatabase {
    /// Waits until the changes of another Galera server have arrived.
    pub async fn until(&self, statement: &str, expected: &str) {
        self.server.until(&self.name, statement, expected).await;
    }
}

impl Server {
    async fn until_in_step(&self) {
        self.until("", "SHOW STATUS LIKE 'wsrep_local_state_comment'", SYNCED).await;
    }

    /// Errors are no answer: a server that receives changes it missed closes all connections, and a replicated schema change aborts
    /// the queries in its way.
    async fn until(&self, database: &str, statement: &str, expected: &str) {
        let mut answer = None;
        let says = async {
            while !matches!(answer.insert(self.try_sql(database, statement).await), Ok(rows) if rows.concat() == expected)
            {
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        };
        if tokio::time::timeout(START_LIMIT, says).await.is_err() {
            let log = self.own.as_ref().unwrap().server().log_tail();
            panic!("{statement} gives {answer:?}, not {expected}{log}");
        }
    }
}

const SYNCED: &str = "wsrep_local_state_comment|Synced";

fn args(provider: &str, ports: &[Ports], node: usize) -> Vec<String> {
    let others = ports.iter().enumerate().filter(|(other, _)| *other != node);
    let others: Vec<_> = others.map(|(_, ports)| format!("127.0.0.1:{}", ports.group)).collect();
    let Ports { group, increments, transfer } = &ports[node];
    vec![
        "--wsrep-on=ON".to_owned(),
        format!("--wsrep-provider={provider}"),
        "--wsrep-cluster-name=hearth".to_owned(),
        format!("--wsrep-cluster-address=gcomm://{}", others.join(",")),
        format!("--wsrep-node-name=node{node}"),
        "--wsrep-node-address=127.0.0.1".to_owned(),
        format!("--wsrep-sst-method={TRANSFER_METHOD}"),
        format!("--wsrep-sst-receive-address=127.0.0.1:{transfer}"),
        format!(
            "--wsrep-provider-options=base_host=127.0.0.1;base_port={group};gmcast.listen_addr=tcp://127.0.0.1:{group};\
             ist.recv_addr=127.0.0.1:{increments};gcache.size=64M"
        ),
        "--binlog-format=ROW".to_owned(),
        "--innodb-autoinc-lock-mode=2".to_owned(),
    ]
}
