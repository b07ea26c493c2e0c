//! Carries out an import of lines or meters.
//!
//! ```text
//!   rows --> plan: what would change --> all sound: one entry --> created, updated, unchanged, and lines that are overloaded now
//!                                   +--> any fault: nothing is imported, and every fault is answered by its row and column
//! ```

use std::collections::HashMap;
use std::sync::Arc;

use api_messages::admin::{ImportOptions, ImportReply, RowError, RowWarning};
use base::clock::cluster_now;
use base::config;
use cluster::capacity::{LineLoads, Load};
use imports::{Listed, Plan, PlanOutline, row_warning};
use message_codes::Message;
use message_codes::coded;
use metering_model::place::Rename;
use plant_state::{Reply, State};
use tonic::{Code, Status};

use super::errors::{not_found, unexpected_reply};
use super::{Admin, run_blocking};

/// How often an import is worked out anew because somebody changed the same things meanwhile.
const IMPORT_ATTEMPTS: usize = 5;

impl Admin {
    /// Creates and changes what `rows` list: all of them or none.
    pub(super) async fn import<R: Listed>(
        &self,
        mut rows: Vec<R>,
        options: Option<ImportOptions>,
    ) -> Result<ImportReply, Status> {
        let options = options.unwrap_or_default();
        check_request::<R>(&rows, &options, &self.config.admin)?;
        if options.fold_names {
            let state = self.read().await?.state;
            rows.iter_mut().for_each(|row| row.fold_names(&state));
        }
        self.audit_hidden(&rows);
        let rows = Arc::new(rows);
        for _ in 0..IMPORT_ATTEMPTS {
            let state = self.read().await?.state;
            self.check_etag_of_row(&state, &rows)?;
            let (plan, renamed) = match self.import_plan(&state, &rows, &options).await? {
                Ok(plan) => plan,
                Err(errors) => return Ok(ImportReply { errors, ..ImportReply::default() }),
            };
            self.refuse_parting(&renamed).await?;
            if options.dry_run {
                return run_blocking(move || Ok(dry_run_reply(&state, plan))).await;
            }
            if !options.plan.is_empty() {
                check_plan(&options.plan, &plan.described().plan)?;
            }
            if plan.is_empty() {
                return Ok(plan.counts());
            }
            let (entry, outline) = plan.into_entry(cluster_now());
            match self.propose(entry).await {
                // Somebody changed the same lines or meters meanwhile.
                Err(status) if status.code() == Code::Aborted => {}
                reply => return self.import_reply(outline, reply?),
            }
        }
        Err(coded!(error::ImportContended { kind: R::KIND }).aborted())
    }

    /// A row for something outside the caller's area fails as if that did not exist, often before anything is proposed.
    fn audit_hidden<R: Listed>(&self, rows: &[R]) {
        let Some(area) = self.area() else { return };
        let all = self.cluster.state().state;
        let visible = self.areas.visible(&all, area);
        let is_hidden = |name: &&str| R::find(&visible, name).is_none() && R::find(&all, name).is_some();
        if let Some(name) = rows.iter().map(Listed::name).find(is_hidden) {
            self.audit_not_found(&Message::uncoded(format!("change {} {name}", R::KIND)), &not_found(R::KIND, name));
        }
    }

    /// Returns the plan of `rows` with the buildings that it would give other names, or the faults of the rows.
    async fn import_plan<R: Listed>(
        &self,
        state: &State,
        rows: &Arc<Vec<R>>,
        options: &ImportOptions,
    ) -> Result<Result<(Plan<R>, Vec<Rename>), Vec<RowError>>, Status> {
        let (state, rows, options) = (state.clone(), Arc::clone(rows), options.clone());
        let catalogue = self.catalogue();
        run_blocking(move || {
            let plan = Plan::new(&state, &rows, &options, &catalogue);
            let renamed = plan.as_ref().map(|plan| plan.renamed_buildings(&state)).unwrap_or_default();
            Ok(plan.map(|plan| (plan, renamed)))
        })
        .await
    }

    /// Compares the caller's tag with that of the only row's line or meter.
    fn check_etag_of_row<R: Listed>(&self, state: &State, rows: &[R]) -> Result<(), Status> {
        match rows {
            [row] => {
                self.check_etag(R::KIND, row.name(), R::find(state, row.name()).as_ref().map(api_messages::etag::of))
            }
            _ if self.caller.if_match.is_some() => Err(crate::if_match::not_taken("Import")),
            _ => Ok(()),
        }
    }

    fn import_reply(&self, plan: PlanOutline, reply: Reply) -> Result<ImportReply, Status> {
        match reply {
            Reply::Imported { .. } => {
                let loads = self.line_loads();
                let overloads = overload_warnings(&loads, plan.lines(), self.config.admin.overloaded_shown);
                let mut reply = plan.counts;
                reply.warnings.extend(overloads);
                Ok(reply)
            }
            Reply::Rows(faults) => Ok(ImportReply { errors: plan.errors(faults), ..ImportReply::default() }),
            other => Err(unexpected_reply(&other)),
        }
    }
}

fn check_request<R: Listed>(rows: &[R], options: &ImportOptions, settings: &config::Admin) -> Result<(), Status> {
    let (count, most) = (rows.len(), settings.import_rows);
    if count > most {
        return Err(coded!(error::ImportTooLong { rows: count, most }).invalid_argument());
    }
    match options.columns.iter().find(|column| !R::COLUMNS.contains(&column.as_str()) && !column.starts_with("labels."))
    {
        Some(column) => Err(coded!(file::ColumnUnknown { column, columns: R::COLUMNS.join(", ") }).invalid_argument()),
        None => Ok(()),
    }
}

fn check_plan(wanted: &str, found: &str) -> Result<(), Status> {
    if wanted == found {
        return Ok(());
    }
    Err(coded!(error::ImportPlanChanged { plan: wanted }).failed_precondition())
}

fn dry_run_reply<R: Listed>(state: &State, plan: Plan<R>) -> ImportReply {
    let (described, errors) = (plan.described(), plan.faults(state));
    if errors.is_empty() { described } else { ImportReply { errors, ..ImportReply::default() } }
}

/// A warning for each overloaded line that the rows are about, with its first row: the worst first, at most `shown` by name.
fn overload_warnings<'a>(
    loads: &LineLoads,
    lines: impl Iterator<Item = (u32, &'a str)>,
    shown: usize,
) -> Vec<RowWarning> {
    let mut rows = HashMap::<&str, u32>::new();
    for (row, line) in lines {
        rows.entry(line).or_insert(row);
    }
    let overloaded = loads.overloaded().filter_map(|(line, load)| Some((*rows.get(line)?, line, load)));
    let mut overloaded: Vec<_> = overloaded.collect();
    let more = overloaded.len().saturating_sub(shown);
    overloaded.truncate(shown);
    let warning = |(row, line, load): (u32, &str, &Load)| row_warning(row, load.warning(line));
    let rest = (more > 0).then(|| row_warning(0, coded!(row::MoreLinesTooSlow { lines: more })));
    overloaded.into_iter().map(warning).chain(rest).collect()
}

#[cfg(test)]
mod tests {
    use api_messages::admin::{FieldChange, MeterSpec};
    use cluster::capacity::MeasuredReadTimes;
    use meter_protocols::profile::Catalogue;
    use plant_state::membership::Labels;
    use plant_state::registry::LineSpec;
    use plant_state::{Entry, UnixMillis};
    use status::testing;

    use super::*;

    fn import(state: &State, rows: &[MeterSpec], options: &ImportOptions) -> Result<Plan<MeterSpec>, Vec<RowError>> {
        let plan = Plan::new(state, rows, options, &Catalogue::builtin());
        plan.inspect_err(|errors| assert!(errors.iter().all(|error| !error.code.is_empty()), "{errors:?}"))
    }

    fn columns(columns: &[&str]) -> ImportOptions {
        let columns = columns.iter().map(|column| (*column).to_owned()).collect();
        ImportOptions { columns, check_zeros: true, ..ImportOptions::default() }
    }

    fn row(name: &str, labels: &[(&str, &str)]) -> MeterSpec {
        let labels = labels.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        MeterSpec { name: name.to_owned(), labels, ..MeterSpec::default() }
    }

    #[test]
    fn an_import_over_the_limit_or_with_an_unknown_column_is_refused_before_any_row_is_read() {
        let settings = config::Admin { import_rows: 2, ..config::Admin::default() };
        let status =
            check_request(&vec![row("m", &[]); 3], &ImportOptions::default(), &settings).expect_err("too many");
        assert!(status.message().contains("3 rows") && status.message().contains("admin.import_rows"));
        let status = check_request::<MeterSpec>(&[], &columns(&["speed"]), &settings).expect_err("unknown");
        assert!(status.message().contains("\"speed\" is not known"), "{status}");
    }

    #[test]
    fn a_plan_says_what_changes_field_by_field_and_changes_nothing() {
        let state = testing::cluster_of_three();
        let before = state.clone();
        let rows = vec![row("m2", &[("building", "3")]), row("m1", &[])];
        let plan = import(&state, &rows, &columns(&["name", "building"])).expect("sound");
        let reply = dry_run_reply(&state, plan);
        assert_eq!((reply.created, reply.updated, reply.unchanged), (0, 1, 1));
        let change = reply.changes.first().expect("one");
        assert_eq!((change.row, change.name.as_str(), change.created), (1, "m2", false));
        let field = |column: &str, before: &str, after: &str| FieldChange {
            column: column.to_owned(),
            before: before.to_owned(),
            after: after.to_owned(),
        };
        assert_eq!(change.fields, [field("building", "", "3")]);
        assert_eq!(state, before);
        let other = import(&state, &[row("m2", &[("building", "4")])], &columns(&["name", "building"]));
        assert!(check_plan(&reply.plan, &other.expect("sound").described().plan).is_err());
    }

    #[test]
    fn every_fault_is_answered_by_its_row_in_the_request() {
        let state = testing::cluster_of_three();
        let errors = import(&state, &[row("m1", &[]), row("new", &[])], &columns(&["name", "building"])).err();
        let error = errors.expect("a fault").pop().expect("a fault");
        assert!(error.row == 2 && error.message.ends_with("add columns: line, dialect, address"), "{error:?}");
        let taken =
            MeterSpec { line: "l1".to_owned(), dialect: "mbus".to_owned(), address: "2".to_owned(), ..row("new", &[]) };
        let plan = import(&state, &[row("m1", &[]), taken], &columns(&["name", "line", "dialect", "address"]));
        assert!(plan.is_err(), "m1 would lose its line");
        let known =
            MeterSpec { line: "l1".to_owned(), dialect: "mbus".to_owned(), address: "1".to_owned(), ..row("m1", &[]) };
        let taken = MeterSpec { name: "new".to_owned(), address: "2".to_owned(), ..known.clone() };
        let plan = import(&state, &[known, taken], &columns(&["name", "line", "dialect", "address"])).expect("sound");
        let reply = dry_run_reply(&state, plan);
        assert_eq!(reply.errors.iter().map(|error| error.row).collect::<Vec<_>>(), [2], "address 2 is that of m2");
    }

    #[test]
    fn zeros_that_a_spreadsheet_removed_are_noticed() {
        let mut state = testing::cluster_of_three();
        let labels = [("household".to_owned(), "0401".to_owned())].into();
        let meters = vec![plant_state::registry::MeterSpec { labels, ..testing::meter("0012", "l2", 9) }];
        testing::applied(&mut state, vec![Entry::ImportMeters { at: UnixMillis(9), meters }]);
        let fault = |row, options: &ImportOptions| {
            let errors = import(&state, &[row], options).err();
            errors.map(|errors| errors.first().map(|error| (error.column.clone(), error.message.clone())).expect("one"))
        };
        let given = columns(&["name", "household"]);
        let (column, message) = fault(row("0012", &[("household", "401")]), &given).expect("a fault");
        assert!(column == "household" && message.starts_with("401 was 0401"), "{message}");
        assert!(fault(row("0012", &[("household", "402")]), &given).is_none());
        assert!(fault(row("0012", &[("household", "401")]), &ImportOptions { check_zeros: false, ..given }).is_none());
        let new =
            MeterSpec { line: "l2".to_owned(), dialect: "mbus".to_owned(), address: "11".to_owned(), ..row("12", &[]) };
        let (column, message) =
            fault(new, &ImportOptions { check_zeros: true, ..ImportOptions::default() }).expect("a fault");
        assert!(column == "name" && message.starts_with("12 was 0012"), "{message}");
    }

    #[test]
    fn each_overloaded_line_of_an_import_is_warned_of_once_the_worst_first() {
        let mut state = testing::cluster_of_three();
        let line = |name: &str, baud| LineSpec { baud, ..testing::line(name, Labels::new()) };
        let meters =
            |line: &str| (1..=250).map(|n| testing::meter(&format!("{line}-{n}"), line, n)).collect::<Vec<_>>();
        let new = vec![line("fast", 9_600), line("slow", 300), line("worse", 150)];
        let meters = [meters("fast"), meters("slow"), meters("worse")].concat();
        let lines: Vec<_> = meters.iter().map(|meter| meter.line.clone()).collect();
        let rows = || (1..).zip(lines.iter().map(String::as_str));
        let at = UnixMillis(1);
        testing::applied(&mut state, vec![Entry::ImportLines { at, lines: new }, Entry::ImportMeters { at, meters }]);
        let mut loads = LineLoads::new((&config::Polling::default()).into(), MeasuredReadTimes::default());
        loads.update(&state, 1);
        let warnings = overload_warnings(&loads, rows(), 5);
        let codes = |warnings: &[RowWarning]| warnings.iter().map(|w| (w.row, w.code.clone())).collect::<Vec<_>>();
        assert_eq!(codes(&warnings), [(501, "slot-too-short".to_owned()), (251, "slot-too-short".to_owned())]);
        let first = warnings.first().expect("a warning");
        assert!(
            first.message.starts_with("line worse needs ") && first.message.contains("of a slot of 15 min"),
            "{first:?}"
        );
        let warnings = overload_warnings(&loads, rows(), 1);
        assert_eq!(codes(&warnings).get(1), Some(&(0, "more-lines-too-slow".to_owned())));
    }
}
