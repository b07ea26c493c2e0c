//! Why a wireless telegram gives no values.

use crate::mbus::fault::RecordFault;
use crate::mbus::kind;

/// Why a wireless telegram gives no values.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// It is shorter than its length field or one of its headers says.
    #[error("the telegram is cut off: give all of it, from its length byte on")]
    Truncated,
    /// It is a frame of this wired protocol.
    #[error(
        "this is a frame of {0}, not a radio telegram: have the gateway pass on radio telegrams, or poll the meter on a line"
    )]
    Wired(&'static str),
    /// So many bytes follow the end of the frame.
    #[error("{0} bytes follow the end of the frame: remove what the receiver has added")]
    TooLong(usize),
    /// The CRC at this offset does not fit.
    #[error("the CRC at byte {0} does not fit: the telegram was damaged, wait for the next")]
    BadCrc(usize),
    /// It is one part of a longer message.
    #[error("the telegram is a fragment of a longer message: set the meter to send a shorter one")]
    Fragment,
    /// It is encrypted, and no key was given.
    #[error("the telegram is encrypted: give the meter's key")]
    NoKey,
    /// None of the keys decrypts it.
    #[error("no key decrypts the telegram: check that the key belongs to this meter")]
    WrongKey,
    /// A key decrypts it, but its MAC does not fit.
    #[error("the key fits, but the MAC does not: the telegram was damaged or forged")]
    BadMac,
    /// Its header names a cipher but its data are plain, and the receiver is not trusted to decrypt.
    #[error(
        "the telegram is marked as encrypted but is not: if the receiver decrypts, add the option decrypted=yes to its line's \
         endpoint, or switch its decryption off"
    )]
    AlreadyDecrypted,
    /// A security mode, or a variant of one, that is not decrypted here.
    #[error("security mode {0} is not supported in this form: set the meter to mode 5, or to mode 7 with a MAC")]
    Mode(u8),
    /// A compact frame whose format has not been learned.
    #[error("compact frame of format {0:04X}: its format frame or a full frame must come before it")]
    FormatUnknown(u16),
    /// A compact frame that does not fit the known format of its signature.
    #[error("compact frame does not fit the known format {0:04X}: wait for a full frame of this meter")]
    FormatMisfit(u16),
    /// Control information that has no values, or none that are read here.
    #[error("control information {0:02X} is not read: {name}", name = kind::name(*.0))]
    Kind(u8),
    /// A header or a maker's data in a layout that is not known.
    #[error("the layout of the data is not known: set the meter to send OMS telegrams")]
    Layout,
    /// The records cannot be read.
    #[error("records unreadable: {0}")]
    Records(#[from] RecordFault),
}

impl Refusal {
    /// A stable word for programs.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Truncated => "truncated",
            Self::Wired(_) => "wired-frame",
            Self::TooLong(_) => "no-frame",
            Self::BadCrc(_) => "bad-checksum",
            Self::Fragment => "fragment",
            Self::NoKey => "no-key",
            Self::WrongKey => "wrong-key",
            Self::BadMac => "bad-mac",
            Self::AlreadyDecrypted => "already-decrypted",
            Self::FormatUnknown(_) | Self::FormatMisfit(_) => "format-unknown",
            Self::Mode(_) | Self::Kind(_) | Self::Layout => "unsupported",
            Self::Records(_) => "undecodable",
        }
    }
}
