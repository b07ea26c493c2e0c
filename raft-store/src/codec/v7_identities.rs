//! The OpenID identities of users, as states have them since version 7. Frozen.

use super::layout::{List, layout_struct};
use plant_state::identity;

layout_struct!(Identities = identity::Identities { users: List<(Identity, String)> });

layout_struct!(Identity = identity::Identity { issuer: String, subject: String });
