//! The leader calculates the information of each month once that is complete, and puts it into the outbox.

use std::future::ready;
use std::time::Duration;

use anyhow::bail;
use base::clock::cluster_now;
use billing::{Days, Mailing, MessageState};
use billing_store::{MailingRow, Messages};
use cluster::ticks::Ticks;
use jiff::civil::Date;
use plant_state::UnixMillis;
use plant_state::plant::Selector;
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;

use crate::letters::compared_months;
use crate::outbox;
use crate::plant::Plant;

const LOOK_EVERY: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub struct InformationScheduler {
    pub plant: Plant,
    pub leader_status: LeaderStatus,
}

impl InformationScheduler {
    pub async fn run(self, stop: CancellationToken) {
        let (mut ticks, mut done) = (Ticks::every(LOOK_EVERY), None);
        let work = async {
            while ticks.next(&stop).await {
                // A restore may take a month out of the outbox.
                let rollback = self.plant.state().database.rollback.as_ref().map(|rollback| rollback.number);
                let Some(month) = self.due_month().filter(|month| done != Some((*month, rollback))) else {
                    self.leader_status.set_information_error(None);
                    continue;
                };
                match self.inform(month).await {
                    Ok(()) => done = Some((month, rollback)),
                    Err(error) => {
                        self.leader_status.set_information_error(Some(format!("{error:#}")));
                        tracing::warn!(%error, month = %Mailing::Month(month), "the monthly information is not sent yet: retrying");
                        tokio::time::sleep(self.plant.config.mail.retry_pause).await;
                    }
                }
            }
        };
        stop.run_until_cancelled(work).await;
        self.leader_status.set_information_error(None);
    }

    /// Only ever the last one: older information helps nobody.
    fn due_month(&self) -> Option<Date> {
        let state = self.plant.state();
        let (first, zone) = (billing::month(&state.inventory.mail.information_from).ok()?, self.plant.zone());
        let delay = self.plant.config.mail.information_delay.as_millis() as u64;
        let month = Days::month(zone.day_of(UnixMillis(cluster_now().0.saturating_sub(delay)))).before();
        (state.inventory.mail.is_on && first <= month.from).then_some(month.from)
    }

    fn was_due_before_restore(&self, month: Date) -> bool {
        let delay = self.plant.config.mail.information_delay.as_millis() as u64;
        self.plant.zone().bounds(Days::month(month).to).0 + delay < self.plant.state().inventory.mail.restored_at.0
    }

    fn require_readings(&self, month: Date) -> anyhow::Result<()> {
        let end = self.plant.zone().bounds(Days::month(month).to).0;
        if let Some((node, _)) = self.plant.state().inventory.undelivered.iter().find(|(_, it)| it.since.0 <= end) {
            bail!("readings of that month wait in the spool of node {node}");
        }
        Ok(())
    }

    async fn inform(&self, month: Date) -> anyhow::Result<()> {
        let (mut store, mailing) = (self.plant.whole_store(None).await?, Mailing::Month(month));
        let mailings = store.mailings().await?;
        let row = |month| mailings.get(&Mailing::Month(month)).copied().unwrap_or_default();
        if row(month).is_queued {
            return Ok(());
        }
        self.require_readings(month)?;
        for other in compared_months(month).into_iter().filter(|other| *other == month || !row(*other).is_calculated) {
            let calculator = self.plant.calculator(&mut store, Days::month(other), Selector::from_iter([])).await?;
            calculator.store_month(&mut store, |_, _| ready(())).await?;
        }
        let unsent = Messages { states: vec![MessageState::Unsent], ..Messages::of(mailing) };
        let (keys, row) = outbox::queue(&mut store, &self.plant.state().inventory.mail, unsent).await?;
        if self.was_due_before_restore(month) {
            tracing::warn!(%mailing, "the cluster was restored since this information was due: it may have been sent, and is not sent again");
            store.put_messages(mailing, &keys, MessageState::Unknown).await?;
        }
        store.update_mailing(mailing, MailingRow { is_queued: true, ..row }).await?;
        store.commit().await?;
        tracing::info!(%mailing, messages = keys.len(), "the monthly information is in the outbox");
        Ok(())
    }
}
