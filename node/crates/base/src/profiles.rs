//! Reads meter profiles from files: the folder `node.profiles`, or the folder or file that `--profiles` names.

mod in_force;

use std::io::Read as _;
use std::path::{Path, PathBuf};

use api_messages::admin::MeterProfile;
pub use in_force::{ProfilesInForce, catalogue_of};
use meter_protocols::profile::{Catalogue, MOST_FILES, MOST_TEXT, ProfileFault, Summary};

/// A longer file is no profile: no encoding takes more than four bytes for a byte of UTF-8.
pub const FILE_BYTES_MAX: usize = 4 * (MOST_TEXT + 1);
/// The profiles of a folder go to the cluster in one entry of its log.
const FOLDER_BYTES_MAX: usize = 7 << 20;

#[derive(Debug, thiserror::Error)]
pub enum ProfilesError {
    #[error("profiles {path}: {source}: name a .toml file, or a folder of them, that this user can read")]
    Unreadable { path: PathBuf, source: std::io::Error },
    #[error("profiles {path}: more than {MOST_FILES} files: remove some")]
    TooMany { path: PathBuf },
    #[error(
        "profiles {path}: more than {FOLDER_BYTES_MAX} bytes: move some away, and add them with `hearth profile add`"
    )]
    TooLarge { path: PathBuf },
    #[error(transparent)]
    Fault(#[from] ProfileFault),
}

/// The built-in profiles, and those in `folder`.
pub fn load(folder: Option<&Path>) -> Result<Catalogue, ProfilesError> {
    let Some(folder) = folder else { return Ok(Catalogue::builtin()) };
    let mut texts = Vec::new();
    for path in files(folder)? {
        texts.push((path.display().to_string(), read(&path)?));
    }
    if texts.iter().map(|(_, text)| text.len()).sum::<usize>() > FOLDER_BYTES_MAX {
        return Err(ProfilesError::TooLarge { path: folder.to_owned() });
    }
    let catalogue = Catalogue::with(texts.iter().map(|(path, text)| (path.as_str(), text.as_str())))?;
    tracing::info!(folder = %folder.display(), profiles = texts.len(), "profiles read");
    for name in catalogue.replaced() {
        let path = catalogue.named(name).and_then(|entry| entry.path.as_deref()).unwrap_or_default();
        tracing::warn!(profile = name, path, "this file replaces the built-in profile of the same name");
    }
    Ok(catalogue)
}

/// The text of a profile file. Of a file that is too long only so much is read that it is refused.
pub fn read(path: &Path) -> Result<String, ProfilesError> {
    let text = std::fs::File::open(path).and_then(|file| crate::encoding::read(file.take(FILE_BYTES_MAX as u64)));
    text.map_err(|source| ProfilesError::Unreadable { path: path.to_owned(), source })
}

/// The profile files in `folder`, by name. A file stands for itself.
pub fn files(folder: &Path) -> Result<Vec<PathBuf>, ProfilesError> {
    if folder.is_file() {
        return Ok(vec![folder.to_owned()]);
    }
    let unreadable = |source| ProfilesError::Unreadable { path: folder.to_owned(), source };
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        if path.extension().is_some_and(|extension| extension == "toml") && path.is_file() {
            files.push(path);
        }
        if files.len() > MOST_FILES {
            return Err(ProfilesError::TooMany { path: folder.to_owned() });
        }
    }
    files.sort();
    Ok(files)
}

/// Returns what is listed of a profile. Its origin is its file, unless it is built in.
pub fn listed(summary: Summary<'_>) -> MeterProfile {
    MeterProfile {
        name: summary.name.to_owned(),
        dialect: summary.dialect.to_owned(),
        description: format!("{} {}", summary.maker, summary.model).trim().to_owned(),
        maker: summary.maker.to_owned(),
        model: summary.model.to_owned(),
        source: summary.source.to_owned(),
        recognised_by: summary.recognised_by.unwrap_or_default(),
        generic: summary.is_generic,
        golden: summary.golden.try_into().unwrap_or(u32::MAX),
        origin: summary.path.unwrap_or("built-in").to_owned(),
        version: 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "name = 'users'\ndialect = 'mbus'\nsource = 's'\ncolumn = []\n";

    #[test]
    fn only_the_toml_files_of_a_folder_are_profiles() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        std::fs::write(dir.path().join("users.toml"), TEXT).expect("written");
        std::fs::write(dir.path().join("notes.txt"), "not a profile").expect("written");
        std::fs::create_dir(dir.path().join("old.toml")).expect("made");
        let catalogue = load(Some(dir.path())).expect("sound");
        let path = dir.path().join("users.toml").display().to_string();
        assert_eq!(catalogue.named("users").and_then(|entry| entry.path.as_deref()), Some(path.as_str()));
        assert_eq!(catalogue.entries().count(), Catalogue::builtin().entries().count() + 1);
    }

    #[test]
    fn a_key_without_effect_is_refused_with_its_line() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let text =
            TEXT.replace("'mbus'", "'cjt188'\nmeter_type = 0x20\nread_di = [0x2D, 0x90]\nvalve_di = [0xA0, 0x17]");
        std::fs::write(dir.path().join("users.toml"), text).expect("written");
        assert!(load(Some(dir.path())).expect_err("refused").to_string().contains("line 4: read_di"));
    }

    #[test]
    fn a_profile_may_be_saved_as_utf_16_or_gbk() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let text = format!("{TEXT}maker = '汇中仪表'\n");
        let utf_16: Vec<u8> = format!("\u{FEFF}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [utf_16, encoding_rs::GBK.encode(&text).0.into_owned()] {
            std::fs::write(dir.path().join("users.toml"), bytes).expect("written");
            let catalogue = load(Some(dir.path())).expect("sound");
            assert_eq!(catalogue.named("users").map(|entry| entry.about.maker.as_str()), Some("汇中仪表"));
        }
    }

    #[test]
    fn a_file_that_cannot_be_read_or_understood_is_named() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let error = |folder: &Path| load(Some(folder)).expect_err("refused").to_string();
        assert!(error(&dir.path().join("nowhere")).contains("nowhere"));
        std::fs::write(dir.path().join("bad.toml"), TEXT.replace("source", "sauce")).expect("written");
        assert!(error(dir.path()).contains("bad.toml, line 3"));
        std::fs::write(dir.path().join("bad.toml"), [0xFF]).expect("written");
        assert!(error(dir.path()).contains("bad.toml"));
        std::fs::write(dir.path().join("bad.toml"), "#".repeat(MOST_TEXT + 1)).expect("written");
        assert!(error(dir.path()).contains("at most 65536"));
        (0..MOST_FILES).for_each(|nth| std::fs::write(dir.path().join(format!("{nth}.toml")), "").expect("written"));
        assert!(error(dir.path()).contains("more than 1024 files"));
    }
}
