//! The reading in the replies that were stored with it, by today's profiles.

use crate::decoded::{Decoded, Values};
use crate::profile::Catalogue;
use crate::{cjt188, en61107, kmp, mbus, modbus};
use metering_model::meter::{Dialect, Reading};

/// Decodes `raw`, the replies of one dialogue, as a read of a meter with the profile `name` would; or says why it cannot.
/// Without a name the model is recognised. The identity is empty where the replies give none.
pub fn decode(dialect: Dialect, raw: &[u8], name: Option<&str>, catalogue: &Catalogue) -> Result<Reading, String> {
    account(dialect, raw, name, catalogue).map(|decoded| decoded.reading)
}

/// The same, with the registers that the reading leaves out. A Modbus reply has only what its profile asked for.
pub fn account(dialect: Dialect, raw: &[u8], name: Option<&str>, catalogue: &Catalogue) -> Result<Decoded, String> {
    values(dialect, raw, name, catalogue).map(|values| values.decoded)
}

/// The same, with the moment of the values where the replies have only dated ones.
pub fn values(dialect: Dialect, raw: &[u8], name: Option<&str>, catalogue: &Catalogue) -> Result<Values, String> {
    let unknown = || catalogue.unknown(name.unwrap_or_default(), dialect).text;
    match dialect {
        Dialect::Mbus => mbus::readout::of_stored(raw, &catalogue.mbus(name).ok_or_else(unknown)?),
        Dialect::Cjt188 => {
            cjt188::reading::of_stored(raw, &catalogue.cjt188(name).ok_or_else(unknown)?).map(Values::from)
        }
        Dialect::Kmp | Dialect::En61107 if name.is_some() => Err(unknown()),
        Dialect::Kmp => kmp::reading::of_stored(raw).map(Values::from),
        Dialect::En61107 => en61107::reading::of_stored(raw).map(Values::from),
        Dialect::Lorawan => Err("an uplink is no reply".to_owned()),
        Dialect::Modbus => {
            let profile = catalogue.modbus(name.unwrap_or_default()).ok_or_else(unknown)?;
            modbus::reading::of_stored(raw, &profile).map(|reading| Decoded { reading, unread: Vec::new() }.into())
        }
    }
}
