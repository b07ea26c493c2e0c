//! A line as a row of an import, and as the console shows it. What is shown can be imported again unchanged.

use std::collections::HashMap;

use api_messages::admin as api;
use lists::import_columns::{LINE_COLUMNS, line_cells};
use message_codes::coded;
use message_codes::{Message, ownership};
use meter_protocols::profile::Catalogue;
use meter_protocols::receiver::Model;
use metering_model::meter::NodeId;
use plant_state::assignment::{Ownership, Phase};
use plant_state::listener::Listener;
use plant_state::membership::Labels;
use plant_state::plant::schedule::Schedule;
use plant_state::registry::{Endpoint, Line, LineSpec, LineUpdate, Parity, StopBits};
use plant_state::{Entry, State, UnixMillis};
use status::unowned::why_unowned;

use super::faults::{FieldFault, RowFaults};
use super::fields;
use super::merge::{GivenColumns, merge_line};
use super::plan::{Listed, fold_name};

/// Repeats of an unanswered request, where the row names no number.
const REPEATS_DEFAULT: u32 = 2;
const REPEATS_MAX: u8 = 5;
/// What may be added to the standard's answer time: no gateway is slower.
const EXTRA_ANSWER_MS_MAX: u32 = 60_000;

impl Listed for api::LineSpec {
    type Spec = LineSpec;
    const KIND: &'static str = "line";
    const COLUMNS: &'static [&'static str] = &LINE_COLUMNS;
    const NEEDED: &'static [&'static str] = &["endpoint"];

    fn name(&self) -> &str {
        &self.name
    }

    fn find(state: &State, name: &str) -> Option<LineSpec> {
        state.registry.line_spec(name).cloned()
    }

    fn fold_names(&mut self, state: &State) {
        fold_name::<Self>(&mut self.name, state);
    }

    fn show(spec: &LineSpec) -> Self {
        spec_message(spec)
    }

    fn merge(self, known: Self, given: &GivenColumns) -> Self {
        merge_line(self, known, given)
    }

    fn parse(self, _: &Catalogue) -> Result<LineSpec, Vec<FieldFault>> {
        line_row(self)
    }

    fn cells(&self) -> Vec<String> {
        line_cells(self)
    }

    fn line(spec: &LineSpec) -> &str {
        &spec.name
    }

    fn may_move(before: &Self::Spec, after: &Self::Spec) -> bool {
        billing::Place::of(&before.labels) != billing::Place::of(&after.labels)
    }

    fn entry(at: UnixMillis, changes: Vec<(Option<LineSpec>, LineSpec)>) -> Entry {
        let lines = changes.into_iter().map(|(before, after)| LineUpdate { before, after }).collect();
        Entry::UpdateLines { at, lines }
    }
}

/// The line that an import would make of this row, or what is wrong with the row.
pub fn checked_line(row: api::LineSpec) -> Result<LineSpec, String> {
    let text = |FieldFault { column, message }| format!("{column}: {message}");
    line_row(row).map_err(|faults| faults.into_iter().map(text).collect::<Vec<_>>().join("; "))
}

fn line_row(row: api::LineSpec) -> Result<LineSpec, Vec<FieldFault>> {
    let mut faults = RowFaults::default();
    let no_endpoint = Endpoint::Serial { path: String::new() };
    let name = faults.take("name", fields::name(row.name));
    let endpoint = faults.take_or("endpoint", fields::endpoint(&row.endpoint), no_endpoint);
    let receiver = endpoint.listener().and_then(Listener::model);
    let baud = receiver.filter(|_| row.baud == 0).map_or(row.baud, Model::baud);
    let parity = if receiver.is_some() && row.parity.is_empty() { Parity::None.name() } else { &row.parity };
    let spec = LineSpec {
        name,
        baud: faults.take("baud", fields::baud(baud)),
        parity: faults.take_or("parity", fields::parity(parity), Parity::Even),
        stop_bits: faults.take_or("stop_bits", fields::stop_bits(row.stop_bits), StopBits::One),
        extra_answer_ms: faults.take("extra_answer_ms", extra_answer(row.extra_answer_ms)),
        repeats: faults.take("repeats", repeats(row.repeats)),
        requires: faults.take("requires", requires(row.requires, &endpoint)),
        endpoint,
        schedule: faults.take("schedule", schedule(&row.schedule)),
        labels: faults.take_labels(row.labels),
    };
    faults.finish(spec)
}

fn schedule(text: &str) -> Result<Option<Schedule>, Message> {
    if text.is_empty() { Ok(None) } else { fields::schedule(text).map(Some) }
}

fn requires(labels: HashMap<String, String>, endpoint: &Endpoint) -> Result<Labels, Message> {
    let labels = fields::required_labels(labels)?;
    if labels.is_empty() || endpoint.unit().is_none() {
        return Ok(labels);
    }
    Err(coded!(row::DialInWithLabels))
}

fn extra_answer(ms: u32) -> Result<u32, Message> {
    match ms {
        ..=EXTRA_ANSWER_MS_MAX => Ok(ms),
        _ => Err(coded!(row::AnswerTimeTooLong { ms, most: EXTRA_ANSWER_MS_MAX })),
    }
}

fn repeats(asked: Option<u32>) -> Result<u8, Message> {
    let asked = asked.unwrap_or(REPEATS_DEFAULT);
    let repeats = u8::try_from(asked).ok().filter(|repeats| *repeats <= REPEATS_MAX);
    repeats.ok_or_else(|| coded!(row::RepeatsTooMany { repeats: asked, most: REPEATS_MAX }))
}

/// The line with its owner and why that is the owner, without its load and condition.
pub fn line_message(state: &State, line: &Line) -> api::Line {
    let ownership = state.assignment.lines.get(&line.id);
    let phase = ownership.map_or(Phase::Orphan, |o| o.phase);
    let to = match phase {
        Phase::Revoking { to, .. } => to,
        Phase::Orphan | Phase::Held { .. } => None,
    };
    let Message { code: why_code, parameters: why_parameters, text: why } = why_there(state, line, ownership);
    api::Line {
        id: line.id.0,
        etag: api_messages::etag::of(&line.spec),
        spec: Some(spec_message(&line.spec)),
        epoch: ownership.map_or(0, |o| o.epoch.0),
        phase: phase_message(phase).into(),
        node: node_number(phase.owner()),
        to: node_number(to),
        since: ownership.map_or(0, |o| o.since.0),
        why,
        meters: u32::try_from(state.registry.meters_of(line.id).count()).unwrap_or(u32::MAX),
        load_permille: None,
        condition: None,
        messages: None,
        why_code,
        why_parameters,
        listens: line.spec.endpoint.listener().is_some(),
        source: state.registry.source_of(line.id).map(|source| source.spec.name.clone()).unwrap_or_default(),
    }
}

fn node_number(node: Option<NodeId>) -> u64 {
    node.map_or(0, |node| node.0)
}

fn why_there(state: &State, line: &Line, ownership: Option<&Ownership>) -> Message {
    let cause = ownership.map(|o| o.cause.clone()).unwrap_or_default();
    match ownership {
        Some(Ownership { phase: Phase::Orphan, .. }) => {
            let why = why_unowned(&state.membership, &line.spec.requires, |_| None);
            let why = why.unwrap_or_else(|| coded!(ownership::WaitsForNode));
            Message { text: format!("{cause}: {why}"), ..why }
        }
        _ => why_owned(state, line, cause),
    }
}

/// A dial-in line is held by the node its unit is connected to.
fn why_owned(state: &State, line: &Line, cause: String) -> Message {
    let Some(unit) = line.spec.endpoint.unit() else { return Message::recovered(cause, &[ownership::ALL]) };
    match state.presence.of(line.id) {
        None => coded!(ownership::UnitNotConnected { unit, cause }),
        Some(present) => coded!(ownership::UnitConnected { node: present.node }),
    }
}

const fn phase_message(phase: Phase) -> api::line::Phase {
    match phase {
        Phase::Orphan => api::line::Phase::Orphan,
        Phase::Held { .. } => api::line::Phase::Held,
        Phase::Revoking { .. } => api::line::Phase::Revoking,
    }
}

fn spec_message(spec: &LineSpec) -> api::LineSpec {
    api::LineSpec {
        name: spec.name.clone(),
        endpoint: fields::endpoint_text(&spec.endpoint),
        baud: spec.baud,
        parity: spec.parity.name().to_owned(),
        stop_bits: spec.stop_bits as u32,
        extra_answer_ms: spec.extra_answer_ms,
        repeats: Some(spec.repeats.into()),
        requires: spec.requires.clone().into_iter().collect(),
        schedule: spec.schedule.as_ref().map(ToString::to_string).unwrap_or_default(),
        labels: spec.labels.clone().into_iter().collect(),
    }
}

#[cfg(test)]
mod tests {
    use metering_model::meter::Epoch;
    use plant_state::assignment::Move;
    use plant_state::{Entry, UnixMillis};
    use status::testing;

    use super::*;

    fn spec(row: api::LineSpec) -> Result<LineSpec, Vec<FieldFault>> {
        line_row(row)
    }

    fn row() -> api::LineSpec {
        api::LineSpec { name: "l".to_owned(), endpoint: "tcp://gw:4001".to_owned(), ..api::LineSpec::default() }
    }

    #[test]
    fn a_row_with_only_name_and_endpoint_gets_the_documented_defaults() {
        let spec = spec(row()).expect("a valid row");
        assert_eq!((spec.baud, spec.parity, spec.repeats, spec.extra_answer_ms), (2400, Parity::Even, 2, 0));
        assert_eq!(spec.stop_bits, StopBits::One);
    }

    #[test]
    fn every_fault_of_a_row_is_reported_at_once() {
        let bad = api::LineSpec {
            name: " x".to_owned(),
            endpoint: "gw".to_owned(),
            baud: 7,
            parity: "m".to_owned(),
            stop_bits: 3,
            repeats: Some(6),
            extra_answer_ms: 60_001,
            requires: [(String::new(), "v".to_owned())].into(),
            schedule: "hourly".to_owned(),
            labels: [("line".to_owned(), "v".to_owned())].into(),
        };
        let columns: Vec<_> = spec(bad).expect_err("a bad row").iter().map(|fault| fault.column).collect();
        let wanted = [
            "name",
            "endpoint",
            "baud",
            "parity",
            "stop_bits",
            "extra_answer_ms",
            "repeats",
            "requires",
            "schedule",
            "labels",
        ];
        assert_eq!(columns, wanted);
    }

    #[test]
    fn a_dial_in_line_cannot_require_labels_of_its_node() {
        let requires = [("site".to_owned(), "n".to_owned())].into();
        let row = api::LineSpec { endpoint: "dialin://00012345".to_owned(), requires, ..row() };
        let faults = spec(row).expect_err("a bad row");
        assert_eq!(faults.iter().map(|fault| fault.column).collect::<Vec<_>>(), ["requires"]);
    }

    #[test]
    fn a_dial_in_line_says_where_its_unit_is_connected() {
        let mut state = testing::cluster_of_three();
        let dial_in = spec(api::LineSpec { endpoint: "dialin://00012345".to_owned(), ..row() });
        let at = UnixMillis(1_700_000_000_000);
        let lines = vec![dial_in.expect("a valid row")];
        testing::applied(&mut state, vec![Entry::ImportLines { at, lines }]);
        let id = state.registry.line_named("l").expect("it was imported").id;
        let moves = vec![Move { line: id, from: Epoch(0), to: NodeId(1) }];
        testing::applied(&mut state, vec![Entry::AssignLines { at, term: 1, moves, cause: "new line".to_owned() }]);
        let why = |state: &State| line_message(state, state.registry.line_named("l").expect("it was imported")).why;
        assert_eq!(why(&state), "unit 00012345 is not connected to any node; given here: new line");
        let seen = Entry::ReportUnits { at, node: NodeId(1), life: 5, came: vec![(id, 1)], gone: vec![] };
        testing::applied(&mut state, vec![seen]);
        assert_eq!(why(&state), "its unit is connected to node 1");
    }

    #[test]
    fn a_line_may_be_imported_without_any_repeats() {
        let spec = spec(api::LineSpec { repeats: Some(0), ..row() }).expect("a valid row");
        assert_eq!(spec.repeats, 0);
    }

    #[test]
    fn what_is_shown_can_be_imported_again_unchanged() {
        let row = api::LineSpec {
            requires: [("site".to_owned(), "n".to_owned())].into(),
            labels: [("station".to_owned(), "S1".to_owned())].into(),
            schedule: "every 15m in season; daily 00:00".to_owned(),
            stop_bits: 2,
            ..row()
        };
        let imported = spec(row).expect("a valid row");
        assert_eq!(spec(spec_message(&imported)), Ok(imported));
    }

    #[test]
    fn a_line_is_shown_with_its_owner_where_it_moves_and_why() {
        let state = testing::cluster_of_three();
        let shown = |name: &str| line_message(&state, state.registry.line_named(name).expect("it was imported"));
        let held = shown("l1");
        assert_eq!((held.phase(), held.node, held.to, held.epoch), (api::line::Phase::Held, 1, 0, 1));
        assert_eq!((held.why.as_str(), held.meters), ("least loaded", 2));
        let moving = shown("l2");
        assert_eq!((moving.phase(), moving.node, moving.to), (api::line::Phase::Revoking, 2, 3));
        let orphan = shown("l3");
        assert_eq!((orphan.phase(), orphan.node), (api::line::Phase::Orphan, 0));
        assert_eq!(orphan.why, "new line: no node carries the label site=nowhere");
    }
}
