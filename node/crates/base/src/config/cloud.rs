//! Settings of the cloud on which nodes are started.

use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::check::WrongSetting;

settings! {
    /// An OpenStack cloud on which hearth starts nodes (docs/operate/openstack.md).
    pub struct Cloud {
        /// A file `clouds.yaml` of OpenStack, with the address of the cloud and an application credential. Without it there is no cloud.
        clouds_file: Option<PathBuf> = None,
        /// A PEM file with the certificate authorities that may have signed the cloud's certificates; absent: `cacert` of that file, or the public ones.
        authority_file: Option<PathBuf> = None,
        /// Which of the clouds in that file; it may be left out where there is only one.
        name: String = String::new(),
        /// The image of new machines: its name or id. Debian 12 or Ubuntu, or one that has hearth already.
        image: String = String::new(),
        /// Their flavor, which sets their CPU cores and memory: its name or id.
        flavor: String = String::new(),
        /// Machines boot from a new volume of so many GiB, which is deleted with them; 0: from the disk of their flavor.
        volume_gib: u32 = 0,
        /// The network on which nodes reach one another: its name or id.
        network: String = String::new(),
        /// The security groups of new machines, by name or id; none: the project's default. Port 7400 has to be open between nodes.
        security_groups: Vec<String> = Vec::new(),
        /// The availability zones of new machines. Each machine goes where the cluster has the fewest, and its node gets the label `zone`;
        /// none: the cloud chooses.
        zones: Vec<String> = Vec::new(),
        /// The key pair with which people log in to new machines; absent: nobody does.
        key_pair: Option<String> = None,
        /// Where new machines get the Debian package of hearth, an address with `https://`; absent: their image has hearth.
        package: Option<String> = None,
        /// A file with shell commands that new machines carry out before hearth starts.
        script_file: Option<PathBuf> = None,
    }
    unlisted {
        /// How often the leader compares the machines with what is wanted.
        every: Duration as "crate::durations" = Duration::from_secs(5),
        /// How long a server may take until its node has joined, until it is off, or until it is deleted.
        join_limit: Duration as "crate::durations" = Duration::from_secs(15 * 60),
        /// From one failed or refused server to the next; doubled each time.
        retry_after: Duration as "crate::durations" = Duration::from_secs(30),
        /// How long unused ports, and servers that failed before they ran, stay after they are first seen without a machine.
        orphan_grace: Duration as "crate::durations" = Duration::from_secs(5 * 60),
        /// From one change by the rules to the next, and how long a reason for it has to last.
        settle_time: Duration as "crate::durations" = Duration::from_secs(5 * 60),
        /// How long a node has to be dead before another replaces it.
        replace_after: Duration as "crate::durations" = Duration::from_secs(5 * 60),
    }
}

impl Cloud {
    /// Whether nodes can be started.
    pub const fn is_on(&self) -> bool {
        self.clouds_file.is_some()
    }

    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        if !self.is_on() {
            return Ok(());
        }
        for (key, value) in
            [("cloud.image", &self.image), ("cloud.flavor", &self.flavor), ("cloud.network", &self.network)]
        {
            if value.is_empty() {
                return Err(WrongSetting::new(key, "\"\"", "has to be its name or id in the cloud"));
            }
        }
        // They become part of a shell command.
        let is_plain = |zone: &&String| !zone.is_empty() && !zone.contains(['\'', '"', '\\', '\n']);
        if let Some(zone) = self.zones.iter().find(|zone| !is_plain(zone)) {
            return Err(WrongSetting::new("cloud.zones", zone, "has to be the name of an availability zone"));
        }
        match &self.package {
            // It becomes part of a shell command.
            Some(address) if !address.starts_with("http") || address.contains(['\'', ' ', '\n']) => {
                Err(WrongSetting::new(
                    "cloud.package",
                    address,
                    "has to be an address such as https://example.com/hearth.deb",
                ))
            }
            _ => Ok(()),
        }
    }
}
