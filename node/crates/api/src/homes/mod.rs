//! The service Homes: for whoever answers a resident's call.

mod history;
mod home;
mod search;

use api_messages::admin as api;
use api_messages::admin::homes_server::Homes;

use crate::Admin;

impl Homes for Admin {
    calls! {
        find_homes(api::FindHomesRequest) -> api::FindHomesReply = search_homes;
        get_home(api::GetHomeRequest) -> api::Home = home;
    }
}
