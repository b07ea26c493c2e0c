//! Why no node can hold a line.

use message_codes::Message;
use message_codes::coded;
use metering_model::meter::NodeId;
use plant_state::membership::{Labels, Member, Membership};

/// Why no node can hold a line that requires these labels; `None` if some node could. `node_fault` says what is wrong with a
/// node that the membership does not know of.
pub fn why_unowned(
    membership: &Membership,
    requires: &Labels,
    node_fault: impl Fn(NodeId) -> Option<String>,
) -> Option<Message> {
    let has_labels = |member: &Member| requires.iter().all(|(key, value)| member.labels.get(key) == Some(value));
    let candidates: Vec<_> = membership.members.iter().filter(|(_, member)| has_labels(member)).collect();
    if candidates.is_empty() {
        return Some(no_candidate(requires));
    }
    let mut faults = Vec::new();
    for (id, member) in candidates {
        let fault = if member.draining { Some("is draining".to_owned()) } else { node_fault(*id) };
        faults.push(format!("node {id} ({}) {}", member.name, fault?));
    }
    let faults = faults.join(", ");
    Some(match requires.len() {
        0 => coded!(ownership::NoNodeCan { faults }),
        _ => coded!(ownership::NoNodeWithLabels { labels: labels_text(requires), faults }),
    })
}

fn no_candidate(requires: &Labels) -> Message {
    match requires.len() {
        0 => coded!(ownership::NoNode),
        1 => coded!(ownership::LabelMissing { label: labels_text(requires) }),
        _ => coded!(ownership::LabelsMissing { labels: labels_text(requires) }),
    }
}

/// `a=b c=d`
pub fn labels_text(labels: &Labels) -> String {
    labels.iter().map(|(key, value)| format!("{key}={value}")).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing;

    fn labels(pairs: &[(&str, &str)]) -> Labels {
        pairs.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect()
    }

    #[test]
    fn a_line_that_some_node_could_hold_has_no_reason_to_be_unowned() {
        let membership = testing::cluster_of_three().membership;
        assert_eq!(why_unowned(&membership, &labels(&[]), |_| None), None);
        assert_eq!(why_unowned(&membership, &labels(&[("site", "north")]), |_| None), None);
    }

    #[test]
    fn a_label_that_no_node_carries_is_named_with_its_value() {
        let membership = testing::cluster_of_three().membership;
        let why = why_unowned(&membership, &labels(&[("site", "south")]), |_| None);
        assert_eq!(why.as_deref(), Some("no node carries the label site=south"));
        let why = why_unowned(&membership, &labels(&[("port", "1"), ("site", "north")]), |_| None);
        assert_eq!(why.as_deref(), Some("no node carries the labels port=1 site=north together"));
    }

    #[test]
    fn the_fault_of_the_only_node_with_the_label_is_named() {
        let membership = testing::cluster_of_three().membership;
        let why = why_unowned(&membership, &labels(&[("site", "north")]), |_| Some("is dead".to_owned()));
        assert_eq!(why.as_deref(), Some("no node with site=north can hold it now: node 2 (b) is dead"));
    }
}
