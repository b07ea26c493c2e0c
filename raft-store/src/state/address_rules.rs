//! Which addresses a line can have, by its channel and by its other meters.

use protocol::coded;
use protocol::codes::Message;
use protocol::meter::{Address, Dialect};

use super::registry::{Endpoint, Line, Meter, Registry};

const POINT_TO_POINT: Address = Address::MbusPrimary(254);

/// Why `meter` could not be reached any more if its line had `endpoint`.
pub(super) fn endpoint_fault(endpoint: &Endpoint, meter: &Meter) -> Option<Message> {
    let Meter { name, address, .. } = meter;
    match endpoint {
        Endpoint::ModbusTcp { .. } => {
            (address.dialect() != Dialect::Modbus).then(|| coded!(row::ChannelOfModbus { endpoint, meter: name }))
        }
        _ => address.needs_modbus_tcp().then(|| coded!(row::ChannelNotModbusTcp { endpoint, meter: name, address })),
    }
}

/// Why no further meter can have `address` on `line`.
pub(super) fn address_fault(registry: &Registry, line: &Line, address: Address) -> Option<Message> {
    let name = &line.spec.name;
    let at = |address| registry.meter_at(line.id, address);
    let is_modbus_tcp = matches!(line.spec.endpoint, Endpoint::ModbusTcp { .. });
    if is_modbus_tcp && address.dialect() != Dialect::Modbus {
        return Some(coded!(row::MeterNotModbus { address, line: name }));
    }
    if !is_modbus_tcp && address.needs_modbus_tcp() {
        return Some(coded!(row::UnitOfModbusTcp { address, line: name }));
    }
    if let Some(other) = at(address) {
        return Some(coded!(row::AddressTaken { address, meter: other.name, line: name }));
    }
    let other = match address {
        POINT_TO_POINT => registry.meters_of(line.id).find(|meter| meter.address.dialect() == Dialect::Mbus),
        _ => at(POINT_TO_POINT).filter(|_| address.dialect() == Dialect::Mbus),
    };
    other.map(|other| coded!(row::PointToPointShared { line: name, meter: other.name }))
}
