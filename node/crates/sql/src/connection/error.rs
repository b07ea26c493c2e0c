//! Errors of the database, sorted by what they ask for: to connect again, to try again later, another endpoint, or a
//! person.
//!
//! An error number that is not known is never taken for a bad row, so that no reading is set aside because the server
//! is ill.

use std::fmt;
use std::sync::Arc;

use mysql_async::{DriverError, Error, IoError, ServerError};

/// The remedy for a database that belongs to another cluster.
pub const OTHER_CLUSTER: &str = "name a database of its own in mysql.endpoints; or, if that cluster is gone for good, continue it \
                                 with `hearth recover --from-database`, or set its tables aside with `hearth database take-over`";

/// The error number of a statement on a table that does not exist.
pub const NO_SUCH_TABLE: u16 = 1146;

/// What went wrong, and where.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fault {
    /// `host:port/database`.
    pub endpoint: Arc<str>,
    /// The server's error number; 0 where the server did not speak.
    pub code: u16,
    /// The same in words.
    pub text: String,
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { endpoint, code, text } = self;
        if *code == 0 {
            write!(f, "database {endpoint}: {text}")
        } else {
            write!(f, "database {endpoint}: {text} (error {code})")
        }
    }
}

/// Why the database did not do what was asked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DatabaseError {
    /// No answer came: the statement may or may not have been done. The connection is gone: connect and try again.
    #[error("{0}")]
    Lost(Fault),
    /// The statement was not done, and may be when it is tried again a little later.
    #[error("{0}")]
    Retry(Fault),
    /// This server takes no writes at the moment: another endpoint may.
    #[error("{0}: mysql.endpoints has to name a server that takes writes")]
    NextEndpoint(Fault),
    /// The statement will not be done before a person acts.
    #[error("{fault}: {remedy}")]
    Refused { fault: Fault, remedy: &'static str },
    /// The database belongs to another cluster, `owner`.
    #[error("{fault}: {OTHER_CLUSTER}")]
    OtherCluster { fault: Fault, owner: String },
    /// The database lacks what the cluster has written: it is empty, partly restored, or behind.
    #[error("{0}: see `hearth status` and docs/operate/recovery.md")]
    Incomplete(Fault),
    /// The server has no room left.
    #[error("{0}: make room on the database server")]
    DiskFull(Fault),
    /// One message, or one transaction, was too large for the server: send less at once.
    #[error(
        "{0}: raise max_allowed_packet, max_binlog_cache_size, group_replication_transaction_size_limit, or in a Galera cluster \
         wsrep_max_ws_rows and wsrep_max_ws_size"
    )]
    TooLarge(Fault),
    /// The server refuses one of the rows for what is in it. Which one has to be found out.
    #[error("{0}")]
    BadRow(Fault),
}

/// `None` where a table does not exist, as when its migration still waits for a feature level.
pub fn if_table_exists<T>(result: Result<T, DatabaseError>) -> Result<Option<T>, DatabaseError> {
    match result {
        Err(error) if error.fault().code == NO_SUCH_TABLE => Ok(None),
        result => result.map(Some),
    }
}

impl DatabaseError {
    pub fn is_missing_table(&self) -> bool {
        self.fault().code == NO_SUCH_TABLE
    }

    pub const fn fault(&self) -> &Fault {
        match self {
            Self::Lost(fault) | Self::Retry(fault) | Self::NextEndpoint(fault) | Self::DiskFull(fault) => fault,
            Self::TooLarge(fault) | Self::BadRow(fault) | Self::Incomplete(fault) => fault,
            Self::Refused { fault, .. } | Self::OtherCluster { fault, .. } => fault,
        }
    }

    pub const fn fault_mut(&mut self) -> &mut Fault {
        match self {
            Self::Lost(fault) | Self::Retry(fault) | Self::NextEndpoint(fault) | Self::DiskFull(fault) => fault,
            Self::TooLarge(fault) | Self::BadRow(fault) | Self::Incomplete(fault) => fault,
            Self::Refused { fault, .. } | Self::OtherCluster { fault, .. } => fault,
        }
    }

    /// Whether the database can be reached, and not used until a person acts.
    pub const fn needs_person(&self) -> bool {
        matches!(self, Self::Refused { .. } | Self::OtherCluster { .. } | Self::DiskFull(_))
    }

    /// Whether the connection is of no use any more, while a new one may be.
    pub const fn ends_connection(&self) -> bool {
        matches!(self, Self::Lost(_) | Self::NextEndpoint(_))
    }

    pub fn classify(endpoint: &Arc<str>, error: Error) -> Self {
        let fault = |code, text| Fault { endpoint: Arc::clone(endpoint), code, text };
        match error {
            Error::Server(error) => classify_server_error(&error, fault(error.code, error.message.clone())),
            Error::Driver(DriverError::PacketTooLarge | DriverError::BulkExecute(_)) => {
                Self::TooLarge(fault(0, "a row does not fit into one packet".to_owned()))
            }
            Error::Driver(error @ (DriverError::UnknownAuthPlugin { .. } | DriverError::MysqlOldPasswordDisabled)) => {
                Self::Refused { fault: fault(0, error.to_string()), remedy: CHECK_LOGIN }
            }
            Error::Driver(error @ DriverError::NoClientSslFlagFromServer) => {
                Self::Refused { fault: fault(0, error.to_string()), remedy: CHECK_TLS }
            }
            Error::Io(IoError::Tls(error)) => {
                Self::Refused { fault: fault(0, error.to_string()), remedy: CHECK_CERTIFICATE }
            }
            // A TLS handshake that failed.
            Error::Io(IoError::Io(error)) if error.kind() == std::io::ErrorKind::InvalidData => {
                Self::Refused { fault: fault(0, error.to_string()), remedy: CHECK_CERTIFICATE }
            }
            Error::Url(error) => Self::Refused { fault: fault(0, error.to_string()), remedy: CHECK_URL },
            Error::Io(error) => Self::Lost(fault(0, error.to_string())),
            Error::Driver(error) => Self::Lost(fault(0, error.to_string())),
            Error::Other(error) => Self::Lost(fault(0, error.to_string())),
        }
    }

    /// An endpoint that names only a server.
    pub fn without_name(endpoint: &Arc<str>, host: &str) -> Self {
        let text = format!("the address of {host} names no database");
        Self::Refused { fault: Fault { endpoint: Arc::clone(endpoint), code: 0, text }, remedy: CHECK_URL }
    }

    pub fn timed_out(endpoint: &Arc<str>, limit: std::time::Duration) -> Self {
        Self::Lost(Fault { endpoint: Arc::clone(endpoint), code: 0, text: format!("no answer within {limit:?}") })
    }
}

const CHECK_LOGIN: &str = "correct user and password in mysql.endpoints, let this host in on the server, or set mysql.tls = true \
                     where it takes encrypted connections only";
const CHECK_TLS: &str = "give the server a certificate, or set mysql.tls = false";
const USE_TLS: &str = "the server takes encrypted connections only: set mysql.tls = true";
const CHECK_CERTIFICATE: &str = "mysql.tls_ca has to name who signed the server's certificate, and that the name in \
                                 mysql.endpoints; for one that names no host, set mysql.tls_verify_host = false";
const GRANT_RIGHTS: &str = "grant the user all privileges on the database";
const CHECK_URL: &str = "mysql.endpoints has to be mysql://user:password@host:port/database";
const CHECK_DATABASE_NAME: &str = "create the database, or correct its name in mysql.endpoints";
pub const CHECK_TABLES: &str = "the tables are not as this release made them: see the migrations";
const CHECK_GROUP: &str = "the server is not an online member of its replication group, or the transaction is larger than \
                           group_replication_transaction_size_limit: see the server's own log";
const CHECK_SERVER_LOG: &str = "see the database server's own log";

/// What Galera says of a transaction that is too large; the error numbers that come with it have other meanings, too.
const WRITE_SET_TOO_LARGE: [&str; 2] = ["wsrep_max_ws_rows exceeded", "Maximum writeset size exceeded"];

fn classify_server_error(error: &ServerError, fault: Fault) -> DatabaseError {
    let refused = |fault, remedy| DatabaseError::Refused { fault, remedy };
    match error.code {
        1053 | 1077 | 1079 | 1927 | 2006 | 2013 | 4031 => DatabaseError::Lost(fault),
        1037
        | 1038
        | 1040
        | 1041
        | 1135
        | 1158..=1161
        | 1203
        | 1205
        | 1213
        | 1226
        | 1317
        | 1412
        | 1615
        | 1969
        | 3024 => DatabaseError::Retry(fault),
        1047 | 1290 | 1792 | 1836 => DatabaseError::NextEndpoint(fault),
        // It may mean that the server is ill, so no row is set aside for it.
        3100 => refused(fault, CHECK_GROUP),
        1021 | 1114 => DatabaseError::DiskFull(fault),
        3 | 1026 | 1030 if error.message.contains("28") => DatabaseError::DiskFull(fault),
        1153 | 1197 | 1301 | 3231 => DatabaseError::TooLarge(fault),
        1105 | 1180 if WRITE_SET_TOO_LARGE.iter().any(|text| error.message.contains(text)) => {
            DatabaseError::TooLarge(fault)
        }
        1048 | 1062 | 1264 | 1292 | 1365 | 1366 | 1406 | 1411 | 1441 | 1525 | 1526 | 3140 | 3819 | 4025 => {
            DatabaseError::BadRow(fault)
        }
        // MySQL checks an unknown user with a random plugin. 1524 says that this plugin is not loaded.
        1045 | 1129 | 1130 | 1251 | 1524 | 1698 | 1820 | 4151 => refused(fault, CHECK_LOGIN),
        3159 => refused(fault, USE_TLS),
        1044 | 1142 | 1143 | 1227 | 1370 => refused(fault, GRANT_RIGHTS),
        1049 => refused(fault, CHECK_DATABASE_NAME),
        1054 | 1064 | 1146 | 3948 => refused(fault, CHECK_TABLES),
        _ => classify_sqlstate(&error.state, fault),
    }
}

/// For error numbers that are not listed above.
fn classify_sqlstate(state: &str, fault: Fault) -> DatabaseError {
    match state.get(..2) {
        Some("08") => DatabaseError::Lost(fault),
        Some("40") => DatabaseError::Retry(fault),
        Some("22" | "23") => DatabaseError::BadRow(fault),
        Some("28") => DatabaseError::Refused { fault, remedy: CHECK_LOGIN },
        Some("42") => DatabaseError::Refused { fault, remedy: CHECK_TABLES },
        _ => DatabaseError::Refused { fault, remedy: CHECK_SERVER_LOG },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn class(code: u16, state: &str, message: &str) -> &'static str {
        let error = ServerError { code, state: state.to_owned(), message: message.to_owned() };
        name(&DatabaseError::classify(&Arc::from("db:3306/hearth"), Error::Server(error)))
    }

    fn name(error: &DatabaseError) -> &'static str {
        match error {
            DatabaseError::Lost(_) => "lost",
            DatabaseError::Retry(_) => "retry",
            DatabaseError::NextEndpoint(_) => "next endpoint",
            DatabaseError::Refused { .. } => "refused",
            DatabaseError::OtherCluster { .. } => "other cluster",
            DatabaseError::Incomplete(_) => "incomplete",
            DatabaseError::DiskFull(_) => "disk full",
            DatabaseError::TooLarge(_) => "too large",
            DatabaseError::BadRow(_) => "bad row",
        }
    }

    #[test]
    fn known_error_numbers_have_their_class() {
        let classes: [(&str, &[u16]); 7] = [
            ("lost", &[1053, 1927, 2006, 2013]),
            ("retry", &[1213, 1205, 1040, 1158, 1159, 1160, 1161, 1317, 1969]),
            ("next endpoint", &[1290, 1836, 1047]),
            ("refused", &[1045, 1049, 1146, 1054, 1064, 3948, 1044, 1142, 3100]),
            ("disk full", &[1021, 1114]),
            ("too large", &[1153, 1197, 3231]),
            ("bad row", &[1264, 1366, 1406, 1048, 3140, 4025, 1292]),
        ];
        for (expected, codes) in classes {
            for code in codes {
                assert_eq!(class(*code, "HY000", ""), expected, "{code}");
            }
        }
    }

    #[test]
    fn an_unknown_error_number_is_a_bad_row_only_if_its_sqlstate_is_about_data() {
        let states = [("08S01", "lost"), ("40001", "retry"), ("22001", "bad row"), ("23000", "bad row")];
        for (state, expected) in
            states.into_iter().chain([("42000", "refused"), ("28000", "refused"), ("HY000", "refused")])
        {
            assert_eq!(class(65_000, state, ""), expected, "{state}");
        }
    }

    #[test]
    fn no_space_left_for_the_storage_engine_is_a_full_disk() {
        let message = "Got error 28 \"No space left on device\" from storage engine InnoDB";
        assert_eq!(class(1030, "HY000", message), "disk full");
        assert_eq!(class(1030, "HY000", "Got error 168 from storage engine"), "refused");
    }

    #[test]
    fn a_transaction_that_galera_finds_too_large_is_too_large() {
        assert_eq!(class(1180, "HY000", "wsrep_max_ws_rows exceeded"), "too large");
        assert_eq!(class(1105, "HY000", "Maximum writeset size exceeded"), "too large");
        assert_eq!(class(1180, "HY000", "Got error 168 during COMMIT"), "refused");
        assert_eq!(class(1105, "HY000", "Unknown error"), "refused");
    }

    #[test]
    fn a_row_that_fits_no_packet_is_too_large_and_a_closed_connection_is_lost() {
        let endpoint = Arc::from("db:3306/hearth");
        assert_eq!(name(&DatabaseError::classify(&endpoint, Error::Driver(DriverError::PacketTooLarge))), "too large");
        assert_eq!(name(&DatabaseError::classify(&endpoint, Error::Driver(DriverError::ConnectionClosed))), "lost");
        let io = std::io::Error::from(std::io::ErrorKind::ConnectionReset);
        assert_eq!(name(&DatabaseError::classify(&endpoint, Error::Io(io.into()))), "lost");
    }
}
