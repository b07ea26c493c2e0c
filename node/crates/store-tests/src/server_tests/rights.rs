use base::clock::cluster_now;
use base::config;
use plant_state::UnixMillis;
use plant_state::record::{Act, RecordedAct};

use super::{NINE, WriteAll as _, miss, reading};
use reading_store::testing::TestDatabase;
use reading_store::{
    ActRow, PlantZone, RecordWriter, SessionPurpose, connect, drop_old_acts, drop_old_days, empty_old_frames,
    make_partitions, migrate, roll_up, write_acts,
};

/// The statement that docs/operate/database.md names, for this database and user.
pub fn documented_grant(database: &str, user: &str) -> String {
    let page =
        std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/operate/database.md")).unwrap();
    let grant = page.lines().find(|line| line.trim_start().starts_with("GRANT SELECT")).expect("the page has a GRANT");
    grant
        .trim()
        .trim_end_matches(';')
        .replace("hearth.*", &format!("{database}.*"))
        .replace("TO hearth", &format!("TO {user}"))
}

#[tokio::test]
async fn the_rights_that_the_documentation_names_are_enough_for_everything() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.sql("DROP USER IF EXISTS least@'127.0.0.1'").await;
    db.sql("CREATE USER least@'127.0.0.1' IDENTIFIED BY 's3cret'").await;
    db.sql(&documented_grant(db.name(), "least@'127.0.0.1'")).await;
    let config = config::Mysql { endpoints: vec![db.url("least:s3cret")], ..db.config() };
    let mut session = connect(&config, SessionPurpose::Maintain).await.unwrap();
    migrate(&mut session).await.unwrap();
    make_partitions(&mut session, cluster_now()).await.unwrap();
    let mut writer = RecordWriter::connect(&config).await.unwrap();
    writer.write_all(&[reading(1, NINE, 5), miss(2, NINE, "no-answer")]).await.unwrap();
    let jump = metering_model::meter::Quality::JUMP;
    writer.write_all(&[super::read::marked(reading(1, cluster_now().0, 6), jump)]).await.unwrap();
    let search = reading_store::ReadingQuery { marks: Some(jump), limit: 9, ..Default::default() };
    assert_eq!(reading_store::Reader::new(config.clone()).list(&search).await.unwrap().len(), 1);
    let act = ActRow::of(
        1,
        &RecordedAct { at: UnixMillis(NINE), act: Act::default(), is_done: true, result: Default::default(), times: 1 },
    );
    write_acts(&mut session, &[act]).await.unwrap();
    while roll_up(&mut session, &PlantZone::utc(), cluster_now()).await.unwrap() {}
    drop_old_days(&mut session, cluster_now()).await.unwrap();
    drop_old_acts(&mut session, cluster_now()).await.unwrap();
    empty_old_frames(&mut session, cluster_now()).await.unwrap();
    db.sql("DELETE FROM keeper_progress").await;
    assert_eq!(super::archive::Plant::open(db, config).await.archive().await.unwrap().len(), 2);
}
