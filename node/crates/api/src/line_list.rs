//! Pages of the list of lines: by name, or sorted.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use api_messages::admin as api;
use api_messages::admin::list_lines_request::Order;
use base::config;
use cluster::capacity::LineLoads;
use imports::line_message;
use message_codes::coded;
use metering_model::meter::{LineId, NodeId};
use plant_state::State;
use plant_state::registry::Line;
use tonic::Status;

use super::conditions::LineFault;
use super::natural_order::NaturalOrder;
use super::page::{Page, rows};
use super::search::line_filter;
use super::selection::line_selector;
use super::{Admin, run_blocking, sorting};

impl Admin {
    pub(super) async fn list_lines(&self, request: api::ListLinesRequest) -> Result<api::ListLinesReply, Status> {
        let state = self.read().await?.state;
        let needs_faults = request.down || is_sorted(&request);
        let needs_conditions = needs_faults || request.with_condition;
        let faults = if needs_faults { self.line_faults(&state).await } else { BTreeMap::new() };
        let (admin, listed) = (self.clone(), state.clone());
        let list = move || {
            LineList { state: &listed, faults: &faults, loads: &admin.line_loads() }.page(&request, &admin.config.admin)
        };
        let mut reply = run_blocking(list).await?;
        if needs_conditions {
            reply.lines = self.with_conditions(&state, reply.lines).await;
        }
        Ok(reply)
    }
}

fn is_sorted(request: &api::ListLinesRequest) -> bool {
    request.order() != Order::Unspecified || !request.sort.is_empty()
}

pub(super) fn with_load(line: api::Line, loads: &LineLoads) -> api::Line {
    let load_permille = Some(loads.of(LineId(line.id)).map_or(0, |load| load.permille));
    api::Line { load_permille, ..line }
}

struct LineList<'a> {
    state: &'a State,
    faults: &'a BTreeMap<LineId, LineFault>,
    loads: &'a LineLoads,
}

/// The worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum LineHealth {
    Down,
    Overloaded,
    Up,
}

#[derive(Debug, Clone, Copy)]
enum Column {
    Name,
    Condition,
    Place,
    Node,
    Meters,
    Missing,
    Load,
}

const COLUMNS: &reading_store::Columns<Column> = &[
    ("name", Column::Name),
    ("condition", Column::Condition),
    ("node", Column::Node),
    ("meters", Column::Meters),
    ("missing", Column::Missing),
    ("load", Column::Load),
];

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum SortKey<'a> {
    Name(NaturalOrder<'a>),
    Condition(LineHealth, Reverse<u32>),
    Place([NaturalOrder<'a>; 3]),
    Node(Option<NodeId>),
    Number(usize),
}

fn order_of(request: &api::ListLinesRequest) -> Result<reading_store::Order<Column>, Status> {
    let by = match request.order() {
        _ if !request.sort.is_empty() => return sorting::order(&request.sort, COLUMNS),
        Order::Worst | Order::Unspecified => Column::Condition,
        Order::Place => Column::Place,
        Order::Node => Column::Node,
    };
    Ok(reading_store::Order { by, is_descending: false })
}

impl<'a> LineList<'a> {
    fn page(&self, request: &api::ListLinesRequest, settings: &config::Admin) -> Result<api::ListLinesReply, Status> {
        let (registry, selector) = (&self.state.registry, line_selector(self.state, &request.selector)?);
        let has_words = line_filter(&request.search);
        let is_selected = |line: &&Line| {
            line.spec.name.contains(&request.name_contains)
                && (request.node == 0 || self.state.assignment.owner(line.id) == Some(NodeId(request.node)))
                && (!request.down || self.fault(line).is_down)
                && selector.as_ref().is_none_or(|selector| line.is_selected_by(selector))
                && has_words(line)
        };
        if is_sorted(request) {
            let lines: Vec<_> = registry.lines.values().filter(is_selected).collect();
            let (skip, limit) = (lines_before(&request.page_token)?, rows(request.limit, settings)? as usize);
            return Ok(self.sorted_page(lines, order_of(request)?, (skip, limit)));
        }
        let show = |_: &str, id| registry.lines.get(&id).filter(is_selected).map(|line| self.message(line));
        let (lines, next_page_token) =
            Page::new(request.limit, &request.page_token, settings)?.take(&registry.line_names, show);
        Ok(api::ListLinesReply { lines, next_page_token, counts: None })
    }

    fn sorted_page(
        &self,
        mut lines: Vec<&'a Line>,
        order: reading_store::Order<Column>,
        page: (u32, usize),
    ) -> api::ListLinesReply {
        lines.sort_unstable_by_key(|line| NaturalOrder(&line.spec.name));
        let keyed = Vec::from_iter(lines.iter().map(|line| (self.key(line, order.by), *line)));
        let by: sorting::Compare<(), (SortKey<'a>, &Line)> = |(), one, other| one.0.cmp(&other.0);
        let order = reading_store::Order { by, is_descending: order.is_descending };
        let (page, next_page_token) = sorting::page(&(), &keyed, order, page);
        let page = page.into_iter().map(|(_, line)| self.message(line)).collect();
        api::ListLinesReply { lines: page, next_page_token, counts: Some(self.counts(&lines)) }
    }

    fn key(&self, line: &'a Line, column: Column) -> SortKey<'a> {
        let place = |label: &str| NaturalOrder(line.spec.labels.get(label).map_or("", String::as_str));
        match column {
            Column::Name => SortKey::Name(NaturalOrder(&line.spec.name)),
            Column::Condition => SortKey::Condition(self.health(line), Reverse(self.fault(line).silent)),
            Column::Place => SortKey::Place(["station", "community", "building"].map(place)),
            Column::Node => SortKey::Node(self.state.assignment.owner(line.id)),
            Column::Meters => SortKey::Number(self.state.registry.meters_of(line.id).count()),
            Column::Missing => SortKey::Number(self.fault(line).silent as usize),
            Column::Load => SortKey::Number(self.loads.of(line.id).map_or(0, |load| load.permille as usize)),
        }
    }

    fn counts(&self, lines: &[&Line]) -> api::ListedLines {
        let mut counts = api::ListedLines::default();
        for health in lines.iter().map(|line| self.health(line)) {
            counts.total += 1;
            counts.down += u32::from(health == LineHealth::Down);
            counts.overloaded += u32::from(health == LineHealth::Overloaded);
        }
        counts
    }

    fn health(&self, line: &Line) -> LineHealth {
        match self.loads.of(line.id) {
            _ if self.fault(line).is_down => LineHealth::Down,
            Some(load) if load.is_overload() => LineHealth::Overloaded,
            _ => LineHealth::Up,
        }
    }

    fn fault(&self, line: &Line) -> LineFault {
        self.faults.get(&line.id).copied().unwrap_or_default()
    }

    fn message(&self, line: &Line) -> api::Line {
        with_load(line_message(self.state, line), self.loads)
    }
}

fn lines_before(token: &str) -> Result<u32, Status> {
    let wrong = |_| coded!(error::PageTokenNoNumber { token }).invalid_argument();
    if token.is_empty() { Ok(0) } else { token.parse().map_err(wrong) }
}

#[cfg(test)]
mod tests {
    use api::ListLinesRequest as Request;
    use cluster::capacity::MeasuredReadTimes;
    use status::testing;

    use super::*;

    /// Line l3 is down, and l2 has a silent meter.
    fn list(request: &Request) -> Result<api::ListLinesReply, Status> {
        let mut state = testing::cluster_of_three();
        for (line, building) in [(1, "Garden 10"), (2, "Garden 2"), (3, "Harbour 1")] {
            let line = state.registry.lines.get_mut(&LineId(line)).expect("it is there");
            line.spec.labels = [("building".to_owned(), building.to_owned())].into();
        }
        let mut loads = LineLoads::new((&config::Polling::default()).into(), MeasuredReadTimes::default());
        loads.update(&state, 1);
        let faults =
            [(2, false, 1), (3, true, 0)].map(|(line, is_down, silent)| (LineId(line), LineFault { is_down, silent }));
        LineList { state: &state, faults: &faults.into(), loads: &loads }.page(request, &config::Admin::default())
    }

    fn names(request: &Request) -> Vec<String> {
        let reply = list(request).expect("nothing unknown is asked for");
        assert!(reply.lines.iter().all(|line| (line.load_permille > Some(0)) == (line.meters > 0)), "{reply:?}");
        reply.lines.into_iter().filter_map(|line| line.spec).map(|spec| spec.name).collect()
    }

    fn by(order: Order) -> Request {
        Request { order: order.into(), ..Default::default() }
    }

    #[test]
    fn lines_are_selected_by_owner_condition_name_and_words() {
        assert_eq!(names(&Request::default()), ["l1", "l2", "l3"]);
        assert_eq!(names(&Request { node: 2, ..Default::default() }), ["l2"]);
        assert_eq!(names(&Request { down: true, ..Default::default() }), ["l3"]);
        assert_eq!(names(&Request { name_contains: "3".to_owned(), ..Default::default() }), ["l3"]);
        assert_eq!(names(&Request { search: "2 GARDEN".to_owned(), ..Default::default() }), ["l2"]);
        assert_eq!(names(&Request { limit: 1, page_token: "l1".to_owned(), ..Default::default() }), ["l2"]);
    }

    #[test]
    fn lines_are_sorted_by_condition_place_and_node() {
        assert_eq!(names(&by(Order::Worst)), ["l3", "l2", "l1"]);
        assert_eq!(names(&by(Order::Place)), ["l2", "l1", "l3"]);
        assert_eq!(names(&by(Order::Node)), ["l3", "l1", "l2"]);
    }

    #[test]
    fn lines_are_sorted_by_any_column_either_way_and_ties_go_by_name() {
        let sorted = |sort: &str| Request { sort: sort.to_owned(), ..by(Order::Place) };
        let found = ["-name", "condition", "-missing", "missing", "-node"].map(|sort| names(&sorted(sort)).concat());
        assert_eq!(found, ["l3l2l1", "l3l2l1", "l2l1l3", "l1l3l2", "l2l1l3"]);
        for sort in ["-meters", "-load"] {
            let lines = list(&sorted(sort)).expect("a column").lines;
            let values = lines.iter().map(|line| if sort == "-load" { line.load_permille } else { Some(line.meters) });
            assert!(values.rev().is_sorted(), "{sort}: {lines:?}");
        }
        assert!(list(&sorted("colour")).expect_err("no column").message().contains("missing"));
    }

    #[test]
    fn a_sorted_page_is_a_part_of_the_whole_order_and_counts_all_lines() {
        let page = |token: &str| Request { limit: 1, page_token: token.to_owned(), ..by(Order::Worst) };
        assert_eq!(["", "1", "2", "9"].map(|token| names(&page(token)).concat()), ["l3", "l2", "l1", ""]);
        let (second, last) = (list(&page("1")).expect("a page"), list(&page("2")).expect("a page"));
        assert_eq!((second.next_page_token.as_str(), last.next_page_token.as_str()), ("2", ""));
        assert_eq!(second.counts, Some(api::ListedLines { total: 3, down: 1, overloaded: 0 }));
        assert_eq!(list(&page("l1")).expect_err("it is a name").code(), tonic::Code::InvalidArgument);
    }
}
