//! The tables of the heat analysis.
//!
//! ```text
//!   progress   which days are analysed; the plant's unit       queue      what has to be analysed
//!   samples    single readings, thinned out                    places     the tree of places, and where each meter is
//!   days       day summaries of meters, sums of places         sites      the buildings of any selection of meters
//!   unit_days  sums of units, and of many of them              findings   open and closed ones; visits: what was found on site
//!   recent     the last readings of meters, for the present state
//! ```

mod days;
mod findings;
mod places;
mod progress;
mod queue;
mod recent;
mod samples;
mod sites;
mod store;
mod unit_days;
mod visits;

pub use days::{HeatDay, PlaceDay};
pub use findings::{FINDING_COLUMNS, FindingFilter, StoredFinding};
pub use places::{Member, Members, Places};
pub use progress::AnalysedDays;
pub use queue::Requests;
pub use sites::SelectedSite;
pub use store::HeatStore;
pub use visits::VisitResult;
