//! Lines and addresses that older nodes cannot use wait for their feature level.

use metering_model::meter::Address;
use plant_state::access::{AccessChange, Role};
use plant_state::batch::NewBatch;
use plant_state::record::Act;
use plant_state::registry::StopBits;

use super::*;

fn too_low(what: &str) -> String {
    format!(
        "{what} needs feature level 4, and the cluster is at level 3: upgrade or remove the older nodes, and unset \
         node.max_feature_level"
    )
}

fn at_level(level: FeatureLevel) -> State {
    let mut state = small_cluster();
    all(&mut state, [raise_to(level)]);
    state
}

const fn secondary(manufacturer: u16, version: u8, medium: u8) -> Address {
    Address::MbusSecondary { id: 0x1234_5678, manufacturer, version, medium }
}

fn entries_with(line: LineSpec) -> [Entry; 3] {
    [
        lines(vec![line.clone()]),
        Entry::UpdateLines { at: AT, lines: vec![LineUpdate { before: None, after: line.clone() }] },
        Entry::AdoptLines { at: AT, lines: vec![(LineId(50), line)] },
    ]
}

#[test]
fn every_entry_with_two_stop_bits_waits_for_level_6_and_names_them() {
    for entry in entries_with(LineSpec { stop_bits: StopBits::Two, ..line_spec("new", 9) }) {
        let words = "stop_bits=2 needs feature level 6, and the cluster is at level 5: upgrade or remove the older \
                     nodes, and unset node.max_feature_level";
        assert!(FeatureLevel::V5.admit(&entry).is_err());
        faulty(&mut at_level(FeatureLevel::V5), &entry, 1, "stop_bits", words);
        all(&mut at_level(FeatureLevel::V6), [entry]);
    }
}

#[test]
fn a_clerk_waits_for_level_6() {
    let change = AccessChange::SetUser { name: "carla".to_owned(), role: Role::Clerk, area: None, password: None };
    let entry = Entry::ChangeAccess { at: AT, change };
    let refused = FeatureLevel::V5.admit(&entry).expect_err("older nodes cannot read it");
    assert!(refused.message().text.starts_with("the role clerk needs feature level 6"), "{refused:?}");
    all(&mut at_level(FeatureLevel::V6), [entry]);
}

#[test]
fn the_roles_for_programs_wait_for_level_9() {
    for role in [Role::Metrics, Role::Readings] {
        let change = AccessChange::SetUser { name: "erp".to_owned(), role, area: None, password: None };
        let entry = Entry::ChangeAccess { at: AT, change };
        assert!(FeatureLevel::V8.admit(&entry).is_err(), "older nodes cannot read {role:?}");
        all(&mut at_level(FeatureLevel::V9), [entry]);
    }
}

#[test]
fn every_entry_with_a_new_endpoint_waits_for_level_4_and_names_it() {
    let (host, port) = (|| "gw".to_owned(), 4001);
    for endpoint in [Endpoint::Rfc2217 { host: host(), port }, Endpoint::Udp { host: host(), port }] {
        assert_eq!(Endpoint::from_display(&endpoint.to_string()).as_ref(), Some(&endpoint));
        let words = too_low(&endpoint.to_string());
        let line = LineSpec { endpoint, ..line_spec("new", 9) };
        for entry in entries_with(line) {
            let recorded = Entry::Recorded { at: AT, act: Act::default(), entry: Box::new(entry.clone()) };
            let refused = FeatureLevel::V3.admit(&recorded);
            assert!(
                matches!(refused, Err(Refused::Conflict(why)) if why.text == words && why.code == "feature-level-too-low")
            );
            assert_eq!(recorded.level(), FeatureLevel::V4);
            faulty(&mut at_level(FeatureLevel::V3), &entry, 1, "endpoint", &words);
            all(&mut at_level(FeatureLevel::V4), [entry]);
        }
    }
}

#[test]
fn every_entry_with_a_new_address_waits_for_level_4_and_names_it() {
    let enhanced = Address::MbusEnhanced { id: 1, manufacturer: 0xFFFF, version: 1, medium: 4, fabrication: 2 };
    let primaries = [0, 251, 254].map(Address::MbusPrimary);
    let units = [0, 248, 255].map(Address::ModbusUnit);
    let wildcards = [secondary(0xFFFF, 1, 4), secondary(0x2C2D, 0xFF, 4), secondary(0x2C2D, 1, 0xFF), enhanced];
    for address in primaries.into_iter().chain(units).chain(wildcards) {
        let words = too_low(&format!("address {address}"));
        let meter = MeterSpec { address, ..meter_spec("new", "own", 9) };
        let mut line = line_spec("own", 9);
        if address.needs_modbus_tcp() {
            line.endpoint = Endpoint::ModbusTcp { host: "plc.example".to_owned(), port: 502 };
        }
        let with_line = |level| {
            let mut state = at_level(level);
            all(&mut state, [lines(vec![line.clone()])]);
            state
        };
        for entry in [
            meters(vec![meter.clone()]),
            Entry::UpdateMeters { at: AT, meters: vec![MeterUpdate { before: None, after: meter.clone() }] },
            Entry::AdoptMeters { at: AT, meters: vec![(MeterId(50), meter.clone())] },
        ] {
            faulty(&mut with_line(FeatureLevel::V3), &entry, 1, "address", &words);
            all(&mut with_line(FeatureLevel::V4), [entry]);
        }
        let batch = NewBatch {
            meters: vec![MeterId(1)],
            action: Action::SetAddress(address),
            deadline: UnixMillis(1_000),
            key: "k".to_owned(),
            asked_by: String::new(),
            selector: String::new(),
            interval_ms: 0,
        };
        for entry in [
            submit(AT, "k", batch.action.clone()),
            Entry::SubmitBatch { at: AT, batch: batch.clone() },
            Entry::SubmitPausedBatch { at: AT, batch },
        ] {
            refused(&mut at_level(FeatureLevel::V3), &entry, &words);
            all(&mut at_level(FeatureLevel::V4), [entry]);
        }
    }
}

#[test]
fn the_addresses_of_earlier_releases_need_no_new_level() {
    let ends = [1, 250].map(Address::MbusPrimary).into_iter().chain([1, 247].map(Address::ModbusUnit));
    for address in ends.chain([secondary(0xFFFE, 0xFE, 0xFE), Address::Cjt188([0xFF; 7])]) {
        assert_eq!(meters(vec![MeterSpec { address, ..meter_spec("m", "l1", 9) }]).level(), FeatureLevel::LOWEST);
    }
}
