//! Answers as JSON, for programs: messages as they are, with the names of their fields in admin.proto.
//!
//! Only the ledger differs from its message.

use api_messages::admin::LedgerSummaryReply;
pub use api_messages::json_calls::to_json as message;
use serde_json::{Value, json};

/// With what it is grouped `by`, which only the request says.
pub fn ledger(by: &[String], reply: &LedgerSummaryReply) -> Value {
    let mut ledger = message(reply);
    if let Some(fields) = ledger.as_object_mut() {
        fields.insert("by".to_owned(), json!(by));
    }
    ledger
}

#[cfg(test)]
mod tests {
    use api_messages::admin as api;
    use api_messages::filled::Filled;
    use serde::Serialize;

    use super::*;
    use crate::output::List;
    use crate::testing;

    fn list<T: Serialize + Default + Filled>(name: &'static str, items: &[T]) -> Value {
        List::of(name, items).json()
    }

    /// Every answer with a value in every field, and some without any.
    #[test]
    fn every_answer_has_the_fields_that_programs_know() {
        let full = testing::FullAnswers::sample();
        let answers = json!({
            "status": message(&full.status),
            "status without anything": message(&api::StatusReply::default()),
            "nodes": list("nodes", &full.status.nodes),
            "node without anything": message(&api::Node::default()),
            "lines": list("lines", &[message(&full.line)]),
            "line without anything": message(&api::Line::default()),
            "meters": list("meters", &[message(&full.meter)]),
            "meter without anything": message(&api::Meter::default()),
            "calendar": message(&full.calendar),
            "policies": list("policies", std::slice::from_ref(&full.policy)),
            "schedule effect": message(&full.schedule_effect),
            "upcoming": message(&full.upcoming),
            "import": message(&full.import),
            "readings": list("readings", std::slice::from_ref(&full.reading)),
            "reading without anything": message(&api::Reading::default()),
            "ledger": ledger(&["region".to_owned()], &full.ledger),
            "ledger without anything": ledger(&[], &api::LedgerSummaryReply::default()),
            "unread": list("rows", std::slice::from_ref(&full.unread)),
            "commands": list("commands", std::slice::from_ref(&full.command)),
            "batches": list("batches", std::slice::from_ref(&full.batch)),
            "alarms": list("alarms", std::slice::from_ref(&full.alarm)),
            "silences": list("silences", std::slice::from_ref(&full.silence)),
            "alarm test": message(&full.alarm_test),
        });
        let golden: Value = serde_json::from_str(include_str!("golden/answers.json")).expect("valid JSON");
        assert_eq!(format!("{answers:#}"), format!("{golden:#}"));
    }
}
