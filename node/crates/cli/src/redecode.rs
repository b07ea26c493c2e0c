//! `hearth reading redecode`: decode stored telegrams again, after a preview.

use api_messages::admin as api;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::{count, utc_time};
use client::output::{Out, table};
use client::session::Session;
use client::time::parse_utc_ms;
use client::{json, progress};
use message_codes::counted;
use serde_json::json;

use super::reading_text::content;

/// Meters whose values are shown before and after.
const EXAMPLES: usize = 10;

#[derive(Debug, Default, clap::Args)]
pub struct Args {
    /// Only readings of this meter
    #[arg(default_value = "", hide_default_value = true)]
    meter: String,
    /// Only readings of meters that match this selector, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    selector: String,
    /// Only readings of meters that name this profile of the cluster, or that it detects
    #[arg(long, value_name = "NAME", default_value = "", hide_default_value = true)]
    of_profile: String,
    /// Only readings since this time: 2026-01-31, 2026-01-31T06:00:00Z, or a time ago such as 2h; in UTC
    #[arg(long, value_parser = parse_utc_ms)]
    from: Option<u64>,
    /// Only readings before this time
    #[arg(long, value_parser = parse_utc_ms)]
    to: Option<u64>,
    /// Decode by this profile instead of the meter's own
    #[arg(long, value_name = "NAME", default_value = "", hide_default_value = true)]
    profile: String,
    /// Only show what would change
    #[arg(long, conflicts_with = "yes")]
    dry_run: bool,
    /// Do not ask
    #[arg(long, short)]
    yes: bool,
}

impl Args {
    /// For all readings of the meters of a profile.
    pub(crate) fn of_profile(name: &str) -> Self {
        Self { of_profile: name.to_owned(), ..Self::default() }
    }
}

pub async fn run(args: Args, session: &Session, out: Out) -> Result<(), Failure> {
    out.refuse_csv("a preview")?;
    let Args { meter, selector, of_profile, from, to, profile, dry_run, yes } = args;
    let request = api::RedecodeRequest {
        meter,
        selector,
        from: from.unwrap_or(0),
        to: to.unwrap_or(0),
        profile,
        of_profile,
        apply: false,
    };
    let preview = Report::of(session, request.clone()).await?;
    let rows = preview.sum(|meter| meter.changed + meter.recovered);
    if dry_run || rows == 0 {
        return out.show(|| preview.json(false), || preview.text());
    }
    eprintln!("{}", preview.text());
    confirm(&counted(rows, "reading"), "be stored with other values or flags", yes)?;
    let done = Report::of(session, api::RedecodeRequest { apply: true, ..request }).await?;
    out.show(|| done.json(true), || format!("stored: {}", done.totals()))
}

/// The meters with a row that changes or is skipped, and the number of rows that neither do.
#[derive(Debug, Default)]
struct Report {
    meters: Vec<api::RedecodedMeter>,
    unchanged: u64,
}

impl Report {
    async fn of(session: &Session, request: api::RedecodeRequest) -> Result<Self, Failure> {
        let applies = request.apply;
        let mut stream = session.readings().redecode(request).await.map_err(Failure::of_read)?.into_inner();
        let (mut report, mut bar) = (Self::default(), None);
        let cause = loop {
            let meter = match stream.message().await {
                Ok(Some(meter)) => meter,
                Ok(None) => break "the node ended the call".to_owned(),
                Err(status) => break Failure::of_read(status).to_string(),
            };
            let left = meter.meters_left;
            bar.get_or_insert_with(|| progress::rows_bar(left as usize + 1, "meters")).inc(1);
            report.unchanged += meter.unchanged;
            if meter.changed + meter.recovered + meter.skipped > 0 {
                report.meters.push(meter);
            }
            if left == 0 {
                return Ok(report);
            }
        };
        let state = if applies { "some readings may be stored already" } else { "nothing was changed" };
        Err(Failure::Refused(format!("{cause}; {state}: run the command again")))
    }

    fn sum(&self, rows: impl Fn(&api::RedecodedMeter) -> u64) -> u64 {
        self.meters.iter().map(rows).sum()
    }

    /// Changed, recovered, skipped.
    fn counts(&self) -> [u64; 3] {
        [self.sum(|meter| meter.changed), self.sum(|meter| meter.recovered), self.sum(|meter| meter.skipped)]
    }

    fn totals(&self) -> String {
        let [changed, recovered, skipped] = self.counts().map(count);
        format!("{changed} changed, {recovered} recovered, {skipped} skipped, {} unchanged", count(self.unchanged))
    }

    fn json(&self, applied: bool) -> serde_json::Value {
        let [changed, recovered, skipped] = self.counts();
        json!({
            "applied": applied, "changed": changed, "recovered": recovered, "skipped": skipped, "unchanged": self.unchanged,
            "meters": self.meters.iter().map(json::message).collect::<Vec<_>>(),
        })
    }

    fn text(&self) -> String {
        if self.meters.is_empty() {
            return self.totals();
        }
        let row = |meter: &api::RedecodedMeter| {
            let [changed, recovered, skipped] = [meter.changed, meter.recovered, meter.skipped].map(count);
            [meter.meter.clone(), meter.profile.clone(), changed, recovered, skipped, meter.skip_reason.clone()]
        };
        let header = ["METER", "PROFILE", "CHANGED", "RECOVERED", "SKIPPED", "WHY SKIPPED"];
        let meters = table(header, &["CHANGED", "RECOVERED", "SKIPPED"], self.meters.iter().map(row));
        let example = |meter: &api::RedecodedMeter| {
            let (before, after) = (meter.before.as_ref()?, meter.after.as_ref()?);
            let slot = utc_time(before.slot);
            Some(format!("{} at {slot}\n  before  {}\n  after   {}", meter.meter, content(before), content(after)))
        };
        let examples = self.meters.iter().filter_map(example).take(EXAMPLES);
        [meters].into_iter().chain(examples).chain([self.totals()]).collect::<Vec<_>>().join("\n\n")
    }
}
