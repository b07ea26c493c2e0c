-- The slots of closed days, added up over meters, for read rates by place and line. The leader makes all of this from duty, meter and
-- slot_tally.

-- What the duties that are added up together have in common.
CREATE TABLE IF NOT EXISTS slot_group (
  group_id BIGINT UNSIGNED NOT NULL COMMENT 'a digest of the other columns',
  line_id BIGINT UNSIGNED NULL COMMENT 'NULL: all lines and places of the region',
  schedule_id BIGINT UNSIGNED NOT NULL,
  model VARCHAR(128) NOT NULL,
  region VARCHAR(128) NOT NULL,
  station VARCHAR(128) NOT NULL,
  community VARCHAR(128) NOT NULL,
  building VARCHAR(128) NOT NULL,
  PRIMARY KEY (group_id)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- The duties as they are in the sums. A meter for which that no longer holds has a request in rollup_due, span 4.
CREATE TABLE IF NOT EXISTS summed_duty (
  meter_id BIGINT UNSIGNED NOT NULL,
  due_from DATETIME(3) NOT NULL,
  due_until DATETIME(3) NULL,
  group_id BIGINT UNSIGNED NOT NULL,
  PRIMARY KEY (meter_id, due_from)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

CREATE TABLE IF NOT EXISTS slot_sum (
  day DATE NOT NULL COMMENT 'the first one',
  span TINYINT UNSIGNED NOT NULL COMMENT '1 a day, 2 a quarter of a month, 3 a month, 4 a day of a region',
  group_id BIGINT UNSIGNED NOT NULL,
  node_id BIGINT UNSIGNED NOT NULL,
  reason VARCHAR(32) NOT NULL,
  unaccounted BIGINT NOT NULL COMMENT 'due, and in no tally',
  on_time BIGINT NOT NULL,
  late BIGINT NOT NULL,
  backfilled BIGINT NOT NULL,
  missed BIGINT NOT NULL,
  PRIMARY KEY (day, span, group_id, node_id, reason)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;

-- How far the sums are made. With the zone '-' they begin anew.
INSERT IGNORE INTO keeper_progress (duty, day, after_meter, zone) VALUES ('summed', '1970-01-01', 0, '-');
