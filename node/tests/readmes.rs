//! Both READMEs have the same commands and figures, and their headline figures are those of the benchmarks.

use std::collections::BTreeSet;

fn page(path: &str) -> String {
    std::fs::read_to_string(format!("{}/../{path}", env!("CARGO_MANIFEST_DIR"))).expect(path)
}

/// Indented lines without their comments, and code within a line.
fn commands(page: &str) -> Vec<&str> {
    let typed = page.lines().filter_map(|line| line.strip_prefix("    ")?.split('#').next());
    typed.chain(page.split('`').skip(1).step_by(2)).map(str::trim).collect()
}

/// Sorted, since the two languages order a sentence differently.
fn figures(text: &str) -> Vec<&str> {
    let words = text.split(|letter: char| !letter.is_ascii_digit() && letter != ',' && letter != '.');
    let mut figures = Vec::from_iter(words.map(|word| word.trim_matches([',', '.'])).filter(|word| !word.is_empty()));
    figures.sort_unstable();
    figures
}

fn headline_rows(page: &str) -> impl Iterator<Item = &str> {
    page.lines().filter(|line| line.starts_with('|') && line.contains("`make bench"))
}

#[test]
fn the_chinese_readme_has_the_commands_and_figures_of_the_english_one() {
    let english = page("README.md");
    let chinese = page("README.zh-CN.md");
    assert_eq!(commands(&chinese), commands(&english));
    assert_eq!(figures(&chinese), figures(&english));
    assert_eq!(
        Vec::from_iter(headline_rows(&chinese).map(figures)),
        Vec::from_iter(headline_rows(&english).map(figures))
    );
}

#[test]
fn each_headline_figure_is_in_the_section_of_its_benchmark() {
    let readme = page("README.md");
    let benchmarks = page("docs/develop/benchmarks.md");
    assert!(headline_rows(&readme).count() > 5);
    for row in headline_rows(&readme) {
        let command = format!("\n`{}", commands(row).last().expect("a command"));
        let section = benchmarks.split("\n## ").find(|section| section.contains(&command)).expect(&command);
        let known = BTreeSet::from_iter(figures(section));
        assert!(figures(row).iter().all(|figure| known.contains(figure)), "{row}\nis not of\n{section}");
    }
}
