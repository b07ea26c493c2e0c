//! Wireless M-Bus, EN 13757-4 and -7 (OMS): from the bytes that a receiver heard to a reading.
//!
//! ```text
//!   link | ELL? | AFL? | transport header | records, compact values, or a maker's layout
//!
//!   bytes --> Telegram::parse     sender and security layer; needs no key
//!         --> Telegram::open      keys, compact formats --> Message: standard records, or a Refusal
//!         --> Message::values     the profiles of wired M-Bus --> Values
//!         --> Message::format     what the compact frames to come are read by
//! ```
//!
//! Only mode 7 authenticates, and only the meter's id and the bytes from the AFL's counter on. Whoever stores readings must
//! match the whole [`Sender`], refuse a [`Message::counter`] that it has seen, and decide which [`Protection`] is enough.

mod afl;
mod cipher;
mod counter;
mod ell;
mod key;
mod link;
mod makers;
mod message;
mod refusal;
mod security;
mod sender;
mod telegram;
mod transport;

pub use counter::MessageCounter;
pub use key::{Key, KeyFault};
pub use link::Framing;
pub use message::Message;
pub use refusal::Refusal;
pub use security::{Protection, Security};
pub use sender::Sender;
pub use telegram::{Access, Telegram};
