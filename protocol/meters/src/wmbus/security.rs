//! What a telegram claims of its security, and what opening it has shown.

/// The outermost security layer, as the clear headers name it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Security {
    /// None.
    None,
    /// Mode 5: AES-128-CBC.
    Mode5,
    /// Mode 7: AES-128-CBC with a derived key, and a CMAC.
    Mode7 {
        /// The message counter. Nothing vouches for it before the telegram is opened.
        counter: u32,
    },
    /// AES-128-CTR in the extended link layer.
    LinkCtr,
    /// Diehl's LFSR cipher.
    Lfsr,
    /// AES-128-CBC inside Qundis' walk-by record.
    WalkBy,
    /// A mode, or a variant of one, that is not decrypted here.
    Other(u8),
}

impl Security {
    /// A stable word for programs.
    pub const fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Mode5 => "mode-5",
            Self::Mode7 { .. } => "mode-7",
            Self::LinkCtr => "ell-ctr",
            Self::Lfsr => "diehl-lfsr",
            Self::WalkBy => "qundis-walk-by",
            Self::Other(_) => "other",
        }
    }
}

/// How the values of a message were protected when they arrived here.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Protection {
    /// They were clear text.
    Clear,
    /// The headers name a cipher, but the data were plain: the receiver has decrypted them, or somebody says so.
    ByReceiver,
    /// They were encrypted with a key that the maker uses for all meters, and that is published.
    PublishedKey,
    /// They were encrypted with one of the given keys. Changes and replays go unnoticed.
    Encrypted,
    /// They were encrypted with one of the given keys, and the MAC fits.
    Authenticated,
}

impl Protection {
    /// Whether it took one of the given keys to read the message. Anyone could have written any other.
    pub const fn is_keyed(self) -> bool {
        matches!(self, Self::Encrypted | Self::Authenticated)
    }

    /// A stable word for programs.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Clear => "clear",
            Self::ByReceiver => "decrypted-by-receiver",
            Self::PublishedKey => "published-key",
            Self::Encrypted => "encrypted",
            Self::Authenticated => "authenticated",
        }
    }
}
