//! The rows of a query one by one, for results that do not fit into memory.

use std::sync::Arc;
use std::time::Duration;

use mysql_async::prelude::Queryable as _;
use mysql_async::{Conn, QueryResult, Row, TextProtocol};
use tokio::time::timeout;

use super::error::DatabaseError;

/// The time limit applies to each row. A session whose stream failed, or was not read to its end, must be dropped.
pub struct RowStream<'c> {
    result: QueryResult<'c, 'static, TextProtocol>,
    endpoint: Arc<str>,
    limit: Duration,
}

impl<'c> RowStream<'c> {
    pub(super) async fn begin(
        conn: &'c mut Conn,
        sql: String,
        endpoint: Arc<str>,
        limit: Duration,
    ) -> Result<Self, DatabaseError> {
        let result = within(limit, &endpoint, conn.query_iter(sql)).await?;
        Ok(Self { result, endpoint, limit })
    }

    pub async fn next(&mut self) -> Result<Option<Row>, DatabaseError> {
        within(self.limit, &self.endpoint, self.result.next()).await
    }
}

async fn within<T>(
    limit: Duration,
    endpoint: &Arc<str>,
    answer: impl Future<Output = mysql_async::Result<T>>,
) -> Result<T, DatabaseError> {
    let answer = timeout(limit, answer).await.map_err(|_| DatabaseError::timed_out(endpoint, limit))?;
    answer.map_err(|error| DatabaseError::classify(endpoint, error))
}
