//! Keeps this node's certificate valid: makes a new one long before it ends, when the node has another name, and when the
//! cluster has a new authority. The authority is in the replicated state, so that the node needs nobody for this.

use std::time::Duration;

use base::clock::wall_now;
use raft_store::state::UnixMillis;
use raft_store::state::access::Authority;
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
    if are_outdated(authorities, &present.authorities)? {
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

/// Whether `authorities` are from before the newest of those that the node trusts. A node that joins or restarts passes through
/// earlier states; with a certificate of their authority it would be shut out, and never get the later ones.
fn are_outdated(authorities: &[Authority], trusted: &str) -> Result<bool, TlsError> {
    let certificates = read_certificates("the trusted authorities", trusted)?;
    let ends_at = |der| certificate::read(der).map(|facts| facts.ends_at);
    let newest_trusted = certificates.iter().filter_map(ends_at).max();
    let newest = authorities.last().and_then(authority::facts).map(|(facts, _)| facts.ends_at);
    let has_newest = authorities.iter().any(|known| trusted.trim_end().ends_with(known.certificate.trim_end()));
    Ok(!has_newest && newest <= newest_trusted)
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
    fn a_node_follows_a_rotation_forwards_and_never_back() {
        let now = wall_now();
        let first = authority::create("c", now).expect("an authority");
        let second = authority::create_after(Some(&first), "c", now).expect("one of the same second");
        let third = authority::create_after(Some(&second), "c", now.plus(60_000)).expect("a later one");
        let pem = |all: &[&Authority]| all.iter().map(|it| it.certificate.as_str()).collect::<String>();
        let is_outdated = |state: &[&Authority], trusted: &[&Authority]| {
            let state: Vec<_> = state.iter().copied().cloned().collect();
            are_outdated(&state, &pem(trusted)).expect("sound")
        };
        assert!(is_outdated(&[&first], &[&second]));
        assert!(is_outdated(&[&first], &[&first, &second]));
        assert!(is_outdated(&[&first, &second], &[&third]));
        assert!(!is_outdated(&[&first], &[&first]));
        assert!(!is_outdated(&[&first, &second], &[&first]));
        assert!(!is_outdated(&[&second], &[&first, &second]));
        assert!(!is_outdated(&[&third], &[&second]));
    }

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
