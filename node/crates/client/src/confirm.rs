//! Asks before a change that can do harm: one that moves a valve, changes a meter's settings, removes something, or has meters read at
//! other times.
//!
//! ```text
//!   with --yes    on a terminal    in a script
//!   goes on       asks             refuses: add --yes
//! ```

use std::io::{IsTerminal as _, Write as _};

use super::failure::Failure;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Decision {
    Go,
    Ask,
    Refuse,
}

const fn decide(yes: bool, terminal: bool) -> Decision {
    match (yes, terminal) {
        (true, _) => Decision::Go,
        (false, true) => Decision::Ask,
        (false, false) => Decision::Refuse,
    }
}

/// Returns only if the change may be made. It reads `subject` will `effect`, or would where it is not made.
pub fn confirm(subject: &str, effect: &str, yes: bool) -> Result<(), Failure> {
    match decide(yes, can_ask()) {
        Decision::Go => {
            eprintln!("{subject} will {effect}");
            Ok(())
        }
        Decision::Ask => ask(&format!("{subject} would {effect}. Go on")),
        Decision::Refuse => Err(refusal(subject, effect)),
    }
}

/// Whether a person is there to answer a question.
pub fn can_ask() -> bool {
    std::io::stdin().is_terminal() && std::io::stderr().is_terminal()
}

fn refusal(subject: &str, effect: &str) -> Failure {
    Failure::Usage(format!("{subject} would {effect}; nothing was changed: add --yes to do this without a terminal"))
}

/// Only a yes goes on.
pub fn ask(question: &str) -> Result<(), Failure> {
    eprint!("{question}? [y/N] ");
    let _ = std::io::stderr().flush();
    let mut answer = String::new();
    let read = std::io::stdin().read_line(&mut answer);
    if read.is_ok() && is_yes(&answer) { Ok(()) } else { Err(Failure::Refused("nothing was changed".to_owned())) }
}

fn is_yes(answer: &str) -> bool {
    matches!(answer.trim().to_ascii_lowercase().as_str(), "y" | "yes")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_yes_a_terminal_is_asked_and_a_script_refused() {
        assert_eq!(decide(false, true), Decision::Ask);
        assert_eq!(decide(false, false), Decision::Refuse);
        assert_eq!([decide(true, false), decide(true, true)], [Decision::Go; 2]);
    }

    #[test]
    fn what_was_not_done_is_told_in_the_conditional() {
        let text = refusal("meter m1", "be removed").to_string();
        assert!(text.starts_with("meter m1 would be removed; nothing was changed: add --yes"), "{text}");
    }

    #[test]
    fn only_y_and_yes_mean_yes() {
        assert!(is_yes("y\n") && is_yes("YES"));
        assert!(!is_yes("") && !is_yes("\n") && !is_yes("yep") && !is_yes("n"));
    }
}
