//! The names of tariffs and issuers, which all areas share.

use super::two_communities;

#[tokio::test]
async fn a_clerk_cannot_take_a_name_that_reaches_beyond_the_area_and_nothing_is_guessed_between_selectors() {
    let Some(office) = two_communities().await else { return };
    let admin = &office.admin;
    let oak = office.user("oak", "--role clerk --area community=Oak");
    admin.run("tariff set plant --from 2024-01-01 --currency EUR --heat-price 0.10");
    for values in ["--keep", "--currency EUR"] {
        let set = format!("tariff set plant --from 2028-01-01 --for community=Oak --heat-price 0.05 {values}");
        oak.is_refused(&set, "reaches beyond your area");
    }
    oak.write("list.toml", "name = 'plant'\nfrom = 2028-01-01\nfor = 'community=Oak'\ncurrency = 'EUR'\n");
    oak.is_refused("tariff import list.toml --dry-run", "reaches beyond your area");
    oak.run("tariff set own --from 2028-01-01 --for community=Oak --currency EUR --heat-price 0.05");
    oak.run("tariff set own --from 2028-07-01 --keep --heat-price 0.06");
    admin.run("issuer set Works --address Street");
    oak.is_refused("issuer set Works --address Lane --for community=Oak", "issuer Works is not in your area");

    // As release 0.4.0 let the clerk do.
    admin.run("tariff set plant --from 2028-01-01 --keep --for community=Oak --heat-price 0.05 --tax 7");
    let raise = "tariff set plant --from 2028-07-01 --keep --heat-price 0.15";
    admin.is_refused(raise, "(*; community=Oak)");
    admin.is_refused(&format!("{raise} --for community=Elm"), "(*; community=Oak)");
    admin.is_refused("tariff export plant", "2024-01-01: *; 2028-01-01: community=Oak");
    admin.says(&format!("{raise} --for '*'"), &["heat-price was 0.10, and is 0.15"]);
    admin.run("tariff set plant --from 2028-09-01 --keep --for community=Oak --fixed 1");
    let tariffs = admin.list("tariff list", "tariffs", "name from selector heat_price tax_percent");
    for version in ["plant|2028-07-01||0.15|", "plant|2028-09-01|community=Oak|0.05|7"] {
        assert!(tariffs.iter().any(|tariff| tariff == version), "{version} is not in {tariffs:?}");
    }
    oak.run("tariff remove plant --from 2028-09-01 --yes");
}
