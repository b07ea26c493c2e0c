//! Brings statements and monthly information to residents (docs/develop/decisions/delivery.md).
//!
//! ```text
//!   a run, or a month --> letters --> files: PDF, ZIP, HTML
//!                            |------> mail --> sender: the leader takes them from the outbox --> mail server
//!                            `------> page: behind the links in those mails
//!   scheduler: the leader calculates each month, and puts it into the outbox
//!   holder_watch: the leader reports accounts with several holders, which get no mail
//! ```

pub mod files;
mod holder_watch;
pub mod letters;
pub mod links;
pub mod mail;
pub mod outbox;
mod pace;
pub mod page;
mod plant;
mod scheduler;
mod sender;
mod triage;

pub use holder_watch::watch_holders;
pub use plant::Plant;
pub use scheduler::InformationScheduler;
pub use sender::{Sender, try_mail_server};
