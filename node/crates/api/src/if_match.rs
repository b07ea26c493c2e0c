//! Refuses a save whose object somebody else has changed since its caller read it (docs/guide/api.md).
//!
//! ```text
//!   read: object with its etag --> the user edits --> save with hearth-if-match: etag --> same tag now: saved; another: refused
//! ```
//!
//! The comparison and the save are one step. For the database, the caller of [`Admin::check_etag`] holds the lock of its last
//! change. For the replicated state, the entry carries the object as it was read.

use api_messages::etag::{self, ABSENT};
use message_codes::coded;
use plant_state::expected::Expected;
use plant_state::level::FeatureLevel;
use plant_state::{Entry, Reply};
use tonic::{Code, Status};

use crate::Admin;

/// The calls that compare `hearth-if-match`. Any other refuses it, so that nobody relies on it in vain.
const CALLS: [&str; 20] = [
    "Lines/Import",
    "Meters/Import",
    "Profiles/Add",
    "Profiles/Remove",
    "Settings/Change",
    "Plant/SetCalendar",
    "Plant/SetPolicy",
    "Alarms/SetRule",
    "Access/SetUser",
    "Outlets/Change",
    "Fleet/SetRules",
    "Commands/SetValveRules",
    "Billing/AssignMeter",
    "Billing/SetHousehold",
    "Billing/SetBuilding",
    "Billing/SetTariff",
    "Billing/SetCost",
    "Billing/SetAdvance",
    "Delivery/SetIssuer",
    "Delivery/SetAccount",
];

/// Returns the tag of an object of the replicated state.
pub(crate) fn etag_of(object: &Expected) -> String {
    if object.exists() { etag::of(object) } else { ABSENT.to_owned() }
}

pub(crate) fn not_taken(call: &str) -> Status {
    coded!(error::IfMatchNotTaken { call }).invalid_argument()
}

impl Admin {
    /// Refuses a tag for the call with this `path`, unless that compares it.
    pub(crate) fn check_call_takes_etag(&self, path: &str) -> Result<(), Status> {
        let call = path.rsplit('.').next().unwrap_or(path);
        if self.caller.if_match.is_none() || CALLS.contains(&call) { Ok(()) } else { Err(not_taken(call)) }
    }

    /// Refuses the call if its caller has sent another tag than the `present` one of an object. `None`: the object does not exist.
    pub(crate) fn check_etag(&self, kind: &str, name: &str, present: Option<String>) -> Result<(), Status> {
        let present = present.unwrap_or_else(|| ABSENT.to_owned());
        match self.caller.if_match.as_deref() {
            None => Ok(()),
            Some(sent) if sent == present => Ok(()),
            Some(ABSENT) => Err(coded!(error::ExistsAlready { kind, name }).status(Code::AlreadyExists)),
            Some(_) => Err(changed_meanwhile(kind, name)),
        }
    }

    /// Refuses the call if its caller has sent another tag than that of `read`.
    pub(crate) fn check_read(&self, read: &Expected) -> Result<(), Status> {
        let (kind, name) = read.subject();
        self.check_etag(kind, name, Some(etag_of(read)))
    }

    /// Commits `entry`, which was worked out from `read`, unless that object is not the caller's or has changed since.
    pub(crate) async fn propose_if_unchanged(&self, read: Expected, entry: Entry) -> Result<Reply, Status> {
        self.check_read(&read)?;
        if self.cluster.state().state.level < FeatureLevel::V9 {
            return self.propose(entry).await;
        }
        let (kind, name) = read.subject();
        let changed = changed_meanwhile(kind, name);
        let reply = self.propose(Entry::IfUnchanged { expected: read, entry: Box::new(entry) }).await;
        reply.map_err(|status| if status.code() == Code::Aborted { changed } else { status })
    }
}

pub(crate) fn changed_meanwhile(kind: &str, name: &str) -> Status {
    coded!(error::ChangedMeanwhile { kind, name }).failed_precondition()
}
