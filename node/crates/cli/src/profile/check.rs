//! `hearth profile check`: replays the test telegrams of profile files, without a cluster.

use std::path::{Path, PathBuf};

use base::profiles;
use client::failure::Failure;
use client::output::{Format, Out};
use meter_protocols::check::{CheckedProfile, Difference};
use serde_json::{Value, json};

use super::recognised_by;

pub(super) fn check_all(files: &[PathBuf], format: Format) -> Result<(), Failure> {
    format.refuse_csv("the result of a check")?;
    let (mut results, mut are_correct) = (Vec::new(), true);
    for path in files {
        let checked = check_file(path);
        are_correct &= checked.as_ref().is_ok_and(CheckedProfile::is_correct);
        match format {
            Format::Json | Format::Yaml => results.push(checked_json(path, checked)),
            Format::Table | Format::Wide | Format::Csv => show_checked(path, checked)?,
        }
    }
    if format.is_structured() {
        Out::new(format).show(|| json!({"profiles": results}), String::new)?;
    }
    if are_correct { Ok(()) } else { Err(Failure::Reported) }
}

pub(super) fn check_file(path: &Path) -> anyhow::Result<CheckedProfile> {
    Ok(CheckedProfile::of(&path.display().to_string(), &profiles::read(path)?)?)
}

/// A profile without any recorded telegram cannot be checked.
fn no_telegram(name: &str) -> String {
    format!("{name} has no [[golden]] telegram: add one that was recorded from a meter of this model")
}

fn checked_json(path: &Path, checked: anyhow::Result<CheckedProfile>) -> Value {
    let file = path.display().to_string();
    let checked = match checked {
        Ok(checked) => checked,
        Err(error) => {
            return json!({"file": file, "ok": false, "error": Failure::from(error).to_string(), "golden": []});
        }
    };
    let difference = |difference: &Difference| json!({"what": difference.what, "expected": difference.expected, "got": difference.got});
    let golden = checked.golden.iter().map(|(action, differences)| {
        let differences_json: Vec<_> = differences.iter().map(difference).collect();
        json!({"action": action, "ok": differences.is_empty(), "differences": differences_json})
    });
    let error = (!checked.is_covered).then(|| no_telegram(&checked.name));
    json!({
        "file": file, "name": checked.name, "ok": checked.is_correct(), "error": error,
        "golden": golden.collect::<Vec<_>>(),
    })
}

fn show_checked(path: &Path, checked: anyhow::Result<CheckedProfile>) -> Result<(), Failure> {
    let checked = match checked {
        Ok(checked) => checked,
        Err(error) => {
            eprintln!("hearth: {}", Failure::from(error));
            return Ok(());
        }
    };
    let known_by = recognised_by(checked.recognised_by.as_deref(), checked.is_generic);
    let mut lines = vec![format!("{}: {}, recognised by: {known_by}", path.display(), checked.name)];
    for (nth, (action, differences)) in (1..).zip(&checked.golden) {
        let verdict = if differences.is_empty() { "ok" } else { "differs" };
        lines.push(format!("  golden {nth}  {action}  {verdict}"));
        lines.extend(differences.iter().map(|difference| format!("    {difference}")));
    }
    if !checked.is_covered {
        lines.push(format!("  {}", no_telegram(&checked.name)));
    }
    Out::new(Format::Table).show(|| Value::Null, || lines.join("\n"))
}
