//! AES-128 in the three ways that wireless M-Bus uses it.

use aes::cipher::{BlockModeDecrypt, KeyIvInit, StreamCipher};
use aes::{Aes128Dec, Aes128Enc, Block};
use cmac::{Cmac, KeyInit, Mac};

use super::sender::WireAddress;

/// Bytes of a block, and of a key.
pub(super) const BLOCK: usize = 16;

pub(super) type AesKey = [u8; BLOCK];

/// The first 16 bytes of `parts` one after the other, filled up with `filler`.
pub(super) fn block(parts: &[&[u8]], filler: u8) -> [u8; BLOCK] {
    let mut bytes = parts.iter().copied().flatten();
    std::array::from_fn(|_| bytes.next().copied().unwrap_or(filler))
}

/// The initialisation vector of mode 5: the address, and the access number eight times.
pub(super) fn mode5_iv(address: &WireAddress, access: u8) -> [u8; BLOCK] {
    block(&[address], access)
}

/// Decrypts the whole blocks of `data` in place.
pub(super) fn decrypt_cbc(key: &AesKey, iv: &[u8; BLOCK], data: &mut [u8]) {
    cbc::Decryptor::<Aes128Dec>::new(key.into(), iv.into()).decrypt_blocks(Block::slice_as_chunks_mut(data).0);
}

/// Decrypts `data` in place, counting up from the block `counter`.
pub(super) fn decrypt_ctr(key: &AesKey, counter: &[u8; BLOCK], data: &mut [u8]) {
    ctr::Ctr128BE::<Aes128Enc>::new(key.into(), counter.into()).apply_keystream(data);
}

/// The CMAC of `parts` one after the other.
pub(super) fn cmac(key: &AesKey, parts: &[&[u8]]) -> [u8; BLOCK] {
    mac_of(key, parts).finalize().into_bytes().into()
}

/// Whether that CMAC begins with `tag`, compared in constant time.
pub(super) fn is_cmac(key: &AesKey, parts: &[&[u8]], tag: &[u8]) -> bool {
    mac_of(key, parts).verify_truncated_left(tag).is_ok()
}

fn mac_of(key: &AesKey, parts: &[&[u8]]) -> Cmac<Aes128Enc> {
    parts.iter().fold(<Cmac<Aes128Enc> as KeyInit>::new(key.into()), Mac::chain_update)
}
