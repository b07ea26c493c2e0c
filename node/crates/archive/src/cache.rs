//! The files that a connection has read last: the pages of an export, and the meters of a bill, come from few of them.

use std::collections::VecDeque;

use base::config;
use bytes::Bytes;

use crate::store::{Store, StoreError};

const FILES_KEPT: usize = 4;

#[derive(Debug, Default)]
pub struct FileCache {
    store: Option<Store>,
    /// The newest last.
    files: VecDeque<(String, Bytes)>,
}

impl FileCache {
    /// Refuses a file that has not this checksum.
    pub async fn get(
        &mut self,
        settings: &config::Mysql,
        path: &str,
        crc32c: u32,
    ) -> Result<(Store, Bytes), StoreError> {
        let store = self.store.clone().map_or_else(|| Store::open(&settings.archive, &settings.cluster.id), Ok)?;
        self.store = Some(store.clone());
        let kept = self.files.iter().position(|(kept, _)| kept == path).and_then(|at| self.files.remove(at));
        let bytes = match kept {
            Some((_, bytes)) => bytes,
            None => store.get_sound(path, crc32c).await?,
        };
        self.files.drain(..self.files.len().saturating_sub(FILES_KEPT - 1));
        self.files.push_back((path.to_owned(), bytes.clone()));
        Ok((store, bytes))
    }
}
