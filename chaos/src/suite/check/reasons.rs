//! The reason of each missed slot, against what happened on its line and the faults that were active.

use super::evidence::{AFTER_STALL, CLOCK_TOLERANCE, Exchange, MEMORY};
use super::unheard::Unheard;
use super::{Evidence, Exemption, Findings, losses};
use crate::judge::database::{Missed, SCHEDULED};
use crate::ledger::Event;
use crate::suite::fault::{Fault, Group};
use crate::suite::history::{Ms, Span};
use crate::suite::radio_plant::RadioMeter;

/// Something was received, but not the meter's answer.
const DISTURBED: [&str; 7] =
    ["bad-checksum", "garbled", "collision", "wrong-meter", "late-answer", "wrong-transaction", "line-busy"];

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    for mark in history.tables.missed.iter().filter(|mark| mark.kind == SCHEDULED) {
        let span = Span::new(mark.slot_ms, evidence.facts.slot_end(&mark.meter, mark.slot_ms));
        let is_of_the_run = history.span.has(span.from) && history.span.has(span.to + MEMORY);
        let slot = Slot { evidence, mark, span };
        if let Some(meter) = evidence.radio_meters.get(&mark.meter).filter(|_| is_of_the_run) {
            findings.expect_or(slot.is_true_of_radio(meter), slot.exemption(), span.from, || {
                format!("meter {}, which {:?} hear: missed as {}", mark.meter, meter.gateways, mark.reason)
            });
        }
        if !is_of_the_run || evidence.line_of(&mark.meter).is_empty() {
            continue;
        }
        findings.expect_or(slot.is_reason_true(), slot.exemption(), span.from, || {
            let faults: Vec<_> = history.influences(span).map(|injected| format!("{} {}", injected.fault, injected.target)).collect();
            let (asked, on_line) = (evidence.with_meter(&mark.meter, span).count(), evidence.on_line_of(&mark.meter, span).len());
            format!(
                "meter {}: missed as {}; of the {on_line} requests on its line in the slot, {asked} were to it; faults: {faults:?}",
                mark.meter, mark.reason
            )
        });
    }
}

struct Slot<'a> {
    evidence: &'a Evidence<'a>,
    mark: &'a Missed,
    span: Span,
}

impl Slot<'_> {
    /// A slow machine can give most reasons without a fault. It damages no spool, and no meter fails to answer that was not asked.
    fn exemption(&self) -> Option<Exemption> {
        let around = self.span.widened(AFTER_STALL, MEMORY);
        // A request that the simulator could not read names no meter.
        let mut requests =
            self.evidence.on_line_of(&self.mark.meter, self.span.widened(CLOCK_TOLERANCE, MEMORY)).iter();
        let is_unasked = requests.all(|it| it.request.meter.as_ref().is_some_and(|meter| *meter != self.mark.meter));
        match self.mark.reason.as_str() {
            "spool-damaged" => None,
            "no-answer" if is_unasked && !self.evidence.is_under(around, |_| true) => self.evidence.stall(around),
            _ => self.evidence.time_limit(self.span.widened(AFTER_STALL, 0)),
        }
    }

    fn is_reason_true(&self) -> bool {
        let (evidence, meter) = (self.evidence, self.mark.meter.as_str());
        let is_cut_off = self.is_under(Fault::impairs_gateways) || self.is_dtu_moving();
        let is_line_disturbed =
            evidence.history.influences(self.span).any(|injected| injected.target == evidence.line_of(meter));
        let is_shaken = self.is_under(Fault::shakes_cluster);
        match self.mark.reason.as_str() {
            "no-answer" => {
                is_cut_off
                    || evidence.with_meter(meter, self.span.widened(100, 100)).any(|one| !one.is_sound())
                    || self.is_drowned()
            }
            reason if DISTURBED.contains(&reason) => {
                is_cut_off
                    || self.has_heartbeat()
                    || is_line_disturbed
                    || self.recent().iter().any(|one| one.answer.is_some() && !one.is_sound())
            }
            "silent-backoff" => self.is_silent(),
            "line-down" => is_cut_off || self.is_dtu() && is_shaken,
            "no-lease" => is_shaken,
            "no-owner" => is_shaken || self.has_changed_hands() || self.is_dtu_moving() || self.is_lost_from_spool(),
            "no-time" => {
                is_cut_off
                    || is_line_disturbed
                    || self.is_line_busy()
                    || self.became_due_late()
                    || self.has_changed_hands() && !self.is_line_unused()
            }
            "node-stalled" => self.is_under(|fault| fault == Fault::Freeze),
            // An owner reads such a slot, so the line has to have lost its owner, too, or a damaged spool held its reading.
            "duty-ended" => {
                let mut imports = evidence.history.imports.iter();
                let is_changed = imports.any(|import| import.meter == meter && import.span.meets(self.span));
                is_changed && (is_shaken || self.has_changed_hands() || self.is_lost_from_spool())
                    || self.is_under(Fault::reverts_state)
            }
            "spool-damaged" => self.is_lost_from_spool(),
            "database-rollback" => self.may_be_lost_in_rollback(),
            _ => false,
        }
    }

    /// Nobody asks such a meter, so no reason of a line or of its owner fits.
    fn is_true_of_radio(&self, meter: &RadioMeter) -> bool {
        let unheard = Unheard::new(self.evidence, meter, self.span);
        match self.mark.reason.as_str() {
            "not-heard" => unheard.is_some_and(|slot| slot.is_not_heard()),
            "gateway-silent" => unheard.is_some_and(|slot| slot.is_gateway_silent()),
            "duty-ended" => self.is_under(Fault::reverts_state),
            "spool-damaged" => self.is_lost_from_spool(),
            "database-rollback" => self.may_be_lost_in_rollback(),
            _ => false,
        }
    }

    fn is_under(&self, is_such: fn(Fault) -> bool) -> bool {
        self.evidence.is_under(self.span, is_such)
    }

    fn recent(&self) -> &[Exchange<'_>] {
        self.evidence.on_line_of(&self.mark.meter, self.span.widened(MEMORY, 0))
    }

    /// The meter was asked in vain since its last reading. A damaged frame is no answer: nothing says whose it was.
    fn is_silent(&self) -> bool {
        let (tables, meter) = (&self.evidence.history.tables, &self.mark.meter);
        let read = tables.rows.iter().filter(|row| row.meter == *meter && row.kind == SCHEDULED);
        let last_read = read.map(|row| row.slot_ms).filter(|slot| *slot < self.span.from).max().unwrap_or(Ms::MIN);
        let mut since = tables.missed.iter().filter(|mark| (last_read..self.span.from).contains(&mark.slot_ms));
        since.any(|mark| {
            mark.meter == *meter && (mark.reason == "no-answer" || DISTURBED.contains(&mark.reason.as_str()))
        })
    }

    /// Its answer was sound, but a late or doubled one was on the line with it.
    fn is_drowned(&self) -> bool {
        let line = self.evidence.line_of(&self.mark.meter);
        let is_asked = self.evidence.with_meter(&self.mark.meter, self.span).next().is_some();
        is_asked
            && self
                .evidence
                .history
                .influences(self.span)
                .any(|injected| injected.target == line && injected.fault.group() == Group::Meters)
    }

    fn is_dtu(&self) -> bool {
        let line = self.evidence.facts.lines.get(self.evidence.line_of(&self.mark.meter));
        line.is_some_and(|line| line.endpoint.starts_with("dialin:"))
    }

    fn is_dtu_moving(&self) -> bool {
        let line = self.evidence.line_of(&self.mark.meter);
        self.evidence
            .history
            .influences(self.span)
            .any(|injected| injected.fault == Fault::Redial && injected.target == line)
    }

    /// The last request before the slot and the first one after it came by different connections.
    fn has_changed_hands(&self) -> bool {
        let speaker = |one: Option<&Exchange>| one.map(|one| one.request.speaker.clone());
        let before = self.evidence.on_line_of(&self.mark.meter, Span::new(Ms::MIN, self.span.from)).last();
        speaker(before) != speaker(self.evidence.on_line_of(&self.mark.meter, Span::new(self.span.to, Ms::MAX)).first())
    }

    /// A new schedule makes the running slot due, however little is left of it.
    fn became_due_late(&self) -> bool {
        let last_third = Span::new(self.span.to - (self.span.to - self.span.from) / 3, self.span.to);
        self.evidence.history.imports.iter().any(|it| it.meter == self.mark.meter && it.span.meets(last_third))
    }

    fn is_line_unused(&self) -> bool {
        self.evidence.on_line_of(&self.mark.meter, self.span).is_empty()
    }

    /// A node waited on the line for a third of the slot, for answers or for their timeouts.
    fn is_line_busy(&self) -> bool {
        let line = self.evidence.facts.lines.get(self.evidence.line_of(&self.mark.meter));
        let timeout = line.map_or(0, |line| line.answer_timeout_us / 1_000);
        let busy = |one: &Exchange| {
            let end = one.answer.filter(|_| one.is_sound()).map_or(one.at + timeout, |answer| {
                (answer.at.wall / 1_000).max(one.at + timeout * Ms::from(answer.late))
            });
            (end.min(self.span.to) - one.at.max(self.span.from)).max(0)
        };
        self.recent().iter().map(busy).sum::<Ms>() * 3 >= self.span.to - self.span.from
    }

    /// A DTU's heartbeat can fall into an answer.
    fn has_heartbeat(&self) -> bool {
        let own = self.evidence.line_of(&self.mark.meter);
        let is_heartbeat = |event: &Event| matches!(event, Event::Said { at, line, kind, .. } if kind == "heartbeat" && line == own && self.span.has(at.wall / 1_000));
        self.evidence.ledger.iter().any(is_heartbeat)
    }

    /// The database went back behind the slot, and a node or its spool was gone: the leader cannot know what that had.
    fn may_be_lost_in_rollback(&self) -> bool {
        let faults = &self.evidence.history.faults;
        let mut replicas = faults.iter().filter(|injected| injected.fault.reverts_database());
        replicas.any(|replica| {
            let around = replica.span.widened(30_000, 30_000);
            let loses_spool = |fault: Fault| {
                fault.reverts_state()
                    || matches!(
                        fault,
                        Fault::Remove | Fault::Join | Fault::FlipLog | Fault::FlipSpool | Fault::EmptySpool
                    )
            };
            around.meets(self.span)
                && faults.iter().any(|injected| loses_spool(injected.fault) && injected.span.meets(around))
        })
    }

    /// A node has made a record of the slot, and its spool was damaged afterwards.
    fn is_lost_from_spool(&self) -> bool {
        let history = self.evidence.history;
        let mut own =
            history.spooled.iter().filter(|it| it.row.slot_ms == self.span.from && it.row.meter == self.mark.meter);
        own.any(|entry| losses::damage(history, entry).is_some())
    }
}
