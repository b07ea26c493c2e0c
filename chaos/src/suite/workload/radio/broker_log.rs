//! Reads Mosquitto's log: which telegrams it queued for hearth, and which of them hearth acknowledged.

use std::collections::{BTreeMap, HashMap};

use crate::radio::Delivery;
use crate::suite::history::Ms;
use crate::suite::radio_plant::{MAST, TOPIC};

/// Only hearth subscribes.
pub const SUBSCRIBED: &str = "Sending SUBACK to";
/// The log has whole seconds, by a clock that the broker reads when it wakes.
const RESOLUTION: Ms = 1_100;

/// What one process of the broker knows.
#[derive(Debug, Default)]
struct Session {
    is_subscribed: bool,
    /// Where the subscriber last connected from.
    address: String,
    /// The number of the telegram, by packet identifier.
    in_flight: HashMap<usize, usize>,
    /// By the number of the telegram.
    queued: BTreeMap<usize, Delivery>,
    last_entry: Ms,
}

/// `nodes` are the names by IP address.
pub fn deliveries(log: &str, nodes: &BTreeMap<String, String>) -> Vec<Delivery> {
    let (mut all, mut session) = (Vec::new(), Session::default());
    for (second, entry) in log.lines().filter_map(|line| line.split_once(": ")) {
        if entry.starts_with("mosquitto version") && entry.ends_with("starting") {
            all.extend(std::mem::take(&mut session).end());
        }
        session.last_entry = second.parse().map_or(session.last_entry, |second: Ms| second * 1_000);
        session.note(entry, nodes);
    }
    all.extend(session.end());
    all
}

impl Session {
    fn note(&mut self, entry: &str, nodes: &BTreeMap<String, String>) -> Option<()> {
        let telegram = || number_after(entry, &format!("'{TOPIC}"));
        if entry.starts_with(SUBSCRIBED) {
            self.is_subscribed = true;
        } else if let Some(peer) = entry.strip_prefix("New client connected from ")
            && peer.contains(" as hearth")
        {
            peer.split_once(':')?.0.clone_into(&mut self.address);
        } else if entry.starts_with("Received PUBLISH") && self.is_subscribed {
            let (gateway, telegrams, began) = (MAST.to_owned(), vec![telegram()?], self.last_entry);
            self.queued.entry(telegram()?).or_insert(Delivery { gateway, telegrams, began, ..Delivery::default() });
        } else if entry.starts_with("Sending PUBLISH") {
            self.in_flight.insert(number_after(entry, ", m")?, telegram()?);
        } else if entry.starts_with("Received PUBACK") {
            let delivery = self.queued.get_mut(&self.in_flight.remove(&number_after(entry, "(Mid: ")?)?)?;
            delivery.ended = self.last_entry + RESOLUTION;
            delivery.acknowledged_by = Some(nodes.get(&self.address).cloned().unwrap_or_default());
        }
        Some(())
    }

    fn end(self) -> impl Iterator<Item = Delivery> {
        self.queued.into_values().map(move |delivery| match delivery.acknowledged_by {
            Some(_) => delivery,
            None => Delivery { ended: self.last_entry + RESOLUTION, ..delivery },
        })
    }
}

fn number_after(entry: &str, before: &str) -> Option<usize> {
    entry.split_once(before)?.1.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_counts_from_the_subscription_on_and_is_acknowledged_only_to_the_process_that_sent_it() {
        let log = "\
10: mosquitto version 2.0.11 starting
10: Received PUBLISH from mast (d0, q1, r0, m1, 'radio/5', ... (9 bytes))
11: New client connected from 127.0.0.12:4000 as hearth01 (p2, c0, k30).
11: New client connected from 127.0.0.1:4001 as mast (p2, c1, k60).
11: Sending SUBACK to hearth01
12: Received PUBLISH from mast (d0, q1, r0, m2, 'radio/6', ... (9 bytes))
12: Sending PUBLISH to hearth01 (d0, q1, r0, m1, 'radio/6', ... (9 bytes))
12: Received PUBLISH from mast (d0, q1, r0, m3, 'radio/7', ... (9 bytes))
12: Sending PUBLISH to hearth01 (d0, q1, r0, m2, 'radio/7', ... (9 bytes))
13: Received PUBACK from hearth01 (Mid: 1, RC:0)
20: mosquitto version 2.0.11 starting
21: Received PUBACK from hearth01 (Mid: 2, RC:0)
";
        let nodes = [("127.0.0.12".to_owned(), "node-2".to_owned())].into();
        let found: Vec<_> = deliveries(log, &nodes)
            .into_iter()
            .map(|it| (it.telegrams, it.began, it.ended, it.acknowledged_by))
            .collect();
        assert_eq!(found, [(vec![6], 12_000, 14_100, Some("node-2".to_owned())), (vec![7], 12_000, 14_100, None)]);
    }
}
