//! `--watch`: asks the same question again and again. On a terminal, each answer takes the place of the one before.

use std::time::Duration;

use clap::Parser as _;
use cli::{
    account, alarm, billing, calendar, command, cost, finding, heat, home, household, issuer, line, mail, meter, node,
    reading, schedule, tariff,
};
use client::failure::Failure;
use client::output::Out;

use crate::command_line::{Cli, Command};

const INTERVAL: Duration = Duration::from_secs(2);

/// Until Ctrl-C. A cluster that cannot be reached is asked again.
pub fn repeat(cli: &Cli, run_once: fn(Cli, Out) -> Result<(), Failure>) -> Result<(), Failure> {
    if !only_shows(&cli.command) {
        let text = "--watch repeats a question: it works with lists, `show`, `ledger` and `status`, and with nothing that \
                    changes or writes something";
        return Err(Failure::Usage(text.to_owned()));
    }
    loop {
        match run_once(Cli::parse(), Out::repeated(cli.global.output)) {
            Ok(()) | Err(Failure::Reported) => {}
            Err(Failure::Unreachable(text)) => eprintln!("hearth: {text}: trying again"),
            Err(failure) => return Err(failure),
        }
        std::thread::sleep(INTERVAL);
    }
}

/// Whether the command asks something, answers once and leaves everything as it is.
const fn only_shows(command: &Command) -> bool {
    match command {
        Command::Status(_) | Command::Ledger(_) | Command::Audit(_) => true,
        Command::Node(command) => matches!(command, node::Command::List),
        Command::Line(command) => {
            matches!(command, line::Command::List { .. } | line::Command::Show { .. } | line::Command::Unregistered)
        }
        Command::Meter(command) => matches!(command, meter::Command::List { .. } | meter::Command::Show { .. }),
        Command::Alarm(command) => {
            matches!(command, alarm::Command::List { .. } | alarm::Command::Show { .. } | alarm::Command::Silences)
        }
        Command::Heat(command) => {
            matches!(command, heat::Command::Now(_) | heat::Command::Show(_) | heat::Command::Analysis)
        }
        Command::Finding(command) => matches!(command, finding::Command::List { .. } | finding::Command::Show { .. }),
        Command::Schedule(command) => {
            matches!(command, schedule::Command::List | schedule::Command::Get { .. } | schedule::Command::Show { .. })
        }
        Command::Calendar(command) => matches!(command, calendar::Command::Show),
        Command::Reading(command) => matches!(command, reading::Command::List { .. }),
        Command::Command(command) => {
            matches!(command, command::Command::Show { .. } | command::Command::List(_) | command::Command::Batches)
        }
        Command::Billing(command) => {
            use billing::Command::{Edits, List, Rows, Show, Statements};
            matches!(command, List | Show(_) | Rows(_) | Statements(_) | Edits(_))
        }
        Command::Home(command) => matches!(command, home::Command::Show { .. }),
        Command::Household(command) => matches!(command, household::Command::List { .. }),
        Command::Cost(command) => matches!(command, cost::Command::List { .. }),
        Command::Account(command) => {
            matches!(command, account::Command::List { .. } | account::Command::Advances { .. })
        }
        Command::Issuer(command) => matches!(command, issuer::Command::List),
        Command::Mail(command) => matches!(command, mail::Command::Status | mail::Command::List { .. }),
        Command::Tariff(command) => matches!(command, tariff::Command::List),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn repeats(words: &str) -> bool {
        let cli = Cli::try_parse_from(["hearth"].into_iter().chain(words.split(' '))).expect("a command");
        only_shows(&cli.command)
    }

    #[test]
    fn only_questions_are_repeated() {
        for question in
            ["line list", "meter show m1", "ledger --from 2h", "node list", "command batches", "billing show 1"]
        {
            assert!(repeats(question), "{question}");
        }
        for other in [
            "meter disable m1",
            "reading export a.csv",
            "line watch",
            "billing draft 1",
            "command submit m1 valve-close",
        ] {
            assert!(!repeats(other), "{other}");
        }
    }
}
