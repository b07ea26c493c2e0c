//! How the slots of the last two days went: this node works out which meters are asked about, and the leader counts.

use api_messages::admin as api;
use message_codes::coded;
use plant_state::State;
use roaring::RoaringTreemap;
use tonic::Status;

use super::errors::cluster_error;
use super::names::{find_line, find_meter};
use super::selection::selector;
use super::{Admin, run_blocking};

/// The most lines and meters that are counted one by one.
const ASKED_MAX: usize = 200;

impl Admin {
    pub(super) async fn recent_slots(&self, request: api::RecentRequest) -> Result<api::RecentReply, Status> {
        let asked = request.lines.len() + request.meters.len();
        if asked > ASKED_MAX {
            return Err(coded!(error::RecentTooMany { count: asked, most: ASKED_MAX }).invalid_argument());
        }
        let (state, has_area, lines) = (self.state(), self.area().is_some(), request.lines.len());
        let sets = run_blocking(move || meter_sets(&state, has_area, &request)).await?;
        let reply = self.cluster.recent_slots(&sets).await.map_err(cluster_error)?;
        let mut counts = reply.counts.into_iter();
        let all = counts.next();
        let lines = counts.by_ref().take(lines).collect();
        Ok(api::RecentReply {
            begins: reply.begins,
            known_since: reply.known_since,
            all,
            lines,
            meters: counts.collect(),
        })
    }
}

/// All meters of the request, `None` where these are all there are; then those of each line; then each meter.
fn meter_sets(
    state: &State,
    has_area: bool,
    request: &api::RecentRequest,
) -> Result<Vec<Option<RoaringTreemap>>, Status> {
    let wanted = selector(state, &request.selector)?;
    let all = (has_area || wanted.is_some()).then(|| {
        let is_wanted = |meter: &&_| wanted.as_ref().is_none_or(|wanted| state.registry.is_selected(meter, wanted));
        state.registry.all_meters().filter(is_wanted).map(|meter| meter.id.0).collect()
    });
    let mut sets = vec![all];
    for name in &request.lines {
        let line = find_line(state, name)?.id;
        sets.push(Some(state.registry.meters_of(line).map(|meter| meter.id.0).collect()));
    }
    for name in &request.meters {
        sets.push(Some([find_meter(state, name)?.id.0].into_iter().collect()));
    }
    Ok(sets)
}
