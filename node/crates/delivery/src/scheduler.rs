//! The leader calculates the information of each month once that is complete, and puts it into the outbox.

use std::future::ready;
use std::time::Duration;

use base::clock::cluster_now;
use billing::{Days, Mailing, MessageState};
use cluster::ticks::Ticks;
use jiff::civil::Date;
use mysql::{MailingRow, Messages};
use raft_store::state::UnixMillis;
use raft_store::state::plant::Selector;
use tokio_util::sync::CancellationToken;

use crate::letters::compared_months;
use crate::outbox;
use crate::plant::Plant;

const LOOK_EVERY: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub struct InformationScheduler(pub Plant);

impl InformationScheduler {
    pub async fn run(self, stop: CancellationToken) {
        let (mut ticks, mut done) = (Ticks::every(LOOK_EVERY), None);
        let work = async {
            while ticks.next(&stop).await {
                // A restore may take a month out of the outbox.
                let rollback = self.0.state().database.rollback.as_ref().map(|rollback| rollback.number);
                let Some(month) = self.due_month().filter(|month| done != Some((*month, rollback))) else { continue };
                match self.inform(month).await {
                    Ok(()) => done = Some((month, rollback)),
                    Err(error) => {
                        tracing::warn!(%error, month = %Mailing::Month(month), "the monthly information is not sent yet: retrying");
                        tokio::time::sleep(self.0.config.mail.retry_pause).await;
                    }
                }
            }
        };
        stop.run_until_cancelled(work).await;
    }

    /// Only ever the last one: older information helps nobody.
    fn due_month(&self) -> Option<Date> {
        let state = self.0.state();
        let (first, zone) = (billing::month(&state.inventory.mail.information_from).ok()?, self.0.zone());
        let delay = self.0.config.mail.information_delay.as_millis() as u64;
        let month = Days::month(zone.day_of(UnixMillis(cluster_now().0.saturating_sub(delay)))).before();
        let is_delivered =
            state.inventory.undelivered.values().all(|records| records.since.0 > zone.bounds(month.to).0);
        (first <= month.from && is_delivered).then_some(month.from)
    }

    async fn inform(&self, month: Date) -> anyhow::Result<()> {
        let (mut store, mailing) = (self.0.whole_store(None).await?, Mailing::Month(month));
        let mailings = store.mailings().await?;
        let row = |month| mailings.get(&Mailing::Month(month)).copied().unwrap_or_default();
        if row(month).is_queued {
            return Ok(());
        }
        for other in compared_months(month).into_iter().filter(|other| *other == month || !row(*other).is_calculated) {
            let calculator = self.0.calculator(&mut store, Days::month(other), Selector::from_iter([])).await?;
            calculator.store_month(&mut store, |_, _| ready(())).await?;
        }
        let unsent = Messages { states: vec![MessageState::Unsent], ..Messages::of(mailing) };
        let (keys, row) = outbox::queue(&mut store, &self.0.state().inventory.mail, unsent).await?;
        store.update_mailing(mailing, MailingRow { is_queued: true, ..row }).await?;
        store.commit().await?;
        tracing::info!(%mailing, messages = keys.len(), "the monthly information is in the outbox");
        Ok(())
    }
}
