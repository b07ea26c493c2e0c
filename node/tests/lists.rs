//! Lists as files against a real node: from the command line, and as the console uploads them.

use std::path::Path;

use api_messages::admin::lists_client::ListsClient;
use api_messages::admin::workbooks_client::WorkbooksClient;
use api_messages::admin::{ExportListRequest, ReadListRequest};

use crate::billing::workbooks::{downloaded, sheets};
use crate::harness::{Node, cluster, complaint, run};

const LINES: &str = "名称,通道\nL1,tcp://127.0.0.1：1\n";

/// Stdout and stderr of a command that succeeds.
fn said(node: &Node, args: &[&str]) -> (String, String) {
    let output = run(&[args, &["--at", &node.address()]].concat());
    assert!(output.status.success(), "{args:?}: {}{}", String::from_utf8_lossy(&output.stdout), complaint(&output));
    (String::from_utf8(output.stdout.clone()).expect("UTF-8"), complaint(&output))
}

fn file(dir: &Path, name: &str, bytes: impl AsRef<[u8]>) -> String {
    std::fs::write(dir.join(name), bytes).expect("written");
    dir.join(name).display().to_string()
}

#[tokio::test]
async fn a_list_of_a_fitter_is_previewed_and_imported_and_a_node_reads_the_same() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let node = &cluster(dir.path(), 1, "").await[0];
    said(node, &["line", "import", &file(dir.path(), "lines.csv", LINES)]);
    let text = b"Z\xE4hlerliste\n\nNr.;Ger\xE4t;Linie;Protokoll;Adresse;Siedlung\n1;M1;L1;M-Bus;17;M\xFChlenstra\xDFe\nSumme;1\n";
    let list = file(dir.path(), "meters.csv", text);
    let (plan, notes) = said(node, &["meter", "import", &list, "--column", "Gerät=name", "--dry-run"]);
    assert!(
        plan.contains("4  M1         L1    mbus     17       Mühlenstraße")
            && plan.contains("--column Gerät=name --plan"),
        "{plan}"
    );
    assert!(["windows-1252", "ignored: \"Nr.\"", "5 \"Summe\""].iter().all(|note| notes.contains(note)), "{notes}");
    said(
        node,
        &[
            "meter",
            "import",
            &list,
            "--column",
            "Gerät=name",
            "--plan",
            plan.split_whitespace().last().expect("a plan"),
        ],
    );

    let mut lists = ListsClient::new(node.channel());
    let mut request = ReadListRequest { file: text.to_vec(), kind: "meters".to_owned(), ..Default::default() };
    let reply = lists.read(request.clone()).await.expect("an answer").into_inner();
    assert_eq!((reply.refusal.expect("no names").code.as_str(), reply.headings.len()), ("key-column-missing", 6));
    request.columns.insert("Gerät".to_owned(), "name".to_owned());
    let reply = lists.read(request).await.expect("an answer").into_inner();
    let meter = reply.rows[0].meter.as_ref().expect("a meter");
    assert_eq!(
        (reply.rows.len(), meter.dialect.as_str(), meter.labels["community"].as_str()),
        (1, "mbus", "Mühlenstraße")
    );
    let request = ReadListRequest { file: LINES.into(), kind: "meters".to_owned(), ..Default::default() };
    assert_eq!(lists.read(request).await.expect("an answer").into_inner().kind, "lines");
}

#[tokio::test]
async fn text_stays_text_in_every_csv_and_an_export_is_imported_unchanged() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let node = &cluster(dir.path(), 1, "").await[0];
    said(node, &["line", "import", &file(dir.path(), "lines.csv", LINES)]);
    said(node, &["line", "set", "２号线", "endpoint=tcp://127.0.0.1:2"]);
    let meters = "name,line,dialect,address\n=2+2,Ｌ１,mbus,1\nＭ２,２号线,mbus,1\n";
    said(node, &["meter", "import", &file(dir.path(), "meters.csv", meters)]);
    said(node, &["meter", "set", "M2", "household==1+1", "building=３", "unit=1-Apr", "region=-7", "community='=x"]);
    let csv = said(node, &["meter", "export", "-"]).0;
    let expected = "'=2+2,L1,mbus,1,,,,,,,,,,,,,\r\nM2,２号线,mbus,1,,,,,,,-7,,''=x,'３,'1-Apr,'=1+1,\r\n";
    assert!(csv.starts_with("name,") && csv.ends_with(expected), "{csv}");
    let marked = said(node, &["meter", "export", "-", "--bom"]).0;
    assert_eq!(marked, format!("\u{feff}{csv}"));
    let request = ExportListRequest { kind: "meters".to_owned() };
    let mut parts = ListsClient::new(node.channel()).export(request).await.expect("a stream").into_inner();
    assert_eq!(parts.message().await.expect("a part").expect("a part").data, marked.as_bytes());
    for name in ["again.csv", "again.xlsx"] {
        let path = dir.path().join(name).display().to_string();
        said(node, &["meter", "export", &path, "--bom"]);
        assert_eq!(said(node, &["meter", "import", &path]).0, "0 created, 0 changed, 2 unchanged\n");
    }
    for kind in ["line", "meter"] {
        let path = dir.path().join(format!("{kind}s.xlsx")).display().to_string();
        said(node, &[kind, "export", &path]);
        let parts = WorkbooksClient::new(node.channel()).list(ExportListRequest { kind: format!("{kind}s") }).await;
        assert_eq!(downloaded(parts).await, sheets(std::fs::read(path).expect("written")));
    }
    let listed = said(node, &["meter", "list", "-o", "csv", "--bom"]).0;
    assert!(listed.starts_with("\u{feff}id,") && listed.contains(",'=2+2,"), "{listed}");
    let refused = run(&["meter", "set", "M2", "community=Smith, John", "-o", "json", "--at", &node.address()]);
    let refused: serde_json::Value = serde_json::from_slice(&refused.stdout).expect("JSON");
    assert_eq!(refused["errors"][0]["column"], "community");
}
