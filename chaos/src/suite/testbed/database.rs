//! The database of the testbed: a primary, and the place of a replica that can replace it.

use std::net::Ipv4Addr;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result};
use mysql_async::prelude::{FromRow, Queryable as _};
use mysql_async::{Conn, Opts};
use tokio::sync::Mutex;
use tokio::time::timeout;

use crate::programs::MariaDb;

const POOL_MIB: u32 = 64;
const QUERY_LIMIT: Duration = Duration::from_secs(20);

pub struct Database {
    /// Of both servers, for the nodes.
    pub urls: [String; 2],
    observer_urls: [String; 2],
    /// The primary first. Held by the fault that has them; another one waits.
    pub servers: Mutex<[MariaDb; 2]>,
}

impl Database {
    pub async fn start(dir: &Path, host: Ipv4Addr) -> Result<Self> {
        let mut primary = MariaDb::plan_at(&dir.join("database-1"), POOL_MIB, host)?;
        let replica = primary.plan_replica(&dir.join("database-2"))?;
        primary.install().await?;
        primary.start().await?;
        let observer_urls = [primary.observer_url(), replica.observer_url()];
        Ok(Self { urls: [primary.url(), replica.url()], observer_urls, servers: Mutex::new([primary, replica]) })
    }

    /// Hearth's tables on the primary, once no fault has it.
    pub async fn url(&self) -> String {
        let [primary, _] = &*self.servers.lock().await;
        primary.observer_url()
    }

    pub async fn query<T: FromRow + Send + 'static>(&self, sql: &str) -> Result<Vec<T>> {
        query(&self.url().await, sql).await
    }

    /// On the server that runs, whatever fault has it.
    pub async fn query_at_once<T: FromRow + Send + 'static>(&self, sql: &str) -> Result<Vec<T>> {
        let [first, second] = &self.observer_urls;
        match query(first, sql).await {
            Err(_) => query(second, sql).await,
            rows => rows,
        }
    }

    /// Runs a statement on a server as its administrator.
    pub async fn administer(server: &MariaDb, sql: &str) -> Result<()> {
        query::<u8>(&server.root_url(), sql).await.map(drop)
    }
}

async fn query<T: FromRow + Send + 'static>(url: &str, sql: &str) -> Result<Vec<T>> {
    let asked = async {
        let mut conn = Conn::new(Opts::from_url(url)?).await?;
        let rows = conn.query(sql).await?;
        conn.disconnect().await?;
        anyhow::Ok(rows)
    };
    timeout(QUERY_LIMIT, asked).await.context("the database does not answer")?.with_context(|| sql.to_owned())
}
