//! Tells the nodes over gRPC which freezes the database lacks, so that they can ask their meters for them. Only the leader
//! answers, and only while the database is there.

use api_messages::admin::database_status::State as DatabaseState;
use api_messages::peer::history_server::History;
use api_messages::peer::{MissingFreeze, MissingReply, MissingRequest};
use base::config::Config;
use cluster::Cluster;
use reading_store::{MissedFreeze, MissingFreezes};
use status::leader_status::LeaderStatus;
use tonic::{Request, Response, Status};

#[derive(Debug, Clone)]
pub struct MissingFreezeService {
    cluster: Cluster,
    leader_status: LeaderStatus,
    missing: MissingFreezes,
    max_meters: usize,
}

impl MissingFreezeService {
    pub fn new(cluster: Cluster, leader_status: LeaderStatus, config: &Config) -> Self {
        let missing = MissingFreezes::new(&config.mysql, &config.backfill);
        Self { cluster, leader_status, missing, max_meters: config.backfill.meters_per_ask }
    }

    fn check_able(&self, meters: usize) -> Result<(), Status> {
        if !self.cluster.leadership().borrow().mine {
            return Err(Status::failed_precondition(format!("node {} does not lead", self.cluster.node())));
        }
        if self.leader_status.database().state() != DatabaseState::Ok {
            return Err(Status::unavailable("the database is away"));
        }
        if meters > self.max_meters {
            let text = format!("{meters} meters: ask for at most {} (backfill.meters_per_ask)", self.max_meters);
            return Err(Status::invalid_argument(text));
        }
        Ok(())
    }
}

impl History for MissingFreezeService {
    async fn missing(&self, request: Request<MissingRequest>) -> Result<Response<MissingReply>, Status> {
        let MissingRequest { meters, since } = request.into_inner();
        self.check_able(meters.len())?;
        let missing = self.missing.of(&meters, since).await;
        let missing = missing.map_err(|error| Status::unavailable(error.to_string()))?;
        let freeze = |MissedFreeze { meter, slot, freeze }| MissingFreeze { meter, slot, freeze };
        Ok(Response::new(MissingReply { freezes: missing.into_iter().map(freeze).collect() }))
    }
}
