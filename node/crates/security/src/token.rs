//! Tokens: what users, programs and new nodes show to be let in. The cluster keeps only their hashes.
//!
//! ```text
//!   hearth_..         a number (8 bytes), a secret (24)                                        base64url, of a user
//!   hearth-push_..    the same                                                                 base64url, of a gateway
//!   hearth-link_..    the same                                                                 base64url, of a login link
//!   hearth-join_..    the same, the cluster's id (16), the SHA-256 of its authority (32)       base64url, of a new node
//! ```
//!
//! A new node knows by its token whom it may trust before it says anything.

use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;

const USER: &str = "hearth_";
const DELIVERY: &str = "hearth-push_";
const LINK: &str = "hearth-link_";
const JOIN: &str = "hearth-join_";

/// The number and the secret of a token.
#[derive(Clone, PartialEq, Eq)]
pub struct Token {
    pub id: u64,
    secret: [u8; 24],
}

/// The code of a login link. Its hash covers its prefix, so that it is no [`Token`] under another one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LinkCode(Token);

/// What a new node gets from an administrator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JoinToken {
    pub token: Token,
    pub cluster: [u8; 16],
    pub authority: [u8; 32],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TokenError {
    #[error("this is no token of a user: it begins with {USER} and is copied whole")]
    NoToken,
    #[error("this is no token for a new node: copy the whole line that `hearth token create --for node` printed")]
    NoJoinToken,
}

impl Token {
    pub fn random() -> Result<Self, getrandom::Error> {
        let (mut id, mut secret) = ([0; 8], [0; 24]);
        getrandom::fill(&mut id)?;
        getrandom::fill(&mut secret)?;
        Ok(Self { id: u64::from_be_bytes(id), secret })
    }

    pub fn hash(&self) -> [u8; 32] {
        Sha256::digest(self.secret).into()
    }

    /// Takes the same time whether it is right or wrong.
    pub fn has_hash(&self, hash: &[u8; 32]) -> bool {
        self.hash().ct_eq(hash).into()
    }

    fn bytes(&self) -> Vec<u8> {
        [self.id.to_be_bytes().as_slice(), &self.secret].concat()
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (id, secret) = bytes.split_first_chunk::<8>()?;
        Some(Self { id: u64::from_be_bytes(*id), secret: secret.try_into().ok()? })
    }

    /// The token as its user has it.
    pub fn reveal(&self) -> String {
        format!("{USER}{}", URL_SAFE_NO_PAD.encode(self.bytes()))
    }

    pub fn parse(text: &str) -> Result<Self, TokenError> {
        Self::behind(USER, text).ok_or(TokenError::NoToken)
    }

    /// The token as a gateway has it.
    pub fn reveal_delivery(&self) -> String {
        format!("{DELIVERY}{}", URL_SAFE_NO_PAD.encode(self.bytes()))
    }

    pub fn parse_delivery(text: &str) -> Option<Self> {
        Self::behind(DELIVERY, text)
    }

    fn behind(prefix: &str, text: &str) -> Option<Self> {
        Self::from_bytes(&URL_SAFE_NO_PAD.decode(text.trim().strip_prefix(prefix)?).ok()?)
    }
}

impl fmt::Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "token {:016x}", self.id)
    }
}

impl LinkCode {
    pub fn random() -> Result<Self, getrandom::Error> {
        Token::random().map(Self)
    }

    pub const fn id(&self) -> u64 {
        self.0.id
    }

    pub fn hash(&self) -> [u8; 32] {
        Sha256::new().chain_update(LINK).chain_update(self.0.secret).finalize().into()
    }

    /// Takes the same time whether it is right or wrong.
    pub fn has_hash(&self, hash: &[u8; 32]) -> bool {
        self.hash().ct_eq(hash).into()
    }

    /// The code as the link has it.
    pub fn reveal(&self) -> String {
        format!("{LINK}{}", URL_SAFE_NO_PAD.encode(self.0.bytes()))
    }

    pub fn parse(text: &str) -> Option<Self> {
        Token::behind(LINK, text).map(Self)
    }
}

impl JoinToken {
    /// The token as an administrator passes it on.
    pub fn reveal(&self) -> String {
        let bytes = [self.token.bytes().as_slice(), &self.cluster, &self.authority].concat();
        format!("{JOIN}{}", URL_SAFE_NO_PAD.encode(bytes))
    }

    pub fn parse(text: &str) -> Result<Self, TokenError> {
        let bytes = text.trim().strip_prefix(JOIN).and_then(|rest| URL_SAFE_NO_PAD.decode(rest).ok());
        bytes.and_then(|bytes| Self::from_bytes(&bytes)).ok_or(TokenError::NoJoinToken)
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (token, rest) = bytes.split_first_chunk::<32>()?;
        let (cluster, authority) = rest.split_first_chunk::<16>()?;
        Some(Self { token: Token::from_bytes(token)?, cluster: *cluster, authority: authority.try_into().ok()? })
    }
}

/// The bytes of a cluster's id, which is written in hexadecimal.
pub fn cluster_id_bytes(id: &str) -> Option<[u8; 16]> {
    let is_id = id.len() == 32 && id.bytes().all(|digit| digit.is_ascii_hexdigit());
    u128::from_str_radix(id, 16).ok().filter(|_| is_id).map(u128::to_be_bytes)
}

/// The cluster's id with these bytes.
pub fn cluster_id(bytes: [u8; 16]) -> String {
    format!("{:032x}", u128::from_be_bytes(bytes))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_token_is_read_as_it_was_written_and_does_not_show_its_secret() {
        let token = Token::random().expect("random numbers");
        let text = token.reveal();
        assert_eq!(Token::parse(&format!(" {text}\n")).expect("the same"), token);
        assert!(token.has_hash(&token.hash()) && !token.has_hash(&[0; 32]));
        assert!(!text.contains(&format!("{token:?}")) && format!("{token:?}").len() == 22);
        let join = JoinToken { token, cluster: [3; 16], authority: [4; 32] };
        assert_eq!(JoinToken::parse(&join.reveal()).expect("the same"), join);
        assert!(JoinToken::parse(&text).is_err() && Token::parse(&join.reveal()).is_err());
    }

    #[test]
    fn the_code_of_a_link_is_no_token_under_another_prefix() {
        let code = LinkCode::random().expect("random numbers");
        assert_eq!(LinkCode::parse(&code.reveal()).as_ref(), Some(&code));
        let as_token = Token::parse(&code.reveal().replace(LINK, USER)).expect("it has the form");
        assert!(code.has_hash(&code.hash()) && !as_token.has_hash(&code.hash()));
    }

    proptest! {
        #[test]
        fn text_from_anywhere_is_a_token_or_an_error(text in ".{0,200}", part in 0_usize..200) {
            let whole = JoinToken { token: Token { id: 1, secret: [2; 24] }, cluster: [3; 16], authority: [4; 32] }.reveal();
            let cut: String = whole.chars().take(part.min(whole.len() - 1)).collect();
            prop_assert!(JoinToken::parse(&cut).is_err() && Token::parse(&cut).is_err());
            let _ = (Token::parse(&text), JoinToken::parse(&(JOIN.to_owned() + &text)));
        }
    }
}
