//! `hearth alarm rule`: limits on the values of readings.

use api_messages::admin as api;
use clap::{Args, Subcommand};
use client::failure::Failure;
use client::format::utc_time;
use client::output::{List, Out};
use client::session::Session;
use client::time::parse_duration_ms;
use client::{json, output};
use message_codes::counted;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Add a rule, or replace the one with this name
    #[command(after_help = "\
Examples:
  hearth alarm rule set cold-supply --for station=S1 --quantity supply_temp --below 50 --clears-at 55 --duration 30m --severity critical
  hearth alarm rule set low-dt --quantity temp_difference --below 10 --clears-at 12 --duration 1h --while-flowing --dry-run
  hearth alarm rule set shut-off --for supply=stopped --quantity flow --above '5 L/h' --duration 2h")]
    Set(Rule),
    /// List the rules
    List,
    /// Remove a rule, and end its alarms
    Remove {
        /// As `hearth alarm rule list` shows it
        name: String,
    },
}

#[derive(Debug, Args)]
#[command(group = clap::ArgGroup::new("limit").required(true).args(["below", "above", "state"]))]
pub struct Rule {
    /// The name that its alarms show
    name: String,
    /// Its meters, such as station=S1,building=12*; without it all
    #[arg(long = "for", value_name = "SELECTOR")]
    selector: Option<String>,
    /// A present value, such as supply_temp (°C), supply_pressure (bar), power (kW) or flow (m³/h), or the name of a point. A wrong one
    /// is answered with all that there are
    #[arg(long)]
    quantity: String,
    /// A lower value breaks the rule. It is in the quantity's unit, or names another, as in '10 L/h'
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    below: Option<String>,
    /// A higher value breaks the rule
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    above: Option<String>,
    /// For a point with two states: the one that breaks the rule, such as stopped
    #[arg(long = "is", value_name = "STATE", conflicts_with = "clears_at")]
    state: Option<String>,
    /// The value at which an alarm ends; without it the limit
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    clears_at: Option<String>,
    /// How long the rule has to be broken, such as 30m; without it one reading is enough
    #[arg(long, value_name = "TIME", value_parser = parse_duration_or_zero)]
    duration: Option<u64>,
    /// A critical alarm is sent again until it is acknowledged
    #[arg(long, default_value = "warning", value_parser = ["warning", "critical"])]
    severity: String,
    /// The rule holds only in the heating season
    #[arg(long)]
    in_season: bool,
    /// A reading breaks the rule only while water flows
    #[arg(long)]
    while_flowing: bool,
    /// Save nothing, and show what the rule would have raised in the last seven days
    #[arg(long)]
    dry_run: bool,
}

fn parse_duration_or_zero(text: &str) -> Result<u64, String> {
    if matches!(text, "0" | "0s" | "0m" | "0h") { Ok(0) } else { parse_duration_ms(text) }
}

impl From<Rule> for api::SetAlarmRuleRequest {
    fn from(rule: Rule) -> Self {
        Self {
            name: rule.name,
            selector: rule.selector.unwrap_or_default(),
            quantity: rule.quantity,
            below: rule.below.unwrap_or_default(),
            above: rule.above.unwrap_or_default(),
            state: rule.state.unwrap_or_default(),
            clears_at: rule.clears_at.unwrap_or_default(),
            duration_ms: rule.duration.unwrap_or_default(),
            severity: rule.severity,
            in_season: rule.in_season,
            while_flowing: rule.while_flowing,
            dry_run: rule.dry_run,
        }
    }
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let mut alarms = session.alarms();
    match command {
        Command::Set(rule) => {
            let failure = if rule.dry_run { Failure::of_read } else { Failure::of_change };
            let reply = alarms.set_rule(api::SetAlarmRuleRequest::from(rule)).await.map_err(failure)?.into_inner();
            if reply.meters == 0 {
                eprintln!(
                    "warning: the rule selects no enabled meter; `hearth meter list --for SELECTOR` tries a selector"
                );
            }
            out.show(|| json::message(&reply), || set_text(&reply))
        }
        Command::List => {
            let reply = alarms.list_rules(api::ListAlarmRulesRequest {}).await.map_err(Failure::of_read)?.into_inner();
            out.list(&List::of("rules", &reply.rules), || rules_text(&reply.rules))
        }
        Command::Remove { name } => {
            alarms.remove_rule(api::RemoveAlarmRuleRequest { name: name.clone() }).await.map_err(Failure::of_change)?;
            eprintln!("alarm rule {name} is removed");
            Ok(())
        }
    }
}

fn meters_text(rule: &api::AlarmRule) -> &str {
    if rule.selector.is_empty() { "all meters" } else { &rule.selector }
}

fn rules_text(rules: &[api::AlarmRule]) -> String {
    if rules.is_empty() {
        return "no alarm rule: `hearth alarm rule set` adds one".to_owned();
    }
    let rows = rules.iter().map(|rule| {
        let meters = meters_text(rule).to_owned();
        [rule.name.clone(), meters, rule.condition.clone(), rule.severity.clone(), rule.open_alarms.to_string()]
    });
    output::table(["rule", "for", "condition", "severity", "open alarms"], &["open alarms"], rows)
}

fn set_text(reply: &api::SetAlarmRuleReply) -> String {
    let text = |rule: &api::AlarmRule| format!("{}, {}, for {}", rule.condition, rule.severity, meters_text(rule));
    let rule = reply.rule.clone().unwrap_or_default();
    let fields = output::fields(&[
        ("rule", rule.name.clone()),
        ("condition", text(&rule)),
        ("replaces", reply.replaces.as_ref().map(text).unwrap_or_default()),
        ("meters", reply.meters.to_string()),
    ]);
    match &reply.trial {
        Some(trial) => format!("{}\n\n{}", fields.trim_end(), trial_text(trial, reply.meters)),
        None => fields,
    }
}

fn trial_text(trial: &api::AlarmRuleTrial, selected: u32) -> String {
    let rows = trial.alarms.iter().map(|alarm| {
        let ended = match alarm {
            api::Alarm { ended_at: 0, .. } => "still open".to_owned(),
            api::Alarm { part_of, .. } if part_of.is_empty() => utc_time(alarm.ended_at),
            _ => format!("{}, in a larger alarm", utc_time(alarm.ended_at)),
        };
        [utc_time(alarm.since), utc_time(alarm.opened_at), ended, alarm.what.clone()]
    });
    let api::AlarmRuleTrial { meters_judged, meters_with_values, alarm_count, .. } = *trial;
    let listed = trial.alarms.len();
    let alarms = counted(alarm_count, "alarm");
    let lines = [
        (listed > 0).then(|| output::table(["since (UTC)", "opened", "ended", "what"], &[], rows)),
        Some(format!("Nothing was saved. In the last seven days the rule would have raised {alarms}.")),
        (listed < alarm_count as usize).then(|| format!("The newest {listed} are listed.")),
        (meters_judged < selected).then(|| {
            format!(
                "That counts only the first {meters_judged} of {selected} meters: try the others with a narrower --for."
            )
        }),
        Some(format!("{meters_with_values} of {} sent a value that it can judge.", counted(meters_judged, "meter"))),
    ];
    Vec::from_iter(lines.into_iter().flatten()).join("\n")
}
