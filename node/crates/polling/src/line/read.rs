//! One exchange with one meter of a line, with its answer checked.

use base::clock::cluster_now;
use intake::validate::check;
use meter_protocols::exchange::{Answer, Exchange, LineFault, Target};
use metering_model::meter::MeterId;
use plant_state::UnixMillis;
use plant_state::planted::Bug;
use plant_state::registry::Meter;
use tokio::time::Instant;

use super::LineTask;
use crate::dialogue::Interrupted;
use crate::exchanges::{Answered, after_second_read, second_read};
use crate::miss_evidence::HeardInstead;
use crate::trace::Purpose;

/// Who is asked, why, and until when.
pub(super) struct MeterRequest {
    pub(super) meter: MeterId,
    pub(super) target: Target,
    pub(super) purpose: Purpose,
    pub(super) deadline: Option<UnixMillis>,
}

type Exchanged = Result<Answered, Interrupted>;

impl LineTask {
    pub(super) fn target(&self, meter: MeterId) -> Option<Target> {
        let Meter { address, profile, .. } = &*self.scheduled(meter)?.meter;
        let catalogue = self.context.catalogue();
        let mut timing = self.timing;
        // Each request may cost such a meter one of its few read-outs.
        if self.without_data.contains(&meter) {
            timing.repeats = 0;
        }
        Some(Target { address: *address, timing, profile: profile.clone(), catalogue })
    }

    /// Reads the meter's current values. A reading that it returns has the main register.
    pub(super) async fn read(&mut self, request: &MeterRequest) -> Exchanged {
        let first = match self.exchange(request, Exchange::read(&request.target)).await? {
            (Answer::Reading(reading), _) if reading.lacks_main_register => reading,
            other => return Ok(other),
        };
        let second = match second_read(&first, &request.target) {
            Some(again) => self.exchange(request, again).await.ok(),
            None => None,
        };
        Ok(after_second_read(first, second))
    }

    /// Carries `exchange` through.
    pub(super) async fn exchange(&mut self, request: &MeterRequest, exchange: Exchange) -> Exchanged {
        let MeterRequest { meter, target, .. } = request;
        let begun = Instant::now();
        let result = self.converse(request, exchange).await;
        if !matches!(result, Err(Interrupted::Denied { asked: false, .. })) {
            self.context.metrics.exchange_ended(begun.elapsed());
        }
        let (answer, last_answer) = match result {
            Ok(answered) => answered,
            Err(interrupted) => {
                self.dialogue_interrupted(&interrupted).await;
                return Err(interrupted);
            }
        };
        if !matches!(answer, Answer::Lost(_)) {
            self.link.worked();
            self.schedule.answered(*meter, cluster_now());
        }
        if answer == Answer::Lost(LineFault::NoData) {
            self.without_data.insert(*meter);
        } else {
            self.without_data.remove(meter);
        }
        Ok(match answer {
            Answer::Reading(reading) => {
                self.validation.set_plant_zone(&self.context.applied.borrow().state.plant.calendar.zone);
                let now = self.answered_at;
                let most = reading.meter_time.and_then(|shown| self.context.meter_clocks.note(*meter, shown, now));
                self.validation.most_clocks_ahead_ms = most;
                let expected = self.scheduled(*meter).and_then(|scheduled| scheduled.meter.identity.as_deref());
                match check(expected, &target.address, reading, now, &self.validation) {
                    Ok(reading) => (Answer::Reading(reading), HeardInstead::default()),
                    Err(other) => {
                        (Answer::Lost(LineFault::WrongMeter), HeardInstead::of_other_meter(other.raw, other.identity))
                    }
                }
            }
            Answer::Lost(LineFault::Garbled | LineFault::BadChecksum) if Bug::CrashOnGarbledReply.is_planted() => {
                std::process::abort()
            }
            Answer::Lost(fault) => (answer, HeardInstead::new(fault, target.address.dialect(), last_answer)),
            answer => (answer, HeardInstead::default()),
        })
    }

    /// The answer, and the bytes that were heard last.
    async fn converse(&mut self, request: &MeterRequest, exchange: Exchange) -> Result<(Answer, Vec<u8>), Interrupted> {
        let MeterRequest { target, purpose, deadline, .. } = request;
        let mut exchange = self.exchanges.begin(exchange);
        let mut timeout = None;
        let mut answered_at = None;
        let result = match self.begin_dialogue(*deadline, *purpose).await {
            Ok((mut dialogue, commands)) => {
                let result = commands.go_on_beside(dialogue.ask(target, &mut exchange)).await;
                timeout = dialogue.longest_timeout();
                answered_at = dialogue.answered_at();
                result
            }
            Err(interrupted) => Err(interrupted),
        };
        self.answered_at = answered_at.unwrap_or_else(cluster_now);
        self.late_replies.dialogue_ended(timeout);
        self.exchanges.end(exchange);
        result
    }
}
