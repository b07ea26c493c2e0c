//! The live screen, as it is drawn.
//!
//! ```text
//!   summary      leader, lines, polls/s, stored, backlog, database
//!   nodes        one row each, the selected one marked
//!   events       the newest at the bottom
//!   keys
//! ```

use std::time::Duration;

use api_messages::admin::{Node, NodeHealth, NodeRole, database_status};
use ratatui::Frame;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::{Color, Modifier, Style};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Paragraph, Row, Table};

use super::client::NodeProcess;
use super::events::Event;
use super::operations::browser_address;
use super::view::ClusterView;

/// A view older than this is called old.
const OLD: Duration = Duration::from_secs(2);
/// The keys, as shown.
const KEYS: &str =
    " ↑↓ select  k kill  l kill leader  r restart all  a add node  d database  s supply  p pressure  v valve  q quit";

/// What is drawn.
#[derive(Debug)]
pub(super) struct Content<'a> {
    pub(super) view: Option<&'a ClusterView>,
    pub(super) processes: &'a [NodeProcess],
    /// The newest first.
    pub(super) events: &'a [Event],
    /// Which row the keys are about.
    pub(super) selected: usize,
    /// Since the demo began.
    pub(super) elapsed: Duration,
    /// For the web console.
    pub(super) password: &'a str,
}

pub(super) fn draw(frame: &mut Frame<'_>, content: &Content<'_>) {
    let nodes = u16::try_from(content.processes.len()).unwrap_or(u16::MAX).saturating_add(3);
    let heights = [Constraint::Length(4), Constraint::Length(nodes), Constraint::Min(3), Constraint::Length(1)];
    let [top, middle, bottom, keys] = Layout::vertical(heights).areas(frame.area());
    frame.render_widget(summary(content), top);
    frame.render_widget(table(content), middle);
    frame.render_widget(events(content, bottom), bottom);
    frame.render_widget(Paragraph::new(KEYS).style(Style::new().add_modifier(Modifier::REVERSED)), keys);
}

fn framed(title: &'static str) -> Block<'static> {
    Block::bordered().title(title)
}

/// Where the web console is: on any node that runs.
fn browser(content: &Content<'_>) -> String {
    let running = content.processes.iter().find(|process| process.pid.is_some());
    running.map_or_else(String::new, |node| {
        format!(" in a browser: {} ", browser_address(&node.address.to_string(), content.password))
    })
}

fn color(is_good: bool) -> Style {
    Style::new().fg(if is_good { Color::Green } else { Color::Red })
}

fn summary<'a>(content: &Content<'a>) -> Paragraph<'a> {
    let clock = Span::raw(format!("{:>4} s  ", content.elapsed.as_secs()));
    let Some(view) = content.view else {
        return Paragraph::new(Line::from(vec![clock, Span::raw("no node has said how the cluster is")]))
            .block(framed(" hearth "));
    };
    let lines = view.status.lines.unwrap_or_default();
    let age = view.asked.elapsed();
    let leader = view.leader().map_or_else(|| "no leader".to_owned(), |node| format!("{} leads", node.name));
    let held = format!("{}/{} lines held, {} moving", lines.held, lines.total, lines.moving);
    let first = Line::from(vec![
        clock,
        Span::styled(format!("{leader}, term {}  ", view.status.term), color(view.leader().is_some())),
        Span::styled(held, color(lines.held == lines.total)),
        Span::raw(format!("  {} meters", view.status.meters)),
        Span::styled(if age > OLD { format!("  {} s old", age.as_secs()) } else { String::new() }, color(false)),
    ]);
    let second = Line::from(vec![
        Span::raw(format!("        {:.0} polls/s  {} stored  ", view.polls_per_second, view.stored)),
        Span::raw(format!("{} waiting in spools  ", view.backlog())),
        database(view),
    ]);
    Paragraph::new(vec![first, second]).block(framed(" hearth ").title_bottom(browser(content)))
}

fn database(view: &ClusterView) -> Span<'static> {
    let state = view
        .status
        .database
        .as_ref()
        .map_or(database_status::State::Unspecified, api_messages::admin::DatabaseStatus::state);
    let word = match state {
        database_status::State::Ok => "database up",
        database_status::State::Connecting => "database connecting",
        database_status::State::Unreachable => "database away",
        database_status::State::Refused => "database refuses",
        database_status::State::Stalled => "database stalled",
        database_status::State::None => "no database",
        database_status::State::Unspecified => "database unknown",
    };
    Span::styled(word, color(state == database_status::State::Ok))
}

fn table<'a>(content: &Content<'a>) -> Table<'a> {
    let head = Row::new(["", "node", "process", "role", "health", "lines", "exchanges", "accepted", "missed", "spool"]);
    let rows = content.processes.iter().enumerate().map(|(index, process)| {
        let node = content.view.and_then(|view| view.node(&process.name));
        let style = color(process.pid.is_some() && node.is_none_or(|node| node.health() == NodeHealth::Alive));
        Row::new(cells(process, node, index == content.selected)).style(style)
    });
    let widths = [1, 9, 9, 8, 8, 6, 10, 9, 8, 8].map(Constraint::Length);
    Table::new(rows, widths).header(head.style(Style::new().add_modifier(Modifier::BOLD))).block(framed(" nodes "))
}

fn cells(process: &NodeProcess, node: Option<&Node>, is_selected: bool) -> Vec<String> {
    let report = node.and_then(|node| node.report.clone()).unwrap_or_default();
    let mark = if is_selected { ">" } else { "" };
    let pid = process.pid.map_or_else(|| "killed".to_owned(), |pid| pid.to_string());
    vec![
        mark.to_owned(),
        process.name.clone(),
        pid,
        node.map_or("-", |node| role(node.role())).to_owned(),
        node.map_or("-", |node| health(node.health())).to_owned(),
        node.map_or(0, |node| node.lines_held).to_string(),
        report.exchanges.to_string(),
        report.readings_accepted.to_string(),
        report.readings_missed.to_string(),
        report.spool_records.to_string(),
    ]
}

const fn role(role: NodeRole) -> &'static str {
    match role {
        NodeRole::Leader => "leader",
        NodeRole::Voter => "voter",
        NodeRole::Learner => "learner",
        NodeRole::Joining => "joining",
        NodeRole::Unspecified => "-",
    }
}

const fn health(health: NodeHealth) -> &'static str {
    match health {
        NodeHealth::Alive => "alive",
        NodeHealth::Suspect => "suspect",
        NodeHealth::Dead => "dead",
        NodeHealth::Unspecified => "-",
    }
}

fn events<'a>(content: &Content<'a>, area: Rect) -> Paragraph<'a> {
    let room = usize::from(area.height.saturating_sub(2));
    let shown = content.events.iter().take(room).rev().map(|event| Line::raw(event.line()));
    Paragraph::new(shown.collect::<Vec<_>>()).block(framed(" events "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::demo::view::samples;
    use ratatui::Terminal;
    use ratatui::backend::TestBackend;
    use std::net::SocketAddr;

    fn drawn(content: &Content<'_>) -> String {
        let mut terminal = Terminal::new(TestBackend::new(120, 24)).expect("a terminal");
        terminal.draw(|frame| draw(frame, content)).expect("a drawing");
        terminal.backend().to_string()
    }

    fn process(number: u16, pid: Option<u32>) -> NodeProcess {
        NodeProcess {
            name: format!("node-{number}"),
            address: SocketAddr::from(([127, 0, 0, 1], 20_000 + number)),
            pid,
        }
    }

    #[test]
    fn the_screen_shows_nodes_roles_lines_rates_backlog_events_and_keys() {
        let view = samples::view();
        let processes = [process(1, Some(4711)), process(2, Some(4712)), process(3, None)];
        let events = [Event { after: Duration::from_secs(9), text: "node-3 killed   $ kill -9 4713".to_owned() }];
        let content = Content {
            view: Some(&view),
            processes: &processes,
            events: &events,
            selected: 1,
            elapsed: Duration::from_secs(12),
            password: "5ec3e7",
        };
        let text = drawn(&content);
        for part in [
            "node-1 leads, term 2",
            "40/40 lines held",
            "80 polls/s",
            "4711 stored",
            "6 waiting in spools",
            "database up",
            "in a browser: https://127.0.0.1:20001/#demo:5ec3e7",
            "4711      leader",
            ">node-2",
            "killed",
            "$ kill -9 4713",
            "q quit",
        ] {
            assert!(text.replace("> node-2", ">node-2").contains(part), "{part} in\n{text}");
        }
    }

    #[test]
    fn before_anything_is_known_the_screen_says_so() {
        let content =
            Content { view: None, processes: &[], events: &[], selected: 0, elapsed: Duration::ZERO, password: "" };
        assert!(drawn(&content).contains("no node has said"));
    }

    #[test]
    fn an_old_view_is_called_old() {
        let mut view = samples::view();
        view.asked =
            std::time::Instant::now().checked_sub(Duration::from_secs(7)).expect("a clock past its first seconds");
        let content = Content {
            view: Some(&view),
            processes: &[],
            events: &[],
            selected: 0,
            elapsed: Duration::ZERO,
            password: "",
        };
        assert!(drawn(&content).contains("7 s old"));
    }
}
