//! Commands for many meters: what a selector or a list would touch, and then exactly that.
//!
//! ```text
//!   request --> meters that can do it, in turns from line to line --> plan --> the same plan again --> one entry in the log
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use api_messages::admin as api;
use base::clock::cluster_now;
use message_codes::Message;
use message_codes::coded;
use meter_protocols::exchange::{Exchange, Target, Timing};
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Action, CivilTime, CommandId, Dialect, LineId};
use plant_state::batch::NewBatch;
use plant_state::command::Phase;
use plant_state::level::FeatureLevel;
use plant_state::registry::{Meter, PLACES};
use plant_state::{Entry, State};
use tonic::Status;

use super::{batch_message, chosen, closes_valve, deadline_ms, key_or_random, parse_action};
use crate::errors::not_found;
use crate::{Admin, run_blocking};

/// Meters and places that a plan names.
const EXAMPLES: usize = 5;
/// By how much the default deadline is longer for each further meter on a line: a valve travels for that long, and several do so at
/// once.
const TIME_PER_METER: Duration = Duration::from_secs(30);
/// Only whether a clock can be set matters, not to what.
const ANY_TIME: CivilTime = CivilTime { year: 2026, month: 1, day: 1, hour: 0, minute: 0, second: 0 };

impl Admin {
    pub(super) async fn submit_selected(
        &self,
        asked: api::SubmitBatchRequest,
        asked_by: String,
    ) -> Result<api::SubmitBatchReply, Status> {
        let key = key_or_random(asked.key.clone())?;
        let state = self.read().await?.state;
        if let Some(used) = state.commands.keys.get(&key).filter(|_| !asked.dry_run) {
            return Ok(api::SubmitBatchReply { batch: Some(find(&state, used.command.0)?), ..Default::default() });
        }
        let (registered, request, catalogue) = (state.clone(), asked.clone(), self.catalogue());
        let plan = run_blocking(move || Plan::new(&registered, &request, &catalogue)).await;
        let what =
            || Message::uncoded(format!("{} on meters {}{}", asked.action, asked.selector, asked.meters.join(", ")));
        let plan = plan.inspect_err(|status| self.audit_not_found(&what(), status))?;
        let interval_ms = if asked.per_minute == 0 { 0 } else { 60_000 / asked.per_minute.min(60_000) };
        let paced = Duration::from_millis(u64::from(interval_ms) * plan.batch_meters.len() as u64);
        let extra = paced + TIME_PER_METER * plan.longest_line.saturating_sub(1);
        let deadline_ms = deadline_ms(asked.deadline_ms, extra, &self.config.commands)?;
        let mut reply = api::SubmitBatchReply { deadline_ms, ..plan.reply };
        if let Some(closing) = self.closing(&plan.action, &plan.batch_meters).await? {
            reply.heat_loss = closing.loss.message(&state, &plan.action, cluster_now());
            reply.lacks_reason = closing.missing_reason.is_some();
        }
        if asked.dry_run {
            return Ok(reply);
        }
        if !asked.plan.is_empty() && asked.plan != reply.plan {
            return Err(coded!(error::PlanChanged { plan: asked.plan }).failed_precondition());
        }
        let at = crate::cluster_time::of_submission()?;
        let (meters, deadline) = (plan.batch_meters, at.plus(deadline_ms));
        let selector = asked.selector;
        let batch = NewBatch { meters, action: plan.action, deadline, key, asked_by, selector, interval_ms };
        let first = self.queue(&state, at, batch).await?;
        Ok(api::SubmitBatchReply { batch: Some(find(&self.state(), first.0)?), ..reply })
    }

    pub(super) async fn control(&self, request: api::ControlBatchRequest) -> Result<api::Batch, Status> {
        let state = self.read().await?.state;
        let batch = CommandId(find(&state, request.id)?.id);
        let at = cluster_now();
        let entry = match request.order.as_str() {
            "pause" => Entry::PauseBatch { at, batch, paused: true },
            "resume" => Entry::PauseBatch { at, batch, paused: false },
            "cancel" => Entry::CancelBatch { at, batch },
            other => {
                return Err(coded!(error::OrderUnknown { order: other }).invalid_argument());
            }
        };
        if request.order == "resume" {
            self.refuse_same_person(&state, batch, &entry)?;
        }
        self.propose(entry).await?;
        find(&self.state(), batch.0)
    }

    /// Where closing a valve needs two persons, whoever asked for it does not confirm it himself.
    fn refuse_same_person(&self, state: &State, batch: CommandId, entry: &Entry) -> Result<(), Status> {
        let known = state.commands.batches.get(&batch).filter(|batch| closes_valve(&batch.action));
        let is_same = known.is_some_and(|batch| self.caller.user().is_none_or(|user| user.name == batch.asked_by));
        if is_same && self.valve_demands(state).second_person {
            return Err(self.refused(entry, coded!(error::SecondPersonNeeded)));
        }
        Ok(())
    }
}

/// The batch that has the command `id`.
pub(super) fn find(state: &State, id: u64) -> Result<api::Batch, Status> {
    let batch = state.commands.batch_of(CommandId(id));
    let (first, batch) = batch.ok_or_else(|| match id {
        id if (1..=state.commands.next_command).contains(&id) => {
            coded!(error::BatchForgotten { batch: id }).not_found()
        }
        id => not_found("batch", &id.to_string()),
    })?;
    Ok(batch_message(state, first, batch))
}

/// Those of several meters, the newest first.
pub(super) fn list(state: &State, limit: u32) -> api::ListBatchesReply {
    let of_many = state.commands.batches.iter().rev().filter(|(_, batch)| batch.count > 1);
    let batches = of_many.take(limit as usize).map(|(first, batch)| batch_message(state, *first, batch));
    api::ListBatchesReply { batches: batches.collect() }
}

struct Plan {
    action: Action,
    /// In the order in which they may start.
    batch_meters: Vec<metering_model::meter::MeterId>,
    /// How many meters the line with the most has.
    longest_line: u32,
    reply: api::SubmitBatchReply,
}

impl Plan {
    fn new(state: &State, asked: &api::SubmitBatchRequest, catalogue: &Catalogue) -> Result<Self, Status> {
        let selected = chosen::meters(state, asked)?;
        let dialect = selected.first().map_or(Dialect::Mbus, |meter| meter.address.dialect());
        let action = parse_action(dialect, &asked.action)?;
        let (mut suited, mut unsuited) = (Vec::new(), BTreeMap::<String, (u32, String)>::new());
        for meter in selected {
            match why_not(meter, &action, catalogue) {
                None => suited.push(meter),
                Some(why) => unsuited.entry(why).or_insert_with(|| (0, meter.name.clone())).0 += 1,
            }
        }
        if suited.is_empty() {
            let why = unsuited.keys().next().cloned().unwrap_or_default();
            return Err(coded!(error::ActionImpossible { action, why }).failed_precondition());
        }
        suited.sort_by(|a, b| a.name.cmp(&b.name));
        let examples = suited.iter().take(EXAMPLES).map(|meter| meter.name.clone()).collect();
        let places = PLACES.iter().filter_map(|label| place(state, label, &suited)).collect();
        let (in_turns, longest_line, lines) = in_turns(&suited);
        let batch_meters: Vec<_> = in_turns.iter().map(|meter| meter.id).collect();
        let digits: Vec<u8> = batch_meters.iter().flat_map(|meter| meter.0.to_le_bytes()).collect();
        let plan = crc32c::crc32c_append(crc32c::crc32c(&digits), action.to_string().as_bytes());
        let unsuited = unsuited.into_iter();
        let reply = api::SubmitBatchReply {
            plan: format!("{plan:08x}"),
            meters: u32::try_from(batch_meters.len()).unwrap_or(u32::MAX),
            lines,
            examples,
            places,
            unsuited: unsuited.map(|(why, (meters, example))| api::UnsuitedMeters { why, meters, example }).collect(),
            replaces: replaced_by(state, &action, &batch_meters),
            ..Default::default()
        };
        Ok(Self { action, batch_meters, longest_line, reply })
    }
}

/// Returns the number of queued commands that `action` on `meters` would replace.
fn replaced_by(state: &State, action: &Action, meters: &[metering_model::meter::MeterId]) -> u32 {
    if !action.moves_valve() || state.level < FeatureLevel::V9 {
        return 0;
    }
    let open = meters.iter().flat_map(|meter| state.commands.open_valve_commands(*meter));
    u32::try_from(open.filter(|command| command.phase == Phase::Queued).count()).unwrap_or(u32::MAX)
}

/// Why this meter cannot do it, as far as its profile tells.
fn why_not(meter: &Meter, action: &Action, catalogue: &Catalogue) -> Option<String> {
    let timing = Timing { baud: 2_400, extra: Duration::ZERO, repeats: 0 };
    let (profile, catalogue) = (meter.profile.clone(), catalogue.clone());
    let target = Target { address: meter.address, timing, profile, catalogue };
    let exchange = match action {
        Action::SetClock => Exchange::set_clock(&target, ANY_TIME),
        action => Exchange::perform(&target, action.clone()),
    };
    exchange.refusal().map(|refusal| refusal.text)
}

/// The first meter of each line, then the second of each: so the lines work at the same time. With the number of meters on the
/// longest line, and the number of lines.
fn in_turns<'a>(meters: &[&'a Meter]) -> (Vec<&'a Meter>, u32, u32) {
    let mut so_far = BTreeMap::<LineId, u32>::new();
    let mut placed: Vec<(u32, &Meter)> = Vec::with_capacity(meters.len());
    for meter in meters {
        let place = so_far.entry(meter.line).or_insert(0);
        placed.push((*place, meter));
        *place += 1;
    }
    placed.sort_by_key(|(place, meter)| (*place, meter.line));
    let longest = so_far.values().copied().max().unwrap_or(0);
    (placed.into_iter().map(|(_, meter)| meter).collect(), longest, u32::try_from(so_far.len()).unwrap_or(u32::MAX))
}

/// The values that a label of the meters has; `None` where none has any.
fn place(state: &State, label: &str, meters: &[&Meter]) -> Option<api::BatchPlace> {
    let values: BTreeSet<&str> = meters.iter().filter_map(|meter| state.registry.label(meter, label)).collect();
    let count = u32::try_from(values.len()).unwrap_or(u32::MAX);
    let first = values.iter().take(EXAMPLES).map(|value| (*value).to_owned()).collect();
    (count > 0).then(|| api::BatchPlace { label: label.to_owned(), count, values: first })
}

#[cfg(test)]
mod tests {
    use plant_state::UnixMillis;
    use status::testing;

    use super::*;
    use crate::commands::history::ended_states;

    fn plan(selector: &str, action: &str) -> Result<Plan, Status> {
        let (selector, action) = (selector.to_owned(), action.to_owned());
        let asked = api::SubmitBatchRequest { selector, action, ..Default::default() };
        Plan::new(&testing::cluster_of_three(), &asked, &Catalogue::builtin())
    }

    fn refused(selector: &str, action: &str) -> String {
        plan(selector, action).err().map(|status| status.message().to_owned()).unwrap_or_default()
    }

    #[test]
    fn a_plan_says_what_it_touches_and_takes_the_lines_in_turns() {
        let all = plan("name=*", "valve-close").expect("three meters");
        let api::SubmitBatchReply { meters, lines, examples, .. } = &all.reply;
        assert_eq!((*meters, *lines, all.longest_line, examples.join(" ")), (3, 2, 2, "m1 m2 m3".to_owned()));
        let order: Vec<_> = all.batch_meters.iter().map(|meter| meter.0).collect();
        assert_eq!(order, [1, 3, 2], "the first of l1, the first of l2, the second of l1");
        let same = plan("line=l1,line=*", "valve-close").expect("two meters");
        assert_ne!(same.reply.plan, all.reply.plan);
        assert_ne!(plan("name=*", "valve-open").expect("three").reply.plan, all.reply.plan);
    }

    #[test]
    fn what_selects_nothing_or_cannot_be_done_is_refused_by_its_reason() {
        assert!(refused("", "valve-close").contains("name=* for all"));
        assert!(refused("name=x*", "valve-close").contains("selects no meter"));
        assert!(refused("regoin=north", "valve-close").contains("regoin"));
        assert!(refused("name=*", "valve-percent=40").contains("by degrees"));
        assert!(refused("name=*", "explode").contains("explode"));
    }

    #[test]
    fn a_batch_is_found_by_any_of_its_commands_with_the_number_in_each_state() {
        let mut state = testing::cluster_of_three();
        let meters = vec![metering_model::meter::MeterId(1), metering_model::meter::MeterId(3)];
        let batch = NewBatch {
            meters,
            action: Action::ReadNow,
            deadline: UnixMillis(9_000),
            key: "k9".to_owned(),
            asked_by: "li".to_owned(),
            selector: "name=*".to_owned(),
            interval_ms: 0,
        };
        let at = UnixMillis(5_000);
        let cancel = Entry::CancelCommand { at, command: CommandId(3) };
        testing::applied(&mut state, vec![Entry::SubmitBatch { at, batch }, cancel]);
        let found = find(&state, 4).expect("the second command is of it");
        assert_eq!((found.id, found.meters, found.states.len()), (3, 2, 2));
        assert!(found.states.keys().all(|name| name == "queued" || ended_states().contains(&name.as_str())));
        assert_eq!(list(&state, 10).batches.len(), 1);
        assert!(find(&state, 1).expect_err("of an older release").message().contains("--batch 1"));
        assert_eq!(find(&state, 9).expect_err("none").message(), "batch 9 does not exist");
    }
}
