//! ID tokens: what the provider says about a person, signed with its key (OpenID Connect Core 1.0, 3.1.3.7).

use base::config;
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{AlgorithmFamily, DecodingKey, Validation, decode, decode_header};
use serde_json::{Map, Value};

use super::OpenIdError;

/// What is said about a person, by name.
pub(super) type Claims = Map<String, Value>;

fn refused(why: impl std::fmt::Display) -> OpenIdError {
    OpenIdError::Refused(format!("the ID token of the OpenID provider is refused: {why}"))
}

/// The name of the key that is said to have signed it.
pub(super) fn key_id(token: &str) -> Result<Option<String>, OpenIdError> {
    decode_header(token).map(|header| header.kid).map_err(|_| refused("it does not say how it is signed"))
}

/// What `token` says, if it is for hearth, signed with `key`, and still valid. `nonce`: that of the browser's login.
pub(super) fn check(
    token: &str,
    key: &Jwk,
    settings: &config::OpenId,
    nonce: Option<&str>,
) -> Result<Claims, OpenIdError> {
    let key = DecodingKey::from_jwk(key).map_err(|_| refused("its key is of an unknown kind"))?;
    // With a secret that both sides know, the public key could be taken for the secret.
    if key.family() == AlgorithmFamily::Hmac {
        return Err(refused("its key is not a public one"));
    }
    let mut needed = Validation::new_for_family(key.family());
    needed.set_required_spec_claims(&["iss", "aud", "exp", "sub"]);
    needed.set_issuer(&[&settings.issuer]);
    needed.set_audience(&[&settings.client_id]);
    needed.validate_nbf = true;
    let claims = decode::<Claims>(token, &key, &needed).map_err(|error| refused(reason(error.kind())))?.claims;
    let text = |name: &str| claims.get(name).and_then(Value::as_str);
    if text("azp").is_some_and(|user| user != settings.client_id) {
        return Err(refused("it was made for another program"));
    }
    if nonce.is_some() && text("nonce") != nonce {
        return Err(refused("it belongs to another login"));
    }
    Ok(claims)
}

fn reason(kind: &ErrorKind) -> String {
    let text = match kind {
        ErrorKind::InvalidSignature => "its signature is wrong",
        ErrorKind::ExpiredSignature => "it has expired: compare the clocks of this node and of the provider",
        ErrorKind::ImmatureSignature => "it is not valid yet: compare the clocks of this node and of the provider",
        ErrorKind::InvalidIssuer => "another provider made it",
        ErrorKind::InvalidAudience => "it was made for another program",
        ErrorKind::MissingRequiredClaim(name) => return format!("it has no claim {name}"),
        _ => "it is not signed as it has to be",
    };
    text.to_owned()
}

#[cfg(test)]
mod tests {
    use aws_lc_rs::rand::SystemRandom;
    use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
    use aws_lc_rs::{digest, hmac};
    use base::clock::wall_now;
    use base64::Engine as _;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;
    use serde_json::json;

    use super::*;

    fn settings() -> config::OpenId {
        let (issuer, client_id) = ("https://login.example".to_owned(), "hearth".to_owned());
        config::OpenId { issuer, client_id, ..config::OpenId::default() }
    }

    struct Signer(EcdsaKeyPair);

    impl Signer {
        fn new() -> Self {
            let random = SystemRandom::new();
            let method = &ECDSA_P256_SHA256_FIXED_SIGNING;
            let key = EcdsaKeyPair::generate_pkcs8(method, &random).expect("a key");
            Self(EcdsaKeyPair::from_pkcs8(method, key.as_ref()).expect("the same key"))
        }

        fn public(&self) -> Jwk {
            // A byte that names the form, then the two coordinates.
            let mut parts = self.0.public_key().as_ref().rchunks(32).map(|part| URL_SAFE_NO_PAD.encode(part));
            let (y, x) = (parts.next(), parts.next());
            serde_json::from_value(json!({ "kty": "EC", "crv": "P-256", "x": x, "y": y })).expect("a key")
        }

        fn token(&self, claims: &Value) -> String {
            let sign =
                |text: &str| self.0.sign(&SystemRandom::new(), text.as_bytes()).expect("signed").as_ref().to_vec();
            token("ES256", claims, sign)
        }
    }

    fn token(algorithm: &str, claims: &Value, sign: impl Fn(&str) -> Vec<u8>) -> String {
        let part = |value: &Value| URL_SAFE_NO_PAD.encode(value.to_string());
        let text = format!("{}.{}", part(&json!({ "alg": algorithm })), part(claims));
        let signature = URL_SAFE_NO_PAD.encode(sign(&text));
        format!("{text}.{signature}")
    }

    fn claims(changed: &[(&str, Value)]) -> Value {
        let end = wall_now().0 / 1000 + 600;
        let sound = json!({ "iss": "https://login.example", "aud": "hearth", "sub": "7", "exp": end, "nonce": "n" });
        let mut claims = sound.as_object().expect("claims").clone();
        claims.extend(changed.iter().map(|(name, value)| ((*name).to_owned(), value.clone())));
        claims.into()
    }

    fn complaint(token: &str, key: &Jwk) -> String {
        check(token, key, &settings(), Some("n")).expect_err("it was let in").to_string()
    }

    #[test]
    fn a_token_for_hearth_that_the_provider_signed_is_taken() {
        let signer = Signer::new();
        let key = signer.public();
        for sound in [claims(&[]), claims(&[("aud", json!(["other", "hearth"])), ("azp", json!("hearth"))])] {
            let read = check(&signer.token(&sound), &key, &settings(), Some("n")).expect("it is sound");
            assert_eq!(read.get("sub"), Some(&json!("7")));
        }
        assert!(check(&signer.token(&claims(&[("nonce", Value::Null)])), &key, &settings(), None).is_ok());
    }

    #[test]
    fn a_token_that_is_not_for_this_login_is_refused_and_the_reason_is_named() {
        let signer = Signer::new();
        let key = signer.public();
        let with = |name, value| complaint(&signer.token(&claims(&[(name, value)])), &key);
        assert!(with("iss", json!("https://other.example")).contains("another provider"));
        assert!(with("aud", json!("other")).contains("another program"));
        assert!(with("azp", json!("other")).contains("another program"));
        assert!(with("exp", json!(wall_now().0 / 1000 - 600)).contains("expired"));
        assert!(with("exp", Value::Null).contains("no claim exp"));
        assert!(with("aud", Value::Null).contains("no claim aud"));
        assert!(with("nbf", json!(wall_now().0 / 1000 + 600)).contains("not valid yet"));
        for nonce in [json!("other"), Value::Null] {
            assert!(with("nonce", nonce).contains("another login"));
        }
    }

    #[test]
    fn a_token_that_somebody_else_could_have_made_is_refused() {
        let signer = Signer::new();
        let key = signer.public();
        assert!(complaint(&Signer::new().token(&claims(&[])), &key).contains("signature is wrong"));
        let unsigned = token("none", &claims(&[]), |_| Vec::new());
        assert!(complaint(&unsigned, &key).contains("not signed as it has to be"));
        // Everybody has the public key: here it is used as a secret.
        let public = signer.0.public_key().as_ref();
        let secret = hmac::Key::new(hmac::HMAC_SHA256, public);
        let forged = token("HS256", &claims(&[]), |text| hmac::sign(&secret, text.as_bytes()).as_ref().to_vec());
        assert!(complaint(&forged, &key).contains("not signed as it has to be"));
        let shared = serde_json::from_value(json!({ "kty": "oct", "k": URL_SAFE_NO_PAD.encode(public) }));
        assert!(complaint(&forged, &shared.expect("a key")).contains("not a public one"));
        let digest =
            token("ES256", &claims(&[]), |text| digest::digest(&digest::SHA256, text.as_bytes()).as_ref().to_vec());
        assert!(complaint(&digest, &key).contains("signature is wrong"));
    }
}
