//! Alarm rules, as states have them since version 12. Frozen.

use super::layout::{List, layout_struct};
use super::v4_alarms::Severity;
use plant_state::alarm_rules;

layout_struct!(AlarmRules = alarm_rules::AlarmRules { all: List<(String, AlarmRule)> });

layout_struct!(AlarmRule = alarm_rules::AlarmRule {
    selector: Option<String>,
    quantity: String,
    point_unit: String,
    point_state: String,
    is_upper_limit: bool,
    limit: i64,
    clears_at: i64,
    duration_ms: u64,
    severity: Severity,
    only_in_season: bool,
    only_while_flowing: bool,
    set_by: String,
    set_at: u64,
});
