//! What a profile can say of a device, and what it is refused for.

use meter_protocols::cjt188::frame::Frame;
use meter_protocols::exchange::{Answer, Exchange};
use meter_protocols::profile::Catalogue;
use meter_protocols::stored;
use metering_model::meter::{Action, Dialect, Quality, Quantity, ValveState};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::{ddf2_reading, frame, named};
use crate::common::converse;

/// An invented valve that opens by degrees, and is read with a function that the standard reserves.
const BY_DEGREES: &str = r#"name = "own"
dialect = "cjt188"
source = "invented"
meter_type = 0x41
[read]
request = { control = 0x05, di = [0xBB, 0x1E], data = [0x07] }
reply = { length = 8, when = [{ at = 0, is = [0x07] }] }
fields = [
    { quantity = "valve_percent", at = 1, type = "u8" },
    { quantity = "supply_temp", at = 2, type = "bcd24le", factor = 10, absent = 9000 },
]
points = [{ name = "battery", unit = "V", at = 5, type = "u16be", scale = "0.01" }]
status = [{ flag = "low-battery", when = { at = 7, mask = 0x80 } }]
[valve]
percent = { control = 0x04, di = [0xBB, 0x1F], data = [0x01], after = [0xFF] }
position = { at = 7, mask = 0x03, open = [0], closed = [1], fault = [2] }
"#;

fn builtin_text(name: &str) -> String {
    Catalogue::builtin().summaries().find(|it| it.name == name).expect("built in").text.to_owned()
}

/// The answer of the device of [`BY_DEGREES`] that gives `reply` only to `request`.
fn ask(action: Action, request: &Frame, reply: &Frame) -> Answer {
    let target = named("own", Catalogue::with([("own.toml", BY_DEGREES)]).expect("sound"));
    let device = |sent: &[u8]| if sent == request.encode() { reply.encode() } else { Vec::new() };
    converse(&mut Exchange::perform(&target, action), device).0
}

#[test]
fn a_profile_gives_the_requests_the_fields_and_the_position() {
    let read = |data| ask(Action::ReadNow, &frame(0x05, "BB1E01 07"), &frame(0x85, data));
    let Answer::Reading(reading) = read("BB1E01 07 28 504500 0168 80") else { unreachable!("a reading") };
    assert_eq!((reading.valve, reading.valve_percent), (Some(ValveState::Open), Some(40)));
    assert_eq!((reading.value(Quantity::SupplyTemp), reading.quality), (Some(45_500), Quality::LOW_BATTERY));
    assert_eq!(Vec::from_iter(reading.points.iter().map(ToString::to_string)), ["battery=3.6 V"]);
    let Answer::Reading(jammed) = read("BB1E01 07 00 009000 0168 02") else { unreachable!("a reading") };
    assert_eq!((jammed.value(Quantity::SupplyTemp), jammed.quality), (None, Quality::METER_ERROR));

    assert!(matches!(read("BB1E77 07 28 504500 0168 80"), Answer::Lost(_)), "another SER");
    for (other, why) in [("BB1E01 08 28 504500 0168 80", "reply.when"), ("BB1E01 07 28", "reply.length is 8")] {
        assert!(matches!(read(other), Answer::Refused(refusal) if refusal.text.contains(why)), "{other}");
    }
    let moved = |action| ask(action, &frame(0x04, "BB1F01 01 28 FF"), &frame(0x84, "BB1F01 0000"));
    assert_eq!(moved(Action::ValvePercent(40)), Answer::Accepted { valve: None });
    assert!(matches!(moved(Action::ValveClose), Answer::Refused(refusal) if refusal.text.contains("cannot be asked")));
}

#[test]
fn a_profile_that_names_no_position_has_none_although_it_sends_the_standards_commands() {
    let text = builtin_text("cjt188-generic") + "\n[valve]\nposition = 'none'\n";
    let target = named("cjt188-generic", Catalogue::with([("own.toml", text.as_str())]).expect("sound"));
    let (answer, _) =
        converse(&mut Exchange::perform(&target, Action::ValveOpen), |_| frame(0x84, "A01701 0000").encode());
    assert_eq!(answer, Answer::Accepted { valve: None });
    let hides = |profile| named(profile, Catalogue::builtin()).hides_effect(&Action::ValveOpen);
    assert!(target.hides_effect(&Action::ValveOpen));
    assert_eq!(["cjt188-haitong", "cjt188-ddf2", "cjt188-generic"].map(hides), [true, false, false]);
}

#[test]
fn a_key_that_cannot_be_honoured_is_refused() {
    let haitong = builtin_text("cjt188-haitong");
    let ddf2 = builtin_text("cjt188-ddf2");
    for (text, from, to, why) in [
        (BY_DEGREES, "control = 0x05", "control = 0x85", "none of a request"),
        (BY_DEGREES, "length = 8,", "length = 8, control = 0xC1,", "none of a reply"),
        (BY_DEGREES, "length = 8,", "", "needs reply.length"),
        (BY_DEGREES, "length = 8,", "length = 98,", "at most 97"),
        (BY_DEGREES, "at = 5", "at = 7", "needs byte 8"),
        (BY_DEGREES, "at = 7, mask = 0x03", "at = 8, mask = 0x03", "needs byte 8"),
        (BY_DEGREES, "fault = [2]", "fault = [1]", "means both"),
        (BY_DEGREES, "fault = [2]", "fault = [4]", "outside the mask"),
        (BY_DEGREES, "absent = 9000", "absent = 1000000", "does not fit"),
        (BY_DEGREES, "percent = {", "open = {", "write both"),
        (BY_DEGREES, "data = [0x07]", "after = [0x07]", "after has no meaning"),
        (BY_DEGREES, "[read]", "read_di = [0x1F, 0x90]\n[read]", "place of read_di"),
        (BY_DEGREES, "[read]", "layout = 'A'\n[read]", "no use for layout"),
        (BY_DEGREES, "[read]", "recognise = { types = [0x41] }\n[read]", "write maker"),
        (&ddf2, "position = {", "position = 'status' # {", "name the byte"),
        (&ddf2, "position = {", "# {", "missing field `position`"),
        (&ddf2, "data = [0xBB]", "data = [0x55]", "the same command"),
        (&haitong, "position = \"none\"", "position = 'nowhere'", "\"none\", \"status\", or a byte"),
        (&haitong, "di = [0x90, 0x1F]", "di = [0x91, 0x1F]", "other data than 901F"),
        (&haitong, "[read]", "valve_di = [0xA0, 0x17]\n[read]", "place of valve_di"),
        (&haitong, "[read]", "months = { settles = 'ends', first = 'latest' }\n[read]", "[months]"),
    ] {
        let text = text.replacen(from, to, 1);
        let fault = Catalogue::with([("own.toml", text.as_str())]).expect_err(to).to_string();
        assert!(fault.contains(why), "{to}: {fault}");
    }
}

#[test]
fn a_key_without_effect_is_refused() {
    let slot = "layout = 'D'\nslot = [{ field = 'energy', coding = 'bcd' }]\nvalve_di";
    for (name, from, to, why) in [
        ("cjt188-generic", "read_di = [0x1F", "read_di = [0x2D", "line 9: read_di = [0x2D, 0x90]"),
        ("cjt188-generic", "valve_di = [0xA0", "valve_di = [0xBB", "write [valve]"),
        ("cjt188-generic", "valve_di", slot, "volume has no [[slot]]"),
        ("cjt188-generic", "action = \"read-now\"", "action = 'valve-open'", "only for read-now"),
        ("mbus-generic", "says_closed = ", "says_closed = 0\nsays_open = 0 #", "share a number"),
        ("modbus-tuf-2000m", "[[column]]", "[[column]]\nabsent = 0x1_0000_0000", "does not fit the 32 bits"),
        ("lorawan-browan-tbhh100", "body = ", "errors = { low_battery = 1 }\nbody = ", "errors has no meaning"),
    ] {
        let released = builtin_text(name);
        assert!(Catalogue::with([("own.toml", released.as_str())]).is_ok(), "{name}");
        let is_replaced = |line: &&str| to.contains("says_open") && line.starts_with("says_open");
        let text = Vec::from_iter(released.lines().filter(|line| !is_replaced(line))).join("\n").replacen(from, to, 1);
        let fault = Catalogue::with([("own.toml", text.as_str())]).expect_err(to);
        assert!(fault.to_string().contains(why), "{to}: {fault}");
    }
}

#[test]
fn no_builtin_profile_has_an_ignored_key() {
    let builtin = Catalogue::builtin();
    Catalogue::with(builtin.summaries().map(|profile| (profile.name, profile.text))).expect("sound");
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_ddf2_has_its_counter_and_its_position_whatever_its_other_bytes_are(
        counter: u32, position in 0..5_u8, ser: u8, others in vec(any::<u8>(), 28),
    ) {
        let (between, behind) = others.split_at(23);
        let data = [&[0x90, 0x2D, ser], counter.to_le_bytes().as_slice(), between, &[position], behind].concat();
        let raw = Frame { data, ..ddf2_reading(0, 0) }.encode_after(0);
        let read = |name| stored::decode(Dialect::Cjt188, &raw, Some(name), &Catalogue::builtin()).expect("a reading");
        let shown = read("cjt188-ddf2");
        let states = [Some(ValveState::Open), Some(ValveState::Closed), None, Some(ValveState::Moving), None];
        prop_assert_eq!(Some(&shown.valve), states.get(usize::from(position)));
        prop_assert_eq!(Vec::from_iter(shown.points.iter().map(ToString::to_string)), [format!("counter={counter}")]);
        prop_assert!(shown.measurements.is_empty() && !shown.lacks_main_register && shown.quality == Quality(0));
        prop_assert_eq!(read("cjt188-ddf2-seconds").value(Quantity::OperatingTime), Some(counter.into()));
    }
}
