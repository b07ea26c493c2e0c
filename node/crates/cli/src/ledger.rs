//! `hearth ledger`: how many due readings came, and which meters were not read.

mod recent_slots;

use api_messages::admin as api;
use client::failure::Failure;
use client::format::count;
use client::json;
use client::output::{List, Out, table};
use client::session::{PAGE_ROWS, Session, all_pages};
use client::time::{Moment, Zone, parse_moment};

pub const AFTER_HELP: &str = "\
Every reading that was due is counted in one column:
  ON TIME       it was read in time
  LATE          it was read later
  BACKFILLED    the meter had stored it, and it was fetched from there
  MISSED        it was not read; the reason is stored
  WAITING       its time is over, but a node may still have it and not have written it to the database
  OPEN          there is still time to read it
  UNACCOUNTED   its time is over and nothing is known of it; this is always 0 unless rows were deleted
SUCCESS is the share that was read, without those that are waiting or open.

Hours, days and times are in the plant's time zone, or in that of --zone. Whole days in the past are answered fastest.

Examples:
  hearth ledger --from 24h --by region
  hearth ledger --from 2026-11-01 --to 2026-12-01 --by line,day --region north
  hearth ledger --from 2h --unread
  hearth ledger --recent --for station=S1";

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Readings due since this time: 2026-01-31, 2026-01-31T06:00:00Z, or a time ago such as 2h
    #[arg(long, value_parser = parse_moment, default_value = "24h")]
    from: Option<Moment>,
    /// Readings due before this time; until now if absent
    #[arg(long, value_parser = parse_moment)]
    to: Option<Moment>,
    /// Time zone of --from, --to and the answer, such as Europe/Helsinki or UTC; the plant's if absent
    #[arg(long, value_name = "NAME", value_parser = Zone::named)]
    zone: Option<Zone>,
    /// Count in groups, by up to three of: region, station, community, building, line, model, meter, node, schedule, reason,
    /// hour, day
    #[arg(long, value_delimiter = ',', conflicts_with = "unread")]
    by: Vec<String>,
    /// List the meters that were not read, and why
    #[arg(long)]
    unread: bool,
    /// Count the last 24 hours in 15-minute steps, from memory; fast at any scale
    #[arg(long, conflicts_with_all = ["from", "to", "by", "unread"])]
    recent: bool,
    /// Only meters that match this selector, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    selector: String,
    /// Only this meter
    #[arg(long, default_value = "", hide_default_value = true)]
    meter: String,
    /// Only this line
    #[arg(long, default_value = "", hide_default_value = true)]
    line: String,
    /// Only this region
    #[arg(long, default_value = "", hide_default_value = true)]
    region: String,
    /// Only this station
    #[arg(long, default_value = "", hide_default_value = true)]
    station: String,
    /// Only this community
    #[arg(long, default_value = "", hide_default_value = true)]
    community: String,
    /// Only this building
    #[arg(long, default_value = "", hide_default_value = true)]
    building: String,
}

pub async fn run(args: Args, session: &Session, out: Out) -> Result<(), Failure> {
    let Args { from, to, zone, by, unread, recent, selector, meter, line, region, station, community, building } = args;
    let zone = match zone {
        Some(zone) => zone,
        None => Zone::of_plant(session).await?,
    };
    if recent {
        let places = [("region", region), ("station", station), ("community", community), ("building", building)];
        return recent_slots::show(session, out, &zone, (selector, places), (line, meter)).await;
    }
    let (from, to) = (zone.unix_ms("--from", from)?, zone.unix_ms("--to", to)?);
    let span = Some(api::LedgerSpan { from, to, meter, line, region, station, community, building, selector });
    if unread {
        let rows = all_pages(async |page_token| {
            let request = api::UnreadRequest { span: span.clone(), limit: PAGE_ROWS, page_token, ..Default::default() };
            let reply = session.ledger().unread(request).await.map_err(Failure::of_read)?.into_inner();
            Ok((reply.rows, reply.next_page_token))
        });
        let rows = rows.await?;
        return out.list(&List::of("rows", &rows), || unread_table(&rows, &zone));
    }
    let request =
        api::LedgerSummaryRequest { span, by: by.clone(), zone: zone.name().to_owned(), ..Default::default() };
    let reply = session.ledger().summary(request).await.map_err(Failure::of_read)?.into_inner();
    if by.iter().any(|name| name == "hour" || name == "day") && reply.zone != zone.name() {
        let zone = if reply.zone.is_empty() { "UTC" } else { &reply.zone };
        eprintln!("hours and days are those of {zone}: the node that answered knows no other zone");
    }
    out.show(|| json::ledger(&by, &reply), || summary_table(&by, &reply, &zone))
}

const COUNTS: [&str; 9] =
    ["DUE", "ON TIME", "LATE", "BACKFILLED", "MISSED", "WAITING", "OPEN", "UNACCOUNTED", "SUCCESS"];

fn summary_table(by: &[String], reply: &api::LedgerSummaryReply, zone: &Zone) -> String {
    let header = [if by.is_empty() { "ALL".to_owned() } else { by.join(" / ").to_uppercase() }];
    let header: Vec<_> = header.iter().map(String::as_str).chain(COUNTS).collect();
    let total = reply.total.clone().unwrap_or_default();
    let groups = reply.groups.iter().filter(|_| !by.is_empty());
    let rows = groups.map(|group| row(group_name(group), group)).chain([row("total".to_owned(), &total)]);
    let header: [&str; 10] = header.try_into().unwrap_or([""; 10]);
    format!("{}\n\n{}", table(header, &COUNTS, rows), footer(reply, zone))
}

fn group_name(group: &api::LedgerGroup) -> String {
    let shown = |name: &String| if name.is_empty() { "-".to_owned() } else { name.clone() };
    group.names.iter().map(shown).collect::<Vec<_>>().join(" / ")
}

fn row(name: String, group: &api::LedgerGroup) -> [String; 10] {
    [
        name,
        count(group.due),
        count(group.on_time),
        count(group.late),
        count(group.backfilled),
        count(group.missed),
        count(group.waiting),
        count(group.open),
        count(group.unaccounted),
        success(group),
    ]
}

/// Cut to two digits, not rounded: 100.00 % means all.
fn success(group: &api::LedgerGroup) -> String {
    match lists::read_rate::share(group) {
        None => "-".to_owned(),
        Some(share) => format!("{}.{:02} %", share / 100, share % 100),
    }
}

fn footer(reply: &api::LedgerSummaryReply, zone: &Zone) -> String {
    match (reply.begins, reply.horizon) {
        (_, 0) => "nothing is accounted for yet".to_owned(),
        (begins, horizon) => {
            let (begins, horizon) = (zone.local_text(begins), zone.local_text(horizon));
            let counted = Some(reply.counted_at).filter(|at| *at > 0);
            let counted = counted.map(|at| format!("; counted at {}", zone.local_text(at))).unwrap_or_default();
            format!("accounted for: slots since {begins} that were over by {horizon} {}{counted}", zone.name())
        }
    }
}

fn unread_table(rows: &[api::Unread], zone: &Zone) -> String {
    let of_zone = ["FIRST", "LAST", "LAST READ"].map(|column| format!("{column} ({})", zone.name()));
    let [first, last, last_read] = of_zone.each_ref().map(String::as_str);
    let header = ["METER", "LINE", "REASON", "SLOTS", first, last, last_read];
    let row = |row: &api::Unread| {
        let meter = if row.meter.is_empty() { format!("#{}", row.meter_id) } else { row.meter.clone() };
        let last_read = if row.last_read == 0 { "never".to_owned() } else { zone.local_text(row.last_read) };
        let (first, last) = (zone.local_text(row.first), zone.local_text(row.last));
        [meter, row.line.clone(), row.reason.clone(), count(row.slots), first, last, last_read]
    };
    let slots = rows.iter().map(|row| row.slots).sum();
    format!("{}\n\n{} slots were not read", table(header, &["SLOTS"], rows.iter().map(row)), count(slots))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn group(name: &str, on_time: u64, missed: u64) -> api::LedgerGroup {
        let names = vec![name.to_owned()];
        api::LedgerGroup { names, due: on_time + missed + 1, on_time, missed, waiting: 1, ..Default::default() }
    }

    #[test]
    fn a_success_rate_is_not_rounded_up_to_a_hundred_percent() {
        let rate = |on_time, missed| success(&group("a", on_time, missed));
        assert_eq!([rate(99_999, 1), rate(5, 0), rate(2, 1), rate(0, 3)], ["99.99 %", "100.00 %", "66.66 %", "0.00 %"]);
        assert_eq!(rate(0, 0), "-");
    }

    #[test]
    fn groups_are_followed_by_their_total_and_how_far_all_is_accounted_for() {
        let total = Some(group("", 30, 10));
        let groups = vec![group("north", 10, 10), group("", 20, 0)];
        let (horizon, begins) = (1_767_225_600_000, 1_767_139_200_000);
        let reply = api::LedgerSummaryReply { groups, total, horizon, begins, ..Default::default() };
        let zone = Zone::named("Asia/Shanghai").expect("a zone");
        let text = summary_table(&["region".to_owned()], &reply, &zone);
        let lines: Vec<_> = text.lines().map(str::trim).collect();
        assert!(lines.first().is_some_and(|line| line.starts_with("REGION") && line.ends_with("SUCCESS")), "{text}");
        assert!(lines.get(1).is_some_and(|line| line.starts_with("north") && line.ends_with("50.00 %")), "{text}");
        assert!(lines.get(2).is_some_and(|line| line.starts_with('-') && line.ends_with("100.00 %")), "{text}");
        assert!(lines.get(3).is_some_and(|line| line.starts_with("total") && line.ends_with("75.00 %")), "{text}");
        let footer = "slots since 2025-12-31 08:00:00 that were over by 2026-01-01 08:00:00 Asia/Shanghai";
        assert!(text.ends_with(footer), "{text}");
    }

    #[test]
    fn a_removed_meter_is_shown_by_its_id() {
        let gone = api::Unread { meter_id: 7, reason: "no-owner".to_owned(), slots: 3, ..Default::default() };
        let text = unread_table(&[gone], &Zone::named("UTC").expect("a zone"));
        assert!(text.contains("#7") && text.contains("never") && text.ends_with("3 slots were not read"), "{text}");
    }
}
