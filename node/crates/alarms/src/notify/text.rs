//! A notice in words for people, and as JSON for programs.

use message_codes::one_line;
use plant_state::alarms::{Alarm, EventKind};
use serde_json::{Value, json};
use status::names::plant_time;

use super::Notice;

const fn severity(alarm: &Alarm) -> &'static str {
    alarm.trouble.severity.name()
}

/// What happened, for programs.
const fn kind(notice: &Notice) -> &'static str {
    match notice.event.kind {
        _ if notice.is_test => "test",
        EventKind::Opened => "opened",
        EventKind::Worse => "worse",
        EventKind::Acknowledged => "acknowledged",
        EventKind::Ended => "ended",
        EventKind::Reminder => "reminder",
    }
}

fn place(alarm: &Alarm) -> String {
    alarm.trouble.place.iter().map(|(name, value)| format!("{name} {value}")).collect::<Vec<_>>().join(", ")
}

/// One line: what, where, how many.
pub fn title(notice: &Notice) -> String {
    let alarm = &notice.event.alarm;
    let state = match notice.event.kind {
        _ if notice.is_test => "test".to_owned(),
        EventKind::Opened => severity(alarm).to_owned(),
        EventKind::Worse => format!("now {}", severity(alarm)),
        EventKind::Acknowledged => "acknowledged".to_owned(),
        EventKind::Reminder => format!("still {}, not acknowledged", severity(alarm)),
        EventKind::Ended if is_over(alarm) => "over".to_owned(),
        EventKind::Ended => "part of a larger alarm".to_owned(),
    };
    format!("{state}: {}", one_line(&alarm.trouble.what))
}

fn is_over(alarm: &Alarm) -> bool {
    alarm.end.as_ref().is_none_or(|end| end.part_of.is_empty())
}

/// Everything that whoever has to act needs.
pub fn body(notice: &Notice) -> String {
    lines(notice).join("\n")
}

/// The title, and the other lines of the body.
pub fn lines(notice: &Notice) -> Vec<String> {
    let (alarm, number) = (&notice.event.alarm, notice.event.number);
    let mut lines = vec![title(notice)];
    let mut line = |name: &str, value: String| {
        if !value.is_empty() {
            lines.push(format!("  {name:<11} {}", one_line(&value)));
        }
    };
    line("where", place(alarm));
    if !notice.is_test {
        line("since", plant_time(alarm.trouble.since, &notice.zone));
    }
    if let Some(end) = &alarm.end {
        line("ended", plant_time(end.at, &notice.zone));
        line("counted in", end.part_of.clone());
    } else {
        line("what to do", alarm.trouble.remedy.clone());
    }
    if let Some(acknowledged) = &alarm.acknowledged {
        let note = if acknowledged.note.is_empty() { String::new() } else { format!(": {}", acknowledged.note) };
        line("looks after", format!("{}{note}", acknowledged.by));
    }
    if notice.is_listed() {
        line("alarm", format!("{number}, see `hearth alarm show {number}`"));
    }
    line("console", link(notice).unwrap_or_default());
    lines
}

/// The address of the list of alarms in the console, or of the page with the curve where the alarm has one.
fn link(notice: &Notice) -> Option<String> {
    let list = format!("{}/alarms", notice.console.as_ref()?.trim_end_matches('/'));
    Some(if notice.event.alarm.trouble.is_broken_rule() { format!("{list}/{}", notice.event.number) } else { list })
}

/// For programs: docs/operate/alarms.md explains the fields.
pub fn message(notice: &Notice) -> Value {
    let Notice { cluster_id, cluster_name, number, event, .. } = notice;
    let trouble = &event.alarm.trouble;
    let acknowledged = event.alarm.acknowledged.as_ref();
    let end = event.alarm.end.as_ref();
    json!({
        "id": notice.id(),
        "event": number,
        "kind": kind(notice),
        "at": event.at.0,
        "cluster": { "id": cluster_id, "name": cluster_name },
        "text": title(notice),
        "link": link(notice),
        "alarm": {
            "number": event.number,
            "state": if end.is_some() { "ended" } else { "open" },
            "severity": severity(&event.alarm),
            "code": trouble.code,
            "parameters": trouble.parameters,
            "what": trouble.what,
            "remedy": trouble.remedy,
            "place": trouble.place,
            "since": trouble.since.0,
            "opened_at": event.alarm.opened_at.0,
            "ended_at": end.map_or(0, |end| end.at.0),
            "part_of": end.map_or("", |end| end.part_of.as_str()),
            "acknowledged_at": acknowledged.map_or(0, |by| by.at.0),
            "acknowledged_by": acknowledged.map_or("", |by| by.by.as_str()),
            "note": acknowledged.map_or("", |by| by.note.as_str()),
        },
    })
}

#[cfg(test)]
mod tests {
    use plant_state::UnixMillis;
    use plant_state::alarms::{Acknowledgement, End};

    use super::*;
    use crate::notify::testing::notice;

    #[test]
    fn a_message_says_what_is_wrong_where_since_when_and_what_to_do() {
        let expected = "\
critical: 20 meters are silent: line L7: there is no answer
  where       station S1
  since       2026-01-01 00:00 UTC
  what to do  check the bus's power and wiring
  alarm       17, see `hearth alarm show 17`
  console     https://hearth.example.com:7400/alarms";
        assert_eq!(body(&notice(5, EventKind::Opened)), expected);
    }

    #[test]
    fn an_end_says_when_it_was_and_who_looked_after_it() {
        let mut notice = notice(6, EventKind::Ended);
        let at = UnixMillis(1_767_226_000_000);
        notice.event.alarm.end = Some(End { at, part_of: String::new() });
        let (by, note) = ("li".to_owned(), "drives there".to_owned());
        notice.event.alarm.acknowledged = Some(Acknowledgement { at, by, note });
        let body = body(&notice);
        assert!(body.starts_with("over: 20 meters are silent"), "{body}");
        assert!(body.contains("ended       2026-01-01 00:06 UTC") && body.contains("li: drives there"), "{body}");
        assert!(!body.contains("what to do"), "{body}");
    }

    #[test]
    fn times_are_those_of_the_plant() {
        let body = body(&Notice { zone: "Asia/Shanghai".to_owned(), ..notice(5, EventKind::Opened) });
        assert!(body.contains("since       2026-01-01 08:00 Asia/Shanghai"), "{body}");
    }

    #[test]
    fn a_program_finds_the_number_by_which_it_drops_repetitions() {
        let message = message(&notice(5, EventKind::Opened));
        for (field, expected) in [
            ("/id", json!("c0ffee-5")),
            ("/kind", json!("opened")),
            ("/alarm/number", json!(17)),
            ("/alarm/place/station", json!("S1")),
        ] {
            assert_eq!(message.pointer(field), Some(&expected), "{field}");
        }
    }
}
