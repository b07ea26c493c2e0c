//! The machine's time zone, by its IANA name.

/// What machines call UTC. Most have it because nobody has set their zone.
const UTC_NAMES: [&str; 10] =
    ["UTC", "UCT", "Universal", "Zulu", "GMT", "GMT0", "GMT+0", "GMT-0", "Greenwich", "Factory"];

/// From `TZ`, the link /etc/localtime, or /etc/timezone: the first that names a known zone.
pub(super) fn of_machine() -> Option<String> {
    let link = std::fs::read_link("/etc/localtime").ok().map(|path| path.display().to_string());
    let sources = [std::env::var("TZ").ok(), link, std::fs::read_to_string("/etc/timezone").ok()];
    sources.iter().flatten().find_map(|text| name_in(text))
}

fn name_in(text: &str) -> Option<String> {
    let name = text.trim().trim_start_matches(':').rsplit("zoneinfo/").next()?;
    let name = name.strip_prefix("posix/").unwrap_or(name);
    let is_utc = UTC_NAMES.contains(&name.strip_prefix("Etc/").unwrap_or(name));
    let zone = jiff::tz::TimeZone::get(if is_utc { "UTC" } else { name }).ok()?;
    zone.iana_name().map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_zone_is_found_in_names_and_paths_but_not_in_a_rule() {
        for text in ["Asia/Shanghai\n", ":Asia/Shanghai", "../usr/share/zoneinfo/posix/Asia/Shanghai"] {
            assert_eq!(name_in(text).as_deref(), Some("Asia/Shanghai"), "{text}");
        }
        for text in ["/usr/share/zoneinfo/Etc/UTC", "Etc/GMT", "Universal"] {
            assert_eq!(name_in(text).as_deref(), Some("UTC"), "{text}");
        }
        assert_eq!([name_in("CST-8"), name_in(":/etc/localtime"), name_in("")], [None, None, None]);
    }
}
