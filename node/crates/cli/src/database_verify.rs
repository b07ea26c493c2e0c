//! `hearth database verify` and `hearth database rebuild`.

use api_messages::admin as api;
use client::failure::Failure;
use client::format::count;
use client::output::{Out, table};
use client::progress;
use client::session::Session;
use serde_json::json;

#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Compare the days, months, counts, sums and indexes that hearth derives with their sources; exit code 1 if any is wrong
    ///
    /// It changes nothing, and reads every reading of those days several times.
    Verify(Args),
    /// Compare them likewise, and have the leader rebuild the wrong ones while meters are read
    Rebuild(Args),
}

#[derive(Debug, clap::Args)]
pub struct Args {
    /// The first day to compare, such as 2026-11-01; all days if absent
    #[arg(long, value_name = "DAY")]
    from: Option<String>,
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    out.refuse_csv("a comparison")?;
    let rebuild = matches!(command, Command::Rebuild(_));
    let (Command::Verify(args) | Command::Rebuild(args)) = command;
    let all =
        sums_of_parts(session, api::VerifyDatabaseRequest { from: args.from.unwrap_or_default(), rebuild }).await?;
    let wrong: u64 = all.iter().map(|it| it.wrong).sum();
    let verdict = match (wrong, rebuild) {
        (0, _) => "nothing is wrong".to_owned(),
        (_, true) => format!("{} wrong: the leader rebuilds them within minutes", count(wrong)),
        (_, false) => format!("{} wrong: run `hearth database rebuild`", count(wrong)),
    };
    let object = |it: &api::VerifiedPart| {
        let api::VerifiedPart { tables, entries, outdated, wrong, first_wrong_day, .. } = it;
        json!({ "tables": tables, "entries": entries, "outdated": outdated, "wrong": wrong, "first_wrong_day": first_wrong_day })
    };
    let row = |it: &api::VerifiedPart| {
        [it.tables.join(", "), count(it.entries), count(it.outdated), count(it.wrong), it.first_wrong_day.clone()]
    };
    let header = ["TABLES", "ENTRIES", "OUTDATED", "WRONG", "FIRST WRONG DAY"];
    out.show(
        || json!({ "wrong": wrong, "derived": Vec::from_iter(all.iter().map(object)) }),
        || format!("{}\n{verdict}", table(header, &["ENTRIES", "OUTDATED", "WRONG"], all.iter().map(row))),
    )?;
    if wrong > 0 && !rebuild { Err(Failure::Reported) } else { Ok(()) }
}

/// One for each set of tables.
async fn sums_of_parts(
    session: &Session,
    request: api::VerifyDatabaseRequest,
) -> Result<Vec<api::VerifiedPart>, Failure> {
    let mut stream = session.database().verify(request).await.map_err(Failure::of_read)?.into_inner();
    let mut all = Vec::<api::VerifiedPart>::new();
    let mut bar = None;
    while let Some(part) = stream.message().await.map_err(Failure::of_read)? {
        let parts_left = part.parts_left;
        bar.get_or_insert_with(|| progress::rows_bar(parts_left as usize + 1, "parts")).inc(1);
        match all.iter_mut().find(|sum| sum.tables == part.tables) {
            Some(sum) => {
                sum.entries += part.entries;
                sum.outdated += part.outdated;
                sum.wrong += part.wrong;
                let days = [&sum.first_wrong_day, &part.first_wrong_day];
                sum.first_wrong_day = days.into_iter().filter(|day| !day.is_empty()).min().cloned().unwrap_or_default();
            }
            None => all.push(part),
        }
        if parts_left == 0 {
            return Ok(all);
        }
    }
    Err(Failure::Refused("the node ended the call before it had compared all tables: run the command again".to_owned()))
}
