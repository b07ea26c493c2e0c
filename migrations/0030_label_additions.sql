-- A label that is only added holds for the past too, and so may change an issued run.

CREATE TABLE IF NOT EXISTS label_addition (
  meter_id BIGINT UNSIGNED NOT NULL,
  added_at DATETIME(3) NOT NULL COMMENT 'when it last gained a label of its place or its device',
  PRIMARY KEY (meter_id),
  KEY by_time (added_at)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
