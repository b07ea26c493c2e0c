//! The machines of the cloud on which hearth starts nodes by itself, and how many there are to be.
//!
//! ```text
//!   Launch --> Starting --> (its node joins) --> Retire --> Retiring --> Forget
//!                 |                                ^
//!                 +--------------------------------+   also before it has joined
//! ```
//!
//! What is wanted stands here before the cloud is asked for it, so that the next leader can go on from any step. What the cloud
//! has is not here: the leader looks. A machine and its node have the same name.

use imbl::OrdMap;
use message_codes::coded;

use super::{Refused, Reply, UnixMillis};

/// Machines at once, at most.
pub const MACHINES_MAX: usize = 200;

/// The machines, and the rules by which they come and go.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Fleet {
    /// `None`: machines come and go only when somebody wants it.
    pub rules: Option<FleetRules>,
    /// The machines by name.
    pub machines: OrdMap<String, Machine>,
    /// The number in the name of the machine that was launched last.
    pub last_number: u64,
    /// When a machine was last launched or retired by the rules.
    pub changed_at: UnixMillis,
}

/// How many nodes there are to be.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FleetRules {
    /// Nodes, at least.
    pub min: u32,
    /// Nodes, at most.
    pub max: u32,
    /// The part of their capacity that the nodes shall use, percent.
    pub target_percent: u32,
    /// The capacity of a node: on how many lines it speaks at the same time.
    pub lines_at_once: u32,
}

/// A machine of the cloud, with one node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Machine {
    /// Who wanted it; empty: the rules.
    pub wanted_by: String,
    /// When.
    pub wanted_at: UnixMillis,
    /// Since when it is to go; `None`: it is to stay.
    pub retiring_since: Option<UnixMillis>,
    /// Servers that were made for it and came to nothing.
    pub failures: u32,
    /// Why the last of them did, or what keeps the machine from its next step; `None`: nothing does.
    pub fault: Option<MachineFault>,
}

/// What is wrong with a machine.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MachineFault {
    /// See docs/reference/codes.md.
    pub code: String,
    /// What the cloud said.
    pub detail: String,
    /// Since when.
    pub since: UnixMillis,
}

/// A change of the fleet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FleetChange {
    /// Sets the rules, or ends them.
    SetRules(Option<FleetRules>),
    /// Wants one machine more. Its name ends with the number, which must be the next one.
    Launch {
        /// Its name.
        name: String,
        /// The number in it.
        number: u64,
        /// Who wants it; empty: the rules.
        by: String,
    },
    /// A machine is to go.
    Retire {
        /// Its name.
        name: String,
        /// Who wants it; empty: the rules.
        by: String,
    },
    /// What the leader has found out about a machine.
    Report {
        /// Its name.
        name: String,
        /// Servers that came to nothing, in all.
        failures: u32,
        /// Code and detail; `None`: nothing is wrong any more.
        fault: Option<(String, String)>,
    },
    /// Nothing of the machine is left.
    Forget(String),
}

impl Fleet {
    /// What launches the `nth` machine from now on, counted from 1. `by`: who wants it; empty: the rules.
    pub fn next_launch(&self, cluster_name: &str, nth: u64, by: &str) -> FleetChange {
        let number = self.last_number + nth;
        // The name is also that of the machine in the network.
        let word = |letter: char| if letter.is_ascii_alphanumeric() { letter.to_ascii_lowercase() } else { '-' };
        let cluster: String = cluster_name.chars().map(word).collect();
        let cluster = Some(cluster.trim_matches('-')).filter(|name| !name.is_empty()).unwrap_or("hearth");
        FleetChange::Launch { name: format!("{cluster}-{number}"), number, by: by.to_owned() }
    }

    /// All changes or none.
    pub(super) fn change(&mut self, at: UnixMillis, changes: &[FleetChange]) -> Result<Reply, Refused> {
        let mut changed = self.clone();
        changes.iter().try_for_each(|change| changed.apply(at, change))?;
        *self = changed;
        Ok(Reply::Applied(u32::try_from(changes.len()).unwrap_or(u32::MAX)))
    }

    fn apply(&mut self, at: UnixMillis, change: &FleetChange) -> Result<(), Refused> {
        match change {
            FleetChange::SetRules(rules) => {
                rules.as_ref().map_or(Ok(()), FleetRules::check)?;
                self.rules.clone_from(rules);
            }
            FleetChange::Launch { name, number, by } => self.launch(at, name, *number, by)?,
            FleetChange::Retire { name, by } => {
                let machine = self.machine_mut(name)?;
                machine.retiring_since = machine.retiring_since.or(Some(at));
                machine.fault = None;
                if by.is_empty() {
                    self.changed_at = at;
                }
            }
            FleetChange::Report { name, failures, fault } => {
                let machine = self.machine_mut(name)?;
                let before = machine.fault.take();
                let since =
                    |code: &str| before.as_ref().filter(|fault| fault.code == code).map_or(at, |fault| fault.since);
                machine.fault = fault.as_ref().map(|(code, detail)| MachineFault {
                    code: code.clone(),
                    detail: detail.clone(),
                    since: since(code),
                });
                machine.failures = *failures;
            }
            FleetChange::Forget(name) => {
                if self.machine_mut(name)?.retiring_since.is_none() {
                    return Err(Refused::Conflict(coded!(error::MachineNotRetired { machine: name })));
                }
                self.machines.remove(name);
            }
        }
        Ok(())
    }

    /// Whether this machine is there to stay.
    pub fn is_wanted(&self, machine: &str) -> bool {
        self.machines.get(machine).is_some_and(|machine| machine.retiring_since.is_none())
    }

    fn launch(&mut self, at: UnixMillis, name: &str, number: u64, by: &str) -> Result<(), Refused> {
        if number != self.last_number + 1 || self.machines.contains_key(name) {
            return Err(Refused::Stale(format!("number {number} for a new machine")));
        }
        if self.machines.len() >= MACHINES_MAX {
            return Err(Refused::Conflict(coded!(error::MachinesTooMany { most: MACHINES_MAX })));
        }
        self.last_number = number;
        if by.is_empty() {
            self.changed_at = at;
        }
        let machine =
            Machine { wanted_by: by.to_owned(), wanted_at: at, retiring_since: None, failures: 0, fault: None };
        self.machines.insert(name.to_owned(), machine);
        Ok(())
    }

    fn machine_mut(&mut self, name: &str) -> Result<&mut Machine, Refused> {
        self.machines.get_mut(name).ok_or_else(|| Refused::missing("machine", name))
    }
}

impl FleetRules {
    fn check(&self) -> Result<(), Refused> {
        let Self { min, max, target_percent, lines_at_once } = self;
        let wrong = match () {
            () if *min == 0 || min > max => {
                coded!(error::FleetSizeWrong { min, max })
            }
            () if !(10..=100).contains(target_percent) => {
                coded!(error::FleetLoadWrong { percent: target_percent })
            }
            () if *lines_at_once == 0 => coded!(error::FleetLinesWrong),
            () => return Ok(()),
        };
        Err(Refused::Conflict(wrong))
    }
}
