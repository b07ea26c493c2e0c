//! The value that a change was worked out from. The change is refused if the state has another by then.

use super::State;
use super::access::Role;
use super::alarm_rules::AlarmRule;
use super::fleet::FleetRules;
use super::outlets::OutletSettings;
use super::plant::calendar::Calendar;
use super::plant::{Policy, Selector};
use super::valve_rules::Demands;

/// An object of the state that is written whole, as it was read. `None`: it did not exist.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Expected {
    /// The plant's calendar.
    Calendar(Calendar),
    /// The schedule policy with this name.
    Policy(String, Option<Policy>),
    /// The alarm rule with this name.
    AlarmRule(String, Option<AlarmRule>),
    /// The role and the area of the user with this name.
    User(String, Option<(Role, Option<Selector>)>),
    /// The settings of the outlet with this name.
    Outlet(String, Option<OutletSettings>),
    /// The rules of the fleet.
    FleetRules(Option<FleetRules>),
    /// The rules for closing valves that were set for the cluster.
    ValveRules(Demands),
    /// The number of the version in force of the profile with this name.
    Profile(String, Option<u32>),
}

impl Expected {
    /// Returns the calendar of `state`.
    pub fn calendar(state: &State) -> Self {
        Self::Calendar(state.plant.calendar.clone())
    }

    /// Returns the policy `name` of `state`.
    pub fn policy(state: &State, name: &str) -> Self {
        Self::Policy(name.to_owned(), state.plant.policies.get(name).cloned())
    }

    /// Returns the alarm rule `name` of `state`.
    pub fn alarm_rule(state: &State, name: &str) -> Self {
        Self::AlarmRule(name.to_owned(), state.alarm_rules.all.get(name).cloned())
    }

    /// Returns the user `name` of `state`.
    pub fn user(state: &State, name: &str) -> Self {
        Self::User(name.to_owned(), state.access.users.get(name).map(|user| (user.role, user.area.clone())))
    }

    /// Returns the outlet `name` of `state`.
    pub fn outlet(state: &State, name: &str) -> Self {
        Self::Outlet(name.to_owned(), state.outlets.all.get(name).map(|outlet| outlet.settings.clone()))
    }

    /// Returns the fleet's rules of `state`.
    pub fn fleet_rules(state: &State) -> Self {
        Self::FleetRules(state.fleet.rules.clone())
    }

    /// Returns the valve rules of `state`.
    pub fn valve_rules(state: &State) -> Self {
        Self::ValveRules(state.valve_rules.of_cluster(&state.membership))
    }

    /// Returns the profile `name` of `state`.
    pub fn profile(state: &State, name: &str) -> Self {
        Self::Profile(name.to_owned(), state.profiles.all.get(name).and_then(|profile| profile.in_force))
    }

    /// Returns the kind of the object and its name, which is empty where there is only one.
    pub fn subject(&self) -> (&'static str, &str) {
        match self {
            Self::Calendar(_) => ("calendar", ""),
            Self::Policy(name, _) => ("schedule policy", name),
            Self::AlarmRule(name, _) => ("alarm rule", name),
            Self::User(name, _) => ("user", name),
            Self::Outlet(name, _) => ("outlet", name),
            Self::FleetRules(_) => ("fleet rules", ""),
            Self::ValveRules(_) => ("valve rules", ""),
            Self::Profile(name, _) => ("profile", name),
        }
    }

    /// Whether the object existed.
    pub const fn exists(&self) -> bool {
        !matches!(
            self,
            Self::Policy(_, None)
                | Self::AlarmRule(_, None)
                | Self::User(_, None)
                | Self::Outlet(_, None)
                | Self::FleetRules(None)
                | Self::Profile(_, None)
        )
    }

    /// Whether `state` still has this value.
    pub(super) fn holds(&self, state: &State) -> bool {
        let present = match self {
            Self::Calendar(_) => Self::calendar(state),
            Self::Policy(name, _) => Self::policy(state, name),
            Self::AlarmRule(name, _) => Self::alarm_rule(state, name),
            Self::User(name, _) => Self::user(state, name),
            Self::Outlet(name, _) => Self::outlet(state, name),
            Self::FleetRules(_) => Self::fleet_rules(state),
            Self::ValveRules(_) => Self::valve_rules(state),
            Self::Profile(name, _) => Self::profile(state, name),
        };
        present == *self
    }
}
