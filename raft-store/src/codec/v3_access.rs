//! Who may use the cluster, and the record of what they did, as states have it since version 3. Frozen: variants may be appended, nothing else changes.

use bincode::{Decode, Encode};

use super::CodecError;
use super::layout::{HasLayout, List, layout_enum, layout_struct};
use super::v7_identities::Identity;
use plant_state::{access, record};

#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct Access {
    authorities: List<Authority>,
    users: List<(String, User)>,
    tokens: List<(u64, Token)>,
    join_tokens: List<(u64, JoinToken)>,
}

/// The identities are a part of version 7.
impl HasLayout for access::Access {
    type Layout = Access;

    fn to_layout(&self) -> Access {
        let Self { authorities, users, tokens, join_tokens, identities: _ } = self;
        Access {
            authorities: authorities.to_layout(),
            users: users.to_layout(),
            tokens: tokens.to_layout(),
            join_tokens: join_tokens.to_layout(),
        }
    }

    fn from_layout(layout: Access) -> Result<Self, CodecError> {
        Ok(Self {
            authorities: HasLayout::from_layout(layout.authorities)?,
            users: HasLayout::from_layout(layout.users)?,
            tokens: HasLayout::from_layout(layout.tokens)?,
            join_tokens: HasLayout::from_layout(layout.join_tokens)?,
            ..Self::default()
        })
    }
}

layout_struct!(Authority = access::Authority { certificate: String, key: String });

layout_struct!(User = access::User { role: Role, area: Option<String>, password: String, created_at: u64 });

layout_enum!(
    #[derive(Debug, Clone, PartialEq, Encode, Decode)]
    Role = access::Role { Viewer, Operator, Engineer, Admin, Clerk, Metrics, Readings }
);

layout_struct!(Token = access::Token {
    hash: [u8; 32],
    user: String,
    name: String,
    is_login: bool,
    created_at: u64,
    expires_at: Option<u64>,
});

layout_struct!(
    JoinToken = access::JoinToken { hash: [u8; 32], made_by: String, uses_left: u32, created_at: u64, expires_at: u64 }
);

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] AccessChange = access::AccessChange {
    Create { authority: Authority, id: u64, token: Token },
    AddAuthority(authority: Authority),
    RemoveAuthorities(certificates: List<String>),
    SetUser { name: String, role: Role, area: Option<String>, password: Option<String> },
    RemoveUser(name: String),
    AddToken { id: u64, token: Token },
    RemoveToken(id: u64),
    AddJoinToken { id: u64, token: JoinToken },
    SetPassword { name: String, password: String },
    SetOpenIdUser { name: String, identity: Identity, role: Role, area: Option<String> },
});

layout_struct!(Record = record::Record { acts: List<(u64, RecordedAct)>, next: u64 });

layout_struct!(RecordedAct = record::RecordedAct { at: u64, act: Act, is_done: bool, result: String, times: u32 });

layout_struct!(Act = record::Act { by: String, from: String, what: String, reason: String });

impl HasLayout for access::Secret {
    type Layout = String;

    fn to_layout(&self) -> String {
        self.0.clone()
    }

    fn from_layout(layout: String) -> Result<Self, CodecError> {
        Ok(Self(layout))
    }
}
