//! Decodes telegrams that were kept with their missed slots, once a key or a format has come.

use std::sync::Arc;

use base::clock::cluster_now;
use protocol::api::peer::SpoolRecord;
use protocol::api::peer::spool_record::{Content as Record, Kind};
use protocol::meter::{Dialect, Epoch, LineId, MeterId};
use protocol::pushed;
use raft_store::state::State;
use tokio::task::spawn_blocking;

use crate::formats::KnownFormats;
use crate::opening::Opener;
use crate::reading::{HeldLine, Reader, spooled};
use crate::validate::ValidationRules;
use crate::{Context, Intake, NotTaken};

/// Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeptTelegram {
    pub meter: MeterId,
    pub slot: u64,
    pub heard_at: u64,
    pub raw: Vec<u8>,
    /// Whether it was opened when it came, so that only its format was missing.
    pub was_opened: bool,
}

impl Intake {
    /// Spools the readings of those `telegrams` of `source` that can be read now, and returns how many they are.
    pub async fn decode_kept(&self, source: LineId, telegrams: Vec<KeptTelegram>) -> Result<usize, NotTaken> {
        let (state, context) = (self.state(), Arc::clone(&self.context));
        let mut judge = self.source(&state, source).judge.lock_owned().await;
        let decode = move || {
            judge.formats.follow(&state.radio);
            let rules = ValidationRules::of_plant(&context.config.sanity, &state);
            let read = |telegram| record(telegram, &context, &state, &rules, &mut judge.formats);
            telegrams.into_iter().filter_map(read).collect::<Vec<_>>()
        };
        let records = spawn_blocking(decode).await.map_err(|_| NotTaken::Failed)?;
        self.store(&records).await?;
        Ok(records.len())
    }
}

fn record(
    KeptTelegram { meter, slot, heard_at, raw, was_opened }: KeptTelegram,
    context: &Context,
    state: &State,
    rules: &ValidationRules,
    known: &mut KnownFormats,
) -> Option<SpoolRecord> {
    let (meter, content) = (state.registry.meter(meter)?, pushed::content(Dialect::Mbus, &raw)?);
    let opener =
        Opener { radio: &state.radio, source: meter.line, formats: &known.formats, trusts_receiver: was_opened };
    let opened = opener.open(&content);
    let values = opened.values(&Reader { meter, catalogue: &context.catalogue, rules }, heard_at);
    known.learn(&opened, values.as_ref().err().and_then(|unread| unread.reason), meter.address, &context.learned);
    let reading = Record::Reading(spooled(&values.ok()??, raw, opened.counter));
    let held = HeldLine { node: context.node, line: meter.line, epoch: Epoch(0) };
    Some(SpoolRecord { meter: meter.id.0, slot, heard_at, ..held.record(Kind::Scheduled, cluster_now(), reading) })
}
