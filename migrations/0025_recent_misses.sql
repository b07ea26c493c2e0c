-- The missed slots of each meter, counted together with recent_sum. Sorted lists of unread meters read them.

-- Hours that were counted without them are counted again.
UPDATE recent_hour SET digest = NULL;
DELETE FROM recent_day;

CREATE TABLE IF NOT EXISTS recent_miss (
  span TINYINT UNSIGNED NOT NULL COMMENT '0: an hour, 1: a day, 2: seven days',
  begins DATETIME(3) NOT NULL,
  meter_id BIGINT UNSIGNED NOT NULL,
  reason VARCHAR(32) NOT NULL,
  name VARCHAR(128) NOT NULL COMMENT 'of the meter, to sort without a lookup; empty in an hour',
  line_id BIGINT UNSIGNED NOT NULL,
  slots INT UNSIGNED NOT NULL,
  first_slot DATETIME(3) NOT NULL,
  last_slot DATETIME(3) NOT NULL,
  PRIMARY KEY (span, begins, meter_id, reason)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
