//! Hosts and serial ports as endpoints have them.

/// `HOST:PORT`, where an IPv6 address may stand in brackets.
pub fn host_and_port(rest: &str) -> Option<(String, u16)> {
    let (host, port) = rest.rsplit_once(':')?;
    let bare = host.strip_prefix('[').and_then(|h| h.strip_suffix(']')).unwrap_or(host);
    let port = port.parse().ok().filter(|port| *port > 0)?;
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_' | ':');
    let is_host = !bare.is_empty() && bare.chars().all(is_allowed);
    let is_valid = is_host && (!bare.contains(':') || bare.parse::<std::net::Ipv6Addr>().is_ok());
    is_valid.then(|| (bare.to_owned(), port))
}

/// `path`, if it is one below `/dev`.
pub fn serial_device(path: &str) -> Option<String> {
    let device = path.strip_prefix("/dev/")?;
    let is_valid = !device.is_empty()
        && !device.split('/').any(|part| part.is_empty() || part == "." || part == "..")
        && !device.chars().any(|c| c.is_control() || c.is_whitespace());
    is_valid.then(|| path.to_owned())
}

/// With brackets around an IPv6 address.
pub fn host_text(host: &str) -> String {
    if host.contains(':') { format!("[{host}]") } else { host.to_owned() }
}
