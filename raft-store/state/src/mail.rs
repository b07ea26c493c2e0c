//! What the cluster knows of mail to residents, whatever a restored database says (docs/develop/decisions/delivery.md).

use imbl::OrdMap;

use super::UnixMillis;

/// Whether mail is sent, and how much of it was.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Mail {
    /// An administrator has turned it on.
    pub is_on: bool,
    /// The first month whose information is sent by itself while mail is on, as YYYY-MM. Empty: none is.
    pub information_from: String,
    /// By mailing: how many of its messages a mail server has taken. A database with a lower count has gone back.
    pub sent: OrdMap<String, u64>,
    /// When this state was restored from a backup; 0: never. What has waited since before then may have been sent.
    pub restored_at: UnixMillis,
}

impl Mail {
    /// The count of `mailing`.
    pub fn sent_of(&self, mailing: &str) -> u64 {
        self.sent.get(mailing).copied().unwrap_or(0)
    }

    pub(super) fn switch(&mut self, is_on: bool, information_from: &str) {
        self.is_on = is_on;
        information_from.clone_into(&mut self.information_from);
    }

    pub(super) fn count(&mut self, mailing: &str, sent: u64) {
        self.sent.insert(mailing.to_owned(), sent.max(self.sent_of(mailing)));
    }

    /// The backup does not know what was sent after it, so an administrator has to look.
    pub(super) fn restore(&mut self, at: UnixMillis) {
        self.is_on = false;
        self.restored_at = at;
    }
}

#[cfg(test)]
mod tests {
    use metering_model::meter::NodeId;

    use super::*;
    use crate::State;
    use crate::level::FeatureLevel;
    use crate::membership::NewNode;
    use crate::record::Act;

    #[test]
    fn a_count_never_falls_and_a_restored_cluster_sends_nothing_but_keeps_its_month() {
        let mut state = State { level: FeatureLevel::V6, ..State::default() };
        state.inventory.mail.switch(true, "2026-11");
        [3, 2].into_iter().for_each(|sent| state.inventory.mail.count("7", sent));
        let node = NewNode { name: "a".to_owned(), address: "a:1".to_owned(), labels: Default::default() };
        state.restore(UnixMillis(5), 1, Some(NodeId(1)), node, Act::default());
        let sent = OrdMap::unit("7".to_owned(), 3);
        let information_from = "2026-11".to_owned();
        assert_eq!(state.inventory.mail, Mail { is_on: false, information_from, sent, restored_at: UnixMillis(5) });
    }
}
