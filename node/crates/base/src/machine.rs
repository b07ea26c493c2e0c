//! The machine that this program runs on.

/// Its host name; empty if it cannot be told.
pub fn host_name() -> String {
    std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default().trim().to_owned()
}
