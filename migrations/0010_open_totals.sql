-- The slots of a large plant that slot_total does not have yet, as the leader counted them last.
CREATE TABLE IF NOT EXISTS open_total (
  counted_at DATETIME(3) NOT NULL COMMENT 'the rows of one count have the same',
  number INT UNSIGNED NOT NULL,
  counted_from DATETIME(3) NOT NULL COMMENT 'the count has all slots from this quarter of an hour on',
  slot DATETIME(3) NOT NULL COMMENT 'or the quarter, where slot_total had them',
  reason VARCHAR(32) NOT NULL COMMENT 'why they were missed; empty: all other slots',
  ends DATETIME(3) NOT NULL COMMENT '1970-01-01 where they were closed',
  due BIGINT UNSIGNED NOT NULL,
  on_time BIGINT UNSIGNED NOT NULL,
  late BIGINT UNSIGNED NOT NULL,
  backfilled BIGINT UNSIGNED NOT NULL,
  missed BIGINT UNSIGNED NOT NULL,
  PRIMARY KEY (counted_at, number)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
