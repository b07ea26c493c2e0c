//! Which errors of the database are retried on the same connection, and which do not end it.

use base::backoff::Backoff;
use base::config;
use base::metrics::Metrics;
use reading_store::DatabaseError;
use tokio::time::sleep;

/// The retries that are left for one operation on one connection, with longer and longer pauses.
pub(super) struct Retries<'p> {
    metrics: &'p Metrics,
    left: u32,
    backoff: Backoff,
}

impl<'p> Retries<'p> {
    pub(super) fn new(config: &config::Mysql, metrics: &'p Metrics) -> Self {
        Self { metrics, left: config.retries, backoff: Backoff::new(config.retry_min, config.retry_max) }
    }

    /// Pauses before the next retry. Returns `error` instead if retrying cannot help, or no retry is left.
    pub(super) async fn pause_after(&mut self, error: DatabaseError) -> Result<(), DatabaseError> {
        if !matches!(error, DatabaseError::Retry(_)) || self.left == 0 {
            return Err(error);
        }
        self.metrics.write_failed();
        sleep(self.backoff.next_pause()).await;
        self.left -= 1;
        Ok(())
    }
}

/// Turns the error of a refused row into `Ok(Some(error))`, and passes other errors on. A refused row is no reason to reconnect: every
/// connection would refuse it.
pub(super) fn tolerate_refused_rows(done: Result<(), DatabaseError>) -> Result<Option<DatabaseError>, DatabaseError> {
    match done {
        Ok(()) => Ok(None),
        Err(error @ (DatabaseError::BadRow(_) | DatabaseError::TooLarge(_))) => Ok(Some(error)),
        Err(error) => Err(error),
    }
}
