//! Faults of the database server.

use anyhow::{Result, bail};

use super::Injection;
use crate::suite::fault::Fault;
use crate::suite::testbed::Database;

pub async fn inject(injection: &Injection<'_>) -> Result<()> {
    let mut servers = injection.bed.database.servers.lock().await;
    let [primary, replica] = &mut *servers;
    injection.begin();
    match injection.step.fault {
        Fault::DatabaseKill => {
            primary.kill();
            injection.last().await;
            primary.start().await
        }
        Fault::DatabaseFreeze => {
            primary.freeze(true);
            injection.last().await;
            primary.freeze(false);
            Ok(())
        }
        Fault::DatabaseReadOnly => {
            Database::administer(primary, "SET GLOBAL read_only = ON").await?;
            injection.last().await;
            Database::administer(primary, "SET GLOBAL read_only = OFF").await
        }
        // A copy is what a replica has that stopped replicating at that moment.
        Fault::DatabaseReplica => {
            primary.copy_to(replica)?;
            injection.last().await;
            primary.kill();
            std::mem::swap(primary, replica);
            primary.start().await
        }
        other => bail!("{other} is no fault of the database"),
    }
}
