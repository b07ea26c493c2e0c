//! Receivers on a serial port and over TCP, which deliver to one source.

use std::fs::File;
use std::io::{Read as _, Write as _};
use std::net::TcpListener;

use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
use test_support::wmbus::{Record, hex};

use super::network::{KWH, Network, heat_meter};
use crate::harness::eventually;

const SET_UP: [u8; 10] = [0xA5, 0x01, 0x03, 0x06, 0x00, 0x02, 0x0A, 0x30, 0x01, 0x00];
const CONFIRMED: [u8; 4] = [0xA5, 0x01, 0x04, 0x00];

#[tokio::test]
async fn a_stick_on_a_serial_port_and_a_stream_of_text_deliver_to_one_source() {
    let Some(network) = Network::start(1, "").await else { return };
    let (admin, meters) = (&network.admin, [1, 2].map(heat_meter));
    meters.into_iter().for_each(|meter| network.register(meter, ""));
    let master = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY | OpenptFlags::CLOEXEC).expect("a terminal");
    grantpt(&master).and_then(|()| unlockpt(&master)).expect("it is unlocked");
    let port = ptsname(&master, Vec::new()).expect("a name").to_string_lossy().into_owned();
    let mut stick = File::from(master);
    admin.run(&format!("line add stick im871a://{port}?source=town"));
    network.until_line("stick", "down|receiver-silent").await;
    network.problems("line-silent", 1).await;
    let mut asked = [0; SET_UP.len()];
    stick.read_exact(&mut asked).expect("its set-up");
    assert_eq!(asked, SET_UP);
    // With its signal strength, behind noise.
    let frame = [&[0x17, 0xA5, 0x42, 0x03], meters[0].clear(&[Record::kwh(11)]).as_slice(), &[0x59]].concat();
    stick.write_all(&[CONFIRMED.as_slice(), &frame].concat()).expect("it is read");
    network.until_line("stick", "up|").await;

    let server = TcpListener::bind("127.0.0.1:0").expect("a free port");
    server.set_nonblocking(true).expect("a socket");
    admin.run(&format!("line add sdr text://{}?source=town", server.local_addr().expect("it is bound")));
    // Its clock is wrong, which does not matter: it is heard as it sends. After each line it hangs up.
    for (meter, kwh) in meters.into_iter().zip([11, 22]) {
        let (mut stream, _) = eventually("the node connects", async || server.accept().ok()).await;
        let line = format!(
            "T1;1;1;2001-01-01 00:00:00.000;90;20;{:08};0x{}",
            meter.serial,
            hex(&meter.clear(&[Record::kwh(kwh)]))
        );
        writeln!(stream, "{line}").expect("it is read");
    }
    network.expect(&format!("SELECT DISTINCT {KWH} FROM reading ORDER BY 1"), &["11", "22"]).await;
    admin.says("radio heard --meter 1", &["stick -78 dBm, sdr"]);
    admin.run("line remove sdr --yes");
}
