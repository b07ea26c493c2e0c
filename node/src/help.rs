//! The first page of the help, with the commands grouped by task.

use std::fmt::Write as _;

use clap::Command;

const GROUPS: [(&str, &[&str]); 7] = [
    ("to begin with", &["up", "demo", "read", "scan", "status"]),
    ("for meters", &["line", "meter", "radio", "schedule", "calendar", "command", "profile", "decode"]),
    ("for readings and heat", &["reading", "ledger", "heat", "home", "finding", "alarm", "outlet"]),
    ("for bills", &["billing", "household", "place", "account", "tariff", "cost", "issuer", "mail", "report"]),
    ("for access", &["login", "logout", "context", "user", "token", "audit", "authority", "completions"]),
    ("for the cluster", &["config", "init", "join", "serve", "doctor", "top", "node", "fleet", "cloud"]),
    ("for backups and recovery", &["backup", "database", "archive", "recover", "convert"]),
];

pub fn grouped(hearth: Command) -> Command {
    let (header, mut list) = (hearth.get_styles().get_header(), String::new());
    for (task, names) in GROUPS {
        // Writing into a String cannot fail.
        let _ = writeln!(list, "{header}Commands {task}:{header:#}");
        for command in names.iter().filter_map(|name| hearth.find_subcommand(name)) {
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            let _ = writeln!(list, "  {:<12} {about}", command.get_name());
        }
        list.push('\n');
    }
    let options = format!("{header}Options:{header:#}\n{{options}}{{after-help}}");
    hearth.help_template(format!("{{about}}\n\n{{usage-heading}} {{usage}}\n\n{list}{options}"))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::command_line::Cli;

    #[test]
    fn every_command_is_in_one_group() {
        let hearth = Cli::command();
        let mut all: Vec<_> = hearth.get_subcommands().filter(|it| !it.is_hide_set()).map(Command::get_name).collect();
        let mut listed = GROUPS.map(|(_, names)| names).concat();
        all.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, all, "add a new command to GROUPS");
    }
}
