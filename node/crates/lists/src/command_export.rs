//! Commands as a table. Programs may rely on the order of its columns: add at the end.

use api_messages::admin::Command;
use jiff::tz::TimeZone;
use message_codes::words::COMMAND_STATES;

use crate::language::Language;
use crate::local_time::local_time;
use crate::sheet::{Cell, FileTable};

pub fn table(commands: &[Command], language: Language) -> FileTable {
    let header = ["id", "batch", "meter", "action", "asked_by", "asked_utc", "ended_utc", "state", "detail"];
    let utc = |at: u64| {
        let time = local_time(&TimeZone::UTC, at).filter(|_| at > 0);
        time.map(|time| Cell::Time(time).text().into_owned()).unwrap_or_default()
    };
    let row = |command: &Command| {
        let ended = match command.state.as_str() {
            "queued" | "running" => 0,
            _ => command.history.last().map_or(0, |step| step.at),
        };
        let batch = if command.batch == 0 { String::new() } else { command.batch.to_string() };
        let Command { id, meter, action, asked_by, requested_at, state, detail, .. } = command.clone();
        let (action, detail) = (language.action(&action), language.reason(&detail));
        let state = language.word(COMMAND_STATES, &state).to_owned();
        [id.to_string(), batch, meter, action, asked_by, utc(requested_at), utc(ended), state, detail]
            .map(Cell::Text)
            .into()
    };
    FileTable {
        name: language.heading("commands"),
        header: header.map(|name| language.heading(name)).into(),
        rows: commands.iter().map(row).collect(),
    }
}

#[cfg(test)]
mod tests {
    use api_messages::admin::Transition;

    use super::*;

    #[test]
    fn a_file_says_when_a_command_ended_and_nothing_where_it_has_not() {
        let end = Transition { at: 1_767_225_600_000, state: "verified".to_owned(), ..Default::default() };
        let ended = Command { id: 7, state: "verified".to_owned(), history: vec![end], ..Default::default() };
        let running = Command { state: "running".to_owned(), ..ended.clone() };
        let sheet = table(&[ended, running], Language::English);
        let cell = |row: usize| sheet.rows.get(row).and_then(|row| row.get(6)).cloned();
        assert_eq!(cell(0), Some(Cell::Text("2026-01-01 00:00:00".to_owned())));
        assert_eq!(cell(1), Some(Cell::Text(String::new())));
    }
}
