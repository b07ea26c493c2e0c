//! `hearth scan`: finds the meters on a line, and registers the new ones or writes them to an import file.

pub(crate) mod found;
pub(crate) mod progress;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;

use api_messages::admin as api;
use client::confirm::confirm;
use client::failure::Failure;
use client::json;
use client::output::Out;
use client::session::Session;
use discovery::found::{FoundMeter, RegisteredMeters, has_tried, import_rows, merge};
use meter_protocols::scan::Method;
use progress::Progress;

use super::{completion, first_reading, import, meter};

const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

pub const AFTER_HELP: &str = "\
Methods:
  primary    M-Bus: tries one primary address after the other
  secondary  M-Bus: searches the secondary addresses digit by digit. The digits A to E are tried only where 0 to 9 find no meter,
             or with --hex-digits
  cjt188     CJ/T 188: asks for the address of the only meter on the line. Several meters answer at once, which is reported
             as a collision
  modbus     Modbus: tries each unit id, by reading one register

Without --method the scan uses those for the meters that are registered on the line. On a line without meters it uses cjt188,
secondary and primary, and on a Modbus TCP line modbus.

The line's scheduled readings and commands go on during the scan. Ctrl-C ends it, and shows what was found until then.
The exit code is 0 only if the scan was complete.";

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Name of the line
    #[arg(add = completion::lines())]
    line: String,
    #[command(flatten)]
    search: Search,
    /// Write the meters that are not registered to this file, for `hearth meter import`
    #[arg(long, value_name = "FILE")]
    import_file: Option<PathBuf>,
    /// Register the meters that are not registered yet, each named after its line and its address or serial number
    #[arg(long, conflicts_with = "import_file")]
    register: bool,
    /// Read the newly registered meters now, and show what the database has stored
    #[arg(long, requires = "register")]
    read: bool,
    /// Overwrite the import file without asking
    #[arg(long, short)]
    yes: bool,
}

// What a scan looks for. Clap would take a doc comment for the help of the command.
#[derive(Debug, Default, PartialEq, Eq, clap::Args)]
pub(crate) struct Search {
    /// How to search: primary, secondary, cjt188 or modbus; may be given several times
    #[arg(long = "method", value_name = "METHOD")]
    methods: Vec<Method>,
    /// First primary address or Modbus unit id to try; 0 is the address of M-Bus meters that were never given one
    #[arg(long)]
    from: Option<u8>,
    /// Last primary address or Modbus unit id to try
    #[arg(long)]
    to: Option<u8>,
    /// Only secondary addresses that fit: 8 digits, F for any digit; or 16 with manufacturer, version and medium
    #[arg(long, default_value = "", hide_default_value = true)]
    mask: String,
    /// Also try the digits A to E in secondary addresses
    #[arg(long)]
    hex_digits: bool,
    /// Maximum number of probes; 20,000 by default
    #[arg(long, default_value_t = 0, hide_default_value = true)]
    limit: u32,
}

impl Search {
    /// With the methods of `otherwise` if none is given.
    pub(crate) fn request(&self, line: &str, otherwise: &[Method]) -> api::ScanLineRequest {
        let methods = if self.methods.is_empty() { otherwise } else { &self.methods };
        api::ScanLineRequest {
            name: line.to_owned(),
            methods: methods.iter().map(|method| method.name().to_owned()).collect(),
            from: self.from.map(u32::from),
            to: self.to.map(u32::from),
            mask: self.mask.to_ascii_uppercase(),
            probes: self.limit,
            hex_digits: self.hex_digits,
        }
    }
}

#[derive(Debug, Default)]
struct ScanResult {
    advice: Vec<api::Advice>,
    found: Vec<api::FoundMeter>,
    probes: u32,
    is_complete: bool,
    /// Why the scan ended early.
    error: Option<Failure>,
}

pub async fn run(args: &Args, session: &Session, out: Out) -> Result<(), Failure> {
    if let Some(path) = args.import_file.as_ref().filter(|path| path.exists()) {
        confirm(&path.display().to_string(), "be overwritten", args.yes)?;
    }
    let result = scan(args, session).await?;
    let meters = meter::list(session, args.line.clone(), String::new(), String::new()).await?;
    let registered = RegisteredMeters::new(&meters, &args.line);
    let found = merge(&result.found, &registered);
    if args.read {
        eprintln!("{}", found::table(&found));
    } else {
        let mut answer = found::json(&args.line, &found, result.probes, result.is_complete);
        // With a second list, CSV would not have a row for each meter.
        if let Some(fields) = answer.as_object_mut().filter(|_| !out.is_csv()) {
            fields.insert("advice".to_owned(), json::message(&result.advice));
        }
        out.show(|| answer, || found::table(&found))?;
    }
    if let Some(path) = &args.import_file {
        write_import_file(path, &new_meters(args, session, &found).await?)?;
    }
    if args.register {
        let certain = certainly_new(&found, &registered, args, result.is_complete);
        register(new_meters(args, session, &certain).await?, args, session, out).await?;
    }
    let summary = format!("{} found with {} questions", meters_text(found.len()), result.probes);
    match result.error {
        Some(failure) => {
            eprintln!("hearth: {summary} before the scan ended early");
            Err(failure)
        }
        None if !result.is_complete => {
            Err(Failure::Refused(format!("{summary}, and the scan is not complete: raise --limit, or narrow the scan")))
        }
        None => {
            eprintln!("{summary}");
            Ok(())
        }
    }
}

fn meters_text(count: usize) -> String {
    if count == 1 { "1 meter".to_owned() } else { format!("{count} meters") }
}

async fn scan(args: &Args, session: &Session) -> Result<ScanResult, Failure> {
    let request = args.search.request(&args.line, &[]);
    let mut reports = session.lines().scan(request).await.map_err(Failure::of_read)?.into_inner();
    let (mut result, mut progress) = (ScanResult::default(), Progress::new());
    loop {
        let report = tokio::select! {
            report = reports.message() => report,
            _ = tokio::signal::ctrl_c() => {
                result.error = Some(Failure::Refused("ended by Ctrl-C".to_owned()));
                break;
            }
            () = tokio::time::sleep(PROGRESS_INTERVAL) => {
                progress.show();
                continue;
            }
        };
        match report {
            Ok(Some(report)) => {
                result.probes = result.probes.max(report.probes);
                result.advice.clone_from(&report.advice);
                result.found.extend(report.found.iter().cloned());
                progress.update(&report, merge(&result.found, &RegisteredMeters::default()).len());
                if report.over {
                    result.is_complete = report.complete;
                    break;
                }
            }
            Ok(None) => break,
            Err(status) if result.probes == 0 => {
                progress.clear();
                return Err(Failure::of_read(status));
            }
            Err(status) => {
                result.error = Some(Failure::of_read(status));
                break;
            }
        }
    }
    progress.clear();
    Ok(result)
}

async fn new_meters(args: &Args, session: &Session, found: &[FoundMeter]) -> Result<Vec<api::MeterSpec>, Failure> {
    // Names for new meters begin with the line's name: only such names can be taken.
    let named_alike = meter::list(session, String::new(), String::new(), format!("{}-", args.line)).await?;
    let taken: BTreeSet<_> = named_alike.into_iter().filter_map(|meter| meter.spec).map(|spec| spec.name).collect();
    Ok(import_rows(found, &args.line, |name| taken.contains(name)))
}

/// A meter that is registered twice is billed twice.
fn certainly_new(
    found: &[FoundMeter],
    registered: &RegisteredMeters,
    args: &Args,
    is_complete: bool,
) -> Vec<FoundMeter> {
    let request = args.search.request(&args.line, &[]);
    let tried = |primary| has_tried(&request, is_complete, primary);
    let is_certain = |meter: &&FoundMeter| {
        let Some((address, name)) = meter.import_address().zip(registered.possibly(meter, tried)) else { return true };
        eprintln!(
            "{address} is left out, because it may be meter {name}: scan all primary addresses, or use `hearth meter add`"
        );
        false
    };
    found.iter().filter(|meter| meter.registered.is_none()).filter(is_certain).cloned().collect()
}

async fn register(meters: Vec<api::MeterSpec>, args: &Args, session: &Session, out: Out) -> Result<(), Failure> {
    // A Modbus meter cannot be registered without its profile.
    let (without_profile, meters): (Vec<_>, Vec<_>) = meters.into_iter().partition(|meter| meter.disabled);
    for api::MeterSpec { name, line, address, .. } in without_profile {
        let command = format!("hearth meter add {name} {line} {address} dialect=modbus profile=PROFILE");
        eprintln!(
            "Modbus unit {address} does not say what its registers mean: see `hearth profile list`, then run `{command}`"
        );
    }
    let names: Vec<String> = meters.iter().map(|meter| meter.name.clone()).collect();
    if names.is_empty() {
        eprintln!("no meter is registered by this scan");
        return Ok(());
    }
    import::register(meters, session, out).await?;
    eprintln!("{} registered: {}", meters_text(names.len()), names.join(", "));
    if args.read { first_reading::show(names, session, out).await } else { Ok(()) }
}

fn write_import_file(path: &Path, rows: &[api::MeterSpec]) -> Result<(), Failure> {
    found::write_import_file(path, rows).map_err(|error| Failure::Refused(format!("{}: {error}", path.display())))?;
    let file = path.display();
    eprintln!("{} in {file}: check the file, then run `hearth meter import {file}`", meters_text(rows.len()));
    if rows.iter().any(|row| row.disabled) {
        eprintln!("Modbus meters do not say what their registers mean: add their profile to the file, and enable them");
    }
    Ok(())
}
