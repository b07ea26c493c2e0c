//! Writes letters into a file. Those that are printed to be posted count as having reached their accounts.

use std::collections::HashSet;

use api_messages::admin as api;
use billing_store::{BillingStore, Messages};
use delivery::files::{Format, LetterFile};
use delivery::letters::Letters;
use message_codes::coded;
use plant_state::access::Role;
use tonic::Status;

use super::shared::failed;
use crate::client_stream::StreamSender;
use crate::download::{send, unwritten};
use crate::{Admin, run_blocking};

/// Letters that are made at once.
const PAGE_LETTERS: usize = 500;

/// The letters of one file.
pub(super) struct PrintJob {
    pub letters: Letters,
    pub keys: Vec<String>,
    pub format: Format,
    /// The messages that become printed if the file has them; `None` for a file that is only looked at.
    pub posted: Option<Messages>,
}

impl Admin {
    /// The next letters are read while the last ones are written.
    pub(super) async fn send_letters(
        &self,
        store: &mut BillingStore,
        job: PrintJob,
        sender: &StreamSender<api::ListPart>,
    ) -> Result<(), Status> {
        let PrintJob { letters, keys, format, posted } = job;
        let mut pages = keys.chunks(PAGE_LETTERS);
        let total = keys.len() as u64;
        let mut done = 0;
        let mut addressed = HashSet::new();
        let mut page = letters.with_keys(store, pages.next().unwrap_or_default()).await.map_err(failed)?;
        let mut file = LetterFile::new(format, page.first(), self.delivery_plant().local_time()).map_err(unwritten)?;
        while done < total {
            let with_address = page.iter().filter(|letter| !letter.is_contact_withheld && !letter.has_other_holder);
            addressed.extend(with_address.map(|letter| letter.key.clone()));
            let write = run_blocking(move || Ok((file.add(&page).map_err(unwritten)?, file)));
            let read = async {
                let Some(keys) = pages.next() else { return Ok(Vec::new()) };
                letters.with_keys(store, keys).await.map_err(failed)
            };
            let data;
            ((data, file), page) = tokio::try_join!(write, read)?;
            done = total.min(done + PAGE_LETTERS as u64);
            send(sender, api::ListPart { data, done, total, warnings: Vec::new() }).await?;
        }
        let (data, warnings) = run_blocking(move || file.finish().map_err(unwritten)).await?;
        if let Some(posted) = posted.filter(|_| self.may_post()) {
            self.note_printed(store, &posted, &addressed).await?;
        }
        send(sender, api::ListPart { data, done, total, warnings: warnings.into_iter().map(Into::into).collect() })
            .await
    }

    /// Whether the caller may send mailings. What a viewer downloads changes no later letter.
    fn may_post(&self) -> bool {
        self.caller.user().is_none_or(|user| matches!(user.role, Role::Clerk | Role::Engineer | Role::Admin))
    }

    /// Ends the transaction in which the letters were read, and notes those of `posted` whose keys are among `addressed`.
    async fn note_printed(
        &self,
        store: &mut BillingStore,
        posted: &Messages,
        addressed: &HashSet<String>,
    ) -> Result<(), Status> {
        store.commit().await.map_err(failed)?;
        let state = self.cluster.state().state;
        let letters =
            delivery::outbox::note_printed(store, &state.inventory.mail, posted, addressed).await.map_err(failed)?;
        if letters == 0 {
            return Ok(());
        }
        self.record_and_commit(store, coded!(act::MailingPrinted { mailing: posted.mailing, letters })).await
    }
}
