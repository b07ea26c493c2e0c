//! Makes a database ready for rows, assuming nothing of what it holds. This is done on every new connection, when the feature level
//! rises, and when an operator resumes a database that was held.
//!
//! ```text
//!   check its checkpoint --> apply migrations --> compare it with the replicated state --> begin a generation of checkpoints
//! ```

use base::metrics::Metrics;
use cluster::Cluster;
use plant_state::level::FeatureLevel;
use reading_store::{DatabaseError, Session};
use status::leader_status::LeaderStatus;

use super::checkpoints::Checkpoints;
use crate::{reconcile, shared_ids};

/// What preparing needs of the cluster. Tests of the writer have none.
pub(super) struct Preparation {
    pub(super) cluster: Cluster,
    pub(super) leader_status: LeaderStatus,
    pub(super) metrics: Metrics,
}

pub(super) struct Prepared {
    /// The feature level whose migrations were applied.
    pub(super) level: FeatureLevel,
    /// Whether a new generation has begun. If so, rows written since the last checkpoint may be lost, and are pulled again.
    pub(super) is_new_generation: bool,
}

impl Preparation {
    pub(super) async fn run(
        &self,
        session: &mut Session,
        checkpoints: &mut Checkpoints,
    ) -> Result<Prepared, DatabaseError> {
        let (level, found) = checkpoints.check(session, &self.metrics).await?;
        reading_store::migrate_for(session, level).await?;
        reconcile::with_database(&self.cluster, &self.leader_status, session).await?;
        shared_ids::record_other_names(&self.cluster, session).await?;
        checkpoints.begin(session, found).await?;
        Ok(Prepared { level, is_new_generation: true })
    }
}

/// Prepares a database without a cluster, which only applies the migrations.
pub(super) async fn without_cluster(session: &mut Session, level: FeatureLevel) -> Result<Prepared, DatabaseError> {
    reading_store::migrate_for(session, level).await?;
    Ok(Prepared { level, is_new_generation: false })
}
