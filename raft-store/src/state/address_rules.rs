//! Which addresses a line can have, by its channel and by its other meters.

use protocol::meter::{Address, Dialect};

use super::registry::{Endpoint, Line, Meter, Registry};

const POINT_TO_POINT: Address = Address::MbusPrimary(254);

/// Why `meter` could not be reached any more if its line had `endpoint`.
pub(super) fn endpoint_fault(endpoint: &Endpoint, meter: &Meter) -> Option<String> {
    let Meter { name, address, .. } = meter;
    match endpoint {
        Endpoint::ModbusTcp { .. } => (address.dialect() != Dialect::Modbus)
            .then(|| format!("{endpoint} carries Modbus only, and meter {name} is no Modbus unit")),
        _ => address.needs_modbus_tcp().then(|| {
            format!(
                "{endpoint} is not Modbus TCP, and meter {name} has unit {address}: give it a unit from 1 to 247 first"
            )
        }),
    }
}

/// Why no further meter can have `address` on `line`.
pub(super) fn address_fault(registry: &Registry, line: &Line, address: Address) -> Option<String> {
    let name = &line.spec.name;
    let at = |address| registry.addresses.get(&(line.id, address)).and_then(|id| registry.meters.get(id));
    let is_modbus_tcp = matches!(line.spec.endpoint, Endpoint::ModbusTcp { .. });
    if is_modbus_tcp && address.dialect() != Dialect::Modbus {
        return Some(format!("{address} is no Modbus unit, and line {name} carries nothing else"));
    }
    if !is_modbus_tcp && address.needs_modbus_tcp() {
        return Some(format!(
            "unit {address} exists only in Modbus TCP, and line {name} is RTU: use a unit from 1 to 247"
        ));
    }
    if let Some(other) = at(address) {
        return Some(format!("{address} belongs to meter {} on line {name} already", other.name));
    }
    let other = match address {
        POINT_TO_POINT => registry.meters_of(line.id).find(|meter| meter.address.dialect() == Dialect::Mbus),
        _ => at(POINT_TO_POINT).filter(|_| address.dialect() == Dialect::Mbus),
    };
    other.map(|Meter { name: other, .. }| {
        format!("every M-Bus meter answers at 254, and line {name} has meter {other} too: give each its own address")
    })
}
