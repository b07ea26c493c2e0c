//! What all nodes together know of the gateways, and of the meters whose messages are unreadable. Moments are Unix ms.

use std::collections::BTreeMap;

use api_messages::peer::{GatewayReport, GatewaysReply, UnreadableStreak};
use base::clock::millis;
use metering_model::meter::LineId;
use plant_state::State;
use roaring::RoaringTreemap;

use crate::lag::CLOCK_KNOWN_MS;

/// A gateway's source and name.
pub type GatewayKey = (LineId, String);

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Reach {
    pub gateways: BTreeMap<GatewayKey, GatewayReach>,
    /// The ids of the meters whose messages keep giving no reading, by the code of the reason.
    pub unreadable_meters: BTreeMap<String, RoaringTreemap>,
}

/// What the nodes know of one gateway.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct GatewayReach {
    /// 0 for one that only passes on what others have heard.
    pub last_delivery: u64,
    /// The ids of the meters that it has heard.
    pub meters: RoaringTreemap,
    /// A network server names it, and it has not delivered regularly to any node.
    pub is_irregular: bool,
    pub last_readable: u64,
    /// What it has delivered since then.
    pub unreadable: Option<UnreadableStreak>,
    clock_checked_at: u64,
    clock_ahead_ms: i64,
}

impl Reach {
    /// Adds what the nodes tell now. What a node that has restarted told of gateways before stays.
    pub(crate) fn add(&mut self, replies: Vec<GatewaysReply>) {
        self.unreadable_meters.clear();
        let mut irregular = BTreeMap::<GatewayKey, bool>::new();
        for GatewaysReply { gateways, unreadable } in replies {
            for meters in unreadable {
                *self.unreadable_meters.entry(meters.code).or_default() |= deserialized(&meters.meters);
            }
            for report in gateways {
                let key = (LineId(report.line), report.name.clone());
                if report.last_delivery > 0 {
                    *irregular.entry(key.clone()).or_insert(true) &= report.is_irregular;
                }
                self.gateways.entry(key).or_default().add(report);
            }
        }
        for (key, is_irregular) in irregular {
            self.gateways.entry(key).or_default().is_irregular = is_irregular;
        }
    }

    pub fn of_source(&self, source: LineId) -> impl Iterator<Item = (&String, &GatewayReach)> + Clone {
        let from_first = self.gateways.range((source, String::new())..);
        from_first.take_while(move |((line, _), _)| *line == source).map(|((_, name), reach)| (name, reach))
    }
}

impl GatewayReach {
    fn add(&mut self, report: GatewayReport) {
        self.last_delivery = self.last_delivery.max(report.last_delivery);
        self.meters |= deserialized(&report.meters);
        if report.clock_checked_at > self.clock_checked_at {
            self.clock_checked_at = report.clock_checked_at;
            self.clock_ahead_ms = report.clock_ahead_ms;
        }
        self.last_readable = self.last_readable.max(report.last_readable);
        let streaks = self.unreadable.take().into_iter().chain(report.unreadable);
        let open = streaks.filter(|streak| streak.last_at > self.last_readable);
        self.unreadable = open.reduce(|known, told| {
            let is_lasting = known.is_lasting || told.is_lasting;
            let messages = known.messages.max(told.messages);
            let later = if told.last_at >= known.last_at { told } else { known };
            UnreadableStreak { messages, is_lasting, ..later }
        });
    }

    /// When anything last came from it, readable or not.
    pub fn last_sign(&self) -> u64 {
        self.last_delivery.max(self.unreadable.as_ref().map_or(0, |streak| streak.last_at))
    }

    /// Whether it has delivered within the time that its `source` allows.
    pub fn delivers(&self, state: &State, source: LineId, now: u64) -> bool {
        !is_overdue(state, source, self.last_sign(), now)
    }

    /// How far its clock is ahead, ms; 0 if it is not known to be wrong.
    pub const fn clock_ahead_ms(&self, now: u64) -> i64 {
        if now < self.clock_checked_at + CLOCK_KNOWN_MS { self.clock_ahead_ms } else { 0 }
    }
}

/// Whether a gateway of `source` that `last` delivered then is silent.
pub fn is_overdue(state: &State, source: LineId, last: u64, now: u64) -> bool {
    state.registry.listener(source).is_some_and(|listener| now.saturating_sub(last) > millis(listener.silent_after()))
}

fn deserialized(meters: &[u8]) -> RoaringTreemap {
    RoaringTreemap::deserialize_from(meters).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_streak_at_one_node_ends_with_a_readable_delivery_to_another() {
        let streak = UnreadableStreak { messages: 9, is_lasting: true, last_at: 100, code: "bad-message".to_owned() };
        let mut reach = GatewayReach::default();
        reach.add(GatewayReport { unreadable: Some(streak.clone()), ..GatewayReport::default() });
        reach.add(GatewayReport { last_readable: 99, ..GatewayReport::default() });
        assert_eq!(reach.unreadable.as_ref(), Some(&streak));
        reach.add(GatewayReport { last_readable: 101, ..GatewayReport::default() });
        reach.add(GatewayReport { unreadable: Some(streak), ..GatewayReport::default() });
        assert_eq!(reach.unreadable, None);
    }
}
