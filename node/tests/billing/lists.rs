//! What a clerk looks up: sorted lists, the period before, an account, and homes that lack an entry or a meter.

use api_messages::admin as api;
use api_messages::admin::audit_client::AuditClient;
use api_messages::admin::billing_client::BillingClient;
use api_messages::admin::delivery_client::DeliveryClient;
use tonic::Code;

use super::office::{Office, daily};

const METERS: [&str; 5] = ["m1,Elm,1,1,", "m2,Elm,1,2,", "m9,Elm,1,9,", "m10,Elm,1,10,", "oak,Oak,1,1,"];

/// kWh a day in October and in November. Three homes use a quarter more, and one does not.
const USES: [(&str, i64, i64); 4] = [("m1", 8, 10), ("m2", 36, 36), ("m9", 32, 40), ("m10", 16, 20)];

async fn office() -> Option<Office> {
    let office = Office::open(&METERS.map(str::to_owned)).await?;
    let history = |(name, october, november)| {
        (name, daily(-35..=32, |day| 9_000 + day * if day < 0 { october } else { november }))
    };
    office.store(&USES.map(history));
    let clerk = office.user("carla", "--role clerk");
    for (home, account, name, area) in [(1, 4, "ada", 100), (2, 3, "Zoe", 50), (9, 2, "Bo", 90), (10, 1, "Cy", 25)] {
        clerk.run(&format!(
            "household set community=Elm building=1 household={home} --account A-{account} --name {name} --area {area}"
        ));
    }
    clerk.run("tariff set standard --from 2025-01-01 --currency EUR --heat-price 0.10");
    clerk.run("billing draft --month 2025-10 --for community=Elm");
    clerk.run("billing issue 1 --yes");
    clerk.run("billing draft --month 2025-11 --for community=Elm");
    clerk.is_refused("meter remove m1 --yes", "needs the role engineer");
    Some(office)
}

#[tokio::test]
async fn a_clerk_sorts_a_run_answers_for_an_account_and_tidies_the_households() {
    let Some(office) = office().await else { return };
    super::workbooks::are_those_of_the_command_line(&office).await;
    a_run_is_sorted_and_compared(&office).await;
    assert_eq!([refusal(&office, 1).await, refusal(&office, 2).await], ["run-issued", ""]);
    an_account_has_its_statements(&office).await;
    households_are_sorted_matched_with_meters_and_removed(&office).await;
    assert_eq!(refusal(&office, 2).await, "run-stale");
    edits_and_the_audit_log_are_sorted(&office).await;

    searches_are_sorted_and_counted(&office).await;
}

/// Its code.
async fn refusal(office: &Office, run: u64) -> String {
    let reply =
        BillingClient::new(office.node.channel()).check_run(api::RunRequest { run, ..Default::default() }).await;
    reply.expect("checked").into_inner().refusal.unwrap_or_default().code
}

async fn searches_are_sorted_and_counted(office: &Office) {
    office.admin.run("account set A-3 --email Zed@quince.example");
    for (selector, search, sort, total, homes) in [
        ("", "", "-place", 4, "9 2"),
        ("", "o", "", 2, "9"),
        ("", "ELM / 1 / 1", "-area", 2, "10"),
        ("household=1*", "", "-name", 2, "1"),
        ("household=1*", "zoe", "name", 0, ""),
    ] {
        let [selector, search, sort] = [selector, search, sort].map(str::to_owned);
        let request = api::ListHouseholdsRequest { selector, search, sort, offset: 1, limit: 2, ..Default::default() };
        let reply = BillingClient::new(office.node.channel()).list_households(request.clone()).await.expect("a page");
        let listed = Vec::from_iter(reply.get_ref().households.iter().map(|it| it.place["household"].as_str()));
        assert_eq!((reply.get_ref().total, listed.join(" ").as_str()), (total, homes), "{request:?}");
    }
    for (search, sort, accounts) in
        [("QUINCE", "", "A-3"), ("z", "place", "A-3"), ("o", "-name", "A-3 A-2"), ("a-", "-email", "A-3 A-1")]
    {
        let request = api::ListAccountsRequest {
            search: search.to_owned(),
            sort: sort.to_owned(),
            limit: 2,
            ..Default::default()
        };
        let reply = DeliveryClient::new(office.node.channel()).list_accounts(request).await.expect("a page");
        assert_eq!(
            Vec::from_iter(reply.get_ref().accounts.iter().map(|it| it.account.as_str())).join(" "),
            accounts,
            "{search}"
        );
    }
}

async fn a_run_is_sorted_and_compared(office: &Office) {
    let billing = || BillingClient::new(office.node.channel());
    let statements = async |sort: &str, offset| {
        let request = api::ListStatementsRequest { run: 2, sort: sort.to_owned(), offset, ..Default::default() };
        billing().list_statements(request).await.map(tonic::Response::into_inner)
    };
    for (sort, homes) in [
        ("", "1 2 9 10"),
        ("-place", "10 9 2 1"),
        ("account", "10 9 2 1"),
        ("name", "1 9 10 2"),
        ("area", "10 2 9 1"),
        ("-heat", "9 2 10 1"),
        ("kwh-per-m2", "1 9 2 10"),
        ("amount", "1 10 2 9"),
        ("status", "1 2 9 10"),
        ("earlier", "1 10 9 2"),
        ("change", "2 1 9 10"),
        ("-unexpected", "2 1 9 10"),
    ] {
        let listed = statements(sort, 0).await.expect(sort).statements;
        assert_eq!(Vec::from_iter(listed.iter().map(|it| it.place["household"].as_str())).join(" "), homes, "{sort}");
    }
    let page = statements("-unexpected", 3).await.expect("a page");
    let comparison = api::Comparison { earlier: "496".to_owned(), change: Some(0.25), kwh_per_m2: Some(24.0) };
    let earlier =
        api::EarlierPeriod { from: "2025-10-01".to_owned(), to: "2025-11-01".to_owned(), usual_change: Some(0.25) };
    assert_eq!((page.total, page.comparisons, page.earlier), (4, vec![comparison], Some(earlier)));
    let refused = statements("colour", 0).await.expect_err("no column");
    assert!(refused.code() == Code::InvalidArgument && refused.message().contains("kwh-per-m2"), "{refused}");

    for (sort, first) in [("begin", "m1"), ("-end", "m9"), ("-used", "m9"), ("-meter", "m9"), ("-unexpected", "m2")] {
        let request = api::ListRunRowsRequest { run: 2, sort: sort.to_owned(), limit: 1, ..Default::default() };
        let reply = billing().list_run_rows(request).await.expect(sort).into_inner();
        let (_, october, _) = USES.into_iter().find(|(name, ..)| *name == first).expect("a meter");
        assert_eq!(reply.rows[0].row.as_ref().map(|row| row.meter.as_str()), Some(first), "{sort}");
        assert_eq!(reply.comparisons[0].earlier, (31 * october).to_string());
    }
    let request = api::ListBalancesRequest { run: 2, sort: "-losses".to_owned(), ..Default::default() };
    assert_eq!(billing().list_balances(request).await.expect("balances").get_ref().balances[0].billed_kwh, "3180");

    let meter_id = office.sql("SELECT meter_id FROM meter WHERE name = 'm2'").trim().parse().expect("an id");
    let settle = async |amount: &str, refuse_far_off| {
        let (action, amount) = ("amount".to_owned(), amount.to_owned());
        let row =
            api::SettleRowRequest { run: 2, meter_id, part: 1, action, amount, refuse_far_off, ..Default::default() };
        let mut request = tonic::Request::new(row);
        request.metadata_mut().insert_bin("hearth-reason-bin", tonic::metadata::MetadataValue::from_bytes(b"agreed"));
        billing().settle_row(request).await.map(drop).map_err(|error| error.message().to_owned())
    };
    let asked = "1.25 kWh is far from the calculated 1080 kWh: check the amount and its decimal mark";
    assert_eq!(settle("1.250", true).await, Err(asked.to_owned()));
    assert_eq!([settle("1.250", false).await, settle("1250", true).await], [Ok(()), Ok(())]);
}

async fn an_account_has_its_statements(office: &Office) {
    let mut delivery = DeliveryClient::new(office.node.channel());
    let account = |account: &str| api::AccountRequest { account: account.to_owned() };
    let history = delivery.get_account(account("A-2")).await.expect("an account").into_inner();
    let shown = |it: api::StatementOfRun| Some(format!("{} {}", it.run?.state, it.statement?.amount));
    assert_eq!(Vec::from_iter(history.statements.into_iter().filter_map(shown)), ["draft 120.00", "issued 99.20"]);
    assert_eq!(history.households[0].path, "Elm / 1 / 9");
    assert_eq!(delivery.get_account(account("A-7")).await.expect_err("none").code(), Code::NotFound);
    for (sort, first) in [("", "A-1"), ("-name", "A-3"), ("place", "A-4"), ("email", "A-1")] {
        let request = api::ListAccountsRequest { sort: sort.to_owned(), ..Default::default() };
        assert_eq!(delivery.list_accounts(request).await.expect(sort).get_ref().accounts[0].account, first, "{sort}");
    }
    let request = api::ListMessagesRequest { mailing: "1".to_owned(), sort: "state".to_owned(), ..Default::default() };
    assert_eq!(delivery.list_messages(request).await.expect("messages").get_ref().total, 4);
    let mut billing = BillingClient::new(office.node.channel());
    let request = api::ListAdvancesRequest { sort: "-place".to_owned(), ..Default::default() };
    assert_eq!(billing.list_advances(request).await.expect("advances").get_ref().total, 0);
}

async fn households_are_sorted_matched_with_meters_and_removed(office: &Office) {
    let billing = || BillingClient::new(office.node.channel());
    let listed = async |only: &str, sort: &str| {
        let request = api::ListHouseholdsRequest { only: only.to_owned(), sort: sort.to_owned(), ..Default::default() };
        let reply = billing().list_households(request).await.expect("households").into_inner();
        assert_eq!(reply.total, reply.households.len() as u64);
        Vec::from_iter(reply.households.iter().map(|it| it.path.replace("Elm / 1 / ", ""))).join(", ")
    };
    let home = "household set community=Elm building=1 household";
    office.admin.run(&format!("{home}=5004 --account A-2 --same-person"));
    office.admin.run(&format!("{home}=5004 --account A-8 --from 2025-06-01"));
    office.admin.run(&format!("{home}=2 --account '' --from 2025-12-01"));
    assert_eq!([listed("", "-account").await, listed("", "area").await], ["5004, 1, 9, 10, 2", "10, 2, 9, 1, 5004"]);
    assert_eq!(listed("", "name").await, "1, 9, 10, 2, 5004");
    assert_eq!([listed("vacant", "").await, listed("no-meter", "").await], ["2", "5004"]);
    assert_eq!(listed("not-entered", "").await, "Oak / 1 / 1");
    for (name, selector) in [("x", "community=Elm"), ("y", "community=Oak"), ("z", "household=1*")] {
        office
            .admin
            .run(&format!("tariff set {name} --for {selector} --from 2030-01-01 --currency EUR --heat-price 1"));
    }
    assert_eq!(office.admin.list("tariff list", "tariffs", "homes"), ["6", "5", "1", "3"]);
    let place = [("community", "Elm"), ("building", "1"), ("household", "5004")]
        .map(|(label, name)| (label.into(), name.into()));
    let removal = api::SetHouseholdRequest { place: place.into(), remove: true, ..Default::default() };
    billing().set_household(removal.clone()).await.expect("it is removed");
    assert_eq!([listed("", "").await, listed("no-meter", "").await], ["1, 2, 9, 10", ""]);
    assert_eq!(office.admin.list("tariff list", "tariffs", "homes"), ["5", "4", "1", "3"]);
    assert_eq!(billing().set_household(removal.clone()).await.expect_err("it is gone").code(), Code::NotFound);
    let mut billed = removal;
    billed.place.insert("household".to_owned(), "9".to_owned());
    let refused = billing().set_household(billed).await.expect_err("it was billed");
    assert!(refused.message().contains("a statement in the issued run 1"), "{refused}");
}

async fn edits_and_the_audit_log_are_sorted(office: &Office) {
    let edits = async |sort: &str, offset| {
        let request = api::ListEditsRequest { sort: sort.to_owned(), offset, ..Default::default() };
        let reply = BillingClient::new(office.node.channel()).list_edits(request).await.expect(sort).into_inner();
        Vec::from_iter(reply.edits.into_iter().map(|edit| edit.id))
    };
    assert_eq!([edits("", 0).await, edits("entered", 0).await, edits("-author", 0).await], [[2, 1], [1, 2], [2, 1]]);
    assert_eq!(edits("what", 1).await, [1]);

    // A refusal is recorded a few seconds later.
    office.node.flush().await;
    let acts = async |sort: &str, offset, limit| {
        let request = api::ListActsRequest { sort: sort.to_owned(), offset, limit, ..Default::default() };
        AuditClient::new(office.node.channel()).list(request).await.map(|reply| reply.into_inner().acts)
    };
    let mut all = acts("", 0, 1_000).await.expect("the log");
    all.sort_by(|one, other| other.user.cmp(&one.user));
    assert_ne!(all[0].user, all[all.len() - 1].user);
    assert_eq!(acts("-user", 3, 7).await.expect("a page"), all[3..10]);
    all.sort_by_key(|act| (act.what.clone(), std::cmp::Reverse(act.number)));
    assert_eq!(acts("what", 5, 5).await.expect("a page"), all[5..10]);
    assert!(!acts("result", 0, 1).await.expect("a page")[0].done);
    assert_eq!(acts("at", 0, 1).await.expect("a page")[0].number, 1);
    assert_eq!(acts("user", 100_001, 1).await.expect_err("too deep").code(), Code::InvalidArgument);
}
