//! `hearth profile`: list and show the profiles of meter models, and check one's own.

use std::path::{Path, PathBuf};

use base::profiles;
use clap::Subcommand;
use client::failure::Failure;
use client::output::{Format, Out, table};
use meter_protocols::check::{CheckedProfile, Difference};
use meter_protocols::profile::{Catalogue, Entry, Summary};
use serde_json::{Value, json};

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Check custom profiles against their test telegrams; exit code 1 if any differ
    Check {
        /// Profile files
        #[arg(required = true)]
        files: Vec<PathBuf>,
    },
    /// List the known meter models
    List {
        #[command(flatten)]
        folder: Folder,
    },
    /// Print a profile, as a starting point for your own
    Show {
        /// Name of the profile
        name: String,
        #[command(flatten)]
        folder: Folder,
    },
}

#[derive(Debug, clap::Args)]
pub struct Folder {
    /// Directory of custom profiles
    #[arg(long, value_name = "DIR")]
    profiles: Option<PathBuf>,
}

pub fn run(command: &Command, format: Format) -> Result<(), Failure> {
    let out = Out::new(format);
    let load = |folder: &Folder| {
        profiles::load(folder.profiles.as_deref()).map_err(|error| Failure::Refused(error.to_string()))
    };
    match command {
        Command::Check { files } => check_all(files, format),
        Command::List { folder } => {
            let catalogue = load(folder)?;
            out.show(|| profiles_json(&catalogue), || profiles_table(&catalogue))
        }
        Command::Show { name, folder } => {
            let catalogue = load(folder)?;
            let entry = catalogue.summaries().find(|entry| entry.name == name).ok_or_else(|| unknown(name))?;
            out.show(|| json!({"name": name, "origin": origin(&entry), "text": entry.text}), || entry.text.to_owned())
        }
    }
}

pub(super) fn named<'a>(catalogue: &'a Catalogue, name: &str) -> Result<&'a Entry, Failure> {
    catalogue.named(name).ok_or_else(|| match catalogue.lorawan(name) {
        Some(_) => Failure::Refused(format!("profile {name} is for LoRaWAN: use `hearth decode --protocol lorawan`")),
        None => unknown(name),
    })
}

fn unknown(name: &str) -> Failure {
    Failure::Refused(format!("profile {name} does not exist: see `hearth profile list`"))
}

fn origin<'a>(entry: &Summary<'a>) -> &'a str {
    entry.path.unwrap_or("built-in")
}

/// By what in its answers a meter is recognised as this model.
fn recognised_by(words: Option<&str>, is_generic: bool) -> &str {
    match words {
        Some(words) => words,
        None if is_generic => "every other meter",
        None => "its name only",
    }
}

fn profiles_json(catalogue: &Catalogue) -> Value {
    let profile = |about: Summary<'_>| {
        json!({
            "name": about.name, "dialect": about.dialect, "maker": about.maker, "model": about.model,
            "source": about.source, "recognised_by": about.recognised_by, "golden": about.golden,
            "origin": origin(&about),
        })
    };
    json!({"profiles": catalogue.summaries().map(profile).collect::<Vec<_>>()})
}

fn profiles_table(catalogue: &Catalogue) -> String {
    let row = |about: Summary<'_>| {
        let known_by = recognised_by(about.recognised_by.as_deref(), about.is_generic);
        [about.name, about.dialect, about.maker, about.model, known_by, origin(&about), about.source].map(str::to_owned)
    };
    let header = ["NAME", "DIALECT", "MAKER", "MODEL", "RECOGNISED BY", "ORIGIN", "SOURCE"];
    table(header, &[], catalogue.summaries().map(row))
}

fn check_all(files: &[PathBuf], format: Format) -> Result<(), Failure> {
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

fn check_file(path: &Path) -> anyhow::Result<CheckedProfile> {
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
