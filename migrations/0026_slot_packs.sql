-- The counts of each meter's slots, packed by block. They answer what no sum does: any selector, and groups by meter or hour.

-- Hours that were counted without them are counted again.
UPDATE recent_hour SET digest = NULL;
DELETE FROM recent_day;

CREATE TABLE IF NOT EXISTS slot_pack (
  ends DATETIME(3) NOT NULL,
  minutes SMALLINT UNSIGNED NOT NULL COMMENT 'the length of the hour or day',
  block BIGINT UNSIGNED NOT NULL COMMENT 'as in slot_total',
  is_final TINYINT UNSIGNED NOT NULL COMMENT 'its slots were closed, and slot_total has not counted them again since',
  counts LONGBLOB NOT NULL COMMENT 'runs of meters with equal counts, as a protobuf message',
  PRIMARY KEY (ends, minutes, block),
  KEY by_state (is_final, minutes)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
