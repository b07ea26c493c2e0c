//! The advice of `hearth read` for a line or a meter that is silent.

use std::io::ErrorKind;

use api_messages::peer::SilentMeter;
use discovery::advice;
use message_codes::advice::LineFailed;
use message_codes::{Message, reason};
use meter_protocols::MissReason;
use meter_protocols::exchange::LineFault;
use metering_model::meter::{LineId, MeterId};
use plant_state::State;

/// Whether a line that is down with this `code` has an open channel, on which no valid frame comes.
pub(super) fn is_without_answers(code: &str) -> bool {
    [reason::NoAnswer::CODE, reason::AnswersGarbled::CODE].contains(&code)
}

/// For a meter whose slots are missed for `reason`; `None` if that is no fault of a read.
pub(super) fn of_meter(state: &State, meter: MeterId, reason: &str) -> Option<Message> {
    let meter = state.registry.meter(meter)?;
    let line = &state.registry.lines.get(&meter.line)?.spec;
    let fault = match MissReason::reported(reason)? {
        MissReason::Line(fault) if fault != LineFault::LineDown => fault,
        MissReason::SilentBackoff => LineFault::Silent,
        _ => return None,
    };
    Some(advice::of_read(line, &meter.address, meter.profile.as_deref(), fault))
}

/// For a polled line whose channel cannot be opened; `None` if its `code` tells too little.
pub(super) fn of_channel(state: &State, line: LineId, code: &str, error: &str) -> Option<Message> {
    let endpoint = &state.registry.lines.get(&line)?.spec.endpoint;
    let kind = match code {
        reason::ConnectionRefused::CODE => ErrorKind::ConnectionRefused,
        reason::NoSuchDevice::CODE => ErrorKind::NotFound,
        reason::PermissionDenied::CODE => ErrorKind::PermissionDenied,
        reason::DeviceBusy::CODE => ErrorKind::ResourceBusy,
        reason::Unreachable::CODE => ErrorKind::TimedOut,
        reason::ChannelFailed::CODE => ErrorKind::Other,
        _ => return None,
    };
    // Only its owner knows which other ports there are.
    Some(advice::of_channel(endpoint, kind, error, Vec::new)).filter(|advice| advice.code != LineFailed::CODE)
}

/// For a line that is down with `code`; `None` unless it [is without answers](is_without_answers). `silent` are those of its meters that
/// its owner names.
pub(super) fn of_line(state: &State, line: LineId, code: &str, silent: &[&SilentMeter]) -> Option<Message> {
    let spec = &state.registry.lines.get(&line).filter(|_| is_without_answers(code))?.spec;
    let is_silent = code == reason::NoAnswer::CODE;
    let meters = Vec::from_iter(state.registry.meters_of(line).filter(|meter| meter.enabled));
    // A head sees one meter, even if an exchanged one stays on its line.
    let Some(only) = meters.last().filter(|last| meters.len() == 1 || last.is_behind_head()) else {
        return Some(if is_silent { advice::silent(spec) } else { advice::garbled(spec) });
    };
    let fault = if is_silent { LineFault::Silent } else { LineFault::Garbled };
    let own = silent.iter().find(|it| it.meter == only.id.0);
    of_meter(state, only.id, own.map_or(fault.name(), |it| &it.reason))
}
