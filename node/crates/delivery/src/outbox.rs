//! Puts messages into the outbox, and keeps a restored database from sending any again.

use std::collections::HashSet;

use billing::{Mailing, MessageState};
use billing_store::{BillingStore, MailingRow, Messages};
use plant_state::mail::Mail;
use reading_store::DatabaseError;

/// Begins a transaction in which nobody else changes `mailing`, whose letters have to be there. If the database has forgotten
/// that some were sent, it is unknown of all that it would still send.
pub(crate) async fn lock(store: &mut BillingStore, mail: &Mail, mailing: Mailing) -> Result<MailingRow, DatabaseError> {
    let (row, sent) = (store.lock_mailing(mailing).await?, mail.sent_of(&mailing.to_string()));
    if row.sent >= sent {
        return Ok(row);
    }
    let doubted = Messages { states: vec![MessageState::Unsent, MessageState::Waiting], ..Messages::of(mailing) };
    let (keys, row) = (store.message_keys(&doubted).await?, MailingRow { sent, ..row });
    tracing::warn!(%mailing, messages = keys.len(), "the database has gone back: these messages may have been sent, and are not sent again");
    store.put_messages(mailing, &keys, MessageState::Unknown).await?;
    store.update_mailing(mailing, row).await.map(|()| row)
}

/// Begins a transaction, in which those of `messages` wait that have an address. Returns their keys, and the mailing's row.
pub async fn queue(
    store: &mut BillingStore,
    mail: &Mail,
    messages: Messages,
) -> Result<(Vec<String>, MailingRow), DatabaseError> {
    let row = lock(store, mail, messages.mailing).await?;
    let is_meant = |state: &MessageState| messages.states.is_empty() || messages.states.contains(state);
    let states = Vec::from_iter(
        [MessageState::Unsent, MessageState::Sent, MessageState::Printed, MessageState::Refused, MessageState::Unknown]
            .into_iter()
            .filter(is_meant),
    );
    if states.is_empty() {
        return Ok((Vec::new(), row));
    }
    let keys = store.message_keys(&Messages { needs_email: true, states, ..messages.clone() }).await?;
    store.put_messages(messages.mailing, &keys, MessageState::Waiting).await?;
    Ok((keys, row))
}

/// Begins a transaction, in which those of `messages` become printed whose keys are among `printed`. Returns their number.
pub async fn note_printed(
    store: &mut BillingStore,
    mail: &Mail,
    messages: &Messages,
    printed: &HashSet<String>,
) -> Result<usize, DatabaseError> {
    lock(store, mail, messages.mailing).await?;
    if let Mailing::Run(run) = messages.mailing
        && !store.run(run).await?.is_some_and(|run| run.is_in_force())
    {
        // The letters of its correction rest on what had reached the accounts by then.
        return Ok(0);
    }
    let mut keys = store.message_keys(messages).await?;
    keys.retain(|key| printed.contains(key));
    if !keys.is_empty() {
        store.put_messages(messages.mailing, &keys, MessageState::Printed).await?;
    }
    Ok(keys.len())
}
