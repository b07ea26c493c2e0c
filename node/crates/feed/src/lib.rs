//! The feed: every reading that was stored or changed since a cursor (docs/develop/decisions/feed.md).
//!
//! ```text
//!   cursor --> keys of the table feed_batch --> those of the selected meters --> their rows --> pages --+--> Readings.Feed
//!                                                                                                      +--> outlets
//! ```

mod cursor;
mod gaps;
pub mod outlets;
mod pages;
pub mod rows;

pub use gaps::Gap;
pub use pages::{Feed, FeedError, FeedQuery, Page, Start};
