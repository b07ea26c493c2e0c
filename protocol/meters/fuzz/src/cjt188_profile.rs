//! Any bytes as the reply of a CJ/T 188 device whose profile gives its requests, and as the keys of such a profile.

use meter_protocols::cjt188::frame::Frame;
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Dialect, Reading};

const TYPES: [&str; 8] = ["u8", "i8", "i16le", "u24be", "i32be", "u32le", "bcd24le", "bcd32be"];

/// Eight bytes make a profile. The ninth is the control of a reply, and the rest are its data.
pub fn cjt188_profile(bytes: &[u8]) {
    let Some((keys, [control, data @ ..])) = bytes.split_first_chunk() else { return };
    let raw = Frame { meter_type: 0x41, address: [1; 7], control: *control, data: data.to_vec() }.encode_after(0);
    let read = |name, catalogue: &Catalogue| -> Option<Reading> {
        let reading = meter_protocols::stored::decode(Dialect::Cjt188, &raw, Some(name), catalogue).ok()?;
        (reading.raw == raw).then_some(reading)
    };
    let builtin = Catalogue::builtin();
    assert!(read("cjt188-haitong", &builtin).is_none_or(|reading| reading.valve.is_none()));
    if let Some(reading) = read("cjt188-ddf2", &builtin) {
        assert!(*control == 0x81 && data.len() == 36 && reading.measurements.is_empty());
    }
    // Reading a profile takes far longer than reading a reply, so only some inputs have one.
    let [choice, length, field, point, position, open, closed, factor] = *keys;
    if choice > 0x0F || factor % 8 != 1 {
        return;
    }
    let coding = TYPES.get(usize::from(choice) % TYPES.len()).unwrap_or(&"u8");
    let text = format!(
        "name = 'p'\ndialect = 'cjt188'\nsource = 's'\nmeter_type = 0x41\n\
         [read]\nrequest = {{ control = 1, di = [0x2D, 0x90] }}\nreply = {{ length = {length} }}\n\
         fields = [{{ quantity = 'energy', at = {field}, type = '{coding}', factor = {factor} }}]\n\
         points = [{{ name = 'n', at = {point}, type = '{coding}', scale = '0.1' }}]\n\
         [valve]\nposition = {{ at = {position}, open = [{open}], closed = [{closed}] }}"
    );
    let Ok(catalogue) = Catalogue::with([("p", text.as_str())]) else { return };
    if let Some(reading) = read("p", &catalogue) {
        let byte = data.get(3 + usize::from(position)).expect("a sound profile stays within its reply");
        assert_eq!(reading.valve.is_some(), [open, closed].contains(byte));
        assert_eq!(reading.measurements.is_empty(), reading.lacks_main_register);
    }
}
