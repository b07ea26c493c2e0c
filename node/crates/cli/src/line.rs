//! `hearth line`: add, import, export, set, list, show, remove, watch and trace lines.

use api_messages::admin as api;
use api_messages::admin::line_condition::State;
use api_messages::admin::list_lines_request::Order;
use clap::{Subcommand, ValueEnum};
use client::confirm::confirm;
use client::failure::Failure;
use client::format::{enum_word, labels_text, utc_time};
use client::json;
use client::output::{List, Out, table};
use client::session::{PAGE_ROWS, Session, all_pages};
use serde_json::json;
use tonic::Response;

use super::import::{self, AddLine, ExportArgs, ImportArgs, SetArgs};
use super::{completion, line_messages, node, trace};

const IMPORT_HELP: &str = "\
The list is CSV, XLSX, XLS or ODS. A row of headings names the columns, in any order and case, also in Chinese or German; --column
says what other headings mean. Titles, totals and harmless columns are ignored.

  name             required; a name that exists changes that line, another one creates a line
  endpoint         required for a new line: tcp://HOST:PORT, rfc2217://HOST:PORT (telnet), udp://HOST:PORT,
                   modbus-tcp://HOST:PORT, serial:///dev/NAME or dialin://ID (a DTU); for meters that push
                   push://, mqtt://HOST:PORT/TOPIC or a receiver: see `hearth radio --help`

Optional:
  baud, parity     2400 and even by default
  stop_bits        1 or 2; 1 by default
  extra_answer_ms  milliseconds added to the protocol's response timeout
  repeats          retries of a request without a response: 0 to 5, 2 by default
  requires         labels that a node must have to hold the line: name=value;name=value
  schedule         default schedule of its meters: every 15m in season; daily 00:00
  region, station, community, building, unit, household
                   where the line is; its meters inherit this
  labels           any other labels, which its meters inherit too: name=value;name=value

What a column of the file says is set; an empty cell removes it. Columns that the file does not have stay as they are, or go back
to their defaults with --replace.

`hearth line export` writes such a file.";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Add one line: hearth line add cellar 10.0.0.7:4001
    Add(AddLine),
    /// Create or update lines from a CSV file or spreadsheet
    #[command(after_help = IMPORT_HELP)]
    Import(ImportArgs),
    /// Export lines, for editing and importing again
    Export(ExportArgs),
    /// Change one line, or many: hearth line set --for station=S1 baud=9600
    ///
    /// The columns are those of the import.
    Set(SetArgs),
    /// List lines
    ///
    /// LOAD is how much of the available time reading the line's meters takes; above 100 % some readings are late or missed.
    List {
        /// Only lines held by this node: its id or name
        #[arg(long, value_name = "NODE")]
        node: Option<String>,
        /// Only lines that are down, with the time and the reason; also those that no node holds
        #[arg(long)]
        down: bool,
        /// Only lines that match this selector, such as station=S1,building=12*
        #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
        selector: String,
        /// Only lines that have all these words in their name, endpoint or labels: "garden 12"
        #[arg(long, value_name = "WORDS", default_value = "", hide_default_value = true)]
        search: String,
        /// The order of the lines
        #[arg(long, value_enum, default_value = "name")]
        sort: LineOrder,
        /// Only lines whose name contains this text
        #[arg(default_value = "", hide_default_value = true)]
        name: String,
    },
    /// Show a line: whether it is up, which node holds it and why, and what became of pushed messages
    Show {
        /// Name of the line, or #ID
        #[arg(add = completion::lines())]
        name: String,
    },
    /// List DTUs (dial-in gateways) that have connected but have no line
    Unregistered,
    /// Remove a line that has no meters
    Remove {
        /// Name of the line, or #ID
        #[arg(add = completion::lines())]
        name: String,
        /// Remove it without asking
        #[arg(long, short)]
        yes: bool,
    },
    /// Watch lines move between nodes
    Watch {
        /// First show where every line is now
        #[arg(long)]
        present: bool,
    },
    /// Show a line's live traffic, as bytes and decoded
    #[command(
        after_help = "Each row shows: the time (UTC), -> sent or <- received, the reason (poll, read-back, command, \
                            scan or history) with the meter, the frame in words, and its bytes. Bytes that are no frame are shown as \
                            noise."
    )]
    Trace(trace::Args),
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum LineOrder {
    Name,
    /// Lines that are down, then overloaded ones, then those with the most silent meters
    Worst,
    /// By station, community and building
    Place,
    Node,
}

impl From<LineOrder> for Order {
    fn from(order: LineOrder) -> Self {
        match order {
            LineOrder::Name => Self::Unspecified,
            LineOrder::Worst => Self::Worst,
            LineOrder::Place => Self::Place,
            LineOrder::Node => Self::Node,
        }
    }
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Add(args) => import::add_line(args, session, out).await,
        Command::Import(args) => import::import::<api::LineSpec>(&args, session, out).await,
        Command::Export(args) => import::export(&args, &specs(session, &args.selector).await?),
        Command::Set(args) => {
            let selected = match &args.selector {
                Some(selector) => Some(specs(session, selector).await?.into_iter().map(|spec| spec.name).collect()),
                None => None,
            };
            import::set::<api::LineSpec>(&args, selected, session, out).await
        }
        Command::List { node, down, selector, search, sort, name } => {
            let node = match node {
                Some(node) => node::find(&session.status(false).await?, &node)?.id,
                None => 0,
            };
            let request = api::ListLinesRequest {
                node,
                down,
                selector,
                search,
                order: Order::from(sort).into(),
                name_contains: name,
                with_condition: true,
                ..Default::default()
            };
            let lines = list(session, &request).await?;
            let blank = api::Line { condition: Some(api::LineCondition::default()), ..Default::default() };
            out.list(&List { blank, ..List::of("lines", &lines) }, || lines_text(&lines, down, out))
        }
        Command::Show { name } => {
            let line = get(session, name).await?;
            out.show(|| json::message(&line), || line_text(&line))
        }
        Command::Unregistered => unregistered_units(session, out).await,
        Command::Remove { name, yes } => {
            let line = get(session, name.clone()).await?;
            confirm(&line_in_words(&line), "be removed", yes)?;
            let request = api::RemoveLineRequest { name: name.clone(), key: String::new() };
            session.lines().remove(request).await.map_err(Failure::of_change)?;
            eprintln!("line {name} is removed");
            Ok(())
        }
        Command::Watch { present } => {
            let request = api::WatchLinesRequest { send_present: present };
            let mut stream = session.lines().watch(request).await.map_err(Failure::of_read)?.into_inner();
            while let Some(line) = stream.message().await.map_err(Failure::of_read)? {
                out.item(|| json::message(&line), || change_text(&line))?;
            }
            Ok(())
        }
        Command::Trace(args) => trace::run(&args, session, out).await,
    }
}

async fn get(session: &Session, name: String) -> Result<api::Line, Failure> {
    let reply = session.lines().get(api::GetLineRequest { name }).await;
    reply.map(Response::into_inner).map_err(Failure::of_read)
}

async fn list(session: &Session, request: &api::ListLinesRequest) -> Result<Vec<api::Line>, Failure> {
    all_pages(async |page_token| {
        let request = api::ListLinesRequest { limit: PAGE_ROWS, page_token, ..request.clone() };
        let page = session.lines().list(request).await.map_err(Failure::of_read)?.into_inner();
        Ok((page.lines, page.next_page_token))
    })
    .await
}

/// The lines as they were imported.
async fn specs(session: &Session, selector: &str) -> Result<Vec<api::LineSpec>, Failure> {
    let request = api::ListLinesRequest { selector: selector.to_owned(), ..Default::default() };
    Ok(list(session, &request).await?.into_iter().filter_map(|line| line.spec).collect())
}

fn phase(line: &api::Line) -> String {
    enum_word(line.phase().as_str_name(), "PHASE_")
}

/// The node, or from which node to which while the line moves.
fn owner(line: &api::Line) -> String {
    match (line.node, line.to) {
        (0, _) => "-".to_owned(),
        (node, 0) => node.to_string(),
        (node, to) => format!("{node} -> {to}"),
    }
}

fn lines_text(lines: &[api::Line], down: bool, out: Out) -> String {
    match (down, out.is_wide()) {
        (true, _) => down_lines_table(lines),
        (false, true) => wide_lines_table(lines),
        (false, false) => lines_table(lines),
    }
}

fn state_word(line: &api::Line) -> String {
    let word = match line.condition.as_ref().map(api::LineCondition::state) {
        Some(State::Up) => "up",
        Some(State::Down) => "down",
        Some(State::Unspecified) | None => "-",
    };
    word.to_owned()
}

fn lines_table(lines: &[api::Line]) -> String {
    let row = |line: &api::Line| {
        let spec = line.spec.clone().unwrap_or_default();
        let (meters, labels) = (line.meters.to_string(), labels_text(&spec.labels));
        [spec.name, spec.endpoint, state_word(line), owner(line), meters, load(line), labels]
    };
    let header = ["NAME", "ENDPOINT", "STATE", "NODE", "METERS", "LOAD", "LABELS"];
    table(header, &["METERS", "LOAD"], lines.iter().map(row))
}

fn wide_lines_table(lines: &[api::Line]) -> String {
    let row = |line: &api::Line| {
        let spec = line.spec.clone().unwrap_or_default();
        [
            spec.name,
            spec.endpoint,
            state_word(line),
            phase(line),
            owner(line),
            line.epoch.to_string(),
            line.meters.to_string(),
            load(line),
            spec.schedule,
            labels_text(&spec.labels),
        ]
    };
    let header = ["NAME", "ENDPOINT", "STATE", "PHASE", "NODE", "EPOCH", "METERS", "LOAD", "SCHEDULE", "LABELS"];
    table(header, &["EPOCH", "METERS", "LOAD"], lines.iter().map(row))
}

fn down_lines_table(lines: &[api::Line]) -> String {
    let row = |line: &api::Line| {
        let (spec, condition) = (line.spec.clone().unwrap_or_default(), line.condition.clone().unwrap_or_default());
        let node = if line.node == 0 { "-".to_owned() } else { line.node.to_string() };
        let (meters, silent) = (line.meters.to_string(), condition.silent.to_string());
        let (since, answered) = (utc_time(condition.since), utc_time(condition.answered_at));
        [spec.name, spec.endpoint, node, since, meters, silent, answered, condition.why]
    };
    let header = ["NAME", "ENDPOINT", "NODE", "DOWN SINCE (UTC)", "METERS", "SILENT", "LAST ANSWER (UTC)", "WHY"];
    table(header, &["METERS", "SILENT"], lines.iter().map(row))
}

/// Percent, rounded up: a load that is just above 100 % is not shown as 100.
fn load(line: &api::Line) -> String {
    line.load_permille.map_or_else(String::new, |permille| format!("{} %", permille.div_ceil(10)))
}

fn line_text(line: &api::Line) -> String {
    let spec = line.spec.clone().unwrap_or_default();
    let condition = line.condition.clone().unwrap_or_default();
    let since = utc_time(condition.since);
    let state = match condition.state() {
        State::Up if condition.why.is_empty() => format!("up since {since} UTC"),
        State::Up => format!("up since {since} UTC, but {}", condition.why),
        State::Down => format!("down since {since} UTC: {}", condition.why),
        State::Unspecified => format!("not known: {}", condition.why),
    };
    let answered = match condition.answered_at {
        0 => "no meter yet since this node holds the line".to_owned(),
        at => format!("{} UTC by {}", utc_time(at), condition.answered_by_name),
    };
    let silent = if condition.silent == 0 { String::new() } else { format!(", {} of them silent", condition.silent) };
    let stop_bits = if spec.stop_bits == 2 { "2 stop bits" } else { "1 stop bit" };
    let has_port = !line.listens || spec.endpoint.contains(":///dev/");
    let port =
        if has_port { format!(", {} bit/s, parity {}, {stop_bits}", spec.baud, spec.parity) } else { String::new() };
    [
        format!("line      {} (id {})", spec.name, line.id),
        format!("endpoint  {}{port}", spec.endpoint),
        format!("answers   {} ms more than the standard, {} repeats", spec.extra_answer_ms, spec.repeats.unwrap_or(0)),
        format!("state     {state}"),
        format!("answered  {answered}"),
        format!("requires  {}", labels_text(&spec.requires)),
        format!("labels    {}", labels_text(&spec.labels)),
        format!("schedule  {}", if spec.schedule.is_empty() { "none of its own" } else { spec.schedule.as_str() }),
        format!("meters    {}{silent}", line.meters),
        format!("load      {} of the time in which they have to be read", load(line)),
        format!("owner     {}, {}, epoch {}, since {} UTC", owner(line), phase(line), line.epoch, utc_time(line.since)),
        format!("why       {}", line.why),
    ]
    .into_iter()
    .filter(|row| !(line.listens && OF_POLLING.iter().any(|name| row.starts_with(name))))
    .map(|row| row.trim_end().to_owned())
    .chain(line.messages.as_ref().map(line_messages::text))
    .collect::<Vec<_>>()
    .join("\n")
}

/// The rows that say nothing about a line that listens.
const OF_POLLING: [&str; 3] = ["answers", "answered", "load"];

fn change_text(line: &api::Line) -> String {
    let name = line.spec.as_ref().map(|spec| spec.name.as_str()).unwrap_or_default();
    let (since, phase) = (utc_time(line.since), phase(line));
    format!("{since}  {name}  {phase}  node {}  epoch {}  {}", owner(line), line.epoch, line.why)
}

fn line_in_words(line: &api::Line) -> String {
    let spec = line.spec.clone().unwrap_or_default();
    format!("line {} ({}) with {} meters", spec.name, spec.endpoint, line.meters)
}

async fn unregistered_units(session: &Session, out: Out) -> Result<(), Failure> {
    let units = units_without_line(&session.status(false).await?);
    let json = |(node, unit): &(u64, api::UnknownUnit)| json!({ "unit": unit.unit, "node": node, "peer": unit.peer, "at": unit.at, "calls": unit.calls });
    out.show(|| json!({ "units": units.iter().map(json).collect::<Vec<_>>() }), || units_table(&units))
}

/// Each with the node it called; the newest call first. Every node reports only its newest.
fn units_without_line(status: &api::StatusReply) -> Vec<(u64, api::UnknownUnit)> {
    let of_node = |node: &api::Node| {
        let units = node.report.clone().unwrap_or_default().unknown_units;
        let id = node.id;
        units.into_iter().map(move |unit| (id, unit))
    };
    let mut units: Vec<_> = status.nodes.iter().flat_map(of_node).collect();
    units.sort_by_key(|(_, unit)| std::cmp::Reverse(unit.at));
    units
}

fn units_table(units: &[(u64, api::UnknownUnit)]) -> String {
    let row = |(node, unit): &(u64, api::UnknownUnit)| {
        [unit.unit.clone(), node.to_string(), unit.peer.clone(), utc_time(unit.at), unit.calls.to_string()]
    };
    table(["UNIT", "NODE", "FROM", "LAST CALL (UTC)", "CALLS"], &["NODE", "CALLS"], units.iter().map(row))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_moving_line_shows_both_nodes() {
        let moving = api::Line { node: 2, to: 3, ..api::Line::default() };
        assert_eq!(owner(&moving), "2 -> 3");
        assert_eq!(owner(&api::Line::default()), "-");
    }

    #[test]
    fn a_load_is_rounded_up_to_whole_percent() {
        let loaded = |permille| load(&api::Line { load_permille: permille, ..api::Line::default() });
        assert_eq!([Some(1_001), Some(70), None].map(loaded), ["101 %", "7 %", ""]);
    }

    #[test]
    fn units_without_a_line_are_listed_with_their_node_the_last_call_first() {
        let unit =
            |unit: &str, at| api::UnknownUnit { unit: unit.to_owned(), peer: "10.0.0.9:1".to_owned(), at, calls: 2 };
        let node = |id, units| api::Node {
            id,
            report: Some(api::NodeReport { unknown_units: units, ..Default::default() }),
            ..Default::default()
        };
        let nodes = vec![node(1, vec![unit("A", 1_000)]), node(2, vec![unit("B", 2_000)])];
        let units = units_without_line(&api::StatusReply { nodes, ..Default::default() });
        assert_eq!(
            units.iter().map(|(node, unit)| (*node, unit.unit.as_str())).collect::<Vec<_>>(),
            [(2, "B"), (1, "A")]
        );
        assert!(units_table(&units).contains("10.0.0.9:1"));
    }
}
