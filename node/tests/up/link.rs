//! The link of `hearth up`, and the password that earlier releases printed in its place.

use api_messages::admin::WhoAmIRequest;
use api_messages::admin::access_client::AccessClient;
use serde_json::json;

use super::folder::Folder;
use crate::access::PASSWORD;
use crate::billing::office::{items, pick};
use crate::harness::{access, eventually};

fn code(link: &str) -> &str {
    link.trim_end().split_once('#').expect(link).1
}

async fn has_password(folder: &Folder, password: &str) -> bool {
    folder.session(&json!({ "user": "admin", "password": password })).await == 200
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_sets_a_password_once_and_a_new_link_ends_the_one_before() {
    let Some(mut folder) = Folder::empty() else { return };
    let first = folder.up().await;
    let tokens: serde_json::Value = serde_json::from_str(&folder.succeeds("token list -o json")).expect("JSON");
    let link = items(&tokens["tokens"]).iter().find(|token| token["name"] == "link").expect("it is listed");
    let moment = |field| pick(link, field).parse::<u64>().expect("a moment");
    assert_eq!(moment("expires_at") - moment("created_at"), 600_000);
    let as_token = code(&first).replace("hearth-link_", "hearth_");
    let mut bearer =
        AccessClient::new(access::console_of(&folder.path.join("hearth-data"), &folder.address, &as_token));
    bearer.who_am_i(WhoAmIRequest {}).await.expect_err("the code is no token");

    assert_eq!(folder.session(&json!({ "link": code(&first), "password": "short" })).await, 400);
    let logins =
        ["the first of two", "the second of two"].map(|password| json!({ "link": code(&first), "password": password }));
    let answers = tokio::join!(folder.session(&logins[0]), folder.session(&logins[1]));
    assert!(matches!(answers, (200, 401) | (401, 200)), "two who use one link are answered {answers:?}");
    let chosen = if answers.0 == 200 { "the first of two" } else { "the second of two" };
    assert!(has_password(&folder, chosen).await);

    // The password is forgotten.
    let second = folder.succeeds("up");
    let third = folder.succeeds("up");
    assert!(has_password(&folder, chosen).await, "a link that is not used changes nothing");
    assert!(!folder.logs_in(&second).await);
    folder.kill();
    assert!(!folder.up().await.contains('#'), "a start prints no link for an administrator with a password");
    assert!(!folder.logs_in(&first).await && folder.logs_in(&third).await);
    assert!(has_password(&folder, PASSWORD).await && !has_password(&folder, chosen).await);
    let audit = folder.succeeds("audit");
    assert!(audit.contains("make a login link for admin") && audit.contains("set the password of admin"), "{audit}");
    assert!(!(audit + &folder.log()).contains(code(&third)));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_password_that_an_earlier_release_printed_is_revoked_by_up_and_by_serve_and_a_chosen_one_stays() {
    const PRINTED: &str = "0123456789abcdef0123456789abcdef";
    let Some(mut folder) = Folder::empty() else { return };
    folder.up().await;
    let file = folder.path.join("hearth-data/admin-password");
    for (command, is_in_force) in [("up", true), ("serve", true), ("serve", false)] {
        std::fs::write(folder.path.join("password"), if is_in_force { PRINTED } else { PASSWORD }).expect("a file");
        folder.succeeds("user set admin --password-file password");
        folder.interrupt();
        std::fs::write(&file, PRINTED).expect("a file");
        folder.spawn(&mut folder.command(command));
        eventually("the file is deleted", || async { (!file.exists()).then_some(()) }).await;
        assert!(!has_password(&folder, PRINTED).await);
        assert_eq!(folder.log().contains("the password of admin is revoked"), is_in_force);
        assert_eq!(has_password(&folder, PASSWORD).await, !is_in_force);
        if command == "up" {
            let link = folder.link().await;
            assert!(folder.logs_in(&link).await);
        }
    }
}
