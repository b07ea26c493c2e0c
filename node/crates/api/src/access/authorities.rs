//! The cluster's certificate authorities: listed, replaced, and offered to browsers.

use api_messages::admin as api;
use base::clock::wall_now;
use message_codes::coded;
use metering_model::meter::NodeId;
use plant_state::access::AccessChange;
use security::tls::{authority, browser_certificate, certificate, company_authority};
use tonic::Status;

use crate::Admin;
use crate::errors::cluster_error;

impl Admin {
    /// The authorities, and which nodes still have a certificate of each.
    pub(super) async fn authorities(
        &self,
        _: api::ListAuthoritiesRequest,
    ) -> Result<api::ListAuthoritiesReply, Status> {
        let state = self.read().await?.state;
        let view = self.cluster.leader_view().await.map_err(cluster_error)?;
        let signed_by = |node: NodeId| {
            let report = view.nodes.iter().find(|known| known.node == node.0).and_then(|known| known.report.as_ref());
            report.map(|report| report.certificate_signed_by.clone()).filter(|signer| !signer.is_empty())
        };
        let known: Vec<_> = state.access.authorities.iter().filter_map(authority::facts).collect();
        let authorities = known.iter().enumerate().map(|(place, (facts, fingerprint))| {
            let fingerprint = certificate::hex(fingerprint);
            // A node that was not heard since the change is counted with the oldest authority.
            let has = |node: &NodeId| signed_by(*node).map_or(place == 0, |signer| signer == fingerprint);
            api::Authority {
                subject: facts.subject.clone(),
                ends_at: facts.ends_at.0,
                nodes: state.membership.members.keys().filter(|node| has(node)).map(|node| node.0).collect(),
                fingerprint,
            }
        });
        Ok(api::ListAuthoritiesReply { authorities: authorities.collect() })
    }

    pub(super) async fn replace_authority(
        &self,
        request: api::ReplaceAuthorityRequest,
    ) -> Result<api::ListAuthoritiesReply, Status> {
        let api::ReplaceAuthorityRequest { certificate, key } = request;
        let state = self.read().await?.state;
        let before = state.access.signing_authority();
        let before = before.ok_or_else(|| coded!(error::ClusterBeingCreated).unavailable())?;
        let new = if certificate.is_empty() {
            authority::create_after(Some(before), &state.membership.cluster_name, wall_now())
        } else {
            company_authority::read_after(before, &certificate, &key, wall_now())
        };
        let new = new.map_err(|error| Status::invalid_argument(error.to_string()))?;
        self.change_access(AccessChange::AddAuthority(new)).await?;
        self.authorities(api::ListAuthoritiesRequest {}).await
    }

    pub(super) async fn remove_old_authorities(
        &self,
        _: api::RemoveOldAuthoritiesRequest,
    ) -> Result<api::ListAuthoritiesReply, Status> {
        let known = self.authorities(api::ListAuthoritiesRequest {}).await?.authorities;
        let left: Vec<_> = known.iter().rev().skip(1).flat_map(|old| &old.nodes).map(u64::to_string).collect();
        if !left.is_empty() {
            return Err(coded!(error::CertificateNotRenewed { nodes: left.join(", ") }).failed_precondition());
        }
        let state = self.read().await?.state;
        let old = state.access.authorities.iter().rev().skip(1).map(|old| old.certificate.clone()).collect();
        self.change_access(AccessChange::RemoveAuthorities(old)).await?;
        self.authorities(api::ListAuthoritiesRequest {}).await
    }

    pub(super) async fn browser_certificate(
        &self,
        _: api::GetBrowserCertificateRequest,
    ) -> Result<api::BrowserCertificate, Status> {
        let state = self.read().await?.state;
        let signing = state.access.signing_authority();
        let signing = signing.ok_or_else(|| coded!(error::ClusterBeingCreated).unavailable())?;
        let view = self.cluster.leader_view().await.map_err(cluster_error)?;
        let reported =
            view.nodes.into_iter().filter_map(|node| node.report).flat_map(|report| report.certificate_hosts);
        // For nodes that the leader has not heard.
        let addresses = state.membership.members.values().filter_map(|member| member.address.rsplit_once(':'));
        let advertised = addresses.map(|(host, _)| host.trim_matches(['[', ']']).to_owned());
        let hosts: Vec<String> = reported.chain(advertised).chain(self.config.hosts()).collect();
        let made = browser_certificate::create(signing, &state.membership.cluster_id, &hosts);
        let made = made.map_err(|error| Status::failed_precondition(error.to_string()))?;
        Ok(api::BrowserCertificate { certificate: made.pem, names: made.names.into_iter().collect() })
    }
}
