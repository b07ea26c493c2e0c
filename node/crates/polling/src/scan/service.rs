//! Scans of this node's lines for other nodes, over gRPC.

use api_messages::admin::{FoundMeter, ScanLineRequest, ScanReport};
use api_messages::peer::SurveyRequest;
use api_messages::peer::survey_server::Survey;
use base::profiles::ProfilesInForce;
use cluster::Cluster;
use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use message_codes::Message;
use message_codes::coded;
use meter_protocols::mbus::selection::Selection;
use meter_protocols::profile::Catalogue;
use meter_protocols::scan::{ANYBODY, Method, PRIMARY, Plan, Sighting, UNITS};
use metering_model::meter::{Epoch, LineId, NodeId};
use tonic::{Request, Response, Status};

use super::{ScanError, ScanRequests, ScanUpdate, ScanUpdates};

#[derive(Debug, Clone)]
pub struct ScanService {
    cluster: Cluster,
    requests: ScanRequests,
    most_probes: u32,
    profiles: ProfilesInForce,
}

impl ScanService {
    /// `most_probes`: of one scan. `profiles`: suggested for the meters that are found.
    pub const fn new(cluster: Cluster, requests: ScanRequests, most_probes: u32, profiles: ProfilesInForce) -> Self {
        Self { cluster, requests, most_probes, profiles }
    }
}

impl Survey for ScanService {
    type ScanStream = BoxStream<'static, Result<ScanReport, Status>>;

    async fn scan(&self, request: Request<SurveyRequest>) -> Result<Response<Self::ScanStream>, Status> {
        let SurveyRequest { line, epoch, caller, wanted } = request.into_inner();
        let wanted = wanted.unwrap_or_default();
        let plan = plan(&wanted, self.most_probes).map_err(Message::invalid_argument)?;
        let methods = wanted.methods.join(" ");
        let reports = self.requests.ask(LineId(line), Epoch(epoch), plan)?;
        tracing::info!(line = %wanted.name, %caller, %methods, "a scan begins");
        let node = self.cluster.node();
        let profiles = self.profiles.of(&self.cluster.state().state);
        let reports = stream::unfold(Some(reports), move |reports| next_messages(reports, node, profiles.clone()));
        Ok(Response::new(reports.flat_map(stream::iter).boxed()))
    }
}

/// The stream of a line that is served here no more ends with an error that says so.
async fn next_messages(
    reports: Option<ScanUpdates>,
    node: NodeId,
    profiles: Catalogue,
) -> Option<(Vec<Result<ScanReport, Status>>, Option<ScanUpdates>)> {
    let mut reports = reports?;
    Some(match reports.recv().await {
        Some(Ok(report)) => {
            let goes_on = report.over.is_none().then_some(reports);
            (vec![Ok(report_message(report, node, &profiles))], goes_on)
        }
        Some(Err(error)) => {
            let last_report = match &error {
                ScanError::LineDown { advice, .. } => Some(ScanReport {
                    advice: vec![Message::clone(advice).into()],
                    node: node.0,
                    ..ScanReport::default()
                }),
                _ => None,
            };
            (last_report.map(Ok).into_iter().chain([Err(error.into())]).collect(), None)
        }
        None => (vec![Err(coded!(error::ScanLineGone { node }).aborted())], None),
    })
}

impl From<ScanError> for Status {
    fn from(error: ScanError) -> Self {
        let message = error.message();
        match error {
            ScanError::NotHere(_) | ScanError::Released => message.aborted(),
            ScanError::Busy | ScanError::LineDown { .. } | ScanError::Failed(_) => message.failed_precondition(),
            ScanError::TooMany(_) => message.resource_exhausted(),
        }
    }
}

/// The plan of a scan that makes at most `most` probes.
pub(crate) fn plan(asked: &ScanLineRequest, most: u32) -> Result<Plan, Message> {
    let methods: Vec<Method> = asked.methods.iter().map(|word| word.parse()).collect::<Result<_, _>>()?;
    if methods.is_empty() {
        return Err(coded!(error::ScanMethodsEmpty));
    }
    let bound = |field: &str, value: Option<u32>, otherwise: u8| match value.map_or(Ok(otherwise), u8::try_from) {
        Ok(bound) if bound <= *PRIMARY.end() => Ok(bound),
        _ => Err(coded!(error::ScanBoundWrong { bound: field, address: value.unwrap_or_default() })),
    };
    let (from, to) = (bound("from", asked.from, *PRIMARY.start())?, bound("to", asked.to, *PRIMARY.end())?);
    if from > to {
        return Err(coded!(error::ScanRangeReversed { from, to }));
    }
    let within = if asked.mask.is_empty() { ANYBODY } else { selection(&asked.mask)? };
    let most_probes = if asked.probes == 0 { most } else { asked.probes.min(most) };
    let units = from.max(*UNITS.start())..=to.min(*UNITS.end());
    let hex_digits = asked.hex_digits;
    Ok(Plan { methods, primary: from..=to, units, within, hex_digits, most_probes })
}

fn selection(mask: &str) -> Result<Selection, Message> {
    let wrong = || coded!(error::ScanMaskWrong { mask });
    let is_hex = mask.bytes().all(|c| c.is_ascii_hexdigit());
    let whole = match mask.len() {
        8 => format!("{mask}FFFFFFFF"),
        16 => mask.to_owned(),
        _ => return Err(wrong()),
    };
    let bits = u64::from_str_radix(&whole, 16).ok().filter(|_| is_hex).ok_or_else(wrong)?;
    let (id, manufacturer) = ((bits >> 32) as u32, (bits >> 16) as u16);
    Ok(Selection { id, manufacturer, version: (bits >> 8) as u8, medium: bits as u8 })
}

pub(crate) fn report_message(report: ScanUpdate, node: NodeId, profiles: &Catalogue) -> ScanReport {
    ScanReport {
        probes: report.progress.probes,
        left: report.progress.left,
        found: report.news.iter().map(|seen| found_meter(seen, profiles)).collect(),
        waiting: report.waiting.unwrap_or_default(),
        over: report.over.is_some(),
        complete: report.over.unwrap_or_default(),
        node: node.0,
        advice: report.advice.into_iter().map(Into::into).collect(),
        // The node that the client asks adds them.
        meters: Vec::new(),
    }
}

fn found_meter(seen: &Sighting, profiles: &Catalogue) -> FoundMeter {
    let (profile, address) = profiles.suggested(seen).unwrap_or(("", seen.address));
    FoundMeter {
        method: seen.method.name().to_owned(),
        dialect: seen.address.dialect().name().to_owned(),
        address: address.to_string(),
        secondary: seen.identity.map(|address| address.to_string()).unwrap_or_default(),
        meter_type: seen.meter_type.map_or(0, u32::from),
        profile: profile.to_owned(),
        fault: seen.fault.map(|fault| fault.name().to_owned()).unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    use meter_protocols::exchange::LineFault;
    use metering_model::meter::{Address, Dialect};

    use super::*;

    fn asked(change: impl FnOnce(&mut ScanLineRequest)) -> Result<Plan, String> {
        let mut request = ScanLineRequest { methods: vec!["secondary".to_owned()], ..ScanLineRequest::default() };
        change(&mut request);
        plan(&request, 500).map_err(|message| message.text)
    }

    #[test]
    fn a_request_without_limits_scans_everything() {
        let plan = asked(|_| {}).expect("sound");
        assert_eq!((plan.primary, plan.units, plan.within, plan.most_probes), (1..=250, 1..=247, ANYBODY, 500));
    }

    #[test]
    fn a_mask_is_an_identification_or_a_whole_secondary_address() {
        let within = |mask: &str| asked(|request| request.mask = mask.to_owned()).map(|plan| plan.within);
        assert_eq!(within("12FFFFFF"), Ok(Selection { id: 0x12FF_FFFF, ..ANYBODY }));
        let whole = Selection { id: 0x1234_5678, manufacturer: 0x2C2D, version: 0xFF, medium: 4 };
        assert_eq!(within("123456782C2DFF04"), Ok(whole));
        for bad in ["123", "+2345678", "12345678X", "1234567X"] {
            assert!(within(bad).is_err_and(|text| text.contains(bad)), "{bad}");
        }
    }

    #[test]
    fn a_meter_that_a_profile_knows_is_reported_with_it() {
        let at = |address: &str, dialect| Address::parse(dialect, address).expect("an address");
        let sighting = |method, address, meter_type, fault| {
            found_meter(&Sighting { method, address, identity: None, meter_type, fault }, &Catalogue::builtin()).profile
        };
        let maker = at("11110017312151", Dialect::Cjt188);
        assert_eq!(sighting(Method::Cjt188, maker, Some(0x25), None), "cjt188-maker-1111");
        assert_eq!(sighting(Method::Cjt188, maker, Some(0x10), None), "", "a water meter of that maker");
        assert_eq!(sighting(Method::Cjt188, maker, Some(0x25), Some(LineFault::Collision)), "");
        assert_eq!(sighting(Method::Modbus, at("1", Dialect::Modbus), None, None), "");
        assert_eq!(sighting(Method::Primary, at("1", Dialect::Mbus), None, None), "");
    }

    #[test]
    fn wrong_addresses_and_methods_are_named() {
        assert!(asked(|r| r.from = Some(251)).is_err_and(|text| text.contains("from 251")));
        assert!(asked(|r| (r.from, r.to) = (Some(9), Some(3))).is_err_and(|text| text.contains("from 9 to 3")));
        assert!(asked(|r| r.methods = vec!["tertiary".to_owned()]).is_err_and(|text| text.contains("tertiary")));
        assert!(asked(|r| r.methods.clear()).is_err());
        assert_eq!(
            asked(|r| (r.from, r.probes) = (Some(0), 9)).map(|p| (p.primary, p.units, p.most_probes)),
            Ok((0..=250, 1..=247, 9))
        );
    }
}
