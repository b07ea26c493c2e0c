//! `hearth alarm`: what is wrong, who looks after it, and who is told.

mod rule;

use api_messages::admin as api;
use base::clock::cluster_now;
use clap::Subcommand;
use clap::builder::NonEmptyStringValueParser;
use client::failure::Failure;
use client::format::{labels_text, utc_time};
use client::output::{List, Out};
use client::session::Session;
use client::time::parse_duration_ms;
use client::{json, output};

pub const AFTER_HELP: &str = "\
A problem that lasts longer than alarms.open_after (2 minutes) is an alarm, until it has cleared for a minute. An alarm rule
raises alarms on values, with a limit and a duration of its own. Ended alarms are kept for 7 days. Notifications go by webhook,
e-mail and MQTT, as configured in the [alarms] sections.

Examples:
  hearth alarm list                                          # what is wrong now
  hearth alarm acknowledge 17 --note \"Li is on site\"
  hearth alarm silence --for station=S1 --time 4h --reason \"pipe replacement\"
  hearth alarm rule set cold-supply --quantity supply_temp --below 50 --duration 30m --while-flowing --dry-run
  hearth alarm test                                          # do messages arrive?";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List alarms, the newest first
    List {
        /// Also those that ended within the last 7 days
        #[arg(long)]
        all: bool,
        /// Only critical ones
        #[arg(long)]
        critical: bool,
        /// Only this code, as -o wide shows it, for example line-silent
        #[arg(long, default_value = "", hide_default_value = true)]
        code: String,
        /// Only at this location, such as station=S1,building=12* or line=L7
        #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
        selector: String,
    },
    /// Show one alarm: what is wrong, since when, and what to do
    Show {
        /// As `hearth alarm list` shows it
        number: u64,
    },
    /// Acknowledge alarms, to show that you are handling them
    Acknowledge {
        /// As `hearth alarm list` shows them
        #[arg(required = true)]
        numbers: Vec<u64>,
        /// Note for other users, such as "Li is on site"
        #[arg(long, default_value = "", hide_default_value = true)]
        note: String,
    },
    /// Suppress notifications for some alarms for a time; they stay listed
    ///
    /// An alarm that is still open when the silence ends is sent then. Give a reason with --reason.
    #[command(group = clap::ArgGroup::new("scope").required(true).multiple(true).args(["selector", "code", "all"]))]
    Silence {
        /// Only at this location, such as station=S1,building=12* or line=L7; without it everywhere
        #[arg(long = "for", value_name = "SELECTOR", value_parser = NonEmptyStringValueParser::new())]
        selector: Option<String>,
        /// Only this code, for example line-silent; without it all
        #[arg(long, value_parser = NonEmptyStringValueParser::new())]
        code: Option<String>,
        /// Every alarm of the plant; needs --reason
        #[arg(long, conflicts_with_all = ["selector", "code"])]
        all: bool,
        /// Duration, such as 30m, 4h or 7d
        #[arg(long, value_name = "TIME", value_parser = parse_duration_ms)]
        time: u64,
    },
    /// List the silences
    Silences,
    /// End a silence early
    Unsilence {
        /// As `hearth alarm silences` shows it
        number: u64,
    },
    /// Set, list and remove limits on values, such as a supply temperature
    Rule {
        #[command(subcommand)]
        command: rule::Command,
    },
    /// Send a test notification on each channel, and show the result
    Test,
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let mut alarms = session.alarms();
    match command {
        Command::List { all, critical, code, selector } => {
            let state = if all { "" } else { "open" }.to_owned();
            let severity = if critical { "critical" } else { "" }.to_owned();
            let request = api::ListAlarmsRequest { state, severity, code, selector, ..Default::default() };
            let found = all_alarms(session, request).await?;
            out.list(&List::of("alarms", &found), || alarms_text(&found, out.is_wide()))
        }
        Command::Show { number } => {
            let alarm = alarms.get(api::GetAlarmRequest { number }).await.map_err(Failure::of_read)?.into_inner();
            out.show(|| json::message(&alarm), || alarm_text(&alarm))
        }
        Command::Acknowledge { numbers, note } => {
            let request = api::AcknowledgeAlarmsRequest { numbers, note };
            let reply = alarms.acknowledge(request).await.map_err(Failure::of_change)?.into_inner();
            out.list(&List::of("alarms", &reply.alarms), || alarms_text(&reply.alarms, out.is_wide()))
        }
        Command::Silence { selector, code, time, all: _ } => {
            let selector = selector.unwrap_or_default();
            let code = code.unwrap_or_default();
            let until = cluster_now().plus(time).0;
            let request = api::SilenceAlarmsRequest { code, selector, until, reason: String::new() };
            let silence = alarms.silence(request).await.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&silence), || silences_text(std::slice::from_ref(&silence)))
        }
        Command::Silences => {
            let request = api::ListAlarmSilencesRequest {};
            let reply = alarms.list_silences(request).await.map_err(Failure::of_read)?.into_inner();
            out.list(&List::of("silences", &reply.silences), || silences_text(&reply.silences))
        }
        Command::Unsilence { number } => {
            let request = api::RemoveAlarmSilenceRequest { number };
            alarms.remove_silence(request).await.map_err(Failure::of_change)?;
            eprintln!("silence {number} has ended");
            Ok(())
        }
        Command::Rule { command } => rule::run(command, session, out).await,
        Command::Test => {
            let reply = alarms.test(api::TestAlarmsRequest {}).await.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&reply), || test_text(&reply))?;
            let is_sound = reply.channels.iter().all(|channel| channel.error.is_empty());
            if is_sound { Ok(()) } else { Err(Failure::Reported) }
        }
    }
}

async fn all_alarms(session: &Session, mut request: api::ListAlarmsRequest) -> Result<Vec<api::Alarm>, Failure> {
    let mut found = Vec::new();
    loop {
        let reply = session.alarms().list(request.clone()).await.map_err(Failure::of_read)?.into_inner();
        found.extend(reply.alarms);
        if reply.next_before == 0 {
            return Ok(found);
        }
        request.before = reply.next_before;
    }
}

/// Open, and what is done about it.
fn state_text(alarm: &api::Alarm) -> String {
    match alarm {
        api::Alarm { ended_at: 1.., .. } => "ended".to_owned(),
        api::Alarm { acknowledged_at: 1.., acknowledged_by, .. } => format!("open, {acknowledged_by}"),
        api::Alarm { silenced_until: 1.., .. } => "open, silenced".to_owned(),
        _ => "open".to_owned(),
    }
}

fn alarms_text(alarms: &[api::Alarm], is_wide: bool) -> String {
    if alarms.is_empty() {
        return "no alarm".to_owned();
    }
    let rows = alarms.iter().map(|alarm| {
        let severity = if alarm.severity == "critical" { "CRITICAL" } else { "warning" }.to_owned();
        let place = labels_text(&alarm.place);
        let what = if is_wide { format!("{} ({})", alarm.what, alarm.code) } else { alarm.what.clone() };
        [alarm.number.to_string(), severity, state_text(alarm), utc_time(alarm.since), place, what]
    });
    output::table(["alarm", "severity", "state", "since (UTC)", "place", "what"], &["alarm"], rows)
}

fn alarm_text(alarm: &api::Alarm) -> String {
    let time = |at: u64| if at == 0 { String::new() } else { format!("{} UTC", utc_time(at)) };
    let rows = [
        ("alarm", alarm.number.to_string()),
        ("severity", alarm.severity.clone()),
        ("state", state_text(alarm)),
        ("what", alarm.what.clone()),
        ("what to do", alarm.remedy.clone()),
        ("place", labels_text(&alarm.place)),
        ("since", time(alarm.since)),
        ("alarm since", time(alarm.opened_at)),
        ("ended", time(alarm.ended_at)),
        ("counted in", alarm.part_of.clone()),
        ("looks after", alarm.acknowledged_by.clone()),
        ("note", alarm.note.clone()),
        ("silenced", time(alarm.silenced_until)),
        ("code", alarm.code.clone()),
    ];
    output::fields(&rows)
}

fn silences_text(silences: &[api::AlarmSilence]) -> String {
    if silences.is_empty() {
        return "no silence".to_owned();
    }
    let rows = silences.iter().map(|silence| {
        let api::AlarmSilence { number, code, selector, until, reason, by, .. } = silence.clone();
        let or_all = |text: String| if text.is_empty() { "all".to_owned() } else { text };
        [number.to_string(), or_all(code), or_all(selector), utc_time(until), by, reason]
    });
    output::table(["silence", "alarms", "place", "until (UTC)", "by", "reason"], &["silence"], rows)
}

fn test_text(reply: &api::TestAlarmsReply) -> String {
    let rows = reply.channels.iter().map(|test| {
        let result = if test.error.is_empty() { "accepted".to_owned() } else { format!("FAILED: {}", test.error) };
        [test.channel.clone(), test.receiver.clone(), result, test.answer.clone()]
    });
    output::table(["channel", "receiver", "result", "answer"], &[], rows)
}

#[cfg(test)]
mod tests {
    use client::testing::FullAnswers;

    use super::*;

    #[test]
    fn an_alarm_is_shown_with_what_to_do_and_who_does_it() {
        let alarm = api::Alarm { ended_at: 0, part_of: String::new(), ..FullAnswers::sample().alarm };
        let text = alarm_text(&alarm);
        for line in ["what to do   repair it", "looks after  li", "state        open, li", "place        station=S1"] {
            assert!(text.contains(line), "{text}");
        }
        assert!(!text.contains("ended"), "{text}");
        assert!(alarms_text(&[alarm], false).contains("CRITICAL"));
    }

    #[test]
    fn a_failed_test_shows_the_error_of_its_channel() {
        let test = |channel: &str, error: &str| api::AlarmTest {
            channel: channel.to_owned(),
            receiver: "there".to_owned(),
            error: error.to_owned(),
            answer: "250 queued".to_owned(),
        };
        let reply = api::TestAlarmsReply { node: 1, channels: vec![test("email", ""), test("mqtt", "refused")] };
        let text = test_text(&reply);
        assert!(text.contains("accepted") && text.contains("250 queued") && text.contains("FAILED: refused"), "{text}");
    }
}
