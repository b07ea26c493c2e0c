//! Signs the request of a webhook, in hearth's own way and by Standard Webhooks 1.0.0.

use aws_lc_rs::{digest, hmac};
use base64::Engine as _;
use base64::alphabet;
use base64::engine::general_purpose::STANDARD;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};

/// The headers that [`signature_headers`] sets.
pub const SIGNATURE_HEADERS: [&str; 4] = ["hearth-signature", "webhook-id", "webhook-timestamp", "webhook-signature"];

/// Takes what the libraries of Standard Webhooks take.
const LENIENT_BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new()
        .with_decode_padding_mode(DecodePaddingMode::Indifferent)
        .with_decode_allow_trailing_bits(true),
);

/// The id of a message, from `content` that is the same in each attempt to deliver it.
pub fn message_id(content: &[u8]) -> String {
    format!("msg_{}", hex(digest::digest(&digest::SHA256, content).as_ref().get(..16).unwrap_or_default()))
}

/// The headers with which a receiver checks that `body` is from whoever knows `secret`, and was sent at `unix_s`.
pub fn signature_headers(secret: &str, id: &str, unix_s: u64, body: &[u8]) -> [(&'static str, String); 4] {
    let own = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes()), body);
    let mut standard = hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA256, &standard_key(secret)));
    standard.update(format!("{id}.{unix_s}.").as_bytes());
    standard.update(body);
    let [own_header, id_header, time_header, standard_header] = SIGNATURE_HEADERS;
    [
        (own_header, format!("sha256={}", hex(own.as_ref()))),
        (id_header, id.to_owned()),
        (time_header, unix_s.to_string()),
        (standard_header, format!("v1,{}", STANDARD.encode(standard.sign()))),
    ]
}

/// The standard's secrets are base64, as hearth's hex digits are too. Any other is its own key.
fn standard_key(secret: &str) -> Vec<u8> {
    LENIENT_BASE64.decode(secret.strip_prefix("whsec_").unwrap_or(secret)).unwrap_or_else(|_| secret.into())
}

fn hex(bytes: &[u8]) -> String {
    data_encoding::HEXLOWER.encode(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// RFC 4231, test case 2.
    #[test]
    fn a_request_is_signed_with_hmac_sha256() {
        let expected = "sha256=5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843";
        let [(_, signature), ..] = signature_headers("Jefe", "msg_1", 0, b"what do ya want for nothing?");
        assert_eq!(signature, expected);
    }

    #[test]
    fn the_standard_signature_is_that_of_the_standard_s_own_library() {
        let body = br#"{"test": 2432232314}"#;
        for (secret, expected) in [
            ("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="),
            ("open sesame!", "v1,x+sQBN91kYpsfSD1uJeUhFxOPw3/mmTei3RiE63rWGY="),
        ] {
            let [.., (_, signature)] = signature_headers(secret, "msg_p5jXN8AQM9LWM0D4loKWxJek", 1_614_265_330, body);
            assert_eq!(signature, expected);
        }
    }
}
