//! The keys by which the database finds and sorts places. They are stored, so how they are made never changes.

use sha2::{Digest as _, Sha256};

use super::{BUILDING, Place};

/// The key of a place.
pub type PlaceKey = [u8; 16];

/// The bytes of a path that decide its order.
const SORTED_BYTES: usize = 160;

impl Place {
    /// Returns a shorter [`Self::key`].
    pub fn id(&self) -> u64 {
        content_id(self.names())
    }

    /// Returns the key that the places share which are charged together. A place without a building is on its own.
    pub fn building_key(&self) -> PlaceKey {
        if self.has_building() { self.top(BUILDING).key() } else { self.key() }
    }

    /// Returns the key of this place.
    pub fn key(&self) -> PlaceKey {
        digest(self.names())
    }

    /// Returns the key of the statement of an account.
    pub fn statement_key(&self, account: &str) -> String {
        let digest = digest(self.names().chain([account]));
        data_encoding::HEXLOWER.encode(digest.split_at(8).0)
    }

    /// Returns bytes that sort flat 9 before flat 10, and differ for different places.
    pub fn sort_key(&self) -> Vec<u8> {
        let mut key = Vec::new();
        for level in &self.0 {
            push_sort_key(&mut key, level);
            key.push(0);
        }
        if key.len() > SORTED_BYTES {
            key.truncate(SORTED_BYTES);
            key.extend(self.key());
        }
        key
    }
}

/// Appends bytes that put 9 before 10.
pub fn push_sort_key(key: &mut Vec<u8>, name: &str) {
    for run in name.as_bytes().chunk_by(|one, next| one.is_ascii_digit() == next.is_ascii_digit()) {
        if run.first().is_some_and(u8::is_ascii_digit) {
            key.extend([b'0', u8::try_from(run.len()).unwrap_or(u8::MAX)]);
        }
        key.extend(run);
    }
}

/// Returns an id for what these texts describe.
pub fn content_id<'a>(texts: impl IntoIterator<Item = &'a str>) -> u64 {
    // 63 bits: MariaDB uses no index for a list of numbers of which only some fit a signed BIGINT.
    u64::from_be_bytes(*digest(texts.into_iter()).first_chunk().expect("a key has 16 bytes")) >> 1
}

fn digest<'a>(texts: impl Iterator<Item = &'a str>) -> PlaceKey {
    let hash = texts.fold(Sha256::new(), |hash, text| hash.chain_update(text).chain_update([0])).finalize();
    *hash.first_chunk().expect("SHA-256 has 32 bytes")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place(building: &str, unit: &str, household: &str) -> Place {
        crate::place::PlacePath(["", "", "Elm", building, unit, household].map(str::to_owned))
    }

    #[test]
    fn keys_are_those_that_are_stored() {
        // printf '\0\0Elm\0003\0001\000401\0A-7\0' | sha256sum
        assert_eq!(place("3", "1", "401").statement_key("A-7"), "d8d0dfea460ccccc");
        assert_eq!(place("3", "1", "401").building_key(), place("3", "", "").key());
        assert_ne!(place("3", "1", "").key(), place("3", "", "1").key());
        assert_ne!(place("", "", "1").building_key(), place("", "", "2").building_key());
    }

    #[test]
    fn places_sort_by_their_numbers() {
        let places =
            [place("2", "", ""), place("2", "1", "9"), place("2", "1", "10"), place("2a", "", ""), place("10", "", "")];
        assert!(places.is_sorted_by_key(Place::sort_key));
    }
}
