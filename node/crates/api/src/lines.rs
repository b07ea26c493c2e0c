//! Lines: import, list, remove, watch, trace and scan.
//!
//! ```text
//!   remove: a line with an owner --> the owner is asked to let go --> it has let go --> the line is removed
//! ```

use std::sync::Arc;

use api_messages::admin as api;
use api_messages::admin::lines_server::Lines;
use base::clock::cluster_now;
use cluster::Applied;
use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use imports::line_message;
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::LineId;
use plant_state::assignment::{Ownership, Phase, Revocation};
use plant_state::{Entry, State};
use tonic::{Request, Response, Status};

use super::Admin;
use super::client_stream::{ClientStream, StreamSender};
use super::errors::{node_stopping, not_found};
use super::line_list::with_load;
use super::line_owner::LineOwner;
use super::line_streams::scan_methods;
use super::names::find_line;

impl Lines for Admin {
    type WatchStream = ClientStream<api::Line>;
    type TraceStream = ClientStream<api::TracePiece>;
    type ScanStream = ClientStream<api::ScanReport>;

    calls! {
        import(api::ImportLinesRequest) -> api::ImportReply = import_lines;
        list(api::ListLinesRequest) -> api::ListLinesReply = list_lines;
        get(api::GetLineRequest) -> api::Line = get_line;
        remove(api::RemoveLineRequest) -> api::RemoveLineReply = remove_named_line;
    }

    async fn watch(&self, request: Request<api::WatchLinesRequest>) -> Result<Response<Self::WatchStream>, Status> {
        let start = self.read().await?;
        let send_present = request.into_inner().send_present;
        let admin = self.clone();
        self.watch_stream(move |sender| admin.stream_lines(sender, start, send_present)).map(Response::new)
    }

    async fn trace(&self, request: Request<api::TraceLineRequest>) -> Result<Response<Self::TraceStream>, Status> {
        let name = request.into_inner().name;
        let line = find_line(&self.read().await?.state, &name)?.id;
        let act = coded!(act::LineTraced { line: name });
        self.check_whole_line(line, &act)?;
        let owner = LineOwner::wait_for(&mut self.cluster.applied(), &name).await?;
        self.record(act, None).await?;
        let admin = self.clone();
        self.watch_stream(move |sender| admin.stream_trace(sender, owner)).map(Response::new)
    }

    async fn scan(&self, request: Request<api::ScanLineRequest>) -> Result<Response<Self::ScanStream>, Status> {
        let (caller, mut request) = (self.caller.to_string(), request.into_inner());
        let state = self.read().await?.state;
        let act = coded!(act::LineScanned { line: request.name });
        self.check_whole_line(find_line(&state, &request.name)?.id, &act)?;
        let owner = LineOwner::wait_for(&mut self.cluster.applied(), &request.name).await?;
        request.methods = scan_methods(&state, owner.line, &request.methods).map_err(Message::invalid_argument)?;
        self.record(act, None).await?;
        let admin = self.clone();
        self.watch_stream(move |sender| admin.stream_scan(sender, owner, request, caller)).map(Response::new)
    }
}

/// What to do next to remove a line.
#[derive(Debug, PartialEq, Eq)]
enum RemovalStep {
    /// It has no owner: remove it.
    Remove,
    /// Ask its owner to let go of it.
    Revoke(Revocation),
    /// Its owner was asked.
    Wait,
}

fn removal_step(state: &State, name: &str) -> Result<RemovalStep, Status> {
    let line = find_line(state, name)?;
    let meters = state.registry.meters_of(line.id).count();
    if meters > 0 {
        let remedy = "remove them or move them to another line first";
        return Err(coded!(error::LineHasMeters { line: name, meters, remedy }).failed_precondition());
    }
    Ok(match state.assignment.lines.get(&line.id) {
        None | Some(Ownership { phase: Phase::Orphan, .. }) => RemovalStep::Remove,
        Some(Ownership { phase: Phase::Revoking { to: None, .. }, .. }) => RemovalStep::Wait,
        Some(ownership) => RemovalStep::Revoke(Revocation { line: line.id, epoch: ownership.epoch, to: None }),
    })
}

impl Admin {
    async fn import_lines(&self, request: api::ImportLinesRequest) -> Result<api::ImportReply, Status> {
        let api::ImportLinesRequest { lines, options, .. } = request;
        self.import(lines, options).await
    }

    async fn get_line(&self, request: api::GetLineRequest) -> Result<api::Line, Status> {
        let name = request.name;
        let state = self.read().await?.state;
        let line = find_line(&state, &name)?;
        let messages = self.line_messages(&state, line).await;
        let line = with_load(api::Line { messages, ..line_message(&state, line) }, &self.line_loads());
        let line = self.with_conditions(&state, vec![line]).await.pop();
        line.ok_or_else(|| not_found("line", &name))
    }

    async fn remove_named_line(&self, request: api::RemoveLineRequest) -> Result<api::RemoveLineReply, Status> {
        let name = request.name;
        let state = self.read().await?.state;
        let line = find_line(&state, &name)?;
        self.check_whole_line(line.id, &coded!(act::LineRemoved { line: name }))?;
        self.remove_line(line.spec.name.clone()).await
    }

    /// Takes step after step until the line is removed. The leader may give a released line to the next node meanwhile, which
    /// is then asked in its turn.
    async fn remove_line(&self, name: String) -> Result<api::RemoveLineReply, Status> {
        let mut applied = self.cluster.applied();
        let mut state = self.read().await?.state;
        loop {
            match removal_step(&state, &name)? {
                RemovalStep::Revoke(revocation) => {
                    let cause = coded!(ownership::ToBeRemoved).text;
                    self.propose(Entry::RevokeLines { at: cluster_now(), lines: vec![revocation], cause }).await?;
                }
                RemovalStep::Remove => match self.propose(Entry::RemoveLine { name: name.clone() }).await {
                    Ok(_) => return Ok(api::RemoveLineReply {}),
                    Err(status) if status.code() == tonic::Code::FailedPrecondition => {}
                    Err(status) => return Err(status),
                },
                RemovalStep::Wait => applied.changed().await.map_err(|_| node_stopping())?,
            }
            state = self.state();
        }
    }

    /// Sends every line whose ownership changes; first, where `send_present` says so, all lines as they are.
    async fn stream_lines(
        self,
        sender: Arc<StreamSender<api::Line>>,
        start: Applied,
        send_present: bool,
    ) -> Result<(), Status> {
        let mut applied = self.cluster.applied();
        let mut known = start.state.assignment.lines.clone();
        let mut changed: Vec<LineId> = if send_present { known.keys().copied().collect() } else { Vec::new() };
        let mut state = start.state;
        loop {
            for line in changed.iter().filter_map(|id| state.registry.lines.get(id)) {
                if sender.send(line_message(&state, line)).await.is_err() {
                    return Ok(());
                }
            }
            applied.changed().await.map_err(|_| node_stopping())?;
            let next = self.visible(applied.borrow_and_update().clone());
            if next.index < start.index {
                continue;
            }
            changed = changed_lines(&known, &next.state.assignment.lines);
            known = next.state.assignment.lines.clone();
            state = next.state;
        }
    }
}

/// The lines whose ownership changed.
fn changed_lines(before: &OrdMap<LineId, Ownership>, after: &OrdMap<LineId, Ownership>) -> Vec<LineId> {
    let id = |item: DiffItem<'_, '_, LineId, Ownership>| match item {
        DiffItem::Add(id, _) | DiffItem::Update { new: (id, _), .. } => Some(*id),
        DiffItem::Remove(..) => None,
    };
    before.diff(after).filter_map(id).collect()
}

#[cfg(test)]
mod tests {
    use metering_model::meter::{Epoch, NodeId};
    use plant_state::UnixMillis;
    use status::testing;

    use super::*;

    #[test]
    fn a_watcher_is_sent_only_lines_whose_ownership_changed() {
        let before = testing::cluster_of_three();
        let mut after = before.clone();
        let released = Entry::ReleaseLines { at: UnixMillis(9), node: NodeId(2), lines: vec![(LineId(2), Epoch(1))] };
        testing::applied(&mut after, vec![released]);
        assert_eq!(changed_lines(&before.assignment.lines, &after.assignment.lines), [LineId(2)]);
        assert_eq!(changed_lines(&after.assignment.lines, &after.assignment.lines), []);
    }

    #[test]
    fn a_line_is_released_by_its_owner_before_it_is_removed() {
        let mut state = testing::cluster_of_three();
        assert_eq!(removal_step(&state, "l1").expect_err("it has meters").code(), tonic::Code::FailedPrecondition);
        assert_eq!(removal_step(&state, "l9").expect_err("there is none").code(), tonic::Code::NotFound);
        assert_eq!(removal_step(&state, "l3").expect("it is an orphan"), RemovalStep::Remove);
        testing::applied(&mut state, vec![Entry::RemoveMeter { at: UnixMillis(9), name: "m3".to_owned() }]);
        let asked = Revocation { line: LineId(2), epoch: Epoch(1), to: None };
        assert_eq!(removal_step(&state, "l2").expect("it has no meters"), RemovalStep::Revoke(asked));
        let revoke =
            Entry::RevokeLines { at: UnixMillis(9), lines: vec![asked], cause: coded!(ownership::ToBeRemoved).text };
        testing::applied(&mut state, vec![revoke]);
        assert_eq!(removal_step(&state, "l2").expect("it has no meters"), RemovalStep::Wait);
    }
}
