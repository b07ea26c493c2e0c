//! Why a command failed, and its exit code, as `hearth --help` lists them.

use std::process::ExitCode;

use tonic::{Code, Status};

#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// It was refused, or it failed.
    #[error("{0}")]
    Refused(String),
    /// The command line is wrong.
    #[error("{0}")]
    Usage(String),
    /// No node answers, or none has a leader.
    #[error("{0}")]
    Unreachable(String),
    /// The change may or may not have been made.
    #[error("{0}")]
    Unknown(String),
    /// The node was removed from its cluster: to start it again is of no use.
    #[error("{0}")]
    Removed(String),
    /// The output already says what is wrong.
    #[error("")]
    Reported,
    /// The program that read the output has closed it, as `head` does: no error.
    #[error("")]
    OutputClosed,
    #[error("{}", with_causes(.0))]
    Other(#[from] anyhow::Error),
}

/// Why one node cannot be used.
pub enum NoSession {
    /// It answered, and lets this person not in: the others would say the same.
    Refused(String),
    Unreachable(String),
}

/// The text of an error and of its causes. Many errors say their cause themselves: it is not repeated.
fn with_causes(error: &anyhow::Error) -> String {
    let mut text = String::new();
    for cause in error.chain().map(ToString::to_string) {
        let cause = cause.trim_end();
        if !text.contains(cause) {
            let separator = if text.is_empty() { "" } else { ": " };
            text = text + separator + cause;
        }
    }
    text
}

/// Decides what a lost answer means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Call {
    Read,
    Change,
}

impl Failure {
    fn of_call(status: &Status, call: Call) -> Self {
        let text = status.message().to_owned();
        // The status of a connection that broke in mid-answer has a cause, which one from a node never has.
        let is_broken_off = status.code() == Code::Internal && std::error::Error::source(status).is_some();
        match (if is_broken_off { Code::Unknown } else { status.code() }, call) {
            (Code::Unavailable, _) => Self::Unreachable(text),
            (Code::Unknown | Code::DeadlineExceeded | Code::Cancelled, Call::Read) => Self::Unreachable(text),
            (Code::Unknown | Code::DeadlineExceeded | Code::Cancelled, Call::Change) => Self::Unknown(text),
            _ => Self::Refused(text),
        }
    }

    /// For calls that change nothing.
    #[expect(clippy::needless_pass_by_value, reason = "the shape that map_err takes")]
    pub fn of_read(status: Status) -> Self {
        Self::of_call(&status, Call::Read)
    }

    /// For calls that change something: without an answer the outcome is unknown.
    #[expect(clippy::needless_pass_by_value, reason = "the shape that map_err takes")]
    pub fn of_change(status: Status) -> Self {
        Self::of_call(&status, Call::Change)
    }

    pub const fn exit_code(&self) -> u8 {
        match self {
            Self::OutputClosed => 0,
            Self::Refused(_) | Self::Reported | Self::Other(_) => 1,
            Self::Usage(_) => 2,
            Self::Unreachable(_) => 3,
            Self::Unknown(_) => 4,
            Self::Removed(_) => 78,
        }
    }

    /// Writes the error to stderr.
    pub fn report(&self) -> ExitCode {
        let text = self.to_string();
        if !text.is_empty() {
            eprintln!("hearth: {text}");
        }
        ExitCode::from(self.exit_code())
    }
}

#[cfg(test)]
mod tests {
    use base::config::Config;

    use super::*;

    #[test]
    fn a_cause_is_said_once() {
        let error = Config::load("/nowhere/hearth.toml".as_ref()).expect_err("there is no such file");
        let text = Failure::from(anyhow::Error::from(error)).to_string();
        assert_eq!(text, "configuration /nowhere/hearth.toml: No such file or directory (os error 2)");
        let error = anyhow::anyhow!("the disk is full").context("the log cannot be written");
        assert_eq!(Failure::from(error).to_string(), "the log cannot be written: the disk is full");
    }

    #[test]
    fn without_an_answer_the_outcome_of_a_change_is_unknown_and_a_read_has_failed() {
        for code in [Code::Unknown, Code::DeadlineExceeded, Code::Cancelled] {
            assert_eq!(Failure::of_change(Status::new(code, "x")).exit_code(), 4, "{code:?}");
            assert_eq!(Failure::of_read(Status::new(code, "x")).exit_code(), 3, "{code:?}");
        }
    }

    #[test]
    fn a_missing_leader_exits_with_three_and_a_refusal_with_one() {
        assert_eq!(Failure::of_change(Status::unavailable("x")).exit_code(), 3);
        for code in [Code::NotFound, Code::FailedPrecondition, Code::Aborted, Code::PermissionDenied] {
            assert_eq!(Failure::of_change(Status::new(code, "x")).exit_code(), 1, "{code:?}");
        }
    }
}
