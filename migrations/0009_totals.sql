-- What keeps questions about the whole plant from reading every row of a day.

-- The slots that began in a quarter of an hour, counted for blocks of 10,000 meter ids.
CREATE TABLE IF NOT EXISTS slot_total (
  begins DATETIME(3) NOT NULL COMMENT 'the quarter of an hour',
  block BIGINT UNSIGNED NOT NULL COMMENT 'meter_id DIV 10000',
  reason VARCHAR(32) NOT NULL COMMENT 'why they were missed; empty: all other slots. Every block has that row',
  outdated BIGINT UNSIGNED NOT NULL COMMENT 'in the row without a reason, not 0: the block has to be counted; another number with each change',
  due INT UNSIGNED NOT NULL,
  on_time INT UNSIGNED NOT NULL,
  late INT UNSIGNED NOT NULL,
  backfilled INT UNSIGNED NOT NULL,
  missed INT UNSIGNED NOT NULL,
  PRIMARY KEY (begins, block, reason),
  KEY by_outdated (outdated)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- The keys of readings in doubt, and of missed slots with a frame. An index on reading would have an entry for every row.
CREATE TABLE IF NOT EXISTS flagged_slot (
  is_missed TINYINT UNSIGNED NOT NULL,
  slot DATETIME(3) NOT NULL,
  meter_id BIGINT UNSIGNED NOT NULL,
  kind TINYINT UNSIGNED NOT NULL,
  PRIMARY KEY (is_missed, slot, meter_id, kind)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- The first day of UTC of which flagged_slot has all.
INSERT IGNORE INTO keeper_progress (duty, day, after_meter, zone)
SELECT 'flagged', UTC_DATE() + INTERVAL IF(EXISTS (SELECT 1 FROM reading) OR EXISTS (SELECT 1 FROM missed), 1, 0) DAY, 0, 'UTC';
