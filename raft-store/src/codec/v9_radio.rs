//! What meters that push need, as states have it since version 9. Frozen: variants may be appended.

use bincode::{Decode, Encode};
use meter_protocols::wmbus::Key;

use super::CodecError;
use super::layout::{HasLayout, List, layout_enum, layout_struct};
use plant_state::listener::Listener;
use plant_state::radio;

type Gateways = List<((u64, String), Option<u64>)>;

#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct Radio {
    keys: List<(KeyScope, List<StoredKey>)>,
    last_key: u32,
    formats: List<(u64, List<u8>)>,
    tokens: List<(u64, DeliveryToken)>,
    passwords: List<(u64, Password)>,
    gateways: Gateways,
}

impl HasLayout for radio::Radio {
    type Layout = Radio;

    /// The lost keys came with version 10.
    fn to_layout(&self) -> Radio {
        let Self { keys, lost_keys: _, last_key, formats, tokens, passwords, gateways } = self;
        Radio {
            keys: keys.to_layout(),
            last_key: *last_key,
            formats: formats.to_layout(),
            tokens: tokens.to_layout(),
            passwords: passwords.to_layout(),
            gateways: gateways.to_layout(),
        }
    }

    fn from_layout(layout: Radio) -> Result<Self, CodecError> {
        Ok(Self {
            keys: HasLayout::from_layout(layout.keys)?,
            last_key: layout.last_key,
            formats: HasLayout::from_layout(layout.formats)?,
            tokens: HasLayout::from_layout(layout.tokens)?,
            passwords: HasLayout::from_layout(layout.passwords)?,
            gateways: HasLayout::from_layout(layout.gateways)?,
            ..Self::default()
        })
    }
}

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] KeyScope = radio::KeyScope {
    Source(line: u64),
    Manufacturer(code: u16),
    Meter { id: u32, manufacturer: u16 },
});

layout_struct!(StoredKey = radio::StoredKey { number: u32, key: List<u8> });

layout_struct!(DeliveryToken = radio::DeliveryToken { line: u64, name: String, hash: [u8; 32], created_at: u64 });

layout_struct!(Password = radio::Password { text: String });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] RadioChange = radio::RadioChange {
    AddKeys(keys: List<(KeyScope, List<u8>)>),
    RemoveKeys(scope: KeyScope),
    LearnFormat(format: List<u8>),
    AddToken(id: u64, token: DeliveryToken),
    RemoveToken(id: u64),
    SetPassword(line: u64, password: Option<Password>),
    SetGateways(gateways: Gateways),
    ForgetGateway(line: u64, name: String),
});

impl HasLayout for Key {
    type Layout = List<u8>;

    fn to_layout(&self) -> List<u8> {
        List(self.reveal().to_vec())
    }

    fn from_layout(List(bytes): List<u8>) -> Result<Self, CodecError> {
        Self::from_bytes(&bytes).ok_or_else(|| CodecError::impossible("key", format!("of {} bytes", bytes.len())))
    }
}

impl HasLayout for Box<Listener> {
    type Layout = String;

    fn to_layout(&self) -> String {
        self.to_string()
    }

    fn from_layout(text: String) -> Result<Self, CodecError> {
        text.parse().map(Self::new).map_err(|error| CodecError::impossible("endpoint", error))
    }
}
