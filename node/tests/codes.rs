//! Errors reach a program with the code and the parameters of their origin, through the leader and through a follower alike.

use api_messages::admin::access_client::AccessClient;
use api_messages::admin::audit_client::AuditClient;
use api_messages::admin::lines_client::LinesClient;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::plant_client::PlantClient;
use api_messages::admin::{
    GetLineRequest, ImportLinesRequest, ImportMetersRequest, LineSpec, ListActsRequest, MeterSpec, SchedulePolicy,
    SetPolicyRequest, SetUserRequest,
};
use message_codes::{Message, Parameters};
use tonic::Status;

use crate::harness::{cluster, import_lines};

fn shown(code: &str, parameters: &Parameters) -> String {
    let mut parameters: Vec<_> = parameters.iter().map(|(name, value)| format!("; {name}={value}")).collect();
    parameters.sort();
    format!("{code}{}", parameters.concat())
}

fn refusal<T: std::fmt::Debug>(answer: Result<T, Status>) -> String {
    let message = Message::from(&answer.expect_err("it is refused"));
    shown(&message.code, &message.parameters)
}

fn meter(name: &str, address: &str) -> MeterSpec {
    let [name, line, dialect, address] = [name, "L0", "mbus", address].map(str::to_owned);
    MeterSpec { name, line, dialect, address, ..MeterSpec::default() }
}

#[tokio::test]
async fn the_gate_a_handler_a_parser_and_the_state_machine_each_give_their_code_on_every_node() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 2, "").await;
    import_lines(&nodes[0], 1).await;
    for node in &nodes {
        node.ready().await;
        let line = GetLineRequest { name: "x does not exist".to_owned() };
        let stranger = node.console_with(&format!("hearth_{}", "A".repeat(54)));
        assert_eq!(refusal(LinesClient::new(stranger).get(line.clone()).await), "token-invalid");
        let missing = refusal(LinesClient::new(node.channel()).get(line).await);
        assert_eq!(missing, "not-found; kind=line; name=x does not exist");

        let [name, selector, schedule] = ["p", "name=*", "daily 24:00"].map(str::to_owned);
        let policy = Some(SchedulePolicy { name, selector, schedule, ..SchedulePolicy::default() });
        let set = PlantClient::new(node.channel()).set_policy(SetPolicyRequest { policy, ..Default::default() }).await;
        assert_eq!(
            refusal(set),
            "text-wrong; expected=a time of the day from 00:00 to 23:59; kind=schedule; text=24:00"
        );

        let (area, password) = (Some("station=S1".to_owned()), Some("correct horse battery".to_owned()));
        let user = SetUserRequest { name: "li".to_owned(), role: "admin".to_owned(), area, password };
        assert_eq!(refusal(AccessClient::new(node.channel()).set_user(user).await), "admin-with-area; user=li");

        for (meters, fault) in [
            (vec![meter("m", "251")], "mbus-address-wrong; text=251"),
            // Only the log sees this one. Its text alone would name the meter `a`.
            (vec![meter("a on line b", "2"), meter("m", "2")], "address-taken; address=2; line=L0; meter=a on line b"),
        ] {
            let request = ImportMetersRequest { meters, ..ImportMetersRequest::default() };
            let errors = MetersClient::new(node.channel()).import(request).await.expect("answered").into_inner().errors;
            assert_eq!(Vec::from_iter(errors.iter().map(|error| shown(&error.code, &error.parameters))), [fault]);
        }
    }

    let acts = AuditClient::new(nodes[1].channel()).list(ListActsRequest::default()).await.expect("listed");
    let acts = acts.into_inner().acts;
    assert!(acts.iter().all(|act| !act.code.is_empty()), "{acts:?}");
    let refused = acts.iter().find(|act| act.code == "user-set-with-password").expect("the refusal is recorded");
    assert_eq!(shown(&refused.result_code, &refused.result_parameters), "admin-with-area; user=li");

    let requires = [("site".to_owned(), "north".to_owned())].into();
    let line =
        LineSpec { name: "far".to_owned(), endpoint: "tcp://127.0.0.1:2".to_owned(), requires, ..Default::default() };
    let mut lines = LinesClient::new(nodes[1].channel());
    lines.import(ImportLinesRequest { lines: vec![line], ..Default::default() }).await.expect("imported");
    let far = lines.get(GetLineRequest { name: "far".to_owned() }).await.expect("it exists").into_inner();
    assert_eq!(far.why, "new line: no node carries the label site=north");
    assert_eq!(shown(&far.why_code, &far.why_parameters), "label-missing; label=site=north");
}
