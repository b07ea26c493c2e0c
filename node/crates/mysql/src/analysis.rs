//! The tables of the heat analysis. They are read and written on the connection of a `BillingStore`, since the analysis takes
//! its consumption from the bills.
//!
//! ```text
//!   progress   which days are analysed; the plant's unit       requests   what has to be analysed
//!   samples    single readings, thinned out                    places     the tree of places, and where each meter is
//!   days       day summaries of meters, sums of places         findings   open and closed ones
//!   unit_days  sums of units, and of many of them              visits     what was found on site
//!   names      sums of the units or homes that share a name
//! ```

mod days;
mod findings;
mod label_sums;
mod names;
mod places;
mod progress;
mod queue;
pub mod requests;
mod samples;
mod sites;
mod unit_days;
mod visits;

pub use days::{HeatDay, PlaceDay};
pub use findings::{FINDING_COLUMNS, FindingFilter, StoredFinding};
pub use label_sums::{LabelDay, LabelSum};
pub use names::PlaceName;
pub use places::{Member, Members, Places};
pub use progress::AnalysedDays;
pub use requests::{Request, Requests, Step};
pub use sites::SelectedSite;
pub use visits::VisitResult;
