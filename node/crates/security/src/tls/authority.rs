//! The certificate authority of a cluster: made by `hearth init`, or the company's own (`company_authority.rs`). It signs the
//! certificates of nodes.

use std::time::Duration;

use plant_state::UnixMillis;
use plant_state::access::{Authority, Secret};
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, PublicKeyData, SanType,
};
use time::OffsetDateTime;

use super::certificate::{self, Facts, NodeName};
use super::certificate_request::CertificateRequest;
use super::{TlsError, read_certificates};

/// How long an authority is valid. `hearth authority replace` makes a new one.
const AUTHORITY_LIFE: Duration = Duration::from_secs(20 * 365 * 24 * 3600);
/// Certificates are valid from this long before they were made: the clocks of machines differ.
const BEFORE: Duration = Duration::from_secs(24 * 3600);

/// A certificate and its private key, PEM.
pub struct KeyAndCertificate {
    pub key: Secret,
    pub certificate: String,
}

/// Makes an authority.
pub fn create(cluster_name: &str, now: UnixMillis) -> Result<Authority, TlsError> {
    create_after(None, cluster_name, now)
}

/// Makes an authority in the place of `before`, if there is one. Its certificate is there twice: signed by itself, and signed by
/// `before`. So a node that was off meanwhile, and knows only the authority before, trusts the others, and learns of the change.
pub fn create_after(before: Option<&Authority>, cluster_name: &str, now: UnixMillis) -> Result<Authority, TlsError> {
    let key = KeyPair::generate().map_err(TlsError::Random)?;
    let params = authority_params(subject(&format!("hearth cluster {cluster_name}, since {}", now.0 / 1000)), now)?;
    let own = params.self_signed(&key).map_err(|error| TlsError::unusable("the new authority", error))?.pem();
    let by_before = before.map(|before| sign(before, params, &key)).transpose()?;
    Ok(Authority { certificate: own + &by_before.unwrap_or_default(), key: Secret(key.serialize_pem()) })
}

/// For the certificate of an authority.
pub(super) fn authority_params(name: DistinguishedName, now: UnixMillis) -> Result<CertificateParams, TlsError> {
    let mut params = CertificateParams::default();
    params.distinguished_name = name;
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign, KeyUsagePurpose::DigitalSignature];
    set_life(&mut params, now, AUTHORITY_LIFE)?;
    Ok(params)
}

/// What an authority's certificate says.
pub fn facts(authority: &Authority) -> Option<(Facts, [u8; 32])> {
    let all = read_certificates("an authority", &authority.certificate).ok()?;
    let first = all.first()?;
    Some((certificate::read(first)?, certificate::fingerprint(first)))
}

/// Who a certificate is for, and until when it is valid.
pub struct Subject<'a> {
    pub name: &'a NodeName,
    /// Names and addresses by which people reach the node.
    pub hosts: &'a [String],
    pub now: UnixMillis,
    pub life: Duration,
}

/// Makes a key and a certificate for a node.
pub fn issue(authority: &Authority, subject: &Subject<'_>) -> Result<KeyAndCertificate, TlsError> {
    let key = KeyPair::generate().map_err(TlsError::Random)?;
    let certificate = sign(authority, params(subject)?, &key)?;
    Ok(KeyAndCertificate { key: Secret(key.serialize_pem()), certificate })
}

/// Makes a certificate for the key in `request`.
pub fn answer(authority: &Authority, subject: &Subject<'_>, request: &CertificateRequest) -> Result<String, TlsError> {
    sign(authority, params(subject)?, request.key())
}

/// A new key, and the request for its certificate.
pub fn request() -> Result<(Secret, String), TlsError> {
    let key = KeyPair::generate().map_err(TlsError::Random)?;
    let mut params = CertificateParams::default();
    params.distinguished_name = subject("new node");
    let request = params.serialize_request(&key).and_then(|request| request.pem());
    let request = request.map_err(|error| TlsError::unusable("the request for a certificate", error))?;
    Ok((Secret(key.serialize_pem()), request))
}

#[expect(clippy::needless_pass_by_value, reason = "they are made for this one certificate")]
pub(super) fn sign(
    authority: &Authority,
    params: CertificateParams,
    key: &impl PublicKeyData,
) -> Result<String, TlsError> {
    let unusable = |error: rcgen::Error| {
        let text =
            format!("{error}: it has to be PKCS#8, which `openssl pkcs8 -topk8 -nocrypt -in KEY` makes of others");
        TlsError::unusable("the authority's key", text)
    };
    let issuer = KeyPair::from_pem(&authority.key.0).map_err(unusable)?;
    let issuer = Issuer::from_ca_cert_pem(&authority.certificate, issuer).map_err(unusable)?;
    Ok(params.signed_by(key, &issuer).map_err(unusable)?.pem())
}

fn params(subject_of: &Subject<'_>) -> Result<CertificateParams, TlsError> {
    let Subject { name, hosts, now, life } = subject_of;
    let own = [name.server_name(), certificate::cluster_name(&name.cluster)];
    let names: Vec<String> = own.into_iter().chain(hosts.iter().cloned()).collect();
    let mut params = CertificateParams::new(names)
        .map_err(|error| TlsError::unusable(format!("the names of node {}", name.node), error))?;
    params.distinguished_name = subject(&format!("hearth node {}", name.node));
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    params.use_authority_key_identifier_extension = true;
    set_life(&mut params, *now, *life)?;
    debug_assert!(params.subject_alt_names.iter().any(|name| matches!(name, SanType::DnsName(_))), "has a name");
    Ok(params)
}

fn subject(name: &str) -> DistinguishedName {
    let mut subject = DistinguishedName::new();
    subject.push(DnType::CommonName, name);
    subject
}

fn set_life(params: &mut CertificateParams, now: UnixMillis, life: Duration) -> Result<(), TlsError> {
    let seconds = i64::try_from(now.0 / 1000).unwrap_or(i64::MAX);
    let now = OffsetDateTime::from_unix_timestamp(seconds);
    let now = now.map_err(|error| TlsError::unusable("this machine's clock", error))?;
    (params.not_before, params.not_after) = (now - BEFORE, now + life);
    Ok(())
}

#[cfg(test)]
mod tests {
    use metering_model::meter::NodeId;

    use super::*;

    const NOW: UnixMillis = UnixMillis(1_800_000_000_000);

    fn node(hosts: &[String]) -> Subject<'_> {
        let name = Box::leak(Box::new(NodeName { cluster: "8c0e".to_owned(), node: NodeId(3) }));
        Subject { name, hosts, now: NOW, life: Duration::from_secs(3600) }
    }

    fn read(pem: &str) -> Facts {
        read_certificates("x", pem).expect("certificates").first().and_then(certificate::read).expect("a certificate")
    }

    #[test]
    fn a_certificate_names_its_node_the_hosts_and_its_end() {
        let authority = create("north", NOW).expect("an authority");
        let hosts = ["10.0.0.3".to_owned(), "n3.example".to_owned()];
        let issued = issue(&authority, &node(&hosts)).expect("a certificate");
        let facts = read(&issued.certificate);
        assert_eq!(facts.node.as_ref(), Some(node(&hosts).name));
        assert_eq!(facts.ends_at, NOW.plus(3_600_000));
        assert!(!facts.is_authority && hosts.iter().all(|host| facts.hosts.contains(host)), "{facts:?}");
    }

    #[test]
    fn only_the_key_of_a_request_gets_into_the_certificate() {
        let authority = create("north", NOW).expect("an authority");
        let (_, request) = request().expect("a request");
        let request = CertificateRequest::parse(&request).expect("a sound one");
        let facts = read(&answer(&authority, &node(&[]), &request).expect("a certificate"));
        assert_eq!(facts.subject, "CN=hearth node 3");
        assert!(CertificateRequest::parse("nonsense").is_err());
    }
}
