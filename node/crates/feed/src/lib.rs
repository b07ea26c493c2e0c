//! The feed: every reading that was stored or changed since a cursor (docs/develop/decisions/feed.md).
//!
//! ```text
//!   cursor --> keys of the table feed_batch --> those of the selected meters --> their rows --> pages --+--> Readings.Feed
//!                                                                                                      +--> outlets
//! ```

mod cursor;
pub mod outlets;
mod pages;
pub mod rows;

pub use pages::{Feed, FeedError, FeedQuery, Gap, Page, Start};
