//! What stands in certificates: which node of which cluster has one, and until when.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use metering_model::meter::NodeId;
use plant_state::UnixMillis;
use rustls::pki_types::CertificateDer;
use sha2::{Digest as _, Sha256};
use x509_parser::extensions::GeneralName;

/// Ends the names in certificates that are no addresses. No name server has them.
const DOMAIN: &str = "hearth.internal";

/// A node of a cluster, as its certificate names it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeName {
    pub cluster: String,
    pub node: NodeId,
}

impl NodeName {
    /// The name that other nodes ask for.
    pub fn server_name(&self) -> String {
        format!("node-{}.{}", self.node, cluster_name(&self.cluster))
    }

    fn parse(name: &str) -> Option<Self> {
        let (node, cluster) = name.strip_suffix(DOMAIN)?.strip_suffix('.')?.split_once('.')?;
        let node = node.strip_prefix("node-")?.parse().ok()?;
        Some(Self { cluster: cluster.to_owned(), node: NodeId(node) })
    }
}

/// The name that consoles ask for: all nodes of a cluster have it.
pub fn cluster_name(cluster: &str) -> String {
    format!("{cluster}.{DOMAIN}")
}

/// What a certificate says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Facts {
    /// The node that it was made for.
    pub node: Option<NodeName>,
    /// Other names and addresses that it is valid for.
    pub hosts: Vec<String>,
    /// For people: who has it.
    pub subject: String,
    pub ends_at: UnixMillis,
    pub is_authority: bool,
}

/// `None`: the bytes are no certificate.
pub fn read(certificate: &CertificateDer<'_>) -> Option<Facts> {
    let (_, certificate) = x509_parser::parse_x509_certificate(certificate).ok()?;
    let names = certificate.subject_alternative_name().ok().flatten();
    let names = names.map(|extension| extension.value.general_names.as_slice()).unwrap_or_default();
    let (mut node, mut hosts) = (None, Vec::new());
    for name in names {
        match name {
            GeneralName::DNSName(name) if name.ends_with(DOMAIN) => node = node.or_else(|| NodeName::parse(name)),
            GeneralName::DNSName(name) => hosts.push((*name).to_owned()),
            GeneralName::IPAddress(bytes) => hosts.extend(ip_address(bytes)),
            _ => {}
        }
    }
    let ends_at = certificate.validity().not_after.timestamp();
    Some(Facts {
        node,
        hosts,
        subject: certificate.subject().to_string(),
        ends_at: UnixMillis(u64::try_from(ends_at).unwrap_or(0) * 1000),
        is_authority: certificate.is_ca(),
    })
}

fn ip_address(bytes: &[u8]) -> Option<String> {
    if let Ok(v4) = <[u8; 4]>::try_from(bytes) {
        return Some(std::net::Ipv4Addr::from(v4).to_string());
    }
    <[u8; 16]>::try_from(bytes).ok().map(|v6| std::net::Ipv6Addr::from(v6).to_string())
}

/// The SHA-256 of a certificate.
pub fn fingerprint(certificate: &CertificateDer<'_>) -> [u8; 32] {
    Sha256::digest(certificate).into()
}

/// The certificate as text.
pub fn pem(certificate: &CertificateDer<'_>) -> String {
    /// Characters of a line (RFC 7468).
    const LINE: usize = 64;
    let text = STANDARD.encode(certificate);
    let lines: String = text.as_bytes().chunks(LINE).map(|line| String::from_utf8_lossy(line) + "\n").collect();
    format!("-----BEGIN CERTIFICATE-----\n{lines}-----END CERTIFICATE-----\n")
}

/// A SHA-256 in hexadecimal, as people compare fingerprints.
pub fn hex(hash: &[u8; 32]) -> String {
    data_encoding::HEXLOWER.encode(hash)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_name_that_a_node_asks_for_is_read_as_a_node() {
        let name = NodeName { cluster: "8c0e".to_owned(), node: NodeId(3) };
        assert_eq!(name.server_name(), "node-3.8c0e.hearth.internal");
        assert_eq!(NodeName::parse(&name.server_name()), Some(name));
        for other in ["8c0e.hearth.internal", "node-x.8c0e.hearth.internal", "node-3.8c0e.example.org", "node-3"] {
            assert_eq!(NodeName::parse(other), None, "{other}");
        }
    }
}
