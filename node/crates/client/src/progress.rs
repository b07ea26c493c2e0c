//! A bar on stderr for work that takes long; only on a terminal.

use std::time::Duration;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressFinish, ProgressStyle};

/// Disappears when it is dropped.
pub fn bar(length: u64, template: &str) -> ProgressBar {
    let bar = ProgressBar::with_draw_target(Some(length), ProgressDrawTarget::stderr());
    if let Ok(style) = ProgressStyle::with_template(template) {
        bar.set_style(style);
    }
    bar.enable_steady_tick(Duration::from_secs(1));
    bar.with_finish(ProgressFinish::AndClear)
}

pub fn rows_bar(rows: usize, what: &str) -> ProgressBar {
    bar(rows as u64, &format!("{{bar:30}} {{percent:>3}} %  {{human_pos}} of {{human_len}} {what}, {{eta}} left"))
}
