//! Sources, their meters, and what belongs to them.

use meter_protocols::wmbus::Key;
use metering_model::meter::{Address, Dialect, LineId};
use plant_state::level::FeatureLevel;
use plant_state::radio::{DeliveryToken, KEYS_PER_SCOPE, KeyScope, Password, Radio, RadioChange};
use plant_state::registry::{Endpoint, LineSpec, MeterSpec};
use plant_state::{Entry, Reply, State, UnixMillis};

use crate::common::{line_spec, meter_spec, run};

const AT: UnixMillis = UnixMillis(1);
const TOWN: LineId = LineId(1);
const METER: KeyScope = KeyScope::Meter { id: 7, manufacturer: 0xFFFF };

fn import(state: &mut State, name: &str, endpoint: &str) -> Reply {
    let line = LineSpec { endpoint: Endpoint::from_display(endpoint).unwrap(), ..line_spec(name, 1) };
    run(state, &Entry::ImportLines { at: AT, lines: vec![line] })
}

fn town(endpoint: &str) -> State {
    let mut state = State { level: FeatureLevel::NEWEST, ..State::default() };
    assert!(matches!(import(&mut state, "town", endpoint), Reply::Imported { .. }));
    state
}

fn change(state: &mut State, change: RadioChange) -> Reply {
    run(state, &Entry::ChangeRadio { change })
}

#[test]
fn a_line_listens_only_once_every_node_can() {
    assert!(matches!(import(&mut State::default(), "town", "push://"), Reply::Rows(_)));
}

#[test]
fn a_sender_is_the_meter_whose_address_fits_best_and_is_not_guessed_among_several() {
    let (mut state, address) = (town("push://"), |text| Address::parse(Dialect::Mbus, text).unwrap());
    let meter = |(name, text)| MeterSpec { address: address(text), ..meter_spec(name, "town", 1) };
    let meters =
        [("exact", "111111112C2D0104"), ("any", "11111111FFFFFFFF"), ("alone", "222222222C2D0104")].map(meter).into();
    run(&mut state, &Entry::ImportMeters { at: AT, meters });
    let heard = |text| state.registry.meter_heard(TOWN, address(text)).map(|meter| meter.name.as_str());
    assert_eq!(
        ["111111112C2D0104", "111111112C2D0204", "22222222FFFFFFFF"].map(heard),
        ["exact", "any", "alone"].map(Some)
    );
    assert_eq!(["222222222C2D0107", "33333333FFFFFFFF", "111111112C2DFFFF"].map(heard), [None; 3]);
}

#[test]
fn keys_are_added_all_or_none_and_a_meters_own_are_tried_first() {
    let mut state = town("push://");
    let keys =
        [KeyScope::Source(TOWN), KeyScope::Manufacturer(9), METER, METER, KeyScope::Meter { id: 7, manufacturer: 8 }];
    let keys: Vec<_> = keys.into_iter().zip(1..).map(|(scope, nth)| (scope, Key::aes([nth; 16]))).collect();
    assert_eq!(change(&mut state, RadioChange::AddKeys(keys.clone())), Reply::Applied(5));
    assert_eq!(change(&mut state, RadioChange::AddKeys(keys)), Reply::Applied(0));
    assert_eq!(state.radio.keys_of(TOWN, 7, 9).map(|key| key.number).collect::<Vec<_>>(), [4, 3, 2, 1]);
    let (before, too_many) = (state.clone(), (0..KEYS_PER_SCOPE as u8).map(|nth| (METER, Key::aes([100 + nth; 16]))));
    assert!(matches!(change(&mut state, RadioChange::AddKeys(too_many.collect())), Reply::Refused(_)));
    assert_eq!(state, before);
}

#[test]
fn a_password_stays_with_its_broker_and_nothing_outlives_its_line() {
    let mut state = town("mqtt://me@localhost:1883/a");
    let password = RadioChange::SetPassword(TOWN, Some(Password { text: "sesame".into() }));
    let token = DeliveryToken { line: TOWN, name: "roof".into(), hash: [0; 32], created_at: AT };
    for it in [password, RadioChange::AddToken(1, token), RadioChange::SetGateways(vec![((TOWN, "roof".into()), None)])]
    {
        assert_eq!(change(&mut state, it), Reply::Done);
    }
    assert!(!format!("{state:?}").contains("sesame"));
    import(&mut state, "town", "mqtt://me@localhost:1883/b");
    assert_eq!(state.radio.passwords.len(), 1);
    import(&mut state, "town", "mqtt://me@localhost:1884/b");
    assert_eq!((state.radio.passwords.len(), state.radio.tokens.len()), (0, 1));

    import(&mut state, "second", "push://?source=town");
    assert!(matches!(import(&mut state, "town", "tcp://localhost:1"), Reply::Rows(_)));
    let remove = |state: &mut State, name: &str| run(state, &Entry::RemoveLine { name: name.into() });
    assert!(matches!(remove(&mut state, "town"), Reply::Refused(_)));
    assert_eq!(["second", "town"].map(|name| remove(&mut state, name)), [Reply::Done, Reply::Done]);
    assert_eq!(state.radio, Radio::default());
}

#[test]
fn a_meter_stays_protected_without_its_key_until_one_for_it_is_added_or_a_person_removes_the_mark() {
    const MAKER: u16 = 0x2C2D;
    let key = Key::aes([1; 16]);
    let others = KeyScope::Meter { id: 8, manufacturer: MAKER };
    let lost = KeyScope::Meter { id: 7, manufacturer: MAKER };
    for (added, is_still_lost) in
        [(others, true), (lost, false), (METER, false), (KeyScope::Manufacturer(MAKER), false)]
    {
        let mut state = town("push://");
        state.radio.lose_keys(lost);
        assert!(state.radio.protects(TOWN, 7, MAKER) && !state.radio.protects(TOWN, 9, MAKER));
        change(&mut state, RadioChange::AddKeys(vec![(added, key)]));
        assert_eq!(state.radio.lost_keys.contains(&lost), is_still_lost, "{added:?}");
        change(&mut state, RadioChange::RemoveKeys(added));
        change(&mut state, RadioChange::RemoveKeys(lost));
        assert!(!state.radio.protects(TOWN, 7, MAKER));
    }
}
