-- The slots of the days that slot_sum cannot serve, by the same groups: today, yesterday and the ledger's first day.
-- The leader of a large plant counts them again and again.

CREATE TABLE IF NOT EXISTS recent_sum (
  begins DATETIME(3) NOT NULL,
  is_day TINYINT UNSIGNED NOT NULL COMMENT '0: an hour',
  is_region TINYINT UNSIGNED NOT NULL COMMENT '0: a group with a line',
  block BIGINT UNSIGNED NOT NULL COMMENT 'as in slot_total',
  group_id BIGINT UNSIGNED NOT NULL,
  node_id BIGINT UNSIGNED NOT NULL,
  reason VARCHAR(32) NOT NULL,
  end_class TINYINT UNSIGNED NOT NULL COMMENT 'of slots that are neither read nor missed: 0 unaccounted for, 1 waiting, 2 open',
  due INT UNSIGNED NOT NULL,
  on_time INT UNSIGNED NOT NULL,
  late INT UNSIGNED NOT NULL,
  backfilled INT UNSIGNED NOT NULL,
  missed INT UNSIGNED NOT NULL,
  PRIMARY KEY (begins, is_day, is_region, block, group_id, node_id, reason, end_class)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- The hours that recent_sum has of each block.
CREATE TABLE IF NOT EXISTS recent_hour (
  block BIGINT UNSIGNED NOT NULL,
  begins DATETIME(3) NOT NULL,
  digest BIGINT UNSIGNED NULL COMMENT 'of its duties and its rows in slot_total; NULL: it was not closed',
  PRIMARY KEY (block, begins)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- The days that it has of all blocks.
CREATE TABLE IF NOT EXISTS recent_day (
  day DATE NOT NULL,
  zone VARCHAR(64) NOT NULL,
  counted_at DATETIME(3) NOT NULL COMMENT 'no block is older',
  PRIMARY KEY (day)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
