//! A line that one person uses without a cluster, for `hearth read`. It has the channel, the dialogues and the checks of a
//! node's line, and no lease, schedule or spool.

use std::io;
use std::time::Duration;

use api_messages::admin::{ScanLineRequest, ScanReport};
use base::clock::wall_now;
use base::config;
use discovery::advice::{self, ScanAdvice};
use intake::validate::{ValidationRules, check};
use message_codes::Message;
use meter_protocols::exchange::{Answer, Exchange, LineFault, Target};
use meter_protocols::profile::Catalogue;
use meter_protocols::scan::{Plan, Scan};
use metering_model::meter::{Address, LineId, NodeId, Reading};
use plant_state::UnixMillis;
use plant_state::registry::LineSpec;

use crate::dialogue::{DialogueRules, EXCHANGE_LIMIT, Interrupted, LineDialogue};
use crate::exchanges::{Answered, Exchanges, after_second_read, second_read};
use crate::miss_evidence::HeardInstead;
use crate::permit::{Denied, Permission};
use crate::scan::{ScanUpdate, service};
use crate::stalls::Stalls;
use crate::trace::{Purpose, Traces};
use crate::transport::{Channel, channel_advice, speak_margin, timing};
use crate::watchdog::OpenChannels;

/// The channel cannot be opened, or has failed. It says what to try.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
pub struct LineDown(pub Message);

/// Why a meter was not read.
#[derive(Debug)]
pub struct NotRead {
    /// The name of the fault, or `refused`.
    pub reason: &'static str,
    pub advice: Message,
    /// What was heard instead.
    pub raw: Vec<u8>,
}

/// Nobody can take the line over, so it may always speak.
#[derive(Debug)]
struct SoleUser {
    margin: Duration,
}

impl Permission for SoleUser {
    fn check(&self, _: Duration, _: Option<UnixMillis>) -> Result<(), Denied> {
        Ok(())
    }

    fn margin(&self) -> Duration {
        self.margin
    }
}

#[derive(Debug)]
pub struct StandaloneLine {
    spec: LineSpec,
    channel: Channel,
    catalogue: Catalogue,
    permission: SoleUser,
    exchanges: Exchanges,
    validation: ValidationRules,
    traces: Traces,
    /// Never watched: the readings of a standalone line are not stored.
    stalls: Stalls,
}

/// What a scan looks for.
#[derive(Debug)]
pub struct ScanPlan(Plan);

impl ScanPlan {
    /// Checks the request as a node with the default settings does.
    pub fn new(request: &ScanLineRequest) -> Result<Self, Message> {
        service::plan(request, config::Survey::default().probes).map(Self)
    }
}

#[derive(Debug)]
pub struct StandaloneScan {
    scan: Scan,
    advice: ScanAdvice,
}

impl StandaloneLine {
    pub async fn open(spec: LineSpec, catalogue: Catalogue) -> Result<Self, LineDown> {
        let settings = config::Polling::default();
        let opened = Channel::open(&spec, &settings, &OpenChannels::default(), None, false).await;
        let channel = opened.map_err(|error| down(&spec, &error))?;
        // Without the plant's time zone nobody can tell how far a clock is off.
        let validation = ValidationRules::new(&config::Sanity { clock_limit: Duration::MAX, ..Default::default() });
        Ok(Self {
            permission: SoleUser { margin: speak_margin(&spec, &settings, &config::Units::default()) },
            exchanges: Exchanges::new(&spec.endpoint),
            traces: Traces::new(&config::Trace::default()),
            stalls: Stalls::default(),
            spec,
            channel,
            catalogue,
            validation,
        })
    }

    pub fn begin_scan(&self, ScanPlan(plan): &ScanPlan) -> StandaloneScan {
        let scan = Scan::new(plan, timing(&self.spec), self.exchanges.framing);
        StandaloneScan { scan, advice: ScanAdvice::default() }
    }

    /// Makes one probe. Meters may be read before the next.
    pub async fn scan_turn(
        &mut self,
        StandaloneScan { scan, advice }: &mut StandaloneScan,
    ) -> Result<ScanReport, LineDown> {
        let goes_on = self.dialogue().scan_turn(scan).await;
        let goes_on = goes_on.map_err(|interrupted| self.interrupted(interrupted))?;
        let update = ScanUpdate::after_turn(scan, advice, &self.spec, (!goes_on).then(|| scan.is_complete()));
        Ok(service::report_message(update, NodeId(0), &self.catalogue))
    }

    /// Reads the meter's current values, by the named profile or the one that its answer fits.
    pub async fn read(
        &mut self,
        address: Address,
        profile: Option<String>,
    ) -> Result<Result<Reading, NotRead>, LineDown> {
        let target = Target { address, timing: timing(&self.spec), profile, catalogue: self.catalogue.clone() };
        let (answer, heard) = match self.exchange(&target, Exchange::read(&target)).await? {
            (Answer::Reading(first), _) if first.lacks_main_register => {
                let second = match second_read(&first, &target) {
                    Some(again) => Some(self.exchange(&target, again).await?),
                    None => None,
                };
                after_second_read(first, second)
            }
            answered => answered,
        };
        let lost =
            |fault: LineFault| (fault.name(), advice::of_read(&self.spec, &address, target.profile.as_deref(), fault));
        let (reason, advice) = match answer {
            Answer::Reading(reading) => return Ok(Ok(reading)),
            Answer::Refused(refusal) => ("refused", advice::of_refusal(&address, &refusal.text)),
            Answer::Lost(fault) => lost(fault),
            Answer::Accepted { .. } | Answer::Heard(_) => lost(LineFault::Undecodable),
        };
        Ok(Err(NotRead { reason, advice, raw: heard.raw }))
    }

    async fn exchange(&mut self, target: &Target, exchange: Exchange) -> Result<Answered, LineDown> {
        let mut exchange = self.exchanges.begin(exchange);
        let result = self.dialogue().ask(target, &mut exchange).await;
        self.exchanges.end(exchange);
        Ok(match result.map_err(|interrupted| self.interrupted(interrupted))? {
            (Answer::Reading(reading), _) => {
                match check(None, &target.address, reading, wall_now(), &self.validation) {
                    Ok(reading) => (Answer::Reading(reading), HeardInstead::default()),
                    Err(other) => {
                        (Answer::Lost(LineFault::WrongMeter), HeardInstead::of_other_meter(other.raw, other.identity))
                    }
                }
            }
            (answer, raw) => (answer, HeardInstead::of_other_meter(raw, String::new())),
        })
    }

    fn dialogue(&mut self) -> LineDialogue<'_> {
        let Self { channel, permission, traces, stalls, spec, .. } = self;
        let trace = traces.of_line(LineId(0), Purpose::Scan);
        let rules = DialogueRules {
            permit: &*permission,
            timing: timing(spec),
            deadline: None,
            limit: EXCHANGE_LIMIT,
            trace,
            stalls,
        };
        LineDialogue::new(channel, rules)
    }

    fn interrupted(&self, interrupted: Interrupted) -> LineDown {
        match interrupted {
            Interrupted::LineDown(error) => down(&self.spec, &error),
            Interrupted::Denied { why, .. } => down(&self.spec, &io::Error::other(why)),
        }
    }
}

fn down(spec: &LineSpec, error: &io::Error) -> LineDown {
    LineDown(channel_advice(&spec.endpoint, error.kind(), &error.to_string()))
}
