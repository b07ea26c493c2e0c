//! What the live screen shows.
//!
//! ```text
//!   the cluster in three lines
//!   nodes, one row each        readings a second, the newest at the right
//!   problems with their remedies
//!   events, the newest first
//! ```

use std::collections::{HashMap, VecDeque};

use api_messages::admin as api;
use client::format::{count, enum_word, utc_time};
use ratatui::Frame;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::{Color, Modifier, Style};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, BorderType, Paragraph, Row, Sparkline, Table, Wrap};

use crate::status;

/// Seconds that the chart remembers.
const SECONDS_MAX: usize = 300;
/// Between two statuses that are compared.
const SAMPLE_MS: u64 = 900;
/// The rate of a node is that of this span: many meters are read together, and then none for some seconds.
const RATE_MS: u64 = 10_000;

/// What is known of the cluster.
#[derive(Debug, Default)]
pub(super) struct View {
    status: Option<api::StatusReply>,
    /// Why no status comes any more.
    pub(super) lost: Option<String>,
    /// What each node had counted last.
    counted: HashMap<u64, u64>,
    /// Readings since the beginning, by node, at several moments of the last seconds.
    samples: VecDeque<(u64, HashMap<u64, u64>)>,
    /// Readings of all nodes in each second, the newest last.
    seconds: VecDeque<u64>,
}

impl View {
    pub(super) fn add(&mut self, status: api::StatusReply) {
        let (last, mut totals) = self.samples.back().cloned().unwrap_or_default();
        let span = status.at.saturating_sub(last);
        if span >= SAMPLE_MS {
            let mut added = 0;
            for node in &status.nodes {
                // Without a leader nobody tells what the others have counted.
                let Some(report) = &node.report else { continue };
                let now = report.readings_accepted;
                let before = self.counted.insert(node.id, now);
                // A node that was started again counts from zero.
                let more = before.map_or(0, |before| now.checked_sub(before).unwrap_or(now));
                *totals.entry(node.id).or_default() += more;
                added += more;
            }
            if last > 0 {
                let seconds = usize::try_from(span / 1_000).unwrap_or(1).clamp(1, SECONDS_MAX);
                self.seconds.extend(std::iter::repeat_n(added * 1_000 / span, seconds));
                self.seconds.drain(..self.seconds.len().saturating_sub(SECONDS_MAX));
            }
            self.samples.push_back((status.at, totals));
            self.samples.retain(|(at, _)| status.at.saturating_sub(*at) <= RATE_MS);
        }
        self.status = Some(status);
        self.lost = None;
    }

    /// Readings a second of a node, or of all.
    fn rate(&self, node: Option<u64>) -> u64 {
        let (Some((from, first)), Some((to, last))) = (self.samples.front(), self.samples.back()) else { return 0 };
        let total = |totals: &HashMap<u64, u64>| match node {
            Some(node) => totals.get(&node).copied().unwrap_or(0),
            None => totals.values().sum(),
        };
        let span = to.saturating_sub(*from).max(1);
        (total(last).saturating_sub(total(first)) * 1_000 + span / 2) / span
    }
}

const GOOD: Color = Color::Green;
const WARNING: Color = Color::Yellow;
const BAD: Color = Color::Red;
const QUIET: Color = Color::DarkGray;

pub(super) fn draw(frame: &mut Frame<'_>, view: &View) {
    let Some(status) = &view.status else {
        let reason = view.lost.as_deref().unwrap_or("asking the cluster ..");
        return frame.render_widget(Paragraph::new(reason).block(framed(" hearth ")), frame.area());
    };
    let nodes = u16::try_from(status.nodes.len()).unwrap_or(u16::MAX).saturating_add(3).max(7);
    let problems = u16::try_from(status.problems.len().max(1) * 2).unwrap_or(u16::MAX).saturating_add(2).min(12);
    let heights = [
        Constraint::Length(5),
        Constraint::Length(nodes),
        Constraint::Length(problems),
        Constraint::Min(4),
        Constraint::Length(1),
    ];
    let [top, middle, troubles, bottom, keys] = Layout::vertical(heights).areas(frame.area());
    let [left, right] = Layout::horizontal([Constraint::Min(78), Constraint::Percentage(34)]).areas(middle);
    frame.render_widget(summary(view, status), top);
    frame.render_widget(nodes_table(view, status), left);
    draw_rates(frame, view, right);
    frame.render_widget(problems_text(status), troubles);
    frame.render_widget(events(status), bottom);
    frame.render_widget(Paragraph::new(" q quit").style(Style::new().fg(QUIET)), keys);
}

fn framed(title: &str) -> Block<'_> {
    Block::bordered().border_type(BorderType::Rounded).border_style(Style::new().fg(QUIET)).title(title)
}

fn colored(text: impl Into<String>, color: Color) -> Span<'static> {
    Span::styled(text.into(), Style::new().fg(color))
}

fn bold(text: impl Into<String>) -> Span<'static> {
    Span::styled(text.into(), Style::new().add_modifier(Modifier::BOLD))
}

fn summary(view: &View, status: &api::StatusReply) -> Paragraph<'static> {
    let leader = status.nodes.iter().find(|node| node.id == status.leader);
    let leader = leader.map_or_else(|| colored("no leader", BAD), |node| colored(format!("{} leads", node.name), GOOD));
    let now = match &view.lost {
        Some(reason) => colored(format!("{} UTC, {reason}", utc_time(status.at)), BAD),
        None => Span::raw(format!("{} UTC", utc_time(status.at))),
    };
    let lines = status.lines.unwrap_or_default();
    let held = if lines.held == lines.total { GOOD } else { WARNING };
    let database = status.database.clone().unwrap_or_default();
    let is_ok = database.state() == api::database_status::State::Ok;
    let gap = || Span::raw("   ");
    let waiting: u64 =
        status.nodes.iter().filter_map(|node| node.report.as_ref()).map(|report| report.spool_records).sum();
    let text = vec![
        Line::from(vec![bold(status.cluster_name.clone()), gap(), leader, gap(), now]),
        Line::from(vec![
            colored(format!("{} of {} lines held", count(lines.held), count(lines.total)), held),
            gap(),
            Span::raw(format!("meters {}", status::meters(status))),
        ]),
        Line::from(vec![
            colored(
                format!("database {}", enum_word(database.state().as_str_name(), "STATE_")),
                if is_ok { GOOD } else { BAD },
            ),
            gap(),
            Span::raw(format!("{} readings wait in the spools", count(waiting))),
            gap(),
            Span::raw(format!("today {}", status::today(status))),
        ]),
    ];
    Paragraph::new(text).block(framed(" hearth "))
}

fn nodes_table<'a>(view: &View, status: &api::StatusReply) -> Table<'a> {
    let head = Row::new(["node", "role", "health", "up", "lines", "readings/s", "spool", "clock"]);
    let row = |node: &api::Node| {
        let report = node.report.clone().unwrap_or_default();
        let color = match node.health() {
            api::NodeHealth::Alive => Color::Reset,
            api::NodeHealth::Suspect => WARNING,
            _ => BAD,
        };
        let cells = [
            node.name.clone(),
            enum_word(node.role().as_str_name(), "NODE_ROLE_"),
            enum_word(node.health().as_str_name(), "NODE_HEALTH_"),
            status::up(node, status.at),
            count(node.lines_held.into()),
            count(view.rate(Some(node.id))),
            count(report.spool_records),
            format!("{:+} ms", report.clock_offset_ms),
        ];
        Row::new(cells).style(Style::new().fg(color))
    };
    let widths = [Constraint::Min(10)].into_iter().chain([8, 8, 12, 7, 11, 7, 9].map(Constraint::Length));
    let head = head.style(Style::new().add_modifier(Modifier::BOLD));
    Table::new(status.nodes.iter().map(row), widths).header(head).block(framed(" nodes "))
}

fn draw_rates(frame: &mut Frame<'_>, view: &View, area: Rect) {
    let room = usize::from(area.width.saturating_sub(2));
    let shown: Vec<u64> = view.seconds.iter().skip(view.seconds.len().saturating_sub(room)).copied().collect();
    let title = format!(" {} readings/s ", count(view.rate(None)));
    let line = Sparkline::default().data(shown).style(Style::new().fg(Color::Cyan)).block(framed(&title));
    frame.render_widget(line, area);
}

fn problems_text(status: &api::StatusReply) -> Paragraph<'static> {
    if status.problems.is_empty() {
        return Paragraph::new(colored("nothing is wrong", GOOD)).block(framed(" problems "));
    }
    let lines = status.problems.iter().flat_map(|problem| {
        let is_critical = problem.severity() == api::problem::Severity::Critical;
        let color = if is_critical { BAD } else { WARNING };
        [
            Line::from(colored(problem.what.clone(), color)),
            Line::from(colored(format!("  -> {}", problem.remedy), Color::Reset)),
        ]
    });
    Paragraph::new(lines.collect::<Vec<_>>()).wrap(Wrap { trim: false }).block(framed(" problems "))
}

fn events(status: &api::StatusReply) -> Paragraph<'static> {
    let line = |event: &api::Event| {
        Line::from(vec![colored(format!("{}  ", utc_time(event.at)), QUIET), Span::raw(event.text.clone())])
    };
    Paragraph::new(status.events.iter().map(line).collect::<Vec<_>>()).block(framed(" events "))
}

#[cfg(test)]
mod tests {
    use client::testing;
    use ratatui::Terminal;
    use ratatui::backend::TestBackend;

    use super::*;

    fn drawn(view: &View) -> String {
        let mut terminal = Terminal::new(TestBackend::new(130, 34)).expect("a terminal");
        terminal.draw(|frame| draw(frame, view)).expect("a drawing");
        terminal.backend().to_string()
    }

    /// The cluster some seconds later, when node 1 has read so many meters more.
    fn later(seconds: u64, readings: u64) -> api::StatusReply {
        let mut status = testing::status();
        status.at += seconds * 1_000;
        if let Some(report) = status.nodes.first_mut().and_then(|node| node.report.as_mut()) {
            report.readings_accepted += readings;
        }
        status
    }

    #[test]
    fn the_screen_has_nodes_rates_problems_with_remedies_and_events() {
        let mut view = View::default();
        view.add(testing::status());
        view.add(later(2, 160));
        let text = drawn(&view);
        for part in [
            "a leads",
            "98 of 100 lines held",
            "80 readings/s",
            "cannot be reached",
            "-> start it or repair",
            "node 3 (c) is dead",
        ] {
            assert!(text.contains(part), "{part} is not in\n{text}");
        }
    }

    #[test]
    fn a_node_that_was_started_again_has_no_negative_rate() {
        let mut view = View::default();
        view.add(later(0, 5_000));
        view.add(testing::status());
        view.add(later(1, 0));
        view.add(later(2, 50));
        assert!(view.seconds.iter().all(|rate| *rate < 100_000), "{:?}", view.seconds);
    }

    #[test]
    fn before_a_status_and_after_the_last_one_the_screen_says_why_there_is_none() {
        let mut view = View { lost: Some("no node answers".to_owned()), ..View::default() };
        assert!(drawn(&view).contains("no node answers"));
        view.add(testing::status());
        view.lost = Some("no node answers".to_owned());
        let text = drawn(&view);
        assert!(text.contains("no node answers") && text.contains("a leads"), "{text}");
    }
}
