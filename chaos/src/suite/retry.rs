//! Tries something until it succeeds.

use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use tokio::time::sleep;

use super::testbed::PATIENCE;

const PAUSE: Duration = Duration::from_millis(250);

/// Gives up after [`PATIENCE`], with the last error.
pub async fn retry<T>(what: &str, mut attempt: impl AsyncFnMut() -> Result<T>) -> Result<T> {
    let began = Instant::now();
    loop {
        let result = attempt().await;
        if result.is_ok() || began.elapsed() > PATIENCE {
            return result.with_context(|| format!("{what}: not within {PATIENCE:?}"));
        }
        sleep(PAUSE).await;
    }
}
