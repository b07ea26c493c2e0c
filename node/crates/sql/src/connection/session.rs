//! One connection, with a time limit on every answer.
//!
//! Times are UTC, and the server refuses a value that does not fit its column. A connection that did not answer in
//! time, or whose caller stopped waiting, is never used again: its next answer would be the one to the previous query.

use std::sync::Arc;
use std::time::Duration;

use archive::FileCache;
use base::config;
use bytes::Bytes;
use futures::future::{BoxFuture, FutureExt};
use futures::stream::{self, StreamExt};
use mysql_async::prelude::Queryable;
use mysql_async::{Conn, Opts, OptsBuilder, Params, Row, Value};
use tokio::time::timeout;

use super::error::{CHECK_TABLES, DatabaseError, Fault};
use super::insert_method::{InsertMethod, ServerKind};
use super::row_stream::RowStream;
use super::tls::Transport;
use super::{socket, tls, values};

/// How long table maintenance waits for a lock before it gives way; others wait behind it meanwhile.
const MAINTENANCE_LOCK_WAIT: Duration = Duration::from_secs(2);
/// MariaDB makes a join of a longer list of keys, by default from 1,000 on, and then reads all days of each key for the few that are wanted.
const IN_LIST_MAX: u32 = 10_000;
/// The server ends a query so long after the session has given it up.
const ABANDONED_QUERY_GRACE: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SessionPurpose {
    Write,
    Read,
    /// Changing tables and adding up their rows beside the writer: without locks where possible, and without making the
    /// writer wait long for one.
    Maintain,
}

#[derive(Debug)]
pub struct Session {
    // None once it must not be used again.
    conn: Option<Conn>,
    endpoint: Arc<str>,
    transport: Transport,
    /// The settings it was opened with.
    pub settings: Arc<config::Mysql>,
    pub(super) purpose: SessionPurpose,
    server: ServerKind,
    is_galera: bool,
    insert_method: InsertMethod,
    packet_bytes: usize,
    /// Whether the server limits none of its statements.
    is_unlimited: bool,
    pub(super) holds_lock: bool,
    pub archive: FileCache,
}

/// What the server says of a file it was sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LoadResult {
    /// Lines it read.
    pub records: u64,
    /// Rows of the table that were replaced.
    pub deleted: u64,
    /// Lines that became no row.
    pub skipped: u64,
    /// Values that were changed to fit.
    pub warnings: u64,
}

impl LoadResult {
    /// From `Records: 1  Deleted: 0  Skipped: 0  Warnings: 0`. A missing number of warnings counts as one warning.
    fn parse(info: &str, warnings: u16) -> Self {
        let number = |name: &str| {
            let rest = info.split_once(name)?.1.trim_start();
            rest.split(|c: char| !c.is_ascii_digit()).next()?.parse::<u64>().ok()
        };
        Self {
            records: number("Records:").unwrap_or(0),
            deleted: number("Deleted:").unwrap_or(0),
            skipped: number("Skipped:").unwrap_or(0),
            warnings: number("Warnings:").unwrap_or(1).max(warnings.into()),
        }
    }
}

/// What a Galera node answers while it must not be used.
const GALERA_NOT_READY: u16 = 1047;
const GALERA_NOT_READY_TEXT: &str =
    "this Galera node is cut off from its cluster, joins it, or is closed (wsrep_ready, wsrep_reject_queries)";

/// With these the server refuses a value that it would otherwise change silently.
const SQL_MODE: &str =
    "STRICT_ALL_TABLES,NO_ZERO_DATE,NO_ZERO_IN_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION";

/// Reads `url` of the setting mysql.endpoints.
pub fn parse_url(url: &str) -> Result<Opts, DatabaseError> {
    let setting = || Arc::from("mysql.endpoints");
    let opts = Opts::from_url(url).map_err(|error| DatabaseError::classify(&setting(), error.into()))?;
    match opts.db_name() {
        None | Some("") => Err(DatabaseError::without_name(&setting(), opts.ip_or_hostname())),
        Some(_) => Ok(opts),
    }
}

/// `host:port/database`, without user and password.
pub fn endpoint_of(opts: &Opts) -> String {
    if socket::is_builtin(opts) {
        return socket::BUILTIN_ENDPOINT.to_owned();
    }
    format!("{}:{}/{}", opts.ip_or_hostname(), opts.tcp_port(), opts.db_name().unwrap_or(""))
}

impl Session {
    pub async fn open(url: &str, config: &config::Mysql, purpose: SessionPurpose) -> Result<Self, DatabaseError> {
        Self::open_with(parse_url(url)?, config, purpose).await
    }

    pub(super) async fn open_with(
        opts: Opts,
        config: &config::Mysql,
        purpose: SessionPurpose,
    ) -> Result<Self, DatabaseError> {
        let endpoint: Arc<str> = Arc::from(endpoint_of(&opts));
        let limit = config.connect_timeout;
        let own_password = opts.pass().map(str::to_owned);
        // The built-in database has neither password nor TLS. The settings may have them for the server that it moves to.
        let (is_builtin, short_path) = (socket::is_builtin(&opts), socket::short_path(&opts));
        let mut opts = OptsBuilder::from_opts(opts).prefer_socket(false).tcp_nodelay(true);
        if let Some((path, _)) = &short_path {
            opts = opts.socket(Some(path.as_str()));
        }
        if let (None, Some(password), false) = (own_password, config.password.get(), is_builtin) {
            opts = opts.pass(Some(password));
        }
        let (conn, transport) = match timeout(limit, Box::pin(tls::connect(opts.into(), config))).await {
            Ok(Ok(connected)) => connected,
            Ok(Err(error)) => return Err(unreachable(DatabaseError::classify(&endpoint, error))),
            Err(_) => return Err(DatabaseError::timed_out(&endpoint, limit)),
        };
        let server = ServerKind::MySql;
        let mut session = Self {
            conn: Some(conn),
            endpoint,
            transport,
            settings: Arc::new(config.clone()),
            purpose,
            server,
            is_galera: false,
            insert_method: InsertMethod::of(server, false),
            packet_bytes: 0,
            is_unlimited: false,
            holds_lock: false,
            archive: FileCache::default(),
        };
        session.prepare(purpose).await?;
        session.look_at_server(purpose).await?;
        session.set_server_limit(Some(config.statement_timeout)).await?;
        Ok(session)
    }

    /// A server goes on with a statement whose client has left, so the retries of a slow one would pile up on it. MySQL limits only
    /// SELECT. `None`: the server's default.
    async fn set_server_limit(&mut self, limit: Option<Duration>) -> Result<(), DatabaseError> {
        self.is_unlimited = false;
        let (variable, unit_ms) = self.server_limit();
        let value = limit.map_or("DEFAULT".to_owned(), |limit| {
            let limit_ms = limit.saturating_add(ABANDONED_QUERY_GRACE).as_millis();
            u32::try_from(limit_ms).unwrap_or(u32::MAX).div_ceil(unit_ms).to_string()
        });
        self.execute(&format!("SET SESSION {variable} = {value}")).await
    }

    /// The variable that limits statements, and its unit in milliseconds.
    const fn server_limit(&self) -> (&'static str, u32) {
        match self.server {
            ServerKind::MariaDb => ("max_statement_time", 1_000),
            ServerKind::MySql => ("max_execution_time", 1),
        }
    }

    /// What was done before stays done if this fails. The next statement finds the connection given up.
    async fn restore_server_limit(&mut self) {
        if self.set_server_limit(Some(self.settings.statement_timeout)).await.is_err() {
            self.conn = None;
        }
    }

    async fn prepare(&mut self, purpose: SessionPurpose) -> Result<(), DatabaseError> {
        let (lock_wait, isolation) = match purpose {
            SessionPurpose::Maintain => (MAINTENANCE_LOCK_WAIT, "READ COMMITTED"),
            // Shorter than a statement may take, so that the server's answer says what it waited for.
            SessionPurpose::Write | SessionPurpose::Read => (self.settings.statement_timeout / 2, "REPEATABLE READ"),
        };
        let (lock_wait, silence) = (lock_wait.as_secs().max(1), self.silence_limit().as_secs().max(1));
        self.execute(&format!(
            "SET SESSION autocommit = 1, time_zone = '+00:00', lc_messages = 'en_US', sql_mode = '{SQL_MODE}', \
             innodb_lock_wait_timeout = {lock_wait}, lock_wait_timeout = {lock_wait}, net_read_timeout = {silence} \
             /*M! , in_predicate_conversion_threshold = {IN_LIST_MAX} */"
        ))
        .await?;
        self.try_transaction(purpose).await?;
        self.execute("SET NAMES utf8mb4 COLLATE utf8mb4_bin").await?;
        self.execute(&format!("SET SESSION TRANSACTION ISOLATION LEVEL {isolation}")).await
    }

    /// A Galera node that has lost its cluster still connects, is not read-only, and answers queries that read no
    /// table.
    async fn try_transaction(&mut self, purpose: SessionPurpose) -> Result<(), DatabaseError> {
        let access = if purpose == SessionPurpose::Read { "ONLY" } else { "WRITE" };
        match self.execute(&format!("START TRANSACTION READ {access}")).await {
            Ok(()) => self.execute("ROLLBACK").await,
            Err(DatabaseError::NextEndpoint(mut fault)) if fault.code == GALERA_NOT_READY => {
                fault.text = format!("{GALERA_NOT_READY_TEXT}: {}", fault.text);
                Err(DatabaseError::NextEndpoint(fault))
            }
            Err(error) => Err(error),
        }
    }

    async fn look_at_server(&mut self, purpose: SessionPurpose) -> Result<(), DatabaseError> {
        let variables = "SELECT VERSION(), @@max_allowed_packet, @@local_infile";
        let rows = self.query(variables, Params::Empty).await?;
        let row = rows.into_iter().next();
        let row = row.and_then(|row| mysql_async::from_row_opt::<(String, usize, u8)>(row).ok());
        let Some((version, packet_bytes, local_infile)) = row else {
            return Err(DatabaseError::Lost(self.fault("it does not say what it is")));
        };
        if purpose != SessionPurpose::Read && self.is_read_only().await? {
            return Err(DatabaseError::NextEndpoint(self.fault("it is read-only")));
        }
        let is_mariadb = version.to_ascii_lowercase().contains("mariadb");
        self.server = if is_mariadb { ServerKind::MariaDb } else { ServerKind::MySql };
        self.insert_method = InsertMethod::of(self.server, local_infile != 0);
        self.packet_bytes = packet_bytes;
        self.is_galera = self.is_on("wsrep_on").await?;
        // The default since MariaDB 11.6. It fails a transaction that locks a row which changed after its first read.
        if self.is_on("innodb_snapshot_isolation").await? {
            self.execute("SET SESSION innodb_snapshot_isolation = OFF").await?;
        }
        Ok(())
    }

    /// `false` where the server has no such variable.
    async fn is_on(&mut self, variable: &str) -> Result<bool, DatabaseError> {
        let rows = self.query_text(format!("SHOW VARIABLES LIKE '{variable}'")).await?;
        Ok(rows.first().and_then(|row| values::cell::<String>(row, "Value")).is_some_and(|value| value == "ON"))
    }

    /// What `read` makes of each row. A row that it cannot read is an error.
    pub async fn select<T>(
        &mut self,
        sql: &str,
        values: Vec<Value>,
        read: impl Fn(&Row) -> Option<T>,
    ) -> Result<Vec<T>, DatabaseError> {
        let rows = self.query(sql, values).await?;
        self.read_all(table_of(sql), &rows, read)
    }

    pub fn read_all<T>(
        &self,
        table: &str,
        rows: &[Row],
        read: impl Fn(&Row) -> Option<T>,
    ) -> Result<Vec<T>, DatabaseError> {
        rows.iter().map(read).collect::<Option<_>>().ok_or_else(|| self.unexpected("table", table))
    }

    /// Asks the server: a failover changes it while connections stay open.
    pub async fn is_read_only(&mut self) -> Result<bool, DatabaseError> {
        let rows = self.query_text("SELECT @@read_only".to_owned()).await?;
        Ok(!rows.first().and_then(values::only::<String>).is_some_and(|value| takes_writes(&value)))
    }

    /// `host:port/database`
    pub fn endpoint(&self) -> &str {
        &self.endpoint
    }

    pub const fn transport(&self) -> Transport {
        self.transport
    }

    /// Whether other servers change the same tables, each with locks of its own.
    pub const fn is_galera(&self) -> bool {
        self.is_galera
    }

    /// The server's number for this connection; `None` once it must not be used again.
    pub fn id(&self) -> Option<u32> {
        self.conn.as_ref().map(Conn::id)
    }

    pub const fn server(&self) -> ServerKind {
        self.server
    }

    pub const fn insert_method(&self) -> InsertMethod {
        self.insert_method
    }

    pub const fn set_insert_method(&mut self, method: InsertMethod) {
        self.insert_method = method;
    }

    /// Bytes that one statement may carry, with room for what the protocol adds.
    pub const fn packet_bytes(&self) -> usize {
        self.packet_bytes / 2
    }

    pub fn fault(&self, text: impl Into<String>) -> Fault {
        Fault { endpoint: Arc::clone(&self.endpoint), code: 0, text: text.into() }
    }

    /// The error of a `table` or `column` that holds what this release never writes.
    pub fn unexpected(&self, what: &str, name: &str) -> DatabaseError {
        DatabaseError::Refused { fault: self.fault(format!("{what} {name} is not as expected")), remedy: CHECK_TABLES }
    }

    /// Unix milliseconds as a value of a DATETIME(3) column.
    pub fn moment(&self, millis: u64) -> Result<Value, DatabaseError> {
        values::moment("moment", millis).map_err(|text| DatabaseError::BadRow(self.fault(text)))
    }

    pub async fn execute(&mut self, sql: &str) -> Result<(), DatabaseError> {
        self.execute_bytes(sql.as_bytes().to_vec()).await
    }

    /// For a statement that changes tables, which may take `mysql.migrate_timeout`. The server finishes one that takes longer.
    pub async fn execute_slow(&mut self, sql: &str) -> Result<(), DatabaseError> {
        let sql = sql.to_owned();
        self.set_server_limit(None).await?;
        let done = self.with_limit(self.settings.migrate_timeout, |conn| conn.query_drop(sql)).await;
        self.restore_server_limit().await;
        done
    }

    pub async fn execute_with(&mut self, sql: &str, values: Vec<Value>) -> Result<(), DatabaseError> {
        let sql = sql.to_owned();
        self.with_limit(self.settings.statement_timeout, |conn| conn.exec_drop(sql, Params::Positional(values))).await
    }

    /// A statement whose text may hold any bytes.
    pub async fn execute_bytes(&mut self, sql: Vec<u8>) -> Result<(), DatabaseError> {
        self.with_limit(self.settings.statement_timeout, |conn| conn.query_drop(sql)).await
    }

    pub async fn query(&mut self, sql: &str, values: impl Into<Params>) -> Result<Vec<Row>, DatabaseError> {
        let (sql, values) = (sql.to_owned(), values.into());
        self.with_limit(self.settings.statement_timeout, |conn| conn.exec(sql, values)).await
    }

    pub async fn query_within(
        &mut self,
        limit: Duration,
        sql: &str,
        values: impl Into<Params>,
    ) -> Result<Vec<Row>, DatabaseError> {
        let (sql, values) = (sql.to_owned(), values.into());
        self.set_server_limit(Some(limit)).await?;
        let rows = self.with_limit(limit, |conn| conn.exec(sql, values)).await;
        self.restore_server_limit().await;
        rows
    }

    /// Passes each row to `take` as it comes, and returns `state`. `take` says `None` of a row that is not as expected.
    pub async fn fold<S: Send + 'static>(
        &mut self,
        sql: &str,
        values: Vec<Value>,
        state: S,
        take: fn(&mut S, Row) -> Option<()>,
    ) -> Result<S, DatabaseError> {
        let (text, step) = (sql.to_owned(), move |state: Option<S>, row| {
            let mut state = state?;
            take(&mut state, row).map(|()| state)
        });
        let limit = self.settings.statement_timeout;
        let folded = self.with_limit(limit, |conn| conn.exec_fold(text, values, Some(state), step)).await?;
        folded.ok_or_else(|| self.unexpected("table", table_of(sql)))
    }

    /// For a query whose text is hardly ever the same twice: preparing it would be in vain.
    pub async fn query_text(&mut self, sql: String) -> Result<Vec<Row>, DatabaseError> {
        self.with_limit(self.settings.statement_timeout, |conn| conn.query(sql)).await
    }

    /// For a query that may take hours. From here on the server limits no statement of this session.
    pub async fn stream(&mut self, sql: String) -> Result<RowStream<'_>, DatabaseError> {
        let limit = self.settings.migrate_timeout;
        let ((variable, _), patience) = (self.server_limit(), limit.as_secs().max(1));
        if !self.is_unlimited {
            self.execute(&format!("SET SESSION {variable} = 0, net_write_timeout = {patience}")).await?;
            self.is_unlimited = true;
        }
        let given_up = self.given_up();
        RowStream::begin(self.conn.as_mut().ok_or(given_up)?, sql, Arc::clone(&self.endpoint), limit).await
    }

    fn given_up(&self) -> DatabaseError {
        DatabaseError::Lost(self.fault("connection given up earlier"))
    }

    /// Executes `sql` once for each of `rows`, which have to fit into one packet together.
    pub async fn execute_for_each(&mut self, sql: &str, rows: Vec<Vec<Value>>) -> Result<(), DatabaseError> {
        let sql = sql.to_owned();
        let rows = rows.into_iter().map(Params::Positional);
        self.with_limit(self.settings.statement_timeout, |conn| conn.exec_batch(sql, rows)).await
    }

    /// Executes a LOAD DATA LOCAL statement and sends the file it asks for.
    pub async fn load(&mut self, sql: &str, packets: Vec<Bytes>) -> Result<LoadResult, DatabaseError> {
        let sql = sql.to_owned();
        let packets = packets.into_iter().map(Ok);
        self.with_limit(self.settings.statement_timeout, |conn| {
            async move {
                conn.set_infile_handler(async move { Ok(stream::iter(packets).boxed()) });
                conn.query_drop(sql).await?;
                Ok(LoadResult::parse(&conn.info(), conn.get_warnings()))
            }
            .boxed()
        })
        .await
    }

    async fn with_limit<T>(
        &mut self,
        limit: Duration,
        ask: impl for<'c> FnOnce(&'c mut Conn) -> BoxFuture<'c, mysql_async::Result<T>>,
    ) -> Result<T, DatabaseError> {
        // Taken out, so that it is dropped with this future wherever that stops.
        let mut conn = self.conn.take().ok_or_else(|| self.given_up())?;
        match timeout(limit, ask(&mut conn)).await {
            Ok(Ok(answer)) => {
                self.conn = Some(conn);
                Ok(answer)
            }
            Ok(Err(error)) => {
                let is_fatal = error.is_fatal();
                let error = DatabaseError::classify(&self.endpoint, error);
                if !is_fatal && !matches!(error, DatabaseError::Lost(_)) {
                    self.conn = Some(conn);
                }
                Err(error)
            }
            Err(_) => Err(DatabaseError::timed_out(&self.endpoint, limit)),
        }
    }
}

fn table_of(sql: &str) -> &str {
    sql.split(" FROM ").nth(1).and_then(|rest| rest.split(' ').next()).unwrap_or_default()
}

/// `@@read_only` is a number in MySQL and up to MariaDB 11, and an enumeration since MariaDB 12.
fn takes_writes(read_only: &str) -> bool {
    matches!(read_only, "0" | "OFF")
}

fn unreachable(error: DatabaseError) -> DatabaseError {
    match error {
        DatabaseError::Lost(mut fault) => {
            let remedy = if *fault.endpoint == *socket::BUILTIN_ENDPOINT {
                "the node starts it: see the node's log, and database/mariadb.log in its data directory"
            } else {
                "check that it runs, and mysql.endpoints"
            };
            fault.text = format!("cannot be reached: {}: {remedy}", fault.text);
            DatabaseError::Lost(fault)
        }
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::takes_writes;

    #[test]
    fn read_only_is_understood_as_a_number_and_as_the_enumeration_of_mariadb_12() {
        let values = ["0", "1", "OFF", "ON", "NO_LOCK", "NO_LOCK_NO_ADMIN"];
        assert_eq!(values.map(takes_writes), [true, false, true, false, false, false]);
    }
}
