//! Any text as the messages of every source, and any bytes as those of every receiver.

use meter_protocols::heard::{
    self, Content, MOST_FIELDS, Paths, Source, Time, parse_each, sender_of, values_of_fields,
};
use meter_protocols::lorawan::MOST_PAYLOAD;
use meter_protocols::receiver::{Event, Model, Receiver};
use meter_protocols::wmbus::Telegram;

/// The options of a source of uplinks, and of one of telegrams.
const PATHS: [&str; 2] = [
    "payload=data.bytes&port=data.fport&sender=device.eui&time=ts&gateway=gws.0.id&fields=data",
    "payload=data.bytes&time=ts",
];

pub fn heard(bytes: &[u8]) {
    messages(bytes);
    for model in Model::ALL {
        assert_eq!(events(model, bytes, bytes.len().max(1)), events(model, bytes, 1 + bytes.len() % 61));
    }
}

/// What a receiver makes of `bytes` in pieces of one size, and whether it is ready then.
fn events(model: Model, bytes: &[u8], piece: usize) -> (Vec<Event>, bool) {
    let mut receiver = Receiver::new(model);
    receiver.start();
    (bytes.chunks(piece).flat_map(|piece| receiver.receive(piece)).collect(), receiver.is_ready())
}

fn messages(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    // A caller may name the source instead of having it found out.
    let named = Source::ALL.get(bytes.len() % Source::ALL.len()).map(|source| source.parse(&text));
    let paths = PATHS.get(bytes.len() % 3).and_then(|options| options.parse::<Paths>().ok());
    let of_pieces = heard::split_by(&text, paths.as_ref()).into_iter().map(heard::parse);
    let each = parse_each(&text, paths.as_ref()).map(|(message, heard)| {
        let sender = sender_of(message, paths.as_ref());
        assert!(sender.is_none() || heard.as_ref().err() != Some(&heard::Refusal::Simulated));
        heard
    });
    for heard in each.chain(of_pieces).chain(named).flatten() {
        match &heard.content {
            Content::Wmbus { bytes, framing } => assert!(Telegram::parse(bytes, *framing).is_ok()),
            Content::Mbus(frame) => assert!(!frame.is_from_master()),
            Content::Lorawan { port, payload, fields, .. } => {
                assert!(
                    *port > 0 && (1..=MOST_PAYLOAD).contains(&payload.len()) || payload.is_empty() && fields.is_some()
                );
                assert!(fields.as_ref().is_none_or(|json| json.starts_with('{') && json.len() <= MOST_FIELDS));
            }
            Content::Cjt188(frame) => assert!(frame.is_from_meter()),
            Content::Fields(json) => {
                let Ok(values) = values_of_fields(json) else { continue };
                assert!(values.named().next().is_some() || values.decoded.reading.lacks_main_register);
            }
        }
        for time in [heard.heard_at, heard.measured_at] {
            assert_eq!(Time::parse(&time.to_string()).unwrap_or(Time::Unknown), time);
        }
    }
}
