-- The true time of each slot that reading_day names, if it was read more than 15 minutes late. It outlasts the reading.
CREATE TABLE IF NOT EXISTS late_reading (
  meter_id BIGINT UNSIGNED NOT NULL,
  slot DATETIME(3) NOT NULL,
  read_at DATETIME(3) NOT NULL,
  PRIMARY KEY (meter_id, slot)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
