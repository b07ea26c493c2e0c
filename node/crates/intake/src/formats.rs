//! The formats of compact frames: a node uses what it learns at once, and shares it through the replicated state.

use std::collections::BTreeSet;
use std::sync::Mutex;
use std::time::Duration;

use cluster::Cluster;
use meter_protocols::MissReason;
use meter_protocols::mbus::compact::{Format, Formats};
use meter_protocols::mbus::header::manufacturer;
use meter_protocols::pushed::Plain;
use meter_protocols::wmbus::Message;
use metering_model::meter::Address;
use plant_state::Entry;
use plant_state::radio::{FORMATS_MAX, Radio, RadioChange};
use tokio::sync::Notify;

use crate::decryption::Decrypted;
use crate::{Intake, lock};

/// Its heat and water meters send compact frames between full ones.
const KAMSTRUP: [u16; 2] = [manufacturer(*b"KAM"), manufacturer(*b"KAW")];
/// Formats that wait to be shared, at most.
const WAITING_MAX: usize = 64;
/// After each proposal, so that a meter whose format keeps changing does not fill the log.
const SHARE_PAUSE: Duration = Duration::from_millis(200);

/// The formats that a source reads by.
#[derive(Debug)]
pub(crate) struct KnownFormats {
    pub(crate) formats: Formats,
    /// The number of the last one that was taken from the state.
    shared: Option<u64>,
    /// The manufacturers of registered meters that have sent a compact frame which could not be read.
    compact_makers: BTreeSet<u16>,
}

impl Default for KnownFormats {
    fn default() -> Self {
        Self { formats: Formats::with_limit(FORMATS_MAX), shared: None, compact_makers: KAMSTRUP.into() }
    }
}

impl KnownFormats {
    pub(crate) fn follow(&mut self, radio: &Radio) {
        for (number, bytes) in radio.formats.range(self.shared.map_or(0, |shared| shared + 1)..) {
            self.formats.insert(Format::from_bytes(bytes.clone()));
            self.shared = Some(*number);
        }
    }

    /// From a message of a registered meter, which was missed for `reason` or not at all. What is refused as clear text teaches
    /// nothing: anyone could push the true formats out.
    pub(crate) fn learn(
        &mut self,
        decrypted: &Decrypted<'_>,
        reason: Option<MissReason>,
        sender: Address,
        learned: &LearnedFormats,
    ) {
        match (&decrypted.plain, reason, sender) {
            (_, Some(MissReason::FormatUnknown), Address::MbusSecondary { manufacturer, .. }) => {
                self.compact_makers.insert(manufacturer);
            }
            (Ok(Plain::Wireless(message)), None, _) => self.learn_from(message, learned),
            _ => {}
        }
    }

    /// Every full frame has a format, but few makers send compact frames.
    fn learn_from(&mut self, message: &Message, learned: &LearnedFormats) {
        let is_wanted = message.records().is_none() || self.compact_makers.contains(&message.sender.manufacturer);
        let is_new = |format: &Format| self.formats.iter().all(|known| known != format);
        if let Some(format) = is_wanted.then(|| message.format()).flatten().filter(is_new)
            && learned.add(&format)
        {
            self.formats.insert(format);
        }
    }
}

/// The formats that the other nodes do not have yet.
#[derive(Debug, Default)]
pub(crate) struct LearnedFormats {
    waiting: Mutex<BTreeSet<Vec<u8>>>,
    added: Notify,
}

impl LearnedFormats {
    /// Returns whether there was room.
    fn add(&self, format: &Format) -> bool {
        let mut waiting = lock(&self.waiting);
        let has_room = waiting.len() < WAITING_MAX;
        waiting.extend(has_room.then(|| format.bytes().to_vec()));
        self.added.notify_one();
        has_room
    }
}

impl Intake {
    /// Proposes the formats that this node learns. Never ends.
    pub async fn share_formats(self, cluster: Cluster) {
        let LearnedFormats { waiting, added } = &self.context.learned;
        loop {
            let Some(format) = lock(waiting).first().cloned() else {
                added.notified().await;
                continue;
            };
            match cluster.propose(Entry::ChangeRadio { change: RadioChange::LearnFormat(format.clone()) }).await {
                Ok(_) => drop(lock(waiting).remove(&format)),
                Err(error) => tracing::debug!(%error, "a format is not shared: it is tried again"),
            }
            tokio::time::sleep(SHARE_PAUSE).await;
        }
    }
}
