use super::WriteAll as _;
use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
use metering_model::meter::Quality;

use super::reading;
use reading_store::testing::TestDatabase;

/// 2020-01-01 00:00 UTC.
const SLOT: u64 = 1_577_836_800_000;

/// A reading of one serial number.
#[derive(Debug, Clone, Copy)]
struct Pushed {
    minute: u64,
    joule: i64,
    device_type: u8,
    quality: Quality,
}

impl Pushed {
    fn record(self, meter: u64) -> SpoolRecord {
        let mut record =
            SpoolRecord { epoch: 0, heard_at: SLOT + self.minute * 60_000, ..reading(meter, SLOT, self.joule) };
        if let Some(Content::Reading(reading)) = &mut record.content {
            reading.identity = format!("900000046A4988{:02X}", self.device_type);
            reading.quality = self.quality.0;
        }
        record
    }

    fn row(self) -> String {
        format!("{}|{}|{:02X}|{}|0", self.minute, self.joule, self.device_type, self.quality.0)
    }
}

#[tokio::test]
async fn of_two_pushed_readings_the_same_one_keeps_the_slot_whichever_comes_first() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let heat = Pushed { minute: 15, joule: 100, device_type: 0x04, quality: Quality::default() };
    let winners_and_losers = [
        [heat, Pushed { minute: 20, joule: 101, ..heat }],
        [heat, Pushed { minute: 5, joule: 1, device_type: 0x07, ..heat }],
        [Pushed { minute: 20, device_type: 0x0D, ..heat }, heat],
        [Pushed { quality: Quality::CLOCK_OFF, ..heat }, Pushed { minute: 14, joule: 120, ..heat }],
    ];
    let mut meter = 0;
    for [winner, loser] in winners_and_losers {
        for order in [[winner, loser], [loser, winner]] {
            meter += 1;
            for pushed in order {
                writer.write_all(&[pushed.record(meter)]).await.expect("it is written");
            }
            let columns = "MINUTE(read_at), energy_joule, RIGHT(identity, 2), quality, epoch";
            let stored = db.sql(&format!("SELECT {columns} FROM reading WHERE meter_id = {meter}")).await;
            assert_eq!(stored, [winner.row()], "{order:?}");
        }
    }
}
