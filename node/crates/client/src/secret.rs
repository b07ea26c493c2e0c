//! Passwords and tokens that a person types or a file has. On the command line everybody on the machine could see them.

use std::io::IsTerminal as _;
use std::path::Path;

use super::failure::Failure;

/// Reads `thing`, such as the password, from `file`; `-` is standard input. Without a file it is asked for, and not shown while it is
/// typed. `option` names the file to scripts.
pub fn read(thing: &str, option: &str, file: Option<&Path>, question: &str) -> Result<String, Failure> {
    let refused = |error: std::io::Error| Failure::Refused(format!("{thing} cannot be read: {error}"));
    let text = match file {
        Some(path) if path != Path::new("-") => {
            base::encoding::read_file(path).map_err(|error| Failure::Refused(format!("{}: {error}", path.display())))?
        }
        None if std::io::stdin().is_terminal() => rpassword::prompt_password(question).map_err(refused)?,
        None => return Err(Failure::Usage(format!("without a terminal {thing} comes from {option} FILE"))),
        Some(_) => base::encoding::read(std::io::stdin()).map_err(refused)?,
    };
    Ok(text.trim_end_matches(['\r', '\n']).to_owned())
}

/// Says that `thing` was given as an argument. It is still taken, since refusing it would not hide it again.
pub fn warn_of_argument(thing: &str, remedy: &str) {
    eprintln!(
        "warning: other users of this machine can see {thing} in an argument, and the shell's history keeps it: {remedy}"
    );
}
