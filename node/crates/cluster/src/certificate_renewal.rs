//! Keeps this node's certificate valid: makes a new one long before it ends, when the node has another name, and when the
//! cluster has a new authority. The authority is in the replicated state, so that the node needs nobody for this.

use std::time::Duration;

use base::clock::wall_now;
use plant_state::UnixMillis;
use plant_state::access::Authority;
use security::tls::authority::{self, Subject};
use security::tls::certificate::NodeName;
use security::tls::credentials::{Credentials, Present};
use security::tls::{TlsError, certificate, read_certificates};
use tokio_util::sync::CancellationToken;

use super::Cluster;

/// From look to look, at most; a change of the authorities is seen at once.
const LOOK_EVERY: Duration = Duration::from_secs(3600);
/// After this part of its life a certificate is renewed: one in so many.
const RENEWED_AFTER: u32 = 3;

/// Runs until `stop`.
pub async fn keep_certificate(cluster: Cluster, credentials: Credentials, stop: CancellationToken) {
    let mut applied = cluster.applied();
    let life = cluster.access_settings().certificate_life;
    loop {
        let authorities = applied.borrow_and_update().state.access.authorities.clone();
        if let Err(error) = renew(&cluster, &credentials, &authorities) {
            tracing::error!(%error, "the certificate of this node was not renewed");
        }
        let changed = applied.wait_for(|now| now.state.access.authorities != authorities);
        tokio::select! {
            () = stop.cancelled() => return,
            changed = changed => if changed.is_err() { return },
            () = tokio::time::sleep(LOOK_EVERY.min(life / (2 * RENEWED_AFTER))) => {}
        }
    }
}

/// Also before the node serves: it may have been off until its certificate had ended.
pub fn renew(cluster: &Cluster, credentials: &Credentials, authorities: &[Authority]) -> Result<(), TlsError> {
    let Some(signing) = authorities.last() else { return Ok(()) };
    let (present, now) = (credentials.present(), wall_now());
    if are_outdated(authorities, &present.authorities) {
        return Ok(());
    }
    let settings = cluster.access_settings();
    let hosts = cluster.config.hosts();
    let trusted: String = authorities.iter().map(|authority| authority.certificate.as_str()).collect();
    let Some(reason) = reason(&present, signing, &trusted, &hosts, now, settings.certificate_life)? else {
        return Ok(());
    };
    let name = NodeName { cluster: cluster.peers.cluster_id().to_owned(), node: cluster.node };
    let subject = Subject { name: &name, hosts: &hosts, now, life: settings.certificate_life };
    let own = authority::issue(signing, &subject)?;
    credentials.replace(&own, &signing.certificate, &trusted)?;
    tracing::info!(reason, "this node has a new certificate");
    Ok(())
}

/// Whether the node trusts none of `authorities`. They cannot be newer, since the old one stays until every node has the new one.
/// A node that joins passes through earlier states: with a certificate of their authority it would be shut out for good.
fn are_outdated(authorities: &[Authority], trusted: &str) -> bool {
    !authorities.iter().any(|authority| trusted.contains(authority.certificate.trim()))
}

/// Why another certificate is needed; `None`: it is not.
fn reason(
    present: &Present,
    signing: &Authority,
    trusted: &str,
    hosts: &[String],
    now: UnixMillis,
    life: Duration,
) -> Result<Option<&'static str>, TlsError> {
    let signer = read_certificates("the authority", &signing.certificate)?;
    let left = Duration::from_millis(present.certificate.ends_at.0.saturating_sub(now.0));
    Ok(match () {
        () if signer.first().map(certificate::fingerprint) != Some(present.signed_by) => Some("a new authority signs"),
        () if present.authorities != trusted => Some("other authorities are trusted"),
        () if left < life - life / RENEWED_AFTER => Some("the one before would have ended"),
        // Nobody accepts it yet.
        () if left > life => Some("the clock was wrong when the one before was made"),
        () if hosts.iter().any(|host| !present.certificate.hosts.contains(host)) => {
            Some("the node has other addresses")
        }
        () => None,
    })
}

#[cfg(test)]
mod tests {
    use security::tls::testing;

    use super::*;

    #[test]
    fn a_certificate_is_renewed_when_a_part_of_its_life_is_over_or_when_it_was_made_with_a_wrong_clock() {
        let (authority, life) = (testing::authority(), Duration::from_secs(3600));
        let credentials = testing::credentials(1);
        let reason_at = |now: UnixMillis| {
            reason(&credentials.present(), authority, &authority.certificate, &[], now, life).expect("sound")
        };
        let now = wall_now();
        assert_eq!(reason_at(now), None);
        assert_eq!(reason_at(now.plus(1_800_000)), Some("the one before would have ended"));
        let right_now = UnixMillis(now.0 - 100 * 24 * 3_600_000);
        assert_eq!(reason_at(right_now), Some("the clock was wrong when the one before was made"));
    }
}
