//! The lanes of the report, as SVG on one time axis: faults, leaders, the sender on each line, the backlog, and violations.

use std::collections::BTreeMap;

use super::{Summary, escape};
use crate::suite::check::Evidence;
use crate::suite::fault::Group;
use crate::suite::history::{Injected, Ms, Span};

/// Pixels.
const LANE: f64 = 18.0;
const LABELS: f64 = 110.0;
const WIDTH_MIN: f64 = 1_100.0;
const SECOND_MIN: f64 = 5.0;
const CHARACTER: f64 = 6.2;
/// A line whose sender has paused for longer is drawn as unused.
const PAUSE: Ms = 4_500;
const NODE_COLOURS: [&str; 10] =
    ["#4477aa", "#e69f00", "#44aa99", "#aa4499", "#88ccee", "#999933", "#332288", "#cc6677", "#117733", "#882255"];
const RED: &str = "#c0262d";
const GREY: &str = "#e3e7ec";

struct Drawing {
    span: Span,
    /// Pixels for each ms.
    scale: f64,
    /// The top of the lane that is being drawn.
    y: f64,
    labels: String,
    shapes: String,
}

pub fn draw(summary: &Summary, evidence: &Evidence) -> String {
    let history = evidence.history;
    let length = (history.span.to - history.span.from).max(1) as f64;
    let scale = (WIDTH_MIN / length).max(SECOND_MIN / 1e3);
    let mut drawing = Drawing { span: history.span, scale, y: LANE, labels: String::new(), shapes: String::new() };
    let colours: BTreeMap<_, _> = history.nodes.values().map(String::as_str).zip(NODE_COLOURS).collect();
    let colour = |node: &str| colours.get(node).copied().unwrap_or(GREY);

    drawing.faults(&history.faults);
    for episode in &history.episodes {
        let healing = Span::new(episode.span.to, episode.healed.unwrap_or(history.span.to));
        drawing.bar(healing, if episode.healed.is_some() { "#b9c2cd" } else { RED }, "healing");
    }
    drawing.end_lane("Healing", 1.3);
    for (node, span) in stretches(
        history.states.iter().filter(|state| state.is_leader).map(|state| (state.node.as_str(), state.at)),
        1_100,
    ) {
        drawing.bar(span.widened(0, 500), colour(node), node);
    }
    drawing.end_lane("Leader", 1.5);
    for (line, exchanges) in evidence.lines() {
        for (node, span) in stretches(exchanges.iter().map(|exchange| (exchange.node, exchange.at)), PAUSE) {
            drawing.bar(span.widened(0, 200), colour(node), node);
        }
        drawing.end_lane(line, 1.0);
    }
    let slots = super::count(history.tables.missed.iter().map(|mark| mark.slot_ms / 2_000 * 2_000));
    drawing.area(
        "Missed slots",
        "#667080",
        slots.into_iter().map(|(slot, marks)| (Span::new(slot, slot + 2_000), marks as u64)),
    );
    let statuses = history.statuses.iter().filter(|status| !status.leader.is_empty());
    let backlog = statuses
        .map(|status| (Span::new(status.at, status.at + 500), status.members.iter().map(|node| node.spooled).sum()));
    drawing.area("Backlog", "#667080", backlog);
    for verdict in summary.broken() {
        for violation in &verdict.findings.violations {
            drawing.bar(Span::at(violation.at), RED, &violation.evidence);
        }
        drawing.end_lane(verdict.promise.name, 1.0);
    }
    let legend: String =
        colours.iter().map(|(node, colour)| format!(r#"<i style="background:{colour}"></i>{node}"#)).collect();
    let (axis, width, height) = (drawing.axis(), length * scale + LABELS, drawing.y);
    format!(
        r#"<div class="timeline"><svg width="{LABELS}" height="{height}">{}</svg>
<div><svg width="{width:.0}" height="{height}" role="img" aria-label="Timeline of the run">{axis}{}</svg></div></div>
<p class="legend">The leader, and the node that sends on each line:{legend}</p>"#,
        drawing.labels, drawing.shapes
    )
}

/// Joins consecutive moments of one node that are at most `gap` apart.
fn stretches<'a>(moments: impl Iterator<Item = (&'a str, Ms)>, gap: Ms) -> Vec<(&'a str, Span)> {
    let mut joined: Vec<(&str, Span)> = Vec::new();
    for (node, at) in moments {
        match joined.last_mut().filter(|(last, span)| *last == node && at - span.to <= gap) {
            Some((_, span)) => span.to = at,
            None => joined.push((node, Span::at(at))),
        }
    }
    joined
}

const fn colour_of(group: Group) -> &'static str {
    match group {
        Group::Process => "#f4b6b0",
        Group::Network => "#b5d3f0",
        Group::Clock => "#f3e0a0",
        Group::Disk => "#dcc3a5",
        Group::Database => "#d3c2ee",
        Group::Operator => "#bfe3c4",
        Group::Meters | Group::Broker => "#d5dae0",
    }
}

impl Drawing {
    fn x(&self, moment: Ms) -> f64 {
        (moment.clamp(self.span.from, self.span.to) - self.span.from) as f64 * self.scale
    }

    fn end_lane(&mut self, label: &str, lanes: f64) {
        self.labels += &format!(r#"<text y="{:.0}">{}</text>"#, self.y + 12.0, escape(label));
        self.y += lanes * LANE;
    }

    fn rectangle(&mut self, span: Span, top: f64, height: f64, colour: &str, title: &str) {
        let (x, seconds) = (self.x(span.from), |moment: Ms| (moment - self.span.from) as f64 / 1e3);
        let (width, from, to) = ((self.x(span.to) - x).max(2.0), seconds(span.from), seconds(span.to));
        self.shapes += &format!(
            r#"<rect x="{x:.1}" y="{top:.1}" width="{width:.1}" height="{height:.1}" fill="{colour}"><title>{from:.1} to {to:.1} s: {}</title></rect>"#,
            escape(title)
        );
    }

    fn bar(&mut self, span: Span, colour: &str, title: &str) {
        self.rectangle(span, self.y + 1.0, LANE - 4.0, colour, title);
    }

    /// Each fault goes into the first row that has room for it and its name.
    fn faults(&mut self, faults: &[Injected]) {
        let (mut sorted, mut ends) = (Vec::from_iter(faults), vec![f64::MIN]);
        sorted.sort_by_key(|injected| injected.span.from);
        for injected in sorted {
            let (x, name) = (self.x(injected.span.from), format!("{} {}", injected.fault, injected.target));
            let end = self.x(injected.span.to).max(x + CHARACTER * name.len() as f64) + 4.0;
            let row = ends.iter().position(|taken| *taken <= x).unwrap_or(ends.len());
            ends.splice(row..ends.len().min(row + 1), [end]);
            let top = self.y + row as f64 * LANE;
            self.rectangle(injected.span, top + 1.0, LANE - 3.0, colour_of(injected.fault.group()), &name);
            self.shapes += &format!(
                r#"<text x="{:.1}" y="{:.0}" pointer-events="none">{}</text>"#,
                x + 3.0,
                top + 12.0,
                escape(&name)
            );
        }
        self.end_lane("Faults", ends.len() as f64);
    }

    /// Columns, scaled to the highest.
    fn area(&mut self, label: &str, colour: &str, columns: impl Iterator<Item = (Span, u64)>) {
        let columns: Vec<_> =
            columns.filter(|(span, value)| *value > 0 && self.span.widened(0, -5_000).has(span.from)).collect();
        let most = columns.iter().map(|(_, value)| *value).max().unwrap_or(0);
        self.y += LANE / 2.0;
        for (span, value) in columns {
            let height = 2.0 * LANE * value as f64 / most as f64;
            self.rectangle(span, self.y + 2.0 * LANE - height, height, colour, &value.to_string());
        }
        self.end_lane(label, 0.8);
        self.end_lane(&format!("up to {most}"), 1.4);
    }

    fn axis(&self) -> String {
        let step = [5, 10, 30].into_iter().find(|seconds| f64::from(*seconds) * 1e3 * self.scale >= 70.0).unwrap_or(30);
        let seconds = (0..=(self.span.to - self.span.from) / 1_000).step_by(step as usize);
        let tick = |second: Ms| {
            let (x, bottom) = (self.x(self.span.from + second * 1_000), self.y);
            format!(
                r#"<path d="M{x:.1} 0V{bottom}" stroke="{GREY}"/><text x="{:.1}" y="11">{second} s</text>"#,
                x + 3.0
            )
        };
        seconds.map(tick).collect()
    }
}
