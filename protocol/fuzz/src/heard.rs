//! Any text as the messages of every source.

use protocol::heard::{Content, Source, Time, split};
use protocol::lorawan::MOST_PAYLOAD;
use protocol::wmbus::Telegram;

pub fn heard(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    // A caller may name the source instead of having it found out.
    let named = Source::ALL.get(bytes.len() % Source::ALL.len()).map(|source| (*source, text.as_ref()));
    let found = split(&text).into_iter().filter_map(|message| Some((Source::of(message)?, message)));
    for (source, message) in found.chain(named) {
        let Ok(heard) = source.parse(message) else { continue };
        match &heard.content {
            Content::Wmbus { bytes, framing } => assert!(Telegram::parse(bytes, *framing).is_ok()),
            Content::Mbus(frame) => assert!(!frame.is_from_master()),
            Content::Lorawan { port, payload, .. } => assert!(*port > 0 && (1..=MOST_PAYLOAD).contains(&payload.len())),
        }
        for time in [heard.heard_at, heard.measured_at] {
            assert_eq!(Time::parse(&time.to_string()).unwrap_or(Time::Unknown), time);
        }
    }
}
