//! Pages of the feed, within the caller's area.

use ::feed::{FeedError, FeedQuery, Start};
use api_messages::admin as api;
use imports::fields;
use message_codes::coded;
use message_codes::{Message, escaped};
use tonic::Status;

use super::Admin;
use super::errors::{cluster_error, database_error};
use super::selection::check_names;

const ROWS: u32 = 5_000;
const ROWS_MAX: u32 = 10_000;

impl Admin {
    pub(super) async fn feed_page(&self, request: api::FeedRequest) -> Result<api::FeedPage, Status> {
        let limit = match request.limit {
            0 => ROWS,
            limit @ ..=ROWS_MAX => limit,
            limit => return Err(coded!(error::PageTooLong { limit, most: ROWS_MAX }).invalid_argument()),
        };
        let first = start(&request.start, Start::Oldest)?;
        let start = if request.cursor.is_empty() { first } else { Start::After(&request.cursor) };
        self.check_selector_hides_tenants(&request.selector)?;
        let state = self.read().await?.state;
        let selector = fields::selector(&request.selector).map_err(Message::invalid_argument)?;
        // A selector that has led to the cursor has no typing error, even if the last meter with its label is gone.
        if let Some(selector) = selector.as_ref().filter(|selector| !start.belongs_to(Some(selector))) {
            check_names(&state, selector)?;
        }
        let query = FeedQuery { start, selector: selector.as_ref(), area: self.area(), limit: limit as usize };
        let mut page = self.feed.page(query).await.map_err(feed_error)?;
        self.hide_tenants(&mut page.rows);
        Ok(api::FeedPage { rows: page.rows, cursor: page.cursor, has_more: page.has_more, deleted: page.deleted })
    }
}

pub(super) fn start(text: &str, default: Start<'static>) -> Result<Start<'static>, Status> {
    match text {
        "" => Ok(default),
        "oldest" => Ok(Start::Oldest),
        "now" => Ok(Start::Now),
        _ => Err(coded!(error::ChoiceUnknown { kind: "start", text: escaped(text), choices: "oldest, now" })
            .invalid_argument()),
    }
}

pub(super) fn feed_error(error: FeedError) -> Status {
    match error {
        FeedError::Gap(gap) => gap.message.failed_precondition(),
        FeedError::WrongCursor(message) => message.invalid_argument(),
        FeedError::Unavailable(message) => message.failed_precondition(),
        FeedError::Database(error) => database_error(error),
        FeedError::Cluster(error) => cluster_error(error),
    }
}
