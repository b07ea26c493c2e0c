//! Whether a server is new enough for hearth, and its user has the documented privileges. Asking changes nothing.

use crate::connection::{DatabaseError, NO_SUCH_TABLE, ServerKind, Session, only};

/// Each statement names a table that does not exist. A server checks the privilege first, but not `SHOW VIEW`, which only dumps
/// need.
const PRIVILEGES: [(&str, &str); 9] = [
    ("SELECT", "SELECT 1 FROM hearth_absent"),
    ("INSERT", "INSERT INTO hearth_absent VALUES (1)"),
    ("UPDATE", "UPDATE hearth_absent SET a = 1"),
    ("DELETE", "DELETE FROM hearth_absent"),
    ("CREATE", "CREATE TABLE hearth_absent_too LIKE hearth_absent"),
    ("ALTER", "ALTER TABLE hearth_absent ADD COLUMN a INT"),
    ("DROP", "DROP TABLE IF EXISTS hearth_absent"),
    ("INDEX", "CREATE INDEX a ON hearth_absent (a)"),
    ("CREATE VIEW", "CREATE VIEW hearth_absent_too AS SELECT 1 FROM hearth_absent"),
];
const DENIED: [u16; 3] = [1044, 1142, 1143];

pub async fn check(session: &mut Session) -> Result<(), DatabaseError> {
    check_version(session).await?;
    let mut missing = Vec::new();
    for (privilege, statement) in PRIVILEGES {
        match session.execute(statement).await {
            Err(error) if DENIED.contains(&error.fault().code) => missing.push(privilege),
            Err(error) if error.fault().code != NO_SUCH_TABLE => return Err(error),
            _ => {}
        }
    }
    if missing.is_empty() {
        return Ok(());
    }
    let fault = session.fault(format!("the user lacks the privileges {}", missing.join(", ")));
    Err(DatabaseError::Refused { fault, remedy: "grant them on this database (docs/operate/database.md)" })
}

async fn check_version(session: &mut Session) -> Result<(), DatabaseError> {
    let rows = session.query_text("SELECT VERSION()".to_owned()).await?;
    let version = rows.first().and_then(only::<String>).unwrap_or_default();
    if is_supported(session.server(), &version) {
        return Ok(());
    }
    let remedy = "use MySQL 8.0.19, MariaDB 10.11, or a later one";
    Err(DatabaseError::Refused { fault: session.fault(format!("its version is {version}")), remedy })
}

fn is_supported(server: ServerKind, version: &str) -> bool {
    let numbers: Vec<u32> = version.split(['.', '-']).map_while(|number| number.parse().ok()).collect();
    let oldest = match server {
        ServerKind::MariaDb => [10, 11, 0],
        ServerKind::MySql => [8, 0, 19],
    };
    numbers.as_slice() >= oldest.as_slice()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_compared_as_numbers() {
        let mariadb = ["10.6.18-MariaDB", "10.11.6-MariaDB-0+deb12u1", "11.4.2-MariaDB"];
        assert_eq!(mariadb.map(|version| is_supported(ServerKind::MariaDb, version)), [false, true, true]);
        let mysql = ["5.7.44-log", "8.0.18", "8.0.19", "8.4.2"];
        assert_eq!(mysql.map(|version| is_supported(ServerKind::MySql, version)), [false, false, true, true]);
    }
}
