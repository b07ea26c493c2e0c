//! Who makes a request. The gate finds it out before the request is answered, and puts it among the request's extensions.

use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;

use api_messages::Caller as Needed;
use message_codes::coded;
use metering_model::meter::NodeId;
use plant_state::access::Role;
use plant_state::plant::Selector;
use tonic::{Request, Status};

/// Who makes a request, and from where.
#[derive(Debug, Clone, Default)]
pub struct Caller {
    pub who: Who,
    pub address: Option<SocketAddr>,
    /// Why he does it, for the record.
    pub reason: String,
    /// The tag that the object of the request has to have, or else nothing is saved.
    pub if_match: Option<String>,
}

#[derive(Debug, Clone, Default)]
pub enum Who {
    /// Somebody who has not logged in.
    #[default]
    Unknown,
    /// A node of the cluster, by its certificate.
    Node(NodeId),
    /// A person or a program, by a token.
    User(Arc<KnownUser>),
}

#[derive(Debug)]
pub struct KnownUser {
    pub name: String,
    pub role: Role,
    /// Only these lines and meters; none: all.
    pub area: Option<Selector>,
    /// The number of the token.
    pub token: u64,
}

impl Caller {
    pub fn of<T>(request: &Request<T>) -> Self {
        request.extensions().get::<Self>().cloned().unwrap_or_default()
    }

    /// The user, if it is one.
    pub fn user(&self) -> Option<&KnownUser> {
        match &self.who {
            Who::User(user) => Some(user),
            Who::Node(_) | Who::Unknown => None,
        }
    }

    /// Of a user his name; empty: nobody who is known.
    pub fn name(&self) -> String {
        match &self.who {
            Who::Unknown => String::new(),
            Who::Node(node) => format!("node {node}"),
            Who::User(user) => user.name.clone(),
        }
    }

    pub const fn is_node(&self) -> bool {
        matches!(self.who, Who::Node(_))
    }

    /// Whether it may change who may use the cluster.
    pub fn is_admin(&self) -> bool {
        self.is_node() || self.user().is_some_and(|user| user.role == Role::Admin)
    }

    pub fn is_clerk(&self) -> bool {
        self.user().is_some_and(|user| user.role == Role::Clerk)
    }

    /// Refuses a node that speaks for another one.
    pub fn refuse_other_node(&self, node: NodeId) -> Result<(), Status> {
        match self.who {
            Who::Node(caller) if caller != node => {
                Err(Status::permission_denied(format!("node {caller} cannot speak for node {node}")))
            }
            _ => Ok(()),
        }
    }

    /// The role, if it is one that must not be shown tenants.
    pub fn role_without_tenants(&self) -> Option<Role> {
        self.user().map(|user| user.role).filter(|role| *role < Role::Viewer)
    }

    /// As [`Self::check`], for a call that the roles with the names `further` may make too. A viewer is told of the role clerk if that
    /// is the least that would do.
    pub fn check_or(&self, needed: Needed, further: &[&str]) -> Result<(), Status> {
        let clerk = Role::Clerk.name();
        match self.user() {
            Some(user) if further.contains(&user.role.name()) => Ok(()),
            Some(user) if user.role == Role::Viewer && further.contains(&clerk) && self.check(needed).is_err() => {
                Err(coded!(error::RoleTooLow { needed: clerk, user: user.name, role: user.role.name() })
                    .permission_denied())
            }
            _ => self.check(needed),
        }
    }

    /// Refuses a caller who may not do what `needed` may. A node may do everything: it has the whole state, and with it the
    /// authority's key.
    pub fn check(&self, needed: Needed) -> Result<(), Status> {
        let least = match needed {
            Needed::Unspecified | Needed::Anyone => return Ok(()),
            Needed::Node => None,
            Needed::Viewer => Some(Role::Viewer),
            Needed::Operator => Some(Role::Operator),
            Needed::Engineer => Some(Role::Engineer),
            Needed::Admin => Some(Role::Admin),
        };
        match (&self.who, least) {
            (Who::Node(_), _) => Ok(()),
            (Who::User(user), Some(least)) if user.role >= least => Ok(()),
            (Who::User(user), Some(least)) => {
                let (least, role) = (least.name(), user.role.name());
                Err(coded!(error::RoleTooLow { needed: least, user: user.name, role }).permission_denied())
            }
            (Who::User(_), None) => Err(coded!(error::OnlyForNodes).permission_denied()),
            (Who::Unknown, _) => Err(coded!(error::NotLoggedIn).unauthenticated()),
        }
    }
}

/// For logs and for the record.
impl fmt::Display for Caller {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.who {
            Who::Unknown => f.write_str("somebody unknown")?,
            Who::Node(node) => write!(f, "node {node}")?,
            Who::User(user) => f.write_str(&user.name)?,
        }
        self.address.map_or(Ok(()), |address| write!(f, " at {}", address.ip()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn user(role: Role) -> Caller {
        let user = KnownUser { name: "li".to_owned(), role, area: None, token: 1 };
        Caller { who: Who::User(Arc::new(user)), ..Caller::default() }
    }

    #[test]
    fn each_role_may_do_what_those_before_it_may_and_no_more() {
        let needed = [Needed::Viewer, Needed::Operator, Needed::Engineer, Needed::Admin];
        for (role, highest) in Role::ALL.into_iter().zip([0, 0, 1, 1, 2, 3, 4]) {
            for (rule, rank) in needed.into_iter().zip(1..) {
                assert_eq!(user(role).check(rule).is_ok(), rank <= highest, "{role:?} {rule:?}");
            }
            assert!(user(role).check(Needed::Node).is_err() && user(role).check(Needed::Anyone).is_ok());
        }
    }

    #[test]
    fn somebody_unknown_may_only_do_what_anyone_may() {
        assert!(Caller::default().check(Needed::Anyone).is_ok());
        let refused = Caller::default().check(Needed::Viewer).expect_err("not logged in");
        assert_eq!(refused.code(), tonic::Code::Unauthenticated);
    }

    #[test]
    fn a_node_speaks_only_for_itself() {
        let node = Caller { who: Who::Node(NodeId(2)), ..Caller::default() };
        assert!(node.refuse_other_node(NodeId(2)).is_ok() && node.refuse_other_node(NodeId(3)).is_err());
    }

    const DOCUMENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/calls.md");
    const HEAD: &str = "# RPCs and roles

This is the lowest [role](../operate/access.md#users-and-roles) that may make each call of the [API](../guide/api.md). The roles are
viewer, operator, engineer and admin, and each includes those before it. The role clerk may make the calls of a viewer, and those that
name it. The roles readings and metrics may make only the calls that name them.

This page is [generated](../develop/contributing.md#generated-files) from the proto files.
";

    #[test]
    fn the_document_lists_all_calls_with_their_rules() {
        let word = |needed: Needed| match needed {
            Needed::Node => "only nodes of the cluster".to_owned(),
            needed => needed.as_str_name().to_lowercase(),
        };
        let mut document = HEAD.to_owned();
        let mut last = "";
        for (path, needed) in api_messages::callers() {
            let (service, call) = path.trim_start_matches('/').split_once('/').expect("/service/call");
            if service != last {
                document += &format!("\n## `{service}`\n\n| Call | Role |\n|---|---|\n");
                last = service;
            }
            let further: String = api_messages::further_roles(path).iter().flat_map(|role| [", ", role]).collect();
            document += &format!("| `{call}` | {}{further} |\n", word(needed));
        }
        if std::env::var_os("UPDATE_DOCS").is_some() {
            std::fs::write(DOCUMENT, &document).expect("docs/reference/calls.md can be written");
        }
        let written = std::fs::read_to_string(DOCUMENT).unwrap_or_default();
        assert!(written == document, "docs/reference/calls.md is old: run this test with UPDATE_DOCS=1");
    }
}
