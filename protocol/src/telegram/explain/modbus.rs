//! What each byte of a Modbus frame is. What a register means is not said here: the profile of the meter knows.

use super::Cutter;
use crate::coded;
use crate::modbus::frame::{Direction, Frame};

/// Cuts the frame at the front of `cutter`.
pub(super) fn explain(frame: &Frame, direction: Direction, cutter: &mut Cutter<'_>) {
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
    // What is left before the checksum.
    let mut nth = 0;
    while is_registers && cutter.left() >= 4 {
        cutter.cut(2, coded!(telegram::Register { number: nth }));
        nth += 1;
    }
    cutter.cut(cutter.left().saturating_sub(2), coded!(telegram::Bits));
    cutter.cut(2, coded!(telegram::Crc));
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
