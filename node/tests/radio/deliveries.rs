//! Deliveries by HTTP: their slots, their refusals, the ledger and the bill.

use api_messages::admin::ListHeardRequest;
use api_messages::admin::radio_client::RadioClient;
use serde_json::json;
use test_support::wmbus::{ALLOCATOR, ROOM_SENSOR, RadioMeter, Record, hex};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use super::network::{CLOSES_SOON, HOUR, KEY, KWH, Network, heard, heat_meter, now, time};
use crate::billing::office::pick;
use crate::harness::{access, eventually};

#[tokio::test]
async fn a_backlog_lands_in_its_slots_and_each_keeps_its_earliest_telegram_whichever_node_gets_it_when() {
    let Some(mut network) = Network::start(3, "").await else { return };
    let meter = heat_meter(12_345_678);
    network.register(meter, "");
    network.add_key("12345678", &KEY);
    let counted = |hours: u64, minutes: u64| (20_000 - hours * 60 + minutes) as u32;
    let telegram = |hours, minutes, gateway| {
        let telegram = meter.mode7(&KEY, counted(hours, minutes), &[Record::kwh(counted(hours, minutes))]);
        heard(&telegram, network.ago(hours, minutes), gateway)
    };
    let week = |minutes: &[u64], gateway| -> Vec<_> {
        (1..=168)
            .flat_map(|hours| minutes.iter().map(move |minutes| (hours, *minutes)))
            .map(|(it, at)| telegram(it, at, gateway))
            .collect()
    };
    // A node doubts the first counter that it hears, and so writes one more telegram of that slot.
    assert_eq!(network.post(0, &week(&[40, 20, 21], "north")).await, "169|335|0|0|0");
    network.assert_stored("SELECT COUNT(*) FROM reading", &["168"]).await;
    let (earlier, again) = (week(&[5, 20], "far-south"), week(&[20], "north"));
    assert_eq!(network.post(1, &earlier).await, "169|167|0|0|0");
    // What was acknowledged survives.
    network.nodes[1].kill();
    network.nodes[1].start();
    assert_eq!(network.post(2, &again).await, "168|0|0|0|0");
    let rows: Vec<_> = (1..=168).rev().map(|hours| format!("{hours}|{}|5|1", counted(hours, 5))).collect();
    let columns = format!("{KWH}, MINUTE(read_at), JSON_EXTRACT(extra, '$.arrived_at') >= {}", network.hour);
    network.assert_past("reading", meter, &columns, &rows).await;

    // A node that has heard nothing of the meter takes an old telegram for new; the leader knows better.
    let replay = heard(&meter.mode7(&KEY, counted(9, 0), &[Record::kwh(counted(9, 0))]), network.hour, "north");
    assert_eq!(network.post(0, std::slice::from_ref(&replay)).await, "0|0|0|0|1 replayed");
    assert_eq!(network.post(1, &[replay]).await, "1|0|0|0|0");
    network.assert_stored("SELECT reason FROM missed WHERE node_id > 0", &["replayed"]).await;
    let fresh = meter.mode7(&KEY, 20_000, &[Record::kwh(20_000)]);
    let mut forged = fresh.clone();
    forged[20] ^= 1;
    assert_eq!(network.post(1, &[heard(&forged, network.hour + 1, "north")]).await, "0|0|0|0|1 bad-mac");
    assert_eq!(network.post(1, &[heard(&fresh, network.hour + 2, "north")]).await, "1|0|0|0|0");
    let newest = format!(
        "SELECT {KWH}, (SELECT COUNT(*) FROM missed WHERE node_id > 0) FROM reading ORDER BY slot DESC LIMIT 1"
    );
    network.expect(&newest, &["20000|0"]).await;
    let listed = network.admin.json("radio heard --meter 12345678");
    assert_eq!(pick(&listed["senders"][0], "address outcome"), format!("{}|decoded", meter.address()));
}

#[tokio::test]
async fn a_node_that_may_have_taken_deliveries_unseen_is_removed_only_on_a_persons_word() {
    let Some(mut network) = Network::start(5, "").await else { return };
    let leader = eventually("a leader", async || network.nodes[0].status(false).await).await.leader;
    let others: Vec<_> = (2..=5).filter(|node| *node != leader).collect();
    let (stopped, killed) = (others[0], others[1]);
    let remove = |network: &Network, node: u64| {
        network.admin.command(&format!("node remove {node} --yes")).output().expect("hearth runs")
    };
    network.nodes[stopped as usize - 1].stop();
    eventually("it is removed", async || remove(&network, stopped).status.success().then_some(())).await;
    network.nodes[killed as usize - 1].kill();
    let is_refused = || String::from_utf8_lossy(&remove(&network, killed).stderr).contains("may have acknowledged");
    eventually("it is refused", async || is_refused().then_some(())).await;
    network.admin.run(&format!("node remove {killed} --yes --accept-loss"));
    network.expect("SELECT COUNT(*) FROM audit WHERE what LIKE 'give up its spool%'", &["1"]).await;
}

#[tokio::test]
async fn a_delivery_token_only_delivers_and_bad_deliveries_are_refused_with_the_reason() {
    let Some(network) = Network::start(1, "?zone=Asia/Shanghai").await else { return };
    let (admin, token, meter) = (&network.admin, &network.token, heat_meter(7));
    network.register(meter, "");
    let (telegram, bearer) = (meter.clear(&[Record::kwh(5)]), format!("Authorization: Bearer {token}\r\n"));
    let code = async |path: &str, headers: &str, body: &str| {
        let (status, answer) = network.request(0, path, headers, body).await;
        format!("{status} {}", answer["code"].as_str().or(answer["errors"][0]["code"].as_str()).unwrap_or_default())
    };
    let sound = heard(&telegram, network.ago(9, 0), "roof");
    let of_user = format!("Authorization: Bearer {}\r\n", access::token(&network.nodes[0].data_dir));
    assert_eq!(code("/push", "", &sound).await, "401 token-invalid");
    assert_eq!(code("/push", &of_user, &sound).await, "401 token-invalid");
    assert!(network.nodes[0].request("GET", "/metrics", &bearer, "").await.starts_with("HTTP/1.1 401"));
    assert_eq!(code("/push", &bearer, "good morning").await, "400 bad-message");
    assert_eq!(code("/push", &format!("{bearer}Content-Encoding: gzip\r\n"), "x").await, "415 compressed");
    assert_eq!(code("/push", &bearer, &heard(&telegram, now() + HOUR, "roof")).await, "200 time-ahead");
    assert_eq!(code("/push", &bearer, &heard(&telegram, now() - 70 * 24 * HOUR, "roof")).await, "200 time-too-old");
    assert!(
        network.nodes[0].request("GET", &format!("/push?token={token}&msg=abc123"), "", "").await.contains("abc123")
    );

    let node = &network.nodes[0];
    let mut stream =
        access::encrypted([127, 0, 0, 1].into(), &node.data_dir, &node.address(), b"http/1.1").await.expect("a port");
    let head = format!("POST /push HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5000000\r\n{bearer}\r\n");
    stream.write_all(head.as_bytes()).await.expect("it listens");
    let mut status = [0; 12];
    stream.read_exact(&mut status).await.expect("an answer before the body is sent");
    assert_eq!(&status, b"HTTP/1.1 413");

    // One bad line costs no other, and a time without a zone is in that of the line.
    let local = time(network.ago(3, 0) + 8 * HOUR).replace('T', " ").replace('Z', ".000");
    let lines = format!("\u{FEFF}nonsense\r\nT1;1;1;{local};90;20;00000007;0x{}\r\n", hex(&telegram));
    let (status, receipt) = network.request(0, &format!("/push?token={token}&gateway=attic"), "", &lines).await;
    assert_eq!((status, pick(&receipt, "stored refused")), (200, "1|1".to_owned()));
    network.assert_past("reading", meter, KWH, &["3|5"]).await;

    admin.is_refused("meter add wired town 5", "dialect wmbus");
    admin.is_refused("scan town", "only listens");
    admin.is_refused("line add second push://?source=nowhere", "names no line");
    admin.run("line add second push://?source=town");
    admin.is_refused("meter add stray second 9 dialect=wmbus", "register them on town");
    admin.is_refused("command submit 7 read-now --wait", "only transmits");
    admin.run(&format!("radio token remove {token}"));
    assert_eq!(code("/push", &bearer, &sound).await, "401 token-invalid");
}

#[tokio::test]
async fn strangers_are_listed_without_values_and_are_registered_from_the_list() {
    let Some(network) = Network::start(1, "").await else { return };
    let admin = &network.admin;
    let [allocator, sensor] =
        [(21, ALLOCATOR), (22, ROOM_SENSOR)].map(|(serial, medium)| RadioMeter { medium, ..heat_meter(serial) });
    let units = [
        Record::allocator_units(131),
        Record::allocator_units(1_026).at_due_date(),
        Record::date(25, 12, 31).at_due_date(),
    ];
    let telegrams = [
        allocator.mode5(&KEY, 1, &units),
        sensor.clear(&[Record::room_temp(2_150)]),
        heat_meter(23).mode5(&[7; 16], 1, &[Record::kwh(1)]),
    ];
    let all = |hours| {
        ["a", "mast"].map(|gateway| telegrams.clone().map(|it| heard(&it, network.ago(hours, 0), gateway))).concat()
    };
    network.add_key("21", &KEY);
    assert_eq!(network.post(0, &all(2)).await, "0|0|6|0|0");
    assert_eq!(
        admin.list("radio heard --unregistered", "senders", "serial_number manufacturer outcome"),
        ["00000021|XYZ|decoded", "00000022|XYZ|clear", "00000023|XYZ|no-key"]
    );
    admin.says("radio heard 00000022", &["room_sensor", "a -71 dBm, mast -74 dBm"]);
    admin.run("radio register 00000021 --name 21");
    for (sort, page_token, expected) in
        [("-sender", "", "00000023 1"), ("kind", "2", "00000022 "), ("-meter", "", "00000021 1")]
    {
        let (sort, page_token) = (sort.to_owned(), page_token.to_owned());
        let request = ListHeardRequest { sort, page_token, limit: 1, ..Default::default() };
        let page = RadioClient::new(network.nodes[0].channel()).list_heard(request).await.expect("a page").into_inner();
        assert_eq!(format!("{} {}", page.senders[0].serial_number, page.next_page_token), expected);
    }
    admin.run("radio register 00000022");
    admin.is_refused("radio register 00000022", "registered already");
    assert_eq!(network.post(0, &all(1)).await, "2|2|2|0|0");
    assert_eq!(admin.list("radio heard --unregistered", "senders", "serial_number"), ["00000023"]);
    network.expect("SELECT COUNT(*) FROM reading", &["2"]).await;
    admin.says("reading list 21", &["allocator_units=131.0 units", "due_allocator_units=1026.0 units"]);
    admin.says("reading list 21 -o csv", &["2025-12-31", "allocator_units [mHCA]", ",131000,"]);
    admin.says("reading list XYZ-00000022", &["room_temp=21.50 °C"]);
    let redecoded = admin.run("reading redecode 21 --yes -o json");
    assert_eq!(
        pick(
            &serde_json::Deserializer::from_str(&redecoded).into_iter().flatten().next().expect("JSON"),
            "unchanged changed skipped"
        ),
        "1|0|0"
    );
}

#[tokio::test]
async fn each_message_that_is_not_stored_has_its_true_reason_and_no_advice_registers_a_device_twice() {
    let Some(network) = Network::start(1, "").await else { return };
    let admin = &network.admin;
    admin.run("line add attic push://");
    admin.run("meter add upstairs attic 90000016 dialect=wmbus");
    admin.run("meter add uplink town 02AA000000000117 dialect=lorawan profile=lorawan-elvaco-cmi41xx");
    for serial in [35_900_015, 90_000_018, 90_000_019] {
        network.register(heat_meter(serial), "");
    }
    network.add_key("35900015", &KEY);
    let telegram = |digits: &str| json!({ "wmbus": digits });
    let decoded = json!({"f_port": 2, "f_cnt": 9, "decoded_payload": {"energy": 18_342}});
    let decrypted = telegram("1E44C5141800009001047A010010052F2F0406050000002F2F2F2F2F2F2F2F");
    let of_attic = telegram("1444C5141600009001047A01000000040605000000");
    for (message, receipt) in [
        (&telegram("09472D2C150090353504"), "0|1|0|0|0"),
        (&of_attic, "0|0|1|0|0"),
        (
            &json!({"end_device_ids": {"dev_eui": "02AA000000000117"}, "uplink_message": decoded}),
            "0|0|0|0|1 decoded-only",
        ),
        (&decrypted, "0|0|0|1|0 already-decrypted"),
        (&json!({ "messages": [of_attic] }), "0|0|0|0|1 nested-list"),
        (&telegram("1444C5141900009001047A01100000340605000000"), "0|0|0|1|0 meter-error"),
    ] {
        assert_eq!(network.post(0, &[message.to_string()]).await, receipt, "{message}");
    }
    let (status, receipt) = network.request(0, &format!("/push?token={}", network.token), "", "").await;
    assert_eq!((status, pick(&receipt, "refused errors/0/code")), (400, "1|empty".to_owned()));
    admin.says("line show town", &["meter upstairs of source attic", "source=attic", "decrypted=yes", "is empty"]);

    admin.is_refused("radio register 90000016", "as upstairs of source attic");
    let twice = admin.json("meter add twice town 90000016 dialect=wmbus");
    assert_eq!(pick(&twice, "warnings/0/code"), "device-on-other-source");
    admin.run("line set town endpoint=push://?decrypted=yes --yes");
    assert_eq!(network.post(0, &[decrypted.to_string()]).await, "1|0|0|0|0");
}

#[tokio::test]
async fn the_ledger_tells_a_silent_meter_from_a_silent_gateway_which_is_one_problem() {
    let Some(network) = Network::start_with(1, "?silent_after=5s", CLOSES_SOON).await else { return };
    let meters = [1, 2, 3, 4].map(heat_meter);
    for meter in meters {
        network.register(meter, "'schedule=every 2s'");
    }
    let live = |nth: usize, gateway: &str| {
        json!({"wmbus": hex(&meters[nth].clear(&[Record::kwh(9)])), "gateway": gateway}).to_string()
    };
    network.post(0, &[live(0, "west"), live(1, "west"), live(2, "west"), live(2, "east"), live(3, "east")]).await;
    let reasons = "SELECT GROUP_CONCAT(reason ORDER BY meter_id) FROM missed GROUP BY slot";
    let east_goes_on = async || {
        network.post(0, &[live(3, "east")]).await;
        let has_reasons =
            network.server.sql(reasons)?.lines().any(|it| it == "gateway-silent,gateway-silent,not-heard");
        let problems =
            network.nodes[0].status(false).await?.problems.into_iter().filter(|it| it.code.contains("silent"));
        let problems: Vec<_> = problems.map(|it| it.what).collect();
        (has_reasons && matches!(problems.as_slice(), [only] if only.starts_with("gateway west of line town")))
            .then_some(())
    };
    eventually("only the western gateway is silent", east_goes_on).await;
    network
        .expect("SELECT COUNT(*) FROM slot_ledger WHERE outcome = 'unaccounted' OR reason = 'no-owner'", &["0"])
        .await;
    network.admin.run("radio forget town west");
    assert_eq!(network.admin.list("radio gateways", "gateways", "name meters"), ["east|2"]);
}

#[tokio::test]
async fn a_bill_takes_pushed_readings_leaves_out_what_measures_no_heat_and_waits_for_a_time_zone() {
    let Some(network) = Network::start(1, "").await else { return };
    let (admin, meter, sensor) = (&network.admin, heat_meter(1), RadioMeter { medium: ROOM_SENSOR, ..heat_meter(2) });
    for device in [meter, sensor] {
        network.register(device, "community=Park building=1 household=1");
    }
    let today = network.hour / (24 * HOUR) * 24 * HOUR;
    let of_hour = |hours: u64| {
        let at = today - (9 * 24 - hours) * HOUR + 30_000;
        [
            // Its sensor is broken, which holds no bill.
            heard(&meter.clear(&[Record::kwh(5_000 + 2 * hours as u32), Record::supply_temp(0)]), at, "a"),
            heard(&sensor.clear(&[Record::room_temp(2_100)]), at, "a"),
        ]
    };
    assert_eq!(network.post(0, &(0..=8 * 24).flat_map(of_hour).collect::<Vec<_>>()).await, "386|0|0|0|0");
    network.assert_stored("SELECT COUNT(*) FROM reading", &["386"]).await;
    // Billing knows the sensor by its newest reading, and `reading_latest` is written after `reading`.
    network.assert_stored("SELECT COUNT(*) FROM reading_latest", &["2"]).await;
    let [from, to] = [8, 2].map(|days| time(today - days * 24 * HOUR)[..10].to_owned());
    admin.write("households.csv", "community,building,household,account,area\nPark,1,1,A-1,80\n");
    admin.run("billing import households households.csv");
    admin.run(&format!("tariff set heat --from {from} --currency EUR --heat-price 0.10"));
    let run = pick(&admin.json(&format!("billing draft --from {from} --to {to}")), "id");
    assert_eq!(
        admin.list(&format!("billing statements {run}"), "statements", "heat_kwh amount problems"),
        ["288|28.80|"]
    );

    let issue = format!("billing issue {run} --yes");
    let redraft = format!("billing draft {run}");
    admin.is_refused(&issue, "nobody has chosen the plant's time zone");
    admin.says("calendar set --season 10-01..04-30 --yes", &["UTC (not chosen yet)"]);
    admin.run(&redraft);
    admin.is_refused(&issue, "nobody has chosen the plant's time zone");
    admin.run(&format!("billing confirm {run} --all --reason later"));
    admin.run("calendar set --zone Asia/Shanghai --yes");
    admin.is_refused(&issue, "(time zone Asia/Shanghai): draft it again");
    admin.run("calendar set --zone UTC --yes");
    admin.run(&redraft);
    assert_eq!(admin.json(&format!("billing show {run}"))["totals"]["doubts"], serde_json::json!([]));
    admin.run(&issue);
}

#[tokio::test]
async fn the_bill_of_a_meter_with_two_energies_is_held_until_a_profile_says_which_is_heat() {
    let Some(network) = Network::start(1, "").await else { return };
    let admin = &network.admin;
    let meter = RadioMeter { medium: 0x0D, ..heat_meter(1) };
    network.register(meter, "");
    let today = network.hour / (24 * HOUR) * 24 * HOUR;
    let of_day = |day: u32| {
        let telegram = meter.clear(&[Record::kwh(5_000 + 40 * day), Record::kwh(58)]);
        heard(&telegram, today - u64::from(9 - day) * 24 * HOUR + 30_000, "a")
    };
    assert_eq!(network.post(0, &Vec::from_iter((0..=8).map(of_day))).await, "9|0|0|0|0");
    network.assert_stored("SELECT DISTINCT doubts FROM reading_flagged", &["ambiguous-energy"]).await;
    network.assert_stored("SELECT COUNT(*) FROM reading_latest", &["1"]).await;
    let [from, to] = [8, 2].map(|days| time(today - days * 24 * HOUR)[..10].to_owned());
    let bill = format!("report bill --from {from} --to {to}");
    admin.says(&bill, &["held", "give the meter a profile that says which is meant"]);

    admin.run("meter set 1 profile=mbus-bmeters-hydrocal-m3 --yes");
    admin.run("reading redecode 1 --yes");
    let is_billed = async || {
        let rows = admin.list(&bill, "rows", "counter used status");
        rows.contains(&format!("energy|{}|measured", 240 * 3_600_000)).then_some(())
    };
    eventually("its heat is billed", is_billed).await;
}

#[tokio::test]
async fn a_meter_without_a_reading_for_a_day_is_a_problem_until_it_has_one() {
    let Some(network) = Network::start(1, "").await else { return };
    let locked = heat_meter(2);
    network.register(locked, "");
    network.post(0, &[heard(&locked.mode5(&KEY, 1, &[Record::kwh(1)]), network.ago(26, 0), "roof")]).await;
    assert_eq!(
        network.problems("radio-meters-unread", 1).await,
        ["line town has 1 meter without a reading for a day, such as 2"]
    );
    network.add_key("2", &KEY);
    network.problems("radio-meters-unread", 0).await;
}

#[tokio::test]
async fn a_backlog_waits_before_it_fills_the_spool_and_what_is_sent_again_is_stored_once() {
    let Some(network) = Network::start_with(1, "", "[spool]\nmax_bytes = \"1MiB\"\n").await else {
        return;
    };
    let meters: Vec<_> = (1..=12).map(heat_meter).collect();
    meters.iter().for_each(|meter| network.register(*meter, ""));
    let bearer = format!("Authorization: Bearer {}\r\n", network.token);
    let backlog = |meter: &RadioMeter| -> Vec<_> {
        let padded = |kwh| [vec![Record::kwh(kwh)], vec![Record::return_temp(4_000); 20]].concat();
        (1..=700)
            .map(|hours| heard(&meter.clear(&padded(9_000 - hours as u32)), network.ago(hours, 0), "roof"))
            .collect()
    };
    network.assert_stored("SELECT COUNT(*) FROM meter", &["12"]).await;
    network.server.sql("RENAME TABLE reading TO elsewhere").expect("the table exists");
    let mut statuses = Vec::new();
    for meter in &meters {
        statuses.push(network.request(0, "/push", &bearer, &backlog(meter).join("\n")).await.0);
    }
    assert_eq!((statuses.first(), statuses.last()), (Some(&200), Some(&503)));
    let current = heard(&meters[0].clear(&[Record::kwh(9_000)]), now(), "roof");
    assert_eq!(network.post(0, &[current]).await, "1|0|0|0|0");
    let report = async || network.nodes[0].status(false).await?.nodes.pop()?.report.filter(|it| it.spool_percent >= 50);
    assert_eq!(eventually("the spool is half full", report).await.spool_level, 0, "polling is not slowed down");
    network.server.sql("RENAME TABLE elsewhere TO reading").expect("the table exists");
    for (meter, _) in meters.iter().zip(statuses).filter(|(_, status)| *status == 503) {
        let body = backlog(meter).join("\n");
        eventually("it is taken", async || (network.request(0, "/push", &bearer, &body).await.0 == 200).then_some(()))
            .await;
    }
    network.assert_stored("SELECT COUNT(*) FROM reading", &["8401"]).await;
}
