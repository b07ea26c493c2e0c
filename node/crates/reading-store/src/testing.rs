//! A server for tests: MariaDB, MySQL with `HEARTH_TEST_SERVER=mysql`, or the one that `HEARTH_TEST_DATABASE` names
//! (`mysql://user:password@host:port`).
//!
//! Our own server listens on the loopback only, keeps its files in a temporary folder, and ends with the last test that
//! uses it. Every test has a database to itself. Where the server is not installed, [`skip`] decides. On a named
//! server, tests that have to stop it or change its settings are not applicable.
#![allow(clippy::unwrap_used, clippy::panic)]

use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, Weak};

use base::config;
use mysql_async::prelude::Queryable;
use mysql_async::{Conn, Opts, Row};
use sql::connection::{InsertMethod, ServerKind};
use tempfile::TempDir;
use test_support::database;

use super::{RecordWriter, Session, SessionPurpose, connect, migrate};

mod galera;

pub use galera::Galera;
pub use test_support::database::Kind;
pub use test_support::skip;

const NAMED_SERVER: &str = "HEARTH_TEST_DATABASE";

struct Server {
    /// `mysql://user:password@host:port`
    url: String,
    /// `None` for the server that `HEARTH_TEST_DATABASE` names.
    own: Option<OwnServer>,
}

/// The process and the files of our own server, which ends when this is dropped.
struct OwnServer {
    server: Arc<Mutex<database::Server>>,
    dir: TempDir,
}

/// A database that was empty when the test began.
pub struct TestDatabase {
    server: Arc<Server>,
    name: String,
}

static SHARED: tokio::sync::Mutex<Weak<Server>> = tokio::sync::Mutex::const_new(Weak::new());
static DATABASES: AtomicU32 = AtomicU32::new(0);

impl TestDatabase {
    /// On a server that all running tests share; `None` where MariaDB is not installed.
    pub async fn shared() -> Option<Self> {
        let mut shared = SHARED.lock().await;
        let server = match shared.upgrade() {
            Some(server) => server,
            None => Arc::new(Server::start(Vec::new()).await?),
        };
        *shared = Arc::downgrade(&server);
        drop(shared);
        Some(Self::on(server).await)
    }

    /// On a server of its own, which may be stopped and whose settings may be changed.
    pub async fn alone() -> Option<Self> {
        Self::alone_with(Vec::new()).await
    }

    /// On a server of its own that is started with these arguments.
    pub async fn alone_with(args: Vec<String>) -> Option<Self> {
        if std::env::var_os(NAMED_SERVER).is_some() {
            skip::not_applicable("the named server is not to be stopped or changed");
            return None;
        }
        Some(Self::on(Arc::new(Server::start(args).await?)).await)
    }

    async fn on(server: Arc<Server>) -> Self {
        let name = format!("hearth{}_{}", std::process::id(), DATABASES.fetch_add(1, Ordering::SeqCst));
        server.sql("", &format!("CREATE DATABASE {name}")).await;
        Self { server, name }
    }

    /// Kills the server, as a crash would.
    pub fn stop(&self) {
        self.server.own.as_ref().unwrap().server().kill();
    }

    /// The folder with the files of its tables, on a server of its own.
    pub fn files(&self) -> PathBuf {
        self.server.own.as_ref().unwrap().server().data().join(&self.name)
    }

    /// All methods by which rows can go to the server.
    pub async fn insert_methods(&self) -> Vec<InsertMethod> {
        let servers = if self.is_mariadb().await {
            vec![ServerKind::MariaDb, ServerKind::MySql]
        } else {
            vec![ServerKind::MySql]
        };
        let files = if self.sql("SELECT @@local_infile").await == ["1"] { vec![true, false] } else { vec![false] };
        let methods = servers.iter().flat_map(|server| files.iter().map(|files| InsertMethod::of(*server, *files)));
        methods.collect()
    }

    pub async fn is_mariadb(&self) -> bool {
        self.sql("SELECT VERSION()").await.concat().to_ascii_lowercase().contains("mariadb")
    }

    /// Makes its server a replica of `primary`, from the start of that one's binary log.
    pub async fn replicate(&self, primary: &Self) {
        let port = primary.port();
        let statements = match Kind::chosen() {
            // Its own changes before would be in conflict with the replicated ones.
            Kind::MariaDb => format!(
                "RESET MASTER; SET GLOBAL gtid_slave_pos=''; CHANGE MASTER TO MASTER_HOST='127.0.0.1', \
                 MASTER_PORT={port}, MASTER_USER='root', MASTER_USE_GTID=slave_pos"
            ),
            Kind::MySql => {
                format!("CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', SOURCE_PORT={port}, SOURCE_USER='root'")
            }
        };
        for statement in statements.split(';').chain(["START REPLICA"]) {
            self.sql(statement).await;
        }
    }

    /// Starts the server again, on the same port and files.
    pub async fn resume(&self) {
        self.server.own.as_ref().unwrap().resume().await;
    }

    /// `mysql://user:password@..` of this database for `user`, as in `root` or `me:secret`.
    pub fn url(&self, user: &str) -> String {
        let host = self.server.url.rsplit_once('@').unwrap().1;
        Server { url: format!("mysql://{user}@{host}"), own: None }.database_url(&self.name)
    }

    /// The port of its server, which is our own.
    pub fn port(&self) -> u16 {
        self.server.own.as_ref().unwrap().server().address().port()
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    /// Settings that name this database.
    pub fn config(&self) -> config::Mysql {
        config::Mysql { endpoints: vec![self.server.database_url(&self.name)], ..config::Mysql::default() }
    }

    pub async fn session(&self) -> Session {
        connect(&self.config(), SessionPurpose::Write).await.unwrap()
    }

    /// Makes all tables, and connects to write records.
    pub async fn migrated(&self) -> RecordWriter {
        let mut writer = RecordWriter::connect(&self.config()).await.unwrap();
        migrate(&mut writer.session).await.unwrap();
        writer
    }

    /// Runs a statement. Returns its rows, with the columns joined by `|`.
    pub async fn sql(&self, statement: &str) -> Vec<String> {
        self.server.sql(&self.name, statement).await
    }
}

impl Server {
    async fn start(args: Vec<String>) -> Option<Self> {
        if let Ok(url) = std::env::var(NAMED_SERVER) {
            let url = url.trim_end_matches('/').to_owned();
            return Some(Self { url, own: None });
        }
        Kind::chosen().require()?;
        let own = OwnServer::plan(args);
        own.server().install().unwrap();
        own.resume().await;
        Some(Self::of(own))
    }

    fn of(own: OwnServer) -> Self {
        let url = own.server().root_url();
        Self { url, own: Some(own) }
    }

    fn database_url(&self, database: &str) -> String {
        format!("{}/{database}?prefer_socket=false", self.url)
    }

    async fn sql(&self, database: &str, statement: &str) -> Vec<String> {
        self.try_sql(database, statement).await.unwrap()
    }

    async fn try_sql(&self, database: &str, statement: &str) -> mysql_async::Result<Vec<String>> {
        let mut conn = Conn::new(Opts::from_url(&self.database_url(database))?).await?;
        conn.query_drop("SET time_zone = '+00:00'").await?;
        let rows: Vec<Row> = conn.query(statement).await?;
        conn.disconnect().await?;
        Ok(rows.into_iter().map(|row| row.unwrap().iter().map(text).collect::<Vec<_>>().join("|")).collect())
    }
}

/// A named server outlives the tests, so their databases have to be dropped.
impl Drop for TestDatabase {
    fn drop(&mut self) {
        if self.server.own.is_some() {
            return;
        }
        let (url, drop) = (self.server.database_url(""), format!("DROP DATABASE {}", self.name));
        let dropping = async move {
            let mut conn = Conn::new(Opts::from_url(&url).unwrap()).await.unwrap();
            conn.query_drop(drop).await.unwrap();
        };
        let runtime = || tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        // In another thread, because a runtime cannot be waited for from inside itself.
        let _ = std::thread::spawn(move || runtime().block_on(dropping)).join();
    }
}

impl OwnServer {
    fn plan(args: Vec<String>) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let mut server = database::Server::plan(Kind::chosen(), dir.path()).unwrap();
        server.options.extend(args.into_iter().map(Into::into));
        Self { server: Arc::new(Mutex::new(server)), dir }
    }

    fn server(&self) -> MutexGuard<'_, database::Server> {
        self.server.lock().unwrap()
    }

    async fn resume(&self) {
        let server = Arc::clone(&self.server);
        tokio::task::spawn_blocking(move || server.lock().unwrap().start_blocking()).await.unwrap().unwrap();
    }
}

/// A table for `FROM` whose column `n` has the numbers from 1 to `count`. It needs an alias.
pub fn numbers(count: u64) -> String {
    let array = format!("CONCAT('[0', REPEAT(',0', {count} - 1), ']')");
    format!("JSON_TABLE({array}, '$[*]' COLUMNS (n FOR ORDINALITY))")
}

fn text(value: &mysql_async::Value) -> String {
    match value {
        mysql_async::Value::Bytes(bytes) => String::from_utf8_lossy(bytes).into_owned(),
        other => other.as_sql(true),
    }
}
