//! Radio meters are told by their addresses, so their devices are swapped by entering each address for the other meter.

use test_support::wmbus::Record;

use super::network::{HOUR, Network, heard, heat_meter};

const DAY: u64 = 24 * HOUR;

#[tokio::test]
async fn two_meters_whose_addresses_were_swapped_are_held() {
    let Some(network) = Network::start(1, "").await else { return };
    let clerk = &network.admin;
    clerk.run("calendar set --zone UTC --yes");
    let devices = [71_000_001, 71_000_002].map(heat_meter);
    for (home, device) in (1..).zip(devices) {
        network.register(device, &format!("building=1 household={home}"));
    }
    let today = network.hour / DAY * DAY;
    let post = async |days_ago: u64| {
        let records = [Record::kwh(5_000 - 30 * days_ago as u32)];
        let messages = devices.map(|device| heard(&device.clear(&records), today - days_ago * DAY + 60_000, "roof"));
        assert_eq!(network.post(0, &messages).await, "2|0|0|0|0");
    };
    for days_ago in [6, 5, 4] {
        post(days_ago).await;
    }
    for change in ["71000001 address=71000003", "71000002 address=71000001", "71000001 address=71000002"] {
        clerk.run(&format!("meter set {change} --yes"));
    }
    for days_ago in [3, 2, 1] {
        post(days_ago).await;
    }
    network.nodes[0].flush().await;

    let day = |days_ago: u64| super::network::time(today - days_ago * DAY)[..10].to_owned();
    let rows = clerk.list(&format!("report bill --from {} --to {}", day(6), day(1)), "rows", "status remarks");
    let is_held = |row: &String| row.starts_with("held|") && row.contains("device-from-other-meter");
    assert!(rows.len() == 4 && rows.iter().all(is_held), "{rows:#?}");
}
