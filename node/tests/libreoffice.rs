//! Every kind of export, opened by LibreOffice: `make test-libreoffice`.

use std::path::Path;
use std::process::Command;

use crate::export::plant;
use crate::harness::{complaint, eventually, run};
use crate::reports::FILL;

/// Commas, quotes, UTF-8, from the first line on.
const CSV: &str = "Text - txt - csv (StarCalc):44,34,76,1";

/// Has LibreOffice open `file` and save it as `format`, and returns the name of the copy.
fn saved_as(dir: &Path, file: &str, format: &str) -> String {
    let folder = dir.join("saved");
    let mut office = Command::new("soffice");
    office.arg(format!("-env:UserInstallation=file://{}/profile", dir.display())).arg("--headless");
    office.args(file.ends_with(".csv").then(|| format!("--infilter={CSV}")));
    let output =
        office.args(["--convert-to", format, "--outdir"]).arg(&folder).arg(file).output().expect("LibreOffice");
    let ending = format.split(':').next().expect("an ending");
    let copy = folder.join(Path::new(file).file_name().expect("a name")).with_extension(ending);
    assert!(copy.exists(), "{file} does not open: {}", complaint(&output));
    copy.display().to_string()
}

#[tokio::test]
#[ignore = "needs LibreOffice: make test-libreoffice"]
async fn every_export_opens_with_its_text_as_text() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (server, nodes) = plant(dir.path(), "").await.expect("MariaDB");
    let hearth = |args: &[&str]| {
        let output = run(&[args, &["--at", &nodes[0].address()]].concat());
        assert!(output.status.success(), "{args:?}: {}", complaint(&output));
        String::from_utf8_lossy(&output.stdout).into_owned()
    };
    hearth(&["line", "set", "L0", "station==1+1"]);
    hearth(&["meter", "set", "M0", "household==1+1", "building=3号楼", "unit=1-Apr"]);
    hearth(&["command", "submit", "M0", "read-now", "--reason", "=1+1"]);
    let are_copied =
        || async { (server.sql("SELECT COUNT(*) FROM meter WHERE unit = '1-Apr'")?.trim() == "1").then_some(()) };
    eventually("the meters are in the database", are_copied).await;
    server.sql(FILL).expect("the tables are filled");

    let exports: [(&str, &[&str], &str); 6] = [
        ("lines", &["line", "export"], "=1+1"),
        ("meters", &["meter", "export"], "=1+1"),
        ("readings", &["reading", "export", "--from", "2025-01-01", "--to", "2025-02-02"], "=1+1"),
        ("bill", &["report", "bill", "--by", "building", "--from", "2025-01-01", "--to", "2025-02-01"], "=1+1"),
        ("commands", &["command", "export"], "read-now"),
        ("day", &["report", "readings"], "meter,"),
    ];
    for (name, command, expected) in exports {
        for ending in ["xlsx", "csv"] {
            let file = format!("{}/{name}-{ending}.{ending}", dir.path().display());
            hearth(&[command, &[&file, "--bom"]].concat());
            let shown = std::fs::read_to_string(saved_as(dir.path(), &file, &format!("csv:{CSV}"))).expect("UTF-8");
            assert!(shown.replace('"', "").contains(expected), "{file}: {shown}");
        }
    }
    for format in ["xlsx", "xls", "ods"] {
        let copy = saved_as(dir.path(), &format!("{}/meters-xlsx.xlsx", dir.path().display()), format);
        assert_eq!(hearth(&["meter", "import", &copy]), "0 created, 0 changed, 2 unchanged\n", "{format}");
    }
}
