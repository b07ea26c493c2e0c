//! Alarm rules: the limits that users have set on the values of readings.

use imbl::OrdMap;
use message_codes::coded;

use super::alarms::Severity;
use super::plant::Selector;
use super::{Refused, Reply, UnixMillis};

/// Rules, at most.
pub const RULES_MAX: usize = 100;

/// One limit for the meters of a selector. Values are in the quantity's fixed unit, or in millionths of the point's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AlarmRule {
    /// Its meters; `None`: all.
    pub selector: Option<Selector>,
    /// The name of a present value, such as `supply_temp`, or of a named point.
    pub quantity: String,
    /// The unit of the point, if it has one.
    pub point_unit: String,
    /// The state of the point that breaks the rule, if it has states.
    pub point_state: String,
    /// Whether a value above `limit` breaks the rule, or else one below it.
    pub is_upper_limit: bool,
    /// The last value that does not break the rule.
    pub limit: i64,
    /// The value at which an alarm ends.
    pub clears_at: i64,
    /// How long the rule has to be broken before an alarm opens.
    pub duration_ms: u64,
    /// The severity of its alarms.
    pub severity: Severity,
    /// Whether it holds only in the heating season.
    pub only_in_season: bool,
    /// Whether it holds only while water flows.
    pub only_while_flowing: bool,
    /// The user who set it.
    pub set_by: String,
    /// When it was set.
    pub set_at: UnixMillis,
}

/// All alarm rules.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct AlarmRules {
    /// By name.
    pub all: OrdMap<String, AlarmRule>,
}

impl AlarmRules {
    /// Refuses a new rule that would be one too many.
    pub fn check_room(&self, name: &str) -> Result<(), Refused> {
        if self.all.len() >= RULES_MAX && !self.all.contains_key(name) {
            return Err(Refused::Conflict(coded!(error::AlarmRulesTooMany { most: RULES_MAX })));
        }
        Ok(())
    }

    /// Adds or replaces the rule `name`, or removes it where `rule` is `None`.
    pub(super) fn set(&mut self, name: &str, rule: Option<&AlarmRule>) -> Result<Reply, Refused> {
        if let Some(rule) = rule {
            self.check_room(name)?;
            self.all.insert(name.to_owned(), rule.clone());
        } else {
            self.all.remove(name).ok_or_else(|| Refused::missing("alarm rule", name))?;
        }
        Ok(Reply::Done)
    }
}
