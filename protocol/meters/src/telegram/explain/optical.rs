//! What each byte of the messages of optical heads is.

use super::Cutter;
use crate::en61107::message::{self as en61107, Identification};
use crate::kmp::frame::{self as kmp, GET_REGISTER};
use crate::kmp::register;
use crate::telegram::kmp::command_word;
use message_codes::Message;
use message_codes::coded;

/// Cuts the KMP frame at the front of `cutter`.
pub(super) fn explain_kmp(frame: &kmp::Frame, cutter: &mut Cutter<'_>) {
    cutter.cut(1, coded!(telegram::Start));
    let mut cut = |count, what: Message| cutter.cut(kmp::stuffed_length(cutter.rest.rest(), count), what);
    cut(1, coded!(telegram::ModbusAddress));
    cut(1, coded!(telegram::Function { number: format!("{:02X}", frame.command), word: command_word(frame.command) }));
    let has_registers = frame.command == GET_REGISTER;
    if let Some(registers) = register::replied(&frame.data).filter(|_| has_registers && frame.is_from_meter) {
        for register in registers {
            cut(2, register_is(register.id));
            cut(register::HEAD_BYTES - 2, coded!(telegram::NumberFormat));
            cut(register.value.len(), coded!(telegram::ValueIs { value: register }));
        }
    } else if let Some(ids) = register::requested(&frame.data).filter(|_| has_registers && !frame.is_from_meter) {
        cut(1, coded!(telegram::Count));
        ids.into_iter().for_each(|id| cut(2, register_is(id)));
    } else {
        cut(frame.data.len(), coded!(telegram::Data));
    }
    cut(2, coded!(telegram::Checksum));
    cutter.cut(1, coded!(telegram::Stop));
}

fn register_is(id: u16) -> Message {
    let register = register::id::name(id).map_or_else(|| id.to_string(), |name| format!("{id}, {name}"));
    coded!(telegram::RegisterIs { register })
}

/// Cuts the EN 61107 message of `length` bytes at the front of `cutter`.
pub(super) fn explain_en61107(message: &en61107::Message, length: usize, cutter: &mut Cutter<'_>) {
    let identified = |Identification(number): &Identification| coded!(telegram::IdentificationIs { number });
    let readout = match message {
        en61107::Message::Request => return cutter.cut(length, coded!(telegram::ReadoutRequest)),
        en61107::Message::OptionSelect => return cutter.cut(length, coded!(telegram::Acknowledgement)),
        en61107::Message::Identification(line) => return cutter.cut(length, identified(line)),
        en61107::Message::Readout(readout) => readout,
    };
    let begin = cutter.at;
    let data_at = readout.data_sets.first().map_or(0, |first| first.offset);
    if let Some(line) = &readout.identification {
        cutter.cut(data_at - usize::from(readout.is_checked), identified(line));
    }
    cutter.cut(begin + data_at - cutter.at, coded!(telegram::Start));
    // The end of a line goes with the data set before it.
    for (data_set, next) in readout.data_sets.iter().zip(readout.data_sets.iter().skip(1).map(Some).chain([None])) {
        let count = next.map_or(data_set.length(), |next| next.offset - data_set.offset);
        cutter.cut(count, coded!(telegram::RegisterIs { register: data_set }));
    }
    let end = if readout.is_checked { coded!(telegram::StopAndCheck) } else { coded!(telegram::Stop) };
    cutter.cut(begin + length - cutter.at, end);
}
