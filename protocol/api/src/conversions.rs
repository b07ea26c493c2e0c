//! Converts the model's values and coded messages to the API's messages, and back.

use message_codes::{Message, TEXT_MAX, VALUE_MAX, abridged};
use metering_model::meter::PointValue;

use crate::admin::{self, Advice, RowError};
use crate::peer;

/// Converts between [`PointValue`] and the messages that have its fields.
macro_rules! point_messages {
    ($($message:ty),+) => {$(
        impl From<PointValue> for $message {
            fn from(PointValue { name, millionths, unit, state }: PointValue) -> Self {
                Self { name, millionths, unit, state }
            }
        }

        impl From<$message> for PointValue {
            fn from(point: $message) -> Self {
                Self { name: point.name, millionths: point.millionths, unit: point.unit, state: point.state }
            }
        }
    )+};
}

point_messages!(admin::Point, peer::SpooledPoint);

macro_rules! values_of_export_row {
    ($($number:literal => $field:ident,)+) => {
        impl admin::ExportRow {
            /// The value of the quantity with this number, in its fixed unit.
            pub const fn value(&self, number: u32) -> Option<i64> {
                match number {
                    $($number => self.$field,)+
                    _ => None,
                }
            }

            /// Sets the value of the quantity with this number. One of a later release has no field, and is left out.
            pub const fn set_value(&mut self, number: u32, value: Option<i64>) {
                match number {
                    $($number => self.$field = value,)+
                    _ => {}
                }
            }
        }
    };
}

metering_model::with_quantity_fields!(values_of_export_row);

/// About a file as a whole, until row and column are filled in.
impl From<Message> for RowError {
    fn from(Message { code, parameters, text }: Message) -> Self {
        let parameters = parameters.into_iter().map(|(name, value)| (name, abridged(&value, VALUE_MAX))).collect();
        Self { message: abridged(&text, TEXT_MAX), code, parameters, ..Self::default() }
    }
}

impl From<Message> for Advice {
    fn from(Message { code, parameters, text }: Message) -> Self {
        Self { text, code, parameters }
    }
}
