//! The password of a database that a command names by its URL. It is asked for, so that it need not be an argument.

use std::io::IsTerminal as _;
use std::path::Path;

use client::failure::Failure;
use client::secret;
use url::Url;

pub(super) fn warn_of_argument(url: &Url) {
    if url.password().is_some() {
        secret::warn_of_argument("the password", "leave it out of the URL, and type it or give --password-file");
    }
}

/// The password for `url`, from `file` or else from the terminal. `None`: there is none to add. It is not asked for if `is_known`.
pub(super) fn read(url: &Url, file: Option<&Path>, is_known: bool) -> Result<Option<String>, Failure> {
    if url.password().is_some() && file.is_some() {
        return Err(Failure::Usage("the URL has a password: omit it, or --password-file".into()));
    }
    let is_asked = url.password().is_none() && !is_known && std::io::stdin().is_terminal();
    if file.is_none() && !is_asked {
        return Ok(None);
    }
    let password = secret::read("the password", "--password-file", file, "password of the database: ")?;
    Ok(Some(password).filter(|password| !password.is_empty()))
}

/// `url` as the settings have it.
pub(super) fn endpoint(mut url: Url, password: Option<&str>) -> Result<String, Failure> {
    if let Some(password) = password {
        let encoded: String = url::form_urlencoded::byte_serialize(password.as_bytes()).collect();
        let set = url.set_password(Some(&encoded.replace('+', "%20")));
        set.map_err(|()| Failure::Usage("the URL names no host".to_owned()))?;
    }
    Ok(url.into())
}
