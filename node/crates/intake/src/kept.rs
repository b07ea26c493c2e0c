//! Decodes telegrams that were kept with their missed slots, once a key or a format has come.

use std::sync::Arc;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::{Content as Record, Kind};
use base::clock::cluster_now;
use meter_protocols::pushed;
use metering_model::meter::{Epoch, LineId, MeterId};
use plant_state::State;
use tokio::task::spawn_blocking;

use crate::decryption::Decryptor;
use crate::reading::{HeldLine, Reader, spooled};
use crate::selection::Selector;
use crate::timing::{measured_at, oldest_taken};
use crate::validate::ValidationRules;
use crate::{Context, DeliveryError, Intake};

/// Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeptTelegram {
    pub meter: MeterId,
    pub slot: u64,
    pub heard_at: u64,
    pub raw: Vec<u8>,
    /// Whether it was decrypted when it came, so that only its format was missing.
    pub was_decrypted: bool,
}

impl Intake {
    /// Spools the readings of those `telegrams` of `source` that can be read now, and returns how many they are.
    pub async fn decode_kept(&self, source: LineId, telegrams: Vec<KeptTelegram>) -> Result<usize, DeliveryError> {
        let (state, context) = (self.state(), Arc::clone(&self.context));
        let mut selector = self.source(&state, source).selector.lock_owned().await;
        let decode = move || {
            selector.formats.follow(&state.radio);
            let rules = ValidationRules::of_plant(&context.settings.get().sanity, &state);
            let read = |telegram| record(telegram, &context, &state, &rules, &mut selector);
            telegrams.into_iter().filter_map(read).collect::<Vec<_>>()
        };
        let records = spawn_blocking(decode).await.map_err(|_| DeliveryError::Failed)?;
        self.store(&records).await?;
        Ok(records.len())
    }
}

fn record(
    KeptTelegram { meter, slot, heard_at, raw, was_decrypted }: KeptTelegram,
    context: &Context,
    state: &State,
    rules: &ValidationRules,
    selector: &mut Selector,
) -> Option<SpoolRecord> {
    let known = &mut selector.formats;
    let meter = state.registry.meter(meter)?;
    let content = pushed::content(meter.address.dialect(), &raw)?;
    let decryptor =
        Decryptor { radio: &state.radio, source: meter.line, formats: &known.formats, trusts_receiver: was_decrypted };
    let decrypted = decryptor.decrypt(&content);
    let values = decrypted.values(&Reader { meter, catalogue: &context.profiles.of(state), rules }, heard_at);
    known.learn(&decrypted, values.as_ref().err().and_then(|unread| unread.reason), meter.address, &context.learned);
    let values = values.ok()??;
    let now = cluster_now();
    let dated_at = measured_at(&values, heard_at, oldest_taken(&context.settings.get(), now.0), &rules.zone).ok()?;
    let slot = dated_at.map_or(Some(slot), |at| Some(selector.slot(state, meter, at)?.begin))?;
    let reading = Record::Reading(spooled(&values, raw, decrypted.counter.filter(|_| dated_at.is_none())));
    let held = HeldLine { node: context.node, line: meter.line, epoch: Epoch(0) };
    let heard_at = dated_at.unwrap_or(heard_at);
    Some(SpoolRecord { meter: meter.id.0, slot, heard_at, ..held.record(Kind::Scheduled, now, reading) })
}
