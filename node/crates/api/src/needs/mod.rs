//! The service Needs: what waits for a person. It asks the other services as its caller, so their areas and time limits apply.

/// Makes another call of the API and gives its reply. An error ends the enclosing function.
macro_rules! ask {
    ($call:path, $admin:expr, $request:expr) => {
        Box::pin($call($admin, tonic::Request::new($request))).await?.into_inner()
    };
}

mod bills;
mod operation;

use api_messages::admin as api;
use api_messages::admin::needs_server::Needs;
use message_codes::Message;
use plant_state::access::Role;
use tonic::{Request, Response, Status};

use crate::Admin;

const CRITICAL: &str = "critical";
const WARNING: &str = "warning";
const ROUTINE: &str = "routine";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Topic {
    FirstBill,
    Unread,
    Alarms,
    Approvals,
    Findings,
    Unplaced,
    Billing,
    Outdated,
}

const TOPICS: [(&str, Topic); 8] = [
    ("first-bill", Topic::FirstBill),
    ("unread", Topic::Unread),
    ("alarms", Topic::Alarms),
    ("approvals", Topic::Approvals),
    ("findings", Topic::Findings),
    ("unplaced", Topic::Unplaced),
    ("billing", Topic::Billing),
    ("outdated", Topic::Outdated),
];

impl Topic {
    fn concerns(self, role: Role) -> bool {
        match self {
            Self::FirstBill => matches!(role, Role::Clerk | Role::Engineer | Role::Admin),
            Self::Unread | Self::Alarms | Self::Approvals | Self::Findings => role != Role::Clerk,
            Self::Unplaced => true,
            Self::Billing | Self::Outdated => !matches!(role, Role::Operator | Role::Engineer),
        }
    }

    async fn needs(self, admin: &Admin) -> Result<Vec<api::Need>, Status> {
        match self {
            Self::FirstBill => bills::first_bill(admin).await.map(Vec::from_iter),
            Self::Unread => operation::unread(admin).await.map(Vec::from_iter),
            Self::Alarms => operation::alarms(admin).await.map(Vec::from_iter),
            Self::Approvals => operation::approvals(admin).await.map(Vec::from_iter),
            Self::Findings => operation::findings(admin).await.map(Vec::from_iter),
            Self::Unplaced => operation::unplaced(admin).await.map(Vec::from_iter),
            Self::Billing => bills::unfinished(admin).await,
            Self::Outdated => bills::outdated(admin).await,
        }
    }
}

impl Needs for Admin {
    /// Checking many drafts takes longer than one call may.
    async fn list(&self, request: Request<api::ListNeedsRequest>) -> Result<Response<api::ListNeedsReply>, Status> {
        let topics = match request.into_inner().topic.as_str() {
            "" => TOPICS.map(|(_, topic)| topic).to_vec(),
            name => vec![billing::choice("topic", name, &TOPICS).map_err(Message::invalid_argument)?],
        };
        let role = self.caller.user().map_or(Role::Admin, |user| user.role);
        let mut needs = Vec::new();
        for topic in topics {
            if topic.concerns(role) {
                needs.extend(topic.needs(self).await?);
            }
        }
        Ok(Response::new(api::ListNeedsReply { needs }))
    }
}

fn need(code: &str, severity: &str) -> api::Need {
    api::Need { code: code.to_owned(), severity: severity.to_owned(), ..Default::default() }
}

/// Returns a need that is about `count` things, unless there are none.
fn counted(code: &str, severity: &str, count: u64) -> Option<api::Need> {
    (count > 0).then(|| api::Need { count, ..need(code, severity) })
}
