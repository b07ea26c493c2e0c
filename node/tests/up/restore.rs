//! A plant of `hearth up` with its default settings is destroyed, and comes back from its automatic backup.

use std::fs;

use serde_json::Value;

use super::folder::Folder;
use crate::harness::eventually;
use crate::radio::network::{now, time};

fn status(folder: &Folder) -> Value {
    serde_json::from_slice(&folder.run("status -o json").stdout).unwrap_or_default()
}

fn asks_for_a_copy(folder: &Folder) -> bool {
    status(folder)["problems"].to_string().contains("recovery-key-unconfirmed")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_plant_of_its_first_minutes_comes_back_from_its_backup_folder_and_the_recovery_key_alone() {
    let Some(mut folder) = Folder::empty() else { return };
    folder.up().await;
    folder.add_meter("flat").await;
    let stored_at = now();
    assert!(asks_for_a_copy(&folder));
    folder.succeeds("backup key save ../key");
    assert!(folder.fails("backup key save ../key").contains("cannot be created"));
    let key = fs::read_to_string(folder.path.join("../key")).expect("it is saved");
    fs::write(folder.path.join("../typo"), key.replacen("HEARTH-", "HEARTH-7", 1)).expect("written");
    assert!(folder.fails("backup key confirm --key-file ../typo").contains("not the recovery key"));
    assert!(asks_for_a_copy(&folder));
    folder.succeeds("backup key confirm --key-file ../key");
    assert!(!asks_for_a_copy(&folder));

    let is_saved = || {
        let shown = folder.run("backup verify hearth-data/backups -o json").stdout;
        serde_json::from_slice::<Value>(&shown).is_ok_and(|backup| backup["at"].as_u64() > Some(stored_at))
    };
    eventually("a backup follows the first meter", async || is_saved().then_some(())).await;
    let audit = folder.succeeds("audit");
    assert!(audit.contains("fetch the recovery key") && !(audit + &folder.log()).contains(key.trim()));
    folder.interrupt();
    let saved = folder.path.with_file_name("saved");
    fs::rename(folder.path.join("hearth-data/backups"), &saved).expect("moved");
    for file in saved.read_dir().expect("a folder").flatten() {
        assert!(fs::read(file.path()).expect("a file").starts_with(b"age-encryption.org/v1"), "{file:?}");
    }

    // The same machine has the key, even without its data directory.
    fs::remove_dir_all(folder.path.join("hearth-data")).expect("removed");
    assert!(folder.succeeds("backup restore ../saved --dry-run").contains("1 meter,"));

    fs::remove_dir_all(&folder.path).and_then(|()| fs::create_dir(&folder.path)).expect("an empty folder");
    assert_eq!(folder.run("backup restore ../saved --yes").status.code(), Some(2));
    assert!(folder.fails("backup restore ../saved --key-file ../typo --yes").contains("does not open"));
    folder.succeeds("backup restore ../saved --key-file ../key --yes");
    folder.up().await;
    let readings = folder.succeeds(&format!("reading list flat --to {} -o csv", time(stored_at)));
    assert!(readings.lines().count() > 1, "{readings}");
    assert!(!asks_for_a_copy(&folder));
    assert_eq!(folder.succeeds("backup key save -"), key);
}
