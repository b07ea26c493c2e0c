//! A connection for the queries of many callers.

use std::sync::Arc;
use std::time::Duration;

use base::config;
use tokio::sync::{Mutex, MutexGuard, Semaphore, SemaphorePermit};

use super::{DatabaseError, Session, SessionPurpose, checkpoint, most_urgent, open};

/// A query that has waited so long opens a spare connection: one person's long report must not hold up everybody's pages.
const WAIT_MAX: Duration = Duration::from_millis(200);
/// This bounds what a node asks of the database at once.
const SPARES_MAX: usize = 2;

/// A connection that only reads, shared by all clones. It is made with the first query, and made again with the next
/// query after it was lost.
#[derive(Debug, Clone)]
pub struct SharedConnection {
    settings: Arc<config::Mysql>,
    session: Arc<Mutex<Option<Session>>>,
    spares: Arc<Semaphore>,
    expected: ExpectedCheckpoint,
}

/// Where a query's session is from.
enum Checkout<'a> {
    Shared(MutexGuard<'a, Option<Session>>),
    /// It is closed after the query.
    Spare {
        _permit: SemaphorePermit<'a>,
    },
}

/// Gives the number of the last checkpoint in the replicated state.
#[derive(Clone)]
pub struct ExpectedCheckpoint(pub Arc<dyn Fn() -> u64 + Send + Sync>);

impl std::fmt::Debug for ExpectedCheckpoint {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        (self.0)().fmt(f)
    }
}

impl SharedConnection {
    pub fn new(settings: config::Mysql) -> Self {
        Self {
            settings: Arc::new(settings),
            session: Arc::default(),
            spares: Arc::new(Semaphore::new(SPARES_MAX)),
            expected: ExpectedCheckpoint(Arc::new(|| 0)),
        }
    }

    pub fn expecting(self, expected: ExpectedCheckpoint) -> Self {
        Self { expected, ..self }
    }

    /// A new connection to the server that takes writes; failing that, to a read-only one that has the last checkpoint.
    pub async fn connect(&self) -> Result<Session, DatabaseError> {
        let (mut read_only, mut errors) = (None, Vec::new());
        let settings = self.settings.current().await;
        for url in &settings.endpoints {
            match open(url, &settings, SessionPurpose::Read).await {
                Ok(mut session) => match self.is_primary(&mut session).await {
                    Ok(true) => return Ok(session),
                    Ok(false) => read_only = read_only.or(Some(session)),
                    Err(error) => errors.push(error),
                },
                Err(error) => errors.push(error),
            }
        }
        read_only.ok_or_else(|| most_urgent(errors))
    }

    /// Whether the server takes writes. Refuses one that may be stale.
    async fn is_primary(&self, session: &mut Session) -> Result<bool, DatabaseError> {
        let expected = (self.expected.0)();
        checkpoint::require_checkpoint(session, expected).await?;
        let is_read_only = session.is_read_only().await?;
        if is_read_only && expected == 0 && self.settings.endpoints.len() > 1 {
            return Err(DatabaseError::NextEndpoint(session.fault("it is read-only, and may be stale")));
        }
        Ok(!is_read_only)
    }

    pub const fn settings(&self) -> &Arc<config::Mysql> {
        &self.settings
    }

    /// Runs `query` once.
    pub async fn run<T>(
        &self,
        query: impl AsyncFnOnce(&mut Session) -> Result<T, DatabaseError>,
    ) -> Result<T, DatabaseError> {
        let (mut session, checkout) = Box::pin(self.check_out()).await?;
        let answer = query(&mut session).await;
        if let Checkout::Shared(mut kept) = checkout
            && !answer.as_ref().is_err_and(DatabaseError::ends_connection)
        {
            *kept = Some(session);
        }
        answer
    }

    async fn check_out(&self) -> Result<(Session, Checkout<'_>), DatabaseError> {
        let spare = async {
            tokio::time::sleep(WAIT_MAX).await;
            self.spares.acquire().await
        };
        // The handshake is not raced against the lock: a server blocks hosts that break off too many.
        let mut kept = tokio::select! {
            biased;
            kept = self.session.lock() => kept,
            Ok(permit) = spare => match self.connect().await {
                Ok(session) => return Ok((session, Checkout::Spare { _permit: permit })),
                // The server may take no more connections.
                Err(_) => self.session.lock().await,
            },
        };
        // The server may have closed the connection, or stopped being the primary.
        let usable = match kept.take() {
            Some(mut session) => (self.is_primary(&mut session).await == Ok(true)).then_some(session),
            None => None,
        };
        let session = match usable {
            Some(session) => session,
            None => self.connect().await?,
        };
        Ok((session, Checkout::Shared(kept)))
    }
}
