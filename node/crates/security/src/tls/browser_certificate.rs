//! The authority's certificate for browsers: the same name and key, with name constraints (RFC 5280, 4.2.1.10).
//!
//! A browser that trusts it accepts the nodes' certificates, and nothing that the key signs for another host. The authority's own
//! certificate cannot have such constraints, because nodes join later, at addresses that nobody knows yet.

use std::collections::BTreeSet;
use std::net::IpAddr;

use plant_state::access::Authority;
use rcgen::{
    BasicConstraints, CertificateParams, CidrSubnet, ExtendedKeyUsagePurpose, GeneralSubtree, IsCa, KeyIdMethod,
    KeyPair, KeyUsagePurpose, NameConstraints, SerialNumber,
};
use sha2::{Digest as _, Sha256};
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::ParsedExtension;

use super::company_authority::{first, parse, subject, unusable_name};
use super::{TlsError, certificate};

/// RFC 5280 allows 20.
const SERIAL_BYTES: usize = 16;

pub struct BrowserCertificate {
    pub pem: String,
    /// What it is limited to.
    pub names: BTreeSet<String>,
}

/// Makes the certificate for the nodes of `cluster`, whose certificates have `hosts`.
pub fn create(authority: &Authority, cluster: &str, hosts: &[String]) -> Result<BrowserCertificate, TlsError> {
    // A kind of name without a constraint would be unlimited, so there is always a host name and an address.
    let always = [certificate::cluster_name(cluster), "127.0.0.1".to_owned()];
    let names: BTreeSet<String> =
        hosts.iter().map(|host| host.trim_start_matches("*.").to_owned()).chain(always).collect();
    let own = first(&authority.certificate)?;
    let own = parse(&own)?;
    let mut params = CertificateParams::default();
    params.distinguished_name = subject(&own).ok_or_else(|| unusable_name(&own))?;
    params.serial_number = Some(serial_number(&own, &names));
    params.not_before = own.validity().not_before.to_datetime();
    params.not_after = own.validity().not_after.to_datetime();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    // An empty name would permit every host.
    let permitted_subtrees = names.iter().filter(|name| !name.is_empty()).map(|name| subtree(name)).collect();
    params.name_constraints = Some(NameConstraints { permitted_subtrees, excluded_subtrees: Vec::new() });
    if let Some(id) = key_identifier(&own) {
        params.key_identifier_method = KeyIdMethod::PreSpecified(id);
    }
    let unusable = |error| TlsError::unusable("the certificate for browsers", error);
    let key = KeyPair::from_pem(&authority.key.0).map_err(unusable)?;
    Ok(BrowserCertificate { pem: params.self_signed(&key).map_err(unusable)?.pem(), names })
}

fn subtree(name: &str) -> GeneralSubtree {
    match name.parse() {
        Ok(IpAddr::V4(address)) => GeneralSubtree::IpAddress(CidrSubnet::from_v4_prefix(address.octets(), 32)),
        Ok(IpAddr::V6(address)) => GeneralSubtree::IpAddress(CidrSubnet::from_v6_prefix(address.octets(), 128)),
        Err(_) => GeneralSubtree::DnsName(name.to_owned()),
    }
}

/// Firefox refuses two different certificates with the same issuer and serial number.
fn serial_number(own: &X509Certificate<'_>, names: &BTreeSet<String>) -> SerialNumber {
    let digest = Sha256::new().chain_update(own.raw_serial()).chain_update(format!("{names:?}")).finalize();
    digest.into_iter().take(SERIAL_BYTES).collect::<Vec<u8>>().into()
}

/// The nodes' certificates name their authority by it.
fn key_identifier(own: &X509Certificate<'_>) -> Option<Vec<u8>> {
    own.iter_extensions().find_map(|extension| match extension.parsed_extension() {
        ParsedExtension::SubjectKeyIdentifier(id) => Some(id.0.to_vec()),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use metering_model::meter::NodeId;
    use plant_state::UnixMillis;
    use rustls::client::WebPkiServerVerifier;
    use rustls::client::danger::ServerCertVerifier as _;
    use rustls::pki_types::{ServerName, UnixTime};

    use super::*;
    use crate::tls::authority::{self, Subject};
    use crate::tls::certificate::NodeName;
    use crate::tls::{provider, read_certificates, trusted};

    const NOW: UnixMillis = UnixMillis(1_800_000_000_000);

    /// Whether a client that trusts `anchor` accepts what `authority` signs for `host`.
    fn accepts(anchor: &str, authority: &Authority, host: &str) -> bool {
        let name = NodeName { cluster: "8c0e".to_owned(), node: NodeId(3) };
        let subject = Subject { name: &name, hosts: &[host.to_owned()], now: NOW, life: Duration::from_secs(60) };
        let own = authority::issue(authority, &subject).expect("a certificate").certificate;
        let chain = read_certificates("the chain", &(own + &authority.certificate)).expect("certificates");
        let verifier =
            WebPkiServerVerifier::builder_with_provider(trusted("it", anchor).expect("an anchor"), provider());
        let host = ServerName::try_from(host).expect("a name");
        let now = UnixTime::since_unix_epoch(Duration::from_millis(NOW.0));
        let (own, signers) = chain.split_first().expect("a certificate");
        verifier.build().expect("a verifier").verify_server_cert(own, signers, &host, &[], now).is_ok()
    }

    #[test]
    fn the_key_of_the_authority_vouches_to_a_browser_for_the_nodes_and_for_no_other_host() {
        let first = authority::create("north", NOW).expect("an authority");
        let second = authority::create_after(Some(&first), "north", NOW.plus(1_000)).expect("an authority");
        let hosts = ["n3.example", "10.0.0.3", "fd00::3"];
        for authority in [first, second] {
            let limited = create(&authority, "8c0e", &hosts.map(str::to_owned)).expect("a certificate").pem;
            for host in hosts {
                assert!(accepts(&limited, &authority, host), "{host}");
            }
            for host in ["bank.example", "an3.example", "10.0.0.4", "fd00::4"] {
                assert!(accepts(&authority.certificate, &authority, host), "{host}");
                assert!(!accepts(&limited, &authority, host), "{host}");
            }
        }
    }
}
