//! The script that makes a new machine a node. The cloud gives it to the machine, which carries it out when it starts.

use base::config;

use super::CloudError;

/// What the machine needs to know.
#[derive(Debug)]
pub struct NewMachine<'a> {
    pub name: &'a str,
    /// Nodes in the same zone may fail together.
    pub zone: Option<&'a str>,
    /// Lets one node into the cluster.
    pub join_token: &'a str,
    /// Nodes of the cluster, `host:port`.
    pub peers: &'a [String],
}

const CONFIG: &str = "/etc/hearth/hearth.toml";
const IDENTITY: &str = "/var/lib/hearth/node/identity.toml";

/// Nova takes 65,535 characters of base64.
const BYTES_MAX: usize = 65_535 / 4 * 3;
/// Room for the name, the zone, the token and the addresses of some 40 nodes, bytes.
const MACHINE_BYTES: usize = 1_024;

/// Whether `cloud.script_file` can be read, and leaves room for what hearth adds.
pub(super) fn check(settings: &config::Cloud) -> Result<(), CloudError> {
    let machine = NewMachine { name: "", zone: None, join_token: &" ".repeat(MACHINE_BYTES), peers: &[] };
    script(&machine, settings).map(drop)
}

/// It may run once more, when the machine starts again: what is there already stays.
pub fn script(machine: &NewMachine<'_>, settings: &config::Cloud) -> Result<String, CloudError> {
    let NewMachine { name, zone, join_token, peers } = machine;
    let zone = zone.map_or_else(String::new, |zone| format!(" --label 'zone={zone}'"));
    let peers = peers.join(",");
    let file = settings.script_file.as_deref();
    let wrong = |what| {
        CloudError::Settings(format!("cloud.script_file = {}: {what}", file.unwrap_or("none".as_ref()).display()))
    };
    let own = file.map_or(Ok(String::new()), std::fs::read_to_string);
    let own = own.map_err(|error| wrong(format!("cannot be read: {error}")))?;
    let package = settings.package.as_deref().map_or_else(String::new, install);
    let script = format!(
        "#!/bin/bash\n\
         # Makes this machine the node {name} of a hearth cluster.\n\
         set -eu\n\
         {own}\n\
         {package}\
         mkdir -p /etc/hearth /var/lib/hearth\n\
         attempts=60\n\
         until [ -e {IDENTITY} ] ||\n    \
             HEARTH_JOIN_TOKEN={join_token} hearth join --take-settings --config {CONFIG} --name {name}{zone} --peer {peers}; do\n    \
             attempts=$((attempts - 1))\n    \
             [ $attempts -gt 0 ]\n    \
             sleep 5\n\
         done\n\
         if [ -d /run/systemd/system ]; then\n    \
             systemctl enable --now hearth\n\
         else\n    \
             exec hearth serve --config {CONFIG}\n\
         fi\n"
    );
    if script.len() > BYTES_MAX {
        let size = format!("the user data has {} bytes with it, and Nova takes {BYTES_MAX}", script.len());
        return Err(wrong(format!("{size}: shorten it, or let it download the rest")));
    }
    Ok(script)
}

fn install(package: &str) -> String {
    format!(
        "if ! command -v hearth >/dev/null; then\n    \
             command -v curl >/dev/null || {{ apt-get update && apt-get install -y curl; }}\n    \
             curl -fsSL --retry 5 -o /tmp/hearth.deb '{package}'\n    \
             apt-get install -y --no-install-recommends /tmp/hearth.deb\n\
         fi\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn user_data_is_refused_from_the_byte_on_that_nova_would_refuse() {
        use base64::prelude::{BASE64_STANDARD, Engine as _};
        let file = tempfile::NamedTempFile::new().expect("a file");
        let settings = config::Cloud { script_file: Some(file.path().to_owned()), ..Default::default() };
        let with = |bytes: usize| {
            std::fs::write(file.path(), "#".repeat(bytes)).expect("written");
            script(&NewMachine { name: "north-4", zone: None, join_token: "t0ken", peers: &[] }, &settings)
        };
        let room = BYTES_MAX - with(0).expect("a script").len();
        assert!(check(&settings).is_ok());
        let longest = with(room).expect("a script");
        assert_eq!([&longest, &format!("{longest}#")].map(|text| BASE64_STANDARD.encode(text).len()), [65_532, 65_536]);
        assert!(check(&settings).is_err(), "a real token and peers would not fit");
        assert!(
            with(room + 1).expect_err("too long").to_string().contains("49150 bytes with it, and Nova takes 49149")
        );
    }

    #[test]
    fn the_script_is_one_that_a_shell_can_read() {
        let settings =
            config::Cloud { package: Some("https://example.com/hearth.deb".to_owned()), ..Default::default() };
        let peers = ["10.0.0.1:7400".to_owned(), "10.0.0.2:7400".to_owned()];
        let text =
            script(&NewMachine { name: "north-4", zone: Some("a"), join_token: "t0ken", peers: &peers }, &settings)
                .expect("a script");
        let shell = std::process::Command::new("bash").args(["-n", "-c", &text]).output().expect("bash");
        assert!(shell.status.success(), "{}\n{text}", String::from_utf8_lossy(&shell.stderr));
        assert!(text.contains("--name north-4 --label 'zone=a' --peer 10.0.0.1:7400,10.0.0.2:7400; do\n"), "{text}");
    }
}
