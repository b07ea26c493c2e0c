//! Traces and scans of a line: streams from the node that owns it, through this node, to the console.
//!
//! ```text
//!                              the line moves, or its owner cannot be reached any more:
//!   console <-- this node <-- owner      trace: goes on with the next owner, and says so
//!                                        scan:  ends with an error; nobody else knows how far it was
//! ```

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin as api;
use api_messages::peer::survey_client::SurveyClient;
use api_messages::peer::trace_client::TraceClient;
use api_messages::peer::{ListenRequest, SurveyRequest};
use base::clock::cluster_now;
use cluster::peers::owner_error;
use message_codes::Message;
use message_codes::coded;
use meter_protocols::scan::Method;
use metering_model::meter::{Dialect, LineId, MeterId};
use plant_state::State;
use plant_state::registry::Endpoint;
use tokio::time::Instant;
use tonic::{Code, Status};

use super::Admin;
use super::client_stream::StreamSender;
use super::errors::cluster_error;
use super::line_owner::LineOwner;
use super::scanned::Sightings;

/// A trace ends when its line has had no owner for this long.
const FOLLOW_LIMIT: Duration = Duration::from_secs(60);
/// Pause before a trace goes on at a line's next owner.
const FOLLOW_PAUSE: Duration = Duration::from_millis(200);
/// How often a scan that has not asked any meter yet is begun again, because the line was just moving.
const SCAN_ATTEMPTS: u32 = 20;
const SCAN_ATTEMPT_INTERVAL: Duration = Duration::from_millis(250);

/// How the trace of one owner ended.
enum TraceEnd {
    ConsoleGone,
    /// The owner let go of the line, or cannot be reached.
    OwnerLost(Status),
}

impl Admin {
    /// Sends what is said on a line, beginning with `owner`. Ends when the line has had no owner for a minute.
    pub(super) async fn stream_trace(
        self,
        sender: Arc<StreamSender<api::TracePiece>>,
        owner: LineOwner,
    ) -> Result<(), Status> {
        let line = owner.line;
        let (mut owner, mut announced, mut last_heard) = (Some(owner), None, Instant::now());
        loop {
            if let Some(current) = owner {
                let started = Instant::now();
                match self.stream_trace_of(&sender, current, announced != Some(current)).await {
                    TraceEnd::ConsoleGone => return Ok(()),
                    TraceEnd::OwnerLost(status) if is_final(&status) => return Err(status),
                    TraceEnd::OwnerLost(status) => {
                        tracing::debug!(%line, %status, "a trace looks for the line's owner");
                    }
                }
                if started.elapsed() > FOLLOW_PAUSE {
                    last_heard = Instant::now();
                }
                announced = owner;
            }
            if last_heard.elapsed() > FOLLOW_LIMIT {
                return Err(coded!(error::TraceWithoutOwner { line, time: format!("{FOLLOW_LIMIT:?}") }).unavailable());
            }
            tokio::time::sleep(FOLLOW_PAUSE).await;
            let state = &self.state();
            if !state.registry.lines.contains_key(&line) {
                return Err(coded!(error::LineGone { line }).not_found());
            }
            owner = LineOwner::of(state, line);
        }
    }

    /// Sends what one owner hears; first, where `announce` says so, who that is.
    async fn stream_trace_of(
        &self,
        sender: &StreamSender<api::TracePiece>,
        owner: LineOwner,
        announce: bool,
    ) -> TraceEnd {
        let pieces = async {
            let mut client = TraceClient::new(self.cluster.peer(owner.node).map_err(cluster_error)?);
            let pieces = client.listen(ListenRequest { line: owner.line.0 }).await;
            Ok(pieces.map_err(|status| owner_error(status, owner.node))?.into_inner())
        };
        let mut pieces = match pieces.await {
            Ok(pieces) => pieces,
            Err(status) => return TraceEnd::OwnerLost(status),
        };
        if announce && sender.send(owner_note(owner)).await.is_err() {
            return TraceEnd::ConsoleGone;
        }
        let mut applied = self.cluster.applied();
        loop {
            let piece = tokio::select! {
                piece = pieces.message() => piece,
                () = owner.ended(&mut applied) => return TraceEnd::OwnerLost(Status::aborted("the line moved")),
            };
            match piece {
                Ok(Some(piece)) => {
                    if sender.send(self.with_meter_name(piece)).await.is_err() {
                        return TraceEnd::ConsoleGone;
                    }
                }
                Ok(None) => return TraceEnd::OwnerLost(Status::aborted("the owner ended the stream")),
                Err(status) => return TraceEnd::OwnerLost(owner_error(status, owner.node)),
            }
        }
    }

    fn with_meter_name(&self, piece: api::TracePiece) -> api::TracePiece {
        let applied = self.cluster.applied();
        let applied = applied.borrow();
        let meter = applied.state.registry.meters.get(&MeterId(piece.meter_id));
        api::TracePiece { meter: meter.map(|meter| meter.name.clone()).unwrap_or_default(), ..piece }
    }

    /// Sends the reports of a scan. A line that moves before any meter was asked is scanned at its next owner: a dial-in line
    /// moves to the node its unit calls.
    pub(super) async fn stream_scan(
        self,
        sender: Arc<StreamSender<api::ScanReport>>,
        mut owner: LineOwner,
        request: api::ScanLineRequest,
        caller: String,
    ) -> Result<(), Status> {
        let mut attempts_left = SCAN_ATTEMPTS;
        loop {
            let mut has_begun = false;
            let result = self.stream_scan_of(&sender, owner, &request, &caller, &mut has_begun).await;
            attempts_left -= 1;
            match result {
                Err(error) if error.code() == Code::Aborted && !has_begun && attempts_left > 0 => {
                    tokio::time::sleep(SCAN_ATTEMPT_INTERVAL).await;
                    owner = LineOwner::wait_for(&mut self.cluster.applied(), &request.name).await?;
                }
                result => return result,
            }
        }
    }

    /// Sends the reports of one owner's scan. Ends with [`Code::Aborted`] where the line moves.
    async fn stream_scan_of(
        &self,
        sender: &StreamSender<api::ScanReport>,
        owner: LineOwner,
        request: &api::ScanLineRequest,
        caller: &str,
        has_begun: &mut bool,
    ) -> Result<(), Status> {
        let LineOwner { line, node, epoch } = owner;
        let (name, methods) = (&request.name, request.methods.join(" "));
        tracing::info!(line = %name, %caller, %methods, owner = %node, "a scan is asked for");
        let mut client = SurveyClient::new(self.cluster.peer(node).map_err(cluster_error)?);
        let mut sightings = Sightings::new(line, request);
        let request =
            SurveyRequest { line: line.0, epoch: epoch.0, caller: caller.to_owned(), wanted: Some(request.clone()) };
        let mut applied = self.cluster.applied();
        let mut reports = client.scan(request).await.map_err(|status| owner_error(status, node))?.into_inner();
        loop {
            let report = tokio::select! {
                report = reports.message() => report.map_err(|status| owner_error(status, node))?,
                () = owner.ended(&mut applied) => {
                    return Err(coded!(error::ScanMoved { line: name, node }).aborted());
                }
            };
            let Some(mut report) = report else {
                return Err(coded!(error::ScanEnded { node }).aborted());
            };
            *has_begun |= report.probes > 0;
            sightings.complete(&mut report, &self.state());
            let is_over = report.over;
            if sender.send(report).await.is_err() || is_over {
                return Ok(());
            }
        }
    }
}

/// Whether another attempt would be refused in the same way.
fn is_final(status: &Status) -> bool {
    matches!(status.code(), Code::ResourceExhausted | Code::PermissionDenied | Code::Unimplemented)
}

fn owner_note(LineOwner { node, epoch, .. }: LineOwner) -> api::TracePiece {
    let note = format!("node {node} owns the line, epoch {epoch}");
    api::TracePiece { at: cluster_now().0, node: node.0, note, ..api::TracePiece::default() }
}

/// The methods of a scan: those `asked` for, if the line can carry them, else those for what its meters speak.
pub fn scan_methods(state: &State, line: LineId, asked: &[String]) -> Result<Vec<String>, Message> {
    let endpoint = state.registry.lines.get(&line).map(|line| &line.spec.endpoint);
    if let Some(meter) = state.registry.meters_of(line).next()
        && state.registry.meters_of(line).all(|meter| meter.address.dialect().is_optical())
    {
        return Err(coded!(error::ScanOfOpticalHead { meter: meter.name.as_str() }));
    }
    let modbus = Method::Modbus.name();
    match endpoint {
        Some(endpoint @ Endpoint::ModbusTcp { .. }) => match asked.iter().find(|method| *method != modbus) {
            Some(other) => Err(coded!(error::ScanMethodNotModbus { method: other, endpoint })),
            None => Ok(vec![modbus.to_owned()]),
        },
        _ if asked.is_empty() => Ok(default_scan_methods(state, line)),
        _ => Ok(asked.to_vec()),
    }
}

/// Those for the dialects of the line's meters. A line without meters is scanned for M-Bus and CJ/T 188.
fn default_scan_methods(state: &State, line: LineId) -> Vec<String> {
    let speaks = |dialect| state.registry.meters_of(line).any(|meter| meter.address.dialect() == dialect);
    let has_no_meters = state.registry.meters_of(line).next().is_none();
    let is_useful = |method: &Method| match method {
        Method::Cjt188 => has_no_meters || speaks(Dialect::Cjt188),
        Method::Secondary | Method::Primary => has_no_meters || speaks(Dialect::Mbus),
        Method::Modbus => speaks(Dialect::Modbus),
    };
    Method::ALL.into_iter().filter(is_useful).map(|method| method.name().to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use plant_state::membership::Labels;
    use plant_state::registry::LineSpec;
    use plant_state::{Entry, UnixMillis};
    use status::testing;

    use super::*;

    #[test]
    fn a_scan_uses_the_methods_for_the_dialects_of_the_lines_meters() {
        let mut state = testing::cluster_of_three();
        assert_eq!(scan_methods(&state, LineId(2), &[]).expect("methods"), ["secondary", "primary"]);
        testing::applied(&mut state, vec![Entry::RemoveMeter { at: UnixMillis(9), name: "m3".to_owned() }]);
        assert_eq!(scan_methods(&state, LineId(2), &[]).expect("methods"), ["cjt188", "secondary", "primary"]);
        let asked = ["primary".to_owned()];
        assert_eq!(scan_methods(&state, LineId(2), &asked).expect("methods"), asked);
    }

    #[test]
    fn a_modbus_tcp_line_is_scanned_for_modbus_only() {
        let mut state = testing::cluster_of_three();
        let endpoint = Endpoint::ModbusTcp { host: "plc".to_owned(), port: 502 };
        let lines = vec![LineSpec { endpoint, ..testing::line("plc", Labels::new()) }];
        testing::applied(&mut state, vec![Entry::ImportLines { at: UnixMillis(9), lines }]);
        let line = state.registry.line_named("plc").expect("imported").id;
        assert_eq!(scan_methods(&state, line, &[]).expect("methods"), ["modbus"]);
        assert_eq!(scan_methods(&state, line, &["modbus".to_owned()]).expect("methods"), ["modbus"]);
        let refused = scan_methods(&state, line, &["modbus".to_owned(), "primary".to_owned()]).expect_err("refused");
        assert_eq!(refused, "method primary: modbus-tcp://plc:502 carries Modbus only: scan it by modbus");
    }
}
