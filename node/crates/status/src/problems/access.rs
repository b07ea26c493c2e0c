//! Problems of logins, certificates and encryption.

use api_messages::admin::{Node, NodeReport, Problem, PublicCertificate, StatusReply};
use message_codes::coded;
use plant_state::UnixMillis;
use security::tls::authority;

use super::{critical, node_text, report, warning};
use crate::ClusterView;

/// Fewer wrong passwords and tokens are those of people who mistype.
const REFUSED_NOTED: u64 = 5;
/// A certificate is renewed weeks before this, unless something is wrong.
const ENDS_SOON_MS: u64 = 14 * 24 * 3600 * 1000;
/// An authority is replaced by a person, who needs more time.
const AUTHORITY_ENDS_SOON_MS: u64 = 90 * 24 * 3600 * 1000;

pub(super) fn of_node(view: &ClusterView<'_>, node: &Node) -> impl Iterator<Item = Problem> {
    [logins(node), certificate(view, node), public_certificate_ends(view, node), public_certificate_unreadable(node)]
        .into_iter()
        .flatten()
}

fn logins(node: &Node) -> Option<Problem> {
    let refused = report(node).logins_refused;
    let what = format!("{} refused {refused} wrong passwords and tokens within 15 minutes", node_text(node));
    let remedy = "if nobody mistyped, somebody guesses: its log names the addresses, keep them from the port";
    let coded = || coded!(problem::LoginsRefused { node: node.id, name: node.name, refused });
    (refused >= REFUSED_NOTED).then(|| warning(coded(), what, remedy))
}

fn certificate(view: &ClusterView<'_>, node: &Node) -> Option<Problem> {
    let NodeReport { certificate_ends_at: ends_at, .. } = report(node);
    let is_ending = ends_at > 0 && ends_at < view.now.plus(ENDS_SOON_MS).0;
    // Tests have shorter ones.
    let is_long = view.config.access.certificate_life.as_millis() > u128::from(ENDS_SOON_MS);
    let what = format!("the certificate of {} ends on {}, and was not renewed", node_text(node), day_of(ends_at));
    let coded = || coded!(problem::CertificateEnds { node: node.id, name: node.name, ends_at });
    let remedy = "its log says why; restart the node, which renews it, too";
    (is_ending && is_long).then(|| critical(coded(), what, remedy))
}

fn public_certificate_ends(view: &ClusterView<'_>, node: &Node) -> Option<Problem> {
    let certificate = report(node).public_certificate.filter(|certificate| certificate.ends_at > 0)?;
    let ends_at = certificate.ends_at;
    // ACME clients renew a certificate when a third of its life is left.
    let notice_ms = ENDS_SOON_MS.min(ends_at.saturating_sub(certificate.begins_at) / 4);
    let coded = coded!(problem::PublicCertificateEnds { node: node.id, name: node.name, ends_at });
    let what = format!("the public certificate of {} ends on {}", node_text(node), day_of(ends_at));
    let remedy = "renew the certificate in node.certificate_file; the node reads it again by itself";
    if ends_at <= view.now.0 {
        return Some(critical(coded, what, remedy));
    }
    (ends_at < view.now.plus(notice_ms).0).then(|| warning(coded, what, remedy))
}

fn public_certificate_unreadable(node: &Node) -> Option<Problem> {
    let PublicCertificate { error, ends_at, .. } = report(node).public_certificate.filter(|it| !it.error.is_empty())?;
    if ends_at == 0 {
        let coded = coded!(problem::PublicCertificateMissing { node: node.id, name: node.name, error });
        let what = format!("{} shows the cluster's certificate in place of its public one: {error}", node_text(node));
        let remedy = "correct node.certificate_file and node.key_file, which hearth's user has to be able to read";
        return Some(critical(coded, what, remedy));
    }
    let coded = coded!(problem::PublicCertificateUnreadable { node: node.id, name: node.name, error });
    let what = format!("{} still shows its earlier public certificate: {error}", node_text(node));
    Some(warning(coded, what, "correct the files before the node restarts"))
}

pub(super) fn authority(view: &ClusterView<'_>) -> Option<Problem> {
    let (facts, _) = authority::facts(view.applied.state.access.signing_authority()?)?;
    let UnixMillis(ends_at) = facts.ends_at;
    let what = format!("the cluster's authority ends on {}: no certificate is valid after that", day_of(ends_at));
    let ends_soon = ends_at < view.now.plus(AUTHORITY_ENDS_SOON_MS).0;
    ends_soon
        .then(|| warning(coded!(problem::AuthorityEnds { ends_at }), what, "replace it: `hearth authority replace`"))
}

pub(super) fn database_in_clear_text(reply: &StatusReply) -> Option<Problem> {
    let endpoint = &reply.database.as_ref().filter(|database| database.is_clear_text)?.endpoint;
    let what = format!(
        "the connection to the database {endpoint} is not encrypted: others on the network can read readings and bills"
    );
    let remedy = "give the server a certificate, and set mysql.tls = true: docs/operate/database.md#tls";
    Some(warning(coded!(problem::DatabaseClearText { endpoint }), what, remedy))
}

/// The day of this moment, UTC.
pub(super) fn day_of(unix_ms: u64) -> String {
    let moment = jiff::Timestamp::from_millisecond(i64::try_from(unix_ms).unwrap_or(i64::MAX));
    moment.map_or_else(|_| "an unknown day".to_owned(), |moment| moment.strftime("%Y-%m-%d").to_string())
}
