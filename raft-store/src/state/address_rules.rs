//! Which addresses a line can have, by its channel and by its other meters.

use protocol::coded;
use protocol::codes::Message;
use protocol::meter::{Address, Dialect};

use super::endpoint::Endpoint;

const POINT_TO_POINT: Address = Address::MbusPrimary(254);

/// Why the meter `name` could not be reached any more if its line had `endpoint`.
pub(super) fn endpoint_fault(endpoint: &Endpoint, name: &str, address: Address) -> Option<Message> {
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
    let other = match address {
        POINT_TO_POINT => others.find(|(_, other)| other.dialect() == Dialect::Mbus).map(|(other, _)| other),
        _ => at(POINT_TO_POINT).filter(|_| address.dialect() == Dialect::Mbus),
    };
    other.map(|other| coded!(row::PointToPointShared { line: name, meter: other }))
}
