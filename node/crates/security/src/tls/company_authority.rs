//! The company's own authority signs the certificates of the nodes, in the place of one that the cluster makes.

use plant_state::UnixMillis;
use plant_state::access::{Authority, Secret};
use rcgen::string::{Ia5String, PrintableString};
use rcgen::{CertificateParams, DistinguishedName, DnType, DnValue, KeyPair};
use rustls::pki_types::CertificateDer;
use x509_parser::asn1_rs::Tag;
use x509_parser::certificate::X509Certificate;
use x509_parser::parse_x509_certificate;

use super::authority::{authority_params, sign};
use super::{TlsError, certificate, read_certificates};

const CERTIFICATE: &str = "the authority's certificate";

/// The authority with this certificate and key, PEM, if it can sign.
pub fn read(certificate: &str, key: &str) -> Result<Authority, TlsError> {
    let own = first(certificate)?;
    let facts = certificate::read(&own).ok_or_else(|| TlsError::unusable(CERTIFICATE, "cannot be read"))?;
    if !facts.is_authority {
        let reason = "it may not sign other certificates: name the certificate of an authority";
        return Err(TlsError::unusable(format!("the certificate of {}", facts.subject), reason));
    }
    let authority = Authority { certificate: certificate.to_owned(), key: Secret(key.to_owned()) };
    let probe = KeyPair::generate().map_err(TlsError::Random)?;
    let signed = first(&sign(&authority, CertificateParams::default(), &probe)?)?;
    let (own, signed) = (parse(&own)?, parse(&signed)?);
    if signed.verify_signature(Some(own.public_key())).is_err() {
        return Err(TlsError::unusable("the authority's key", "belongs to another certificate"));
    }
    if signed.issuer().as_raw() != own.subject().as_raw() {
        return Err(unusable_name(&own));
    }
    Ok(authority)
}

/// The same in the place of `before`, which signs it, too. So a node that was off meanwhile, and knows only `before`, trusts the
/// others, and learns of the change.
pub fn read_after(before: &Authority, certificate: &str, key: &str, now: UnixMillis) -> Result<Authority, TlsError> {
    let mut authority = read(certificate, key)?;
    let own = first(certificate)?;
    let own = parse(&own)?;
    let name = subject(&own).ok_or_else(|| unusable_name(&own))?;
    let key = KeyPair::from_pem(key).map_err(|error| TlsError::unusable("the authority's key", error))?;
    let by_before = sign(before, authority_params(name, now)?, &key)?;
    if parse(&first(&by_before)?)?.subject().as_raw() != own.subject().as_raw() {
        return Err(unusable_name(&own));
    }
    authority.certificate = format!("{}\n{by_before}", authority.certificate.trim_end());
    Ok(authority)
}

pub(super) fn first(pem: &str) -> Result<CertificateDer<'static>, TlsError> {
    let all = read_certificates(CERTIFICATE, pem)?;
    all.into_iter().next().ok_or_else(|| TlsError::unusable(CERTIFICATE, "holds no certificate"))
}

pub(super) fn parse<'a>(certificate: &'a CertificateDer<'_>) -> Result<X509Certificate<'a>, TlsError> {
    let parsed = parse_x509_certificate(certificate).map_err(|error| TlsError::unusable(CERTIFICATE, error))?;
    Ok(parsed.1)
}

/// Certificates name their authority letter by letter.
pub(super) fn unusable_name(own: &X509Certificate<'_>) -> TlsError {
    let thing = format!("the authority's name, {},", own.subject());
    TlsError::unusable(
        thing,
        "has the same part twice, or unusual letters: make an intermediate authority with a simple name",
    )
}

/// The name of the authority in the types that make certificates.
pub(super) fn subject(own: &X509Certificate<'_>) -> Option<DistinguishedName> {
    let mut name = DistinguishedName::new();
    for part in own.subject().iter_attributes() {
        let text = part.as_str().ok()?;
        let value = match part.attr_value().tag() {
            Tag::Utf8String => DnValue::Utf8String(text.to_owned()),
            Tag::PrintableString => DnValue::PrintableString(PrintableString::try_from(text).ok()?),
            Tag::Ia5String => DnValue::Ia5String(Ia5String::try_from(text).ok()?),
            _ => return None,
        };
        name.push(DnType::CustomDnType(part.attr_type().iter()?.collect()), value);
    }
    Some(name)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use metering_model::meter::NodeId;

    use super::super::authority::{Subject, create, issue};
    use super::super::certificate::NodeName;
    use super::*;

    const NOW: UnixMillis = UnixMillis(1_800_000_000_000);

    #[test]
    fn it_needs_its_own_key_and_has_to_be_an_authority() {
        let (ours, other) = (create("a", NOW).expect("one"), create("b", NOW).expect("another"));
        assert_eq!(read(&ours.certificate, &ours.key.0).expect("it is one"), ours);
        let wrong_key = read(&ours.certificate, &other.key.0).expect_err("the key of another").to_string();
        assert!(wrong_key.contains("another certificate"), "{wrong_key}");
        let name = NodeName { cluster: "8c0e".to_owned(), node: NodeId(3) };
        let subject = Subject { name: &name, hosts: &[], now: NOW, life: Duration::from_secs(3600) };
        let leaf = issue(&ours, &subject).expect("a certificate");
        let refused = read(&leaf.certificate, &leaf.key.0).expect_err("a node's").to_string();
        assert!(refused.contains("may not sign"), "{refused}");
    }

    #[test]
    fn the_authority_before_signs_it_under_the_same_name() {
        let (before, company) = (create("a", NOW).expect("one"), create("b", NOW).expect("another"));
        let after = read_after(&before, &company.certificate, &company.key.0, NOW).expect("it is one");
        let all = read_certificates("x", &after.certificate).expect("certificates");
        assert_eq!(all.len(), 2);
        let parsed = |place| parse(all.get(place).expect("two of them")).expect("a certificate");
        let (own, by_before) = (parsed(0), parsed(1));
        assert_eq!(own.subject().as_raw(), by_before.subject().as_raw());
        assert_eq!(own.public_key().raw, by_before.public_key().raw);
        let issuer = first(&before.certificate).expect("one");
        assert!(by_before.verify_signature(Some(parse(&issuer).expect("one").public_key())).is_ok());
    }

    #[test]
    fn a_name_that_cannot_be_copied_letter_by_letter_is_refused() {
        let (before, key) = (create("a", NOW).expect("one"), KeyPair::generate().expect("a key"));
        let mut name = DistinguishedName::new();
        name.push(DnType::CommonName, DnValue::TeletexString("old".try_into().expect("letters")));
        let company = authority_params(name, NOW).expect("sound").self_signed(&key).expect("signed").pem();
        let refused = read_after(&before, &company, &key.serialize_pem(), NOW).expect_err("another name").to_string();
        assert!(refused.contains("simple name"), "{refused}");
    }
}
