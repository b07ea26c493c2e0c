//! Debian's and Ubuntu's `mariadb-server`, from 11.8.6-4 on, confines `mariadbd` to the folders of the machine's own server.

use std::fs;
use std::path::Path;

const PROFILE: &str = "etc/apparmor.d/mariadbd";
const DISABLED: &str = "etc/apparmor.d/disable/mariadbd";
const LOCAL_RULES: &str = "etc/apparmor.d/local/mariadbd";
const KERNEL_SWITCH: &str = "sys/module/apparmor/parameters/enabled";

/// What to do if the profile keeps the server out of `dir`, which is absolute. The machine's files are below `root`.
pub(crate) fn advice(root: &Path, dir: &Path) -> Option<String> {
    let text = |file: &str| fs::read_to_string(root.join(file)).unwrap_or_default();
    let is_enforced = root.join(PROFILE).exists() && !root.join(DISABLED).exists() && text(KERNEL_SWITCH).trim() != "N";
    let allows = |rule: &str| {
        let allowed = rule.trim().trim_start_matches('"').split_once("/**");
        allowed.is_some_and(|(folder, _)| dir.starts_with(folder))
    };
    if !is_enforced || text(LOCAL_RULES).lines().any(allows) {
        return None;
    }
    let dir = dir.display();
    Some(format!(
        "AppArmor keeps mariadbd out of {dir}. As root, add these two lines to /{LOCAL_RULES}:\n\n    \"{dir}/\" r,\n    \
         \"{dir}/**\" rwk,\n\nThen run `apparmor_parser -r /{PROFILE}`, and start hearth again."
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_profile_is_named_until_its_local_rules_allow_the_folder() {
        let root = tempfile::tempdir().expect("a folder");
        let write = |file: &str, text: &str| {
            let path = root.path().join(file);
            fs::create_dir_all(path.parent().expect("a folder")).expect("made");
            fs::write(path, text).expect("written");
        };
        let advice = || advice(root.path(), Path::new("/srv/my plant/hearth-data"));
        assert_eq!(advice(), None);
        write(PROFILE, "");
        write(LOCAL_RULES, "/var/lib/hearth/** rwk,\n# /srv/** rwk,\n");
        let told = advice().expect("advice");
        assert!(told.contains("\"/srv/my plant/hearth-data/**\" rwk,"), "{told}");
        write(LOCAL_RULES, &told);
        assert_eq!(advice(), None);
        write(LOCAL_RULES, "");
        write(KERNEL_SWITCH, "N\n");
        assert_eq!(advice(), None);
    }
}
