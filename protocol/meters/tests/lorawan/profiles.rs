//! The files of LoRaWAN profiles: built in, and a user's.

use meter_protocols::profile::Catalogue;

const OWN: &str = r#"name = "own"
dialect = "lorawan"
source = "invented"
[[layout]]
ports = [7]
lengths = [4]
body = "fields"
fields = [{ quantity = "energy", at = 1, type = "u24be", factor = 3600000 }]
[[golden]]
port = 7
payload = "00 000002"
values = { energy = 7200000 }
"#;

fn with(text: &str) -> Result<Catalogue, String> {
    Catalogue::with([("own.toml", text)]).map_err(|fault| fault.to_string())
}

#[test]
fn every_builtin_profile_makes_of_its_golden_uplinks_what_it_says() {
    let catalogue = Catalogue::builtin();
    for entry in catalogue.lorawan_entries() {
        let differences = entry.check();
        assert!(!differences.is_empty() && differences.iter().all(Vec::is_empty), "{entry:?}: {differences:?}");
    }
    assert!(catalogue.summaries().all(|summary| !summary.source.is_empty()));
}

#[test]
fn a_users_profile_is_listed_and_checked_but_no_meter_can_name_it() {
    let differences = |text: &str| {
        let catalogue = with(text).expect("sound");
        assert!(catalogue.named("own").is_none() && catalogue.summaries().any(|summary| summary.name == "own"));
        let own = catalogue.lorawan_entries().find(|entry| entry.path.is_some()).expect("listed");
        own.check().concat().iter().map(ToString::to_string).collect::<Vec<_>>()
    };
    assert!(differences(OWN).is_empty());
    assert_eq!(
        differences(&OWN.replace("{ energy =", "{ volume =")),
        ["energy: expected nothing, got 7200000", "volume: expected 7200000, got nothing"]
    );
}

#[test]
fn a_name_stands_for_one_profile() {
    let named = |name: &str| OWN.replace("\"own\"", &format!("\"{name}\""));
    let replacing = with(&named("lorawan-elsys")).expect("sound");
    assert_eq!(replacing.replaced(), ["lorawan-elsys"]);
    assert_eq!(replacing.summaries().count(), Catalogue::builtin().summaries().count());
    assert!(replacing.lorawan("lorawan-elsys").expect("there").decode(7, &[0; 4]).is_ok());
    assert!(with(&named("mbus-generic")).expect_err("refused").contains("built-in profile of wired meters"));
    let wired = "name = 'own'\ndialect = 'mbus'\nsource = 's'\nstandard = true";
    let twice = Catalogue::with([("a.toml", OWN), ("b.toml", wired)]).expect_err("refused");
    assert!(twice.text.contains("stands in a.toml as well"), "{twice}");
}

#[test]
fn a_wrong_profile_is_refused_with_the_place_and_the_remedy() {
    let items = "body = \"items\"\nitems = [{ tag = [1], length = 1 }, { tag = [1, 2], length = 1 }]\n#";
    let changes = [
        ("at = 1", "at = 2", "layout 1: field energy: it needs byte 4, but the length is 4"),
        ("lengths = [4]", "", "needs fields and lengths"),
        ("ports = [7]", "ports = [0]", "port 0 carries no values"),
        ("ports = [7]", "when = [{ at = 0, mask = 1, is = [2] }]", "within the mask"),
        ("ports = [7]", "medium = 4", "medium has no meaning for this body"),
        ("ports = [7]", "status = [{ flag = 'low-battery', when = { at = 4 } }]", "status: it needs byte 4"),
        ("ports = [7]", "status = [{ flag = 'low-battery', record = 'FF', when = { at = 0 } }]", "without records"),
        ("ports = [7]", "when = [{ at = 0, is = [2], below = 3 }]", "both is and below"),
        ("body = \"fields\"\n", "body = 'records'\nheaders = ['04 06', '01 13']\n#", "they need 5 bytes, but 4"),
        ("body = \"fields\"\n", "body = 'records'\nheaders = ['04 86']\n#", "header [04, 86] is none"),
        ("ports", "prots", "line 5"),
        ("\"energy\"", "\"warmth\"", "write one of energy"),
        ("factor = 3600000", "divisor = 0", "line 8"),
        ("\"u24be\"", "\"i8\", mask = 1", "a mask drops the sign"),
        ("body = \"fields\"\n", items, "another tag begins with it"),
    ];
    for (from, to, part) in changes {
        let text = with(&OWN.replace(from, to)).expect_err(part);
        assert!(text.starts_with("profile own.toml") && text.contains(part), "{text}");
    }
}
