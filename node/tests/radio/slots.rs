//! Which message takes a slot where clocks disagree, where one serial number has several kinds, and where values are dated.

use test_support::wmbus::{ALLOCATOR, HEAT, RadioMeter, Record, WARM_WATER};

use super::network::{HOUR, KEY, KWH, Network, heard, heat_meter, now, time};
use crate::billing::office::pick;

const COMBINED: u8 = 0x0D;

#[tokio::test]
async fn a_gateway_with_a_slow_clock_takes_no_slot_from_others_and_is_named() {
    let Some(network) = Network::start(2, "").await else { return };
    let meters = [1, 2, 3, 4, 5].map(heat_meter);
    meters.into_iter().for_each(|meter| network.register(meter, ""));
    let [in_order, slow_first, across_nodes, behind_slow, idle] = meters;
    let post = async |node, meter: RadioMeter, kwh, at, gateway| {
        network.post(node, &[heard(&meter.clear(&[Record::kwh(kwh)]), at, gateway)]).await
    };
    let columns = format!("{KWH}, MINUTE(read_at), quality");
    network.begin_backlog(&["right", "slow", "slower", "slowest", "daily"]).await;

    post(0, in_order, 100, network.ago(6, 15), "right").await;
    post(0, in_order, 120, network.ago(4, 15), "right").await;
    assert_eq!(post(0, in_order, 120, network.ago(6, 14), "slow").await, "0|1|0|0|0");
    let named = network.problems("radio-gateway-clock-off", 1).await;
    assert_eq!(named, ["the clock of gateway slow of line town is 2 h 1 min behind"]);
    // What only that gateway hears is dated by the difference, and flagged.
    post(0, behind_slow, 50, network.ago(5, 19), "slow").await;

    post(0, slow_first, 120, network.ago(6, 14), "slower").await;
    network.assert_past("reading", slow_first, KWH, &["6|120"]).await;
    post(0, slow_first, 100, network.ago(6, 15), "right").await;
    assert_eq!(post(0, slow_first, 110, network.ago(6, 10), "slowest").await, "0|0|0|0|1 time-contradicted");

    post(0, across_nodes, 100, network.ago(6, 15), "right").await;
    network.assert_past("reading", across_nodes, KWH, &["6|100"]).await;
    assert_eq!(post(1, across_nodes, 120, network.ago(6, 14), "slow").await, "1|0|0|0|0");
    post(1, across_nodes, 130, network.ago(1, 0), "right").await;

    post(0, idle, 70, network.ago(4, 15), "right").await;
    post(0, idle, 70, network.ago(6, 15), "daily").await;

    network.assert_past("reading", idle, &columns, &["6|70|15|0", "4|70|15|0"]).await;
    network.assert_past("reading", in_order, &columns, &["6|100|15|0", "4|120|15|0"]).await;
    network.assert_past("reading", behind_slow, &columns, &["3|50|20|32"]).await;
    network.assert_past("reading", slow_first, &columns, &["6|100|15|32"]).await;
    network.assert_past("reading", across_nodes, &columns, &["6|100|15|0", "1|130|0|0"]).await;
    network.problems("radio-gateway-clock-off", 1).await;
    post(0, behind_slow, 60, now(), "slow").await;
    network.problems("radio-gateway-clock-off", 0).await;
}

#[tokio::test]
async fn a_gateway_that_is_off_by_whole_hours_has_no_sound_reading_and_a_backlog_has() {
    let Some(network) = Network::start(1, "?zone=Asia/Shanghai").await else { return };
    let meters = [1, 2, 3, 4].map(heat_meter);
    meters.into_iter().for_each(|meter| network.register(meter, ""));
    let [behind, ahead, delayed, broken] = meters;
    let of = |meter: RadioMeter, kwh, at, gateway| heard(&meter.clear(&[Record::kwh(kwh)]), at, gateway);
    // Its time is that of UTC, and names no zone.
    network.post(0, &[of(behind, 5, now(), "utc").replace("Z\"", "\"")]).await;
    let upload = [of(ahead, 5, now() - HOUR / 2, "fast"), of(ahead, 7, now() + 2 * HOUR, "fast")];
    assert_eq!(network.post(0, &upload).await, "1|0|0|0|1 time-ahead");
    network.post(0, &[of(delayed, 1, now() - 4 * HOUR - HOUR / 2, "offline")]).await;
    for hours in [3, 2, 1] {
        network.post(0, &[of(delayed, 9 - hours as u32, now() - hours * HOUR, "offline")]).await;
    }
    network.post(0, &[heard(&broken.clear(&[Record::kwh(5), Record::supply_temp(9_998)]), now(), "right")]).await;

    let flagged = "SELECT meter, doubts FROM reading_flagged ORDER BY meter";
    network.assert_stored(flagged, &["1|clock-off", "2|clock-off", "4|broken-sensor"]).await;
    network.assert_stored("SELECT COUNT(*) FROM reading", &["7"]).await;
    network.admin.says(&format!("reading export - --format csv --from {}", time(now() - 2 * HOUR)), &["broken-sensor"]);
    let named = network.problems("radio-gateway-clock-off", 2).await;
    assert!(named.contains(&"the clock of gateway utc of line town is 8 h 0 min behind".to_owned()), "{named:?}");

    network.post(0, &[of(behind, 6, now(), "utc"), of(ahead, 8, now(), "fast")]).await;
    network.problems("radio-gateway-clock-off", 0).await;
    network.assert_stored("SELECT quality FROM reading WHERE energy_joule = 6 * 3600000", &["0", "0"]).await;
}

#[tokio::test]
async fn another_kind_of_telegram_under_one_serial_number_takes_no_slot_and_is_no_exchange() {
    let Some(network) = Network::start(2, "").await else { return };
    let admin = &network.admin;
    let heat = heat_meter(1);
    let allocator = RadioMeter { medium: ALLOCATOR, ..heat_meter(2) };
    network.register(heat, "community=Park building=1 household=1");
    network.register(allocator, "labels=rating_factor=1.5");
    let today = network.hour / (24 * HOUR) * 24 * HOUR;
    let first = today - 5 * 24 * HOUR;
    let water =
        |maker, at| heard(&RadioMeter { medium: WARM_WATER, maker, ..heat }.clear(&[Record::litres(3)]), at, "a");
    let of_hour = |hour: u64| {
        let medium = if hour.is_multiple_of(3) { COMBINED } else { HEAT };
        let records = [Record::kwh(200 + 2 * hour as u32), Record::litres(16_000)];
        let at = first + hour * HOUR;
        [water(heat.maker, at + 1_000), heard(&RadioMeter { medium, ..heat }.clear(&records), at + 2_000, "a")]
    };
    let [only_water, with_energy] = of_hour(0);
    network.post(0, &[only_water]).await;
    network.assert_stored("SELECT volume_millilitre FROM reading", &["3000"]).await;
    assert_eq!(network.post(0, &[with_energy]).await, "1|0|0|0|0");
    let receipt = network.post(0, &(1..=96).flat_map(of_hour).collect::<Vec<_>>()).await;
    assert!(receipt.starts_with("96|0|0|96|0 other-kind"), "{receipt}");
    let summary = "SELECT COUNT(*), COUNT(energy_joule), MIN(volume_millilitre), SUM(quality) FROM reading";
    network.expect(summary, &["97|97|16000000|0"]).await;

    // The other node has not heard the meter, and takes a stranger's telegram for it. The leader knows better.
    assert_eq!(
        network.post(1, &[water(*b"ABC", first + 50 * HOUR), water(*b"ABC", first + 99 * HOUR)]).await,
        "2|0|0|0|0"
    );
    network.assert_stored("SELECT reason FROM missed WHERE node_id > 0", &["wrong-meter"]).await;
    network.expect(summary, &["97|97|16000000|0"]).await;

    let [from, to] = [0, 4].map(|days| time(first + days * 24 * HOUR)[..10].to_owned());
    admin.write("households.csv", "community,building,household,account,area\nPark,1,1,A-1,80\n");
    admin.run("billing import households households.csv");
    admin.run(&format!("tariff set heat --from {from} --currency EUR --heat-price 0.10"));
    let run = pick(&admin.json(&format!("billing draft --from {from} --to {to} --for community=Park")), "id");
    assert_eq!(admin.list(&format!("billing statements {run}"), "statements", "heat_kwh problems"), ["192|"]);

    let of_allocator = heard(&allocator.clear(&[Record::allocator_units(5)]), network.ago(2, 5), "a");
    let of_stranger =
        heard(&RadioMeter { maker: *b"ABC", ..heat_meter(2) }.clear(&[Record::kwh(1)]), network.ago(1, 5), "a");
    assert_eq!(network.post(0, &[of_allocator, of_stranger]).await, "1|0|0|1|0 other-kind");
}

#[tokio::test]
async fn a_water_meter_without_labels_keeps_its_slots_beside_the_heat_meter_of_another_maker() {
    let Some(network) = Network::start(2, "").await else { return };
    let water = RadioMeter { medium: WARM_WATER, ..heat_meter(1) };
    let heat = heat_meter(2);
    [water, heat].into_iter().for_each(|meter| network.register(meter, ""));
    let litres = |meter: RadioMeter, litres, at| heard(&meter.clear(&[Record::litres(litres)]), at, "a");
    let kwh = |meter: RadioMeter, kwh, at| heard(&meter.clear(&[Record::kwh(kwh)]), at, "a");
    let foreign_heat = RadioMeter { maker: *b"ABC", ..heat_meter(1) };
    let columns = "volume_millilitre DIV 1000, quality";
    network.begin_backlog(&["a"]).await;

    network.post(0, &[litres(water, 10, network.ago(9, 5)), litres(water, 11, network.ago(8, 5))]).await;
    network.assert_past("reading", water, columns, &["9|10|0", "8|11|0"]).await;
    let both = [kwh(foreign_heat, 500, network.ago(7, 4)), litres(water, 12, network.ago(7, 5))];
    assert_eq!(network.post(0, &both).await, "1|0|0|1|0 other-kind");
    // The other node hears the stranger first.
    network.post(1, &[kwh(foreign_heat, 501, network.ago(6, 4)), litres(water, 13, network.ago(6, 5))]).await;
    network.assert_past("reading", water, columns, &["9|10|0", "8|11|0", "7|12|0", "6|13|0"]).await;

    // One telegram does not establish a stranger.
    let foreign_water = RadioMeter { maker: *b"ABC", medium: WARM_WATER, ..heat };
    network.post(0, &[litres(foreign_water, 3, network.ago(9, 4))]).await;
    network.assert_past("reading", heat, columns, &["9|3|0"]).await;
    network.post(0, &[kwh(heat, 70, network.ago(9, 5)), kwh(heat, 71, network.ago(8, 5))]).await;
    network.assert_past("reading", heat, &format!("{KWH}, quality"), &["9|70|0", "8|71|0"]).await;
}

#[tokio::test]
async fn a_meter_that_sends_only_dated_values_is_read_with_their_date_also_when_its_key_comes_late() {
    let Some(network) = Network::start(1, "").await else { return };
    // Other makers mean the begin of the day by the first of a month.
    let [clear, locked] = [1, 2].map(|serial| RadioMeter { maker: *b"TCH", ..heat_meter(serial) });
    [clear, locked].into_iter().for_each(|meter| network.register(meter, ""));
    let midnight = (network.hour - 48 * HOUR) / (24 * HOUR) * 24 * HOUR;
    let day: jiff::civil::Date = time(midnight - HOUR)[..10].parse().expect("a date");
    let date = Record::date((day.year() % 100) as u8, day.month() as u8, day.day() as u8);
    let records = [Record::kwh(8_000).at_due_date(), date.at_due_date()];
    let sent = [5, 6].map(|hours| heard(&clear.clear(&records), midnight + hours * HOUR, "a"));
    assert_eq!(network.post(0, &sent).await, "1|1|0|0|0");
    network.post(0, &[heard(&locked.mode5(&KEY, 1, &records), midnight + 5 * HOUR, "a")]).await;
    network
        .expect(
            "SELECT reason FROM missed WHERE node_id > 0 ORDER BY 1",
            &["no-key", "no-main-register", "no-main-register"],
        )
        .await;
    network.add_key("2", &KEY);
    let row = format!("{}|8000|1", (network.hour - midnight) / HOUR);
    for meter in [clear, locked] {
        network.expect_past("reading", meter, &format!("{KWH}, read_at = slot"), &[&row]).await;
    }
}
