-- A bitmap index of the readings with each quality flag, and of missed slots with a frame. It replaces flagged_slot.

CREATE TABLE IF NOT EXISTS flag_bitmap (
  flag TINYINT UNSIGNED NOT NULL COMMENT '0 to 31: that bit of quality; 32: any flag that is not informational; 33: missed with a frame',
  word BIGINT UNSIGNED NOT NULL COMMENT 'meter_id DIV 64',
  slot DATETIME(3) NOT NULL,
  kind TINYINT UNSIGNED NOT NULL,
  bits BIGINT UNSIGNED NOT NULL COMMENT 'bit meter_id MOD 64 of each meter',
  PRIMARY KEY (flag, word, slot, kind),
  KEY by_slot (flag, slot, word)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- The leader indexes existing rows, from today backwards.
INSERT IGNORE INTO keeper_progress (duty, day, after_meter, zone)
SELECT duty, UTC_DATE() + INTERVAL has_rows DAY, has_rows, 'UTC' FROM (
  SELECT 'reading-flags' AS duty, EXISTS (SELECT 1 FROM reading) AS has_rows
  UNION ALL SELECT 'missed-flags', EXISTS (SELECT 1 FROM missed)
) t;

DELETE FROM keeper_progress WHERE duty = 'flagged';
TRUNCATE TABLE flagged_slot;
