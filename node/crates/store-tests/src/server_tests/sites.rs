use std::collections::BTreeSet;

use billing_store::BillingStore;
use heat_store::HeatStore;
use reading_store::testing::{TestDatabase, numbers};
use reading_store::{MeterCondition, Reader};

/// Sites have ten meters each, and those from 28 on are no buildings. Every 37th meter was once at the next site.
async fn plant(db: &TestDatabase) {
    db.migrated().await;
    let numbers = numbers(300);
    db.sql(&format!(
        "INSERT INTO meter (meter_id, name, line_id, dialect, address, interval_s, offset_s, enabled, labels) \
         SELECT n, CONCAT('m', n), 1, IF(n % 50 = 13, 'cjt188', 'mbus'), '', 0, 0, 0, \
         JSON_OBJECT('side', ELT(1 + n % 4, 'Süd', '东 1', 'a\"b''%', 'a'), 'other', 'a', 'ten', CONCAT(n DIV 10)) FROM {numbers} t; \
         INSERT INTO heat_meter SELECT meter_id, 1000 + meter_id, meter_id DIV 10 FROM meter; \
         INSERT INTO heat_meter SELECT meter_id, 2000 + meter_id, meter_id DIV 10 + 1 FROM meter WHERE meter_id % 37 = 0; \
         INSERT INTO heat_place (place_id, depth, region, station, community, building, unit, household) \
         SELECT DISTINCT site_id, 4, '', 'S', '', IF(site_id < 28, site_id, ''), '', '' FROM heat_meter"
    ))
    .await;
}

#[tokio::test]
async fn a_selection_of_any_density_has_its_whole_buildings_and_all_its_other_meters() {
    let Some(db) = TestDatabase::shared().await else { return };
    plant(&db).await;
    let reader = Reader::new(db.config());
    let mut store = HeatStore::from(BillingStore::open(&reader).await.unwrap());
    let selectors = [
        ("dialect", "mbus", "meter_id % 50 <> 13"),
        ("dialect", "cjt188", "meter_id % 50 = 13"),
        ("side", "Süd", "meter_id % 4 = 0"),
        ("side", "东 1", "meter_id % 4 = 1"),
        ("side", "a\"b'%", "meter_id % 4 = 2"),
        ("side", "a", "meter_id % 4 = 3"),
        ("side", "a*", "meter_id % 4 > 1"),
        ("side", "*", "TRUE"),
        ("side", "süd", "FALSE"),
        ("ten", "3", "meter_id DIV 10 = 3"),
        ("ten", "4", "meter_id DIV 10 = 4"),
    ];
    for (sessions, needs_members) in [(0, false), (3, false), (3, true)] {
        store.add_sessions(&reader, sessions).await;
        for (name, wanted, is_selected) in selectors {
            let is_whole = format!(
                "NOT {needs_members} AND site_id < 28 AND site_id NOT IN (SELECT site_id FROM heat_meter WHERE NOT ({is_selected}))"
            );
            let expected = format!(
                "SELECT site_id, IF({is_whole}, 'whole', CONCAT(meter_id, ' ', place_id)) FROM heat_meter WHERE {is_selected}"
            );
            let mut found = Vec::new();
            for site in store.sites_with(&[MeterCondition::new(name, wanted)], needs_members).await.unwrap() {
                match site.is_whole {
                    true => found.push(format!("{}|whole", site.id)),
                    false => {
                        found.extend(site.members.iter().map(|(meter, place)| format!("{}|{meter} {place}", site.id)));
                    }
                }
            }
            found.sort();
            assert_eq!(found, Vec::from_iter(BTreeSet::from_iter(db.sql(&expected).await)), "{name}={wanted}");
        }
    }
}
