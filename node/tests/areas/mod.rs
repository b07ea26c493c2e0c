//! A user with an area cannot leave it by naming something outside it. The areas are the communities Elm and Oak.

mod accounts;
mod every_call;
mod needs;
mod program_roles;
pub mod requests;
mod tariffs;

use crate::billing::office::{Office, daily};

/// Each has a home with a tenant, a tariff and an issuer. What only Elm's users may learn has the word "secret".
async fn two_communities() -> Option<Office> {
    let office = Office::open(&["oak-flat,Oak,1,1,".to_owned()]).await?;
    let admin = &office.admin;
    admin.run("line add elm-line 127.0.0.1:2 community=Elm");
    admin.run(
        "meter add elm-flat elm-line 1 community=Elm building=1 household=1 station=secret 'schedule=daily 00:00'",
    );
    office.until("SELECT COUNT(DISTINCT meter_id) = 2 FROM duty").await;
    office.store(&["oak-flat", "elm-flat"].map(|meter| (meter, daily(-20..=70, |day| 5_000 + 10 * day))));
    for command in [
        "household set station=secret community=Elm building=1 household=1 --account E-1 --name 'Secret Tenant'",
        "household set community=Oak building=1 household=1 --account O-1 --name Olga",
        "account set E-1 --address 'Secret Lane 1' --email secret@example.com",
        "account advance E-1 --day 2025-11-01 --amount 10 --currency EUR",
        "tariff set elm --for community=Elm --from 2025-10-01 --currency EUR --heat-price 0.1",
        "tariff set oak --for community=Oak --from 2025-10-01 --currency EUR --heat-price 0.2",
        "issuer set ElmWorks --for community=Elm --address 'Secret Street'",
        "issuer set OakWorks --for community=Oak --address 'Mill Lane'",
    ] {
        admin.run(command);
    }
    Some(office)
}
