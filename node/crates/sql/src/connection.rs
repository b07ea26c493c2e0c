//! Connections to the database: all other rooms of this module talk to the server through these.
//!
//! ```text
//!   session         one connection, with a time limit on every answer
//!   shared          a connection for the queries of many callers
//!   row_stream      the rows of a query one by one
//!   error           errors, sorted by what they ask for: to try again, another endpoint, a person ..
//!   statement       INSERT and DELETE of many rows
//!   insert_method   how rows go to a server
//!   values          values and moments as the tables have them
//!   owner           the one cluster whose database this is
//!   checkpoint      whether the database has what the cluster wrote
//!   socket          Unix sockets, and the built-in database
//!   tls             encryption and certificates
//! ```

pub mod checkpoint;
mod error;
mod insert_method;
mod locks;
mod owner;
mod row_stream;
mod session;
mod shared;
mod socket;
mod statement;
mod tls;
mod values;

use std::sync::Arc;

use base::config;
pub use error::{DatabaseError, Fault, NO_SUCH_TABLE, OTHER_CLUSTER, if_table_exists};
pub use insert_method::{InsertMethod, ServerKind};
pub use locks::PARTITIONED_TABLES;
pub use owner::{
    Owner, SAME_USER, claim, disconnect_others, end_other_connections, owner, refuse_foreign_tables, table_names,
};
pub use row_stream::RowStream;
pub use session::{LoadResult, Session, SessionPurpose};
pub use shared::{ExpectedCheckpoint, SharedConnection};
pub use statement::{Delete, Insert, NamedRow, OnDuplicate, StatementRow, Table};
pub use tls::{TlsFileError, Transport};
pub use values::{
    Cell, as_ms, cell, civil_moment, day_cell, day_value, millis, moment, only, optional_day, push_field, push_literal,
};

/// Settings by which no database can be reached.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SettingsError {
    #[error(transparent)]
    Endpoint(#[from] DatabaseError),
    #[error(transparent)]
    Tls(#[from] TlsFileError),
}

/// Refuses settings by which no database can be reached, before anything is started.
pub fn check(config: &config::Mysql) -> Result<(), SettingsError> {
    config.endpoints.iter().try_for_each(|url| session::parse_url(url).map(drop))?;
    Ok(tls::check(config)?)
}

/// Connects to the first endpoint, in the order of the settings, that answers and serves `purpose`. Where none does,
/// the error is the one that most needs a person, and names what the other endpoints said.
pub async fn connect(config: &config::Mysql, purpose: SessionPurpose) -> Result<Session, DatabaseError> {
    let (config, mut errors) = (config.current().await, Vec::new());
    for url in &config.endpoints {
        match open(url, &config, purpose).await {
            Ok(session) => return Ok(session),
            Err(error) => errors.push(error),
        }
    }
    Err(most_urgent(errors))
}

/// The error of a server that has no database of that name.
pub const UNKNOWN_DATABASE: u16 = 1049;

/// Creates the database of the first endpoint if it does not exist. Returns whether it did.
pub async fn create_database(config: &config::Mysql) -> Result<bool, DatabaseError> {
    let url = config.endpoints.first().ok_or_else(|| most_urgent(Vec::new()))?;
    match Session::open(url, config, SessionPurpose::Write).await {
        Err(error) if error.fault().code == UNKNOWN_DATABASE => {}
        opened => return opened.map(|_| false),
    }
    let opts = session::parse_url(url)?;
    let name = opts.db_name().unwrap_or_default().replace('`', "``");
    let server = mysql_async::OptsBuilder::from_opts(opts).db_name(None::<String>);
    let mut session = Session::open_with(server.into(), config, SessionPurpose::Write).await?;
    session.execute(&format!("CREATE DATABASE IF NOT EXISTS `{name}` CHARACTER SET utf8mb4")).await?;
    Ok(true)
}

/// Connects to one server: `endpoint` is what [`Session::endpoint`] says of it.
pub async fn connect_to(
    endpoint: &str,
    config: &config::Mysql,
    purpose: SessionPurpose,
) -> Result<Session, DatabaseError> {
    let config = config.current().await;
    let names_it = |url: &&String| session::parse_url(url).is_ok_and(|opts| session::endpoint_of(&opts) == endpoint);
    let url = config.endpoints.iter().find(names_it).ok_or_else(|| most_urgent(Vec::new()))?;
    open(url, &config, purpose).await
}

async fn open(url: &str, config: &config::Mysql, purpose: SessionPurpose) -> Result<Session, DatabaseError> {
    let mut session = Session::open(url, config, purpose).await?;
    config.database_move.check().map_err(|obstacle| DatabaseError::Lost(session.fault(obstacle.to_string())))?;
    owner::refuse_other_cluster(&mut session).await?;
    Ok(session)
}

fn most_urgent(mut errors: Vec<DatabaseError>) -> DatabaseError {
    if errors.is_empty() {
        let fault = Fault { endpoint: Arc::from("none"), code: 0, text: "no endpoint is configured".to_owned() };
        return DatabaseError::Refused { fault, remedy: "name one in mysql.endpoints" };
    }
    let mut urgent = errors.remove(errors.iter().position(DatabaseError::needs_person).unwrap_or(0));
    for other in errors {
        let has_same_remedy = matches!((&urgent, &other), (DatabaseError::Incomplete(_), DatabaseError::Incomplete(_)));
        let text = if has_same_remedy { other.fault().to_string() } else { other.to_string() };
        urgent.fault_mut().text.push_str(&format!("; {text}"));
    }
    urgent
}
