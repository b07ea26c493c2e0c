//! Which addresses a line can have, by its channel and by its other meters.

use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{Address, Dialect};

use super::endpoint::Endpoint;

const POINT_TO_POINT: Address = Address::MbusPrimary(254);

/// Why the meter `name` could not be reached any more if its line had `endpoint`.
pub(super) fn endpoint_fault(endpoint: &Endpoint, name: &str, address: Address) -> Option<Message> {
    if let Some(fault) = listening_fault(endpoint, address) {
        return Some(fault);
    }
    match endpoint {
        Endpoint::ModbusTcp { .. } => {
            (address.dialect() != Dialect::Modbus).then(|| coded!(row::ChannelOfModbus { endpoint, meter: name }))
        }
        _ => address.needs_modbus_tcp().then(|| coded!(row::ChannelNotModbusTcp { endpoint, meter: name, address })),
    }
}

/// Why no further meter can have `address` on the line `name`. `at` names the line's meter with an address, and `others` are all.
pub(super) fn address_fault<'a>(
    (name, endpoint): (&str, &Endpoint),
    address: Address,
    at: impl Fn(Address) -> Option<&'a str>,
    mut others: impl Iterator<Item = (&'a str, Address)>,
) -> Option<Message> {
    if let Some(fault) = listening_fault(endpoint, address) {
        return Some(fault);
    }
    let is_modbus_tcp = matches!(endpoint, Endpoint::ModbusTcp { .. });
    if is_modbus_tcp && address.dialect() != Dialect::Modbus {
        return Some(coded!(row::MeterNotModbus { address, line: name }));
    }
    if !is_modbus_tcp && address.needs_modbus_tcp() {
        return Some(coded!(row::UnitOfModbusTcp { address, line: name }));
    }
    if let Some(other) = at(address) {
        return Some(coded!(row::AddressTaken { address, meter: other, line: name }));
    }
    if address.dialect().is_optical() {
        // A meter that was exchanged may stay on its line, if no answer can be taken for both.
        let is_told_apart =
            |other: &Address| address.optical_serial_number().and(other.optical_serial_number()).is_some();
        let other = others.find(|(_, other)| other.dialect().is_optical() && !is_told_apart(other));
        return other.map(|(meter, _)| coded!(row::OpticalHeadShared { line: name, meter }));
    }
    let other = match address {
        POINT_TO_POINT => others.find(|(_, other)| other.dialect() == Dialect::Mbus).map(|(other, _)| other),
        _ => at(POINT_TO_POINT).filter(|_| address.dialect() == Dialect::Mbus),
    };
    other.map(|other| coded!(row::PointToPointShared { line: name, meter: other }))
}

/// A line that listens knows its meters by what their messages say, and only it can have LoRaWAN devices.
fn listening_fault(endpoint: &Endpoint, address: Address) -> Option<Message> {
    let Some(listener) = endpoint.listener() else {
        return (address.dialect() == Dialect::Lorawan).then(|| coded!(row::DeviceNotPolled { address, endpoint }));
    };
    if let Some(source) = &listener.source {
        return Some(coded!(row::LineOnlyDelivers { source }));
    }
    let is_sent = matches!(address, Address::MbusSecondary { .. } | Address::Cjt188(_) | Address::DevEui(_));
    (!is_sent).then(|| coded!(row::AddressNotSent { address, endpoint }))
}
