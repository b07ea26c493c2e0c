//! A real node reads simulated meters through gateways that speak telnet or UDP, Debian's ser2net among them.

use std::collections::BTreeMap;
use std::net::UdpSocket;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use api_messages::admin::Problem;
use chaos::field::Field;
use chaos::field::tcp::ReservedPort;
use chaos::programs::{CONTEXTS_VARIABLE, Cluster};
use rustix::fs::{Mode, OFlags};
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};
use tokio::time::{sleep, timeout};

use crate::common::{config, end, said};
use crate::support::{hearth, mariadb};

const PATIENCE: Duration = Duration::from_secs(60);
const SER2NET: &str = "/usr/sbin/ser2net";

/// Its meter has FF in the manufacturer's code: so that byte is in the selection, and in every telegram.
fn line(name: &str, kind: &str) -> String {
    format!(
        "[[line]]\nname = \"{name}\"\nkind = \"{kind}\"\nbaud = 19200\n\
         [[line.meter]]\nname = \"{name}\"\ndialect = \"mbus\"\naddress = \"123456782CFF0104\"\n"
    )
}

/// Serves the serial port of `endpoint`, which it sets to 9600 8N1, and replaces the endpoint by its own.
fn ser2net(dir: &Path, accepter: &str, endpoint: &mut String) -> (Child, ReservedPort) {
    let reserved = ReservedPort::take(0).unwrap();
    let port = reserved.listen().unwrap().local_addr().unwrap().port();
    let (file, device) = (dir.join(format!("{port}.yaml")), endpoint.strip_prefix("serial://").unwrap());
    let settings = format!(
        "connection: &line\n  accepter: {accepter},tcp,127.0.0.1,{port}\n  connector: serialdev,{device},9600n81,local\n  \
         options:\n    banner: ser2net\\r\\n\n    mdns: false\n"
    );
    std::fs::write(&file, settings).unwrap();
    *endpoint = format!("rfc2217://127.0.0.1:{port}");
    let mut command = Command::new(SER2NET);
    command.args(["-n", "-u", "-c"]).arg(file).stderr(Stdio::null()).kill_on_drop(true);
    (command.spawn().unwrap(), reserved)
}

/// The energy in a reading of each of so many meters.
async fn energies(hearth: &Path, cluster: &Cluster, meters: usize) -> BTreeMap<String, i64> {
    let mut command = Command::new(hearth);
    command.env(CONTEXTS_VARIABLE, cluster.contexts()).args(["reading", "watch", "-o", "json", "--at"]);
    let mut watch =
        command.arg(cluster.nodes()[0].address.to_string()).stdout(Stdio::piped()).kill_on_drop(true).spawn().unwrap();
    let (mut rows, mut energies) = (BufReader::new(watch.stdout.take().unwrap()).lines(), BTreeMap::new());
    let all = async {
        while energies.len() < meters {
            let reading: Value = serde_json::from_str(&rows.next_line().await.unwrap().unwrap()).unwrap();
            let energy = reading["values"].as_array().unwrap().iter().find(|value| value["quantity"] == "energy");
            energies.extend(
                energy.map(|energy| (reading["meter"].as_str().unwrap().to_owned(), energy["value"].as_i64().unwrap())),
            );
        }
    };
    let is_done = timeout(PATIENCE, all).await.is_ok();
    assert!(is_done, "only these were read: {energies:?}");
    energies
}

#[tokio::test(flavor = "multi_thread")]
async fn a_meter_with_ff_in_its_telegrams_is_read_through_ser2net_and_simulated_telnet_and_udp_gateways() {
    let Some(hearth) = hearth() else { return };
    let Some(()) = crate::skip::require("ser2net", Path::new(SER2NET).exists()) else { return };
    let dir = tempfile::tempdir().unwrap();
    let lines = [
        ("ser2net", "serial"),
        ("ser2net-telnet", "serial"),
        ("rfc2217", "rfc2217"),
        ("udp", "udp"),
        ("refused", "udp"),
    ];
    let text: String = lines.iter().map(|(name, kind)| line(name, kind)).collect();
    let config = config(&dir.path().join("field"), &format!("interval_s = 1\n{text}"));
    let field = Field::open(&config).await.unwrap();
    let mut endpoints = field.endpoints().to_vec();
    // Before ser2net may lock them.
    let flags = OFlags::RDONLY | OFlags::NOCTTY | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let ports =
        [0, 1].map(|line| rustix::fs::open(&endpoints[line]["serial://".len()..], flags, Mode::empty()).unwrap());
    let _servers =
        [ser2net(dir.path(), "telnet(rfc2217)", &mut endpoints[0]), ser2net(dir.path(), "telnet", &mut endpoints[1])];
    // It takes datagrams only from itself.
    let closed = UdpSocket::bind("127.0.0.1:0").unwrap();
    closed.connect(closed.local_addr().unwrap()).unwrap();
    endpoints[4] = format!("udp://{}", closed.local_addr().unwrap());
    let Some(database) = mariadb(dir.path()).await else { return };
    let settings = format!("[mysql]\nendpoints = [\"{}\"]\n", database.url());
    let cluster = Cluster::start_with(&hearth, dir.path(), &[settings]).await.unwrap();
    cluster.import(&config, &endpoints).await.unwrap();

    let read = energies(&hearth, &cluster, lines.len() - 1).await;
    let is_refused =
        |problem: &Problem| problem.what.contains("line refused") && problem.remedy.contains("is set up as a server");
    let named = async {
        while !cluster.status().await.is_some_and(|status| status.problems.iter().any(is_refused)) {
            sleep(Duration::from_millis(100)).await;
        }
    };
    timeout(PATIENCE, named).await.expect("the status names the UDP port that refuses");
    let speeds = ports.map(|port| rustix::termios::tcgetattr(port).unwrap().output_speed());
    assert_eq!(speeds, [19_200, 9_600], "only RFC 2217 sets the port");
    let events = end(field).await;
    for (meter, energy) in read {
        let answers = said(&events, &meter);
        let answer = answers
            .iter()
            .find(|answer| answer.values.as_ref().is_some_and(|values| values.energy_joule == Some(energy)));
        assert!(
            answer.is_some_and(|answer| answer.hex.replace(' ', "").to_uppercase().contains("FF2C")),
            "{meter}: {energy} J: {answers:?}"
        );
    }
}
