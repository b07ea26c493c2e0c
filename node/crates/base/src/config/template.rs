//! The file that `hearth config init` writes: every setting for operators with its default, as a comment to be changed.

use std::path::Path;

use super::sections::{self, Declared, SECTIONS, Section};

const HEAD: &str = "\
# Settings of a hearth node.
#
# A line such as #key = value shows a default, or an example where there is none. To change it, remove the # and write
# another value. `hearth config check FILE` says whether the file can be used, and what is unusual in it.
#
# A setting that is marked [cluster] counts here only when the cluster is created. Afterwards use `hearth config set`.
";

/// What a setting without a default could be.
const EXAMPLES: &[(&str, &str)] = &[
    ("node.advertise", "\"server-1.example.com:7400\""),
    ("node.residents_listen", "\"0.0.0.0:7443\""),
    ("node.deliveries_listen", "\"0.0.0.0:7444\""),
    ("node.certificate_file", "\"/etc/hearth/fullchain.pem\""),
    ("node.key_file", "\"/etc/hearth/privkey.pem\""),
    ("node.names", "[\"hearth.example.com\"]"),
    ("node.labels", "{ site = \"north\" }"),
    ("node.profiles", "\"/etc/hearth/profiles\""),
    ("node.max_feature_level", "8"),
    ("node.peers", "[\"server-2.example.com:7400\", \"server-3.example.com:7400\"]"),
    ("backup.passphrase_file", "\"/etc/hearth/backup-passphrase\""),
    ("archive.url", "\"s3://heating/hearth\""),
    ("archive.endpoint", "\"https://s3.example.com\""),
    ("archive.access_key_id", "\"hearth\""),
    ("archive.secret_key_file", "\"/etc/hearth/s3-secret\""),
    ("archive.authority_file", "\"/etc/hearth/company-ca.pem\""),
    ("mysql.endpoints", "[\"mysql://hearth@127.0.0.1:3306/hearth\"]"),
    ("mysql.password_file", "\"/etc/hearth/mysql-password\""),
    ("mysql.tls", "true"),
    ("mysql.tls_ca", "\"/etc/hearth/mysql-ca.pem\""),
    ("mysql.tls_certificate", "\"/etc/hearth/mysql-certificate.pem\""),
    ("mysql.tls_key", "\"/etc/hearth/mysql-key.pem\""),
    ("access.allowed_origins", "[\"https://portal.example.com\"]"),
    ("access.openid.issuer", "\"https://login.example.com/realms/company\""),
    ("access.openid.client_id", "\"hearth\""),
    ("access.openid.client_secret_file", "\"/etc/hearth/openid-secret\""),
    ("access.openid.roles", "{ \"heating\" = \"operator\", \"heating-admins\" = \"admin\" }"),
    ("access.openid.area_claim", "\"area\""),
    ("access.openid.authority_file", "\"/etc/hearth/company-ca.pem\""),
    ("cloud.clouds_file", "\"/etc/hearth/clouds.yaml\""),
    ("cloud.authority_file", "\"/etc/hearth/company-ca.pem\""),
    ("cloud.name", "\"company\""),
    ("cloud.image", "\"debian-12\""),
    ("cloud.flavor", "\"m1.small\""),
    ("cloud.network", "\"heating\""),
    ("cloud.security_groups", "[\"hearth\"]"),
    ("cloud.key_pair", "\"operators\""),
    ("cloud.package", "\"https://example.com/hearth.deb\""),
    ("cloud.script_file", "\"/etc/hearth/first-boot.sh\""),
    ("alarms.console", "\"https://hearth.example.com:7400\""),
    ("alarms.webhook.url", "\"https://ops.example.com/hearth\""),
    ("alarms.webhook.format", "\"json\""),
    ("alarms.webhook.token_file", "\"/etc/hearth/webhook-token\""),
    ("alarms.webhook.secret_file", "\"/etc/hearth/webhook-secret\""),
    ("alarms.webhook.authority_file", "\"/etc/hearth/company-ca.pem\""),
    ("alarms.email.server", "\"mail.example.com:587\""),
    ("alarms.email.user", "\"hearth\""),
    ("alarms.email.password_file", "\"/etc/hearth/mail-password\""),
    ("alarms.email.token_url", "\"https://login.microsoftonline.com/TENANT-ID/oauth2/v2.0/token\""),
    ("alarms.email.client_id", "\"APPLICATION-ID\""),
    ("alarms.email.client_secret_file", "\"/etc/hearth/mail-secret\""),
    ("alarms.email.scope", "\"https://outlook.office365.com/.default\""),
    ("alarms.email.from", "\"hearth@example.com\""),
    ("alarms.email.to", "[\"duty@example.com\"]"),
    ("alarms.email.hello_name", "\"hearth.example.com\""),
    ("alarms.email.authority_file", "\"/etc/hearth/company-ca.pem\""),
    ("alarms.mqtt.broker", "\"mqtts://broker.example.com:8883\""),
    ("alarms.mqtt.user", "\"hearth\""),
    ("alarms.mqtt.password_file", "\"/etc/hearth/mqtt-password\""),
    ("alarms.mqtt.client_id", "\"hearth\""),
    ("alarms.mqtt.certificate_file", "\"/etc/hearth/mqtt-client.pem\""),
    ("alarms.mqtt.authority_file", "\"/etc/hearth/company-ca.pem\""),
    ("mail.server", "\"mail.example.com:587\""),
    ("mail.user", "\"hearth\""),
    ("mail.password_file", "\"/etc/hearth/mail-password\""),
    ("mail.token_url", "\"https://login.microsoftonline.com/TENANT-ID/oauth2/v2.0/token\""),
    ("mail.client_id", "\"APPLICATION-ID\""),
    ("mail.client_secret_file", "\"/etc/hearth/mail-secret\""),
    ("mail.scope", "\"https://outlook.office365.com/.default\""),
    ("mail.from", "\"Heating <heating@example.com>\""),
    ("mail.hello_name", "\"hearth.example.com\""),
    ("mail.authority_file", "\"/etc/hearth/company-ca.pem\""),
    ("mail.page_url", "\"https://heating.example.com\""),
    ("polling.source", "\"10.0.0.1\""),
    ("dialin.listen", "\"0.0.0.0:7500\""),
    ("sanity.meter_zone", "\"Asia/Shanghai\""),
];

/// Comments are broken into lines of at most this many characters.
const LINE_CHARS: usize = 100;

/// A file that can be used as it is, for a node called `name` that keeps everything in `data_dir`.
pub fn template(name: &str, data_dir: &Path) -> String {
    let given = [("node.name", name.to_owned()), ("node.data_dir", data_dir.display().to_string())];
    let defaults = sections::defaults();
    let mut text = HEAD.to_owned();
    for section in SECTIONS.iter().filter(|section| !section.settings.is_empty()) {
        // A section with double brackets exists once for each port: without one there is no port.
        let comment = if section.header.starts_with("[[") { "#" } else { "" };
        text.push_str(&format!("\n{}\n{comment}{}\n", comment_lines(section.about), section.header));
        for Declared { name: key, about, .. } in section.settings {
            let name = format!("{}.{key}", section.name());
            let given = given.iter().find(|(given, _)| *given == name);
            let line = match given {
                Some((_, value)) => format!("{key} = {}", toml::Value::from(value.as_str())),
                None => {
                    format!("#{key} = {}", shown_value(&defaults, section, key).unwrap_or_else(|| "\"\"".to_owned()))
                }
            };
            let mark = if section.is_of_cluster(key) { "[cluster]" } else { "" };
            text.push_str(&format!("\n{}\n{line}\n", comment_lines(&format!("{mark} {about}"))));
        }
    }
    text
}

fn shown_value(defaults: &toml::Table, section: &Section, key: &str) -> Option<String> {
    let name = format!("{}.{key}", section.name());
    let example = EXAMPLES.iter().find(|(key, _)| *key == name).map(|(_, example)| (*example).to_owned());
    example.or_else(|| sections::default_value(defaults, section.header, key))
}

fn comment_lines(text: &str) -> String {
    let mut lines = vec!["#".to_owned()];
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.len() + word.len() < LINE_CHARS => line.push_str(&format!(" {word}")),
            _ => lines.push(format!("# {word}")),
        }
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{Config, changed_settings};

    #[test]
    fn the_file_has_the_defaults_and_can_be_used_as_it_is() {
        let text = template("a \"b\"", Path::new("/srv/hearth"));
        let config: Config = toml::from_str(&text).expect("valid TOML");
        assert_eq!(config.check(), Ok(()));
        let changed: Vec<_> = changed_settings(&config).into_iter().map(|setting| setting.key).collect();
        assert_eq!(changed, ["node.data_dir", "node.name"]);
        assert!(text.lines().all(|line| line.len() <= LINE_CHARS + 20), "{text}");
    }

    #[test]
    fn every_comment_that_is_a_setting_can_be_used_when_its_sign_is_removed() {
        let is_setting = |line: &&str| line.starts_with('#') && !line.starts_with("# ") && *line != "#";
        let text = template("a", Path::new("/srv/hearth"));
        let open: Vec<_> =
            text.lines().map(|line| if is_setting(&line) { line.trim_start_matches('#') } else { line }).collect();
        let open = open.join("\n");
        let config: Config = toml::from_str(&open).expect("valid TOML");
        assert!(changed_settings(&config).len() > EXAMPLES.len());
    }
}
