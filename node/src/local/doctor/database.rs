//! The servers of `mysql.endpoints`: whether each can be used, and how well.

use std::time::Duration;

use base::config::{self, Config};
use base::identity::Identity;
use bytesize::ByteSize;
use reading_store::{ServerFacts, SessionPurpose, Transport};

use super::Finding;
use crate::format1::database::{Tables, tables};
use crate::local::builtin;

/// Rows of many readings go to the server in statements of this size.
const PACKET: ByteSize = ByteSize::mib(16);
/// With less memory a server reads the disk for every page of a large table.
const POOL: ByteSize = ByteSize::gib(1);
const CLOCKS_APART_MS: i64 = 2_000;
const SLOW_ANSWER: Duration = Duration::from_millis(20);
const SLOW_COMMIT: Duration = Duration::from_millis(50);

pub(super) async fn examine(config: &Config) -> Vec<Finding> {
    if config.mysql.builtin && !config.builtin_dir().exists() {
        return vec![match builtin_database::check_installed() {
            Ok(()) => {
                Finding::ok("database", "MariaDB is installed; the node creates the built-in database when it starts")
            }
            Err(error) => Finding::problem("database", error.to_string(), ""),
        }];
    }
    let _builtin = match builtin::ensure_running(config) {
        Ok(running) => running,
        Err(error) => return vec![Finding::problem("database", error.to_string(), "")],
    };
    let (mut findings, mut read_only, mut has_primary) = (Vec::new(), Vec::new(), false);
    for endpoint in &config.mysql.endpoints {
        let settings = config::Mysql { endpoints: vec![endpoint.clone()], ..config.mysql.clone() };
        match examine_server(&settings, config).await {
            Ok(found) => {
                has_primary = true;
                findings.extend(found);
            }
            Err(reading_store::DatabaseError::NextEndpoint(fault)) if is_read_only(&settings).await => {
                read_only.push(fault.endpoint);
            }
            // The text names the server, and says what to do.
            Err(error) => {
                let text = error.to_string();
                findings.push(Finding::problem("database", text.trim_start_matches("database "), ""));
            }
        }
    }
    findings.extend(read_only.iter().map(|endpoint| {
        if has_primary {
            Finding::ok("database", format!("{endpoint} is read-only: it is written to once it is promoted"))
        } else {
            let text = format!("{endpoint} is read-only, and no other server takes writes");
            Finding::problem("database", text, "promote it, or add the primary to mysql.endpoints")
        }
    }));
    findings
}

async fn is_read_only(settings: &config::Mysql) -> bool {
    let Ok(mut session) = reading_store::connect(settings, SessionPurpose::Read).await else { return false };
    session.is_read_only().await == Ok(true)
}

async fn examine_server(
    settings: &config::Mysql,
    config: &Config,
) -> Result<Vec<Finding>, reading_store::DatabaseError> {
    let mut session = reading_store::connect(settings, SessionPurpose::Write).await?;
    let endpoint = session.endpoint().to_owned();
    let mut findings = Vec::new();
    let own = Identity::load(&config.node.data_dir).ok();
    if let (Some(own), Some(owner)) = (own, reading_store::owner(&mut session).await?)
        && owner.cluster != own.cluster_id
    {
        let text = format!("{endpoint} belongs to {owner}: this cluster writes nothing to it");
        findings.push(Finding::problem("database", text, reading_store::OTHER_CLUSTER));
    }
    if tables(&mut session).await? == Tables::Format1 {
        let text = format!("{endpoint} has the tables of release 0.1.0");
        findings.push(Finding::problem(
            "database",
            text,
            "run `hearth convert --config FILE`: see docs/operate/upgrade.md",
        ));
    }
    let (facts, growth) = (
        reading_store::examine(&mut session).await?,
        reading_store::growth(&mut session, base::clock::wall_now()).await?,
    );
    // The built-in database begins small, and needs no more memory than it has tables.
    let pool = if settings.builtin { POOL.min(ByteSize::b(growth.bytes)) } else { POOL };
    let mut judged = judge(&endpoint, &facts, pool);
    for finding in judged.iter_mut().skip(1).filter(|_| settings.builtin) {
        finding.remedy += &format!(", in {}", config.builtin_dir().join(builtin_database::OPTIONS_FILE).display());
    }
    findings.extend(judged);
    findings.extend(judge_transport(&endpoint, session.transport()));
    findings.push(super::growth::judge(growth, settings));
    Ok(findings)
}

fn judge_transport(endpoint: &str, transport: Transport) -> Option<Finding> {
    let connection = format!("the connection to {endpoint}");
    Some(match transport {
        Transport::Local => return None,
        Transport::Verified => {
            Finding::ok("database", format!("{connection} is encrypted, and its certificate is checked"))
        }
        Transport::Encrypted => Finding::ok(
            "database",
            format!("{connection} is encrypted; with mysql.tls = true its certificate is checked, too"),
        ),
        Transport::ClearText => {
            let remedy = "give the server a certificate, and set mysql.tls = true";
            Finding::warning("database", format!("{connection} is not encrypted"), remedy)
        }
    })
}

fn judge(endpoint: &str, facts: &ServerFacts, least_pool: ByteSize) -> Vec<Finding> {
    let ServerFacts { version, round_trip, commit, .. } = facts;
    let speed = format!("answers in {round_trip:.1?}, commits in {commit:.1?}");
    let mut findings = vec![if *round_trip > SLOW_ANSWER || *commit > SLOW_COMMIT {
        let remedy = "put the server nearer to the nodes, or its data on an SSD";
        Finding::warning("database", format!("{endpoint}, {version}, {speed}"), remedy)
    } else {
        Finding::ok("database", format!("{endpoint}, {version}, has all rights; it {speed}"))
    }];
    let mut warn = |is_so: bool, text: String, remedy: &str| {
        if is_so {
            findings.push(Finding::warning("database", text, remedy));
        }
    };
    let ahead = facts.clock_ahead_ms;
    let text = format!("its clock is off by {ahead} ms from this machine's");
    warn(ahead.abs() > CLOCKS_APART_MS, text, "synchronise both clocks: timedatectl set-ntp true");
    let packet = ByteSize::b(facts.packet_bytes);
    warn(packet < PACKET, format!("max_allowed_packet is {packet}: rows go in small portions"), "set it to 64M");
    let pool = ByteSize::b(facts.pool_bytes);
    let text = format!("innodb_buffer_pool_size is {pool}: large tables do not fit into it");
    warn(pool < least_pool, text, "give it half of the server's memory or more");
    let text =
        "innodb_flush_log_at_trx_commit is not 1: readings can be lost when the server loses its power".to_owned();
    warn(!facts.is_durable, text, "set it to 1");
    let text = "local_infile is off: a backlog is written at half the speed".to_owned();
    warn(!facts.takes_files, text, "set local_infile = ON");
    findings
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::local::doctor::Level;

    #[test]
    fn a_server_is_warned_of_by_each_setting_that_is_not_as_it_should_be() {
        let good = ServerFacts {
            version: "11.8".to_owned(),
            clock_ahead_ms: 3,
            packet_bytes: 64 << 20,
            takes_files: true,
            is_durable: true,
            pool_bytes: 4 << 30,
            round_trip: Duration::from_micros(200),
            commit: Duration::from_millis(2),
        };
        let levels =
            |facts: &ServerFacts| judge("db", facts, POOL).iter().map(|finding| finding.level).collect::<Vec<_>>();
        assert_eq!(levels(&good), [Level::Ok]);
        let poor = ServerFacts {
            clock_ahead_ms: -9_000,
            packet_bytes: 1 << 20,
            takes_files: false,
            is_durable: false,
            pool_bytes: 128 << 20,
            commit: Duration::from_secs(1),
            ..good
        };
        assert_eq!(levels(&poor), [Level::Warning; 6]);
    }
}
