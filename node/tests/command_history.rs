//! Commands of the database and of the cluster's state are one list, which the server groups, sorts and pages.

use api_messages::admin as api;
use api_messages::admin::lists_client::ListsClient;
use api_messages::admin::workbooks_client::WorkbooksClient;
use tonic::Code;

use crate::billing::office::Office;
use crate::billing::workbooks::{downloaded, sheets};
use crate::harness::eventually;

/// More than a page of a workbook.
const MANY: u64 = 6_000;

/// Batch 1001 has ended long ago, and command 9001 yesterday. Batch 1 waits for a second person.
async fn office() -> Option<Office> {
    let meters = ["m1,Elm,1,1,", "m2,Elm,1,2,", "oak,Oak,1,1,"].map(str::to_owned);
    let office = Office::open_with(&meters, "[commands]\nsecond_person_to_close = true\n").await?;
    office.sql(&format!(
        "INSERT INTO command (command_id, meter_id, line_id, action, argument, idempotency_key, requested_at, deadline, ended_at, \
         state, detail, starts, batch_id, asked_by) \
         WITH d (n) AS (SELECT 0 UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4 UNION SELECT 5 UNION SELECT 6 \
         UNION SELECT 7 UNION SELECT 8 UNION SELECT 9), \
         numbers (n) AS (SELECT a.n * 1000 + b.n * 100 + c.n * 10 + d.n FROM d a, d b, d c, d) \
         SELECT 1001 + n, m.meter_id, 1, 'valve-percent', '40', '', '2025-01-01', '2025-01-02', '2025-01-01' + INTERVAL n SECOND, \
         IF(n = 4321, 'failed', 'verified'), '', '[]', 1001, 'zoe' FROM numbers JOIN meter m ON m.name = IF(n = 77, 'm1', 'm2') \
         WHERE n < {MANY} UNION ALL \
         SELECT 9001, meter_id, 1, 'set-clock', '', '', UTC_DATE() - INTERVAL 1 DAY, UTC_DATE(), UTC_DATE(), 'refused', 'locked', \
         '[]', 0, 'bo' FROM meter WHERE name = 'oak'"
    ));
    Some(office)
}

#[tokio::test]
async fn a_file_names_the_meters_and_the_history_is_grouped_sorted_and_saved() {
    let Some(office) = office().await else { return };
    let names = async |file: &str| {
        let request = api::ReadMeterNamesRequest { file: file.into() };
        ListsClient::new(office.node.channel()).read_meter_names(request).await.expect("read").into_inner()
    };
    assert_eq!(names("Tenant;Flat\nAda;1\n").await.refusal.expect("no column").code, "name-column-missing");
    assert_eq!(names("meter,note\n,none\n").await.refusal.expect("no names").code, "no-meter-named");
    let meters = names("Mieter;Zähler\r\nAda;m2\r\nBo;m1\r\n").await.names;
    let request = api::SubmitBatchRequest { meters, action: "raw=00".to_owned(), ..Default::default() };
    office.node.commands().submit_batch(request).await.expect("queued");

    submissions_are_grouped(&office).await;
    commands_are_sorted(&office).await;

    office.admin.run("command export all.xlsx");
    let parts = WorkbooksClient::new(office.node.channel()).commands(api::ListCommandsRequest::default()).await;
    let saved = downloaded(parts).await;
    assert_eq!(saved[0].1.len() as u64, 1 + MANY + 3);
    assert_eq!(saved, sheets(std::fs::read(office.admin.path("all.xlsx")).expect("written")));
    let request = api::ListCommandsRequest { batch: 1, workbook_language: "de".to_owned(), ..Default::default() };
    let german = downloaded(WorkbooksClient::new(office.node.channel()).commands(request).await).await;
    assert_eq!([0, 1].map(|row| german[0].1[row][3].to_string()), ["Aktion", "Bytes senden: 00"]);
}

async fn submissions_are_grouped(office: &Office) {
    let listed = async |request| office.node.commands().list_submissions(request).await.expect("a list").into_inner();
    let ids = |all: &[api::Submission]| Vec::from_iter(all.iter().filter_map(|it| Some(it.batch.as_ref()?.id)));
    let all = listed(api::ListSubmissionsRequest::default()).await;
    assert_eq!((ids(&all.running), ids(&all.submissions), all.total), (vec![1], vec![9_001, 1_001], 2));
    assert_eq!(
        [&all.submissions[0].meter, &all.submissions[0].detail, &all.submissions[1].meter],
        ["oak", "locked", ""]
    );
    let old = all.submissions[1].batch.clone().expect("a batch");
    assert_eq!((old.meters, old.action.as_str(), old.asked_by.as_str()), (6_000, "valve-percent=40", "zoe"));
    assert_eq!(old.states, [("verified".to_owned(), 5_999), ("failed".to_owned(), 1)].into());
    for (sort, second) in [("at", 9_001), ("action", 1_001), ("-meters", 9_001), ("-result", 9_001), ("by", 1_001)] {
        let page = listed(api::ListSubmissionsRequest { sort: sort.to_owned(), offset: 1, ..Default::default() }).await;
        assert_eq!((ids(&page.submissions), page.total), (vec![second], 2), "{sort}");
    }
    let with = |state: &str| api::ListSubmissionsRequest { state: state.to_owned(), limit: 1, ..Default::default() };
    for (state, expected) in
        [("failed", vec![1_001]), ("verified", vec![1_001]), ("refused", vec![9_001]), ("expired", vec![])]
    {
        let page = listed(with(state)).await;
        assert_eq!(
            (page.total as usize, ids(&page.running), ids(&page.submissions)),
            (expected.len(), vec![1], expected)
        );
    }
    let refused = office.node.commands().list_submissions(with("lost")).await.expect_err("no state");
    assert!(refused.message().contains("lost") && refused.message().contains("failed"), "{refused}");
    for id in [1, 1_001, 9_001] {
        assert_eq!(ids(&listed(api::ListSubmissionsRequest { id, ..Default::default() }).await.submissions), [id]);
    }
    let recent = listed(api::ListSubmissionsRequest { from: old.asked_at + 1, ..Default::default() }).await;
    assert_eq!(ids(&recent.submissions), [9_001]);
    let future = listed(api::ListSubmissionsRequest { from: 4_000_000_000_000, ..Default::default() }).await;
    assert_eq!((ids(&future.running), future.total), (vec![1], 0));
}

async fn commands_are_sorted(office: &Office) {
    let listed = async |batch, sort: &str, offset| {
        let request = api::ListCommandsRequest { batch, sort: sort.to_owned(), offset, limit: 2, ..Default::default() };
        let reply = office.node.commands().list(request).await.map_err(|status| status.code())?;
        Ok(Vec::from_iter(reply.get_ref().commands.iter().map(|command| command.id)))
    };
    assert_eq!(listed(1_001, "-result", 0).await, Ok(vec![5_322, 7_000]));
    assert_eq!(listed(1_001, "meter", 0).await, Ok(vec![1_078, 7_000]));
    assert_eq!(listed(1_001, "ended", 5_998).await, Ok(vec![6_999, 7_000]));
    assert_eq!(listed(0, "-result", 1).await, Ok(vec![9_001, 2]), "queued ones follow those that went wrong");
    assert_eq!(listed(0, "-ended", 6_001).await, Ok(vec![2, 1]), "what has not ended comes last");
    assert_eq!(listed(0, "colour", 0).await, Err(Code::InvalidArgument));
    assert_eq!(listed(0, "", 100_001).await, Err(Code::InvalidArgument));
}

#[tokio::test]
async fn a_key_returns_its_command_also_after_that_has_moved_to_the_database() {
    let Some(office) = Office::open_with(&["m1,Elm,1,1,".to_owned()], "[commands]\nkeep_ended = '1s'\n").await else {
        return;
    };
    let request = api::SubmitCommandRequest {
        meter: "m1".to_owned(),
        action: "read-now".to_owned(),
        key: "once".to_owned(),
        deadline_ms: 500,
        ..Default::default()
    };
    let submit = async || office.node.commands().submit(request.clone()).await.expect("a command").into_inner();
    let id = submit().await.id;
    let cancel = async || office.node.commands().cancel(api::CancelCommandRequest { id }).await;
    // Only a command of the cluster's state is found for this.
    let has_moved = async || cancel().await.err().filter(|status| status.code() == Code::NotFound);
    eventually("the command has left the cluster's state", has_moved).await;
    assert_eq!(submit().await.id, id);
}
