//! What must hold of any bytes a unit that calls in may say.
//!
//! ```text
//!   bytes --> UnitDecoder (plain, packets)   no more data than came
//!         --> Pattern                        parsed or refused
//!         --> HeartbeatFilter                the dialogue ends, whatever is left out of its answers
//! ```

use std::sync::Arc;
use std::time::Duration;

use meter_protocols::dialin::packet::Layout;
use meter_protocols::dialin::{Heartbeat, HeartbeatFilter, Pattern, UnitDecoder, UnitEvent, UnitFormat, Wrapper};
use meter_protocols::exchange::{Exchange, MeterDialogue, Step, Target, Timing};
use meter_protocols::profile::Catalogue;
use metering_model::meter::Address;

use super::MOST_STEPS;

/// Any bytes as what a unit says.
pub fn dialin(bytes: &[u8]) {
    for wrapper in [Wrapper::Plain, Wrapper::Packets(Layout::Closed), Wrapper::Packets(Layout::Headed)] {
        decode(bytes, wrapper);
    }
    if let Ok(text) = std::str::from_utf8(bytes) {
        drop(Pattern::parse(text));
    }
    filter_heartbeats(bytes);
}

fn unit_format(wrapper: Wrapper) -> Arc<UnitFormat> {
    let pattern = |text| Pattern::parse(text).expect("a pattern");
    let plain = wrapper == Wrapper::Plain;
    let register = if plain { vec![pattern("{id:2d}"), pattern("AA {id:2a} 0D")] } else { vec![] };
    let heartbeats = vec![Heartbeat { pattern: pattern("FE"), echo: true }];
    Arc::new(UnitFormat { register, heartbeats, prefix: None, wrapper })
}

fn decode(bytes: &[u8], wrapper: Wrapper) {
    let mut decoder = UnitDecoder::new(unit_format(wrapper));
    let mut data = 0;
    for piece in bytes.chunks(97) {
        for heard in decoder.decode(piece) {
            data += if let UnitEvent::Data(bytes) = heard { bytes.len() } else { 0 };
        }
    }
    assert!(data <= bytes.len(), "more data than came");
}

fn filter_heartbeats(bytes: &[u8]) {
    let timing = Timing { baud: 2400, extra: Duration::ZERO, repeats: 1 };
    let target = Target { address: Address::MbusPrimary(1), timing, profile: None, catalogue: Catalogue::builtin() };
    let mut dialogue =
        HeartbeatFilter::new(Exchange::read(&target), vec![Pattern::literal(&[0xFE]), Pattern::literal(b"ab")]);
    let mut pieces = bytes.chunks(31);
    for _ in 0..MOST_STEPS {
        match dialogue.poll() {
            Step::Send(_) => {}
            Step::Await(_) => match pieces.next() {
                Some(piece) => dialogue.handle_bytes(piece),
                None => dialogue.handle_timeout(),
            },
            Step::Done(_) => return,
        }
    }
    panic!("the dialogue does not end");
}
