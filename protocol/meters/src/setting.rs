//! A change of a meter's settings: its clock, its address, a reset of its application.
//!
//! ```text
//!   Setting --> the service of its dialect --> Accepted | Refused | Lost
//! ```
//!
//! What may not be done twice is sent once. Where the steps before it get no answer, it was not sent: the dialogue then ends as
//! refused, and says so.

use crate::choice::Choice;
use crate::cjt188;
use crate::cjt188::service::Service as CjtService;
use crate::dialogue::{Answer, LineFault, Reach, Refusal, Step, Turn};
use crate::mbus;
use crate::mbus::service::Service as MbusService;
use metering_model::meter::{Address, CivilTime};

/// What is set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Setting {
    Clock(CivilTime),
    Address(Address),
    Reset,
}

impl Setting {
    /// Behind "a way to".
    pub(crate) const fn in_words(self) -> &'static str {
        match self {
            Self::Clock(_) => "set its clock",
            Self::Address(_) => "set its address",
            Self::Reset => "reset its application",
        }
    }

    const fn is_sent_once(self) -> bool {
        !matches!(self, Self::Clock(_))
    }
}

#[derive(Debug, Clone)]
pub(crate) struct SettingDialogue {
    service: Service,
    is_sent_once: bool,
}

#[derive(Debug, Clone)]
enum Service {
    Mbus(mbus::service::ServiceDialogue),
    Cjt188(cjt188::service::ServiceDialogue),
}

impl SettingDialogue {
    pub(crate) fn mbus(
        target: &Reach,
        profiles: &Choice<mbus::profile::Profile>,
        setting: Setting,
    ) -> Result<Self, String> {
        let service = match setting {
            Setting::Clock(time) => MbusService::SetClock(time),
            Setting::Address(Address::MbusPrimary(address)) => MbusService::SetPrimary(address),
            Setting::Address(address) => {
                return Err(format!("{address} is no primary address of M-Bus: give 1 to 250"));
            }
            Setting::Reset => MbusService::ResetApplication(None),
        };
        let is_sent_once = setting.is_sent_once();
        let service = mbus::service::ServiceDialogue::of_meter(&target.address, &service, target.timing, is_sent_once);
        let link_reset = profiles.pick(|profile| profile.knows_address(&target.address)).link_reset;
        let is_primary = matches!(target.address, Address::MbusPrimary(_));
        let service = if is_primary && link_reset == Some(false) { service.without_link_reset() } else { service };
        Ok(Self { service: Service::Mbus(service), is_sent_once })
    }

    pub(crate) fn cjt188(
        target: &Reach,
        profiles: &Choice<cjt188::profile::Profile>,
        setting: Setting,
    ) -> Result<Self, String> {
        let service = match setting {
            Setting::Clock(time) => CjtService::SetClock(time),
            Setting::Address(Address::Cjt188(address)) => CjtService::SetAddress(address),
            Setting::Address(address) => return Err(format!("{address} is no address of CJ/T 188: give 14 digits")),
            Setting::Reset => return Err("CJ/T 188 has no reset of the application".to_owned()),
        };
        let address = cjt188::exchange::address(target);
        let profile = profiles.pick(|profile| profile.knows(address, None)).clone();
        let is_sent_once = setting.is_sent_once();
        let service = cjt188::service::ServiceDialogue::new(address, service, target.timing, Some(profile));
        let service = if is_sent_once { service.sent_once() } else { service };
        Ok(Self { service: Service::Cjt188(service), is_sent_once })
    }

    pub(crate) fn poll(&mut self) -> Step {
        let was_sent = self.was_sent();
        let answer = match &mut self.service {
            Service::Mbus(service) => match service.poll() {
                Turn::Send(bytes) => return Step::Send(bytes),
                Turn::Await(time) => return Step::Await(time),
                Turn::Done(mbus::service::Outcome::Refused(refusal)) => Answer::Refused(refusal),
                Turn::Done(mbus::service::Outcome::Lost(fault)) => Answer::Lost(fault),
                Turn::Done(_) => Answer::Accepted { valve: None },
            },
            Service::Cjt188(service) => match service.poll() {
                Turn::Send(bytes) => return Step::Send(bytes),
                Turn::Await(time) => return Step::Await(time),
                Turn::Done(cjt188::service::Outcome::Refused(refusal)) => Answer::Refused(refusal),
                Turn::Done(cjt188::service::Outcome::Lost(fault)) => Answer::Lost(fault),
                Turn::Done(_) => Answer::Accepted { valve: None },
            },
        };
        Step::Done(match answer {
            Answer::Lost(fault) if self.is_sent_once && !was_sent => Answer::Refused(not_sent(fault)),
            answer => answer,
        })
    }

    /// Whether the setting itself was sent, and not only what goes before it.
    const fn was_sent(&self) -> bool {
        match &self.service {
            Service::Mbus(service) => service.was_sent(),
            Service::Cjt188(service) => service.was_sent(),
        }
    }

    pub(crate) const fn is_listening(&self) -> bool {
        match &self.service {
            Service::Mbus(service) => service.is_listening(),
            Service::Cjt188(service) => service.is_listening(),
        }
    }

    pub(crate) fn handle_bytes(&mut self, bytes: &[u8]) {
        match &mut self.service {
            Service::Mbus(service) => service.handle_bytes(bytes),
            Service::Cjt188(service) => service.handle_bytes(bytes),
        }
    }

    pub(crate) fn handle_gap(&mut self) {
        match &mut self.service {
            Service::Mbus(service) => service.handle_gap(),
            Service::Cjt188(service) => service.handle_gap(),
        }
    }

    pub(crate) fn handle_timeout(&mut self) {
        match &mut self.service {
            Service::Mbus(service) => service.handle_timeout(),
            Service::Cjt188(service) => service.handle_timeout(),
        }
    }
}

fn not_sent(fault: LineFault) -> Refusal {
    Refusal { code: 0, text: format!("{}: nothing was changed", fault.name()) }
}
