use std::collections::BTreeSet;

use super::*;

const DOCUMENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/metrics.md");

/// The page of a node that leads, with everything that it can have.
fn page() -> String {
    let outlets = [("erp".to_owned(), OutletProgress::default())].into();
    let cluster = Some(ClusterFacts { outlets, ..ClusterFacts::default() });
    Metrics::default().exposition(&NodeFacts { cluster, ..NodeFacts::default() })
}

/// The label names of all values of a metric; `le` is what histograms have.
fn labels(values: &[&str]) -> BTreeSet<String> {
    let inside = |line: &&str| Some(line.split_once('{')?.1.split_once('}')?.0.to_owned());
    let pairs: Vec<String> = values.iter().filter_map(inside).collect();
    let names = pairs.iter().flat_map(|pairs| pairs.split(',')).filter_map(|pair| pair.split_once('='));
    names.map(|(name, _)| name.to_owned()).filter(|name| name != "le").collect()
}

/// The beginning of the row that each metric has in the document: name, type, labels, meaning.
fn rows(page: &str) -> Vec<String> {
    let row = |metric: &str| {
        let lines: Vec<&str> = metric.lines().collect();
        let (name, help) = lines.first()?.split_once(' ')?;
        let kind = lines.get(1)?.rsplit(' ').next()?;
        let labels = labels(lines.get(2..)?).into_iter().collect::<Vec<_>>().join(", ");
        Some(format!("| `{name}` | {kind} | {labels} | {} |", help.trim_end_matches('.')))
    };
    page.split("# HELP ").skip(1).map(|metric| row(metric).expect("a name, a type and values")).collect()
}

#[test]
fn the_document_explains_every_metric_and_no_other() {
    let written = std::fs::read_to_string(DOCUMENT).expect("docs/reference/metrics.md");
    let (page, is_row) = (page(), |line: &&str| line.starts_with("| `hearth_") || line.starts_with("| `process_"));
    let rows = rows(&page);
    for row in &rows {
        let remedy = written.lines().find_map(|line| line.strip_prefix(row.as_str()));
        assert!(
            remedy.is_some_and(|text| text.len() > " |".len()),
            "docs/reference/metrics.md needs this row, and what to do:\n\n{row}"
        );
    }
    assert_eq!(
        written.lines().filter(is_row).count(),
        rows.len(),
        "docs/reference/metrics.md explains metrics that do not exist"
    );
}

#[test]
fn counters_are_described_under_the_name_of_their_values() {
    let page = page();
    assert!(page.contains("# TYPE hearth_slots_read_total counter\nhearth_slots_read_total 0\n"), "{page}");
    assert!(page.contains("# TYPE hearth_lines_held gauge\nhearth_lines_held 0\n"), "{page}");
    assert!(!page.contains("# EOF"), "only OpenMetrics has this line");
}

#[test]
fn what_only_the_leader_knows_is_not_shown_by_the_others() {
    let page = Metrics::default().exposition(&NodeFacts::default());
    assert!(page.contains("hearth_cluster_is_leader 0\n") && !page.contains("hearth_database_up"), "{page}");
}
