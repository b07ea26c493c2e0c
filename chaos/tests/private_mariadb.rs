//! The database server that demos and scenarios start.

use std::time::Duration;

use chaos::programs::cpu_time;
use mysql_async::prelude::Queryable as _;
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::support::mariadb;

#[tokio::test]
async fn what_is_stored_survives_a_stop_and_a_start_and_nothing_is_left_behind() {
    let dir = tempfile::tempdir().expect("a directory");
    let Some(mut database) = mariadb(dir.path()).await else { return };
    let mut conn = mysql_async::Conn::from_url(database.url()).await.expect("a connection");
    conn.query_drop("CREATE TABLE t (n INT)").await.expect("a table");
    conn.query_drop("INSERT INTO t VALUES (7)").await.expect("a row");
    drop(conn);
    database.stop().await.expect("stopped");
    assert!(TcpStream::connect(database.address()).await.is_err(), "a stopped database does not listen");

    database.start().await.expect("started again");
    let mut conn = mysql_async::Conn::from_url(database.url()).await.expect("a connection");
    assert_eq!(conn.query_first::<i32, _>("SELECT n FROM t").await.expect("the row"), Some(7));
    drop(conn);

    let address = database.address();
    let pid = database.pid().expect("a process");
    drop(database);
    // The runtime takes the dead process away in its own time.
    let gone = async {
        while cpu_time(pid).is_some() {
            tokio::task::yield_now().await;
        }
    };
    timeout(Duration::from_secs(20), gone).await.expect("the process to be gone");
    assert!(TcpStream::connect(address).await.is_err(), "a dropped database does not listen");
}
