//! What the roles readings and metrics are shown. A meter's labels may be a tenant's address or any text, and so may a problem or an event.

use api_messages::admin as api;
use imports::fields;
use message_codes::coded;
use message_codes::{Coded, Message, escaped};
use plant_state::access::Role;
use plant_state::plant::Selector;
use tonic::Status;

use crate::Admin;

/// The labels that are about the network, and not about a home.
const NETWORK_LABELS: [&str; 2] = ["region", "station"];
/// Labels that select only by a value that the caller knows. With a wildcard, values could be found letter by letter.
const EXACT_LABELS: [&str; 2] = ["community", "building"];

impl Admin {
    /// Empties the labels that the caller may not see.
    pub(crate) fn hide_tenants(&self, rows: &mut [api::ExportRow]) {
        if self.caller.role_without_tenants().is_none() {
            return;
        }
        for api::ExportRow { community, building, unit, household, labels, .. } in rows {
            [community, building, unit, household, labels].into_iter().for_each(String::clear);
        }
    }

    /// Refuses a selector whose result would tell the caller a label that is hidden.
    pub(crate) fn check_selector_hides_tenants(&self, text: &str) -> Result<(), Status> {
        if self.caller.role_without_tenants().is_none() {
            return Ok(());
        }
        let selector = fields::selector(text).map_err(Message::invalid_argument)?;
        let Some((name, value)) = selector.iter().flat_map(Selector::terms).find(|(name, value)| !is_open(name, value))
        else {
            return Ok(());
        };
        Err(coded!(error::SelectorShowsTenants { term: escaped(&format!("{name}={value}")) }).permission_denied())
    }

    /// What a client needs to find the nodes and to trust them.
    pub(crate) fn status_without_tenants(&self, role: Role) -> api::StatusReply {
        let state = self.cluster.state().state;
        let members = state.membership.members.iter();
        let nodes =
            members.map(|(id, member)| api::Node { id: id.0, address: member.address.clone(), ..Default::default() });
        let Coded { code, parameters } = coded!(problem::StatusWithheld { role: role.name() });
        let withheld = api::Problem {
            severity: api::problem::Severity::Warning.into(),
            what: format!("the role {} is not told the cluster's problems", role.name()),
            remedy: "log in as a viewer".to_owned(),
            code,
            parameters,
        };
        api::StatusReply {
            cluster_id: state.membership.cluster_id.clone(),
            cluster_name: state.membership.cluster_name.clone(),
            answered_by: self.cluster.node().0,
            leader: self.cluster.present_leader().map_or(0, |leader| leader.0),
            nodes: nodes.collect(),
            problems: vec![withheld],
            authorities: state.access.trusted(),
            ..Default::default()
        }
    }
}

fn is_open(name: &str, value: &str) -> bool {
    let is_exact = EXACT_LABELS.contains(&name) && !value.contains('*');
    is_exact || NETWORK_LABELS.contains(&name) || Selector::METER_FIELDS.contains(&name)
}
