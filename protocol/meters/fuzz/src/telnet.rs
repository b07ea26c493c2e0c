//! A serial server that says anything.

use meter_protocols::telnet::{Client, Decoder, Item, Parity, PortSettings};

/// The first byte says where the stream is cut. Whole or in pieces it has the same data, the replies are bounded and are no data,
/// and the same bytes survive being sent as data.
pub fn telnet(bytes: &[u8]) {
    let Some((piece, stream)) = bytes.split_first() else { return };
    let [mut whole, mut cut, mut other] =
        [(); 3].map(|()| Client::new(PortSettings { baud: 2400, parity: Parity::Even, stop_bits: 2 }));
    let data: Vec<u8> = stream.chunks(usize::from(*piece).max(1)).flat_map(|piece| cut.receive(piece)).collect();
    assert_eq!(whole.receive(stream), data);
    assert_eq!(whole.progress(), cut.progress());
    let (replies, mut decoder) = (whole.send(&[]), Decoder::default());
    assert!(replies.len() < 2_048, "{} bytes of replies", replies.len());
    assert!(!replies.iter().any(|byte| matches!(decoder.push(*byte), Some(Item::Data(_)))), "a reply reaches the line");
    assert_eq!(other.receive(&cut.send(stream)), stream);
}
