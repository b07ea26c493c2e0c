//! Settings of the ports on which units call in, and what the units of each send.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use ipnet::IpNet;
use meter_protocols::dialin::packet::Layout;
use meter_protocols::dialin::{Heartbeat, Pattern, UnitFormat, Wrapper};
use serde::{Deserialize, Serialize};

use super::check::{WrongSetting, at_least_one};

settings! {
    /// A listener for DTUs (dial-in gateways), and their framing (docs/guide/dial-in.md). One section for each port.
    pub struct DialIn {
        /// The address and port. Required.
        listen: SocketAddr = SocketAddr::from(([0, 0, 0, 0], 0)),
        /// The names of the nodes that open this port. Empty: all.
        nodes: Vec<String> = Vec::new(),
        /// The networks and addresses that DTUs may connect from, such as `10.20.0.0/16`. Empty: any.
        allow_from: Vec<String> = Vec::new(),
        /// Patterns of the registration message; the first match wins: `{id:8d}{phone:11d}`, `AA 01 {id:11a} 0D`.
        register: Vec<String> = Vec::new(),
        /// Patterns of heartbeats.
        heartbeat: Vec<String> = Vec::new(),
        /// Patterns of heartbeats that the DTU expects to be echoed.
        heartbeat_echo: Vec<String> = Vec::new(),
        /// The prefix that DTUs put before their meters' frames.
        prefix: Option<String> = None,
        /// The packet format around everything that DTUs send: `none`, `7b` or `7b-head`.
        wrapper: WrapperName = WrapperName::Nothing,
        /// A DTU that sends nothing for this long is disconnected.
        idle_limit: Duration as "crate::durations" = Duration::from_secs(5 * 60),
        /// How long a DTU may take to register, and then to get a line.
        register_limit: Duration as "crate::durations" = Duration::from_secs(30),
        /// The most connections on this port.
        units_max: usize = 10_000,
        /// The most connections from one address. A mobile carrier may hide many DTUs behind one.
        per_address_max: usize = 1_000,
    }
}

/// What units put around everything.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum WrapperName {
    /// Nothing.
    #[default]
    #[serde(rename = "none")]
    Nothing,
    /// Packets in 7B, which end with it.
    #[serde(rename = "7b")]
    Closed,
    /// Packets in 7B, the second of which stands before the data.
    #[serde(rename = "7b-head")]
    Headed,
}

fn pattern(key: &'static str, text: &str, wants_id: bool) -> Result<Pattern, WrongSetting> {
    let wrong = |remedy: String| WrongSetting::new(key, format!("{text:?}"), remedy);
    let pattern = Pattern::parse(text).map_err(|fault| wrong(fault.to_string()))?;
    match (wants_id, pattern.has_id()) {
        (true, false) => Err(wrong("has to say which part is the unit's id, as in {id:8d}".to_owned())),
        (false, true) => Err(wrong("has no id: write the part without its name".to_owned())),
        _ => Ok(pattern),
    }
}

/// The acknowledgement of wired M-Bus. If a unit sent it by itself, it would be taken for a meter's answer.
const ACKNOWLEDGEMENT: u8 = 0xE5;

/// A pattern of bytes that may come between the answers of meters.
fn between_answers(key: &'static str, text: &str) -> Result<Pattern, WrongSetting> {
    let pattern = pattern(key, text, false)?;
    if pattern.may_hold(ACKNOWLEDGEMENT) {
        let remedy =
            "may hold E5, by which M-Bus meters acknowledge: let the unit send something else, without x parts";
        return Err(WrongSetting::new(key, format!("{text:?}"), remedy));
    }
    Ok(pattern)
}

fn heartbeats(key: &'static str, texts: &[String], echo: bool) -> Result<Vec<Heartbeat>, WrongSetting> {
    let heartbeat = |text: &String| Ok(Heartbeat { pattern: between_answers(key, text)?, echo });
    texts.iter().map(heartbeat).collect()
}

fn network(text: &str) -> Result<IpNet, WrongSetting> {
    let network = text.parse().or_else(|_| text.parse::<IpAddr>().map(IpNet::from));
    let remedy = "has to be a network such as \"10.20.0.0/16\", or an IP address";
    network.map_err(|_| WrongSetting::new("dialin.allow_from", format!("{text:?}"), remedy))
}

impl DialIn {
    /// What the units of this port send around and between the answers of their meters.
    pub fn unit_format(&self) -> Result<Arc<UnitFormat>, WrongSetting> {
        let register = self.register.iter().map(|text| pattern("dialin.register", text, true));
        let register: Vec<Pattern> = register.collect::<Result<_, _>>()?;
        if register.is_empty() == (self.wrapper == WrapperName::Nothing) {
            let remedy = "has to name at least one pattern, unless a wrapper registers the units: then none";
            return Err(WrongSetting::new("dialin.register", format!("{:?}", self.register), remedy));
        }
        let mut all = heartbeats("dialin.heartbeat", &self.heartbeat, false)?;
        all.extend(heartbeats("dialin.heartbeat_echo", &self.heartbeat_echo, true)?);
        let prefix = self.prefix.as_deref().map(|text| between_answers("dialin.prefix", text)).transpose()?;
        let wrapper = match self.wrapper {
            WrapperName::Nothing => Wrapper::Plain,
            WrapperName::Closed => Wrapper::Packets(Layout::Closed),
            WrapperName::Headed => Wrapper::Packets(Layout::Headed),
        };
        Ok(Arc::new(UnitFormat { register, heartbeats: all, prefix, wrapper }))
    }

    pub fn is_open_on(&self, node: &str) -> bool {
        self.nodes.is_empty() || self.nodes.iter().any(|name| name == node)
    }

    /// Returns a text that is the same for two ports if they differ in their nodes at most.
    pub fn identity(&self) -> String {
        format!("{:?}", Self { nodes: Vec::new(), ..self.clone() })
    }

    /// Returns the networks of `allow_from`.
    pub fn allowed_networks(&self) -> Result<Vec<IpNet>, WrongSetting> {
        self.allow_from.iter().map(|text| network(text)).collect()
    }

    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        if self.listen.port() == 0 {
            let remedy = "has to name the port on which units call, as in \"0.0.0.0:7500\"";
            return Err(WrongSetting::new("dialin.listen", self.listen, remedy));
        }
        at_least_one("dialin.units_max", self.units_max)?;
        at_least_one("dialin.per_address_max", self.per_address_max)?;
        self.allowed_networks()?;
        self.unit_format().map(|_| ())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn section(text: &str) -> DialIn {
        toml::from_str(&format!("listen = \"127.0.0.1:7500\"\n{text}")).expect("a section")
    }

    fn complaint(text: &str) -> String {
        section(text).check().expect_err("a wrong setting").to_string()
    }

    #[test]
    fn sections_for_the_kinds_of_units_that_were_seen_are_accepted() {
        let seen = [
            "register = [\"{id:8d}{phone:11d}\"]\nheartbeat = [\"FE\"]",
            "register = [\"AA 01 {id:11a} 0D\"]\nheartbeat_echo = [\"'ping'\"]",
            "wrapper = \"7b\"",
            "wrapper = \"7b-head\"",
            "register = [\"'#' {id:6a}\"]\nprefix = \"'#' {6a}\"",
        ];
        for text in seen {
            assert_eq!(section(text).check(), Ok(()), "{text}");
        }
    }

    #[test]
    fn a_pattern_that_cannot_be_used_is_refused_with_its_text() {
        assert!(complaint("").starts_with("dialin.register = []: has to name at least one pattern"));
        assert!(complaint("register = [\"{8d}\"]").contains("{id:8d}"));
        assert!(complaint("register = [\"zz\"]").contains("\"zz\" is no part of a pattern"));
        assert!(complaint("wrapper = \"7b\"\nregister = [\"{id:8d}\"]").contains("then none"));
        for words in ["heartbeat = [\"E5\"]", "heartbeat_echo = [\"00 {2x}\"]", "prefix = \"01 E5\""] {
            assert!(complaint(&format!("wrapper = \"7b\"\n{words}")).contains("M-Bus meters acknowledge"), "{words}");
        }
        assert!(complaint("wrapper = \"7b\"\nunits_max = 0").contains("at least 1"));
        assert!(complaint("wrapper = \"7b\"\nallow_from = [\"10.0.0.0/33\"]").contains("allow_from = \"10.0.0.0/33\""));
        assert!(DialIn::default().check().expect_err("no port").to_string().starts_with("dialin.listen"));
    }
}
