//! Alarm rules, their dry runs, and the curves of their alarms. A rule of a user with an area selects only meters of that area.

use std::collections::BTreeSet;
use std::sync::Arc;

use alarms::rules::trial::Trial;
use alarms::rules::wording::{condition, duration_text, limit_of, limit_of_alarm};
use alarms::rules::{DURATION_MAX_MS, curve};
use api_messages::admin as api;
use base::clock::cluster_now;
use heat::limits::{Limit, Side, Subject};
use imports::fields;
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::PointDescription;
use plant_state::alarm_rules::AlarmRule;
use plant_state::alarms::Severity;
use plant_state::expected::Expected;
use plant_state::plant::Selector;
use plant_state::{Entry, State};
use tonic::Status;

use super::affected::Affected;
use super::messages::{message, visible};
use super::{one_of, subjects};
use crate::area::is_narrower;
use crate::errors::{database_error, not_found};
use crate::if_match::etag_of;
use crate::{Admin, run_blocking, selection};

/// Alarms in the reply of a dry run, at most.
const TRIAL_ALARMS_MAX: usize = 500;

impl Admin {
    pub(super) async fn set_alarm_rule(
        &self,
        request: api::SetAlarmRuleRequest,
    ) -> Result<api::SetAlarmRuleReply, Status> {
        let name = fields::name(request.name.clone()).map_err(Message::invalid_argument)?;
        one_of("severity", &request.severity, &["", "warning", "critical"])?;
        let state = self.read().await?.state;
        let selector = self.within_area(selection::selector(&state, &request.selector)?)?;
        let points = self.points_of(&state, selector.clone()).await?;
        let subject = subjects::named(&request.quantity, request.state.trim(), points);
        let limit =
            subject.and_then(|subject| requested_limit(&request, subject)).map_err(Message::invalid_argument)?;
        let calendar = &state.plant.calendar;
        if limit.only_in_season && calendar.yearly.is_none() && calendar.seasons.is_empty() {
            return Err(coded!(error::RuleWithoutSeason).failed_precondition());
        }
        state.alarm_rules.check_room(&name).map_err(|refused| refused.message().failed_precondition())?;
        let rule = AlarmRule {
            selector,
            quantity: limit.subject.name().to_owned(),
            point_unit: if let Subject::Point { unit, .. } = &limit.subject { unit.clone() } else { String::new() },
            point_state: limit.subject.state().to_owned(),
            is_upper_limit: limit.side == Side::Above,
            limit: limit.value,
            clears_at: limit.clears_at,
            duration_ms: limit.duration_ms,
            severity: if request.severity == "critical" { Severity::Critical } else { Severity::Warning },
            only_in_season: limit.only_in_season,
            only_while_flowing: limit.only_while_flowing,
            set_by: self.caller.name(),
            set_at: cluster_now(),
        };
        let replaced = state.alarm_rules.all.get(&name).filter(|known| self.sees_rule(known));
        let mut reply = api::SetAlarmRuleReply {
            rule: Some(api::AlarmRule { open_alarms: 0, ..rule_message(&state, &name, &rule) }),
            replaces: replaced.map(|replaced| rule_message(&state, &name, replaced)),
            meters: selected_meters(Arc::clone(&state), rule.selector.clone()).await?,
            trial: None,
        };
        let read = Expected::alarm_rule(&state, &name);
        if request.dry_run {
            self.check_read(&read)?;
            reply.trial = Some(self.try_rule(name, rule, limit).await?);
        } else {
            self.propose_if_unchanged(read, Entry::SetAlarmRule { name, rule: Some(rule) }).await?;
        }
        Ok(reply)
    }

    pub(super) async fn list_alarm_rules(
        &self,
        _: api::ListAlarmRulesRequest,
    ) -> Result<api::ListAlarmRulesReply, Status> {
        let state = self.read().await?.state;
        let rules = state.alarm_rules.all.iter().filter(|(_, rule)| self.sees_rule(rule));
        Ok(api::ListAlarmRulesReply {
            rules: rules.map(|(name, rule)| rule_message(&state, name, rule)).collect(),
            quantities: subjects::listed(self.points_of(&state, None).await?),
        })
    }

    pub(super) async fn remove_alarm_rule(
        &self,
        request: api::RemoveAlarmRuleRequest,
    ) -> Result<api::RemoveAlarmRuleReply, Status> {
        self.propose(Entry::SetAlarmRule { name: request.name, rule: None }).await?;
        Ok(api::RemoveAlarmRuleReply {})
    }

    pub(super) async fn get_alarm_curve(&self, request: api::GetAlarmRequest) -> Result<api::AlarmCurve, Status> {
        let number = request.number;
        let state = self.read().await?.state;
        // Only the alarms of rules have curves, and they name their meters.
        let alarm = state
            .alarms
            .alarms
            .get(&number)
            .and_then(|alarm| visible(&state, self.area(), &Affected::default(), alarm));
        let alarm = alarm.ok_or_else(|| not_found("alarm", &number.to_string()))?;
        let without_curve = || coded!(error::AlarmWithoutCurve { number }).failed_precondition();
        let limit = limit_of_alarm(&alarm.trouble).ok_or_else(without_curve)?;
        let meters = {
            let state = Arc::clone(&state);
            let alarm = alarm.clone();
            run_blocking(move || Ok(curve::meters(&state, &alarm))).await?
        };
        let mut session = self.reader.connect().await.map_err(database_error)?;
        curve::read(&mut session, &state, &alarm, limit, meters, cluster_now().0).await.map_err(database_error)
    }

    /// The named points of the meters that `selector` names.
    async fn points_of(
        &self,
        state: &Arc<State>,
        selector: Option<Selector>,
    ) -> Result<BTreeSet<PointDescription>, Status> {
        let state = Arc::clone(state);
        let catalogue = self.catalogue();
        run_blocking(move || Ok(subjects::points(&state.registry, selector.as_ref(), &catalogue))).await
    }

    fn sees_rule(&self, rule: &AlarmRule) -> bool {
        self.area().is_none_or(|area| is_narrower(rule.selector.as_ref(), area))
    }

    /// `selector` with the terms of the caller's area. Refuses one that contradicts them.
    fn within_area(&self, selector: Option<Selector>) -> Result<Option<Selector>, Status> {
        let Some(area) = self.area() else { return Ok(selector) };
        let owned = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
        let own = Vec::from_iter(selector.iter().flat_map(Selector::terms));
        let is_outside = |(name, value): &&(&str, &str)| {
            let limits: Selector = area.terms().filter(|term| term.0 == *name).map(owned).collect();
            !limits.selects_by(|_| Some(value))
        };
        if let Some((name, value)) = own.iter().find(is_outside) {
            return Err(coded!(error::OutsideArea { what: format!("{name}={value}"), area }).permission_denied());
        }
        let terms = own.iter().copied().chain(area.terms().filter(|term| !own.contains(term)));
        let joined: Selector = terms.map(owned).collect();
        // A stored selector has to be one that parses, with no more terms than that allows.
        joined.to_string().parse().map(Some).map_err(Message::invalid_argument)
    }

    async fn try_rule(&self, name: String, rule: AlarmRule, limit: Limit) -> Result<api::AlarmRuleTrial, Status> {
        // The live rule sees the whole plant, and names places by it.
        let state = self.cluster.state().state;
        let mut trial = {
            let state = Arc::clone(&state);
            let rule = rule.clone();
            run_blocking(move || Ok(Trial::new(&state, &rule, limit, cluster_now().0))).await?
        };
        let mut session = self.reader.connect().await.map_err(database_error)?;
        trial.read(&mut session).await.map_err(database_error)?;
        run_blocking(move || {
            let read = api::AlarmRuleTrial {
                from: trial.from,
                to: trial.to,
                meters_judged: trial.meters_judged() as u32,
                meters_with_values: trial.meters_with_values() as u32,
                ..Default::default()
            };
            let (count, alarms) = trial.alarms(&name, &rule, TRIAL_ALARMS_MAX);
            let alarms = alarms.iter().map(|alarm| message(&state, 0, alarm)).collect();
            Ok(api::AlarmRuleTrial { alarm_count: count as u32, alarms, ..read })
        })
        .await
    }
}

fn requested_limit(request: &api::SetAlarmRuleRequest, subject: Subject) -> Result<Limit, Message> {
    let (side, text) = match (request.below.trim(), request.above.trim(), subject.state()) {
        (below, "", "") if !below.is_empty() => (Side::Below, below),
        ("", above, "") if !above.is_empty() => (Side::Above, above),
        ("", "", state) if !state.is_empty() && request.clears_at.trim().is_empty() => (Side::Above, "0"),
        _ => return Err(coded!(error::LimitCountWrong)),
    };
    let value = subject.parse(text)?;
    let clears_at = if request.clears_at.trim().is_empty() { value } else { subject.parse(&request.clears_at)? };
    if side.is_beyond(clears_at, value) {
        return Err(coded!(error::ClearsBeyondLimit {
            clears_at: subject.shown(clears_at),
            unit: subject.unit(),
            side: side.name(),
            limit: subject.shown(value)
        }));
    }
    let duration_ms = request.duration_ms;
    if duration_ms > DURATION_MAX_MS {
        let hours = DURATION_MAX_MS / 3_600_000;
        return Err(coded!(error::RuleDurationTooLong { duration: duration_text(duration_ms), hours }));
    }
    let only_in_season = request.in_season;
    let only_while_flowing = request.while_flowing;
    Ok(Limit { subject, side, value, clears_at, duration_ms, only_in_season, only_while_flowing })
}

async fn selected_meters(state: Arc<State>, selector: Option<Selector>) -> Result<u32, Status> {
    run_blocking(move || {
        let meters = state.registry.all_meters().filter(|meter| meter.enabled);
        let selected = meters.filter(|meter| selector.as_ref().is_none_or(|it| state.registry.is_selected(meter, it)));
        Ok(selected.count() as u32)
    })
    .await
}

fn rule_message(state: &State, name: &str, rule: &AlarmRule) -> api::AlarmRule {
    let limit = limit_of(rule);
    let has_limit = rule.point_state.is_empty();
    let shown = |value| if has_limit { limit.subject.shown(value).to_string() } else { String::new() };
    let on_side = |side| if limit.side == side { shown(limit.value) } else { String::new() };
    api::AlarmRule {
        name: name.to_owned(),
        selector: rule.selector.as_ref().map(Selector::to_string).unwrap_or_default(),
        quantity: rule.quantity.clone(),
        below: on_side(Side::Below),
        above: on_side(Side::Above),
        clears_at: shown(limit.clears_at),
        duration_ms: limit.duration_ms,
        severity: rule.severity.name().to_owned(),
        in_season: limit.only_in_season,
        while_flowing: limit.only_while_flowing,
        unit: limit.subject.unit().to_owned(),
        condition: condition(&limit),
        set_by: rule.set_by.clone(),
        set_at: rule.set_at.0,
        open_alarms: state.alarms.open().filter(|(_, alarm)| alarm.trouble.rule() == Some(name)).count() as u32,
        state: rule.point_state.clone(),
        etag: etag_of(&Expected::AlarmRule(name.to_owned(), Some(rule.clone()))),
    }
}

/// The audit text for setting the rule `name`, or for removing it where `rule` is `None`.
pub fn act(state: &State, name: &str, rule: Option<&AlarmRule>) -> Message {
    let text = |rule: &AlarmRule| {
        let meters = rule.selector.as_ref().map_or_else(|| "all meters".to_owned(), Selector::to_string);
        let condition = condition(&limit_of(rule));
        format!("{condition}, {}, for {meters}", rule.severity.name())
    };
    match (state.alarm_rules.all.get(name).map(text), rule.map(text)) {
        (None, Some(rule)) => coded!(act::AlarmRuleSet { name, rule }),
        (Some(before), Some(rule)) => coded!(act::AlarmRuleReplaced { name, before, rule }),
        (before, None) => coded!(act::AlarmRuleRemoved { name, rule: before.unwrap_or_default() }),
    }
}
