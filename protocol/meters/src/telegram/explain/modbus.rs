//! What each byte of a Modbus frame is. What a register means is not said here: the profile of the meter knows.

use super::{Cutter, Part};
use crate::bytes::Cursor;
use crate::modbus::frame::{Direction, Frame};
use crate::modbus::mbap;
use crate::modbus::payload::Reply;
use message_codes::coded;

/// Cuts the RTU frame at the front of `cutter`.
pub(super) fn explain(frame: &Frame, direction: Direction, cutter: &mut Cutter<'_>) {
    explain_content(frame, direction, cutter);
    cutter.cut(2, coded!(telegram::Crc));
}

/// The parts of `bytes`, if they are whole frames of Modbus TCP and nothing else.
pub(in crate::telegram) fn tcp_parts(bytes: &[u8]) -> Option<Vec<Part>> {
    let frames = mbap::Scanner::new().frames_in(bytes);
    if frames.is_empty() || !frames.iter().flat_map(mbap::Frame::encode).eq(bytes.iter().copied()) {
        return None;
    }
    let mut cutter = Cutter { rest: Cursor::new(bytes), at: 0, parts: Vec::new() };
    for mbap::Frame { transaction, unit, pdu } in frames {
        let direction = if Reply::decode(&pdu).is_some() { Direction::Replies } else { Direction::Requests };
        cutter.cut(mbap::HEADER, coded!(telegram::MbapHeader { transaction }));
        explain_content(&Frame { unit, pdu }, direction, &mut cutter);
    }
    Some(cutter.parts)
}

/// Cuts the unit, the function and the data.
fn explain_content(frame: &Frame, direction: Direction, cutter: &mut Cutter<'_>) {
    let end = cutter.at + 1 + frame.pdu.len();
    let function = frame.pdu.first().copied().unwrap_or_default();
    cutter.cut(1, coded!(telegram::Unit { unit: frame.unit }));
    cutter.cut(1, coded!(telegram::Function { number: format!("{:02X}", function & 0x7F), word: word(function) }));
    match (direction, function) {
        (Direction::Requests, 0x01..=0x04) => range(cutter),
        (_, 0x05 | 0x06) => {
            cutter.cut(2, coded!(telegram::ModbusAddress));
            cutter.cut(2, coded!(telegram::Value));
        }
        (Direction::Requests, 0x0F | 0x10) => {
            range(cutter);
            cutter.cut(1, coded!(telegram::DataBytes));
        }
        (Direction::Replies, 0x0F | 0x10) => range(cutter),
        (Direction::Replies, 0x01..=0x04) => cutter.cut(1, coded!(telegram::DataBytes)),
        (Direction::Replies, 0x80..) => cutter.cut(1, coded!(telegram::Exception)),
        _ => {}
    }
    let is_registers = matches!(function, 0x03 | 0x04 | 0x10);
    let mut nth = 0;
    while is_registers && cutter.at + 2 <= end {
        cutter.cut(2, coded!(telegram::Register { number: nth }));
        nth += 1;
    }
    cutter.cut(end.saturating_sub(cutter.at), coded!(telegram::Bits));
}

fn range(cutter: &mut Cutter<'_>) {
    cutter.cut(2, coded!(telegram::FirstAddress));
    cutter.cut(2, coded!(telegram::Count));
}

const fn word(function: u8) -> &'static str {
    match function {
        0x01 => "read coils",
        0x02 => "read inputs",
        0x03 => "read holding registers",
        0x04 => "read input registers",
        0x05 => "write a coil",
        0x06 => "write a register",
        0x0F => "write coils",
        0x10 => "write registers",
        0x80.. => "refused",
        _ => "other",
    }
}
