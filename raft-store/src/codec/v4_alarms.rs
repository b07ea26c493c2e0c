//! Alarms, as states have them since version 4. Frozen: variants may be appended, nothing else changes.

use bincode::{Decode, Encode};

use super::layout::{List, layout_enum, layout_struct};
use plant_state::alarms;

layout_struct!(Alarms = alarms::Alarms {
    alarms: List<(u64, Alarm)>,
    last_number: u64,
    silences: List<(u64, Silence)>,
    events: List<(u64, Event)>,
    last_event: u64,
    channels: List<(String, u64)>,
});

layout_struct!(Trouble = alarms::Trouble {
    code: String,
    thing: List<(String, String)>,
    severity: Severity,
    parameters: List<(String, String)>,
    what: String,
    remedy: String,
    since: u64,
    lines: List<u64>,
    place: List<(String, String)>,
});

layout_enum!(
    #[derive(Debug, Clone, PartialEq, Encode, Decode)]
    Severity = alarms::Severity { Warning, Critical }
);

layout_struct!(Alarm = alarms::Alarm {
    trouble: Trouble,
    opened_at: u64,
    end: Option<End>,
    acknowledged: Option<Acknowledgement>,
    is_told: bool,
});

layout_struct!(End = alarms::End { at: u64, part_of: String });

layout_struct!(Acknowledgement = alarms::Acknowledgement { at: u64, by: String, note: String });

layout_struct!(Silence = alarms::Silence {
    code: String,
    selector: Option<String>,
    until: u64,
    reason: String,
    by: String,
    made_at: u64,
});

layout_enum!(
    #[derive(Debug, Clone, PartialEq, Encode, Decode)]
    EventKind = alarms::EventKind { Opened, Worse, Acknowledged, Ended, Reminder }
);

layout_struct!(Event = alarms::Event { at: u64, kind: EventKind, number: u64, alarm: Alarm });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] AlarmChange = alarms::AlarmChange {
    Open { trouble: Trouble, is_told: bool },
    Update { number: u64, trouble: Trouble },
    Tell { number: u64 },
    End { number: u64, part_of: String },
    Acknowledge { number: u64, by: String, note: String },
    AddSilence(silence: Silence),
    RemoveSilence(number: u64),
    AddChannel(name: String),
    Sent { channel: String, upto: u64 },
    OpenAt { trouble: Trouble, is_told: bool, opened_at: u64 },
    EndAt { number: u64, ended_at: u64 },
    AddEnded { trouble: Trouble, opened_at: u64, ended_at: u64 },
    Retime { number: u64, since: u64, opened_at: u64 },
    Remind { number: u64 },
});
