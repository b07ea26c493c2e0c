//! The named points of a Modbus profile.

use meter_protocols::modbus::frame::Frame;
use meter_protocols::modbus::payload::Table;
use meter_protocols::modbus::register::{Kind, Order, decimal};
use meter_protocols::profile::Catalogue;
use meter_protocols::stored;
use metering_model::meter::Dialect;

/// The first eight bytes as four registers, and the others as the keys of a point. Every register gives a number or none, and the
/// text of a point cannot be taken for two.
pub fn points(bytes: &[u8]) {
    let Some((data, keys)) = bytes.split_first_chunk::<8>() else { return };
    let registers = Vec::from_iter(data.as_chunks::<2>().0.iter().map(|pair| u16::from_be_bytes(*pair)));
    for kind in Kind::ALL {
        let own = registers.get(..kind.width().into()).unwrap_or_default();
        Order::ALL.into_iter().filter_map(|order| decimal(own, kind, order)).for_each(|number| drop(number.exact()));
    }
    let keys = String::from_utf8_lossy(keys);
    let text =
        format!("name = 'p'\ndialect = 'modbus'\nsource = ''\n[[point]]\ntable = 'holding'\naddress = 0\n{keys}");
    let Ok(catalogue) = Catalogue::with([("p", text.as_str())]) else { return };
    let Some(profile) = catalogue.modbus("p") else { return };
    let [point] = profile.points.as_slice() else { return };
    let data = data.get(..2 * usize::from(point.kind.width())).unwrap_or_default();
    let reply = Frame { unit: 1, pdu: [&[Table::Holding.function(), data.len() as u8], data].concat() }.encode();
    let Ok(values) = stored::values(Dialect::Modbus, &reply, Some("p"), &catalogue) else { return };
    let points = &values.decoded.reading.points;
    let [value] = points.as_slice() else { panic!("{points:?} are not one point") };
    let text = value.to_string();
    assert!(!text.contains([';', '\n']) && text.matches('=').count() == 1, "{text}");
    assert_eq!(value.state.is_empty(), point.description.states.is_none() || value.millionths.is_none());
}
