//! Connections through a Unix socket, as to the built-in database.

use std::fs::File;
use std::os::fd::AsRawFd as _;
use std::path::Path;

use base::config::builtin;
use mysql_async::Opts;

/// What messages call the built-in database, in place of `host:port/database`.
pub(super) const BUILTIN_ENDPOINT: &str = "(built-in)";
/// The longest path by which Linux connects to a socket.
const PATH_BYTES_MAX: usize = 107;

pub(super) fn is_builtin(opts: &Opts) -> bool {
    opts.socket().is_some() && opts.ip_or_hostname() == builtin::HOST
}

/// A short path for a socket whose own is too long. It is valid while the file is open.
pub(super) fn short_path(opts: &Opts) -> Option<(String, File)> {
    let path = Path::new(opts.socket().filter(|path| path.len() > PATH_BYTES_MAX)?);
    let folder = File::open(path.parent()?).ok()?;
    Some((format!("/proc/self/fd/{}/{}", folder.as_raw_fd(), path.file_name()?.display()), folder))
}
